//! The lesson checks of `hashslot test`: errors found by running a lesson, and non-fatal warnings.

mod attack;
pub(crate) mod hints;
mod near_miss;
mod play;
pub mod samples;
mod warnings;

pub use attack::Effort;
