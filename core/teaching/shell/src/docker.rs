//! The command lines of Docker and Podman, and the names of images.

use crate::call::ADDRESS_LEAD;
use crate::{is_listed, path};

/// The names by which a container reaches its host.
pub const HOST_NAMES: [&str; 5] = [
    "host-gateway",
    "host.docker.internal",
    "host.containers.internal",
    "docker.for.mac.localhost",
    "docker.for.win.localhost",
];
/// The long options that take no value.
const SWITCHES: &str = "all attach attachable build detach follow force force-recreate init \
    interactive internal ipv6 no-healthcheck no-TTY no-tty no-trunc oom-kill-disable privileged \
    publish-all quiet read-only remove-orphans replace rm timestamps tty wait";
const OFFICIAL_OWNERS: &str = "library docker.io valkey amd64 arm64v8 arm32v7 mirror.gcr.io";
const FORMAT_BYTES_MAX: usize = 200;

/// A command line such as `docker network create --subnet NET NAME`.
pub struct Docker<'a> {
    /// `container`, `compose`, `network`, `volume`, `image` or `pod`.
    pub object: &'a str,
    /// The subcommand, such as `run`.
    pub verb: &'a str,
    /// Names without dashes, and values. A switch has no value.
    pub options: Vec<(&'a str, Option<&'a str>)>,
    /// The names that it acts on; for `run` and `exec`, the image or the container.
    pub operands: Vec<&'a str>,
    /// The command for the container.
    pub command: &'a [String],
}

impl<'a> Docker<'a> {
    /// Reads the words of a call, of which the first is the program.
    pub fn parse(mut words: &'a [String]) -> Docker<'a> {
        let is_compose = words.split_off_first().is_some_and(|name| name.ends_with("-compose"));
        let object = match words.first() {
            _ if is_compose => "compose",
            Some(word) if is_listed(word, "container compose network volume image pod") => {
                words = &words[1..];
                word
            }
            _ => "container",
        };
        take_options(&mut words, "");
        let verb = words.split_off_first().map_or("", String::as_str);

        let (switches, has_command) = match (object, verb) {
            ("network" | "volume", _) | (_, "inspect") => ("", false),
            (_, "run" | "create" | "exec") => ("ditTPq", true),
            (_, "ps" | "ls") => ("aqls", false),
            (_, "logs" | "rm") => ("ftv", false),
            _ => ("adi", false),
        };
        let (mut options, mut operands) = (Vec::new(), Vec::new());
        while !words.is_empty() && (operands.is_empty() || !has_command) {
            options.extend(take_options(&mut words, switches));
            operands.extend(words.split_off_first().map(String::as_str));
        }
        Docker { object, verb, options, operands, command: words }
    }

    /// The values of the option that has these names; a switch has an empty one.
    pub fn values(&self, names: &[&str]) -> Vec<&'a str> {
        let given = self.options.iter().filter(|(name, _)| names.contains(name));
        given.map(|(_, value)| value.unwrap_or_default()).collect()
    }

    /// The last of [`Docker::values`].
    pub fn value(&self, names: &[&str]) -> Option<&'a str> {
        self.values(names).pop()
    }

    /// The source and the target of each `-v`.
    pub fn volumes(&self) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.values(&["v", "volume"]).into_iter().filter_map(|volume| {
            let (source, rest) = volume.split_at(volume.rfind(":/")?);
            Some((source, rest.split(':').nth(1)?))
        })
    }

    /// The output of an `inspect` that asks for IP addresses, for [`crate::with_addresses`].
    pub fn addresses(&self) -> Option<String> {
        let format = self.value(&["f", "format"]).filter(|text| text.len() <= FORMAT_BYTES_MAX)?;
        if (self.object, self.verb) != ("container", "inspect") {
            return None;
        }

        let mut output = String::new();
        for name in &self.operands {
            let mut pieces = format.split("{{");
            output.extend(pieces.next());
            for piece in pieces {
                let (action, text) = piece.split_once("}}")?;
                match action.trim() {
                    field if field.ends_with(".IPAddress") => {
                        output.extend([ADDRESS_LEAD, name, ">"])
                    }
                    other if other == "end" || other.starts_with("range") => {}
                    _ => return None,
                }
                output += text;
            }
            output.push('\n');
        }
        Some(output)
    }
}

/// Takes the options at the start of `words`. The letters in `switches` take no value.
fn take_options<'a>(words: &mut &'a [String], switches: &str) -> Vec<(&'a str, Option<&'a str>)> {
    let mut options = Vec::new();
    while let Some(word) = words.first().and_then(|word| word.strip_prefix('-')) {
        *words = &words[1..];
        let mut next = || words.split_off_first().map_or("", String::as_str);
        if let Some(long) = word.strip_prefix('-') {
            let (name, value) =
                long.split_once('=').map_or((long, None), |(name, value)| (name, Some(value)));
            let is_switch = name.is_empty() || is_listed(name, SWITCHES);
            options.push((name, (!is_switch).then(|| value.unwrap_or_else(next))));
            continue;
        }

        for (at, letter) in word.char_indices() {
            let (name, rest) = word[at..].split_at(letter.len_utf8());
            if !switches.contains(letter) {
                let value = if rest.is_empty() { next() } else { rest.trim_start_matches('=') };
                options.push((name, Some(value)));
                break;
            }
            options.push((name, None));
        }
    }
    options
}

/// Whether `reference` names the official image of Redis or Valkey.
pub fn is_official_image(reference: &str) -> bool {
    let tagged = reference.split('@').next().unwrap_or(reference);
    let owner = path::name(path::parent(tagged).trim_end_matches('/'));
    matches!(path::name(tagged).split(':').next(), Some("redis" | "valkey"))
        && (owner.is_empty() || is_listed(owner, OFFICIAL_OWNERS))
}
