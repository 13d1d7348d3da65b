//! The inputs, effects and notes of a simulated client.
//!
//! As with a node, all output of a client is an effect. The cause of an effect is the preceding
//! note in the same list, or the input if there is none: a redirect, for example, is caused by the
//! reply that named the other node.

use std::net::SocketAddrV4;

use bytes::{Bytes, BytesMut};
use serde::{Deserialize, Serialize};

use hashslot_base::{ConnId, Digest, SimDuration, Slot};
pub use hashslot_store::Args;
use hashslot_store::{PrintForm, Protocol, Reply, encode_reply};

use crate::redis_cli::ProcessNote;

/// The address at which a node accepts clients.
pub type Endpoint = SocketAddrV4;

/// An input to a client's state machine.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ClientInput {
    /// The user submits a command.
    Ask(Args),
    /// The time returned by [`super::Client::wakes_at`] was reached.
    Wake,
    /// The connection was established.
    LinkUp { conn: ConnId },
    /// The connection attempt failed.
    LinkRefused { conn: ConnId },
    /// The peer closed or reset the connection.
    LinkClosed { conn: ConnId },
    /// Bytes arrived on the connection.
    Received { conn: ConnId, bytes: Bytes },
}

/// An output of a client's state machine, performed by the world.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ClientEffect {
    /// Opens a connection to a node.
    Connect { conn: ConnId, to: Endpoint },
    /// Writes bytes to a connection.
    Send { conn: ConnId, bytes: Bytes },
    /// Closes a connection.
    Close { conn: ConnId },
    /// Records a note in the trace.
    Note(ClientNote),
}

/// The kind of a cluster redirect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Redirect {
    /// `-MOVED`: the target node owns the slot.
    Moved,
    /// `-ASK`: the slot is migrating; only this command goes to the target node.
    Ask,
}

/// A client's reaction to a connection failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Recovery {
    /// Refreshes the slot map from another node and retries.
    TriesAgain,
    /// Reports the failure to the user.
    GivesUp,
}

/// Whether output came before or after `(waiting)` was printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Timing {
    /// Before `(waiting)` was printed.
    InTime,
    /// After `(waiting)` was printed.
    Late,
}

/// The way in which a client's connection failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Failure {
    /// The connection was refused.
    Refused,
    /// The connection closed before the reply arrived.
    Closed,
    /// The connection attempt timed out.
    ConnectTimeout,
    /// The reply timed out.
    ReplyTimeout,
}

impl Failure {
    /// The failure of a connect that the network has ended after `waited`.
    pub(crate) fn of_connect(waited: SimDuration) -> Failure {
        match waited < crate::network::handshake::CONNECT_TIMEOUT {
            true => Failure::Refused,
            false => Failure::ConnectTimeout,
        }
    }
}

/// The index of a key in the workload's key space.
pub type KeyNumber = u32;

/// The reason a workload command failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WorkloadError {
    /// The node replied with this error.
    Error(String),
    /// The connection failed before a reply arrived.
    Failed(Failure),
}

/// A trace record made by a client. Each round trip is one [`ClientNote::Asked`] followed by its
/// outcome.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ClientNote {
    /// A command was sent to a node.
    Asked { node: Endpoint, args: Args },
    /// The node replied with a redirect, which the client follows.
    Redirected {
        kind: Redirect,
        slot: Slot,
        to: Endpoint,
        /// The target's hostname, if the redirect gave one instead of an IP address.
        host: Option<Box<str>>,
        timing: Timing,
    },
    /// The final reply to a command, as shown to the user.
    Answered {
        node: Endpoint,
        reply: Reply,
        /// The `redis-cli` output format, which depends on the command.
        form: PrintForm,
        round_trips: u32,
        waited: SimDuration,
        timing: Timing,
    },
    /// A command is still unanswered after the waiting threshold (one second by default).
    Waiting { since: SimDuration },
    /// A push: an unsolicited pub/sub message, or an additional reply to one command.
    Pushed { node: Endpoint, news: Reply, timing: Timing },
    /// The connection to a node failed.
    Failed { node: Endpoint, how: Failure, then: Recovery, timing: Timing },
    /// The slot map was fetched; `changed` tells whether it differed from the cache.
    CacheRefreshed { from: Endpoint, runs: u32, changed: CacheChange },
    /// A workload write was acknowledged.
    WriteAcknowledged { by: Endpoint, key: KeyNumber, value: u64, waited: SimDuration },
    /// A workload read was answered; a value below `acknowledged` is stale.
    ReadAnswered {
        by: Endpoint,
        key: KeyNumber,
        value: Option<u64>,
        acknowledged: Option<u64>,
        waited: SimDuration,
    },
    /// A workload command failed. A write may still have been applied.
    NotAcknowledged { key: KeyNumber, why: WorkloadError, waited: SimDuration },
    /// A redis-cli process has started, printed or ended.
    Process(ProcessNote),
}

/// Whether a fetched slot map differs from the cached one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CacheChange {
    /// The map is unchanged.
    Known,
    /// The map has changed.
    New,
}

impl ClientNote {
    /// Returns whether this note completes a command, so that the next one may be sent.
    pub fn is_final(&self) -> bool {
        match self {
            ClientNote::Answered { .. } => true,
            ClientNote::Failed { then, .. } => *then == Recovery::GivesUp,
            ClientNote::Asked { .. }
            | ClientNote::Redirected { .. }
            | ClientNote::Waiting { .. }
            | ClientNote::Pushed { .. }
            | ClientNote::CacheRefreshed { .. }
            | ClientNote::WriteAcknowledged { .. }
            | ClientNote::ReadAnswered { .. }
            | ClientNote::NotAcknowledged { .. }
            | ClientNote::Process(_) => false,
        }
    }

    /// Adds the note to the run digest.
    pub fn digest(&self, digest: &mut Digest) {
        match self {
            ClientNote::Asked { node, args } => {
                digest.word(1 << 48 | pack_endpoint(*node));
                args.iter().for_each(|arg| digest.bytes(arg));
            }
            ClientNote::Redirected { kind, slot, to, host: _, timing } => {
                digest.word(2 << 48 | pack_endpoint(*to));
                digest.word(u64::from(slot.number()) << 8 | (*kind as u64) << 1 | *timing as u64);
            }
            ClientNote::Answered { node, reply, form: _, round_trips, waited, timing } => {
                digest.word(3 << 48 | pack_endpoint(*node));
                let mut bytes = BytesMut::new();
                encode_reply(reply, Protocol::Resp3, &mut bytes);
                digest.bytes(&bytes);
                digest.word(u64::from(*round_trips) << 1 | *timing as u64);
                digest.word(waited.micros());
            }
            ClientNote::Waiting { since } => digest.word(4 << 48 | since.micros()),
            ClientNote::Pushed { node, news, timing } => {
                digest.word(10 << 48 | pack_endpoint(*node));
                let mut bytes = BytesMut::new();
                encode_reply(news, Protocol::Resp3, &mut bytes);
                digest.bytes(&bytes);
                digest.word(*timing as u64);
            }
            ClientNote::Failed { node, how, then, timing } => {
                digest.word(5 << 48 | pack_endpoint(*node));
                digest.word((*how as u64) << 2 | (*then as u64) << 1 | *timing as u64);
            }
            ClientNote::CacheRefreshed { from, runs, changed } => {
                digest.word(6 << 48 | pack_endpoint(*from));
                digest.word(u64::from(*runs) << 1 | *changed as u64);
            }
            ClientNote::WriteAcknowledged { by, key, value, waited } => {
                digest.word(7 << 48 | pack_endpoint(*by));
                digest.word(u64::from(*key));
                digest.word(*value);
                digest.word(waited.micros());
            }
            ClientNote::ReadAnswered { by, key, value, acknowledged, waited } => {
                digest.word(8 << 48 | pack_endpoint(*by));
                digest.word(u64::from(*key));
                digest.word(value.map_or(0, |value| value + 1));
                digest.word(acknowledged.map_or(0, |value| value + 1));
                digest.word(waited.micros());
            }
            ClientNote::NotAcknowledged { key, why, waited } => {
                digest.word(9 << 48 | u64::from(*key));
                match why {
                    WorkloadError::Error(text) => digest.bytes(text.as_bytes()),
                    WorkloadError::Failed(how) => digest.word(*how as u64),
                }
                digest.word(waited.micros());
            }
            // The wording of the output is not part of the run.
            ClientNote::Process(ProcessNote::Started | ProcessNote::Printed(_)) => {}
            ClientNote::Process(ProcessNote::Exited(code)) => {
                digest.word(11 << 48 | u64::from(*code));
            }
        }
    }
}

fn pack_endpoint(node: Endpoint) -> u64 {
    u64::from(node.ip().to_bits()) << 16 | u64::from(node.port())
}
