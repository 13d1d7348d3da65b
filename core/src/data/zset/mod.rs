//! Sorted sets: members in the order of their scores.
//!
//! The rule (Redis 7.0, `t_zset.c: zsetAdd, zsetConvertToListpackIfNeeded`): members with the same
//! score stand in the order of their bytes. A small sorted set is a `listpack`; with a member that
//! is too long, or one member too many, it becomes a `skiplist`, and stays one. A listpack keeps
//! whole numbers as integers, and so forgets that a zero was a minus zero.

pub(in crate::data) mod add;
pub(in crate::data) mod combine;
pub(in crate::data) mod pop;
pub(in crate::data) mod random;
pub(in crate::data) mod range;
pub(in crate::data) mod read;
pub(in crate::data) mod remove;
mod span;

use std::cmp::Ordering;
use std::ops::Range;

use bytes::Bytes;

use crate::data::dataset::Mixed;
use crate::data::dump::{encode_len, encode_string, listpack};
use crate::data::execute::Call;
use crate::data::number::format_double;
use crate::data::object::{OBJECT_BYTES, SAMPLES, memory_of_text, size_class, sum_by, table_bytes};
use crate::data::sequence::named::{self, Named};
use crate::data::sequence::{Item, Iter, Sequence};
use crate::data::value::{Held, Kind};
use crate::data::{Classes, Dialect, Group, KeySpec, Outcome, Reply, Sizes, Spec};

/// What most rows of sorted sets have in common.
const ZSET: Spec = Spec { keys: KeySpec::ONE, group: Group::SortedSet, ..Spec::BLANK };

const RDB_SKIPLIST: u8 = 5;
const RDB_LISTPACK: u8 = 17;

/// A member and its score, which is a number.
#[derive(Clone, Debug, PartialEq)]
pub struct Scored {
    pub score: f64,
    pub member: Bytes,
}

impl Scored {
    /// How it stands to another one; zero and minus zero are equal.
    fn order(&self, score: f64, member: &[u8]) -> Ordering {
        let by_score = self.score.partial_cmp(&score).expect("a score is a number");
        by_score.then_with(|| {
            // Both halves of a set share the bytes of a member: then nobody needs to read them.
            let is_same = std::ptr::eq(&self.member[..], member);
            if is_same { Ordering::Equal } else { self.member[..].cmp(member) }
        })
    }
}

impl Item for Scored {
    /// The bits of a number are in the order of numbers, but for the sign.
    fn rank(&self) -> u64 {
        rank_of(self.score)
    }
}

fn rank_of(score: f64) -> u64 {
    // The sum of a minus zero and zero is zero.
    let bits = (score + 0.0).to_bits();
    if bits >> 63 == 0 { bits | 1 << 63 } else { !bits }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Form {
    #[default]
    Listpack,
    Skiplist,
}

impl Form {
    /// That of a new sorted set with so many members, the longest of which has this length.
    fn of(count: usize, longest: usize, sizes: &Sizes) -> Form {
        let is_small =
            count as u64 <= sizes.zset_entries && longest as u64 <= sizes.zset_value_bytes;
        if is_small { Form::Listpack } else { Form::Skiplist }
    }

    /// What is left of a score that is stored in this form.
    fn stored(self, score: f64) -> f64 {
        match self {
            // The sum of a minus zero and zero is zero.
            Form::Listpack => score + 0.0,
            Form::Skiplist => score,
        }
    }
}

/// The members of a sorted set, with their scores.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Zset {
    /// In the order of their scores.
    ranked: Sequence<Scored>,
    /// The same members in the order in which scans go through a table.
    scores: Sequence<Named<f64>>,
    form: Form,
}

impl Zset {
    /// One with these members, which are all different.
    fn of(mut members: Vec<Scored>, sizes: &Sizes) -> Zset {
        let longest = members.iter().map(|one| one.member.len()).max().unwrap_or(0);
        let form = Form::of(members.len(), longest, sizes);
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

    /// Gives a member a score, which must be a number; the one that it had.
    pub fn set(&mut self, member: &Bytes, score: f64, sizes: &Sizes) -> Option<f64> {
        self.change(member, sizes, |before| (Some(score), before))
    }

    /// Gives a member the score that `choose` makes of the one that it has, if it makes any; and
    /// what it says besides.
    pub fn change<R>(
        &mut self,
        member: &Bytes,
        sizes: &Sizes,
        choose: impl FnOnce(Option<f64>) -> (Option<f64>, R),
    ) -> R {
        let known = self.scores.named_mut(member).map(Named::entry_mut);
        let before = known.as_ref().map(|(_, score)| **score);
        let (score, said) = choose(before);
        let Some(score) = score.filter(|&score| before != Some(score)) else { return said };
        if before.is_none()
            && Form::of(self.ranked.len() + 1, member.len(), sizes) == Form::Skiplist
        {
            self.form = Form::Skiplist;
        }
        let score = self.form.stored(score);
        let scored = match known {
            Some((name, known)) => {
                let before = std::mem::replace(known, score);
                Scored { score, ..leave(&mut self.ranked, before, name) }
            }
            None => {
                self.scores.put(Named::new(member.clone(), score));
                Scored { score, member: member.clone() }
            }
        };
        self.ranked.put_rank(scored, |known| known.order(score, member));
        said
    }

    /// Takes a member out; the score that it had.
    pub fn remove(&mut self, member: &[u8]) -> Option<f64> {
        let (member, score) = self.scores.take(member)?.into_entry();
        leave(&mut self.ranked, score, &member);
        Some(score)
    }

    /// Takes the members at these ranks out.
    fn take(&mut self, ranks: Range<usize>) -> Vec<Scored> {
        let taken: Vec<Scored> = self.range(ranks.clone()).cloned().collect();
        self.ranked.remove_range(ranks);
        for one in &taken {
            self.scores.take(&one.member);
        }
        taken
    }

    /// Where a member with this score is, or would be, counted from the least.
    fn place(&self, score: f64, member: &[u8]) -> usize {
        let found = self.ranked.search_rank(rank_of(score), |known| known.order(score, member));
        found.unwrap_or_else(|place| place)
    }

    /// How many members have less than a member, and its score.
    pub fn rank(&self, member: &[u8]) -> Option<(usize, f64)> {
        let (member, score) = self.scores.named(member)?.entry();
        Some((self.place(*score, member), *score))
    }

    /// How many members come before the first of which this does not hold; it holds of the first
    /// ones only.
    pub fn count_while(&self, holds: impl Fn(&Scored) -> bool) -> usize {
        let found = self
            .ranked
            .search(|known| if holds(known) { Ordering::Less } else { Ordering::Greater });
        found.unwrap_or_else(|place| place)
    }

    /// All members, from the least score to the greatest.
    pub fn iter(&self) -> Iter<'_, Scored> {
        self.ranked.iter()
    }

    /// The members at these ranks.
    pub fn range(&self, ranks: Range<usize>) -> Iter<'_, Scored> {
        self.ranked.range(ranks)
    }

    /// Takes the large form for good, whatever the size.
    pub fn become_skiplist(&mut self) {
        self.form = Form::Skiplist;
    }

    fn packed(&self) -> Vec<u8> {
        let scores: Vec<String> =
            self.iter().map(|one| packed_score(one.score, &Dialect::REDIS_7_0)).collect();
        let pairs = self.iter().zip(&scores);
        listpack::pack(pairs.flat_map(|(one, score)| [&one.member[..], score.as_bytes()]))
    }
}

/// Takes a member with this score out of the ranks.
fn leave(ranked: &mut Sequence<Scored>, score: f64, member: &[u8]) -> Scored {
    let left = ranked.take_rank(rank_of(score), |known| known.order(score, member));
    left.expect("who has a score has a rank")
}

/// Puts members in the order of a sorted set.
fn sort_scored(members: &mut [Scored]) {
    members.sort_by(|one, other| one.order(other.score, &other.member));
}

/// A score as a listpack keeps it (`util.c: double2ll`).
fn packed_score(score: f64, dialect: &Dialect) -> String {
    const WHOLE_MAX: f64 = (i64::MAX / 2) as f64;
    if score.abs() <= WHOLE_MAX && score.fract() == 0.0 {
        return (score as i64).to_string();
    }
    dialect.double(score)
}

/// From which end members are counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    /// The least score comes first.
    Up,
    /// The greatest score comes first.
    Down,
}

impl Direction {
    /// Members that go up, in this direction.
    fn turn(self, mut members: Vec<Scored>) -> Vec<Scored> {
        if self == Direction::Down {
            members.reverse();
        }
        members
    }
}

/// Whether members are shown with their scores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scores {
    Hidden,
    Shown,
}

/// A list of members; with scores, RESP2 has one list of all, and RESP3 one of pairs.
fn list(members: Vec<Scored>, scores: Scores) -> Reply {
    let members = members.into_iter();
    match scores {
        Scores::Hidden => Reply::Array(members.map(|one| Reply::Bulk(one.member)).collect()),
        Scores::Shown => Reply::Pairs(members.map(pair).collect()),
    }
}

fn pair(one: Scored) -> (Reply, Reply) {
    (Reply::Bulk(one.member), Reply::Double(one.score))
}

/// Stores what came of a call under a key, in the place of whatever was there; if it is nothing,
/// the key goes (`zunionInterDiffGenericCommand`, `zrangeResultFinalizeStore`).
pub(in crate::data) fn store(
    call: &mut Call,
    key: &Bytes,
    made: Zset,
    event: &'static str,
) -> Outcome {
    let reply = Reply::Integer(made.len() as i64);
    if !made.is_empty() {
        call.store(key, made.into_value());
        call.notify(Classes::ZSET, event, key);
    } else if call.remove(key).is_some() {
        call.notify(Classes::GENERIC, "del", key);
    } else {
        return reply.into();
    }
    call.changed(reply, vec![key.clone()])
}

impl Kind for Zset {
    fn type_name(&self) -> &'static str {
        "zset"
    }

    fn encoding(&self) -> &'static str {
        match self.form {
            Form::Listpack => "listpack",
            Form::Skiplist => "skiplist",
        }
    }

    fn is_empty(&self) -> bool {
        self.ranked.is_empty()
    }

    fn rdb_type(&self) -> u8 {
        match self.form {
            Form::Listpack => RDB_LISTPACK,
            Form::Skiplist => RDB_SKIPLIST,
        }
    }

    /// A skip list is written from its greatest member to its least, so that it is read faster.
    fn save(&self, file: &mut Vec<u8>) {
        match self.form {
            Form::Listpack => encode_string(&self.packed(), file),
            Form::Skiplist => {
                encode_len(self.len(), file);
                for one in self.iter().rev() {
                    encode_string(&one.member, file);
                    file.extend(one.score.to_le_bytes());
                }
            }
        }
    }

    fn mix(&self, digest: &mut Mixed) {
        digest.mix(&3_u32.to_be_bytes());
        for one in self.iter() {
            let mut pair = Mixed::default();
            pair.mix(&one.member);
            pair.mix(format_double(one.score).as_bytes());
            digest.add_digest(pair);
        }
    }

    fn memory(&self) -> usize {
        self.memory_by(usize::MAX)
    }

    fn weight(&self) -> usize {
        self.memory_by(SAMPLES)
    }

    fn elements(&self) -> usize {
        self.len()
    }
}

impl Zset {
    fn memory_by(&self, samples: usize) -> usize {
        /// The heads of the two halves, an entry of the table, and a node of the
        /// list with as many levels as it has on average.
        const HEADS: usize = 16 + 56 + 32 + 544;
        const ENTRY: usize = 24 + 48;
        match self.form {
            Form::Listpack => OBJECT_BYTES + size_class(self.packed().len()),
            Form::Skiplist => {
                let places = table_bytes(self.len() as u64) as usize;
                let members = self.iter().map(|one| ENTRY + memory_of_text(&one.member));
                OBJECT_BYTES + HEADS + places + sum_by(samples, members)
            }
        }
    }
}
