//! The checks of `hashslot test` that need a run: mistakes, and warnings that fail no test.

mod near_miss;
mod play;
pub mod samples;
mod warnings;
