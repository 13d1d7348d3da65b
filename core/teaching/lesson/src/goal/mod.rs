//! Runs `goal` blocks: the learner's attempts, automatic waits after steps, and goal validation.

pub(crate) mod attempt;
mod guidance;
pub mod validation;
mod wait;

pub use attempt::Check;
pub use wait::{Trigger, useful_wait};
