//! The shop's connection pool. It grows on demand, so no customer waits behind another.

use hashslot_base::ConnId;

use crate::client::links::Links;
use crate::client::{ClientEffect, Endpoint};

const IDLE_PER_NODE_MAX: usize = 8;

#[derive(Clone, Debug, Default)]
pub(super) struct Pool {
    pub links: Links,
    idle: Vec<(Endpoint, ConnId)>,
}

impl Pool {
    /// Returns a connection to `node`, and whether it is established already.
    pub fn acquire(&mut self, node: Endpoint, out: &mut Vec<ClientEffect>) -> (ConnId, bool) {
        match self.idle.iter().rposition(|&(to, _)| to == node) {
            Some(index) => (self.idle.remove(index).1, true),
            None => (self.links.connect(node, out), false),
        }
    }

    pub fn release(&mut self, node: Endpoint, conn: ConnId, out: &mut Vec<ClientEffect>) {
        match self.idle.iter().filter(|&&(to, _)| to == node).count() < IDLE_PER_NODE_MAX {
            true => self.idle.push((node, conn)),
            false => self.close(conn, out),
        }
    }

    /// Closes a connection that is not idle.
    pub fn close(&mut self, conn: ConnId, out: &mut Vec<ClientEffect>) {
        out.extend(self.links.remove(conn).map(|_| ClientEffect::Close { conn }));
    }

    /// Closes the idle connections to a node that has failed.
    pub fn evict(&mut self, node: Endpoint, out: &mut Vec<ClientEffect>) {
        for (_, conn) in Vec::from_iter(self.idle.extract_if(.., |&mut (to, _)| to == node)) {
            self.close(conn, out);
        }
    }

    /// Removes a connection that the other side has ended.
    pub fn forget(&mut self, conn: ConnId) {
        self.links.remove(conn);
        self.idle.retain(|&(_, known)| known != conn);
    }
}
