//! Argument values for the names in usage strings, and the rules for comparing replies, per data
//! type.
//!
//! A name that a type does not list gets the generator's default values.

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
use hashslot_core::node::Version;
use hashslot_core::store::{Group, Reply};

use super::version;

pub use generic::PAYLOADS;

/// The argument values and comparison rules of one data type.
pub struct Words {
    /// The keys that usually hold this type, so that type errors are rare. Empty for commands that
    /// accept any type.
    pub keys: &'static [&'static str],
    /// Each argument name with its possible values, mostly valid and sometimes invalid.
    pub texts: &'static [(&'static str, &'static [&'static str])],
    /// The commands whose replies are not compared byte for byte, each with its rule.
    pub alike: &'static [(&'static str, Alike)],
}

/// The preferred keys of each data type.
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

/// How two successful replies are compared. Errors must always be equal.
#[derive(Clone, Copy)]
pub enum Alike {
    /// Byte for byte.
    Exactly,
    /// The same elements in any order.
    InAnyOrder,
    /// The same pairs of elements in any order.
    PairsInAnyOrder,
    /// Equally large samples of the elements that the given command lists.
    Drawn(fn(&Bytes) -> Vec<Bytes>),
    /// Durations that differ by at most this much, to allow for clock skew.
    Near(u64),
    /// Timestamps that differ by at most this much; exactly equal if a command gave them.
    Moment(u64),
    /// Complete scans; the cursor is the argument at this index.
    Pages(usize),
    /// DUMP payloads, with the members of hash tables in any order.
    Dumped,
    /// Byte for byte, unless the order is that of a hash table.
    Sorted,
    /// Equal after this normalization is applied to both.
    After(fn(&Reply) -> Reply),
    /// Not compared.
    NotAtAll,
    /// The real result is unpredictable. The function builds, from the command and the real reply,
    /// a command that gives the simulated server the same effect.
    Follows(fn(&[Bytes], &Reply) -> Vec<Bytes>),
}

/// The comparison rule for a command's replies.
pub fn likeness(name: &str) -> Alike {
    let row = Version::ALL.into_iter().flat_map(version::rows).find(|row| row.name == name);
    let own = row.and_then(|row| of(row.group).alike.iter().find(|(known, _)| *known == name));
    own.map_or(Alike::Exactly, |(_, alike)| *alike)
}

/// Builds a command from a template, substituting `key`.
pub fn list_all(words: &str, key: &Bytes) -> Vec<Bytes> {
    let word = |word: &str| if word == "key" { key.clone() } else { Bytes::from(word.to_owned()) };
    words.split(' ').map(word).collect()
}

/// The argument values for a command group.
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
