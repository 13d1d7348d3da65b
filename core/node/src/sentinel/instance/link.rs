//! A Sentinel's client connection to an instance.
//!
//! Commands queued before the connection is established are sent once it is. Replies arrive in
//! command order, so the link keeps a queue of the expected reply kinds.

use std::collections::VecDeque;

use bytes::{Bytes, BytesMut};
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Reply, decode_reply, encode_call};

use crate::io::{Effect, Packet, Service};
use crate::server::Server;

/// The kind of a pending command, which selects the handler of its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    Ping,
    Info,
    Hello,
    Opinion,
    /// The reply is ignored.
    Order,
}

#[derive(Clone, Debug)]
pub(super) struct Link {
    conn: ConnId,
    opened_ms: u64,
    is_up: bool,
    unsent: BytesMut,
    unread: BytesMut,
    pending: VecDeque<Purpose>,
}

impl Link {
    pub fn open(to: Addr, server: &mut Server) -> Link {
        let conn = server.next_conn();
        let Addr { ip: to, port, .. } = to;
        server.out().push(Effect::Connect { conn, to, port, service: Service::Client });
        let (unsent, unread, pending) = Default::default();
        Link { conn, opened_ms: server.now_ms(), is_up: false, unsent, unread, pending }
    }

    pub fn close(self, server: &mut Server) {
        server.out().push(Effect::Close { conn: self.conn });
    }

    pub fn conn(&self) -> ConnId {
        self.conn
    }

    pub fn opened_ms(&self) -> u64 {
        self.opened_ms
    }

    /// The number of commands that await a reply.
    pub fn pending(&self) -> usize {
        self.pending.len()
    }

    /// Queues a command for the next [`Link::flush`].
    pub fn call(&mut self, purpose: Purpose, words: &[&str]) {
        let args: Vec<Bytes> = words.iter().map(|&word| word.to_owned().into()).collect();
        self.unsent.extend_from_slice(&encode_call(&args));
        self.pending.push_back(purpose);
    }

    pub fn flush(&mut self, server: &mut Server) {
        if self.is_up && !self.unsent.is_empty() {
            server.out().send(self.conn, Packet::Client(std::mem::take(&mut self.unsent).freeze()));
        }
    }

    pub fn on_up(&mut self, server: &mut Server) {
        self.is_up = true;
        self.flush(server);
    }

    /// Buffers `bytes` and returns the complete replies, each with its command's kind; `None` for a
    /// Pub/Sub message.
    pub fn read(&mut self, bytes: &[u8]) -> Vec<(Option<Purpose>, Reply)> {
        self.unread.extend_from_slice(bytes);
        let replies = std::iter::from_fn(|| decode_reply(&mut self.unread).ok()?);
        replies.map(|reply| (self.pending.pop_front(), reply)).collect()
    }
}
