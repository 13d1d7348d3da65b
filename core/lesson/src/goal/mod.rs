//! Playing a goal: the learner's attempt, the wait after a step, and the test of the goal itself.

pub(crate) mod attempt;
pub mod validation;
mod wait;

pub use attempt::Check;
pub use wait::{Trigger, useful_wait};
