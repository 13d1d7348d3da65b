//! What is done to real nodes is seen from outside, on every target, and nothing is left behind.

mod export;
#[cfg(target_os = "linux")]
mod export_scripts;
mod faults;
mod leftovers;
mod lessons;
mod troubles;
