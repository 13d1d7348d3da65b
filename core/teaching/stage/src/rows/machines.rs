//! The machines layer: the machine of a node. `draw::zones` has the frames around the cards.

use hashslot_message::message;
use hashslot_view::NodeOnStage;

use super::{Row, verbatim};
use crate::Sources;

pub fn rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    // Name the machine in a row only if the node has a zone; otherwise the frame's title names it.
    let location = sources.scene.location(node.port).filter(|location| location.zone.is_some());
    let machine = location.and_then(|location| location.machine.as_ref());
    let row = |name| {
        Row::pair(10, message!("machine"), verbatim(name))
            .or(message!(context "runs on a machine": "on"))
    };
    Vec::from_iter(machine.map(row))
}
