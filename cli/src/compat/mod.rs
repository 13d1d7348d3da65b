//! Deprecated names of earlier releases. Nothing in hashslot uses them.

#![allow(deprecated)]

mod methods;
mod paths;
pub(crate) mod voters;

pub use paths::*;
