//! Client connections: reading input, executing commands and flushing replies.
//!
//! The rule (Redis 7.0, `networking.c: processInputBuffer, handleClientsWithPendingWrites,
//! freeClient`): a client's complete commands run in order until it blocks. A protocol error gets
//! an error reply and closes the connection. Replies are buffered and flushed before the event loop
//! sleeps, so pipelined commands are answered together. Messages that a command produces for other
//! clients are flushed at the same instant. A closed client is removed from every subsystem.
//!
//! How we differ: Redis buffers any amount of output for a normal client unless
//! `client-output-buffer-limit` is set. Here a client that requests a very large amount at once is
//! closed.

use std::net::{IpAddr, Ipv4Addr};

use bytes::{Bytes, BytesMut};
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Flags, Limits, Peer, Reply};

use super::client::{Call, Client, Mute, Serving};
use super::mode::Mode;
use super::process::stats::Stat;
use super::{Server, tracking};
use crate::io::{Effect, Packet};

/// The output buffer limit in bytes. A client that exceeds it before a flush gets no further
/// replies and is closed.
const OUTPUT_AT_ONCE_MAX: usize = 64 << 20;

/// The role of a connection, with its state.
#[derive(Clone, Debug)]
pub(super) enum Conn {
    /// A client, or a replica that has not started the replication handshake yet.
    FromClient(Box<Client>),
    /// The replication link to this server's master.
    ToMaster,
    /// The replication link from a replica, which connected as a client.
    FromReplica(Box<Client>),
    /// An outgoing MIGRATE connection to a target node.
    ToTarget,
    /// An outgoing connection to the target of an atomic slot migration, with its unparsed input.
    ToTaker(BytesMut),
}

/// The response of a command handler: a reply, none, or a deferred one.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Answer {
    One(Reply),
    /// No reply is left to send, now or later.
    Nothing,
    /// The client is blocked; the code that unblocks it sends the reply and calls `wake_client`.
    Later,
}

impl From<Reply> for Answer {
    fn from(reply: Reply) -> Answer {
        Answer::One(reply)
    }
}

/// The clients that have pending output or were unblocked during the current input.
#[derive(Clone, Debug, Default)]
pub(super) struct Outbox {
    /// The clients with pending output, in the order of their first reply.
    told: Vec<ConnId>,
    /// The clients to serve again, in the order in which they were unblocked.
    woken: Vec<ConnId>,
}

impl Outbox {
    /// Whether no client needs to be flushed or served again.
    pub(super) fn is_empty(&self) -> bool {
        self.told.is_empty() && self.woken.is_empty()
    }
}

impl Server {
    pub fn client(&self, conn: ConnId) -> Option<&Client> {
        match self.conns.get(conn) {
            Some(Conn::FromClient(client)) => Some(client),
            Some(_) | None => None,
        }
    }

    /// Returns the client state of a normal client or a replica.
    pub(super) fn client_or_replica(&self, conn: ConnId) -> Option<&Client> {
        match self.conns.get(conn) {
            Some(Conn::FromClient(client) | Conn::FromReplica(client)) => Some(client),
            Some(Conn::ToMaster | Conn::ToTarget | Conn::ToTaker(_)) | None => None,
        }
    }

    pub(super) fn client_mut(&mut self, conn: ConnId) -> Option<&mut Client> {
        match self.conns.get_mut(conn) {
            Some(Conn::FromClient(client)) => Some(client),
            Some(_) | None => None,
        }
    }

    /// Returns the address and name of a command's sender: a client or the master.
    pub(super) fn caller(&self, conn: ConnId) -> Option<(String, Bytes)> {
        match self.conns.get(conn)? {
            Conn::FromClient(client) => Some((client.addr(), client.name.clone())),
            Conn::ToMaster => {
                let Addr { ip, port, .. } = self.replication.source.as_ref()?.addr;
                Some((format!("{ip}:{port}"), Bytes::new()))
            }
            Conn::FromReplica(_) | Conn::ToTarget | Conn::ToTaker(_) => None,
        }
    }

    /// Accepts a client, or rejects it if `maxclients` is reached. The cluster bus `links` count
    /// too (`networking.c: acceptCommonHandler`).
    pub(super) fn accept_client(
        &mut self,
        links: u64,
        conn: ConnId,
        (from, host): (Ipv4Addr, Option<IpAddr>),
    ) {
        let served = self
            .conns
            .iter()
            .filter(|(_, conn)| !matches!(conn, Conn::ToTarget | Conn::ToTaker(_)));
        if served.count() as u64 + links >= self.config.clients_max {
            self.stats.count(Stat::Rejected);
            let error = b"-ERR max number of clients + cluster connections reached\r\n";
            self.out.send(conn, Packet::Client(Bytes::from_static(error)));
            self.out.push(Effect::Close { conn });
            return;
        }
        self.stats.count(Stat::Connections);
        let (id, login) = (self.number_client(), self.acl.newcomer());
        let client = Client::new(id, (from, host), login, self.now.seconds());
        self.conns.insert(conn, Conn::FromClient(Box::new(client)));
    }

    /// Allocates a client ID that is unique within this process.
    pub(super) fn number_client(&mut self) -> u64 {
        self.clients_numbered += 1;
        self.clients_numbered
    }

    /// Handles input from a client: executes all complete commands in order, then enforces the
    /// query buffer limit.
    pub(super) fn on_client_bytes(&mut self, mode: &mut dyn Mode, conn: ConnId, bytes: &Bytes) {
        let now_s = self.now.seconds();
        let Some(client) = self.client_mut(conn) else { return };
        client.take_in(bytes, now_s);
        self.stats.count(Stat::Reads);
        self.stats.add(Stat::BytesIn, bytes.len() as u64);
        self.serve_client(mode, conn);
        let most = self.config.query_buffer_max;
        let Some(client) = self.client_mut(conn) else { return };
        client.give_memory_back();
        if client.kept() > most {
            self.close_client(conn);
        }
    }

    /// Returns the number of unparsed bytes in a client's query buffer.
    pub fn unused_input(&self, conn: ConnId) -> usize {
        self.client(conn).map_or(0, Client::unread)
    }

    /// Returns the protocol limits for a client, which are stricter before authentication.
    fn limits_of(&self, client: &Client) -> Limits {
        let peer = if self.must_log_in(client) { Peer::Unknown } else { Peer::Known };
        Limits { arg_bytes_max: self.config.sizes.string_bytes, peer }
    }

    /// Executes a client's buffered commands until none is complete or the client blocks
    /// (`processInputBuffer`).
    fn serve_client(&mut self, mode: &mut dyn Mode, conn: ConnId) {
        while let Some(limits) = self.client(conn).map(|client| self.limits_of(client))
            && let Some(client) = self.client_mut(conn)
        {
            match client.next_call(limits) {
                Ok(None) => return,
                Ok(Some(args)) if args.is_empty() => client.end_call(Flags::NONE),
                Ok(Some(args)) => self.process_call(mode, conn, args),
                Err(error) => {
                    let error = Reply::error(format!("ERR {error}"));
                    self.stats.refused(None, &error);
                    self.answer(conn, &error.into());
                    self.close_after_reply(conn);
                }
            }
        }
    }

    /// Buffers a message for a client in its protocol, regardless of CLIENT REPLY. It is flushed in
    /// `before_sleep`.
    pub fn send_to_client(&mut self, conn: ConnId, news: &Reply) {
        let dialect = self.profile().dialect;
        if !dialect.shortest_doubles {
            return self.tell_client(conn, |client| client.say(news));
        }
        let news = news.clone().spelled_in(dialect);
        self.tell_client(conn, |client| client.say(&news));
    }

    /// Buffers a reply for a client, unless CLIENT REPLY suppresses it.
    pub fn reply_to_client(&mut self, conn: ConnId, reply: &Reply) {
        if self.wants_replies(conn) {
            self.send_to_client(conn, reply);
        }
    }

    /// Starts an array reply whose `len` elements are added as separate replies.
    pub(super) fn open_reply(&mut self, conn: ConnId, len: usize) {
        if self.wants_replies(conn) {
            self.tell_client(conn, |client| client.say_head(len));
        }
    }

    /// Adds a RESP3 attribute for the next reply.
    pub(super) fn add_attribute(&mut self, conn: ConnId, name: &Reply, value: &Reply) {
        if self.wants_replies(conn) {
            self.tell_client(conn, |client| client.say_attribute(name, value));
        }
    }

    fn tell_client(&mut self, conn: ConnId, say: impl FnOnce(&mut Client)) {
        let Some(client) = self.client_mut(conn) else { return };
        if client.output_len() > OUTPUT_AT_ONCE_MAX {
            client.serving = Serving::Closes;
        }
        if client.serving == Serving::Closes {
            return;
        }
        let is_first = !client.has_output();
        say(client);
        if is_first {
            self.outbox.told.push(conn);
        }
    }

    fn wants_replies(&self, conn: ConnId) -> bool {
        self.client(conn).is_some_and(|client| matches!(client.mute, Mute::Never | Mute::Next))
    }

    /// Applies a handler's response: sends the reply or blocks the client.
    pub(super) fn answer(&mut self, conn: ConnId, answer: &Answer) {
        match answer {
            Answer::One(reply) => self.reply_to_client(conn, reply),
            Answer::Nothing => {}
            Answer::Later => self.hold_client(conn, Serving::Blocked),
        }
    }

    /// Closes a connection once its pending output is flushed.
    pub(super) fn close_after_reply(&mut self, conn: ConnId) {
        self.hold_client(conn, Serving::Closes);
        self.outbox.told.push(conn);
    }

    pub(super) fn hold_client(&mut self, conn: ConnId, how: Serving) {
        if let Some(client) = self.client_mut(conn)
            && client.serving != Serving::Closes
        {
            client.serving = how;
        }
    }

    /// Postpones a command until the client pause ends.
    pub(super) fn postpone_client(&mut self, conn: ConnId, call: Call) {
        self.hold_client(conn, Serving::Postponed(call));
        self.pauses.postpone(conn);
    }

    /// Queues a blocked client to be served again in `before_sleep`. The caller has already sent
    /// its reply.
    pub(super) fn wake_client(&mut self, conn: ConnId) {
        self.outbox.woken.push(conn);
    }

    /// Executes the buffered commands of unblocked clients, a postponed command first
    /// (`blocked.c: processUnblockedClients`).
    pub(super) fn serve_woken_clients(&mut self, mode: &mut dyn Mode) {
        if self.outbox.woken.is_empty() {
            return;
        }
        for conn in std::mem::take(&mut self.outbox.woken) {
            let Some(client) = self.client_mut(conn) else { continue };
            match std::mem::replace(&mut client.serving, Serving::Reads) {
                Serving::Postponed(call) => self.process_call(mode, conn, call),
                Serving::Closes => self.hold_client(conn, Serving::Closes),
                Serving::Blocked | Serving::Reads => {}
            }
            self.serve_client(mode, conn);
        }
    }

    /// Flushes pending output, and closes the clients marked for closing.
    pub(super) fn flush_clients(&mut self) {
        if self.outbox.told.is_empty() {
            return;
        }
        let now_s = self.now.seconds();
        for conn in std::mem::take(&mut self.outbox.told) {
            let Some(client) = self.client_mut(conn) else { continue };
            let bytes = client.take_output();
            let closes = client.serving == Serving::Closes;
            if !bytes.is_empty() {
                client.spoke_s = now_s;
                client.said.raise(bytes.len(), now_s, 5);
                self.stats.count(Stat::Writes);
                self.stats.add(Stat::BytesOut, bytes.len() as u64);
                self.out.send(conn, Packet::Client(bytes));
            }
            if closes {
                self.close_client(conn);
            }
        }
    }

    /// Closes clients that have been idle for longer than `timeout`, except blocked clients,
    /// subscribers, monitors and replicas. Runs once a second
    /// (`timeout.c: clientsCronHandleTimeout`).
    pub(super) fn close_idle_clients(&mut self) {
        let longest_s = self.config.client_timeout_s;
        if longest_s == 0 {
            return;
        }
        let now_s = self.now.seconds();
        let is_idle = |(conn, client): &(ConnId, &Client)| {
            now_s.saturating_sub(client.spoke_s) > longest_s
                && client.serving == Serving::Reads
                && !self.pubsub.listens(*conn)
                && !self.monitors.contains(conn)
                && !self.replication.has_replica(*conn)
        };
        let idle: Vec<ConnId> = self.clients().filter(is_idle).map(|(conn, _)| conn).collect();
        idle.into_iter().for_each(|conn| self.close_client(conn));
    }

    /// Closes a client's connection immediately, discarding pending output.
    pub(super) fn close_client(&mut self, conn: ConnId) {
        self.on_replica_closed(conn);
        self.forget_client(conn);
        self.out.push(Effect::Close { conn });
    }

    /// Resets all state of a client except its connection and ID
    /// (`networking.c: clearClientConnectionState`).
    pub(super) fn renew_client(&mut self, conn: ConnId) {
        tracking::forget_client(self, conn);
        self.discard_transaction(conn);
        self.pubsub.forget(conn);
        self.monitors.retain(|&monitor| monitor != conn);
        tracking::forget_client(self, conn);
        let login = self.acl.newcomer();
        if let Some(client) = self.client_mut(conn) {
            client.renew(login);
        }
    }

    /// Removes a client from all subsystems, because it disconnected or became a replica.
    pub(super) fn forget_client(&mut self, conn: ConnId) {
        self.pauses.forget(conn);
        self.watches.forget(conn);
        self.pubsub.forget(conn);
        self.blocked.forget(conn);
        self.monitors.retain(|&monitor| monitor != conn);
        tracking::forget_client(self, conn);
        self.conns.remove(conn);
    }
}
