//! Differential tests: the same commands go to a simulated server and a real one, and the replies
//! are compared.

mod commands;
mod data;
mod functions;
mod printer;
mod pubsub;
mod scripts;
mod sessions;
mod settings;
mod standalone;
mod tools;
mod users;
mod values;

use hashslot_store::Reply;
use hashslot_tests::real::{Argv, Connection, parse_command};
use hashslot_tests::wait::eventually;

/// Waits until a node that owns all slots serves them.
fn wait_until_up(node: &mut Connection) {
    eventually("the node serves its slots", || {
        match node.call(&parse_command("CLUSTER INFO")).reply {
            Reply::Bulk(text) => text.starts_with(b"cluster_state:ok").then_some(()),
            _ => None,
        }
    });
}
