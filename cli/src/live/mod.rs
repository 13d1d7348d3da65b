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
//!   IDs with [`Names`]. [`play`] runs a lesson on it.
//! - [`Nodes`] is the interface to the real nodes of a cluster, [`Target`] the backend they run on,
//!   and [`Roll`] tracks the state of each node's process.
//! - [`Processes`] runs the nodes as child processes, each on its own loopback address. Partitions
//!   use nftables, and a [`Program`] is the server binary. A watchdog shell cleans up if hashslot
//!   is killed.
//! - [`docker`] runs the nodes as containers. On both backends, a proxy adds latency and loss to
//!   links, or drops bus messages by type.
//! - [`clean()`] removes the leftovers of earlier runs; owner labels distinguish them from
//!   resources in use.
//! - An allow-list limits what a lesson may make a real server do. [`Address`] parses a server
//!   address given by the user.
//! - [`Connection`] is a RESP connection. [`Topology`] parses CLUSTER NODES, [`Endpoint`] a node
//!   address, and [`LogLine`] a log line.
//!
//! [`Step`]: hashslot_core::world::step::Step

mod address;
mod admin;
mod call;
mod clean;
mod clients;
mod cluster;
pub mod docker;
mod endpoint;
mod existing;
mod firewall;
mod folder;
mod founding;
mod ground;
mod guard;
mod judge;
mod lesson;
mod log;
mod names;
mod nodes;
mod owner;
mod paths;
mod process;
mod processes;
mod program;
mod reaper;
mod roll;
mod settings;
mod sighting;
pub mod stop;
mod target;
mod tongue;
mod topology;
mod trouble;

pub use address::Address;
pub use call::{Answer, Connection};
pub use clean::clean;
pub use clients::Noted;
pub use cluster::Cluster;
pub use endpoint::{Endpoint, look_up};
pub use existing::{Captured, Existing, Fault, Login, Member, connect, log_in};
pub use lesson::play;
pub use log::{LogLine, Stamp};
pub use names::Names;
pub use nodes::{Afterwards, NODES_CONF, Nodes, Options, Persistence, Verdict};
#[doc(hidden)]
pub use process::{LOG, Process};
pub use processes::Processes;
pub use program::Program;
pub use roll::{Roll, Standing};
pub use target::{Target, TargetKind};
pub use topology::{Row, Topology};
pub use trouble::Trouble;
