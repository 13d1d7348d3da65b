//! Allocates a loopback subnet to each cluster, with one address per node.
//!
//! A node is named by its port, and several clusters may need port 7000 at once. All of 127.0.0.0/8
//! is local, so a cluster takes a subnet 127.0.X.0/24 and gives each node an address in it. Ports
//! can then match the lesson's, and each link between two nodes is identified by its addresses. A
//! socket listening on 127.0.X.255 locks the subnet, and is released however the process ends.

use std::net::{Ipv4Addr, TcpListener};
use std::process;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::real::LiveError;

/// The host number of the listener that locks a subnet.
const MARK_HOST: u8 = 255;
const MARK_PORT: u16 = 6_999;
/// The number of candidate subnets: 127.0.1.0 to 127.0.250.0.
const NETWORKS: u32 = 250;
/// The offset of the bus port from the client port.
const BUS_PORT_OFFSET: u16 = 10_000;

/// Whether a running cluster holds the subnet `127.0.network.0/24`.
pub fn is_taken(network: u8) -> bool {
    TcpListener::bind((Ipv4Addr::new(127, 0, network, MARK_HOST), MARK_PORT)).is_err()
}

/// A loopback subnet reserved for one cluster.
pub struct LoopbackSubnet {
    network: u8,
    _mark: TcpListener,
}

impl LoopbackSubnet {
    /// Maximum number of nodes in a subnet.
    pub const NODES_MAX: u16 = 250;

    /// Reserves a subnet in which the client and bus ports of `nodes` nodes, from `first_port` on,
    /// are free.
    pub fn reserve(first_port: u16, nodes: u16) -> Result<LoopbackSubnet, LiveError> {
        static TAKEN: AtomicU32 = AtomicU32::new(0);
        let start = process::id().wrapping_mul(7) + TAKEN.fetch_add(1, Ordering::Relaxed);
        let mut why = None;
        for offset in 0..NETWORKS {
            let network = (start.wrapping_add(offset) % NETWORKS) as u8 + 1;
            let mark = TcpListener::bind((Ipv4Addr::new(127, 0, network, MARK_HOST), MARK_PORT));
            match mark {
                Ok(mark) => {
                    let ground = LoopbackSubnet { network, _mark: mark };
                    if ground.is_free(first_port, nodes) {
                        return Ok(ground);
                    }
                }
                Err(error) => why = Some(error),
            }
        }
        let why = why.map(|error| format!(" ({error})")).unwrap_or_default();
        Err(LiveError::new(format!(
            "no loopback network is free for ports {first_port} to {}{why}: end the programs that \
             listen there; where 127.0.1.1 is not this machine (macOS), add it with `sudo ifconfig \
             lo0 alias 127.0.1.1`, and so on for each node",
            first_port + nodes.saturating_sub(1)
        )))
    }

    /// Returns the address of the node with this zero-based index.
    pub fn ip(&self, index: u16) -> Ipv4Addr {
        assert!(index < LoopbackSubnet::NODES_MAX, "a cluster of processes has at most 250 nodes");
        Ipv4Addr::new(127, 0, self.network, index as u8 + 1)
    }

    pub fn network(&self) -> u8 {
        self.network
    }

    fn is_free(&self, first_port: u16, nodes: u16) -> bool {
        (0..nodes).all(|index| {
            let (ip, port) = (self.ip(index), first_port + index);
            [port, port + BUS_PORT_OFFSET].iter().all(|&port| TcpListener::bind((ip, port)).is_ok())
        })
    }
}
