//! The machines layer: the machine of a node. `zones` draws the frames around the cards.

use hashslot_core::view::NodeOnStage;

use super::Sources;
use crate::components::stage::rows::Row;

pub fn rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    // Without a zone, the frame names the machine.
    let location = sources.scene.location(node.port).filter(|it| it.zone.is_some());
    let machine = location.and_then(|it| it.machine.as_ref());
    machine.map(|name| Row::pair(10, "machine", name).or("on")).into_iter().collect()
}
