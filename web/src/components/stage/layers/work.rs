//! The rows for slow work: loads, copies and saves, output buffers, a full disk, a slow command.

use hashslot_core::node::{Blocker, Progress, ReplicaBuffer};
use hashslot_core::view::scene::NodeScene;
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage, format_bytes};

use super::{Sources, duration};
use crate::components::stage::rows::{Kind, Row, Tone};

/// The rows shown regardless of the active layers, because they explain why a node fails to serve.
pub fn state(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let work = &scene.work;
    let is_alive = node.truth != ProcessStatus::Gone;
    let hides_error = sources.cover.is_some_and(|cover| cover.hides_refusal);
    let disk = match (work.is_disk_full, work.disk_error.filter(|_| is_alive && !hides_error)) {
        (true, Some(_)) => Some(Row::tag(1, Tone::Bad, "disk is full: MISCONF").or("MISCONF")),
        (false, Some(_)) => Some(Row::tag(1, Tone::Bad, "answers MISCONF").or("MISCONF")),
        (true, None) => Some(Row::tag(2, Tone::Warn, "disk is full").or("disk full")),
        (false, None) => None,
    };
    if !is_alive {
        return Vec::from_iter(disk);
    }
    let blocked = work.blocked.as_ref().map(|(by, progress)| {
        let name = match by {
            Blocker::Command(name) => name,
            Blocker::Fork => "fork",
            Blocker::Flush | Blocker::Expiry => "deleting",
        };
        let parts = (progress.done_bytes, progress.bytes);
        Row::gauge(0, format!("blocked by {name}"), duration(progress.left), parts)
            .or(name)
            .toned(Tone::Bad)
    });
    let name = if hides_error { "loads" } else { "LOADING" };
    let loading = work.loading.map(|load| progress(1, name, load));
    // The state of a resync tells whether the replica has the hidden keys.
    let is_shown = sources.cover_of(node.port).is_none();
    let attempts = scene.replication.sync_attempts;
    let attempt = (attempts > 1 && is_shown).then(|| {
        Row::tag(1, Tone::Bad, format!("resync starts again: attempt {attempts}"))
            .or(format!("attempt {attempts}"))
    });
    let copy = buffer_of(sources, node).and_then(|buffer| buffer.transfer).filter(|_| is_shown);
    let copy =
        copy.map(|it| progress(2, format!("copies {}", format_bytes(it.bytes)), it).or("copy"));
    [blocked, attempt, loading, copy, disk].into_iter().flatten().collect()
}

/// A master's output buffers and their overflows, for the replication layer.
pub fn buffers(sources: &Sources, scene: &NodeScene) -> Vec<Row> {
    let row = |buffer: &ReplicaBuffer| {
        let (name, used) = (format!("buffer for {}", buffer.port), format_bytes(buffer.bytes));
        let Some(limit) = buffer.limit_bytes else { return Row::pair(3, name, used).or("buffer") };
        let amounts = match sources.is_narrow {
            true => format!("{} %", buffer.bytes.saturating_mul(100) / limit),
            false => format!("{used} of {}", format_bytes(limit)),
        };
        let tone = if buffer.bytes >= limit - limit / 4 { Tone::Bad } else { Tone::Warn };
        Row::gauge(3, name, amounts, (buffer.bytes, limit)).or("buffer").toned(tone)
    };
    scene.work.replicas.iter().map(row).chain(overflows(sources, scene.port)).collect()
}

/// A cross for each time that `master` has dropped a replica that is still without its copy.
fn overflows(sources: &Sources, master: u16) -> Option<Row> {
    let replicas = sources.stage.nodes.iter().filter(|node| {
        node.role == RoleOnStage::Replica { of: Some(master) }
            && sources.cover_of(node.port).is_none()
    });
    let replicas = replicas.filter_map(|node| sources.scene.node(node.port));
    let count: u32 = replicas.map(|replica| replica.replication.overflows).sum();
    let text = match count {
        0 => return None,
        1 => "buffer was full once".to_owned(),
        _ => format!("buffer was full {count} times"),
    };
    Some(
        Row::new(Kind::Crosses(count), 3, text, "")
            .or(format!("{count}\u{d7} full"))
            .toned(Tone::Bad),
    )
}

/// A background save, for the disk layer.
pub fn saving(node: &NodeOnStage, scene: &NodeScene) -> Option<Row> {
    let saving = scene.work.saving.filter(|_| node.truth != ProcessStatus::Gone)?;
    Some(progress(4, "saves a snapshot", saving).or("saves").toned(Tone::Own))
}

/// The label of a replica's link during a full resync.
pub fn sync_label(sources: &Sources, node: &NodeOnStage) -> &'static str {
    if sources.scene.node(node.port).is_some_and(|scene| scene.work.loading.is_some()) {
        return "loads a full copy";
    }
    match buffer_of(sources, node).and_then(|buffer| buffer.transfer) {
        Some(_) => "gets a full copy",
        None => "waits for a full copy",
    }
}

/// The buffer that the master of the replica `node` keeps for it.
fn buffer_of(sources: &Sources, node: &NodeOnStage) -> Option<ReplicaBuffer> {
    let RoleOnStage::Replica { of: Some(master) } = node.role else { return None };
    sources.node(master).filter(|master| master.truth != ProcessStatus::Gone)?;
    sources.scene.node(master)?.work.replicas.iter().find(|it| it.port == node.port).copied()
}

fn progress(rank: u8, name: impl Into<String>, progress: Progress) -> Row {
    let percent = progress.percent();
    Row::gauge(rank, name, format!("{percent} %"), (percent, 100)).toned(Tone::Warn)
}
