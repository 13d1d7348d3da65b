//! The library behind the hashslot CLI: the server for real clients, the adapter to real clusters,
//! and the comparison of real clusters with the simulator.

pub mod archive;
pub mod certificates;
#[cfg(unix)]
pub mod compare;
pub mod course;
pub mod failure;
pub mod file;
pub mod lessons;
#[cfg(unix)]
pub mod live;
pub mod node_settings;
pub mod output;
pub mod overwritten;
pub mod profile;
pub mod progress;
pub mod serve;
mod site;
pub mod terminal;
pub mod tls;
