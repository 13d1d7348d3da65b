//! Repeats an attempt on real servers, which a delayed process may spoil. Only for conformance
//! tests.
//!
//! The tests of a binary run concurrently, and many start several clusters each. So that their load
//! does not spoil every attempt, the last one waits until no other attempt runs. Calls of this
//! module must not be nested: they would deadlock.

use std::sync::{PoisonError, RwLock, RwLockWriteGuard};

use crate::report::retried;

static MACHINE: RwLock<()> = RwLock::new(());

/// Makes up to `attempts` attempts, and reports each repetition. The error is that of the last one.
pub fn retry<T>(
    what: &str,
    attempts: u32,
    mut attempt: impl FnMut() -> Result<T, String>,
) -> Result<T, String> {
    for _ in 1..attempts {
        match shared(&mut attempt) {
            Ok(value) => return Ok(value),
            Err(failure) => retried(what, &failure),
        }
    }
    exclusive(attempt)
}

/// Runs `work` concurrently with other shared work.
pub fn shared<T>(work: impl FnOnce() -> T) -> T {
    let _guard = MACHINE.read().unwrap_or_else(PoisonError::into_inner);
    work()
}

/// Runs `work` while no other shared or exclusive work runs.
pub fn exclusive<T>(work: impl FnOnce() -> T) -> T {
    let _turn = take_turn();
    work()
}

/// Waits until no shared or exclusive work runs, and keeps it out until the guard is dropped. For a
/// test that fills the machine by itself.
pub fn take_turn() -> RwLockWriteGuard<'static, ()> {
    MACHINE.write().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_attempt_excludes_other_work() {
        let admits_others = || Ok(MACHINE.try_read().is_ok());
        assert_eq!(retry("a first attempt", 2, admits_others), Ok(true));
        assert_eq!(retry("a last attempt", 1, admits_others), Ok(false));
        assert!(shared(|| MACHINE.try_write().is_err()));
    }
}
