//! A node's side of work that takes time: its inputs during a load, its hardware, and its sockets.
//!
//! The rule (Redis 7.0, `cluster.c: clusterAcceptHandler`): while a node loads its data at startup,
//! it accepts clients but no bus connections. Those wait in the kernel with their messages, so its
//! peers get no pong. A replica that loads a snapshot still answers on the bus.

use bytes::Bytes;
use hashslot_base::{ConnId, SimDuration, Time};

use crate::server::SOCKET_BUFFER_BYTES;
use crate::standalone::Standalone;
use crate::{Effects, Hardware, Input, Node, Service, WorkStatus};

impl Node {
    /// The node's disk and links.
    pub fn hardware(&self) -> &Hardware {
        self.server.hardware()
    }

    /// Replaces the node's disk and links. Work in progress keeps its duration.
    pub fn set_hardware(&mut self, hardware: Hardware) {
        self.server.set_hardware(hardware);
    }

    /// Declares the size of `key`'s value or, with `None`, of the data beside the stored keys.
    pub fn declare(&mut self, key: Option<&Bytes>, bytes: u64) {
        self.server.declare(key, bytes);
    }

    /// What the node is working on at the time `now` of its clock.
    pub fn work_status(&self, now: Time) -> WorkStatus {
        self.server.work_status(now)
    }

    /// An estimate of the time that a full resync of this node's data takes.
    pub fn resync_span(&self) -> SimDuration {
        self.server.resync_span()
    }

    /// The connections on which unread output could reach a limit. Usually there are none.
    pub fn limited_conns(&self) -> Vec<ConnId> {
        let mut conns: Vec<ConnId> = self.server.lagging_replica_links().collect();
        if let (Some(cluster), Some(_)) = (&self.cluster, self.server.bus_buffer_limit()) {
            conns.extend(cluster.outbound_links());
        }
        conns
    }

    /// Tells the node that `bytes` of its output on `conn` have not been read by the peer.
    pub fn on_unread(&mut self, now: Time, (conn, bytes): (ConnId, u64), out: &mut Effects) {
        let bytes = bytes.saturating_sub(SOCKET_BUFFER_BYTES);
        self.with_effects(now, out, |Node { server, cluster, .. }| {
            server.set_unread_bytes(conn, bytes);
            if let Some(cluster) = cluster {
                cluster.limit_send_buffer(conn, bytes, server);
            }
        });
    }

    /// Handles the inputs that a load changes. Returns any other input.
    pub(crate) fn dispatch_while_loading(&mut self, input: Input) -> Option<Input> {
        let is_waiting = |conn| self.unaccepted.iter().any(|it| it.conn() == conn);
        let is_unaccepted = self.server.is_starting()
            && (matches!(input, Input::Accepted { service: Service::Bus, .. })
                || is_waiting(input.conn()));
        match input {
            Input::Tick => self.continue_loading(),
            _ if is_unaccepted => self.unaccepted.push(input),
            _ => return Some(input),
        }
        None
    }

    fn continue_loading(&mut self) {
        match &mut self.cluster {
            Some(cluster) => self.server.continue_loading(cluster),
            None => {
                let mut mode = Standalone::of(&self.server);
                self.server.continue_loading(&mut mode);
            }
        }
        if !self.server.is_loading() {
            self.dispatch(Input::Tick);
            std::mem::take(&mut self.unaccepted).into_iter().for_each(|it| self.dispatch(it));
        }
    }
}
