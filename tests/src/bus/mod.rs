//! Differential testing of the cluster bus: a real server and a simulated node receive the same
//! messages from fake peers.
//!
//! In a real cluster, nodes receive only well-behaved messages, so no script of steps can test the
//! handling of stale claims, odd votes or false reports. Here the test controls every other node. A
//! real node and a simulated one start from the same nodes.conf, the fake peers send the same
//! arbitrary messages to both, and both must have the same view, nodes.conf and responses.

pub mod observe;
pub mod play;
pub mod random;
pub mod real_node;
pub mod script;
pub mod shrink;
pub mod side;
pub mod sim_node;
pub mod wire;
