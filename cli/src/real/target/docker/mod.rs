//! Real nodes in Docker containers.
//!
//! Each node must act as a separate machine with its own address, and nothing may be left behind. A
//! node is therefore two containers: `redis-7000-address` is idle and holds the address, and
//! `redis-7000` runs redis-server in its network namespace. Killing the server leaves the address
//! up, so a client gets "connection refused", as from a real machine, instead of a timeout. The
//! daemon does all killing, pausing and starting, so the image needs only redis-server: no shell,
//! no `kill`.
//!
//! - [`Docker`] is a connection to the daemon, chosen as the `docker` command would choose it,
//!   together with an image.
//! - [`Containers`] are the nodes of a cluster: two containers per node, on a network of their own.
//! - Partitions are firewall rules in the network namespace of each container.
//! - [`sweep`] removes the leftovers of dead runs; a signal handler cleans up on Ctrl-C.

mod addresses;
mod archive;
mod containers;
mod engine;
mod host;
mod image;
mod interrupt;
mod namespace;
mod network;
mod pair;
mod sweep;

pub use containers::Containers;
pub use engine::{Docker, Reach};
pub use image::DEFAULT_IMAGE;
pub use interrupt::leave_first_interrupt;
pub use sweep::sweep;
