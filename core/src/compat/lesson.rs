//! The former names in [`crate::lesson`].

pub use hashslot_lesson::RunnerRequest as RunnerAsk;
pub use hashslot_lesson::format::{
    BlockTarget as Where, ConditionKind as What, LookTarget as Sight, StepUse as Use,
};

#[deprecated(note = "renamed to `LessonStep`")]
pub type Counter = hashslot_lesson::format::LessonStep;
#[deprecated(note = "renamed to `GoalCondition`")]
pub type Wanted = hashslot_lesson::format::GoalCondition;
