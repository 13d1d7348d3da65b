//! Levels on the page: the learner's requests, and the state of the open task.

mod requests;
mod state;

pub use requests::LevelRequest;
pub use state::{LevelState, Ran};
