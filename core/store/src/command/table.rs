//! The table of data commands: each entry is a [`Spec`] and its handler.
//!
//! Entries are defined next to their handlers, with their data type. This module joins them into
//! one table and looks them up by name.

use std::ops::Deref;
use std::sync::LazyLock;

use hashslot_base::ByName;

use super::Spec;
use crate::execute::{Call, Done};
use crate::rdb::dump_restore;
use crate::types::string::{self, float, lcs, range, set};
use crate::types::{bitmap, geo, hash, hyperloglog, list, set as sets, stream, zset};
use crate::{
    Args, Context, Keyspace, Outcome, expire, keys, object, rename, server_commands, sort,
};

/// An entry of the data command table: a [`Spec`], to which it dereferences, and a handler.
#[derive(Debug)]
pub struct Row {
    /// The command's metadata.
    pub spec: Spec,
    pub(crate) run: fn(&mut Call) -> Done,
}

impl Deref for Row {
    type Target = Spec;

    fn deref(&self) -> &Spec {
        &self.spec
    }
}

impl Row {
    /// Runs the command; the caller has checked the arity. DELs for keys that were lazily expired
    /// on the way are propagated before the command itself.
    pub fn execute(&self, keyspace: &mut Keyspace, context: &mut Context, args: &Args) -> Outcome {
        keyspace.set_now(context.uses, context.now);
        let mut call = Call { keyspace, context, spec: &self.spec, args };
        let outcome = (self.run)(&mut call).unwrap_or_else(Outcome::from);
        context.precede_with_expired(outcome)
    }
}

const TABLES: [&[Row]; 40] = [
    string::ROWS,
    set::ROWS,
    keys::ROWS,
    expire::ROWS,
    server_commands::ROWS,
    dump_restore::ROWS,
    range::ROWS,
    rename::ROWS,
    object::ROWS,
    float::ROWS,
    lcs::ROWS,
    list::push_pop::ROWS,
    list::index::ROWS,
    list::search::ROWS,
    list::moves::ROWS,
    list::mpop::ROWS,
    sets::members::ROWS,
    sets::random::ROWS,
    sets::combine::ROWS,
    hash::read::ROWS,
    hash::write::ROWS,
    hash::incr::ROWS,
    hash::random::ROWS,
    zset::add::ROWS,
    zset::read::ROWS,
    zset::range::ROWS,
    zset::remove::ROWS,
    zset::combine::ROWS,
    zset::pop::ROWS,
    zset::random::ROWS,
    stream::ROWS,
    bitmap::ROWS,
    bitmap::count::ROWS,
    bitmap::bitop::ROWS,
    bitmap::field::ROWS,
    hyperloglog::ROWS,
    hyperloglog::debug::ROWS,
    geo::members::ROWS,
    geo::search::ROWS,
    sort::ROWS,
];

/// Commands added or extended after Redis 7.0: the tables for Redis 8.0, Valkey 8.1 and Valkey 9,
/// in that order.
pub const NEWER: [&[&[Row]]; 3] = [
    &[hash::expire::ROWS, hash::read::NO_VALUES, zset::read::WITH_SCORE],
    &[hash::read::NO_VALUES, zset::read::WITH_SCORE, set::IF_EQUAL],
    &[
        hash::expire::ROWS,
        hash::read::NO_VALUES,
        zset::read::WITH_SCORE,
        set::IF_EQUAL,
        set::DELETE_IF_EQUAL,
    ],
];

/// Iterates over all data commands of Redis 7.0.
pub fn rows() -> impl Iterator<Item = &'static Row> {
    TABLES.into_iter().flatten()
}

/// Iterates over the subcommands of `parent` in the data command table.
pub fn subcommands(parent: &'static str) -> impl Iterator<Item = &'static Row> {
    let below =
        move |row: &&Row| row.name.strip_prefix(parent).is_some_and(|rest| rest.starts_with('|'));
    rows().filter(below)
}

/// Looks up a subcommand, ignoring case.
pub(crate) fn row_of(parent: &[u8], subcommand: &[u8]) -> Option<&'static Row> {
    rows().find(|row| {
        row.name.split_once('|').is_some_and(|(command, below)| {
            parent.eq_ignore_ascii_case(command.as_bytes())
                && subcommand.eq_ignore_ascii_case(below.as_bytes())
        })
    })
}

/// Looks up a data command by name, ignoring case. Subcommands (`parent|name`) are not found.
pub fn row(name: &[u8]) -> Option<&'static Row> {
    if name.contains(&b'|') {
        return None;
    }
    static BY_NAME: LazyLock<ByName<&'static Row>> =
        LazyLock::new(|| ByName::of(rows().map(|row| (row.name, row)).collect()));
    BY_NAME.get(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_row_is_found_by_its_name_in_any_case() {
        for row in rows() {
            let upper = row.name.to_ascii_uppercase();
            let found = match upper.split_once('|') {
                Some((parent, below)) => row_of(parent.as_bytes(), below.as_bytes()).unwrap(),
                None => super::row(upper.as_bytes()).unwrap(),
            };
            assert_eq!(found.name, row.name);
            assert!(!row.summary.is_empty());
        }
        assert!(row(b"").is_none());
        assert!(row(b"get ").is_none());
        assert!(row(&[b'x'; 1_000]).is_none());
    }

    #[test]
    fn every_row_with_keys_reads_or_writes() {
        use crate::{Flags, KeySpec};
        for row in rows().filter(|row| row.keys != KeySpec::NONE) {
            let reads = row.flags.contains(Flags::READONLY);
            assert_ne!(reads, row.is_write(), "{}", row.name);
        }
    }
}
