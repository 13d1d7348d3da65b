//! The model of a watched cluster.

mod copy;
mod fixture;
mod recorded;
mod synthetic;
