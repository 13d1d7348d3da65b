//! The replication layer: the state of each link, offsets, and the backlog.

use hashslot_core::base::Layer;
use hashslot_core::view::scene::{Link, NodeScene, Resync};
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Sources, bytes, counted, work};
use crate::components::stage::rows::{Row, Tone};

/// The label of a replica's link; `None` if it is no replica, or its link is not known.
pub fn link_state(sources: &Sources, node: &NodeOnStage) -> Option<(String, Tone)> {
    let RoleOnStage::Replica { of: Some(master) } = node.role else { return None };
    let replication = &sources.scene.node(node.port)?.replication;
    let is_cut =
        sources.stage.faults.iter().any(|it| it.is_cut && (it.from, it.to) == (master, node.port));
    let is_cut = is_cut && sources.stage.seen_by.is_none();
    // The lag would give away the value of the hidden key, or the reply to WAIT.
    let is_covered = sources.cover_of(node.port).is_some()
        || sources.cover.is_some_and(|cover| cover.hides_links);
    let (text, tone) = match (replication.link?, replication.resync) {
        _ if node.truth == ProcessStatus::Gone => ("link down".to_owned(), Tone::Bad),
        _ if is_covered => ("hidden".to_owned(), Tone::Plain),
        (Link::Down, _) => ("link down".to_owned(), Tone::Bad),
        (Link::Syncing, _) => (work::sync_label(sources, node).to_owned(), Tone::Warn),
        (Link::Up { writes: None }, _) => ("far behind".to_owned(), Tone::Warn),
        (Link::Up { writes: Some(writes @ 1..) }, _) => {
            (format!("{} behind", counted(writes, "write")), Tone::Warn)
        }
        _ if is_cut => return Some(("cut".to_owned(), Tone::Bad)),
        (_, Some(resync)) if sources.layers.has(Layer::Replication) => {
            let how = if resync == Resync::Full { "full resync" } else { "partial resync" };
            (format!("{how} done"), Tone::Good)
        }
        _ => ("in sync".to_owned(), Tone::Plain),
    };
    Some(if is_cut { (format!("cut, {text}"), Tone::Bad) } else { (text, tone) })
}

/// The replication rows shown regardless of the active layers: paused writes and, on a narrow
/// stage, the link state.
pub fn state(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let is_hidden = sources.cover.is_some_and(|cover| cover.hides_pause);
    let paused = (scene.replication.are_writes_paused && !is_hidden)
        .then(|| Row::tag(1, Tone::Warn, "writes are paused").or("writes wait"));
    let link =
        link_state(sources, node).filter(|(_, tone)| sources.is_narrow && *tone != Tone::Plain);
    let link = link.map(|(text, tone)| {
        let short = text
            .rsplit(' ')
            .next()
            .unwrap_or_default()
            .replace("copy", "syncing")
            .replace("done", "synced");
        Row::tag(12, tone, text).or(short)
    });
    paused.into_iter().chain(link).collect()
}

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    if node.truth == ProcessStatus::Gone {
        return Vec::new();
    }
    let buffers = work::buffers(sources, scene);
    // The offset of an idle shard only counts pings.
    if scene.keys.count == 0 {
        return buffers;
    }
    let (used, size) = scene.replication.backlog;
    let offset = Row::pair(13, "offset", scene.replication.offset.to_string());
    let limit = if sources.is_narrow { String::new() } else { format!(" of {}", bytes(size)) };
    let backlog = Row::gauge(17, "backlog", bytes(used) + &limit, (used, size));
    buffers
        .into_iter()
        .chain([offset])
        .chain((node.role == RoleOnStage::Master && used > 0).then_some(backlog))
        .collect()
}
