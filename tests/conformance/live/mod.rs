//! Real clusters beside simulated ones, driven through the library.

mod check;
mod failover;
mod lessons;
mod processes;
mod random;
mod sentinel;
mod transcripts;
