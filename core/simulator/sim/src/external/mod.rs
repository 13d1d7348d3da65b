//! External clients: real programs connected to the simulation through real sockets.
//!
//! A real client may do anything at any time, yet a run with real clients must still rewind, save
//! and replay deterministically. So all external connections belong to one actor, `outside`, which
//! uses the same network as every other. Its inputs are recorded in the script with their simulated
//! time. Its output goes to an outbox that is not part of the world's state: a clone starts with a
//! closed outbox, so a replay sends nothing to the real clients.
//!
//! Paths between `outside` and the nodes have zero delay unless explicitly slowed. Only redirects
//! are recorded as notes, because they are rare and of interest; individual commands are not, since
//! there may be a hundred thousand a second.
//!
//! Simplification: any line of a reply that looks exactly like a redirect is taken for one, even
//! inside a value.

pub mod input_backlog;

use std::net::{IpAddr, Ipv4Addr, SocketAddrV4};

use bytes::Bytes;
use hashslot_base::{ActorId, ConnId};
use hashslot_node::{Packet, Service};
use hashslot_store::Reply;

use crate::World;
use crate::actor::{PendingInput, UserKind, client_input};
use crate::client::{ClientInput, ClientNote, ParsedRedirect, Timing, parse_redirect};
use crate::directory::Hosts;
use crate::event::Event;
use crate::step::{Party, Port};
use crate::trace::Trace;
use crate::world::effects::arrival;

/// The number of bytes of each received chunk that are scanned for redirects.
const REDIRECT_SCAN_MAX: usize = 16 << 10;

/// An action of an external client. The caller assigns connection IDs, increasing from 0, and never
/// reuses one.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ExternalInput {
    /// Opens a connection. `host` is the address by which the client reaches the nodes, if it
    /// differs from their shared one; nodes then announce that address to it.
    Open { conn: ConnId, to: Port, host: Option<IpAddr> },
    /// Sends the bytes of one socket read.
    Send { conn: ConnId, bytes: Bytes },
    /// Closes a connection.
    Close { conn: ConnId },
}

/// A notification from the simulation to an external client.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum ExternalOutput {
    /// The connection was established.
    Up { conn: ConnId },
    /// The connection attempt failed.
    Refused { conn: ConnId },
    /// The node sent bytes on the connection.
    Received { conn: ConnId, bytes: Bytes },
    /// The connection was closed or reset.
    Closed { conn: ConnId },
}

/// The actor that represents all external clients.
#[derive(Clone, Copy, Debug)]
pub(super) struct ExternalActor {
    pub(super) actor: ActorId,
    /// The lowest connection ID not yet used.
    next_conn: u32,
}

/// The pending output for external clients. It collects only once opened; a clone is closed.
#[derive(Debug, Default)]
pub(super) enum Outbox {
    #[default]
    Closed,
    Open(Vec<ExternalOutput>),
}

impl Clone for Outbox {
    fn clone(&self) -> Outbox {
        Outbox::Closed
    }
}

impl World {
    /// Returns the actor that represents all external clients; `None` until it is first needed.
    pub fn external_actor(&self) -> Option<ActorId> {
        self.external.map(|external| external.actor)
    }

    /// The number of external connections that are open or connecting.
    pub fn external_connections(&self) -> usize {
        self.external_actor().map_or(0, |actor| self.network.socket_count(actor))
    }

    /// Starts collecting the output for external clients.
    pub(super) fn open_outbox(&mut self) {
        if let Outbox::Closed = self.outbox {
            self.outbox = Outbox::Open(Vec::new());
        }
    }

    /// Moves the collected output for external clients to the end of `output`.
    pub(super) fn drain_outbox(&mut self, output: &mut Vec<ExternalOutput>) {
        if let Outbox::Open(outbox) = &mut self.outbox {
            output.append(outbox);
        }
    }

    /// Applies an external client's action, then dispatches everything due at the current time.
    pub(super) fn apply_external(&mut self, what: &ExternalInput, trace: &mut Trace) {
        match what {
            ExternalInput::Open { conn, to, host } => {
                self.open_external(*conn, (*to, *host), trace)
            }
            ExternalInput::Send { conn, bytes } => {
                if let Some(actor) = self.external_actor() {
                    self.observe_sending((actor, *conn));
                    self.send((actor, None), *conn, Packet::Client(bytes.clone()), trace);
                }
            }
            ExternalInput::Close { conn } => {
                if let Some(actor) = self.external_actor() {
                    self.close((actor, None), *conn, trace);
                }
            }
        }
        self.drain_network(trace);
        self.run_until(self.now(), trace);
        if let (ExternalInput::Send { conn, bytes }, Some(actor)) = (what, self.external_actor()) {
            self.observe_sent((actor, *conn), bytes);
        }
    }

    /// Opens an external connection. Ignores an ID that is not new, and refuses if the connection
    /// table is full.
    fn open_external(
        &mut self,
        conn: ConnId,
        (to, host): (Port, Option<IpAddr>),
        trace: &mut Trace,
    ) {
        let actor = self.ensure_external_actor();
        let Some(external) = self.external.as_mut().filter(|external| conn.0 >= external.next_conn)
        else {
            return;
        };
        if conn.is_accepted() {
            return;
        }
        external.next_conn = conn.0 + 1;
        if self.network.is_full(actor) {
            return self.push_outbox(ExternalOutput::Refused { conn });
        }
        let to = (Ipv4Addr::LOCALHOST, to.number());
        self.connect((actor, None), conn, to, Service::Client, trace);
        if let Some(host) = host {
            self.network.note_host((actor, conn), host);
        }
    }

    /// Returns the actor for external clients, creating it on first use.
    fn ensure_external_actor(&mut self) -> ActorId {
        if let Some(external) = self.external {
            return external.actor;
        }
        let actor = self.add_user(Party::OUTSIDE, UserKind::Outside);
        self.network.paths_mut().set_zero_delay(actor);
        self.external = Some(ExternalActor { actor, next_conn: 0 });
        actor
    }

    /// Resolves one end of a path to its actor, or returns a hint.
    pub(super) fn party(&mut self, party: Party) -> Result<ActorId, String> {
        match party {
            Party::Node(port) => self.require_node(port),
            Party::Outside => Ok(self.ensure_external_actor()),
        }
    }

    /// Delivers a network input to the outbox and records any redirects in it.
    pub(super) fn deliver_external(
        &mut self,
        to: ActorId,
        waiting: PendingInput,
        trace: &mut Trace,
    ) {
        let PendingInput { input, peer, cause } = waiting;
        let kind = arrival(&input, peer, trace);
        let output = match client_input(input) {
            Some(ClientInput::LinkUp { conn }) => ExternalOutput::Up { conn },
            Some(ClientInput::LinkRefused { conn }) => ExternalOutput::Refused { conn },
            Some(ClientInput::LinkClosed { conn }) => ExternalOutput::Closed { conn },
            Some(ClientInput::Received { conn, bytes }) => ExternalOutput::Received { conn, bytes },
            Some(ClientInput::Ask(_) | ClientInput::Wake) | None => return,
        };
        let id = self.next_id(to);
        let redirects = match &output {
            ExternalOutput::Received { bytes, .. } => redirects(bytes, self.endpoint(peer)),
            ExternalOutput::Up { .. }
            | ExternalOutput::Refused { .. }
            | ExternalOutput::Closed { .. } => Vec::new(),
        };
        if let Some(kind) = kind {
            let changed = !redirects.is_empty();
            trace.push(Event { id, at: self.now(), cause, changed, kind });
        }
        for ParsedRedirect { kind, slot, to: node, host } in redirects {
            let timing = Timing::InTime;
            let note = ClientNote::Redirected { kind, slot, to: node, host, timing };
            self.record_client_note((to, Some(id)), note, trace);
        }
        self.push_outbox(output);
    }

    fn push_outbox(&mut self, output: ExternalOutput) {
        if let Outbox::Open(outbox) = &mut self.outbox {
            outbox.push(output);
        }
    }

    /// Returns the address at which a node accepts clients.
    fn endpoint(&self, node: Option<ActorId>) -> SocketAddrV4 {
        let addr = node.and_then(|node| self.network.paths().host(node).addr);
        let (ip, port) = addr.map_or((Ipv4Addr::LOCALHOST, 0), |addr| (addr.ip, addr.port));
        SocketAddrV4::new(ip, port)
    }
}

/// Extracts the redirects from bytes sent by `node`.
fn redirects(bytes: &Bytes, node: SocketAddrV4) -> Vec<ParsedRedirect> {
    let looked_at = &bytes[..bytes.len().min(REDIRECT_SCAN_MAX)];
    if !looked_at.contains(&b'-') {
        return Vec::new();
    }
    let line = |line: &[u8]| {
        let error = line.strip_prefix(b"-")?.strip_suffix(b"\r")?;
        let is_one = error.starts_with(b"MOVED ") || error.starts_with(b"ASK ");
        is_one.then(|| String::from_utf8_lossy(error).into_owned())
    };
    let errors = looked_at.split(|&byte| byte == b'\n').filter_map(line);
    errors
        .filter_map(|text| parse_redirect(&Reply::error(&text), node, &Hosts::default()))
        .collect()
}
