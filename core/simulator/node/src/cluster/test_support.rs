//! Unit test fixture: a single node's cluster state and server.

use std::sync::Arc;

use hashslot_base::{Addr, SimRng, Time};

use super::{Cluster, InitialState, NodesConf};
use crate::server::{Config, LoadedDataset, Profile, Server, ServerInit};

/// Creates a node, from a saved nodes.conf if one is given. Its clock is at Unix time 1,000 s.
pub(crate) fn new_node(port: u16, nodes_conf: Option<Arc<NodesConf>>) -> (Cluster, Server) {
    let (addr, now) = (Addr::loopback(port), Time::from_millis(1_000_000));
    let mut rng = SimRng::new(1, &port.to_string(), 0);
    let initial = InitialState::new(nodes_conf, addr, now.millis(), &mut rng);
    let mut server = Server::new(ServerInit {
        name: 7000,
        addr,
        seed: 1,
        incarnation: 0,
        config: Config::default(),
        profile: Profile::REDIS_7_0,
        now,
        rng,
        role: initial.role(),
        found: LoadedDataset::default(),
    });
    let cluster = Cluster::new(initial, &mut server);
    (cluster, server)
}
