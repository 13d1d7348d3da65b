//! Integration tests that need only Rust: no server, no browser, no real time.

#![allow(clippy::unwrap_used)]

mod addresses;
mod class;
mod cli;
#[cfg(unix)]
mod conformance_parts;
mod diagnosis;
mod docs;
mod doctor;
mod exploration;
mod exports;
mod failover_timing;
mod files;
#[cfg(unix)]
mod fuzz_corpus;
mod incidents;
mod lab;
mod lesson;
mod nodes_conf;
#[cfg(unix)]
mod recordings;
mod redis_cli;
mod released;
#[cfg(unix)]
mod replay_rules;
mod resilience;
mod results;
mod runs;
mod sentences;
mod sentinel_faults;
#[cfg(unix)]
mod serve;
mod shell;
mod single_timings;
mod step_grammar;
mod survival;
mod tidy;
mod translations;
mod trust;

use proptest::test_runner::{Config, RngSeed};

/// A proptest config with a fixed seed. `HASHSLOT_SEEDS` sets the number of cases.
fn fixed_seed() -> Config {
    let cases = hashslot_tests::seeds::count(256) as u32;
    Config { cases, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}
