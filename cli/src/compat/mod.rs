//! The names and interfaces of earlier releases. The program does not use them.

#![allow(deprecated)]

#[cfg(unix)]
pub(crate) mod existing;
#[cfg(unix)]
pub(crate) mod interrupt;
mod methods;
#[cfg(unix)]
pub(crate) mod nodes;
mod paths;
pub(crate) mod voters;

pub use paths::*;
