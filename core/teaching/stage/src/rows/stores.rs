//! The disk and the backlog of a node, as things below its tiles.

use hashslot_message::{message, plural};
use hashslot_node::Design;
use hashslot_view::scene::NodeScene;
use hashslot_view::scene::things::CardPart;
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Kind, Row};
use crate::Sources;
use crate::units::bytes;

/// What a restart would load.
pub fn disk(scene: &NodeScene) -> Row {
    let keys = scene.disk.loaded_keys;
    let kind = Kind::Disk { has_keys: keys > 0 };
    let row = match keys {
        0 => Row::new(kind, 0, message!("disk: empty"), None),
        _ => Row::new(kind, 0, plural!(keys, "disk: {count} key", "disk: {count} keys"), None),
    };
    row.or(message!("disk: {keys}", keys)).or_count(keys).named(CardPart::Disk)
}

/// The latest writes that a running master can send again.
pub fn backlog(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Option<Row> {
    let exists = !sources.scene.designs.has(Design::NoBacklog);
    let name = match exists {
        true => message!("backlog: {size}", size = bytes(scene.replication.backlog.0)),
        false => message!("no backlog"),
    };
    let short = if exists { message!("backlog") } else { message!("none") };

    let row = Row::new(Kind::Backlog { exists }, 1, name, None).or(short);
    let is_serving = node.role == RoleOnStage::Master && node.truth != ProcessStatus::Gone;
    is_serving.then(|| row.named(CardPart::Backlog))
}
