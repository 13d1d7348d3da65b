//! The reader and the lines of a guide, for the terminals of the front ends.

pub use hashslot_lesson::guide::{Driver, Guide, is_for_guide};
pub use hashslot_shell::lines::{command_of, continued, joined, statement_of, statements};

pub use crate::reader::{ReadLine, Reader, refusal_of_shell_line};
