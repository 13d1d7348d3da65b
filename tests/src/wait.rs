//! Waiting for another process.

use std::thread;
use std::time::{Duration, Instant};

/// Turns a hang into a failure. No result may depend on it, so it is far above any real duration.
pub const TIMEOUT: Duration = Duration::from_secs(120);
const POLL: Duration = Duration::from_millis(10);

/// Polls until there is a value. Panics after [`TIMEOUT`].
pub fn eventually<T>(what: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    let begun = Instant::now();
    loop {
        if let Some(value) = poll() {
            return value;
        }
        assert!(begun.elapsed() < TIMEOUT, "timeout: {what}");
        thread::sleep(POLL);
    }
}
