//! The simulated copy of a master with its replicas and Sentinels, and the repairs tried on it.
//!
//! `symptoms` finds the faults of a `Deployment`, and names a [`Remedy`] for some. `repair` turns
//! that into commands, and `copy` plays them.

mod copy;
mod repair;

pub use copy::SentinelCopy;
pub use repair::Remedy;
