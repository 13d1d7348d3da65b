//! Option parsing and key extraction for SORT.
//!
//! The rule (Redis 7.0, `sort.c: sortCommandGeneric`, `db.c: sortGetKeys`): options may come in any
//! order and be repeated; the last one wins. But once BY has had a pattern without `*`, sorting
//! stays disabled. A cluster node rejects GET, and BY with a `*`, because the other keys may be on
//! other nodes. Newer versions accept a pattern that can only name keys of the sorted key's slot.

use std::ops::Range;

use bytes::Bytes;
use hashslot_base::{Slot, slot_of_key};

use super::pattern::star;
use crate::dialect::SortedNumbers;
use crate::number::integer_argument;
use crate::{Context, KeyAccess, Reply, Role};

/// SORT, which accepts STORE, or SORT_RO.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Variant {
    Writes,
    ReadOnly,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Direction {
    #[default]
    Asc,
    Desc,
}

/// How weights are compared: numerically, as strings (ALPHA), or not at all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Comparison {
    #[default]
    Numeric,
    Alpha,
    NoSort,
}

#[derive(Debug, Default)]
pub(super) struct Options<'a> {
    pub direction: Direction,
    pub comparison: Comparison,
    pub by: Option<&'a Bytes>,
    pub gets: Vec<&'a Bytes>,
    pub store: Option<&'a Bytes>,
    pub numbers: SortedNumbers,
    offset: i64,
    /// The LIMIT count; negative means no limit.
    count: i64,
}

impl<'a> Options<'a> {
    pub fn parse(
        key: &[u8],
        mut words: &'a [Bytes],
        context: &Context,
        variant: Variant,
    ) -> Result<Options<'a>, Reply> {
        let mut options =
            Options { count: -1, numbers: context.dialect().sorted_numbers, ..Options::default() };
        let mut is_sorted = true;
        while let [word, rest @ ..] = words {
            words = rest;
            match (word.to_ascii_uppercase().as_slice(), rest) {
                (b"ASC", _) => options.direction = Direction::Asc,
                (b"DESC", _) => options.direction = Direction::Desc,
                (b"ALPHA", _) => options.comparison = Comparison::Alpha,
                (b"LIMIT", [offset, count, rest @ ..]) => {
                    options.offset = integer_argument(offset)?;
                    options.count = integer_argument(count)?;
                    words = rest;
                }
                (b"STORE", [key, rest @ ..]) if variant == Variant::Writes => {
                    options.store = Some(key);
                    words = rest;
                }
                (b"BY", [pattern, rest @ ..]) => {
                    match star(pattern) {
                        Some(_) => check_pattern_allowed(context, "BY", key, pattern)?,
                        None => is_sorted = false,
                    }
                    options.by = Some(pattern);
                    words = rest;
                }
                (b"GET", [pattern, rest @ ..]) => {
                    check_pattern_allowed(context, "GET", key, pattern)?;
                    options.gets.push(pattern);
                    words = rest;
                }
                _ => return Err(Reply::syntax_error()),
            }
        }
        if !is_sorted {
            options.comparison = Comparison::NoSort;
        }
        Ok(options)
    }

    /// Returns the index range that LIMIT selects from `len` elements.
    pub fn limit_range(&self, len: usize) -> Range<usize> {
        let within = |number: i64| usize::try_from(number).unwrap_or(usize::MAX).min(len);
        let begin = within(self.offset.max(0));
        let count = if self.count < 0 { len } else { within(self.count) };
        begin..(begin + count).min(len)
    }
}

/// Rejects a pattern that may name keys of other nodes, or if the user may not read all keys. The
/// cluster check is skipped for commands from the master.
fn check_pattern_allowed(
    context: &Context,
    option: &str,
    key: &[u8],
    pattern: &[u8],
) -> Result<(), Reply> {
    let is_checked =
        (context.is_cluster || context.databases != 1) && context.role != Role::Applying;
    let is_local = || pattern == b"#" || pattern_slot(pattern) == Some(slot_of_key(key));
    let why = if is_checked && !context.dialect().sort_patterns_have_slots {
        "in Cluster mode"
    } else if is_checked && !is_local() {
        "in Cluster mode when keys formed by the pattern may be in different slots"
    } else if context.sight == KeyAccess::NamedKeys {
        "due to insufficient ACL permissions"
    } else {
        return Ok(());
    };
    Err(Reply::error(format!("ERR {option} option of SORT denied {why}.")))
}

/// Returns the slot of all keys that match `pattern`; `None` if a wildcard comes before the end of
/// the hash tag (Redis 8.0, `cluster.c: patternHashSlot`).
fn pattern_slot(pattern: &[u8]) -> Option<Slot> {
    let literal = pattern.split(|byte| b"*?[\\".contains(byte)).next()?;
    let after_brace = literal.splitn(2, |&byte| byte == b'{').nth(1).unwrap_or_default();
    let has_tag = after_brace.iter().position(|&byte| byte == b'}').is_some_and(|len| len > 0);
    (has_tag || literal.len() == pattern.len()).then(|| slot_of_key(literal))
}

/// Returns the positions of the sorted key and of the last STORE destination. Other options'
/// arguments are skipped, but the key after STORE is also examined as an option.
pub(super) fn sort_get_keys(args: &[Bytes]) -> Vec<usize> {
    let (mut stored, mut at) = (None, 2);
    while let Some(word) = args.get(at) {
        at += match word.to_ascii_uppercase().as_slice() {
            b"LIMIT" => 3,
            b"GET" | b"BY" => 2,
            b"STORE" if at + 1 < args.len() => {
                stored = Some(at + 1);
                1
            }
            _ => 1,
        };
    }
    [1].into_iter().chain(stored).collect()
}

#[cfg(test)]
mod tests {
    use hashslot_base::split_bytes;

    use super::*;
    use crate::test_server::Server;

    /// The expected positions come from COMMAND GETKEYS on a real server.
    #[test]
    fn the_key_that_is_stored_may_stand_anywhere() {
        for (line, places) in [
            ("sort a", &[1][..]),
            ("sort a limit 1 2 store b store c", &[1, 8]),
            ("sort a get store by store store b", &[1, 7]),
            ("sort a store limit 1 store b", &[1, 3]),
            ("sort a store", &[1]),
            ("sort a store store", &[1, 3]),
        ] {
            assert_eq!(sort_get_keys(&split_bytes(line.as_bytes()).unwrap()), places, "{line}");
        }
    }

    #[test]
    fn a_node_of_a_cluster_looks_at_no_other_keys() {
        Server::master().replies(&[
            ("SORT l BY w*", "(error) ERR BY option of SORT denied in Cluster mode."),
            ("SORT l BY w", "(empty array)"),
            ("SORT l GET #", "(error) ERR GET option of SORT denied in Cluster mode."),
            ("SORT_RO l GET # FOO", "(error) ERR GET option of SORT denied in Cluster mode."),
            ("SORT l FOO GET #", "(error) ERR syntax error"),
        ]);
        Server::new(Role::Applying).replies(&[("SORT l BY w* STORE d", "(integer) 0")]);
    }
}
