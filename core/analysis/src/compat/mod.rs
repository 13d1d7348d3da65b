//! Deprecated names of earlier releases. Nothing in hashslot uses them.

mod methods;
