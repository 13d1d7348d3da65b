//! The cards of exercises: goals, predictions and quizzes.

mod checklist;
pub mod goal;
pub mod moves;
pub mod prediction;
pub mod quiz;
