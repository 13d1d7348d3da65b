//! The failover of the designs without votes: a replica promotes itself.
//!
//! Under `decides-alone` it does so at its own PFAIL, and under `no-vote` at FAIL. Like CLUSTER
//! FAILOVER TAKEOVER, it takes a new config epoch without consensus.

use crate::cluster::Cluster;
use crate::io::fact::Fact;
use crate::server::{Design, Server};

impl Cluster {
    pub(super) fn take_over_unasked(&mut self, server: &mut Server) {
        let suspected = self.peers.myself().master.filter(|&master| {
            server.follows(Design::DecidesAlone) && self.peers[master].is_pfail()
        });
        let Some(master) = suspected.or_else(|| self.master_to_replace()) else { return };
        if self.check_failover_allowed(master, server).is_err() {
            return;
        }

        let scope = server.out().begin(Fact::DecidedAlone { master: self.peers[master].id });
        self.bump_epoch_without_consensus(server);
        self.replace_master(master, server);
        server.out().end(scope);
    }
}
