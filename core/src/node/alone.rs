//! A server that belongs to no cluster: it serves every key itself, and tells nobody of anything.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand`): with `cluster-enabled no` the commands about
//! clusters are still there, and are refused when they run; a server does so by itself.

use bytes::Bytes;

use crate::cluster;
use crate::data::{Reply, Spec};
use crate::server::{Additions, Mode, NO_CLUSTER, Server};
use crate::words::ConnId;

/// What stands in the place of a [`Member`](crate::cluster::Member).
pub struct Alone(Additions);

impl Alone {
    pub fn of(server: &Server) -> Alone {
        Alone(server.profile().additions)
    }
}

impl Mode for Alone {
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
