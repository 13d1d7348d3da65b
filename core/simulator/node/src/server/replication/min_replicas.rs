//! `min-replicas-to-write` and `min-replicas-max-lag`: a master refuses writes unless enough
//! replicas have acknowledged recently.
//!
//! The check bounds the time for which an isolated master accepts writes. It does not make any
//! single write safe, since replication stays asynchronous.

use hashslot_store::Reply;

use crate::server::Server;
use hashslot_base::Time;

use super::Replication;
use super::replica_link::Replica;

/// Returns the NOREPLICAS error if a master has too few good replicas
/// (`replication.c: checkGoodReplicasStatus`).
pub(in crate::server) fn too_few_replicas(server: &Server) -> Option<Reply> {
    server.replica_shortage().map(|_| Reply::error("NOREPLICAS Not enough good replicas to write."))
}

impl Server {
    /// The numbers of good and of required replicas, if this master has too few.
    pub fn replica_shortage(&self) -> Option<(u64, u64)> {
        let (least, lag_s) =
            (self.config.min_replicas_to_write, self.config.min_replicas_max_lag_s);
        let is_checked = !self.is_replica() && least > 0 && lag_s > 0;
        let good = is_checked.then(|| self.replication.good_replicas(self.now, lag_s))?;
        (good < least).then_some((good, least))
    }
}

impl Replication {
    /// Returns the number of online replicas that acknowledged within the last `lag_s` seconds
    /// (`refreshGoodSlavesCount`).
    pub(in crate::server) fn good_replicas(&self, now: Time, lag_s: u64) -> u64 {
        let good =
            |replica: &&Replica| replica.is_online() && replica.lag_s(now.seconds()) <= lag_s;
        self.replicas.iter().filter(good).count() as u64
    }
}
