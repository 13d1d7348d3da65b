//! A Sentinel's client connection to an instance.
//!
//! Commands queued before the connection is established are sent once it is. Replies arrive in
//! command order, so the link keeps a queue of the expected reply kinds.

use std::collections::VecDeque;

use bytes::{Bytes, BytesMut};
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Reply, decode_reply, encode_command};

use crate::io::{Effect, Packet, Service};
use crate::sentinel::settings::Renames;
use crate::server::Server;

/// The kind of a pending command, which selects the handler of its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ReplyKind {
    Ping,
    Info,
    Hello,
    MasterDown,
    /// An error reply closes the connection.
    Subscribe,
    /// The reply is ignored.
    Discard,
}

#[derive(Clone, Debug)]
pub(super) struct Link {
    conn: ConnId,
    opened_ms: u64,
    is_up: bool,
    write_buf: BytesMut,
    read_buf: BytesMut,
    pending: VecDeque<ReplyKind>,
    pub renames: Renames,
}

impl Link {
    pub fn open(to: Addr, renames: Renames, server: &mut Server) -> Link {
        let conn = server.next_conn_id();
        let Addr { ip: to, port, .. } = to;
        server.out().push(Effect::Connect { conn, to, port, service: Service::Client });
        let (write_buf, read_buf, pending) = Default::default();
        let opened_ms = server.now_ms();
        Link { conn, opened_ms, is_up: false, write_buf, read_buf, pending, renames }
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

    /// Queues a command for the next [`Link::flush`], under its name from `rename-command`.
    pub fn queue(&mut self, kind: ReplyKind, command: &[&str]) {
        let words =
            [self.renames.name_of(command[0])].into_iter().chain(command[1..].iter().copied());
        let args: Vec<Bytes> = words.map(|word| word.to_owned().into()).collect();
        self.write_buf.extend_from_slice(&encode_command(&args));
        self.pending.push_back(kind);
    }

    pub fn flush(&mut self, server: &mut Server) {
        if self.is_up && !self.write_buf.is_empty() {
            server
                .out()
                .send(self.conn, Packet::Client(std::mem::take(&mut self.write_buf).freeze()));
        }
    }

    pub fn on_up(&mut self, server: &mut Server) {
        self.is_up = true;
        self.flush(server);
    }

    /// Buffers `bytes` and returns the complete replies, each with its command's kind; `None` for a
    /// Pub/Sub message.
    pub fn read(&mut self, bytes: &[u8]) -> Vec<(Option<ReplyKind>, Reply)> {
        self.read_buf.extend_from_slice(bytes);
        let replies = std::iter::from_fn(|| decode_reply(&mut self.read_buf).ok()?);
        replies.map(|reply| (self.pending.pop_front(), reply)).collect()
    }
}
