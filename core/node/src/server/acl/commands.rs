//! The command permissions of an ACL selector.
//!
//! The rule (Redis 7.0, `acl.c: ACLChangeSelectorPerm, ACLSetSelectorCommandBitsForCategory,
//! ACLAddAllowedFirstArg`): permissions start from all commands or none, and each rule adds or
//! removes a command or a category. A container command stands for all its subcommands. A command
//! without subcommands can be allowed for a given first argument only; a later rule that names the
//! command clears these exceptions.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use hashslot_store::{Categories, Spec};

/// Whether a command is allowed or denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Right {
    Granted,
    Denied,
}

impl Right {
    pub fn opposite(self) -> Right {
        match self {
            Right::Granted => Right::Denied,
            Right::Denied => Right::Granted,
        }
    }

    /// Returns the prefix of a rule that sets this permission: `+` or `-`.
    pub fn sign(self) -> &'static str {
        match self {
            Right::Granted => "+",
            Right::Denied => "-",
        }
    }
}

/// The specs of all commands, each followed by its subcommands.
pub(super) struct Table(Vec<&'static Spec>);

impl Table {
    pub fn new(specs: impl Iterator<Item = &'static Spec>) -> Table {
        Table(specs.collect())
    }

    pub fn iter(&self) -> impl Iterator<Item = &'static Spec> + '_ {
        self.0.iter().copied()
    }

    /// Looks up a command or subcommand by its full name, ignoring case.
    pub fn find(&self, name: &[u8]) -> Option<&'static Spec> {
        self.iter().find(|spec| name.eq_ignore_ascii_case(spec.name.as_bytes()))
    }

    pub fn subcommands(&self, spec: &Spec) -> impl Iterator<Item = &'static Spec> + '_ {
        let parent = spec.name;
        self.iter().filter(move |spec| parent_of(spec) == Some(parent))
    }

    pub fn within(&self, category: Categories) -> impl Iterator<Item = &'static Spec> + '_ {
        self.iter().filter(move |spec| spec.all_categories().contains(category))
    }
}

/// Returns the name of a subcommand's container command, or `None` for a top-level command.
pub(super) fn parent_of(spec: &Spec) -> Option<&'static str> {
    spec.name.split_once('|').map(|(parent, _)| parent)
}

/// The commands that a selector allows, stored as a default plus exceptions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Commands {
    /// The permission of every command not listed in `others`.
    usual: Right,
    /// The names of the commands that have the opposite of the default permission.
    others: BTreeSet<&'static str>,
    /// For each denied command, the first arguments with which it is allowed anyway.
    firsts: BTreeMap<&'static str, Vec<Bytes>>,
}

impl Commands {
    /// Gives every command the permission `usual`.
    pub fn all(usual: Right) -> Commands {
        Commands { usual, others: BTreeSet::new(), firsts: BTreeMap::default() }
    }

    pub fn usual(&self) -> Right {
        self.usual
    }

    pub fn right_to(&self, spec: &Spec) -> Right {
        if self.others.contains(&spec.name) { self.usual.opposite() } else { self.usual }
    }

    /// Whether every command is allowed.
    pub fn are_free(&self) -> bool {
        self.usual == Right::Granted && self.others.is_empty()
    }

    /// Whether the command, or its first argument, is allowed. Keys and channels are not checked.
    pub fn allow(&self, spec: &Spec, args: &[Bytes]) -> bool {
        self.right_to(spec) == Right::Granted
            || args
                .get(1)
                .is_some_and(|first| self.firsts_of(spec).iter().any(|known| is(known, first)))
    }

    pub fn firsts_of(&self, spec: &Spec) -> &[Bytes] {
        self.firsts.get(&spec.name).map_or(&[], Vec::as_slice)
    }

    /// Sets the permission of a command and its subcommands, and clears its allowed first
    /// arguments.
    pub fn set(&mut self, table: &Table, spec: &'static Spec, right: Right) {
        self.firsts.remove(&spec.name);
        for spec in std::iter::once(spec).chain(table.subcommands(spec)) {
            if right == self.usual {
                self.others.remove(&spec.name);
            } else {
                self.others.insert(spec.name);
            }
        }
    }

    pub fn set_category(&mut self, table: &Table, category: Categories, right: Right) {
        table.within(category).for_each(|spec| self.set(table, spec, right));
    }

    pub fn allow_first(&mut self, spec: &'static Spec, first: Bytes) {
        let firsts = self.firsts.entry(spec.name).or_default();
        if !firsts.iter().any(|known| is(known, &first)) {
            firsts.push(first);
        }
    }
}

fn is(known: &Bytes, word: &Bytes) -> bool {
    known.eq_ignore_ascii_case(word)
}
