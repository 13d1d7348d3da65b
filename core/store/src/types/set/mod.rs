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

use crate::debug::Mixed;
use crate::number::parse_integer;
use crate::object::{OBJECT_BYTES, SAMPLES, memory_of_text, size_class, sum_by, table_bytes};
use crate::rdb::{encode_len, encode_string};
use crate::scan::table_page;
use crate::types::sequence::Sequence;
use crate::types::sequence::named::{self, Named};
use crate::value::Kind;
use crate::{Group, KeySpec, Sizes, Spec};
use intset::Integers;

/// The defaults for the specs of set commands.
const SET: Spec = Spec { keys: KeySpec::ONE, group: Group::Set, ..Spec::BLANK };

const RDB_TABLE: u8 = 2;
const RDB_INTEGERS: u8 = 11;

/// A Redis set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Set(Form);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Form {
    Integers(Integers),
    /// A hash table, in scan order.
    Table(Sequence<Named<()>>),
}

impl Default for Form {
    fn default() -> Form {
        Form::Integers(Integers::default())
    }
}

impl Set {
    /// Builds a set from `members`, which may contain duplicates.
    fn of(members: impl Iterator<Item = Bytes>, sizes: &Sizes) -> Set {
        let mut set = Set::default();
        for member in members {
            set.add(&member, sizes);
        }
        set
    }

    pub fn len(&self) -> usize {
        match &self.0 {
            Form::Integers(integers) => integers.sorted().len(),
            Form::Table(table) => table.len(),
        }
    }

    pub fn contains(&self, member: &[u8]) -> bool {
        match &self.0 {
            Form::Integers(integers) => {
                parse_integer(member).is_some_and(|integer| integers.contains(integer))
            }
            Form::Table(table) => table.named(member).is_some(),
        }
    }

    /// Adds a member; returns whether it is new.
    pub fn add(&mut self, member: &Bytes, sizes: &Sizes) -> bool {
        match (&mut self.0, parse_integer(member)) {
            (Form::Integers(integers), Some(integer)) => {
                let is_new = integers.add(integer);
                if is_new && integers.sorted().len() as u64 > sizes.set_integers {
                    self.become_table();
                }
                is_new
            }
            (Form::Integers(_), None) => {
                self.become_table();
                self.add(member, sizes)
            }
            (Form::Table(table), _) => {
                let is_new = table.named(member).is_none();
                if is_new {
                    table.put(Named::new(member.clone(), ()));
                }
                is_new
            }
        }
    }

    fn become_table(&mut self) {
        let mut members: Vec<_> = self.iter().map(|member| Named::new(member, ())).collect();
        named::sort(&mut members);
        self.0 = Form::Table(members.into_iter().collect());
    }

    /// Removes a member; returns whether it was present.
    pub fn remove(&mut self, member: &[u8]) -> bool {
        match &mut self.0 {
            Form::Integers(integers) => {
                parse_integer(member).is_some_and(|integer| integers.remove(integer))
            }
            Form::Table(table) => table.take(member).is_some(),
        }
    }

    /// Returns the member at an index in iteration order.
    pub fn at(&self, place: usize) -> Option<Bytes> {
        match &self.0 {
            Form::Integers(integers) => integers.sorted().get(place).map(text_of),
            Form::Table(table) => table.get(place).map(Named::name).cloned(),
        }
    }

    /// Iterates over the members: ascending for an intset, in scan order for a hash table.
    pub fn iter(&self) -> impl Iterator<Item = Bytes> + '_ {
        let (integers, table) = match &self.0 {
            Form::Integers(integers) => (Some(integers.sorted().iter().map(text_of)), None),
            Form::Table(table) => (None, Some(table.iter().map(Named::name).cloned())),
        };
        integers.into_iter().flatten().chain(table.into_iter().flatten())
    }

    /// Returns one SSCAN page and the next cursor; an intset is a single page.
    fn page(&self, cursor: u64, count: usize) -> (Vec<Bytes>, u64) {
        match &self.0 {
            Form::Integers(_) => (self.iter().collect(), 0),
            Form::Table(table) => {
                let (places, next) = table_page(table, cursor, count);
                (table.range(places).map(Named::name).cloned().collect(), next)
            }
        }
    }
}

fn text_of(integer: &i64) -> Bytes {
    integer.to_string().into()
}

impl Kind for Set {
    fn type_name(&self) -> &'static str {
        "set"
    }

    fn encoding(&self) -> &'static str {
        match self.0 {
            Form::Integers(_) => "intset",
            Form::Table(_) => "hashtable",
        }
    }

    fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn rdb_type(&self) -> u8 {
        match self.0 {
            Form::Integers(_) => RDB_INTEGERS,
            Form::Table(_) => RDB_TABLE,
        }
    }

    fn save(&self, file: &mut Vec<u8>) {
        match &self.0 {
            Form::Integers(integers) => encode_string(&integers.packed(), file),
            Form::Table(table) => {
                encode_len(table.len(), file);
                table.iter().for_each(|member| encode_string(member.name(), file));
            }
        }
    }

    fn mix(&self, digest: &mut Mixed) {
        digest.mix(&2_u32.to_be_bytes());
        self.iter().for_each(|member| digest.add(&member));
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

impl Set {
    fn memory_by(&self, samples: usize) -> usize {
        /// The sizes of a `dict` and, below, of a `dictEntry`.
        const TABLE: usize = 56;
        const ENTRY: usize = 24;
        match &self.0 {
            Form::Integers(integers) => OBJECT_BYTES + size_class(integers.packed().len()),
            Form::Table(table) => {
                let places = table_bytes(table.len() as u64) as usize;
                let members = table.iter().map(|member| ENTRY + memory_of_text(member.name()));
                OBJECT_BYTES + TABLE + places + sum_by(samples, members)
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
        let sizes = Sizes::USUAL;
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
        let mut set = Set::of([text(1), text(70_000)].into_iter(), &Sizes::USUAL);
        set.remove(b"70000");
        let mut file = Vec::new();
        set.save(&mut file);
        assert_eq!(file, [12, 4, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0]);
    }
}
