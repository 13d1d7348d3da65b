//! Finds the redis-cli of this machine.

use std::env;

use crate::error::{LiveError, LiveResult};

pub const PROGRAM: &str = "redis-cli";

/// Fails unless redis-cli is on the PATH.
pub fn require_local_redis_cli() -> LiveResult {
    let path = env::var_os("PATH").unwrap_or_default();
    if env::split_paths(&path).any(|folder| folder.join(PROGRAM).is_file()) {
        return Ok(());
    }
    Err(LiveError::host(
        "redis-cli is not on the PATH: install it (on Debian: sudo apt-get install redis-tools)",
    ))
}
