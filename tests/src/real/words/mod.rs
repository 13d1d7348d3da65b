//! What the words in the usages of a type's commands may stand for, and how alike the answers of
//! two servers are; a file for each type.
//!
//! A word that a type says nothing of means the same as everywhere (`calls`).

mod bitmap;
mod generic;
mod geo;
mod hash;
mod hyperloglog;
mod list;
mod set;
mod stream;
mod zset;

use bytes::Bytes;
use hashslot_core::data::{Group, Reply};
use hashslot_core::node::Version;

use super::version;

pub use generic::PAYLOADS;

/// The words of a type.
pub struct Words {
    /// Where its values are most of the time, so that other types are seldom in the way; empty for
    /// commands that take any type.
    pub keys: &'static [&'static str],
    /// A word of a usage, and what it may stand for: mostly right, sometimes wrong.
    pub texts: &'static [(&'static str, &'static [&'static str])],
    /// The commands that do not answer with the same bytes.
    pub alike: &'static [(&'static str, Alike)],
}

/// The keys of each type.
pub const KEYS: [&[&str]; 9] = [
    generic::STRINGS.keys,
    list::WORDS.keys,
    set::WORDS.keys,
    zset::WORDS.keys,
    hash::WORDS.keys,
    stream::WORDS.keys,
    bitmap::WORDS.keys,
    hyperloglog::WORDS.keys,
    geo::WORDS.keys,
];

/// How alike two right answers are; errors are always the same.
#[derive(Clone, Copy)]
pub enum Alike {
    /// The same bytes.
    Exactly,
    /// An array of the same elements in another order.
    InAnyOrder,
    /// The same, of elements that belong together two by two.
    PairsInAnyOrder,
    /// As many elements, drawn from all that this call lists.
    Drawn(fn(&Bytes) -> Vec<Bytes>),
    /// Spans no further apart than this, since the clocks are.
    Near(u64),
    /// The same of moments, unless a call named them.
    Moment(u64),
    /// Pages of a scan whose cursor is the argument at this place.
    Pages(usize),
    /// Payloads in which the members of hash tables come in any order.
    Dumped,
    /// The same bytes, unless the order is that of a hash table.
    Sorted,
    /// The same once this was done to both of them.
    After(fn(&Reply) -> Reply),
    /// Both are right, whatever they say.
    NotAtAll,
    /// What the real server did cannot be foreseen: the simulated one is told to do the same, by
    /// the call that is made of the one that was tried and the real answer.
    Follows(fn(&[Bytes], &Reply) -> Vec<Bytes>),
}

/// How alike the answers to this command are.
pub fn likeness(name: &str) -> Alike {
    let row = Version::ALL.into_iter().flat_map(version::rows).find(|row| row.name == name);
    let own = row.and_then(|row| of(row.group).alike.iter().find(|(known, _)| *known == name));
    own.map_or(Alike::Exactly, |(_, alike)| *alike)
}

/// A call that lists all of a key's value.
pub fn list_all(words: &str, key: &Bytes) -> Vec<Bytes> {
    let word = |word: &str| if word == "key" { key.clone() } else { Bytes::from(word.to_owned()) };
    words.split(' ').map(word).collect()
}

/// The words of the commands of a group.
pub fn of(group: Group) -> &'static Words {
    match group {
        Group::List => &list::WORDS,
        Group::Set => &set::WORDS,
        Group::SortedSet => &zset::WORDS,
        Group::Hash => &hash::WORDS,
        Group::Stream => &stream::WORDS,
        Group::Bitmap => &bitmap::WORDS,
        Group::HyperLogLog => &hyperloglog::WORDS,
        Group::Geo => &geo::WORDS,
        Group::String => &generic::STRINGS,
        _ => &generic::WORDS,
    }
}
