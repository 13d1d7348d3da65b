//! Unmodified redis-cli must print the same output against real and simulated nodes.

mod modes;
mod sessions;
mod transcripts;
