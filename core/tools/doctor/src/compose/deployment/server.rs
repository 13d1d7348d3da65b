//! The directives that a server gets from its files and arguments, as in `main` of server.c.

use hashslot_base::split_args;

use super::disk::Content;
use super::folder::{Stop, Text};
use super::process::{Context, DEPTH_MAX, Process};
use super::{ConfigFile, Directive, Failure, Gap, Ignored, Origin, Server};
use crate::paste::{is_among, normalize};

const DIRECTIVES_MAX: usize = 1_000;
/// The variables of other images that people give to the official one, with their directives.
const FOREIGN: [(&str, &str); 5] = [
    ("REDIS_ARGS", ""),
    ("REDIS_EXTRA_FLAGS", ""),
    ("REDIS_PASSWORD", "--requirepass"),
    ("REDIS_CLUSTER_ENABLED", "--cluster-enabled"),
    ("REDIS_MASTER_HOST", "--replicaof"),
];

impl Process<'_, '_> {
    /// Reads the command line of a server in the official image.
    pub fn serve(&mut self, program: &Text, args: &[Text], context: Context) -> Result<(), Stop> {
        if self.container.server.is_some() {
            return Err(program.stop(Gap::Script));
        }
        // The image of Valkey has links under the names of Redis, but not the other way round.
        let name = super::path::name(&program.value);
        if name.starts_with("valkey-") && !self.container.image.is_valkey && !self.has_packages {
            self.fail(Failure::NoProgram(name.to_owned()), program);
        }

        let mut server = self.new_server(program);
        server.is_sentinel = program.value.ends_with("-sentinel")
            || args.iter().any(|arg| arg.value == "--sentinel");
        server.directives.push(self.default("protected-mode no"));
        let file = args.first().filter(|arg| !arg.value.starts_with('-'));
        if let Some(file) = file {
            let path = self.absolute(&file.value);
            let content = self.read_if_present(file)?.unwrap_or_else(|| {
                self.fail(Failure::NoConfigFile(path.clone()), file);
                Content::default()
            });
            self.load(&mut server, &content, 0)?;
            let is_read_only = self.container.mount(&path).is_some_and(|mount| mount.is_read_only);
            let is_replaced = self.disk.replaced.contains(&path);
            server.config_file =
                Some(ConfigFile { path, source: content.source, is_read_only, is_replaced });
        }
        self.arguments(&mut server, &args[usize::from(file.is_some())..], &Origin::Argument)?;
        self.replace_lookups(&mut server);
        self.note_foreign_variables(&server);
        server.is_main_process = !context.is_background;
        self.is_blocked = server.is_main_process && server.value("daemonize") != Some("yes");
        self.container.server = Some(server);
        Ok(())
    }

    pub fn new_server(&self, at: &Text) -> Server {
        Server {
            is_sentinel: false,
            directives: Vec::new(),
            config_file: None,
            directory: self.directory.clone(),
            is_main_process: true,
            updates_addresses: false,
            quote: self.folder.quote(at),
        }
    }

    /// A directive of the image, with single spaces between its words.
    pub fn default(&self, line: &str) -> Directive {
        let mut words = line.split(' ').map(str::to_owned);
        let (name, quote) = (words.next().unwrap_or_default(), self.container.image.quote.clone());
        Directive {
            spelling: name.clone(),
            name,
            args: words.collect(),
            origin: Origin::Image,
            quote,
        }
    }

    /// Adds the lines of a configuration file.
    pub fn load(
        &mut self,
        server: &mut Server,
        content: &Content,
        depth: usize,
    ) -> Result<(), Stop> {
        for (text, origin) in &content.pieces {
            for line in text.lines().filter(|line| !line.value.trim_start().starts_with('#')) {
                self.add(server, &line, split(&line)?, origin, depth)?;
            }
        }
        Ok(())
    }

    /// Adds options such as `--port 7000`.
    pub fn arguments(
        &mut self,
        server: &mut Server,
        args: &[Text],
        origin: &Origin,
    ) -> Result<(), Stop> {
        for option in args.chunk_by(|_, next| !next.value.starts_with("--")) {
            let at = &option[0];
            let name = at.value.strip_prefix("--").ok_or_else(|| at.stop(Gap::Script))?;
            let mut words = split(&at.with(name))?;
            words.extend(option[1..].iter().map(|value| value.value.clone()));
            match words.len() {
                1 if name == "sentinel" => {}
                2 if name == "sentinel" => return Err(at.stop(Gap::Script)),
                _ => self.add(server, at, words, origin, 0)?,
            }
        }
        Ok(())
    }

    fn add(
        &mut self,
        server: &mut Server,
        at: &Text,
        words: Vec<String>,
        origin: &Origin,
        depth: usize,
    ) -> Result<(), Stop> {
        let Some((name, args)) = words.split_first() else { return Ok(()) };
        if depth > DEPTH_MAX || server.directives.len() > DIRECTIVES_MAX {
            return Err(at.stop(Gap::TooLarge));
        }
        let spelling = name.to_ascii_lowercase();
        let name = normalize(name, "").0;
        let mut args = Vec::from_iter(args.iter().map(|arg| normalize("", arg).1));
        match (name.as_str(), &args[..]) {
            ("include", [file]) => {
                let content = self.read(&at.with(super::path::join(&server.directory, file)))?;
                return self.load(server, &content, depth + 1);
            }
            ("dir", [directory]) => {
                server.directory = super::path::join(&server.directory, directory)
            }
            ("save" | "bind" | "replicaof", [all]) if all.contains(' ') => {
                args = all.split_whitespace().map(str::to_owned).collect();
            }
            _ => {}
        }
        let quote = self.folder.quote(at);
        server.directives.push(Directive { name, spelling, args, origin: origin.clone(), quote });
        Ok(())
    }

    /// Gives the names that a script has looked up the effect of their addresses.
    fn replace_lookups(&self, server: &mut Server) {
        let is_own = |arg: &String| *arg == self.container.name && self.resolved.contains(arg);
        server.directives.retain(|directive| {
            let mut words = directive.args.iter().chain([&directive.name]);
            !(words.any(|word| word.ends_with("announce-ip")) && directive.args.iter().any(is_own))
        });
        let mut args = server.directives.iter().flat_map(|directive| &directive.args);
        if server.is_sentinel
            && !self.container.image.is_before(6, 2)
            && args.any(|arg| self.resolved.contains(arg))
        {
            server.directives.retain(|own| !own.args.iter().any(|arg| arg == "resolve-hostnames"));
            server.directives.push(self.default("sentinel resolve-hostnames yes"));
        }
    }

    fn note_foreign_variables(&mut self, server: &Server) {
        let value = |name| self.container.environment.get(name).map(|own| own.value.clone());
        let is_replica =
            value("REDIS_REPLICATION_MODE").is_some_and(|mode| is_among(&mode, "slave replica"));
        let port = value("REDIS_MASTER_PORT_NUMBER").unwrap_or_else(|| "6379".to_owned());
        for (variable, option) in FOREIGN {
            let Some(Ok(text)) = self.variables.get(variable).cloned() else { continue };
            let line = match option {
                _ if server.is_sentinel || text.value.is_empty() => continue,
                "--replicaof" if !is_replica => continue,
                "--replicaof" => format!("{option} {} {port}", text.value),
                _ => format!("{option} {}", text.value),
            };
            let args = Vec::from_iter(line.split_whitespace().map(|word| text.with(word)));
            let mut meant = self.new_server(&text);
            let is_read =
                self.arguments(&mut meant, &args, &Origin::Variable(variable.into())).is_ok();
            let Server { directives: mut meant, quote, .. } = meant;
            meant.retain(|directive| server.get(&directive.name).is_none());
            if is_read && !meant.is_empty() {
                let variable = variable.to_owned();
                self.container.ignored.push(Ignored { variable, meant, needs: None, quote });
            }
        }
    }
}

fn split(line: &Text) -> Result<Vec<String>, Stop> {
    let words = split_args(&line.value).map_err(|_| line.stop(Gap::Setting))?;
    Ok(words.iter().map(|word| String::from_utf8_lossy(word).into_owned()).collect())
}
