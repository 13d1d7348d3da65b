//! Tasks and challenges: the learner's requests, and the current task's state.
//!
//! The types have `Level` in their released names, but serve the tasks of every kind of unit.

mod caption;
mod playback;
mod requests;
mod state;
mod workshop;

pub use requests::LevelRequest;
pub use state::{LevelState, Ran};
#[doc(hidden)]
pub use workshop::WorkshopState;
