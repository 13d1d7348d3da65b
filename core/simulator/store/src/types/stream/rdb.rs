//! RDB serialization of streams.
//!
//! The rule (Redis 7.0, `rdb.c: rdbSaveObject, rdbSaveStreamPEL, rdbSaveStreamConsumers,
//! rdbLoadObject`): first the nodes, each as its first ID and its listpack; then the stream's
//! metadata; then the groups, each with its PEL and its consumers, which list only the IDs of their
//! pending entries. Older versions did not write the first ID, the greatest deleted ID,
//! `entries-added` or `entries-read`; these are derived as far as possible.

use bytes::Bytes;
use imbl::OrdSet;

use super::Stream;
use super::entries::Entries;
use super::group::{Consumer, ConsumerGroup, Pending};
use super::id::Id;
use super::node::Node;
use crate::rdb::{Reader, encode_len, encode_number, encode_string};

/// The RDB type of a stream before Redis 7.0.
const RDB_OLD: u8 = 15;
pub(super) const RDB_TYPE: u8 = 19;
/// The stored value of an unknown `entries-read`.
const UNKNOWN: i64 = -1;

impl Stream {
    pub(super) fn write(&self, file: &mut Vec<u8>) {
        let entries = &self.entries;
        encode_len(entries.nodes.len(), file);
        for node in entries.nodes.iter() {
            encode_string(&node.id().to_bytes(), file);
            encode_string(&node.packed(), file);
        }
        encode_number(entries.len, file);
        for id in [entries.last, entries.first, entries.max_deleted] {
            write_id(id, file);
        }
        encode_number(entries.added, file);
        encode_len(self.groups.len(), file);
        for (name, group) in &self.groups {
            encode_string(name, file);
            group.write(file);
        }
    }

    /// Decodes a stream in the format `rdb_type`; `None` if it is malformed.
    pub(crate) fn load(reader: &mut Reader<'_>, rdb_type: u8) -> Option<Stream> {
        let mut entries = Entries::default();
        for _ in 0..reader.plain_len()? {
            let id = Id::from_bytes(reader.string()?[..].try_into().ok()?);
            let node = Node::unpack(id, &reader.string()?)?;
            if entries.nodes.last().is_some_and(|before| before.id() >= node.id()) {
                return None;
            }
            entries.nodes.push(node);
        }
        entries.len = reader.plain_len()?;
        entries.last = read_id(reader)?;
        let live: u64 = entries.nodes.iter().map(|node| node.live() as u64).sum();
        if entries.len != live {
            return None;
        }
        if rdb_type == RDB_OLD {
            entries.added = entries.len;
            entries.find_first();
        } else {
            entries.first = read_id(reader)?;
            entries.max_deleted = read_id(reader)?;
            entries.added = reader.plain_len()?;
        }
        let mut stream = Stream { entries, ..Stream::default() };
        for _ in 0..reader.plain_len()? {
            let name = reader.string()?;
            let group = ConsumerGroup::load(reader, rdb_type, &stream.entries)?;
            if stream.groups.insert(name, group).is_some() {
                return None;
            }
        }
        Some(stream)
    }
}

impl ConsumerGroup {
    fn write(&self, file: &mut Vec<u8>) {
        write_id(self.last_delivered, file);
        encode_number(self.entries_read.unwrap_or(UNKNOWN) as u64, file);
        encode_len(self.pending.len(), file);
        for (id, pending) in &self.pending {
            file.extend(id.to_bytes());
            file.extend(pending.delivered_ms.to_le_bytes());
            encode_number(pending.delivery_count, file);
        }
        encode_len(self.consumers.len(), file);
        for (name, consumer) in &self.consumers {
            encode_string(name, file);
            file.extend(consumer.seen_ms.to_le_bytes());
            encode_len(consumer.pending.len(), file);
            consumer.pending.iter().for_each(|id| file.extend(id.to_bytes()));
        }
    }

    fn load(reader: &mut Reader<'_>, rdb_type: u8, entries: &Entries) -> Option<ConsumerGroup> {
        let last = read_id(reader)?;
        let read = match rdb_type {
            RDB_OLD => entries.added_up_to(last).map(|added| added as i64),
            _ => Some(reader.plain_len()? as i64).filter(|&read| read != UNKNOWN),
        };
        let mut group = ConsumerGroup::new(last, read);
        for _ in 0..reader.plain_len()? {
            let id = Id::from_bytes(reader.array()?);
            let delivered_ms = i64::from_le_bytes(reader.array()?);
            let pending = Pending {
                consumer: Bytes::new(),
                delivered_ms,
                delivery_count: reader.plain_len()?,
            };
            if group.pending.insert(id, pending).is_some() {
                return None;
            }
        }
        // Each pending entry must belong to exactly one consumer.
        let mut without_consumer: OrdSet<Id> = group.pending.keys().copied().collect();
        for _ in 0..reader.plain_len()? {
            let name = reader.string()?;
            let seen_ms = i64::from_le_bytes(reader.array()?);
            let mut consumer = Consumer { seen_ms, ..Consumer::default() };
            for _ in 0..reader.plain_len()? {
                let id = without_consumer.remove(&Id::from_bytes(reader.array()?))?;
                group.pending.get_mut(&id)?.consumer = name.clone();
                consumer.pending.insert(id);
            }
            if group.consumers.insert(name, consumer).is_some() {
                return None;
            }
        }
        without_consumer.is_empty().then_some(group)
    }
}

fn write_id(id: Id, file: &mut Vec<u8>) {
    encode_number(id.ms, file);
    encode_number(id.seq, file);
}

fn read_id(reader: &mut Reader<'_>) -> Option<Id> {
    Some(Id { ms: reader.plain_len()?, seq: reader.plain_len()? })
}
