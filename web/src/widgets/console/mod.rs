//! Steps and their output, wherever the page shows them.

pub mod reply;
pub mod step;
pub mod transcript;
