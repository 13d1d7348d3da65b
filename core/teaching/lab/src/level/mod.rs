//! Game levels (lessons made of tasks): the learner's requests, and the current task's state.

mod caption;
mod playback;
mod requests;
mod state;
mod workshop;

pub use requests::LevelRequest;
pub use state::{LevelState, Ran};
#[doc(hidden)]
pub use workshop::WorkshopState;
