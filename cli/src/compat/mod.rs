//! Deprecated names of earlier releases. Nothing in hashslot uses them.

#![allow(deprecated)]

#[cfg(unix)]
pub(crate) mod existing;
mod methods;
mod paths;
pub(crate) mod voters;

pub use paths::*;
