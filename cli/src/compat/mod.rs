//! Deprecated names of earlier releases. Nothing in hashslot uses them.

#![allow(deprecated)]

mod methods;
mod paths;

pub use paths::*;
