//! Tests in real time: real clusters, containers, newer servers and client libraries.
//!
//! They need an otherwise idle machine. Where a delayed process can change the result, a test
//! retries through `hashslot_tests::retry::retry`, and `make conformance` lists the retries.

#![cfg(unix)]
#![allow(clippy::unwrap_used)]

mod clients;
mod cluster_manager;
mod live;
mod manual;
mod other_browsers;
mod redis;
mod replay;
mod sandbox;
mod serve;
mod targets;
mod wasm_module;
mod watch;
