//! The cards of predictions and quizzes, and the parts of exercises that several screens show.

pub mod checklist;
pub mod moves;
pub mod prediction;
pub mod quiz;
pub mod repair;
pub mod solution;
