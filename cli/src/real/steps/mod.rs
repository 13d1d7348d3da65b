//! Executes the steps of a script on real nodes.

pub(crate) mod add_sentinel;
pub(crate) mod addresses;
pub(crate) mod clean;
pub(crate) mod clients;
pub(crate) mod cluster;
mod conditions;
pub(crate) mod confine;
pub(crate) mod create_cluster;
pub(crate) mod lesson;
mod links;
pub(crate) mod machines;
pub(crate) mod redis_cli;
mod safeguard;
mod start;
pub(crate) mod undo;
pub(crate) mod work;

pub use clients::ObservedNote;
pub use cluster::Cluster;
