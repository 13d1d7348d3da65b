//! Which commands somebody may say.
//!
//! The rule (Redis 7.0, `acl.c: ACLChangeSelectorPerm, ACLSetSelectorCommandBitsForCategory,
//! ACLAddAllowedFirstArg`): rules begin with all commands or with none, and each one adds or takes
//! away a command or a category. A command with subcommands stands for all of these. Of a command
//! without subcommands, one can allow calls whose first argument is a given word; that ends when a
//! rule names the command again.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use crate::data::{Categories, Spec};

/// Whether something may be done.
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

    /// As rules begin that give it.
    pub fn sign(self) -> &'static str {
        match self {
            Right::Granted => "+",
            Right::Denied => "-",
        }
    }
}

/// All commands that there are: each is followed by its subcommands.
pub(super) struct Table(Vec<&'static Spec>);

impl Table {
    pub fn new(specs: impl Iterator<Item = &'static Spec>) -> Table {
        Table(specs.collect())
    }

    pub fn iter(&self) -> impl Iterator<Item = &'static Spec> + '_ {
        self.0.iter().copied()
    }

    /// The command or subcommand of this full name, in any case.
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

/// The command of which this is a subcommand.
pub(super) fn parent_of(spec: &Spec) -> Option<&'static str> {
    spec.name.split_once('|').map(|(parent, _)| parent)
}

/// What somebody may say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Commands {
    /// What holds for all others.
    usual: Right,
    /// The names of those for which the opposite holds.
    others: BTreeSet<&'static str>,
    /// The first arguments with which forbidden commands may be said.
    firsts: BTreeMap<&'static str, Vec<Bytes>>,
}

impl Commands {
    /// The same for all commands.
    pub fn all(usual: Right) -> Commands {
        Commands { usual, others: BTreeSet::new(), firsts: BTreeMap::default() }
    }

    pub fn usual(&self) -> Right {
        self.usual
    }

    pub fn right_to(&self, spec: &Spec) -> Right {
        if self.others.contains(&spec.name) { self.usual.opposite() } else { self.usual }
    }

    /// Whether everything may be said.
    pub fn are_free(&self) -> bool {
        self.usual == Right::Granted && self.others.is_empty()
    }

    /// Whether a call may be made, as far as it depends on the command.
    pub fn allow(&self, spec: &Spec, args: &[Bytes]) -> bool {
        self.right_to(spec) == Right::Granted
            || args
                .get(1)
                .is_some_and(|first| self.firsts_of(spec).iter().any(|known| is(known, first)))
    }

    pub fn firsts_of(&self, spec: &Spec) -> &[Bytes] {
        self.firsts.get(&spec.name).map_or(&[], Vec::as_slice)
    }

    /// Gives or takes the right to a command and its subcommands.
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
