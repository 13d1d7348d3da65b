//! Client connections: bytes in, calls run, replies out.
//!
//! The rule (Redis 7.0, `networking.c: processInputBuffer, handleClientsWithPendingWrites,
//! freeClient`): the whole calls of a client are run in order, as long as it is served; a mistake
//! in the protocol is answered, and ends the connection. Replies gather, and leave before the
//! server sleeps, so that several calls sent at once are answered at once. Who is told something by
//! the call of another one hears it in the same moment. A closed client is forgotten by everybody
//! who knew it.
//!
//! How we differ: Redis keeps as many replies for a normal client as it asks for, unless
//! `client-output-buffer-limit` is set. Here a client that asks for very much at once is closed.

use std::net::{IpAddr, Ipv4Addr};

use bytes::{Bytes, BytesMut};

use super::Server;
use super::client::{Call, Client, Mute, Serving};
use super::mode::Mode;
use super::process::stats::Stat;
use super::tracking;
use crate::data::{Flags, Limits, Peer, Reply};
use crate::port::{Effect, Packet};
use crate::words::{Addr, ConnId};

/// With more than this, in bytes, a client gets no further reply in the same moment: it is closed.
const OUTPUT_AT_ONCE_MAX: usize = 64 << 20;

/// What a connection is for.
#[derive(Clone, Debug)]
pub(super) enum Conn {
    /// A client, or a replica that has not asked for the stream yet.
    FromClient(Box<Client>),
    /// The replication link to this server's master.
    ToMaster,
    /// The replication link of a replica, which came as a client.
    FromReplica(Box<Client>),
    /// This server as a client of the one to which its keys migrate.
    ToTarget,
    /// The same with whole slots, and what came that is no whole reply yet.
    ToTaker(BytesMut),
}

/// What a row's function answers to its client.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Answer {
    One(Reply),
    /// Nothing, now or later.
    Nothing,
    /// The client is blocked, and whoever wakes it answers ([`Node::wake_client`]).
    Later,
}

impl From<Reply> for Answer {
    fn from(reply: Reply) -> Answer {
        Answer::One(reply)
    }
}

/// The clients to whom something was said or who were woken during this input.
#[derive(Clone, Debug, Default)]
pub(super) struct Outbox {
    /// Who has replies that wait to leave, in the order in which the first was given.
    told: Vec<ConnId>,
    /// Who is served again, in the order in which they were woken.
    woken: Vec<ConnId>,
}

impl Outbox {
    /// Whether nobody is to be answered or served again.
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

    /// A client, or a replica, which came as one.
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

    /// The address and the name of who made a call: a client, or the master, in its stream.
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

    /// Lets a client in, unless there are too many; links with other nodes count as well
    /// (`networking.c: acceptCommonHandler`).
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

    /// A number that no client of this process ever had.
    pub(super) fn number_client(&mut self) -> u64 {
        self.clients_numbered += 1;
        self.clients_numbered
    }

    /// Bytes of a client: every whole call in them is run, in order.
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

    /// How much a client has sent that is no whole call yet, in bytes.
    pub fn unused_input(&self, conn: ConnId) -> usize {
        self.client(conn).map_or(0, Client::unread)
    }

    /// How much a client may send in one call.
    fn limits_of(&self, client: &Client) -> Limits {
        let peer = if self.must_log_in(client) { Peer::Unknown } else { Peer::Known };
        Limits { arg_bytes_max: self.config.sizes.string_bytes, peer }
    }

    /// Runs a client's calls as long as there are whole ones and it is served.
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

    /// Brings news to a client, in its protocol, whether or not it wants replies. It leaves before
    /// the node sleeps.
    pub fn send_to_client(&mut self, conn: ConnId, news: &Reply) {
        let dialect = self.profile().dialect;
        if !dialect.shortest_doubles {
            return self.tell_client(conn, |client| client.say(news));
        }
        let news = news.clone().spelled_in(dialect);
        self.tell_client(conn, |client| client.say(&news));
    }

    /// Replies to a client's call, unless it wants no replies.
    pub fn reply_to_client(&mut self, conn: ConnId, reply: &Reply) {
        if self.wants_replies(conn) {
            self.send_to_client(conn, reply);
        }
    }

    /// Opens a reply that is a list; its parts are given as replies of their own.
    pub(super) fn open_reply(&mut self, conn: ConnId, len: usize) {
        if self.wants_replies(conn) {
            self.tell_client(conn, |client| client.say_head(len));
        }
    }

    /// Says something about the reply that follows.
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

    /// Gives a client what a row answered.
    pub(super) fn answer(&mut self, conn: ConnId, answer: &Answer) {
        match answer {
            Answer::One(reply) => self.reply_to_client(conn, reply),
            Answer::Nothing => {}
            Answer::Later => self.hold_client(conn, Serving::Blocked),
        }
    }

    /// Ends a connection as soon as what was said to the client has left.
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

    /// Puts a call off until the clients' pause is over.
    pub(super) fn postpone_client(&mut self, conn: ConnId, call: Call) {
        self.hold_client(conn, Serving::Postponed(call));
        self.pauses.postpone(conn);
    }

    /// Serves a blocked client again before the node sleeps; whoever calls this has answered it.
    pub(super) fn wake_client(&mut self, conn: ConnId) {
        self.outbox.woken.push(conn);
    }

    /// Runs what woken clients have sent meanwhile, a postponed call first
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

    /// Sends what was said to clients, and closes those that are to be closed.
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

    /// Once a second: ends connections on which nothing was said for longer than `timeout`, but for
    /// those that wait for something (`timeout.c: clientsCronHandleTimeout`).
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

    /// Ends a client's connection at once.
    pub(super) fn close_client(&mut self, conn: ConnId) {
        self.on_replica_closed(conn);
        self.forget_client(conn);
        self.out.push(Effect::Close { conn });
    }

    /// A client keeps its connection and its number, and nothing else (`networking.c:
    /// clearClientConnectionState`).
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

    /// Every concern that knows of a client forgets it: its connection is gone, or it turned out
    /// to be a replica.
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
