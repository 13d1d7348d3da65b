//! Deprecated names of earlier releases. Nothing in hashslot uses them.

pub(crate) mod english;
mod methods;
