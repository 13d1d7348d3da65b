//! Tests of the doctor through its public interface.

#![allow(clippy::unwrap_used)]
#![allow(clippy::disallowed_methods, reason = "tests read fixtures")]
#![allow(clippy::disallowed_types, reason = "a test runs a remedy in `sh`")]

mod compose;
mod containers;
mod deployments;
mod errors;
#[path = "../../../../../tests/core/src/files.rs"]
mod files;
mod locales;
mod outcomes;
mod pasted;
mod pastes;
mod planted;
mod privacy;
mod projects;
mod public_reports;
mod reading;
mod recordings;
mod replies;
mod round_trip;
mod shared_folders;
mod symptoms;
mod tables;
mod trials;
