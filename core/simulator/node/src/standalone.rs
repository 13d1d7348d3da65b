//! Standalone mode: a server outside any cluster, which serves all keys itself.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand`): with `cluster-enabled no` the cluster
//! commands still exist, but return an error when run. Valkey allows a few of them.

use bytes::Bytes;
use hashslot_base::{ConnId, slot_of_key};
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

    fn run(
        &mut self,
        server: &mut Server,
        spec: &'static Spec,
        _: ConnId,
        args: &[Bytes],
    ) -> Reply {
        let is_allowed = server.profile().commands.standalone_commands.contains(&spec.name);
        match spec.name {
            "cluster|keyslot" if is_allowed => {
                Reply::Integer(slot_of_key(&args[2]).number().into())
            }
            _ => Reply::error(NO_CLUSTER),
        }
    }
}
