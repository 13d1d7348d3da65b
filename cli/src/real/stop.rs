//! The process-wide cancellation flag, set on Ctrl-C.
//!
//! Every wait on a real cluster polls this flag and returns early, so that the nodes can be shut
//! down cleanly.

use std::sync::atomic::{AtomicBool, Ordering};

static REQUESTED: AtomicBool = AtomicBool::new(false);

/// Requests cancellation: all current and future waits return early.
pub fn stop() {
    REQUESTED.store(true, Ordering::Relaxed);
}

/// Whether cancellation has been requested.
pub fn is_requested() -> bool {
    REQUESTED.load(Ordering::Relaxed)
}
