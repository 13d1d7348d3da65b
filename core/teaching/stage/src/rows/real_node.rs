//! The rows of a simulated node that stands for a node of a real cluster.

use hashslot_message::message;

use super::{Row, verbatim};
use crate::RealNode;

/// The number of leading characters by which Redis's tools abbreviate an id.
const SHORT_ID: usize = 8;

pub fn rows(node: &RealNode) -> Vec<Row> {
    let address =
        node.address.map(|address| Row::pair(10, message!("listed at"), verbatim(address)));
    let id: String = node.id.chars().take(SHORT_ID).collect();
    let id = (!id.is_empty()).then(|| Row::pair(12, message!("id"), verbatim(id)));
    address.into_iter().chain(id).collect()
}
