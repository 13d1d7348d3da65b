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
pub(super) enum Permission {
    Granted,
    Denied,
}

impl Permission {
    pub fn opposite(self) -> Permission {
        match self {
            Permission::Granted => Permission::Denied,
            Permission::Denied => Permission::Granted,
        }
    }

    /// Returns the prefix of a rule that sets this permission: `+` or `-`.
    pub fn sign(self) -> &'static str {
        match self {
            Permission::Granted => "+",
            Permission::Denied => "-",
        }
    }
}

/// The specs of all commands, each followed by its subcommands.
pub(super) struct AclCommandTable(Vec<&'static Spec>);

impl AclCommandTable {
    pub fn new(specs: impl Iterator<Item = &'static Spec>) -> AclCommandTable {
        AclCommandTable(specs.collect())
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

    pub fn in_category(&self, category: Categories) -> impl Iterator<Item = &'static Spec> + '_ {
        self.iter().filter(move |spec| spec.all_categories().contains(category))
    }
}

/// Returns the name of a subcommand's container command, or `None` for a top-level command.
pub(super) fn parent_of(spec: &Spec) -> Option<&'static str> {
    spec.name.split_once('|').map(|(parent, _)| parent)
}

/// The commands that a selector allows, stored as a default plus exceptions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CommandPermissions {
    /// The permission of every command not listed in `others`.
    base: Permission,
    /// The names of the commands that have the opposite of the default permission.
    exceptions: BTreeSet<&'static str>,
    /// For each denied command, the first arguments with which it is allowed anyway.
    first_args: BTreeMap<&'static str, Vec<Bytes>>,
}

impl CommandPermissions {
    /// Gives every command the permission `base`.
    pub fn all(base: Permission) -> CommandPermissions {
        CommandPermissions { base, exceptions: BTreeSet::new(), first_args: BTreeMap::default() }
    }

    pub fn base(&self) -> Permission {
        self.base
    }

    pub fn permission(&self, spec: &Spec) -> Permission {
        if self.exceptions.contains(&spec.name) { self.base.opposite() } else { self.base }
    }

    /// Whether every command is allowed.
    pub fn allows_all(&self) -> bool {
        self.base == Permission::Granted && self.exceptions.is_empty()
    }

    /// Whether the command, or its first argument, is allowed. Keys and channels are not checked.
    pub fn allows(&self, spec: &Spec, args: &[Bytes]) -> bool {
        self.permission(spec) == Permission::Granted
            || args.get(1).is_some_and(|first| {
                self.allowed_first_args(spec).iter().any(|known| eq_ignore_case(known, first))
            })
    }

    pub fn allowed_first_args(&self, spec: &Spec) -> &[Bytes] {
        self.first_args.get(&spec.name).map_or(&[], Vec::as_slice)
    }

    /// Sets the permission of a command and its subcommands, and clears its allowed first
    /// arguments.
    pub fn set(&mut self, table: &AclCommandTable, spec: &'static Spec, permission: Permission) {
        self.first_args.remove(&spec.name);
        for spec in std::iter::once(spec).chain(table.subcommands(spec)) {
            if permission == self.base {
                self.exceptions.remove(&spec.name);
            } else {
                self.exceptions.insert(spec.name);
            }
        }
    }

    pub fn set_category(
        &mut self,
        table: &AclCommandTable,
        category: Categories,
        permission: Permission,
    ) {
        table.in_category(category).for_each(|spec| self.set(table, spec, permission));
    }

    pub fn allow_first_arg(&mut self, spec: &'static Spec, first: Bytes) {
        let firsts = self.first_args.entry(spec.name).or_default();
        if !firsts.iter().any(|known| eq_ignore_case(known, &first)) {
            firsts.push(first);
        }
    }
}

fn eq_ignore_case(known: &Bytes, word: &Bytes) -> bool {
    known.eq_ignore_ascii_case(word)
}
