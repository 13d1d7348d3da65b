//! Tasks and challenges: the learner's requests, and the current task's state.

mod caption;
mod playback;
mod requests;
mod state;
mod workshop;

pub(crate) use playback::DECISION_MS;
pub use requests::TaskRequest;
pub use state::{Ran, TaskState};
pub use workshop::WorkshopState;
