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

mod add_sentinel;
mod address;
mod address_table;
mod address_translator;
mod addresses;
mod admin;
mod bus_protection;
mod clean;
mod clients;
pub(crate) mod cluster;
mod condition;
mod confine;
pub(crate) mod connection;
mod create_cluster;
pub mod diff;
pub mod docker;
mod endpoint;
mod error;
mod exports;
pub(crate) mod external;
mod faults;
mod guard;
mod lesson;
mod log;
mod machines;
mod name_map;
mod nodes;
mod owner;
mod process;
mod redis_cli;
pub(crate) mod registry;
mod sentinel_view;
mod server_binary;
mod settings;
pub mod stop;
mod target;
mod topology;
mod work;

pub use address::Address;
pub use clean::clean;
pub use clients::ObservedNote;
pub use cluster::Cluster;
pub use connection::{Connection, RawReply};
pub use endpoint::{Endpoint, look_up};
pub use error::LiveError;
pub use external::{CapturedCluster, CapturedNode, ExistingCluster, Fault, Login, connect, log_in};
pub use lesson::play;
pub use log::{LogLine, Stamp};
pub use name_map::NameMap;
pub use nodes::{CleanupPolicy, LiveResult, NODES_CONF, Nodes, Options, Persistence};
pub use process::Processes;
#[doc(hidden)]
pub use process::redis_server::{LOG, Process};
pub use registry::{NodeRegistry, ProcessState};
pub use server_binary::ServerBinary;
pub use target::{Target, TargetKind};
pub use topology::{NodeEntry, Topology};
