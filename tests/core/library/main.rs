//! Integration tests of the library, and the checks of the docs and the sources.

#![allow(clippy::unwrap_used)]

mod addresses;
mod client_diagnosis;
mod client_mistakes;
mod conditions;
mod designs;
mod diagnosis;
mod doc_links;
mod docs;
mod experiment;
mod exploration;
mod failover_timing;
mod front_door;
mod incidents;
mod lab;
mod lesson;
mod live_figures;
mod mesh;
mod moments;
mod nodes_conf;
mod path;
mod readable;
mod redis_cli;
mod released;
mod requests;
mod sentences;
mod sentinel_faults;
mod shop;
mod single_timings;
mod step_grammar;
mod survival;
mod tidy;
mod translations;
mod watch;
mod web_floors;
mod why;
mod workspace;

use proptest::test_runner::{Config, RngSeed};

/// A proptest config with a fixed seed. `HASHSLOT_SEEDS` sets the number of cases.
fn fixed_seed() -> Config {
    let cases = hashslot_core_tests::seeds::count(256) as u32;
    Config { cases, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default() }
}
