//! Assumptions that close a gap which has one plain reading. Each is reported as not read.

use std::collections::BTreeSet;

use hashslot_message::{Message, message};

use super::definition::{Build, Definition};
use super::{Gap, Image, Reading, Unread};
use crate::paste::{Files, ReadError, is_among};

const TEMPLATES: [&str; 7] = [
    ".env.example",
    ".env.sample",
    ".env.template",
    ".env.dist",
    "env.example",
    "env-example",
    "env.tpl",
];
/// The stand-in for the address of the Docker host.
pub const HOST_ADDRESS: &str = "192.0.2.10";

/// An assumption about something that the files do not say.
#[derive(Clone, Debug, PartialEq)]
pub enum Guess {
    /// The missing `.env` is a copy of this file.
    Template(&'static str),
    /// This variable has the address of the Docker host.
    HostAddress(String),
    /// This image is built from the folder's Dockerfile.
    Built(String),
    /// This image runs the commands that are given to it as the official one does.
    Official(String),
}

impl Guess {
    pub fn message(&self) -> Message {
        match self {
            Guess::Template(path) => message!(
                "The answers assume that .env is a copy of {path}. Add the real .env.",
                path
            ),
            Guess::HostAddress(name) => message!(
                "The answers assume that {name} is the address of the Docker host. Set it in .env.",
                name
            ),
            Guess::Built(name) => message!(
                "The answers assume that the folder's Dockerfile builds {name}. Add `build: .`.",
                name
            ),
            Guess::Official(name) => message!(
                "The answers assume that {name} starts like the official image. Add the output \
                 of `docker logs`.",
                name
            ),
        }
    }

    /// Applies an assumption about an image.
    pub fn apply(&self, own: &mut Definition, folder: &super::Folder) {
        let Some(image) = own.image.as_mut().filter(|_| own.build.is_none()) else { return };
        let programs = ["redis-server", "redis-sentinel", "redis-cli"];
        let mut words = own.entrypoint.iter().chain(&own.command).flatten();
        let is_explicit = words.any(|word| programs.iter().any(|name| word.value.contains(name)));
        match self {
            Guess::Built(name) if *name == image.value => {
                let (context, dockerfile) = (image.with(""), "Dockerfile".to_owned());
                own.build = Some(Build { context, dockerfile, ..Build::default() });
            }
            Guess::Official(name) if *name == image.value && is_explicit => {
                // A tag such as 1.0 is no release of Redis.
                image.value = match Image::parse(name, folder.quote(image)).version[..] {
                    [major @ 4..=8, minor, ..] => format!("redis:{major}.{minor}"),
                    [major @ 4..=7] => format!("redis:{major}"),
                    _ => "redis:8.8".to_owned(),
                };
            }
            _ => {}
        }
    }
}

impl<'a> Reading<'a> {
    /// Reads `files` under the assumptions that leave less unread.
    pub(super) fn of(files: &'a Files) -> Result<Reading<'a>, ReadError> {
        let mut best = Reading::under(files, &[])?;
        let mut gaps = best.deployment.unread.iter();
        if let Some(cause) = gaps.find(|part| matches!(part.gap, Gap::Variable(_))).cloned()
            && best.folder.open(".env").is_err()
            && let Some(path) = TEMPLATES.into_iter().find(|path| best.folder.open(path).is_ok())
        {
            best.attempt(files, Guess::Template(path), cause)?;
        }
        let address = best.only(|gap| match gap {
            Gap::Variable(name) if name.split('_').any(|word| is_among(word, "ip hostip")) => {
                Some(name)
            }
            _ => None,
        });
        if let Some((name, cause)) = address {
            best.attempt(files, Guess::HostAddress(name), cause)?;
        }
        for guess in [Guess::Built, Guess::Official] {
            let image = best.only(|gap| if let Gap::Image(name) = gap { Some(name) } else { None });
            if let Some((name, cause)) = image {
                best.attempt(files, guess(name), cause)?;
            }
        }
        Ok(best)
    }

    /// The first gap that `name_of` accepts, if all such gaps are about the same name.
    fn only(&self, name_of: fn(&Gap) -> Option<&String>) -> Option<(String, Unread)> {
        let mut found =
            self.deployment.unread.iter().filter_map(|part| Some((name_of(&part.gap)?, part)));
        let names: BTreeSet<&String> = found.clone().map(|(name, _)| name).collect();
        found.next().filter(|_| names.len() == 1).map(|(name, part)| (name.clone(), part.clone()))
    }

    fn attempt(&mut self, files: &'a Files, guess: Guess, cause: Unread) -> Result<(), ReadError> {
        let guesses = Vec::from_iter(self.guesses.iter().chain([&guess]).cloned());
        let mut other = Reading::under(files, &guesses)?;
        let servers =
            |own: &Reading| own.deployment.containers.iter().flat_map(|one| &one.server).count();
        let is_useful = matches!(cause.gap, Gap::Variable(_)) || servers(&other) > servers(self);
        if is_useful && other.deployment.unread.len() < self.deployment.unread.len() {
            std::mem::swap(self, &mut other);
            self.deployment.assumed = other.deployment.assumed;
            self.deployment.assumed.push(Unread { gap: Gap::Assumed(guess), ..cause });
        }
        self.folder.wanted.append(&mut other.folder.wanted);
        self.folder.opened.append(&mut other.folder.opened);
        Ok(())
    }
}
