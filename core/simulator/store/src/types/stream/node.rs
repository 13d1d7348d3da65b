//! Stream nodes: the entries that share one listpack.
//!
//! The rule (Redis 7.0, `t_stream.c: streamAppendItem, streamIteratorRemoveEntry`): a stream is
//! split into nodes, each a listpack. A node starts with its numbers of live and deleted entries
//! and the field names of its first entry. An entry with the same fields stores only its values,
//! and IDs are stored as deltas from the first. A deleted entry stays as a tombstone until the
//! whole node is removed.
//!
//! This layout is observable: trimming with `~` drops only whole nodes, XINFO counts them, and a
//! dump includes their tombstones. So we keep the same nodes, but as decoded entries; the listpack
//! is built on demand, and its size is tracked.

use std::sync::Arc;

use bytes::Bytes;

use super::id::Id;
use crate::number::parse_integer;
use crate::rdb::listpack::{pack, packed_len, unpack};
use crate::types::sequence::{Item, Sequence};
use crate::{EncodingLimits, Reply};

/// The maximum size of a node or an entry.
pub(super) const BYTES_MAX: usize = 1 << 30;
/// The size of an empty listpack.
const EMPTY_BYTES: usize = 7;

// The flags that start each entry in a listpack.
const DELETED: i64 = 1 << 0;
const SAME_FIELDS: i64 = 1 << 1;

/// Whether an entry is live or a tombstone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Live,
    Deleted,
}

/// An entry of a stream.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    pub id: Id,
    /// Alternating fields and values.
    pub texts: Arc<[Bytes]>,
    pub state: State,
}

impl Entry {
    pub fn is_live(&self) -> bool {
        self.state == State::Live
    }

    fn fields(&self) -> impl Iterator<Item = &Bytes> {
        self.texts.iter().step_by(2)
    }

    fn values(&self) -> impl Iterator<Item = &Bytes> {
        self.texts.iter().skip(1).step_by(2)
    }

    pub fn reply(&self) -> Reply {
        let texts = self.texts.iter().cloned().map(Reply::Bulk).collect();
        Reply::Array(vec![self.id.reply(), Reply::Array(texts)])
    }

    /// Returns the entry's listpack elements, in a node whose first entry is `first`.
    fn packed(&self, first: &Entry) -> Vec<Bytes> {
        let has_same = self.texts.len() == first.texts.len() && self.fields().eq(first.fields());
        let flags = if has_same { SAME_FIELDS } else { 0 };
        let flags = flags | if self.is_live() { 0 } else { DELETED };
        let distance = |one: u64, other: u64| number(one.wrapping_sub(other) as i64);
        let (ms, seq) = (distance(self.id.ms, first.id.ms), distance(self.id.seq, first.id.seq));
        let mut parts = vec![number(flags), ms, seq];
        if has_same {
            parts.extend(self.values().cloned());
        } else {
            parts.push(number(self.texts.len() as i64 / 2));
            parts.extend(self.texts.iter().cloned());
        }
        parts.push(number(parts.len() as i64));
        parts
    }
}

/// Formats an integer as a listpack element.
fn number(number: i64) -> Bytes {
    number.to_string().into()
}

impl Item for Entry {}

impl Item for Node {}

/// A node of a stream. It always has at least one entry, which may be a tombstone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Node {
    entries: Sequence<Entry>,
    live: usize,
    /// The size of the listpack, excluding the two leading counts.
    bytes: usize,
}

impl Node {
    pub fn new(first: Entry) -> Node {
        let head = Node::master_entry(&first).iter().map(|name| packed_len(name)).sum::<usize>();
        let mut node = Node { entries: Sequence::default(), live: 0, bytes: EMPTY_BYTES + head };
        node.push(first);
        node
    }

    /// Returns the master entry's elements: the field count, the field names and a terminator.
    fn master_entry(first: &Entry) -> Vec<Bytes> {
        let mut names = vec![number(first.texts.len() as i64 / 2)];
        names.extend(first.fields().cloned());
        names.push(number(0));
        names
    }

    pub fn push(&mut self, entry: Entry) {
        let packed = entry.packed(self.entries.first().unwrap_or(&entry));
        self.bytes += packed.iter().map(|part| packed_len(part)).sum::<usize>();
        self.live += usize::from(entry.is_live());
        self.entries.push(entry);
    }

    fn first(&self) -> &Entry {
        self.entries.first().expect("a node has an entry")
    }

    /// The node's key: the ID of its first entry, deleted or not.
    pub fn id(&self) -> Id {
        self.first().id
    }

    /// The ID of the last entry, deleted or not.
    pub fn last_id(&self) -> Id {
        self.entries.last().expect("a node has an entry").id
    }

    /// The number of live entries.
    pub fn live(&self) -> usize {
        self.live
    }

    /// Iterates over all entries, including tombstones.
    pub fn entries(&self) -> impl DoubleEndedIterator<Item = &Entry> {
        self.entries.iter()
    }

    /// Whether an entry with `bytes` bytes of fields and values must start a new node.
    pub fn is_full_for(&self, bytes: usize, sizes: &EncodingLimits) -> bool {
        let bytes_max = match usize::try_from(sizes.stream_node_bytes) {
            Ok(most @ 1..BYTES_MAX) => most,
            _ => BYTES_MAX,
        };
        let count_max = sizes.stream_node_entries;
        self.packed_len() + bytes >= bytes_max
            || count_max > 0 && self.entries.len() as u64 >= count_max
    }

    /// Marks the live entry `id` as deleted; returns whether it was found.
    pub fn delete(&mut self, id: Id) -> bool {
        let index = self.entries().position(|entry| entry.is_live() && entry.id == id);
        index.inspect(|&index| self.delete_at(index)).is_some()
    }

    /// Deletes entries from the front while `goes(entry, deleted_so_far)` holds; returns how many.
    pub fn delete_while(&mut self, should_delete: impl Fn(&Entry, usize) -> bool) -> usize {
        let (mut index, mut deleted) = (0, 0);
        while let Some(entry) =
            self.entries.get(index).filter(|entry| should_delete(entry, deleted))
        {
            if entry.is_live() {
                self.delete_at(index);
                deleted += 1;
            }
            index += 1;
        }
        deleted
    }

    fn delete_at(&mut self, index: usize) {
        let entry = self.entries.get_mut(index).expect("an entry is deleted where it was found");
        entry.state = State::Deleted;
        self.live -= 1;
    }

    /// The numbers of live and deleted entries, as listpack elements.
    fn counts(&self) -> [Bytes; 2] {
        [self.live, self.entries.len() - self.live].map(|count| number(count as i64))
    }

    /// The size of the node's listpack.
    pub fn packed_len(&self) -> usize {
        self.bytes + self.counts().iter().map(|count| packed_len(count)).sum::<usize>()
    }

    /// Encodes the node as a listpack.
    pub fn packed(&self) -> Vec<u8> {
        let first = self.first();
        let head = self.counts().into_iter().chain(Node::master_entry(first));
        let entries = self.entries().flat_map(|entry| entry.packed(first));
        let parts: Vec<Bytes> = head.chain(entries).collect();
        pack(parts.iter().map(|part| &part[..]))
    }

    /// Decodes the listpack of the node `id`; `None` if it is malformed.
    pub fn unpack(id: Id, listpack: &[u8]) -> Option<Node> {
        let mut parts = ListpackCursor(unpack(listpack)?.into_iter());
        let counts = [parts.number()?, parts.number()?];
        let names = parts.number()?;
        let names = parts.texts(names)?;
        parts.number().filter(|&end| end == 0)?;
        let mut node = Node::new(parts.entry(id, &names)?);
        while parts.0.len() > 0 {
            node.push(parts.entry(id, &names)?);
        }
        let found = [node.live, node.entries.len() - node.live];
        (counts == found.map(|count| count as i64)).then_some(node)
    }
}

/// A cursor over the remaining elements of a listpack.
struct ListpackCursor(std::vec::IntoIter<Bytes>);

impl ListpackCursor {
    fn number(&mut self) -> Option<i64> {
        parse_integer(&self.0.next()?)
    }

    fn texts(&mut self, count: i64) -> Option<Vec<Bytes>> {
        let count = usize::try_from(count).ok().filter(|&count| count <= self.0.len())?;
        Some(self.0.by_ref().take(count).collect())
    }

    /// Reads one entry of the node with ID `node` and master fields `names`.
    fn entry(&mut self, node: Id, names: &[Bytes]) -> Option<Entry> {
        let flags = self.number()?;
        let (ms, seq) = (self.number()? as u64, self.number()? as u64);
        let id = Id { ms: node.ms.wrapping_add(ms), seq: node.seq.wrapping_add(seq) };
        let texts = if flags & SAME_FIELDS == 0 {
            let fields = self.number()?;
            self.texts(fields.checked_mul(2)?)?
        } else {
            let values = self.texts(names.len() as i64)?;
            names.iter().cloned().zip(values).flat_map(<[Bytes; 2]>::from).collect()
        };
        let _how_many_parts = self.number()?;
        let state = if flags & DELETED == 0 { State::Live } else { State::Deleted };
        Some(Entry { id, texts: texts.into(), state })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(ms: u64, texts: &[&'static str]) -> Entry {
        let texts = texts.iter().copied().map(Bytes::from).collect();
        Entry { id: Id { ms, seq: 0 }, texts, state: State::Live }
    }

    #[test]
    fn a_node_is_the_listpack_of_the_real_server() {
        let mut node = Node::new(entry(5, &["f", "v"]));
        node.push(entry(7, &["f", "300"]));
        node.push(entry(9, &["f", "v", "g", "w"]));
        assert!(node.delete(Id { ms: 7, seq: 0 }));
        assert!(!node.delete(Id { ms: 7, seq: 0 }));
        let listpack = node.packed();
        assert_eq!(listpack.len(), node.packed_len());
        assert_eq!(Node::unpack(node.id(), &listpack), Some(node));
        for end in 0..listpack.len() {
            assert_eq!(Node::unpack(Id::MIN, &listpack[..end]), None);
        }
    }
}
