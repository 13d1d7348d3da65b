//! Tests of `make test` that need other programs: Chromium, or one redis-server.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

mod browser;
mod redis;
