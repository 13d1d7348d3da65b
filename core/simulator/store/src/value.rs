//! The value of a key: one of six data types.
//!
//! All types implement a common interface ([`DataType`]); a type's own commands reach the concrete
//! type through [`Collection`]. Values are persistent data structures, so a clone is an O(1)
//! snapshot.

use bytes::Bytes;

use crate::Group;
use crate::debug::DebugDigest;
use crate::object::Encoding;
use crate::types::hash::Hash;
use crate::types::list::List;
use crate::types::set::Set;
use crate::types::stream::Stream;
use crate::types::zset::Zset;

/// The value of a key.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// A string whose encoding (`int`, `embstr` or `raw`) follows from its content.
    String(Bytes),
    /// A string that was modified in place: its encoding is `raw`, however short it is.
    Raw(Bytes),
    /// A result of INCRBYFLOAT: never encoded as `int`, even without a fraction.
    Spelled(Bytes),
    /// A list.
    List(List),
    /// A set.
    Set(Set),
    /// A sorted set.
    Zset(Zset),
    /// A hash.
    Hash(Hash),
    /// A stream.
    Stream(Stream),
}

/// The operations that every data type implements.
pub(super) trait DataType {
    /// The type name that TYPE returns.
    fn type_name(&self) -> &'static str;

    /// The encoding name that OBJECT ENCODING returns.
    fn encoding(&self) -> &'static str;

    /// Whether the value is empty, so that its key must be deleted.
    fn is_empty(&self) -> bool;

    /// The RDB type byte for the value's type and encoding.
    fn rdb_type(&self) -> u8;

    /// Appends the value in RDB format, without the type byte.
    fn save(&self, file: &mut Vec<u8>);

    /// Adds the value to a DEBUG DIGEST (`debug.c: xorObjectDigest`).
    fn mix(&self, digest: &mut DebugDigest);

    /// The memory usage in bytes, including the object header (`object.c: objectComputeSize`).
    fn memory(&self) -> usize;

    /// A fast estimate of the memory usage, from a sample of the elements.
    fn sampled_memory(&self) -> usize {
        self.memory()
    }

    fn elements(&self) -> usize;
}

/// A collection type, with conversions to and from its [`Value`] variant.
pub(super) trait Collection: DataType + Default + Sized {
    fn of(value: &Value) -> Option<&Self>;
    fn of_mut(value: &mut Value) -> Option<&mut Self>;
    fn into_value(self) -> Value;
}

/// Implements the conversions between each named type and its [`Value`] variant.
macro_rules! held {
    ($($name:ident),*) => {
        $(impl Collection for $name {
            fn of(value: &Value) -> Option<&$name> {
                if let Value::$name(held) = value { Some(held) } else { None }
            }

            fn of_mut(value: &mut Value) -> Option<&mut $name> {
                if let Value::$name(held) = value { Some(held) } else { None }
            }

            fn into_value(self) -> Value {
                Value::$name(self)
            }
        })*
    };
}

held!(List, Set, Zset, Hash, Stream);

impl Value {
    fn kind(&self) -> &dyn DataType {
        match self {
            Value::String(text) | Value::Raw(text) | Value::Spelled(text) => text,
            Value::List(list) => list,
            Value::Set(set) => set,
            Value::Zset(zset) => zset,
            Value::Hash(hash) => hash,
            Value::Stream(stream) => stream,
        }
    }

    /// The type name that TYPE returns.
    pub fn type_name(&self) -> &'static str {
        self.kind().type_name()
    }

    /// The encoding name that OBJECT ENCODING returns.
    pub fn encoding(&self) -> &'static str {
        match self {
            Value::Raw(_) => Encoding::Raw.name(),
            Value::Spelled(text) => Encoding::of_text(text).name(),
            other => other.kind().encoding(),
        }
    }

    /// The bytes of a string value; `None` for other types.
    pub fn text(&self) -> Option<&Bytes> {
        match self {
            Value::String(text) | Value::Raw(text) | Value::Spelled(text) => Some(text),
            _ => None,
        }
    }

    pub(super) fn text_mut(&mut self) -> Option<&mut Bytes> {
        match self {
            Value::String(text) | Value::Raw(text) | Value::Spelled(text) => Some(text),
            _ => None,
        }
    }

    /// The group of commands that can block on a key of this type
    /// (`blocked.c: getBlockedTypeByType`).
    pub(super) fn blocking_group(&self) -> Option<Group> {
        match self {
            Value::List(_) => Some(Group::List),
            Value::Zset(_) => Some(Group::SortedSet),
            Value::Stream(_) => Some(Group::Stream),
            _ => None,
        }
    }

    /// Whether the value is a stream, whose deletion must wake clients blocked on its groups.
    pub(super) fn has_groups(&self) -> bool {
        matches!(self, Value::Stream(_))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.kind().is_empty()
    }

    pub(super) fn rdb_type(&self) -> u8 {
        self.kind().rdb_type()
    }

    pub(super) fn save(&self, file: &mut Vec<u8>) {
        self.kind().save(file);
    }

    pub(super) fn mix(&self, digest: &mut DebugDigest) {
        self.kind().mix(digest);
    }

    pub(super) fn memory(&self) -> usize {
        match self {
            Value::Raw(text) => Encoding::Raw.memory(text),
            Value::Spelled(text) => Encoding::of_text(text).memory(text),
            other => other.kind().memory(),
        }
    }

    pub(super) fn elements(&self) -> usize {
        self.kind().elements()
    }

    /// The approximate number of allocations (`lazyfree.c: lazyfreeGetFreeEffort`).
    pub(super) fn allocations(&self) -> usize {
        const NODE_BYTES: usize = 8_192;
        match (self, self.encoding()) {
            (Value::List(list), _) => list.sampled_memory() / NODE_BYTES + 1,
            (Value::Stream(stream), _) => stream.allocations(),
            (_, "hashtable" | "skiplist") => self.elements(),
            _ => 1,
        }
    }

    pub(super) fn sampled_memory(&self) -> usize {
        if self.text().is_some() { self.memory() } else { self.kind().sampled_memory() }
    }
}

impl DataType for Bytes {
    fn type_name(&self) -> &'static str {
        "string"
    }

    fn encoding(&self) -> &'static str {
        Encoding::of(self).name()
    }

    /// Always false: an empty string is not deleted.
    fn is_empty(&self) -> bool {
        false
    }

    fn rdb_type(&self) -> u8 {
        crate::rdb::TYPE_STRING
    }

    fn save(&self, file: &mut Vec<u8>) {
        crate::rdb::encode_string(self, file);
    }

    fn mix(&self, digest: &mut DebugDigest) {
        digest.mix(&0_u32.to_be_bytes());
        digest.mix(self);
    }

    fn memory(&self) -> usize {
        Encoding::of(self).memory(self)
    }

    fn elements(&self) -> usize {
        1
    }
}
