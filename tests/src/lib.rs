//! Shared test support. The tests are in `it/`, `golden/`, `e2e/` and `conformance/`.

#[cfg(feature = "browser")]
pub mod bench;
mod binary;
#[cfg(feature = "browser")]
pub mod browser;
#[cfg(unix)]
pub mod bus;
pub mod class;
#[cfg(all(unix, feature = "tools"))]
pub mod client_matrix;
pub mod cluster_manager;
pub mod commands;
#[cfg(unix)]
pub mod compat;
pub mod external_clients;
#[cfg(unix)]
pub mod fuzz;
pub mod layouts;
#[cfg(unix)]
pub mod live;
pub mod mann_whitney;
pub mod messages;
pub mod path_proxy;
pub mod ports;
pub mod random_steps;
#[cfg(unix)]
pub mod real;
pub mod released;
pub mod report;
pub mod retry;
pub mod scripts;
pub mod seeds;
pub mod served;
pub mod shape;
pub mod translations;
pub mod trials;
pub mod user;
pub mod wait;

pub use binary::{binary, root};
