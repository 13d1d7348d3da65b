//! The former names in [`crate::lesson`].

pub use hashslot_lab::lesson::{
    BlockTarget as Where, ConditionKind as What, LookTarget as Sight, RunnerRequest as RunnerAsk,
    StepUse as Use,
};

#[deprecated(note = "renamed to `LessonStep`")]
pub type Counter = hashslot_lab::lesson::LessonStep;
#[deprecated(note = "renamed to `GoalCondition`")]
pub type Wanted = hashslot_lab::lesson::GoalCondition;
