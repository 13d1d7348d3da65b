//! The names and interfaces of earlier releases. The program does not use them.

#![allow(deprecated)]

mod methods;
mod paths;
pub(crate) mod voters;

pub use paths::*;
