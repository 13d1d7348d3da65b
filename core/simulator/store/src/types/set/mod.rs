//! The set type.
//!
//! The rule (Redis 7.0, `t_set.c: setTypeAdd`, `intset.c`): a small set of integers is a sorted
//! array (`intset`). A non-integer member, or too many members, converts it to a `hashtable` for
//! good.
//!
//! How we differ: the order of a real hash table varies between processes; ours is deterministic.

pub(crate) mod combine;
mod intset;
pub(crate) mod members;
pub(crate) mod random;

use bytes::Bytes;

use crate::debug::DebugDigest;
use crate::number::parse_integer;
use crate::object::{OBJECT_BYTES, SAMPLES, estimate_sum, sds_size, size_class, table_bytes};
use crate::rdb::{encode_len, encode_string};
use crate::scan::table_page;
use crate::types::sequence::Sequence;
use crate::types::sequence::named::{self, Named};
use crate::value::DataType;
use crate::{EncodingLimits, Group, KeySpec, Spec};
use intset::IntSet;

/// The defaults for the specs of set commands.
const SET: Spec = Spec { keys: KeySpec::ONE, group: Group::Set, ..Spec::BLANK };

const RDB_TABLE: u8 = 2;
const RDB_INTSET: u8 = 11;

/// A Redis set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Set(Encoding);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Encoding {
    IntSet(IntSet),
    /// A hash table, in scan order.
    Table(Sequence<Named<()>>),
}

impl Default for Encoding {
    fn default() -> Encoding {
        Encoding::IntSet(IntSet::default())
    }
}

impl Set {
    /// Builds a set from `members`, which may contain duplicates.
    fn of(members: impl Iterator<Item = Bytes>, sizes: &EncodingLimits) -> Set {
        let mut set = Set::default();
        for member in members {
            set.add(&member, sizes);
        }
        set
    }

    pub fn len(&self) -> usize {
        match &self.0 {
            Encoding::IntSet(integers) => integers.sorted().len(),
            Encoding::Table(table) => table.len(),
        }
    }

    pub fn contains(&self, member: &[u8]) -> bool {
        match &self.0 {
            Encoding::IntSet(integers) => {
                parse_integer(member).is_some_and(|integer| integers.contains(integer))
            }
            Encoding::Table(table) => table.named(member).is_some(),
        }
    }

    /// Adds a member; returns whether it is new.
    pub fn add(&mut self, member: &Bytes, sizes: &EncodingLimits) -> bool {
        match (&mut self.0, parse_integer(member)) {
            (Encoding::IntSet(integers), Some(integer)) => {
                let is_new = integers.add(integer);
                if is_new && integers.sorted().len() as u64 > sizes.set_integers {
                    self.convert_to_table();
                }
                is_new
            }
            (Encoding::IntSet(_), None) => {
                self.convert_to_table();
                self.add(member, sizes)
            }
            (Encoding::Table(table), _) => {
                let is_new = table.named(member).is_none();
                if is_new {
                    table.put(Named::new(member.clone(), ()));
                }
                is_new
            }
        }
    }

    fn convert_to_table(&mut self) {
        let mut members: Vec<_> = self.iter().map(|member| Named::new(member, ())).collect();
        named::sort(&mut members);
        self.0 = Encoding::Table(members.into_iter().collect());
    }

    /// Removes a member; returns whether it was present.
    pub fn remove(&mut self, member: &[u8]) -> bool {
        match &mut self.0 {
            Encoding::IntSet(integers) => {
                parse_integer(member).is_some_and(|integer| integers.remove(integer))
            }
            Encoding::Table(table) => table.take(member).is_some(),
        }
    }

    /// Returns the member at an index in iteration order.
    pub fn at(&self, index: usize) -> Option<Bytes> {
        match &self.0 {
            Encoding::IntSet(integers) => integers.sorted().get(index).map(text_of),
            Encoding::Table(table) => table.get(index).map(Named::name).cloned(),
        }
    }

    /// Iterates over the members: ascending for an intset, in scan order for a hash table.
    pub fn iter(&self) -> impl Iterator<Item = Bytes> + '_ {
        let (integers, table) = match &self.0 {
            Encoding::IntSet(integers) => (Some(integers.sorted().iter().map(text_of)), None),
            Encoding::Table(table) => (None, Some(table.iter().map(Named::name).cloned())),
        };
        integers.into_iter().flatten().chain(table.into_iter().flatten())
    }

    /// Returns one SSCAN page and the next cursor; an intset is a single page.
    fn page(&self, cursor: u64, count: usize) -> (Vec<Bytes>, u64) {
        match &self.0 {
            Encoding::IntSet(_) => (self.iter().collect(), 0),
            Encoding::Table(table) => {
                let (places, next) = table_page(table, cursor, count);
                (table.range(places).map(Named::name).cloned().collect(), next)
            }
        }
    }
}

fn text_of(integer: &i64) -> Bytes {
    integer.to_string().into()
}

impl DataType for Set {
    fn type_name(&self) -> &'static str {
        "set"
    }

    fn encoding(&self) -> &'static str {
        match self.0 {
            Encoding::IntSet(_) => "intset",
            Encoding::Table(_) => "hashtable",
        }
    }

    fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn rdb_type(&self) -> u8 {
        match self.0 {
            Encoding::IntSet(_) => RDB_INTSET,
            Encoding::Table(_) => RDB_TABLE,
        }
    }

    fn save(&self, file: &mut Vec<u8>) {
        match &self.0 {
            Encoding::IntSet(integers) => encode_string(&integers.packed(), file),
            Encoding::Table(table) => {
                encode_len(table.len(), file);
                table.iter().for_each(|member| encode_string(member.name(), file));
            }
        }
    }

    fn mix(&self, digest: &mut DebugDigest) {
        digest.mix(&2_u32.to_be_bytes());
        self.iter().for_each(|member| digest.xor(&member));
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

impl Set {
    fn memory_by(&self, samples: usize) -> usize {
        /// The sizes of a `dict` and, below, of a `dictEntry`.
        const TABLE: usize = 56;
        const ENTRY: usize = 24;
        match &self.0 {
            Encoding::IntSet(integers) => OBJECT_BYTES + size_class(integers.packed().len()),
            Encoding::Table(table) => {
                let places = table_bytes(table.len() as u64) as usize;
                let members = table.iter().map(|member| ENTRY + sds_size(member.name()));
                OBJECT_BYTES + TABLE + places + estimate_sum(samples, members)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(number: usize) -> Bytes {
        number.to_string().into()
    }

    #[test]
    fn few_integers_have_a_form_of_their_own() {
        let sizes = EncodingLimits::DEFAULT;
        let most = sizes.set_integers as usize;
        let mut set = Set::of((0..most).rev().map(text), &sizes);
        assert_eq!(set.encoding(), "intset");
        assert!(set.iter().eq((0..most).map(text)));
        assert!(!set.add(&text(0), &sizes) && set.add(&text(most), &sizes));
        assert_eq!((set.encoding(), set.len()), ("hashtable", most + 1));
        assert!((0..=most).all(|number| set.contains(&text(number))));
        assert!((1..=most).all(|number| set.remove(&text(number))));
        assert_eq!((set.encoding(), set.at(0), set.at(1)), ("hashtable", Some(text(0)), None));
        let word = Bytes::from("010");
        let mut set = Set::of([text(1), word.clone(), text(1)].into_iter(), &sizes);
        assert_eq!((set.encoding(), set.len()), ("hashtable", 2));
        assert!(set.remove(&word) && !set.remove(&word) && set.contains(b"1"));
    }

    #[test]
    fn integers_stay_as_wide_as_the_widest_was() {
        let mut set = Set::of([text(1), text(70_000)].into_iter(), &EncodingLimits::DEFAULT);
        set.remove(b"70000");
        let mut file = Vec::new();
        set.save(&mut file);
        assert_eq!(file, [12, 4, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0]);
    }
}
