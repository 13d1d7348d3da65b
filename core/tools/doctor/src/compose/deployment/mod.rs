//! Reads Compose files and `docker run` lines into a [`Deployment`].
//!
//! `excerpts` finds them in the files. `project` and `service`, or `run`, give the definition of
//! each container, and `process` follows its entry point to a server or to redis-cli. A reader that
//! meets a construct it does not know stops, and records a [`Gap`]. No file is opened: `folder`
//! notes the paths that the caller may add.

mod assemble;
mod bitnami;
mod blocks;
mod calls;
mod definition;
mod disk;
mod dockerfile;
mod dotenv;
mod excerpts;
mod exported;
mod folder;
mod guesses;
mod idioms;
mod image;
mod intake;
mod model;
mod process;
mod project;
mod pseudonyms;
mod rejection;
mod resolved;
mod run;
mod schema;
mod script;
mod server;
mod service;
mod sharing;
mod unread;
mod variables;
mod words;
mod yaml;

pub use hashslot_shell::path;
pub use intake::wanted_files;
pub use model::*;
pub use resolved::resolved_services;
pub use sharing::{anonymized, without_passwords};
pub use unread::{Gap, Unread};

use hashslot_diagnosis::sorting::Arrange;

use crate::folder::Refusal;
use crate::paste::{Files, ReadError};
use definition::Definition;
use folder::{Folder, Span, Stop, Text};
use guesses::Guess;
use project::Project;

const CONTAINERS_MAX: usize = 200;

impl Deployment {
    /// Reads `files`; `None` if they define nothing that concerns Redis, or exceed a limit.
    pub fn read(files: &Files) -> Option<Deployment> {
        let mut reading = Reading::of(files).ok().filter(Reading::concerns_redis)?;
        files.refused.iter().for_each(|(path, refusal)| reading.refuse(path, *refusal));
        Some(reading.deployment)
    }
}

/// A deployment, with the files and lines that it comes from.
struct Reading<'a> {
    deployment: Deployment,
    folder: Folder<'a>,
    /// The lines that define containers.
    spans: Vec<Span>,
    definitions: Vec<Definition>,
    stops: Vec<Stop>,
    guesses: Vec<Guess>,
}

impl<'a> Reading<'a> {
    /// Reads `files`. One without a directory stands for the only missing file of that name.
    fn under(files: &'a Files, guesses: &[Guess]) -> Result<Reading<'a>, ReadError> {
        let first = Reading::new(Folder::new(files), guesses)?;
        let mut folder = Folder::new(files);
        let known = folder.index.len();
        for (file, name) in first.folder.paths.iter().enumerate() {
            let mut wanted = first.folder.wanted.iter().filter(|path| path::name(path) == *name);
            if let (Some(path), None) = (wanted.next(), wanted.next())
                && !first.folder.opened.contains(&file)
            {
                folder.index.insert(path::join("", path), file);
            }
        }
        if folder.index.len() == known { Ok(first) } else { Reading::new(folder, guesses) }
    }

    fn new(folder: Folder<'a>, guesses: &[Guess]) -> Result<Reading<'a>, ReadError> {
        let (spans, definitions, stops) = (Vec::new(), Vec::new(), Vec::new());
        let mut own = Reading {
            deployment: Deployment::default(),
            folder,
            spans,
            definitions,
            stops,
            guesses: guesses.to_vec(),
        };
        let mut files = Vec::from_iter(0..own.folder.paths.len());
        files.arrange_by(|file| (rank(own.folder.paths[*file]), *file));
        for &file in &files {
            if !own.folder.opened.contains(&file) {
                excerpts::blocks(&own.folder, file)
                    .iter()
                    .try_for_each(|block| own.read_yaml(block))?;
            }
        }
        // Beside a Compose file, only its own text can add to it.
        let main = own.definitions.first().and(own.spans.first()).map(|span| span.file);
        files.retain(|file| main.is_none_or(|main| main == *file));
        own.read_commands(&files);
        for guess in guesses {
            own.definitions.iter_mut().for_each(|definition| guess.apply(definition, &own.folder));
        }
        own.deployment.leave_out(None, std::mem::take(&mut own.stops), &own.folder);
        own.deployment.assemble(&own.definitions, &mut own.folder);
        Ok(own)
    }

    fn read_yaml(&mut self, block: &Text) -> Result<(), ReadError> {
        let lower = block.value.to_ascii_lowercase();
        let names_redis = lower.contains("redis") || lower.contains("valkey");
        if let Some(line) = excerpts::with_key(block, &["containers"]) {
            self.stops.extend(names_redis.then(|| line.stop(Gap::Kubernetes)));
            return Ok(());
        }
        let Some(line) = excerpts::with_key(block, &["services", "image", "include"]) else {
            return Ok(());
        };
        if !self.definitions.is_empty() {
            self.stops.extend(names_redis.then(|| line.stop(Gap::SecondFile)));
            self.spans.push(block.span);
            return Ok(());
        }
        let mut project = Project::new(&mut self.folder);
        match project.load(block, &self.guesses) {
            Ok(false) => {}
            Ok(true) => {
                self.definitions = project.definitions();
                let subnets = project.subnets();
                if project.stops.is_empty() {
                    self.deployment.rejection = rejection::find(&self.definitions, &subnets);
                }
                for (name, mut pools) in subnets {
                    self.deployment.subnets.insert(name, pools.swap_remove(0));
                }
                self.stops.append(&mut project.stops);
                self.spans.insert(0, block.span);
            }
            Err(stop) if excerpts::with_key(block, &["services"]).is_some() => {
                self.stops.push(stop);
                self.spans.push(block.span);
            }
            Err(_) => {}
        }
        project.error.map_or(Ok(()), Err)
    }

    fn read_commands(&mut self, files: &[usize]) {
        let definitions = std::mem::take(&mut self.definitions);
        let mut daemon = run::Daemon::new(definitions);
        for &file in files {
            if excerpts::is_yaml(self.folder.paths[file]) {
                continue;
            }
            daemon.begin_file();
            for line in excerpts::commands(&self.folder, file) {
                if daemon.definitions.is_empty() {
                    self.folder.root = path::parent(self.folder.paths[file]);
                }
                if daemon.definitions.len() <= CONTAINERS_MAX {
                    daemon.read(&line, &mut self.folder);
                }
            }
        }
        self.spans.append(&mut daemon.spans);
        self.definitions = daemon.definitions;
        self.deployment.subnets.append(&mut daemon.subnets);
    }

    /// Records why the file at `path` is missing. It exists, so it counts even if it is optional.
    fn refuse(&mut self, path: &str, refusal: Refusal) {
        let relative = path.strip_prefix(self.folder.root).unwrap_or(path);
        let missing = Gap::MissingFile(relative.to_owned());
        let gap = Gap::Refused(path.to_owned(), refusal);
        let unread = &mut self.deployment.unread;
        if unread.iter().any(|part| part.gap == missing) {
            let parts = unread.iter_mut().filter(|part| part.gap == missing);
            parts.for_each(|part| part.gap = gap.clone());
        } else if let Some(span) = self.spans.first() {
            unread.insert(
                0,
                Unread { gap, container: None, quote: self.folder.quote(&span.text("")) },
            );
        }
    }

    fn concerns_redis(&self) -> bool {
        let Deployment { containers, unread, .. } = &self.deployment;
        !unread.is_empty() || containers.iter().any(|container| container.server.is_some())
    }
}

/// Orders files by how likely each is the main Compose file.
fn rank(path: &str) -> (usize, bool, bool) {
    let name = path::name(path).trim_start_matches("docker-");
    let is_default = name == "compose.yaml" || name == "compose.yml";
    (path::join("", path).matches('/').count(), !is_default, !name.contains("compose"))
}
