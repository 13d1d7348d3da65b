//! The names and interfaces of earlier releases. The adapter does not use them.

#![allow(deprecated)]

pub(crate) mod existing;
pub(crate) mod interrupt;
mod methods;
pub(crate) mod nodes;
