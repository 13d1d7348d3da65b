//! Card rows for slow operations (loading, full resync, saving), output buffers and disk errors.

use hashslot_message::{Arg, Message, format_bytes, message, plural};
use hashslot_node::{Blocker, Progress, ReplicaBuffer};
use hashslot_view::scene::NodeScene;
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Kind, Row, Tone, part_of, time, verbatim};
use crate::Sources;
use crate::units::percent;

/// The rows shown regardless of the active layers, because they explain why a node fails to serve.
pub fn state(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let work = &scene.work;
    let is_alive = node.truth != ProcessStatus::Gone;
    let hides_error =
        sources.cover.is_some_and(|cover| cover.hides_refusal && cover.is_asked(node.port));
    let refusal = |text| Some(Row::tag(1, Tone::Bad, text).or(verbatim("MISCONF")));
    let disk = match (work.is_disk_full, work.disk_error.filter(|_| is_alive && !hides_error)) {
        (true, Some(_)) => refusal(message!("disk is full: MISCONF")),
        (false, Some(_)) => refusal(message!("answers MISCONF")),
        (true, None) => {
            Some(Row::tag(2, Tone::Warn, message!("disk is full")).or(message!("disk full")))
        }
        (false, None) => None,
    };
    if !is_alive {
        return Vec::from_iter(disk);
    }
    let blocked = work.blocked.as_ref().map(|(by, progress)| blocked(by, progress));
    let loading = work.loading.map(|load| {
        progress(1, if hides_error { message!("loads") } else { verbatim("LOADING") }, load)
    });
    // Hide resync progress during a question about this replica's keys: it reveals the answer.
    let is_shown = sources.cover_of(node.port).is_none();
    let number = scene.replication.sync_attempts;
    let attempt = (number > 1 && is_shown).then(|| {
        Row::tag(1, Tone::Bad, message!("resync starts again: attempt {number}", number))
            .or(message!("attempt {number}", number))
    });
    let copy = buffer_of(sources, node).and_then(|buffer| buffer.transfer).filter(|_| is_shown);
    let copy = copy.map(|copy| {
        let name = message!("copies {size}", size = Arg::Bytes(copy.bytes));
        progress(2, name, copy).or(message!("copy"))
    });
    [blocked, attempt, loading, copy, disk].into_iter().flatten().collect()
}

fn blocked(by: &Blocker, progress: &Progress) -> Row {
    let command = |command: &str| (message!("blocked by {command}", command), verbatim(command));
    let (name, short) = match by {
        Blocker::Command(name) => command(name),
        Blocker::Fork => command("fork"),
        Blocker::Flush | Blocker::Expiry => (message!("blocked by deleting"), message!("deleting")),
    };
    let parts = (progress.done_bytes, progress.bytes);
    Row::gauge(0, name, time(progress.left), parts).or(short).toned(Tone::Bad)
}

/// A master's output buffers and their overflows, for the replication layer.
pub fn buffers(sources: &Sources, scene: &NodeScene) -> Vec<Row> {
    let row = |buffer: &ReplicaBuffer| {
        let name = message!("buffer for {replica}", replica = Arg::Node(buffer.port));
        let used = format_bytes(buffer.bytes);
        let Some(limit) = buffer.limit_bytes else { return Row::pair(3, name, verbatim(used)) };
        let amounts = match sources.is_narrow() {
            true => percent(buffer.bytes.saturating_mul(100) / limit),
            false => part_of(used, format_bytes(limit)),
        };
        let tone = if buffer.bytes >= limit - limit / 4 { Tone::Bad } else { Tone::Warn };
        Row::gauge(3, name, amounts, (buffer.bytes, limit)).toned(tone)
    };
    let rows = scene.work.replicas.iter().map(|buffer| row(buffer).or(message!("buffer")));
    rows.chain(overflows(sources, scene.port)).collect()
}

/// A row that counts how often `master` has disconnected a replica for a full output buffer, since
/// that replica's last successful resync.
fn overflows(sources: &Sources, master: u16) -> Option<Row> {
    let replicas = sources.stage.nodes.iter().filter(|node| {
        node.role == RoleOnStage::Replica { of: Some(master) }
            && sources.cover_of(node.port).is_none()
    });
    let replicas = replicas.filter_map(|node| sources.scene.node(node.port));
    let count: u32 = replicas.map(|replica| replica.replication.overflows).sum();
    (count > 0).then(|| {
        let text = plural!(count, "buffer was full once", "buffer was full {count} times");
        let row = Row::new(Kind::Crosses(count), 3, text, None);
        row.or(message!("{count}\u{d7} full", count)).toned(Tone::Bad)
    })
}

/// A background save, for the disk layer.
pub fn saving(node: &NodeOnStage, scene: &NodeScene) -> Option<Row> {
    let saving = scene.work.saving.filter(|_| node.truth != ProcessStatus::Gone)?;
    Some(progress(4, message!("saves a snapshot"), saving).or(message!("saves")).toned(Tone::Own))
}

/// The label of a replica's link during a full resync.
pub fn sync_label(sources: &Sources, node: &NodeOnStage) -> Message {
    if sources.scene.node(node.port).is_some_and(|scene| scene.work.loading.is_some()) {
        return message!("loads a full copy");
    }
    match buffer_of(sources, node).and_then(|buffer| buffer.transfer) {
        Some(_) => message!("gets a full copy"),
        None => message!("waits for a full copy"),
    }
}

/// The output buffer that the master of `node` holds for this replica.
fn buffer_of(sources: &Sources, node: &NodeOnStage) -> Option<ReplicaBuffer> {
    let RoleOnStage::Replica { of: Some(master) } = node.role else { return None };
    sources.node(master).filter(|master| master.truth != ProcessStatus::Gone)?;
    let buffers = &sources.scene.node(master)?.work.replicas;
    buffers.iter().find(|buffer| buffer.port == node.port).copied()
}

fn progress(rank: u8, name: Message, progress: Progress) -> Row {
    let done = progress.percent();
    Row::gauge(rank, name, percent(done), (done, 100)).toned(Tone::Warn)
}
