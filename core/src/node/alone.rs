//! A server that belongs to no cluster: it serves every key itself, and tells nobody of anything.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand`): with `cluster-enabled no` the commands about
//! clusters are still there, and are refused when they run; a server does so by itself.

use bytes::Bytes;

use crate::cluster;
use crate::data::{Reply, Spec};
use crate::port::bus::Publication;
use crate::server::{Additions, Asked, Heard, Mode, NO_CLUSTER, Reach, Server};
use crate::words::ConnId;

/// What stands in the place of a [`Member`](crate::cluster::Member).
pub struct Alone(Additions);

impl Alone {
    pub fn of(server: &Server) -> Alone {
        Alone(server.profile().additions)
    }
}

impl Mode for Alone {
    fn redirect(&self, _: &Server, _: &Spec, _: &[Asked<'_>], _: ConnId) -> Option<Reply> {
        None
    }

    fn turns_away(&self, _: &Server, _: ConnId, _: &Spec, _: &Bytes) -> Option<Reply> {
        None
    }

    fn additions(&self) -> Additions {
        self.0
    }

    fn commands(&self) -> Vec<&'static Spec> {
        cluster::specs().collect()
    }

    fn run(&mut self, _: &mut Server, _: &'static Spec, _: ConnId, _: &[Bytes]) -> Reply {
        Reply::error(NO_CLUSTER)
    }

    fn obey(&mut self, _: &mut Server, _: &[Bytes]) {}

    fn hear_taker(&mut self, _: &mut Server, _: ConnId, _: Heard) {}

    fn debug(&mut self, _: &mut Server, _: ConnId, _: &[Bytes]) -> Option<Reply> {
        None
    }

    fn publish(&mut self, _: &mut Server, _: Publication, _: Reach) {}

    fn follow_settings(&mut self, _: &mut Server) {}

    fn links(&self) -> u64 {
        0
    }
}
