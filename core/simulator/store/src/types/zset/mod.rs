//! The sorted set type.
//!
//! The rule (Redis 7.0, `t_zset.c: zsetAdd, zsetConvertToListpackIfNeeded`): members with equal
//! scores are ordered bytewise. A small sorted set is a `listpack`; a member that is too long, or
//! too many members, converts it to a `skiplist` for good. A listpack stores whole scores as
//! integers, and so loses the sign of minus zero.

pub(crate) mod add;
pub(crate) mod combine;
pub(crate) mod pop;
pub(crate) mod random;
pub(crate) mod range;
mod range_spec;
pub(crate) mod read;
pub(crate) mod remove;

use std::cmp::Ordering;
use std::ops::Range;

use bytes::Bytes;

use crate::debug::DebugDigest;
use crate::execute::Call;
use crate::number::format_double;
use crate::object::{OBJECT_BYTES, SAMPLES, estimate_sum, sds_size, size_class, table_bytes};
use crate::rdb::{encode_len, encode_string, listpack};
use crate::types::sequence::named::{self, Named};
use crate::types::sequence::{Item, Iter, Sequence};
use crate::value::{Collection, DataType};
use crate::{Dialect, EncodingLimits, EventClasses, Group, KeySpec, Outcome, Reply, Spec};

/// The defaults for the specs of sorted set commands.
const ZSET: Spec = Spec { keys: KeySpec::ONE, group: Group::SortedSet, ..Spec::BLANK };

const RDB_SKIPLIST: u8 = 5;
const RDB_LISTPACK: u8 = 17;

/// A member and its score, which is never NaN.
#[derive(Clone, Debug, PartialEq)]
pub struct Scored {
    pub score: f64,
    pub member: Bytes,
}

impl Scored {
    /// Compares by score, then by member; zero and minus zero are equal.
    fn order(&self, score: f64, member: &[u8]) -> Ordering {
        let by_score = self.score.partial_cmp(&score).expect("a score is a number");
        by_score.then_with(|| {
            // Both indexes share a member's bytes, so equal pointers save the comparison.
            let is_same = std::ptr::eq(&self.member[..], member);
            if is_same { Ordering::Equal } else { self.member[..].cmp(member) }
        })
    }
}

impl Item for Scored {
    /// The score's bits, transformed so that they sort like the scores.
    fn rank(&self) -> u64 {
        rank_of(self.score)
    }
}

fn rank_of(score: f64) -> u64 {
    // Adding zero turns minus zero into zero.
    let bits = (score + 0.0).to_bits();
    if bits >> 63 == 0 { bits | 1 << 63 } else { !bits }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Encoding {
    #[default]
    Listpack,
    Skiplist,
}

impl Encoding {
    /// Returns the encoding of a new sorted set with `count` members, the longest of `longest`
    /// bytes.
    fn of(count: usize, longest: usize, sizes: &EncodingLimits) -> Encoding {
        let is_small =
            count as u64 <= sizes.zset_entries && longest as u64 <= sizes.zset_value_bytes;
        if is_small { Encoding::Listpack } else { Encoding::Skiplist }
    }

    /// Returns `score` as this encoding stores it.
    fn stored(self, score: f64) -> f64 {
        match self {
            // Adding zero turns minus zero into zero.
            Encoding::Listpack => score + 0.0,
            Encoding::Skiplist => score,
        }
    }
}

/// A Redis sorted set.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Zset {
    /// The members, ordered by score.
    ranked: Sequence<Scored>,
    /// The score of each member, in scan order.
    scores: Sequence<Named<f64>>,
    form: Encoding,
}

impl Zset {
    /// Builds a sorted set from distinct members.
    fn of(mut members: Vec<Scored>, sizes: &EncodingLimits) -> Zset {
        let longest = members.iter().map(|one| one.member.len()).max().unwrap_or(0);
        let form = Encoding::of(members.len(), longest, sizes);
        members.iter_mut().for_each(|one| one.score = form.stored(one.score));
        sort_scored(&mut members);
        let mut scores: Vec<_> =
            members.iter().map(|one| Named::new(one.member.clone(), one.score)).collect();
        named::sort(&mut scores);
        Zset { ranked: members.into_iter().collect(), scores: scores.into_iter().collect(), form }
    }

    pub fn len(&self) -> usize {
        self.ranked.len()
    }

    pub fn score(&self, member: &[u8]) -> Option<f64> {
        let (_, score) = self.scores.named(member)?.entry();
        Some(*score)
    }

    /// Sets a member's score, which must not be NaN; returns the previous one.
    pub fn set(&mut self, member: &Bytes, score: f64, sizes: &EncodingLimits) -> Option<f64> {
        self.change(member, sizes, |before| (Some(score), before))
    }

    /// Calls `choose` with the member's current score and sets the score it returns, if any;
    /// returns its second result.
    pub fn change<R>(
        &mut self,
        member: &Bytes,
        sizes: &EncodingLimits,
        choose: impl FnOnce(Option<f64>) -> (Option<f64>, R),
    ) -> R {
        let known = self.scores.named_mut(member).map(Named::entry_mut);
        let before = known.as_ref().map(|(_, score)| **score);
        let (score, result) = choose(before);
        let Some(score) = score.filter(|&score| before != Some(score)) else { return result };
        if before.is_none()
            && Encoding::of(self.ranked.len() + 1, member.len(), sizes) == Encoding::Skiplist
        {
            self.form = Encoding::Skiplist;
        }
        let score = self.form.stored(score);
        let scored = match known {
            Some((name, known)) => {
                let before = std::mem::replace(known, score);
                Scored { score, ..remove_ranked(&mut self.ranked, before, name) }
            }
            None => {
                self.scores.put(Named::new(member.clone(), score));
                Scored { score, member: member.clone() }
            }
        };
        self.ranked.put_rank(scored, |known| known.order(score, member));
        result
    }

    /// Removes a member and returns its score.
    pub fn remove(&mut self, member: &[u8]) -> Option<f64> {
        let (member, score) = self.scores.take(member)?.into_entry();
        remove_ranked(&mut self.ranked, score, &member);
        Some(score)
    }

    /// Removes and returns the members in a range of ranks.
    fn take(&mut self, ranks: Range<usize>) -> Vec<Scored> {
        let taken: Vec<Scored> = self.range(ranks.clone()).cloned().collect();
        self.ranked.remove_range(ranks);
        for one in &taken {
            self.scores.take(&one.member);
        }
        taken
    }

    /// Returns the rank that `member` has, or would have, with `score`.
    fn position(&self, score: f64, member: &[u8]) -> usize {
        let found = self.ranked.search_rank(rank_of(score), |known| known.order(score, member));
        found.unwrap_or_else(|index| index)
    }

    /// Returns a member's ascending rank and its score.
    pub fn rank(&self, member: &[u8]) -> Option<(usize, f64)> {
        let (member, score) = self.scores.named(member)?.entry();
        Some((self.position(*score, member), *score))
    }

    /// Returns the number of leading members that satisfy `holds`, like `partition_point`.
    pub fn count_while(&self, holds: impl Fn(&Scored) -> bool) -> usize {
        let found = self
            .ranked
            .search(|known| if holds(known) { Ordering::Less } else { Ordering::Greater });
        found.unwrap_or_else(|index| index)
    }

    /// Iterates over the members by ascending score.
    pub fn iter(&self) -> Iter<'_, Scored> {
        self.ranked.iter()
    }

    /// Iterates over the members in a range of ranks.
    pub fn range(&self, ranks: Range<usize>) -> Iter<'_, Scored> {
        self.ranked.range(ranks)
    }

    /// Converts to the `skiplist` encoding for good, whatever the size.
    pub fn convert_to_skiplist(&mut self) {
        self.form = Encoding::Skiplist;
    }

    fn packed(&self) -> Vec<u8> {
        let scores: Vec<String> =
            self.iter().map(|one| packed_score(one.score, &Dialect::REDIS_7_0)).collect();
        let pairs = self.iter().zip(&scores);
        listpack::pack(pairs.flat_map(|(one, score)| [&one.member[..], score.as_bytes()]))
    }
}

/// Removes a member with the given score from the by-score index.
fn remove_ranked(ranked: &mut Sequence<Scored>, score: f64, member: &[u8]) -> Scored {
    let left = ranked.take_rank(rank_of(score), |known| known.order(score, member));
    left.expect("who has a score has a rank")
}

/// Sorts members by score, then bytewise.
fn sort_scored(members: &mut [Scored]) {
    members.sort_by(|one, other| one.order(other.score, &other.member));
}

/// Formats a score as a listpack stores it (`util.c: double2ll`).
fn packed_score(score: f64, dialect: &Dialect) -> String {
    const WHOLE_MAX: f64 = (i64::MAX / 2) as f64;
    if score.abs() <= WHOLE_MAX && score.fract() == 0.0 {
        return (score as i64).to_string();
    }
    dialect.double(score)
}

/// The order in which members are ranked or returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    /// The lowest score comes first.
    Asc,
    /// The highest score comes first.
    Desc,
}

impl Direction {
    /// Reorders ascending `members` into this direction.
    fn reorder(self, mut members: Vec<Scored>) -> Vec<Scored> {
        if self == Direction::Desc {
            members.reverse();
        }
        members
    }
}

/// Whether a reply includes the scores (WITHSCORES).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scores {
    Hidden,
    Shown,
}

/// Builds a reply of members; with scores it is flat in RESP2 and a list of pairs in RESP3.
fn members_reply(members: Vec<Scored>, scores: Scores) -> Reply {
    let members = members.into_iter();
    match scores {
        Scores::Hidden => Reply::Array(members.map(|one| Reply::Bulk(one.member)).collect()),
        Scores::Shown => Reply::Pairs(members.map(pair).collect()),
    }
}

fn pair(one: Scored) -> (Reply, Reply) {
    (Reply::Bulk(one.member), Reply::Double(one.score))
}

/// Overwrites `key` with a result, or deletes it if the result is empty
/// (`zunionInterDiffGenericCommand`, `zrangeResultFinalizeStore`).
pub(crate) fn store(call: &mut Call, key: &Bytes, made: Zset, event: &'static str) -> Outcome {
    let reply = Reply::Integer(made.len() as i64);
    if !made.is_empty() {
        call.store(key, made.into_value());
        call.notify(EventClasses::ZSET, event, key);
    } else if call.remove(key).is_some() {
        call.notify(EventClasses::GENERIC, "del", key);
    } else {
        return reply.into();
    }
    call.changed(reply, vec![key.clone()])
}

impl DataType for Zset {
    fn type_name(&self) -> &'static str {
        "zset"
    }

    fn encoding(&self) -> &'static str {
        match self.form {
            Encoding::Listpack => "listpack",
            Encoding::Skiplist => "skiplist",
        }
    }

    fn is_empty(&self) -> bool {
        self.ranked.is_empty()
    }

    fn rdb_type(&self) -> u8 {
        match self.form {
            Encoding::Listpack => RDB_LISTPACK,
            Encoding::Skiplist => RDB_SKIPLIST,
        }
    }

    /// Writes a skiplist from its last member to its first, which makes loading faster.
    fn save(&self, file: &mut Vec<u8>) {
        match self.form {
            Encoding::Listpack => encode_string(&self.packed(), file),
            Encoding::Skiplist => {
                encode_len(self.len(), file);
                for one in self.iter().rev() {
                    encode_string(&one.member, file);
                    file.extend(one.score.to_le_bytes());
                }
            }
        }
    }

    fn mix(&self, digest: &mut DebugDigest) {
        digest.mix(&3_u32.to_be_bytes());
        for one in self.iter() {
            let mut pair = DebugDigest::default();
            pair.mix(&one.member);
            pair.mix(format_double(one.score).as_bytes());
            digest.xor_digest(pair);
        }
    }

    fn memory(&self) -> usize {
        self.memory_by(usize::MAX)
    }

    fn sampled_memory(&self) -> usize {
        self.memory_by(SAMPLES)
    }

    fn elements(&self) -> usize {
        self.len()
    }
}

impl Zset {
    fn memory_by(&self, samples: usize) -> usize {
        /// The headers of the dict and the skiplist and, below, a dict entry plus a skiplist node
        /// of average height.
        const HEADS: usize = 16 + 56 + 32 + 544;
        const ENTRY: usize = 24 + 48;
        match self.form {
            Encoding::Listpack => OBJECT_BYTES + size_class(self.packed().len()),
            Encoding::Skiplist => {
                let places = table_bytes(self.len() as u64) as usize;
                let members = self.iter().map(|one| ENTRY + sds_size(&one.member));
                OBJECT_BYTES + HEADS + places + estimate_sum(samples, members)
            }
        }
    }
}
