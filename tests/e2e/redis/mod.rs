//! A simulated server beside the real one: the same is asked of both, and the answers are compared.

mod commands;
mod data;
mod functions;
mod printer;
mod pubsub;
mod scripts;
mod sessions;
mod standalone;
mod tools;
mod users;
mod values;

use hashslot_tests::real::{Call, call};
