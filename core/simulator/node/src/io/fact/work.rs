//! Facts about work that takes time, about buffers that overflow meanwhile, and about a full disk.

use hashslot_base::{Addr, NodeId};
use serde::{Deserialize, Serialize};

/// A fact about slow work or its consequences.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Work {
    /// Work on `bytes` of data blocks the process for `span_ms`.
    Blocked { by: Blocker, bytes: u64, span_ms: u64 },
    /// The node has started to load `bytes`, which takes `span_ms`.
    LoadStarted { bytes: u64, span_ms: u64 },
    /// A starting node has loaded its data.
    LoadDone { span_ms: u64 },
    /// A master has started to send a snapshot of `bytes`, which takes `span_ms`.
    TransferStarted { replica: Addr, bytes: u64, span_ms: u64 },
    /// A master dropped a replica whose output buffer had reached `limit` bytes; `for_s` is the
    /// period of a soft limit.
    ReplicaOverflowed { replica: Addr, bytes: u64, limit: u64, for_s: Option<u64> },
    /// A client was closed because its output buffer had reached `limit` bytes.
    ClientOverflowed { bytes: u64, limit: u64 },
    /// The bus link to a peer was closed because its send buffer had exceeded `limit` bytes.
    LinkOverflowed { peer: NodeId, bytes: u64, limit: u64 },
    /// A write to the full disk failed.
    WriteFailed(FailedWrite),
    /// The AOF could be written again.
    AofRecovered,
}

/// The work that blocks a process.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Blocker {
    /// The command with this name, in upper case.
    Command(Box<str>),
    /// The fork of a child process.
    Fork,
    /// A replica frees its old data before it loads a snapshot.
    Flush,
    /// The active expiry cycle frees a big key.
    Expiry,
}

/// A write that a full disk has refused, by its consequence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FailedWrite {
    /// An append to the AOF: the server refuses writes.
    Aof,
    /// An append to the AOF under `appendfsync always`: the server exits.
    AofAlways,
    /// A replica with a disk error got a write from its master: it exits.
    Replicated,
    /// An RDB snapshot or a rewrite of the AOF.
    File,
    /// The snapshot of a full resync: the replica starts the resync again.
    Received,
}
