//! The table of data commands: each entry is a [`Spec`] and its handler.
//!
//! Entries are defined next to their handlers, with their data type. This module joins them into
//! one table and looks them up by name.

use std::ops::Deref;
use std::sync::LazyLock;

use hashslot_base::NameMap;

use super::Spec;
use crate::execute::{Call, CommandResult};
use crate::rdb::dump_restore;
use crate::types::string::{self, float, lcs, range, set};
use crate::types::{bitmap, geo, hash, hyperloglog, list, set as sets, stream, zset};
use crate::{
    Args, Context, Keyspace, Outcome, expire, keys, object, rename, server_commands, sort,
};

/// An entry of the data command table: a [`Spec`], to which it dereferences, and a handler.
#[derive(Debug)]
pub struct DataCommand {
    /// The command's metadata.
    pub spec: Spec,
    pub(crate) run: fn(&mut Call) -> CommandResult,
}

impl Deref for DataCommand {
    type Target = Spec;

    fn deref(&self) -> &Spec {
        &self.spec
    }
}

impl DataCommand {
    /// Runs the command; the caller has checked the arity. DELs for keys that were lazily expired
    /// on the way are propagated before the command itself.
    pub fn execute(&self, keyspace: &mut Keyspace, context: &mut Context, args: &Args) -> Outcome {
        keyspace.set_now(context.uses, context.now);
        let mut call = Call { keyspace, context, spec: &self.spec, args };
        let outcome = (self.run)(&mut call).unwrap_or_else(Outcome::from);
        context.prepend_expired(outcome)
    }
}

const TABLES: [&[DataCommand]; 40] = [
    string::COMMANDS,
    set::COMMANDS,
    keys::COMMANDS,
    expire::COMMANDS,
    server_commands::COMMANDS,
    dump_restore::COMMANDS,
    range::COMMANDS,
    rename::COMMANDS,
    object::COMMANDS,
    float::COMMANDS,
    lcs::COMMANDS,
    list::push_pop::COMMANDS,
    list::index::COMMANDS,
    list::search::COMMANDS,
    list::moves::COMMANDS,
    list::mpop::COMMANDS,
    sets::members::COMMANDS,
    sets::random::COMMANDS,
    sets::combine::COMMANDS,
    hash::read::COMMANDS,
    hash::write::COMMANDS,
    hash::incr::COMMANDS,
    hash::random::COMMANDS,
    zset::add::COMMANDS,
    zset::read::COMMANDS,
    zset::range::COMMANDS,
    zset::remove::COMMANDS,
    zset::combine::COMMANDS,
    zset::pop::COMMANDS,
    zset::random::COMMANDS,
    stream::COMMANDS,
    bitmap::COMMANDS,
    bitmap::count::COMMANDS,
    bitmap::bitop::COMMANDS,
    bitmap::field::COMMANDS,
    hyperloglog::COMMANDS,
    hyperloglog::debug::COMMANDS,
    geo::members::COMMANDS,
    geo::search::COMMANDS,
    sort::COMMANDS,
];

/// Commands added or extended after Redis 7.0: the tables for Redis 8.0, Valkey 8.1 and Valkey 9,
/// in that order.
pub const NEWER_COMMANDS: [&[&[DataCommand]]; 3] = [
    &[hash::expire::COMMANDS, hash::read::NO_VALUES, zset::read::WITH_SCORE],
    &[hash::read::NO_VALUES, zset::read::WITH_SCORE, set::IF_EQUAL],
    &[
        hash::expire::COMMANDS,
        hash::read::NO_VALUES,
        zset::read::WITH_SCORE,
        set::IF_EQUAL,
        set::DELETE_IF_EQUAL,
    ],
];

/// Iterates over all data commands of Redis 7.0.
pub fn data_commands() -> impl Iterator<Item = &'static DataCommand> {
    TABLES.into_iter().flatten()
}

/// Iterates over the subcommands of `parent` in the data command table.
pub fn subcommands(parent: &'static str) -> impl Iterator<Item = &'static DataCommand> {
    let below = move |entry: &&DataCommand| {
        entry.name.strip_prefix(parent).is_some_and(|rest| rest.starts_with('|'))
    };
    static ALL: LazyLock<Vec<&'static DataCommand>> =
        LazyLock::new(|| data_commands().filter(|entry| entry.name.contains('|')).collect());
    ALL.iter().copied().filter(below)
}

/// Looks up a subcommand, ignoring case.
pub(crate) fn find_subcommand(parent: &[u8], subcommand: &[u8]) -> Option<&'static DataCommand> {
    data_commands().find(|entry| {
        entry.name.split_once('|').is_some_and(|(command, below)| {
            parent.eq_ignore_ascii_case(command.as_bytes())
                && subcommand.eq_ignore_ascii_case(below.as_bytes())
        })
    })
}

/// Looks up a data command by name, ignoring case. Subcommands (`parent|name`) are not found.
pub fn find_data_command(name: &[u8]) -> Option<&'static DataCommand> {
    if name.contains(&b'|') {
        return None;
    }
    static BY_NAME: LazyLock<NameMap<&'static DataCommand>> =
        LazyLock::new(|| NameMap::of(data_commands().map(|entry| (entry.name, entry)).collect()));
    BY_NAME.get(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_is_found_by_its_name_in_any_case() {
        for entry in data_commands() {
            let upper = entry.name.to_ascii_uppercase();
            let found = match upper.split_once('|') {
                Some((parent, below)) => {
                    find_subcommand(parent.as_bytes(), below.as_bytes()).unwrap()
                }
                None => super::find_data_command(upper.as_bytes()).unwrap(),
            };
            assert_eq!(found.name, entry.name);
            assert!(!entry.summary.is_empty());
        }
        assert!(find_data_command(b"").is_none());
        assert!(find_data_command(b"get ").is_none());
        assert!(find_data_command(&[b'x'; 1_000]).is_none());
    }

    #[test]
    fn every_command_with_keys_reads_or_writes() {
        use crate::{Flags, KeySpec};
        for entry in data_commands().filter(|entry| entry.keys != KeySpec::NONE) {
            let reads = entry.flags.contains(Flags::READONLY);
            assert_ne!(reads, entry.is_write(), "{}", entry.name);
        }
    }
}
