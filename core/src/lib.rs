//! A deterministic simulator of Redis Cluster.

mod compat;

#[allow(deprecated)]
#[doc(hidden)]
pub use compat::{data, explore, study, words, world};
#[doc(inline)]
pub use {
    hashslot_analysis as analysis, hashslot_base as base, hashslot_sim as sim,
    hashslot_store as store,
};

/// One Redis process as a pure state machine: server, cluster protocol and Sentinel.
pub mod node {
    #[doc(inline)]
    pub use hashslot_node::*;

    #[doc(hidden)]
    pub use crate::compat::node::*;
}

/// The interactive lab that the web app drives through requests and responses.
pub mod lab {
    #[doc(inline)]
    pub use hashslot_lab::*;

    #[doc(hidden)]
    pub use crate::compat::lab::*;
}

/// Lessons: the Markdown format, its parser and its runner.
pub mod lesson {
    #[doc(inline)]
    pub use hashslot_lab::lesson::*;

    #[doc(hidden)]
    pub use crate::compat::lesson::*;
}

/// Views: plain data computed from a world and its trace, for front ends.
pub mod view {
    #[doc(inline)]
    pub use hashslot_lab::view::*;

    #[doc(hidden)]
    pub use crate::compat::view::*;
}
