//! Read-only figures of a server, for views. Reading them changes no statistic.

use bytes::Bytes;

use super::memory::Figures;
use super::process::stats::Stat;
use super::replication::backlog;
use super::{Held, Server, pubsub};
use crate::data::{self, Keyspace};

/// What INFO, PUBSUB and ACL USERS would report.
#[derive(Clone, Debug)]
pub struct Gauges {
    pub used_memory: u64,
    pub evicted_keys: u64,
    pub are_writes_paused: bool,
    pub has_password: bool,
    /// ACL users other than `default`.
    pub users: Vec<Bytes>,
    /// Channels, patterns and shard channels, each with its number of subscribers.
    pub channels: Vec<(Bytes, usize)>,
    /// The contents of the RDB file.
    pub snapshot: Keyspace,
    /// The contents of the AOF; `None` if `appendonly` is off.
    pub appended: Option<Keyspace>,
    /// The bytes in the replication backlog.
    pub backlog_bytes: u64,
}

/// A longer part of the backlog is not decoded to count its writes.
const COUNTED_BYTES_MAX: u64 = 64 << 10;

impl Server {
    pub fn gauges(&self) -> Gauges {
        let kinds = [pubsub::Kind::Channel, pubsub::Kind::Pattern, pubsub::Kind::Shard];
        let channels = kinds.into_iter().flat_map(|kind| {
            self.pubsub.active(kind).map(move |name| (name.clone(), self.pubsub.count(kind, name)))
        });
        Gauges {
            used_memory: Figures::of(self).used(),
            evicted_keys: self.stats.of(Stat::EvictedKeys),
            are_writes_paused: self.pauses.holds(Held::Writes),
            has_password: self.acl.has_password(),
            users: self.acl.added_users().cloned().collect(),
            channels: channels.collect(),
            snapshot: self.snapshot_keys(),
            appended: self.config.append_only.is_on().then(|| self.appended().clone()),
            backlog_bytes: self.replication.backlog_span().map_or(0, |(_, bytes)| bytes),
        }
    }

    /// The number of write commands in the replication stream after `offset`. `None` if the backlog
    /// does not reach back that far, or if the gap is too long to count.
    pub fn writes_after(&self, offset: u64) -> Option<u64> {
        if self.replication.offset().checked_sub(offset)? > COUNTED_BYTES_MAX {
            return None;
        }
        let entries = backlog::entries(self.replication.backlog.as_ref()?.after(offset)?, offset);
        let is_write = |name: &Bytes| data::row(name).is_some_and(|row| row.is_write());
        Some(entries.iter().filter(|entry| entry.args.first().is_some_and(is_write)).count() as u64)
    }
}
