//! Key specifications, for commands whose keys are not a simple first/last/step range.
//!
//! The rule (Redis 7.0, `db.c: getKeysUsingKeySpecs`, `server.h: keySpec`): a key spec has a
//! `begin_search` step (an index or a keyword) and a `find_keys` step (a range, or a count taken
//! from an argument). Some commands need a custom function to find their keys.

use bytes::Bytes;

use super::KeyUse;
use crate::parse_integer;

/// A Redis key spec: how to locate a group of a command's keys, and how they are accessed.
#[derive(Clone, Copy, Debug)]
pub struct KeyRule {
    /// The access flags of the keys.
    pub does: KeyUse,
    /// The `begin_search` step.
    pub begin: BeginSearch,
    /// The `find_keys` step.
    pub find: FindKeys,
}

/// The `begin_search` step of a key spec: where the search for keys starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BeginSearch {
    /// `index`: at a fixed argument position.
    At(i32),
    /// `keyword`: after this keyword, searched for from the given position. A negative position
    /// counts from the end and searches backwards.
    After(&'static str, i32),
    /// `unknown`: the start cannot be described by a key spec.
    Unknown,
}

/// The `find_keys` step of a key spec: which arguments are keys, relative to the start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum FindKeys {
    /// Key spec `range`: `lastkey` (relative to the start; negative counts from the end),
    /// `keystep`, and `limit` (if above 1, only `1/limit` of the remaining arguments are keys).
    Range { last: i32, step: i32, limit: i32 },
    /// Key spec `keynum`: an argument holds the number of keys. `count_at` and `first` are relative
    /// to the start.
    Counted { count_at: i32, first: i32, step: i32 },
    /// `unknown`: the keys cannot be described by a key spec.
    Unknown,
}

impl KeyRule {
    /// A key spec for a single key at a fixed position.
    pub const fn at(index: i32, does: KeyUse) -> KeyRule {
        KeyRule {
            does,
            begin: BeginSearch::At(index),
            find: FindKeys::Range { last: 0, step: 1, limit: 0 },
        }
    }

    /// A key spec for all arguments from a position on.
    pub const fn rest(index: i32, does: KeyUse) -> KeyRule {
        let find = FindKeys::Range { last: -1, step: 1, limit: 0 };
        KeyRule { does, begin: BeginSearch::At(index), find }
    }

    /// A key spec for a `numkeys` argument at a position, followed by that many keys.
    pub const fn counted(index: i32, does: KeyUse) -> KeyRule {
        let find = FindKeys::Counted { count_at: 0, first: 1, step: 1 };
        KeyRule { does, begin: BeginSearch::At(index), find }
    }

    /// A key spec for a single key after the keyword `word`, searched for from position `from`.
    pub const fn after(word: &'static str, from: i32, does: KeyUse) -> KeyRule {
        let find = FindKeys::Range { last: 0, step: 1, limit: 0 };
        KeyRule { does, begin: BeginSearch::After(word, from), find }
    }

    /// Returns the positions of the matching keys in `args`; the command name is at 0.
    pub fn positions(&self, args: &[Bytes]) -> Vec<usize> {
        self.try_positions(args).unwrap_or_default()
    }

    fn try_positions(&self, args: &[Bytes]) -> Option<Vec<usize>> {
        let len = i64::try_from(args.len()).ok()?;
        let begin = self.begin(args)?;
        let (first, last, step) = match self.find {
            FindKeys::Range { last, step, limit } => {
                let last = match i64::from(last) {
                    last if last >= 0 => begin + last,
                    last if limit <= 1 => len + last,
                    last => begin + (len - begin) / i64::from(limit) + last,
                };
                (begin, last, step)
            }
            FindKeys::Counted { count_at, first, step } => {
                let count_at = usize::try_from(begin + i64::from(count_at)).ok()?;
                let count = parse_integer(args.get(count_at)?)?;
                let first = begin + i64::from(first);
                (first, first.checked_add(count.checked_sub(1)?.checked_mul(step.into())?)?, step)
            }
            FindKeys::Unknown => return None,
        };
        let is_there = 0 < first && last < len;
        let positions = first as usize..(last + 1).max(0) as usize;
        is_there.then(|| positions.step_by(step.max(1) as usize).collect())
    }

    fn begin(&self, args: &[Bytes]) -> Option<i64> {
        let is = |word: &str, at: usize| args[at].eq_ignore_ascii_case(word.as_bytes());
        match self.begin {
            BeginSearch::At(index) => Some(index.into()),
            BeginSearch::After(word, from) => {
                let found = if from >= 0 {
                    (from as usize..args.len()).find(|&at| is(word, at))
                } else {
                    let last = args.len().checked_sub(from.unsigned_abs() as usize)?;
                    (1..=last).rev().find(|&at| is(word, at))
                };
                found.map(|at| at as i64 + 1)
            }
            BeginSearch::Unknown => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::split_bytes;

    use super::*;

    #[test]
    fn keys_are_found_where_a_rule_says() {
        let streams = KeyRule {
            find: FindKeys::Range { last: -1, step: 1, limit: 2 },
            ..KeyRule::after("STREAMS", 1, KeyUse::READS)
        };
        for (rule, line, expected) in [
            (KeyRule::at(1, KeyUse::READS), "get a b", &[1][..]),
            (KeyRule::at(3, KeyUse::READS), "get a b", &[]),
            (KeyRule::rest(2, KeyUse::READS), "sinterstore to a b", &[2, 3]),
            (KeyRule::counted(1, KeyUse::READS), "zunion 2 a b weights 1 2", &[2, 3]),
            (KeyRule::counted(1, KeyUse::READS), "zunion 3 a b", &[]),
            (KeyRule::counted(1, KeyUse::READS), "zunion x a b", &[]),
            (KeyRule::counted(2, KeyUse::READS), "eval s 0", &[]),
            (streams, "xread count 2 streams a b 0 1", &[4, 5]),
            (streams, "xread count 2", &[]),
            (KeyRule::after("STORE", 6, KeyUse::REPLACES), "geo k 1 2 3 km store to", &[7]),
        ] {
            let args = split_bytes(line.as_bytes()).unwrap();
            assert_eq!(rule.positions(&args), expected, "{line}");
        }
    }
}
