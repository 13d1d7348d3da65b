//! Steps and their output, wherever the page shows them.

pub mod step;
pub mod transcript;
