//! Standalone mode: a server outside any cluster, which serves all keys itself.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand`): with `cluster-enabled no` the cluster
//! commands still exist, but return an error when run.

use bytes::Bytes;
use hashslot_base::ConnId;
use hashslot_store::{Reply, Spec};

use crate::cluster;
use crate::server::{Additions, Mode, NO_CLUSTER, Server};

/// The `Mode` of a standalone server, used in place of `Member`.
pub struct Standalone(Additions);

impl Standalone {
    pub fn of(server: &Server) -> Standalone {
        Standalone(server.profile().additions)
    }
}

impl Mode for Standalone {
    fn additions(&self) -> Additions {
        self.0
    }

    fn commands(&self) -> Vec<&'static Spec> {
        cluster::specs().collect()
    }

    fn run(&mut self, _: &mut Server, _: &'static Spec, _: ConnId, _: &[Bytes]) -> Reply {
        Reply::error(NO_CLUSTER)
    }
}
