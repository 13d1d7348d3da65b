//! What a container engine says about the container of a node.
//!
//! A table of nodes cannot tell a stopped container from a paused one: no connection to either is
//! refused, so both stay `connected`.

use serde::{Deserialize, Serialize};

/// The container in which a node runs, or ran.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Container {
    /// The name that `docker` takes. Under Compose it is longer than the name of the service.
    pub name: String,
    /// Its state at the last look.
    pub state: ContainerState,
}

/// The state of a [`Container`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ContainerState {
    /// It runs, or the engine is about to run it.
    Running,
    /// Its processes are frozen, and keep their memory.
    Paused,
    /// Its processes have ended.
    Stopped,
}
