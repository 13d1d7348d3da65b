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

use crate::debug::DebugDigest;
use crate::object::{OBJECT_BYTES, SAMPLES, estimate_sum, sds_size, size_class, table_bytes};
use crate::rdb::{encode_len, encode_string, listpack};
use crate::scan::{Entry, table_page};
use crate::types::sequence::Sequence;
use crate::types::sequence::named::{self, Named};
use crate::value::DataType;
use crate::{EncodingLimits, Group, KeySpec, Spec};
use ttl::FieldExpiries;

/// The defaults for the specs of hash commands.
const HASH: Spec = Spec { keys: KeySpec::ONE, since: "2.0.0", group: Group::Hash, ..Spec::BLANK };

const RDB_TABLE: u8 = 4;
const RDB_LISTPACK: u8 = 16;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Encoding {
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
    form: Encoding,
    /// The field expiries; `None` if no field has a TTL.
    expiries: Option<Box<FieldExpiries>>,
}

impl Hash {
    /// Builds a hash from `fields`, in order; `None` if a field is duplicated.
    pub fn of(fields: Vec<(Bytes, Bytes)>, sizes: &EncodingLimits) -> Option<Hash> {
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
            hash.convert_to_table();
        }
        Some(hash)
    }

    pub fn len(&self) -> usize {
        self.fields.len()
    }

    pub fn get(&self, field: &[u8]) -> Option<&Bytes> {
        let (_, value) = match self.form {
            Encoding::Listpack => self.at(self.fields.find_unsorted(field).ok()?)?,
            Encoding::Table => self.fields.named(field)?.entry(),
        };
        Some(value)
    }

    fn get_mut(&mut self, field: &[u8]) -> Option<&mut Bytes> {
        let found = match self.form {
            Encoding::Listpack => self.fields.get_mut(self.fields.find_unsorted(field).ok()?)?,
            Encoding::Table => self.fields.named_mut(field)?,
        };
        Some(found.entry_mut().1)
    }

    /// Sets a field and clears its TTL; returns whether the field is new.
    pub fn set(&mut self, field: &Bytes, value: Bytes, sizes: &EncodingLimits) -> bool {
        self.set_expiry(field, None);
        let longest = field.len().max(value.len()) as u64;
        if self.form == Encoding::Listpack && longest > sizes.hash_value_bytes {
            self.convert_to_table();
        }
        let is_new = if let Some(known) = self.get_mut(field) {
            *known = value;
            false
        } else {
            let new = Named::new(field.clone(), value);
            match self.form {
                Encoding::Listpack => self.fields.push(new),
                Encoding::Table => self.fields.put(new),
            }
            true
        };
        if self.form == Encoding::Listpack && self.len() as u64 > sizes.hash_entries {
            self.convert_to_table();
        }
        is_new
    }

    fn convert_to_table(&mut self) {
        let mut fields: Vec<_> = self.fields.iter().cloned().collect();
        named::sort(&mut fields);
        (self.fields, self.form) = (fields.into_iter().collect(), Encoding::Table);
    }

    /// Removes a field and returns its value.
    pub fn remove(&mut self, field: &[u8]) -> Option<Bytes> {
        let removed = match self.form {
            Encoding::Listpack => self.fields.remove(self.fields.find_unsorted(field).ok()?),
            Encoding::Table => self.fields.take(field),
        };
        let (field, value) = removed?.into_entry();
        self.set_expiry(&field, None);
        Some(value)
    }

    /// Returns the field and value at an index in iteration order.
    pub fn at(&self, index: usize) -> Option<&(Bytes, Bytes)> {
        self.fields.get(index).map(Named::entry)
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &(Bytes, Bytes)> + ExactSizeIterator {
        self.fields.iter().map(Named::entry)
    }

    /// Returns one HSCAN page of about `count` entries from `cursor`, and the next cursor.
    fn page(&self, cursor: u64, count: usize) -> (Vec<Entry>, u64) {
        let (places, next) = match self.form {
            Encoding::Listpack => (0..self.len(), 0),
            Encoding::Table => table_page(&self.fields, cursor, count),
        };
        let entry = |(field, value): &(Bytes, Bytes)| (field.clone(), Some(value.clone()));
        (self.fields.range(places).map(Named::entry).map(entry).collect(), next)
    }

    /// Iterates over alternating fields and values.
    fn flat_entries(&self) -> impl Iterator<Item = &[u8]> {
        self.iter().flat_map(|(field, value)| [&field[..], &value[..]])
    }
}

impl DataType for Hash {
    fn type_name(&self) -> &'static str {
        "hash"
    }

    fn encoding(&self) -> &'static str {
        match self.form {
            Encoding::Listpack => "listpack",
            Encoding::Table => "hashtable",
        }
    }

    fn is_empty(&self) -> bool {
        self.fields.is_empty()
    }

    fn rdb_type(&self) -> u8 {
        match self.form {
            Encoding::Listpack => RDB_LISTPACK,
            Encoding::Table => RDB_TABLE,
        }
    }

    fn save(&self, file: &mut Vec<u8>) {
        match self.form {
            Encoding::Listpack => encode_string(&listpack::pack(self.flat_entries()), file),
            Encoding::Table => {
                encode_len(self.len(), file);
                self.flat_entries().for_each(|text| encode_string(text, file));
            }
        }
    }

    fn mix(&self, digest: &mut DebugDigest) {
        digest.mix(&4_u32.to_be_bytes());
        for (field, value) in self.iter() {
            let mut pair = DebugDigest::default();
            pair.mix(field);
            pair.mix(value);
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

impl Hash {
    fn memory_by(&self, samples: usize) -> usize {
        /// The sizes of a `dict` and, below, of a `dictEntry`.
        const TABLE: usize = 56;
        const ENTRY: usize = 24;
        match self.form {
            Encoding::Listpack => {
                OBJECT_BYTES + size_class(listpack::pack(self.flat_entries()).len())
            }
            Encoding::Table => {
                let places = table_bytes(self.len() as u64) as usize;
                let pair =
                    |(field, value): &(Bytes, Bytes)| ENTRY + sds_size(field) + sds_size(value);
                OBJECT_BYTES + TABLE + places + estimate_sum(samples, self.iter().map(pair))
            }
        }
    }
}
