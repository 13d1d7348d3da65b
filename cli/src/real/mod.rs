//! The adapter to real clusters: drives and observes real nodes the way the simulated ones are
//! driven.
//!
//! A simulator is credible only if the same script also runs on real Redis. So every [`Step`] and
//! condition of a script is applied to real nodes, and their replies are translated into the
//! script's terms: addresses such as `127.0.0.1:7000`, and the node IDs that the simulator would
//! have generated. The clients are the simulator's own state machines, on real sockets.
//!
//! - [`Cluster`] executes a script line and returns its output. It is formed with the commands of
//!   `redis-cli --cluster create`, evaluates conditions by polling, and translates addresses and
//!   IDs with [`NameMap`]. [`play`] runs a lesson on it. `$ redis-cli` runs the real redis-cli.
//! - [`Nodes`] is the interface to the real nodes of a cluster, [`Target`] the backend they run on,
//!   and [`NodeRegistry`] tracks the state of each node's process.
//! - [`Processes`] runs the nodes as child processes, each on its own loopback address. Partitions
//!   use nftables, and a [`ServerBinary`] is the server binary. A watchdog shell cleans up if
//!   hashslot is killed.
//! - [`docker`] runs the nodes as containers. On both backends, a proxy adds latency and loss to
//!   links, or drops bus messages by type.
//! - [`clean()`] removes the leftovers of earlier runs; owner labels distinguish them from
//!   resources in use.
//! - An allow-list limits what a lesson may make a real server do. [`Address`] parses a server
//!   address given by the user.
//! - [`Connection`] is a RESP connection. [`Topology`] parses CLUSTER NODES, [`Endpoint`] a node
//!   address, and [`LogLine`] a log line.
//!
//! [`Step`]: hashslot_core::sim::step::Step

pub mod diff;
mod error;
pub(crate) mod observe;
mod plan;
pub(crate) mod steps;
pub mod stop;
pub(crate) mod target;

pub use error::LiveError;
pub use observe::address::Address;
pub use observe::connection::{Connection, RawReply};
pub use observe::endpoint::{Endpoint, look_up};
pub use observe::log::{LogLine, Stamp};
pub use observe::name_map::NameMap;
pub use observe::topology::{NodeEntry, Topology};
pub use steps::clients::ObservedNote;
pub use steps::cluster::Cluster;
pub use steps::lesson::play;
pub use target::clean::clean;
pub use target::existing::{
    CapturedCluster, CapturedNode, ExistingCluster, Fault, Login, connect, log_in,
};
pub use target::nodes::{CleanupPolicy, LiveResult, NODES_CONF, Nodes, Options, Persistence};
pub use target::process::Processes;
#[doc(hidden)]
pub use target::process::redis_server::{LOG, Process};
#[doc(hidden)]
pub use target::process::user_namespace::enter_own_network;
pub use target::registry::{NodeRegistry, ProcessState};
pub use target::server_binary::ServerBinary;
pub use target::{Target, TargetKind, docker};
