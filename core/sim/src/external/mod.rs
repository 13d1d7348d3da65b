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
use crate::actor::{Waiting, Who, client_input};
use crate::client::{ClientInput, ClientNote, SentOn, Timing, redirect};
use crate::event::Event;
use crate::step::{Party, Port};
use crate::trace::Trace;
use crate::world::effects::arrival;

/// The number of bytes of each received chunk that are scanned for redirects.
const LOOKED_AT_MAX: usize = 16 << 10;

/// An action of an external client. The caller assigns connection IDs, increasing from 0, and never
/// reuses one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outside {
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
pub enum News {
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
pub(super) struct Door {
    pub(super) actor: ActorId,
    /// The lowest connection ID not yet used.
    next: u32,
}

/// The pending output for external clients. It collects only once opened; a clone is closed.
#[derive(Debug, Default)]
pub(super) enum Outbox {
    #[default]
    Closed,
    Open(Vec<News>),
}

impl Clone for Outbox {
    fn clone(&self) -> Outbox {
        Outbox::Closed
    }
}

impl World {
    /// Returns the actor that represents all external clients; `None` until it is first needed.
    pub fn outside(&self) -> Option<ActorId> {
        self.door.map(|door| door.actor)
    }

    /// The number of external connections that are open or connecting.
    pub fn outside_connections(&self) -> usize {
        self.outside().map_or(0, |actor| self.network.held(actor))
    }

    /// Starts collecting the output for external clients.
    pub(super) fn open_outbox(&mut self) {
        if let Outbox::Closed = self.outbox {
            self.outbox = Outbox::Open(Vec::new());
        }
    }

    /// Moves the collected output for external clients to the end of `news`.
    pub(super) fn take_news(&mut self, news: &mut Vec<News>) {
        if let Outbox::Open(gathered) = &mut self.outbox {
            news.append(gathered);
        }
    }

    /// Applies an external client's action, then dispatches everything due at the current time.
    pub(super) fn do_outside(&mut self, what: &Outside, trace: &mut Trace) {
        match what {
            Outside::Open { conn, to, host } => self.open_outside(*conn, (*to, *host), trace),
            Outside::Send { conn, bytes } => {
                if let Some(actor) = self.outside() {
                    self.send((actor, None), *conn, Packet::Client(bytes.clone()), trace);
                }
            }
            Outside::Close { conn } => {
                if let Some(actor) = self.outside() {
                    self.close((actor, None), *conn, trace);
                }
            }
        }
        self.drain_network(trace);
        self.run_until(self.now(), trace);
    }

    /// Opens an external connection. Ignores an ID that is not new, and refuses if the connection
    /// table is full.
    fn open_outside(
        &mut self,
        conn: ConnId,
        (to, host): (Port, Option<IpAddr>),
        trace: &mut Trace,
    ) {
        let actor = self.make_door();
        let Some(door) = self.door.as_mut().filter(|door| conn.0 >= door.next) else { return };
        if conn.is_accepted() {
            return;
        }
        door.next = conn.0 + 1;
        if self.network.is_full(actor) {
            return self.tell_outside(News::Refused { conn });
        }
        let to = (Ipv4Addr::LOCALHOST, to.number());
        self.connect((actor, None), conn, to, Service::Client, trace);
        if let Some(host) = host {
            self.network.note_host((actor, conn), host);
        }
    }

    /// Returns the actor for external clients, creating it on first use.
    fn make_door(&mut self) -> ActorId {
        if let Some(door) = self.door {
            return door.actor;
        }
        let actor = self.add_user(Party::OUTSIDE, Who::Outside);
        self.network.paths_mut().bring_near(actor);
        self.door = Some(Door { actor, next: 0 });
        actor
    }

    /// Resolves one end of a path to its actor, or returns a hint.
    pub(super) fn party(&mut self, party: Party) -> Result<ActorId, String> {
        match party {
            Party::Node(port) => self.there(port),
            Party::Outside => Ok(self.make_door()),
        }
    }

    /// Delivers a network input to the outbox and records any redirects in it.
    pub(super) fn deliver_outside(&mut self, to: ActorId, waiting: Waiting, trace: &mut Trace) {
        let Waiting { input, peer, cause } = waiting;
        let kind = arrival(&input, peer, trace);
        let news = match client_input(input) {
            Some(ClientInput::LinkUp { conn }) => News::Up { conn },
            Some(ClientInput::LinkRefused { conn }) => News::Refused { conn },
            Some(ClientInput::LinkClosed { conn }) => News::Closed { conn },
            Some(ClientInput::Received { conn, bytes }) => News::Received { conn, bytes },
            Some(ClientInput::Ask(_) | ClientInput::Wake) | None => return,
        };
        let id = self.next_id(to);
        let redirects = match &news {
            News::Received { bytes, .. } => redirects(bytes, self.endpoint(peer)),
            News::Up { .. } | News::Refused { .. } | News::Closed { .. } => Vec::new(),
        };
        if let Some(kind) = kind {
            let changed = !redirects.is_empty();
            trace.push(Event { id, at: self.now(), cause, changed, kind });
        }
        for SentOn { kind, slot, to: node, host } in redirects {
            let timing = Timing::InTime;
            let note = ClientNote::Redirected { kind, slot, to: node, host, timing };
            self.note_of_user((to, Some(id)), note, trace);
        }
        self.tell_outside(news);
    }

    fn tell_outside(&mut self, news: News) {
        if let Outbox::Open(gathered) = &mut self.outbox {
            gathered.push(news);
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
fn redirects(bytes: &Bytes, node: SocketAddrV4) -> Vec<SentOn> {
    let looked_at = &bytes[..bytes.len().min(LOOKED_AT_MAX)];
    if !looked_at.contains(&b'-') {
        return Vec::new();
    }
    let line = |line: &[u8]| {
        let error = line.strip_prefix(b"-")?.strip_suffix(b"\r")?;
        let is_one = error.starts_with(b"MOVED ") || error.starts_with(b"ASK ");
        is_one.then(|| String::from_utf8_lossy(error).into_owned())
    };
    let errors = looked_at.split(|&byte| byte == b'\n').filter_map(line);
    errors.filter_map(|text| redirect(&Reply::error(&text), node)).collect()
}
