//! Lessons: the Markdown format, its parser and its runner.

pub use hashslot_lesson::format::{
    AssertionFlaw, Block, BlockTarget, Budget, Causes, Choice, Colour, Comparison, ConditionKind,
    Control, Diagnostic, ErrorCodes, Exchange, ExpectedLine, Finding, Flaw, FrontMatter, Gesture,
    GestureTool, Goal, GoalCondition, Ids, Incident, IncidentFlaw, Inline, Lab, Lesson, LessonStep,
    Look, LookTarget, Markdown, Marks, Measure, Mismatch, Node, Order, Pattern, Piece, Predict,
    Prose, Quiz, QuizOption, Recurring, RefusedCommand, Requirement, RequirementKind, SolutionLine,
    Stage, Staging, StepUse, Task, TaskCondition, TaskFlaw, Tool, Unit, Version, escape, is_answer,
    kind_of_picture, matches, render_all, update, with_links, with_pictures,
};
pub use hashslot_lesson::{
    CounterRun, Mode, Observation, Runner, RunnerRequest, Target, Unexpected,
};

pub use crate::compat::lesson::*;
