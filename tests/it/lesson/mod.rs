//! Lessons as texts: how they are read, what is said of mistakes, how they are run.

mod errors;
mod forms;
mod found;
mod goals;
mod parser;
mod runner;
mod seeds;
mod shipped;
