//! Lesson files: parsing, diagnostics and running.

mod documented;
mod errors;
mod forms;
mod found;
mod goals;
mod intent;
mod parser;
mod runner;
