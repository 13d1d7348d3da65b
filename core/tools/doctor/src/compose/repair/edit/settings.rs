//! Edits of a server's directives: in its file, its arguments, or the variables of its image.

use std::ops::Range;

use super::{Edit, Editor, words};
use crate::compose::deployment::{Container, Directive, Family, Origin, Server, Syntax};
use crate::paste::Quote;

/// The variables of Bitnami's images that give a directive, one for each of its last arguments.
const VARIABLES: [(&str, &[&str]); 12] = [
    ("port", &["REDIS_PORT_NUMBER"]),
    ("appendonly", &["REDIS_AOF_ENABLED"]),
    ("masterauth", &["REDIS_MASTER_PASSWORD"]),
    ("replicaof", &["REDIS_MASTER_HOST", "REDIS_MASTER_PORT_NUMBER"]),
    ("requirepass", &["REDIS_PASSWORD"]),
    ("cluster-announce-ip", &["REDIS_CLUSTER_ANNOUNCE_IP"]),
    ("cluster-announce-port", &["REDIS_CLUSTER_ANNOUNCE_PORT"]),
    ("cluster-announce-bus-port", &["REDIS_CLUSTER_ANNOUNCE_BUS_PORT"]),
    ("cluster-announce-hostname", &["REDIS_CLUSTER_ANNOUNCE_HOSTNAME"]),
    ("cluster-preferred-endpoint-type", &["REDIS_CLUSTER_PREFERRED_ENDPOINT_TYPE"]),
    ("auth-pass", &["REDIS_MASTER_PASSWORD"]),
    ("monitor", &["REDIS_MASTER_HOST", "REDIS_MASTER_PORT_NUMBER", "REDIS_SENTINEL_QUORUM"]),
];

/// The directive of `container` that the directive `new` replaces.
fn current(container: &Container, new: &[String]) -> Option<Directive> {
    let is_same = |old: &&Directive| {
        Some(&old.name) == new.first() && (old.name != "sentinel" || old.args.first() == new.get(1))
    };
    container.server.as_ref()?.directives.iter().rfind(is_same).cloned()
}

/// The name of `directive` in `text`, and its arguments.
fn locate(text: &str, directive: &Directive) -> Option<(Range<usize>, Vec<Range<usize>>)> {
    let name = words::find(text, directive.quote.line, |word| {
        word.trim_start_matches("--").to_lowercase().replace("slave", "replica") == directive.name
    })?;
    let args = words::after(text, &name, directive.args.len())?;
    let is_word = |arg: &String| !arg.is_empty() && !arg.contains(' ');
    directive.args.iter().all(is_word).then_some((name, args))
}

/// Replaces the arguments of `old` that differ from `new`, so that variables stay where they can.
fn with_args(text: &str, old: &Directive, new: &[String]) -> Option<String> {
    let (_, places) = locate(text, old)?;
    let mut text = match places.get(new.len()..)? {
        [] => text.to_owned(),
        surplus => words::remove(text, surplus.first()?, surplus.last()?),
    };
    for ((place, old), new) in places.into_iter().zip(&old.args).zip(new).rev() {
        if old != new {
            text.replace_range(place, new);
        }
    }
    Some(text)
}

/// The word of the server's command after which an option can be inserted.
fn last_word(text: &str, server: &Server) -> Option<Range<usize>> {
    let is_option = |own: &&Directive| {
        own.origin == Origin::Argument && own.quote.file == server.quote.file && own.args.len() == 1
    };
    let mut options = server.directives.iter().rev().filter(is_option);
    let value = options.find_map(|option| {
        locate(text, option).filter(|(name, _)| !words::begins_string(text, name))?.1.pop()
    });
    let is_last = |word: &str| match &server.config_file {
        Some(file) => word.rsplit('/').next() == file.path.rsplit('/').next(),
        None => word.ends_with("redis-server") || word.ends_with("valkey-server"),
    };
    value.or_else(|| words::find(text, server.quote.line, is_last))
}

impl Editor<'_> {
    pub(super) fn set(&mut self, new: &[String]) -> Option<()> {
        let is_set = |editor: &Editor| {
            current(editor.container(), new).is_some_and(|own| own.args == new[1..])
        };
        if !is_set(self) {
            self.write(new)?;
        }
        is_set(self).then_some(())
    }

    fn write(&mut self, new: &[String]) -> Option<()> {
        let edit = Edit::Set(new.to_vec());
        let server = self.container().server.clone()?;
        let origin = current(self.container(), new).map(|old| old.origin);
        let suits_all = self.suits_all(&edit, |container| current(container, new));
        let file =
            |container: &Container| container.server.as_ref()?.config_file.as_ref()?.source.clone();
        let has_variables = self.container().image.family != Family::Official;
        match origin {
            Some(Origin::Argument | Origin::File | Origin::Script) if suits_all => {
                self.replace(new)
            }
            Some(Origin::Argument) => self.own_key("command").and_then(|_| self.replace(new)),
            _ if has_variables => self.set_variables(new, &edit),
            _ if new[0] == "sentinel" => self.add_beside_monitor(new),
            _ => match file(self.container()).filter(|_| self.suits_all(&edit, file)) {
                Some(file) => self.rewrite(&Quote { file, ..server.quote }, |text, _| {
                    Some(format!("{text}{}\n", new.join(" ")))
                }),
                None => self.add_option(new, &edit),
            },
        }
    }

    fn replace(&mut self, new: &[String]) -> Option<()> {
        let old = current(self.container(), new)?;
        self.rewrite(&old.quote, |text, _| with_args(text, &old, &new[1..]))
    }

    fn set_variables(&mut self, new: &[String], edit: &Edit) -> Option<()> {
        let directive = new.iter().find(|word| *word != "sentinel")?;
        let (_, names) = VARIABLES.iter().find(|(name, _)| name == directive)?;
        let mut old = current(self.container(), new).map(|old| old.args).unwrap_or_default();
        for (name, value) in names.iter().rev().zip(new.iter().rev()) {
            if old.pop().as_ref() != Some(value) {
                self.set_variable(name, value, edit)?;
            }
        }
        Some(())
    }

    /// Adds a Sentinel's option as a copy of the line that writes `sentinel monitor`.
    fn add_beside_monitor(&mut self, new: &[String]) -> Option<()> {
        let monitor = current(self.container(), &["sentinel".into(), "monitor".into()])?;
        self.rewrite(&monitor.quote, |text, number| {
            let (line, (name, args)) = (words::line(text, number)?, locate(text, &monitor)?);
            let before = text.get(line.start..name.start)?;
            let rest = text.get(args.last()?.end..line.end)?;
            let indent = &before[..before.len() - before.trim_start().len()];
            let echo = before.rfind("echo ").map_or("", |start| &before[start..]);
            let rest = rest.replace(">>", ">").replace('>', ">>");
            let added = format!("{indent}{echo}{}{rest}", new.join(" "));
            // Some releases resolve the master's name as soon as they read it.
            let is_first = echo.is_empty() && new[1] == "resolve-hostnames";
            let at = if is_first { line.start } else { line.end };
            Some(words::spliced(text, at..at, &added))
        })
    }

    fn add_option(&mut self, new: &[String], edit: &Edit) -> Option<()> {
        let mut option = new.to_vec();
        option[0].insert_str(0, "--");
        let container = self.container().clone();
        let key =
            ["command", "entrypoint"].into_iter().find(|key| container.keys.contains_key(*key));
        if container.syntax == Syntax::Compose {
            let command = |container: &Container| Some(container.server.as_ref()?.quote.clone());
            match key {
                None if container.keys.contains_key("build") => {}
                None => {
                    let command = format!("command: {} {}", self.program(), option.join(" "));
                    return self.extend_service(&command);
                }
                Some(_) if self.suits_all(edit, command) => {}
                Some(key) => _ = self.own_key(key)?,
            }
        }
        let server = self.container().server.clone()?;
        self.rewrite(&server.quote, |text, line| {
            // The image's entry point passes options on to the server.
            let image = || words::find(text, line, |word| word == container.image.name);
            Some(words::insert(text, &last_word(text, &server).or_else(image)?, &option))
        })
    }

    pub(super) fn unset(&mut self, name: &str) -> Option<()> {
        let Some(old) = current(self.container(), &[name.to_owned()]) else { return Some(()) };
        self.rewrite(&old.quote, |text, line| match old.origin {
            Origin::Image => None,
            Origin::Argument => {
                let (name, args) = locate(text, &old)?;
                Some(words::remove(text, &name, args.last().unwrap_or(&name)))
            }
            Origin::File | Origin::Script | Origin::Variable(_) => {
                Some(words::spliced(text, words::line(text, line)?, ""))
            }
        })
    }
}
