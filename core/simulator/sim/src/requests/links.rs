//! The table of the clients' connections, which either end can look up.

use std::collections::{BTreeMap, VecDeque};

use hashslot_base::{ActorId, ConnId, Time};

use super::ClientId;
use super::link::Link;
use crate::step::Port;

const ABANDONED_MAX: usize = 256;
const CLOSED_MAX: usize = 256;

/// An actor and its ID for a connection.
type End = (ActorId, ConnId);

/// An open connection of a real client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Connection {
    /// Its ID.
    pub conn: ConnId,
    /// Its client; [`ClientId::OTHERS`] while it has neither a name nor a request.
    pub client: ClientId,
    /// The node at its other end.
    pub node: Port,
    /// The time since which it waits for the reply to a command that does not block.
    pub waiting_since: Option<Time>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Links {
    list: Vec<Link>,
    /// The index in `list` for both ends of each link, but not for a client's end that is closed.
    index: BTreeMap<u64, usize>,
    /// The index of the last lookup: a command and its reply use the same link.
    cursor: Option<usize>,
    /// The nodes' ends of the links that were closed with commands unread, oldest first.
    abandoned: VecDeque<End>,
    /// The last closed connections of real clients.
    closed: VecDeque<(ConnId, ClientId)>,
    external: Option<ActorId>,
}

#[inline(always)]
fn key((actor, conn): End) -> u64 {
    u64::from(actor.0) << 32 | u64::from(conn.0)
}

fn far_end(link: &Link) -> Option<End> {
    Some((link.node, link.accepted?))
}

impl Links {
    pub fn open(&mut self, link: Link) {
        if link.is_real {
            self.external = Some(link.near.0);
        }
        self.remove(link.near);
        self.index.insert(key(link.near), self.list.len());
        self.list.push(link);
    }

    pub fn accept(&mut self, near: End, conn: ConnId) {
        if let Some(&index) = self.index.get(&key(near)) {
            self.list[index].accepted = Some(conn);
            self.index.insert(key((self.list[index].node, conn)), index);
        }
    }

    pub fn get_mut(&mut self, end: End) -> Option<&mut Link> {
        let is_current = self.cursor.is_some_and(|index| {
            let link = &self.list[index];
            matches!(link.accepted, Some(conn) if key((link.node, conn)) == key(end))
                || !link.is_closed && key(link.near) == key(end)
        });
        if !is_current {
            self.cursor = self.index.get(&key(end)).copied();
        }
        Some(&mut self.list[self.cursor?])
    }

    /// Drops the client's end. The node's end stays if it `may_be_read` later.
    pub fn close(&mut self, near: End, may_be_read: bool) {
        let Some(link) = self.get_mut(near) else { return };
        let far = far_end(link).filter(|_| may_be_read);
        if let Some(sender) = link.sender.filter(|_| link.is_real) {
            if self.closed.len() == CLOSED_MAX {
                self.closed.pop_front();
            }
            self.closed.push_back((near.1, sender.client));
        }
        let Some(far) = far else { return self.remove(near) };
        self.index.remove(&key(near));
        self.abandoned.push_back(far);
        if self.abandoned.len() > ABANDONED_MAX
            && let Some(oldest) = self.abandoned.pop_front()
        {
            self.remove(oldest);
        }
    }

    fn remove(&mut self, end: End) {
        let Some(&index) = self.index.get(&key(end)) else { return };
        let removed = self.list.swap_remove(index);
        for end in [removed.near].into_iter().chain(far_end(&removed)) {
            if self.index.get(&key(end)) == Some(&index) {
                self.index.remove(&key(end));
            }
        }
        if let Some(moved) = self.list.get(index) {
            let near = (!moved.is_closed).then_some(moved.near);
            self.index.extend(near.into_iter().chain(far_end(moved)).map(|end| (key(end), index)));
        }
        self.cursor = None;
    }

    pub fn iter(&self) -> impl Iterator<Item = &Link> {
        self.list.iter()
    }

    /// The open connections of real clients, by ID.
    pub fn external(&self) -> impl Iterator<Item = Connection> {
        let ends = self.index.iter().filter(|&(&end, &index)| {
            self.list[index].is_real && end == key(self.list[index].near)
        });
        ends.map(|(_, &index)| {
            let Link { near: (_, conn), sender, port, waiting_since, .. } = self.list[index];
            let client = sender.map_or(ClientId::OTHERS, |sender| sender.client);
            Connection { conn, client, node: port, waiting_since }
        })
    }

    pub fn client_of(&self, conn: ConnId) -> Option<ClientId> {
        match self.index.get(&key((self.external?, conn))) {
            Some(&index) => self.list[index].sender.map(|sender| sender.client),
            None => self.closed.iter().find(|(known, _)| *known == conn).map(|(_, client)| *client),
        }
    }

    pub fn memory_bytes(&self) -> usize {
        self.iter().map(Link::memory_bytes).sum::<usize>()
            + self.index.len() * size_of::<(End, usize)>()
    }
}
