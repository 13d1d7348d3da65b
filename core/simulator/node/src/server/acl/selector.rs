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

use super::commands::{AclCommandTable, CommandPermissions, Permission, parent_of};

/// The server state needed to apply ACL rules.
pub(super) struct RuleContext {
    pub table: AclCommandTable,
    /// The channels that a new user or selector may access (`acl-pubsub-default`).
    pub channels: Channels,
}

/// The reason why an ACL rule is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RuleError {
    Unknown,
    Syntax,
    AllKeys,
    AllChannels,
    NoSuchPassword,
    InvalidHash,
    FirstOfSubcommand,
}

impl RuleError {
    /// Returns the error message (`acl.c: ACLSetUserStringError`).
    pub fn message(self) -> &'static str {
        match self {
            RuleError::Unknown => "Unknown command or category name in ACL",
            RuleError::Syntax => "Syntax error",
            RuleError::AllKeys => {
                "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and \
                 does not have any effect. Try 'resetkeys' to start with an empty list of patterns"
            }
            RuleError::AllChannels => {
                "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and \
                 does not have any effect. Try 'resetchannels' to start with an empty list of \
                 channels"
            }
            RuleError::NoSuchPassword => {
                "The password you are trying to remove from the user does not exist"
            }
            RuleError::InvalidHash => {
                "The password hash must be exactly 64 characters and contain only lowercase \
                 hexadecimal characters"
            }
            RuleError::FirstOfSubcommand => "Allowing first-arg of a subcommand is not supported",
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
    pub fn prefix(self) -> &'static str {
        match self {
            Access::READ => "%R~",
            Access::WRITE => "%W~",
            _ => "~",
        }
    }
}

/// A key pattern with the permissions it grants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct KeyPattern {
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
    pub commands: CommandPermissions,
    pub keys: Allowed<KeyPattern>,
    pub channels: Channels,
}

impl Selector {
    /// Creates a selector that allows no commands and no keys, only `channels`.
    pub fn new(channels: Channels) -> Selector {
        let commands = CommandPermissions::all(Permission::Denied);
        Selector { commands, keys: Allowed::NOTHING, channels }
    }

    /// Creates a selector that allows all commands, keys and channels.
    pub fn unrestricted() -> Selector {
        let commands = CommandPermissions::all(Permission::Granted);
        Selector { commands, keys: Allowed::All, channels: Allowed::All }
    }

    pub fn is_unrestricted(&self) -> bool {
        self.commands.allows_all() && self.keys == Allowed::All && self.channels == Allowed::All
    }

    /// Applies one ACL rule.
    pub fn apply_rule(&mut self, context: &RuleContext, rule: &Bytes) -> Result<(), RuleError> {
        let word = c_text(rule, rule.len());
        match word.to_ascii_lowercase().as_slice() {
            b"allkeys" | b"~*" => self.keys = Allowed::All,
            b"resetkeys" => self.keys = Allowed::NOTHING,
            b"allchannels" | b"&*" => self.channels = Allowed::All,
            b"resetchannels" => self.channels = Allowed::NOTHING,
            b"allcommands" | b"+@all" => {
                self.commands = CommandPermissions::all(Permission::Granted)
            }
            b"nocommands" | b"-@all" => self.commands = CommandPermissions::all(Permission::Denied),
            [b'~' | b'%', ..] => return self.add_keys(rule),
            [b'&', ..] => return self.add_channels(rule),
            [b'+', b'@', name @ ..] => {
                return self.set_category(&context.table, name, Permission::Granted);
            }
            [b'-', b'@', name @ ..] => {
                return self.set_category(&context.table, name, Permission::Denied);
            }
            [b'+', ..] => return self.add_command(&context.table, &rule.slice(1..word.len())),
            [b'-', name @ ..] => {
                let spec = context.table.find(name).ok_or(RuleError::Unknown)?;
                self.commands.set(&context.table, spec, Permission::Denied);
            }
            _ => return Err(RuleError::Syntax),
        }
        Ok(())
    }

    fn add_keys(&mut self, rule: &Bytes) -> Result<(), RuleError> {
        let Allowed::Matching(known) = &mut self.keys else { return Err(RuleError::AllKeys) };
        let (access, pattern) = parse_key_pattern(rule)?;
        check_pattern(&pattern)?;
        match known.iter_mut().find(|keys| keys.pattern == pattern) {
            Some(keys) => keys.access = keys.access.with(access),
            None => known.push(KeyPattern { access, pattern }),
        }
        Ok(())
    }

    fn add_channels(&mut self, rule: &Bytes) -> Result<(), RuleError> {
        let Allowed::Matching(known) = &mut self.channels else {
            return Err(RuleError::AllChannels);
        };
        let pattern = rule.slice(1..);
        check_pattern(&pattern)?;
        if !known.contains(&pattern) {
            known.push(pattern);
        }
        Ok(())
    }

    fn set_category(
        &mut self,
        table: &AclCommandTable,
        name: &[u8],
        permission: Permission,
    ) -> Result<(), RuleError> {
        let category = Categories::named(name).ok_or(RuleError::Unknown)?;
        self.commands.set_category(table, category, permission);
        Ok(())
    }

    /// Applies `+name`, where `name` may end in `|subcommand` or `|first-arg`.
    fn add_command(&mut self, table: &AclCommandTable, name: &Bytes) -> Result<(), RuleError> {
        if let Some(bar) = name.iter().rposition(|&byte| byte == b'|') {
            let command = table.find(&name[..bar]).ok_or(RuleError::Unknown)?;
            if parent_of(command).is_some() {
                return Err(RuleError::FirstOfSubcommand);
            }
            let first = name.slice(bar + 1..);
            if first.is_empty() {
                return Err(RuleError::Syntax);
            }
            if table.subcommands(command).next().is_none() {
                self.commands.allow_first_arg(command, first);
                return Ok(());
            }
        }
        let spec = table.find(name).ok_or(RuleError::Unknown)?;
        self.commands.set(table, spec, Permission::Granted);
        Ok(())
    }
}

/// Parses a `~pattern` or `%RW~pattern` rule into its permissions and pattern.
fn parse_key_pattern(rule: &Bytes) -> Result<(Access, Bytes), RuleError> {
    if rule[0] == b'~' {
        return Ok((Access::ALL, rule.slice(1..)));
    }
    let end = rule.iter().position(|&byte| byte == b'~').unwrap_or(rule.len());
    let mut access = Access::NONE;
    for letter in &rule[1..end] {
        let more = match letter {
            b'r' | b'R' => Access::READ,
            b'w' | b'W' => Access::WRITE,
            _ => return Err(RuleError::Syntax),
        };
        if access.covers(more) {
            return Err(RuleError::Syntax);
        }
        access = access.with(more);
    }
    if access == Access::NONE {
        return Err(RuleError::Syntax);
    }
    Ok((access, rule.slice((end + 1).min(rule.len())..)))
}

fn check_pattern(pattern: &[u8]) -> Result<(), RuleError> {
    if has_spaces(pattern) { Err(RuleError::Syntax) } else { Ok(()) }
}

/// Whether `text` contains whitespace or NUL, which a rule line cannot represent
/// (`acl.c: ACLStringHasSpaces`).
pub(super) fn has_spaces(text: &[u8]) -> bool {
    text.iter().any(|byte| matches!(byte, b' ' | b'\t'..=b'\r' | 0))
}
