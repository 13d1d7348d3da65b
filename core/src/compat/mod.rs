//! Deprecated names of earlier releases. Nothing in hashslot uses them; the layers re-export them
//! at their old paths, and `tests/released/*/api.rs` checks that they compile.

#![allow(deprecated)]

pub(crate) mod removed;
pub(crate) mod replaced;
