//! What a key may hold: one of six types, each in its folder.
//!
//! A type tells the same things of itself as any other ([`Kind`]); what it can do besides is known
//! only to its own commands, which come to it through [`Held`]. A value is a snapshot of itself: a
//! clone costs nothing.

use bytes::Bytes;

use super::Group;
use super::dataset::Mixed;
use super::hash::Hash;
use super::list::List;
use super::object::Encoding;
use super::set::Set;
use super::stream::Stream;
use super::zset::Zset;

/// What a key holds.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// In the form that these bytes have when they come anew.
    String(Bytes),
    /// A string that was changed in place: it stays beside its object, however short it is.
    Raw(Bytes),
    /// A number that INCRBYFLOAT has spelled: it is kept as a text, even if it has no fraction.
    Spelled(Bytes),
    List(List),
    Set(Set),
    Zset(Zset),
    Hash(Hash),
    Stream(Stream),
}

/// What every type of value can tell of itself.
pub(super) trait Kind {
    /// The word that TYPE answers with.
    fn type_name(&self) -> &'static str;

    /// The word that OBJECT ENCODING answers with.
    fn encoding(&self) -> &'static str;

    /// Whether nothing is left in it: then its key goes.
    fn is_empty(&self) -> bool;

    /// The byte that stands for its type and form in an RDB file.
    fn rdb_type(&self) -> u8;

    /// Writes it as in an RDB file, without its type.
    fn save(&self, file: &mut Vec<u8>);

    /// Takes it into what DEBUG DIGEST tells (`debug.c: xorObjectDigest`).
    fn mix(&self, digest: &mut Mixed);

    /// How many bytes of memory it takes, its object included (`object.c: objectComputeSize`).
    fn memory(&self) -> usize;

    /// The same within a short time, however large it is: by the mean of some of its elements.
    fn weight(&self) -> usize {
        self.memory()
    }

    fn elements(&self) -> usize;
}

/// A type as its own commands see it.
pub(super) trait Held: Kind + Default + Sized {
    fn of(value: &Value) -> Option<&Self>;
    fn of_mut(value: &mut Value) -> Option<&mut Self>;
    fn into_value(self) -> Value;
}

/// Makes a variant of [`Value`] what its type sees.
macro_rules! held {
    ($($name:ident),*) => {
        $(impl Held for $name {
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
    fn kind(&self) -> &dyn Kind {
        match self {
            Value::String(text) | Value::Raw(text) | Value::Spelled(text) => text,
            Value::List(list) => list,
            Value::Set(set) => set,
            Value::Zset(zset) => zset,
            Value::Hash(hash) => hash,
            Value::Stream(stream) => stream,
        }
    }

    /// The word that TYPE answers with.
    pub fn type_name(&self) -> &'static str {
        self.kind().type_name()
    }

    /// The word that OBJECT ENCODING answers with.
    pub fn encoding(&self) -> &'static str {
        match self {
            Value::Raw(_) => Encoding::Raw.name(),
            Value::Spelled(text) => Encoding::of_text(text).name(),
            other => other.kind().encoding(),
        }
    }

    /// The text of a string.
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

    /// Whose commands can wait for a key that holds such a value (`blocked.c:
    /// getBlockedTypeByType`).
    pub(super) fn awaited_by(&self) -> Option<Group> {
        match self {
            Value::List(_) => Some(Group::List),
            Value::Zset(_) => Some(Group::SortedSet),
            Value::Stream(_) => Some(Group::Stream),
            _ => None,
        }
    }

    /// Whether it may have groups, of which clients must learn when they go.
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

    pub(super) fn mix(&self, digest: &mut Mixed) {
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

    /// In how many pieces of memory it lies (`lazyfree.c: lazyfreeGetFreeEffort`), about.
    pub(super) fn pieces(&self) -> usize {
        const NODE_BYTES: usize = 8_192;
        match (self, self.encoding()) {
            (Value::List(list), _) => list.weight() / NODE_BYTES + 1,
            (Value::Stream(stream), _) => stream.pieces(),
            (_, "hashtable" | "skiplist") => self.elements(),
            _ => 1,
        }
    }

    pub(super) fn weight(&self) -> usize {
        if self.text().is_some() { self.memory() } else { self.kind().weight() }
    }
}

impl Kind for Bytes {
    fn type_name(&self) -> &'static str {
        "string"
    }

    fn encoding(&self) -> &'static str {
        Encoding::of(self).name()
    }

    /// An empty string is a value.
    fn is_empty(&self) -> bool {
        false
    }

    fn rdb_type(&self) -> u8 {
        super::dump::TYPE_STRING
    }

    fn save(&self, file: &mut Vec<u8>) {
        super::dump::encode_string(self, file);
    }

    fn mix(&self, digest: &mut Mixed) {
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
