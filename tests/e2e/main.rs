//! Deterministic tests that need more than Rust: the built page, Chromium, or one redis-server.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

mod browser;
mod embedded_page;
mod msgfmt;
mod redis;
