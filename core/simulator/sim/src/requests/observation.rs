//! The input of the detector of mistakes: what real clients do and are told.

use hashslot_base::{ConnId, SimDuration, Slot, Time};

use super::{ClientId, KeyPair, MistakeKind, Refusal, Request};
use crate::client::Redirect;
use crate::step::Port;

/// Something that happened on a connection of a real client.
#[derive(Clone, Copy, Debug)]
pub struct Observation {
    /// The current time.
    pub at: Time,
    /// The connection's client; [`ClientId::OTHERS`] while it has neither a name nor a request.
    pub client: ClientId,
    /// `client` if it has a name. Otherwise [`ClientId::OTHERS`], because any unnamed connections
    /// may belong to one program.
    pub program: ClientId,
    /// The connection. IDs are never reused.
    pub conn: ConnId,
    /// The node at its other end.
    pub node: Port,
    /// What happened.
    pub what: Seen,
}

/// The content of an [`Observation`].
#[derive(Clone, Copy, Debug)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Seen {
    /// The reply to a request reached the client after `waited`. `is_asking`: ASKING was in force.
    /// `batch` is equal for replies that arrived together, as those of a pipeline do.
    Replied { request: Request, answer: Answer, is_asking: bool, waited: SimDuration, batch: u64 },
    /// The node has refused a request that no healthy cluster serves. `pair` explains a CROSSSLOT.
    Incompatible { kind: MistakeKind, request: Request, pair: Option<KeyPair> },
    /// The client got the reply to CLUSTER SLOTS, SHARDS or NODES, or to a SENTINEL query.
    MapFetched,
    /// A command was not answered at once. `request` is `None` for one that is no request, such as
    /// HELLO. `Resumed` or `Closed` follows. Blocking commands are left out.
    Waiting { request: Option<Request> },
    /// The wait has ended with a reply.
    Resumed { waited: SimDuration },
    /// The connection ended, with a reply outstanding for `waited` if that is set.
    Closed { by_client: bool, waited: Option<SimDuration> },
    /// The connection was never established. `client` is the last one that used the node.
    ConnectFailed,
    /// A write whose reply the client never got, executed at `first_at`, took effect again.
    DoneTwice { request: Request, first_at: Time },
}

/// The kind of a reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Answer {
    /// Not an error.
    Served,
    /// MOVED or ASK; `to` is `None` if no node has the address. `is_up`: that node is running.
    Redirected { kind: Redirect, slot: Slot, to: Option<Port>, is_up: bool },
    /// NOSCRIPT, while the client still has time to load the script.
    ScriptNeeded,
    /// Any other error.
    Refused(Refusal),
}
