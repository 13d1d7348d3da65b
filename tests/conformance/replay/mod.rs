//! The same lesson on a real cluster and on simulated ones: what the comparison finds, what it
//! reports, and what it leaves behind.

mod command;
mod common;
mod docker;
mod endpoints;
mod existing;
mod golden;
mod lessons;
mod wrong_rules;
