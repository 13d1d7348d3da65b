//! The sandbox: its column beside the stage, its forms, and the commands behind its gestures.

mod column;
mod form;
mod questions;
mod queue;

pub use column::SandboxColumn;
pub use form::FormSheet;
