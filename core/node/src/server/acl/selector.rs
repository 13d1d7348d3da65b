//! ACL selectors: a set of commands with the keys and channels they may access.
//!
//! The rule (Redis 7.0, `acl.c: ACLSetSelector`): rules apply in order, and keywords are
//! case-insensitive. `+`, `-` and `@` concern commands, `~` and `%` keys, and `&` channels. A key
//! pattern can be read-only (`%R~`) or write-only (`%W~`). Adding a pattern when all keys or
//! channels are already allowed is an error.
//!
//! How we differ: `%~x` grants no access. Redis accepts it and crashes when it has to describe the
//! rule; here it is a syntax error.

use bytes::Bytes;
use hashslot_store::{Categories, c_text};

use super::commands::{Commands, Right, Table, parent_of};

/// The server state needed to apply ACL rules.
pub(super) struct Basis {
    pub table: Table,
    /// The channels that a new user or selector may access (`acl-pubsub-default`).
    pub channels: Channels,
}

/// The reason why an ACL rule is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    Unknown,
    Syntax,
    AllKeys,
    AllChannels,
    NoSuchPassword,
    NoHash,
    FirstOfSubcommand,
}

impl Fault {
    /// Returns the error message (`acl.c: ACLSetUserStringError`).
    pub fn text(self) -> &'static str {
        match self {
            Fault::Unknown => "Unknown command or category name in ACL",
            Fault::Syntax => "Syntax error",
            Fault::AllKeys => {
                "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and \
                 does not have any effect. Try 'resetkeys' to start with an empty list of patterns"
            }
            Fault::AllChannels => {
                "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and \
                 does not have any effect. Try 'resetchannels' to start with an empty list of \
                 channels"
            }
            Fault::NoSuchPassword => {
                "The password you are trying to remove from the user does not exist"
            }
            Fault::NoHash => {
                "The password hash must be exactly 64 characters and contain only lowercase \
                 hexadecimal characters"
            }
            Fault::FirstOfSubcommand => "Allowing first-arg of a subcommand is not supported",
        }
    }
}

/// Read and write permissions on a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Access {
    reads: bool,
    writes: bool,
}

impl Access {
    const NONE: Access = Access { reads: false, writes: false };
    const READ: Access = Access { reads: true, writes: false };
    const WRITE: Access = Access { reads: false, writes: true };
    const ALL: Access = Access { reads: true, writes: true };

    /// Returns the permissions required by the flags of a key spec (`data::KeyUse`).
    pub fn needed(flags: &[&str]) -> Access {
        let any = |names: &[&str]| names.iter().any(|name| flags.contains(name));
        Access { reads: any(&["access"]), writes: any(&["insert", "delete", "update"]) }
    }

    fn with(self, other: Access) -> Access {
        Access { reads: self.reads || other.reads, writes: self.writes || other.writes }
    }

    pub fn covers(self, needed: Access) -> bool {
        self.with(needed) == self
    }

    /// Returns the prefix of a key pattern that grants these permissions.
    pub fn lead(self) -> &'static str {
        match self {
            Access::READ => "%R~",
            Access::WRITE => "%W~",
            _ => "~",
        }
    }
}

/// A key pattern with the permissions it grants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Keys {
    pub access: Access,
    pub pattern: Bytes,
}

/// The allowed keys or channels: all, or those that match one of the patterns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Allowed<T> {
    All,
    Matching(Vec<T>),
}

pub(super) type Channels = Allowed<Bytes>;

impl<T> Allowed<T> {
    pub const NOTHING: Allowed<T> = Allowed::Matching(Vec::new());
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Selector {
    pub commands: Commands,
    pub keys: Allowed<Keys>,
    pub channels: Channels,
}

impl Selector {
    /// Creates a selector that allows no commands and no keys, only `channels`.
    pub fn new(channels: Channels) -> Selector {
        let commands = Commands::all(Right::Denied);
        Selector { commands, keys: Allowed::NOTHING, channels }
    }

    /// Creates a selector that allows all commands, keys and channels.
    pub fn free() -> Selector {
        let commands = Commands::all(Right::Granted);
        Selector { commands, keys: Allowed::All, channels: Allowed::All }
    }

    pub fn is_free(&self) -> bool {
        self.commands.are_free() && self.keys == Allowed::All && self.channels == Allowed::All
    }

    /// Applies one ACL rule.
    pub fn set(&mut self, basis: &Basis, rule: &Bytes) -> Result<(), Fault> {
        let word = c_text(rule, rule.len());
        match word.to_ascii_lowercase().as_slice() {
            b"allkeys" | b"~*" => self.keys = Allowed::All,
            b"resetkeys" => self.keys = Allowed::NOTHING,
            b"allchannels" | b"&*" => self.channels = Allowed::All,
            b"resetchannels" => self.channels = Allowed::NOTHING,
            b"allcommands" | b"+@all" => self.commands = Commands::all(Right::Granted),
            b"nocommands" | b"-@all" => self.commands = Commands::all(Right::Denied),
            [b'~' | b'%', ..] => return self.add_keys(rule),
            [b'&', ..] => return self.add_channels(rule),
            [b'+', b'@', name @ ..] => {
                return self.set_category(&basis.table, name, Right::Granted);
            }
            [b'-', b'@', name @ ..] => return self.set_category(&basis.table, name, Right::Denied),
            [b'+', ..] => return self.add_command(&basis.table, &rule.slice(1..word.len())),
            [b'-', name @ ..] => {
                let spec = basis.table.find(name).ok_or(Fault::Unknown)?;
                self.commands.set(&basis.table, spec, Right::Denied);
            }
            _ => return Err(Fault::Syntax),
        }
        Ok(())
    }

    fn add_keys(&mut self, rule: &Bytes) -> Result<(), Fault> {
        let Allowed::Matching(known) = &mut self.keys else { return Err(Fault::AllKeys) };
        let (access, pattern) = read_keys(rule)?;
        check_pattern(&pattern)?;
        match known.iter_mut().find(|keys| keys.pattern == pattern) {
            Some(keys) => keys.access = keys.access.with(access),
            None => known.push(Keys { access, pattern }),
        }
        Ok(())
    }

    fn add_channels(&mut self, rule: &Bytes) -> Result<(), Fault> {
        let Allowed::Matching(known) = &mut self.channels else { return Err(Fault::AllChannels) };
        let pattern = rule.slice(1..);
        check_pattern(&pattern)?;
        if !known.contains(&pattern) {
            known.push(pattern);
        }
        Ok(())
    }

    fn set_category(&mut self, table: &Table, name: &[u8], right: Right) -> Result<(), Fault> {
        let category = Categories::named(name).ok_or(Fault::Unknown)?;
        self.commands.set_category(table, category, right);
        Ok(())
    }

    /// Applies `+name`, where `name` may end in `|subcommand` or `|first-arg`.
    fn add_command(&mut self, table: &Table, name: &Bytes) -> Result<(), Fault> {
        if let Some(bar) = name.iter().rposition(|&byte| byte == b'|') {
            let command = table.find(&name[..bar]).ok_or(Fault::Unknown)?;
            if parent_of(command).is_some() {
                return Err(Fault::FirstOfSubcommand);
            }
            let first = name.slice(bar + 1..);
            if first.is_empty() {
                return Err(Fault::Syntax);
            }
            if table.subcommands(command).next().is_none() {
                self.commands.allow_first(command, first);
                return Ok(());
            }
        }
        let spec = table.find(name).ok_or(Fault::Unknown)?;
        self.commands.set(table, spec, Right::Granted);
        Ok(())
    }
}

/// Parses a `~pattern` or `%RW~pattern` rule into its permissions and pattern.
fn read_keys(rule: &Bytes) -> Result<(Access, Bytes), Fault> {
    if rule[0] == b'~' {
        return Ok((Access::ALL, rule.slice(1..)));
    }
    let end = rule.iter().position(|&byte| byte == b'~').unwrap_or(rule.len());
    let mut access = Access::NONE;
    for letter in &rule[1..end] {
        let more = match letter {
            b'r' | b'R' => Access::READ,
            b'w' | b'W' => Access::WRITE,
            _ => return Err(Fault::Syntax),
        };
        if access.covers(more) {
            return Err(Fault::Syntax);
        }
        access = access.with(more);
    }
    if access == Access::NONE {
        return Err(Fault::Syntax);
    }
    Ok((access, rule.slice((end + 1).min(rule.len())..)))
}

fn check_pattern(pattern: &[u8]) -> Result<(), Fault> {
    if has_spaces(pattern) { Err(Fault::Syntax) } else { Ok(()) }
}

/// Whether `text` contains whitespace or NUL, which a rule line cannot represent
/// (`acl.c: ACLStringHasSpaces`).
pub(super) fn has_spaces(text: &[u8]) -> bool {
    text.iter().any(|byte| matches!(byte, b' ' | b'\t'..=b'\r' | 0))
}
