//! Decides which steps may run on a target.

pub(crate) mod guard;
