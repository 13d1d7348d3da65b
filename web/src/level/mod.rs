//! The page of a level: its column of tasks, and the line under the stage. The gestures on the
//! nodes are in `components/stage/offers.rs`.

mod column;
mod controls;
mod says;

pub use column::LevelColumn;
use hashslot_core::lesson::Task;
pub use says::says;

use crate::lab::{Lesson, ViewState};

/// The task that the column shows as the current one.
pub fn current_task<'a>(lesson: &'a Lesson, shown: &ViewState) -> Option<&'a Task> {
    lesson.task(shown.level.as_ref()?.block)
}
