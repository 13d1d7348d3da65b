//! Renamed and disabled commands.
//!
//! The rule (Redis 7.0, `config.c: loadServerConfigFromString`): `rename-command` gives a command
//! another name, or removes it if that name is empty. Clients and scripts then get the error of an
//! unknown command for the old name. ACL rules and statistics keep the old name. The directive
//! exists only in the configuration file: CONFIG neither shows nor sets it.
//!
//! How we differ: `$ config` applies it to a running server, and to its file. Replication, MONITOR,
//! the slow log and COMMAND use the original names.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_base::split_args;
use hashslot_store::Args;

use super::Config;

/// The name of the directive, and the key of all renames in `Config::shown`.
pub const RENAME_COMMAND: &str = "rename-command";

const USAGE: &str = "rename-command takes a command and its new name, as in \"CONFIG HIDDEN\"; \
                     without a new name, it disables the command";

impl Config {
    /// Iterates over the original and the new name of each renamed command. The new name of a
    /// disabled command is empty.
    fn renames(&self) -> impl Iterator<Item = (&str, &str)> {
        let lines = self.shown.get(RENAME_COMMAND).into_iter().flat_map(|text| text.lines());
        lines.filter_map(|line| line.split_once(' '))
    }

    /// Returns the name under which clients can call the command `original`; `None` if it is
    /// disabled.
    pub(crate) fn command_name<'a>(&'a self, original: &'a str) -> Option<&'a str> {
        let renamed = self.renames().find(|(old, _)| old.eq_ignore_ascii_case(original));
        Some(renamed.map_or(original, |(_, new)| new)).filter(|name| !name.is_empty())
    }

    /// Returns a client's command under its original name; `None` if the name that the client used
    /// has been renamed or disabled.
    pub(in crate::server) fn original_call(&self, args: &Args) -> Option<Args> {
        let is_used =
            |name: &str| !name.is_empty() && args[0].eq_ignore_ascii_case(name.as_bytes());
        if let Some((old, _)) = self.renames().find(|(_, new)| is_used(new)) {
            let name = Bytes::copy_from_slice(old.as_bytes());
            return Some([name].into_iter().chain(args[1..].iter().cloned()).collect());
        }
        self.renames().all(|(old, _)| !is_used(old)).then(|| args.clone())
    }

    /// Applies `rename-command`. It replaces an earlier rename of the same command, so a command's
    /// own name restores it.
    pub(in crate::server) fn rename_command(&mut self, value: &str) -> Result<(), String> {
        let words = split_args(value).map_err(|_| USAGE)?;
        let words: Vec<_> = words.iter().map(|word| String::from_utf8_lossy(word)).collect();
        let (old, new) = match &words[..] {
            [old] => (old.to_ascii_lowercase(), ""),
            [old, new] if new.bytes().all(|byte| byte.is_ascii_graphic()) => {
                (old.to_ascii_lowercase(), &**new)
            }
            _ => return Err(USAGE.to_owned()),
        };
        let commands = || crate::all_specs().filter_map(|spec| spec.name.split('|').next());
        if commands().all(|command| command != old) {
            return Err(format!("there is no command {}: write its original name", words[0]));
        }
        let mut taken =
            commands().filter(|&other| other != old).filter_map(|other| self.command_name(other));
        if taken.any(|name| name.eq_ignore_ascii_case(new)) {
            return Err(format!("there is a command {new} already: choose another name"));
        }
        drop(taken);
        let mut renames: BTreeMap<&str, &str> = self.renames().collect();
        renames.insert(&old, new);
        renames.retain(|old, new| !old.eq_ignore_ascii_case(new));
        let lines: Vec<String> = renames.iter().map(|(old, new)| format!("{old} {new}")).collect();
        match lines.is_empty() {
            true => self.shown.remove(RENAME_COMMAND),
            false => self.shown.insert(RENAME_COMMAND, lines.join("\n")),
        };
        Ok(())
    }
}
