//! Progress reporting while a cluster forms.
//!
//! A cluster of hundreds of nodes takes seconds to form. The host program can register one global
//! callback, which is called as nodes join. It receives plain numbers and returns nothing, so it
//! cannot affect a run.

use std::fmt;
use std::sync::OnceLock;

/// The progress of cluster formation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Forming {
    /// Each node knows `known` of the `nodes` nodes, on average.
    Joining { known: u16, nodes: u16 },
    /// All nodes know each other; slot ownership is propagating and replicas are connecting.
    Settling { nodes: u16 },
    /// Formation has ended, successfully or not.
    Over,
}

impl fmt::Display for Forming {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Forming::Joining { known, nodes } => {
                write!(f, "{nodes} nodes are forming a cluster: each knows {known} of them so far")
            }
            Forming::Settling { nodes } => {
                write!(f, "{nodes} nodes are forming a cluster: their replicas are connecting")
            }
            Forming::Over => write!(f, "the cluster has formed"),
        }
    }
}

static LISTENER: OnceLock<fn(Forming)> = OnceLock::new();

/// Registers the process-wide progress callback. Only the first call has an effect.
pub fn listen(listener: fn(Forming)) {
    LISTENER.get_or_init(|| listener);
}

pub(super) fn report_progress(progress: impl FnOnce() -> Forming) {
    if let Some(listener) = LISTENER.get() {
        listener(progress());
    }
}
