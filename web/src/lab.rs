//! Re-exports of the lab protocol: the request, response and view types that the web app uses.
//!
//! The lab runs in the worker and owns all simulation state; the UI only holds the plain data of
//! its responses.

pub use hashslot_core::lab::{
    Answer, Arrow, Ask, Clock, Exchanged, LINK_LEAD, Lab, Lane, LessonState, Live, Mark, Pause,
    Reason, Request, Response, Served, Shelved, Shown, Watched, mended_address,
};
pub use hashslot_core::lesson::{Lesson, RunnerAsk};
pub use hashslot_core::view::Redirected;
