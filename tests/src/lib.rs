//! Shared test support. The tests are in `it/`, `golden/`, `e2e/` and `conformance/`.

mod binary;

pub use binary::{binary, root};

#[cfg(feature = "browser")]
pub mod bench;
#[cfg(feature = "browser")]
pub mod browser;
#[cfg(unix)]
pub mod bus;
pub mod commands;
#[cfg(unix)]
pub mod fuzz;
#[cfg(unix)]
pub mod judges;
#[cfg(unix)]
pub mod live;
pub mod outside;
pub mod ports;
pub mod ranks;
#[cfg(unix)]
pub mod real;
pub mod report;
pub mod scripts;
pub mod seeds;
pub mod served;
pub mod shape;
#[cfg(all(unix, feature = "tools"))]
pub mod steady;
pub mod trials;
pub mod user;
pub mod wait;
