//! The library behind the hashslot CLI: the server for real clients, the adapter to real clusters,
//! and the comparison of real clusters with the simulator.

pub mod archive;
pub mod certificates;
pub mod class;
#[doc(hidden)]
pub mod class_list;
mod compat;
pub mod course;
pub mod failure;
pub mod file;
pub mod lessons;
pub mod node_settings;
pub mod output;
pub mod overwritten;
#[doc(hidden)]
pub mod parallel;
#[doc(hidden)]
pub mod plural;
pub mod profile;
pub mod progress;
#[cfg(unix)]
pub mod real;
pub mod serve;
pub mod shape;
#[doc(hidden)]
pub mod signals;
pub mod terminal;
pub mod tls;
mod web_assets;

#[cfg(unix)]
#[doc(hidden)]
#[allow(deprecated)]
pub use compat::{compare, live};
