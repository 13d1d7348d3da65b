//! The hash type.
//!
//! The rule (Redis 7.0, `t_hash.c: hashTypeTryConversion,
//! hashTypeSet`): a small hash is a `listpack`, in insertion order. A field or value that is too
//! long, or too many fields, converts it to a `hashtable` for good.
//!
//! How we differ: the order of a real hash table varies between processes; ours is the scan order.

pub(crate) mod expire;
pub(crate) mod incr;
mod options;
pub(crate) mod random;
pub(crate) mod read;
pub(crate) mod ttl;
pub(crate) mod write;

use bytes::Bytes;

use crate::debug::Mixed;
use crate::object::{OBJECT_BYTES, SAMPLES, memory_of_text, size_class, sum_by, table_bytes};
use crate::rdb::{encode_len, encode_string, listpack};
use crate::scan::{Entry, table_page};
use crate::types::sequence::Sequence;
use crate::types::sequence::named::{self, Named};
use crate::value::Kind;
use crate::{Group, KeySpec, Sizes, Spec};
use ttl::Times;

/// The defaults for the specs of hash commands.
const HASH: Spec = Spec { keys: KeySpec::ONE, since: "2.0.0", group: Group::Hash, ..Spec::BLANK };

const RDB_TABLE: u8 = 4;
const RDB_LISTPACK: u8 = 16;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Form {
    /// Fields are in insertion order.
    #[default]
    Listpack,
    /// Fields are in scan order.
    Table,
}

/// A Redis hash: fields and their values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hash {
    fields: Sequence<Named<Bytes>>,
    form: Form,
    /// The field expiries; `None` if no field has a TTL.
    times: Option<Box<Times>>,
}

impl Hash {
    /// Builds a hash from `fields`, in order; `None` if a field is duplicated.
    pub fn of(fields: Vec<(Bytes, Bytes)>, sizes: &Sizes) -> Option<Hash> {
        let mut names: Vec<&Bytes> = fields.iter().map(|(field, _)| field).collect();
        names.sort();
        if !names.is_sorted_by(|one, next| one < next) {
            return None;
        }
        let is_short = |text: &Bytes| text.len() as u64 <= sizes.hash_value_bytes;
        let is_small = fields.len() as u64 <= sizes.hash_entries
            && fields.iter().all(|(field, value)| is_short(field) && is_short(value));
        let fields = fields.into_iter().map(|(field, value)| Named::new(field, value));
        let fields = fields.collect();
        let mut hash = Hash { fields, ..Hash::default() };
        if !is_small {
            hash.become_table();
        }
        Some(hash)
    }

    pub fn len(&self) -> usize {
        self.fields.len()
    }

    pub fn get(&self, field: &[u8]) -> Option<&Bytes> {
        let (_, value) = match self.form {
            Form::Listpack => self.at(self.fields.find_anywhere(field).ok()?)?,
            Form::Table => self.fields.named(field)?.entry(),
        };
        Some(value)
    }

    fn get_mut(&mut self, field: &[u8]) -> Option<&mut Bytes> {
        let found = match self.form {
            Form::Listpack => self.fields.get_mut(self.fields.find_anywhere(field).ok()?)?,
            Form::Table => self.fields.named_mut(field)?,
        };
        Some(found.entry_mut().1)
    }

    /// Sets a field and clears its TTL; returns whether the field is new.
    pub fn set(&mut self, field: &Bytes, value: Bytes, sizes: &Sizes) -> bool {
        self.set_expiry(field, None);
        let longest = field.len().max(value.len()) as u64;
        if self.form == Form::Listpack && longest > sizes.hash_value_bytes {
            self.become_table();
        }
        let is_new = if let Some(known) = self.get_mut(field) {
            *known = value;
            false
        } else {
            let new = Named::new(field.clone(), value);
            match self.form {
                Form::Listpack => self.fields.push(new),
                Form::Table => self.fields.put(new),
            }
            true
        };
        if self.form == Form::Listpack && self.len() as u64 > sizes.hash_entries {
            self.become_table();
        }
        is_new
    }

    fn become_table(&mut self) {
        let mut fields: Vec<_> = self.fields.iter().cloned().collect();
        named::sort(&mut fields);
        (self.fields, self.form) = (fields.into_iter().collect(), Form::Table);
    }

    /// Removes a field and returns its value.
    pub fn remove(&mut self, field: &[u8]) -> Option<Bytes> {
        let removed = match self.form {
            Form::Listpack => self.fields.remove(self.fields.find_anywhere(field).ok()?),
            Form::Table => self.fields.take(field),
        };
        let (field, value) = removed?.into_entry();
        self.set_expiry(&field, None);
        Some(value)
    }

    /// Returns the field and value at an index in iteration order.
    pub fn at(&self, place: usize) -> Option<&(Bytes, Bytes)> {
        self.fields.get(place).map(Named::entry)
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &(Bytes, Bytes)> + ExactSizeIterator {
        self.fields.iter().map(Named::entry)
    }

    /// Returns one HSCAN page of about `count` entries from `cursor`, and the next cursor.
    fn page(&self, cursor: u64, count: usize) -> (Vec<Entry>, u64) {
        let (places, next) = match self.form {
            Form::Listpack => (0..self.len(), 0),
            Form::Table => table_page(&self.fields, cursor, count),
        };
        let entry = |(field, value): &(Bytes, Bytes)| (field.clone(), Some(value.clone()));
        (self.fields.range(places).map(Named::entry).map(entry).collect(), next)
    }

    /// Iterates over alternating fields and values.
    fn texts(&self) -> impl Iterator<Item = &[u8]> {
        self.iter().flat_map(|(field, value)| [&field[..], &value[..]])
    }
}

impl Kind for Hash {
    fn type_name(&self) -> &'static str {
        "hash"
    }

    fn encoding(&self) -> &'static str {
        match self.form {
            Form::Listpack => "listpack",
            Form::Table => "hashtable",
        }
    }

    fn is_empty(&self) -> bool {
        self.fields.is_empty()
    }

    fn rdb_type(&self) -> u8 {
        match self.form {
            Form::Listpack => RDB_LISTPACK,
            Form::Table => RDB_TABLE,
        }
    }

    fn save(&self, file: &mut Vec<u8>) {
        match self.form {
            Form::Listpack => encode_string(&listpack::pack(self.texts()), file),
            Form::Table => {
                encode_len(self.len(), file);
                self.texts().for_each(|text| encode_string(text, file));
            }
        }
    }

    fn mix(&self, digest: &mut Mixed) {
        digest.mix(&4_u32.to_be_bytes());
        for (field, value) in self.iter() {
            let mut pair = Mixed::default();
            pair.mix(field);
            pair.mix(value);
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

impl Hash {
    fn memory_by(&self, samples: usize) -> usize {
        /// The sizes of a `dict` and, below, of a `dictEntry`.
        const TABLE: usize = 56;
        const ENTRY: usize = 24;
        match self.form {
            Form::Listpack => OBJECT_BYTES + size_class(listpack::pack(self.texts()).len()),
            Form::Table => {
                let places = table_bytes(self.len() as u64) as usize;
                let pair = |(field, value): &(Bytes, Bytes)| {
                    ENTRY + memory_of_text(field) + memory_of_text(value)
                };
                OBJECT_BYTES + TABLE + places + sum_by(samples, self.iter().map(pair))
            }
        }
    }
}
