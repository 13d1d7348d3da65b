//! Tests of the doctor through its public interface.

#![allow(clippy::unwrap_used)]

mod locales;
mod pasted;
mod privacy;
mod public_reports;
mod reading;
mod round_trip;
mod symptoms;
mod tables;
