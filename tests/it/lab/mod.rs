//! The lab without a page: what is asked of it, and what it answers.

mod faults;
mod hostile;
mod lessons;
pub mod links;
pub mod page;
