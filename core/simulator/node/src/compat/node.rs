//! Deprecated `Node` methods that let a caller exchange the heartbeats of an idle node.

#![allow(deprecated, missing_docs)]

use std::sync::Arc;

use hashslot_base::Time;

use crate::cluster::Cluster;
use crate::server::Server;
use crate::{Effects, Exchanged, Header, Kind, Node, PeerIdx, Round, SharedMessage};

const CALM: &str = "only a node of a cluster is calm";

#[doc(hidden)]
impl Node {
    /// Whether this is a cluster node with no suspected failure and nothing in progress or pending,
    /// so that it can be fast-forwarded.
    #[deprecated(note = "internal to the simulator")]
    pub fn is_calm(&self) -> bool {
        let is_calm = |member: &Cluster| member.is_calm(&self.server);
        self.server.is_quiescent() && self.cluster.as_ref().is_some_and(is_calm)
    }

    /// The cluster state and the server, mutably. Panics outside cluster mode.
    pub(super) fn halves(&mut self) -> (&mut Cluster, &mut Server) {
        (self.cluster.as_mut().expect(CALM), &mut self.server)
    }

    /// The cluster state. Panics outside cluster mode.
    pub(super) fn member(&self) -> &Cluster {
        self.cluster.as_ref().expect(CALM)
    }

    /// The peer table indices of all known nodes, this node first. Panics outside cluster mode.
    #[deprecated(note = "internal to the simulator")]
    pub fn known(&self) -> &[PeerIdx] {
        self.member().known()
    }

    /// Runs `serverCron` without `clusterCron` during fast-forward, and returns the heartbeat work
    /// for the caller to perform.
    #[deprecated(note = "internal to the simulator")]
    pub fn keep_house(&mut self, now: Time, out: &mut Effects) -> Round {
        self.with_effects(now, out, |node| {
            node.server.cron(&crate::Standalone::of(&node.server));
            node.before_sleep();
        });
        let (member, server) = self.halves();
        member.round(server)
    }

    /// The current header of this node's bus messages. Panics outside cluster mode.
    #[deprecated(note = "internal to the simulator")]
    pub fn shown_header(&mut self) -> Arc<Header> {
        let (member, server) = self.halves();
        member.shared_header(server)
    }

    /// Builds the complete PING, PONG or MEET that the node would send now.
    #[deprecated(note = "internal to the simulator")]
    pub fn write_heartbeat(&mut self, kind: Kind) -> SharedMessage {
        let (member, server) = self.halves();
        member.build_heartbeat(kind, None, server)
    }

    /// Ends a fast-forward: advances the clock to `now` and counts the heartbeats exchanged
    /// meanwhile.
    #[deprecated(note = "internal to the simulator")]
    pub fn resume(&mut self, now: Time, exchanged: &Exchanged) {
        self.server.set_now(self.server.now().max(now));
        self.halves().0.count(exchanged);
    }
}
