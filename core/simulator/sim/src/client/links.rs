//! A client's connections and their read buffers.

use bytes::{Bytes, BytesMut};
use hashslot_base::ConnId;
use hashslot_store::{Reply, decode_reply, encode_command};

use super::io::{ClientEffect, Endpoint};
use super::push::Subscriptions;

/// A connection opened by the client.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    pub conn: ConnId,
    pub to: Endpoint,
    pub state: LinkState,
    /// The subscription counts on this connection.
    pub(super) subscriptions: Subscriptions,
    /// Received bytes that do not yet form a complete reply.
    pub read_buf: BytesMut,
    /// Whether the current AUTH command was sent.
    has_sent_auth: bool,
    /// Whether READONLY was sent, and no READWRITE after it.
    is_read_only: bool,
    /// The number of replies to AUTH, ASKING, READONLY and READWRITE that are still to be dropped.
    setup_replies: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LinkState {
    Opening,
    Open,
}

/// A client's connections, in the order they were opened.
#[derive(Clone, Debug, Default)]
pub(crate) struct Links {
    list: Vec<Link>,
    opened: u32,
    /// The encoded AUTH command that precedes the first command on each connection.
    auth: Option<Bytes>,
}

impl Links {
    pub fn to(&self, node: Endpoint) -> Option<&Link> {
        self.list.iter().find(|link| link.to == node)
    }

    pub fn open(&mut self, to: Endpoint, out: &mut Vec<ClientEffect>) {
        self.connect(to, out);
    }

    /// Like [`Links::open`], for a caller that keeps several connections to one node.
    pub fn connect(&mut self, to: Endpoint, out: &mut Vec<ClientEffect>) -> ConnId {
        let conn = ConnId(self.opened);
        self.opened += 1;
        self.list.push(Link {
            conn,
            to,
            state: LinkState::Opening,
            subscriptions: Subscriptions::default(),
            read_buf: BytesMut::new(),
            has_sent_auth: false,
            is_read_only: false,
            setup_replies: 0,
        });
        out.push(ClientEffect::Connect { conn, to });
        conn
    }

    /// Sets the AUTH command, also for the connections that are open.
    pub fn set_auth(&mut self, auth: Option<Bytes>) {
        self.auth = auth;
        self.list.iter_mut().for_each(|link| link.has_sent_auth = false);
    }

    /// Sends AUTH on a connection, if that is due. Its reply is dropped.
    pub fn authenticate(&mut self, conn: ConnId, out: &mut Vec<ClientEffect>) {
        let Some(bytes) = self.auth.clone() else { return };
        if let Some(link) = self.by_conn(conn).filter(|link| !link.has_sent_auth) {
            link.has_sent_auth = true;
            link.setup_replies += 1;
            out.push(ClientEffect::Send { conn, bytes });
        }
    }

    /// Sends READONLY or READWRITE on a connection that is in the other mode. Its reply is dropped.
    pub fn set_read_only(&mut self, conn: ConnId, is_read_only: bool, out: &mut Vec<ClientEffect>) {
        if let Some(link) = self.by_conn(conn).filter(|link| link.is_read_only != is_read_only) {
            link.is_read_only = is_read_only;
            link.setup_replies += 1;
            let name = Bytes::from(if is_read_only { "READONLY" } else { "READWRITE" });
            out.push(ClientEffect::Send { conn, bytes: encode_command(&[name]) });
        }
    }

    /// Sends ASKING. Its reply is dropped.
    pub fn send_asking(&mut self, conn: ConnId, out: &mut Vec<ClientEffect>) {
        if let Some(link) = self.by_conn(conn) {
            link.setup_replies += 1;
            out.push(ClientEffect::Send { conn, bytes: encode_command(&[Bytes::from("ASKING")]) });
        }
    }

    /// Returns the connection with this ID.
    pub fn by_conn(&mut self, conn: ConnId) -> Option<&mut Link> {
        self.list.iter_mut().find(|link| link.conn == conn)
    }

    /// Removes a connection that is already closed.
    pub fn remove(&mut self, conn: ConnId) -> Option<Link> {
        let index = self.list.iter().position(|link| link.conn == conn)?;
        Some(self.list.remove(index))
    }

    /// Closes the connection to `node`, if there is one.
    pub fn close(&mut self, node: Endpoint, out: &mut Vec<ClientEffect>) {
        if let Some(index) = self.list.iter().position(|link| link.to == node) {
            out.push(ClientEffect::Close { conn: self.list.remove(index).conn });
        }
    }

    /// Closes all connections except the one to `node`.
    pub fn close_others(&mut self, node: Endpoint, out: &mut Vec<ClientEffect>) {
        self.list.retain(|link| {
            if link.to != node {
                out.push(ClientEffect::Close { conn: link.conn });
            }
            link.to == node
        });
    }

    pub fn close_all(&mut self, out: &mut Vec<ClientEffect>) {
        out.extend(self.list.drain(..).map(|link| ClientEffect::Close { conn: link.conn }));
    }

    /// Decodes the next complete reply on a connection. A protocol error, which no server produces,
    /// clears the buffer.
    pub fn next_reply(&mut self, conn: ConnId) -> Option<Reply> {
        let link = self.by_conn(conn)?;
        loop {
            let reply = decode_reply(&mut link.read_buf).unwrap_or_else(|_| {
                link.read_buf.clear();
                None
            })?;
            match link.setup_replies.checked_sub(1) {
                Some(left) => link.setup_replies = left,
                None => return Some(reply),
            }
        }
    }
}
