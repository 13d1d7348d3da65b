//! Integration tests that need only the CLI binary, which Cargo builds for them.

mod command;
mod serve;
