//! Tests in real time: real clusters, containers, newer servers and client libraries.
//!
//! They need a machine that does nothing else. Where a late process can change the result, a test
//! repeats its attempt through `hashslot_tests::report::retry`, and `make conformance` lists that.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

mod clients;
mod cluster_manager;
mod live;
mod redis;
mod replay;
mod serve;
mod targets;
mod wasm_module;
