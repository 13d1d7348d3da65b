//! The adapter to real clusters: drives and observes real nodes the way the simulated ones are
//! driven.
//!
//! A simulator is credible only if the same script also runs on real Redis. So every [`Step`] and
//! condition of a script is applied to real nodes, and their replies are translated into the
//! script's terms: addresses such as `127.0.0.1:7000`, and the node IDs that the simulator would
//! have generated. The clients are the simulator's own state machines, on real sockets.
//!
//! The modules follow the way of a step:
//!
//! - `plan` decides before anything starts whether each step can and may run on the target.
//! - `steps` has the one executor, [`Cluster`]. On an existing cluster it checks each step again,
//!   writes it to a journal, and undoes it at the end.
//! - `target` has the backends behind [`Nodes`]: [`Processes`], containers in [`docker`], and an
//!   existing cluster. [`clean()`] removes what interrupted runs have left.
//! - `observe` reads the nodes: [`Connection`], [`Topology`], [`LogLine`]. [`NameMap`] translates
//!   addresses, IDs and keys.
//! - `poll` reads all nodes again and again, for the page.
//! - [`diff`] compares the run with the simulator.
//!
//! [`Step`]: hashslot_core::sim::step::Step

pub(crate) mod backend;
pub mod diff;
pub(crate) mod error;
pub(crate) mod observe;
pub(crate) mod plan;
#[doc(hidden)]
pub mod poll;
pub(crate) mod steps;
pub mod stop;

pub use backend::{
    CapturedCluster, CapturedNode, CleanupPolicy, Fault, NODES_CONF, NodeRegistry, Nodes, Options,
    Persistence, ProcessState, Processes, ServerBinary, Target, TargetKind, docker,
};
pub use error::{LiveError, LiveErrorKind, LiveResult};
pub use observe::dialer::{connect, log_in};
pub use observe::{
    Address, Connection, Endpoint, LogLine, Login, NameMap, NodeEntry, RawReply, Stamp, Topology,
    look_up,
};
pub use steps::clean::clean;
pub use steps::lesson::play;
pub use steps::{Cluster, ObservedNote};

// For the commands of the binary, and the tests.
#[doc(hidden)]
pub use {
    backend::clean::remove_leftovers,
    backend::process::redis_server::{LOG, Process},
    backend::{Access, ExistingTarget, Location},
    diff::Watched,
    observe::dialer::{ConnectOptions, Dialer, no_reply},
    plan::support::{enter_own_network, restart_in_own_network},
    plan::{Destination, ReplayPlan},
    steps::undo::undo_interrupted,
};

#[doc(hidden)]
pub use crate::compat::existing::ExistingCluster;
