//! Read-only server metrics for views. Reading them changes no statistics.

use bytes::Bytes;
use hashslot_store::Keyspace;

use crate::server::memory::MemoryStats;
use crate::server::process::stats::Stat;
use crate::server::replication::backlog;
use crate::server::{PauseKind, Server, pubsub};

/// A snapshot of server metrics, as INFO, PUBSUB and ACL USERS would report them.
#[derive(Clone, Debug)]
pub struct Gauges {
    /// `used_memory`, in bytes. Without `maxmemory`, it is extrapolated from 1,000 keys.
    pub used_memory: u64,
    /// `evicted_keys`: the number of keys evicted because of `maxmemory`.
    pub evicted_keys: u64,
    /// Whether a client pause is holding back writes.
    pub are_writes_paused: bool,
    /// Whether the user `default` requires a password.
    pub has_password: bool,
    /// ACL users other than `default`.
    pub users: Vec<Bytes>,
    /// Channels, patterns and shard channels, each with its number of subscribers.
    pub channels: Vec<(Bytes, usize)>,
    /// The contents of the RDB file.
    pub snapshot: Keyspace,
    /// The contents of the AOF; `None` if `appendonly` is off.
    pub appended: Option<Keyspace>,
    /// The size of the replication backlog's contents, in bytes.
    pub backlog_bytes: u64,
}

/// The largest part of the backlog, in bytes, that is decoded to count its writes.
const COUNTED_BYTES_MAX: u64 = 64 << 10;

impl Gauges {
    pub(crate) fn of(server: &Server) -> Gauges {
        let kinds = [
            pubsub::SubscriptionKind::Channel,
            pubsub::SubscriptionKind::Pattern,
            pubsub::SubscriptionKind::Shard,
        ];
        let channels = kinds.into_iter().flat_map(|kind| {
            server
                .pubsub
                .active(kind)
                .map(move |name| (name.clone(), server.pubsub.count(kind, name)))
        });
        Gauges {
            used_memory: MemoryStats::sampled(server, 1_000).used(),
            evicted_keys: server.stats.get(Stat::EvictedKeys),
            are_writes_paused: server.pauses.is_paused_for(PauseKind::Writes),
            has_password: server.acl.has_password(),
            users: server.acl.added_users().cloned().collect(),
            channels: channels.collect(),
            snapshot: server.snapshot_keys(),
            appended: server.config.append_only.is_on().then(|| server.aof_keys().clone()),
            backlog_bytes: server.replication.backlog_span().map_or(0, |(_, bytes)| bytes),
        }
    }

    /// The number of write commands in the replication stream after `offset`. `None` if the backlog
    /// does not reach back that far, or if the gap is too long to count.
    pub(crate) fn writes_after(server: &Server, offset: u64) -> Option<u64> {
        if server.replication.offset().checked_sub(offset)? > COUNTED_BYTES_MAX {
            return None;
        }
        let entries =
            backlog::decode_entries(server.replication.backlog.as_ref()?.after(offset)?, offset);
        let is_write = |name: &Bytes| {
            hashslot_store::find_data_command(name).is_some_and(|row| row.is_write())
        };
        Some(entries.iter().filter(|entry| entry.args.first().is_some_and(is_write)).count() as u64)
    }
}
