//! Re-exports of the lab protocol: the request, response and view types that the web app uses.
//!
//! The lab runs in the worker and owns all simulation state; the UI only holds the plain data of
//! its responses.

pub use hashslot_core::lab::{
    Arrow, Clock, LINK_LEAD, Lab, Lane, LessonInfo, LessonState, Live, Mark, Pause, Reason,
    Request, RequestKind, Response, ResponseKind, ServedStatus, StepRecord, ViewState, WatchMode,
    mended_address,
};
pub use hashslot_core::lesson::{Lesson, RunnerRequest};
pub use hashslot_core::view::Redirected;
