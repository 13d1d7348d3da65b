//! The source's side of CLUSTER MIGRATION: it answers the target's CLUSTER SYNCSLOTS.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId};
use hashslot_store::Reply;

use super::commands::{error, find_owner, parse_slots};
use super::task::{Operation, State, Task};
use crate::cluster::Cluster;
use crate::cluster::commands::{CommandResult, find_node};
use crate::cluster::peers::MYSELF;
use crate::io::fact::Fact;
use crate::server::{PauseKind, PausePurpose, Server};

/// CLUSTER SYNCSLOTS: CONF greets, SYNC announces the task, RDBCHANNEL asks for the snapshot, and
/// ACK for the handover.
pub(super) fn sync_slots(
    cluster: &mut Cluster,
    conn: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    match (&args[2][..], &args[3..]) {
        (b"CONF", []) => Ok(Reply::ok()),
        (b"SYNC", [id, target, ranges @ ..]) => {
            let id = NodeId::parse(id).ok_or_else(Reply::syntax_error)?;
            let target = cluster.peers[find_node(cluster, target)?].id;
            let (slots, nodes) = (parse_slots(ranges)?, (cluster.id(), target));
            let task = Task::new(id, slots, nodes, Operation::Migrate, server.now_ms());
            begin(cluster, Task { conn, ..task }, server)
        }
        (b"RDBCHANNEL", [_]) => {
            task_in(cluster, conn, State::AwaitingChannel)?.state = State::Sending;
            Ok(Reply::ok())
        }
        (b"ACK", []) => hand_over(cluster, conn, server),
        _ => error("CLUSTER SYNCSLOTS subcommands are only allowed for internal clients"),
    }
}

/// Accepts a task (rule 1).
fn begin(cluster: &mut Cluster, task: Task, server: &mut Server) -> CommandResult {
    if find_owner(cluster, &task.slots)? != MYSELF {
        return error("This node is not the owner of the slots");
    }
    if cluster.migration_tasks.current.as_ref().is_some_and(|task| task.state != State::Failed) {
        return error("Another ASM task is already in progress");
    }
    cluster.cancel_task("new migration requested", server);
    let first = task.slots.iter().next().expect("a range has a slot");
    server.out().note(Fact::SlotsLeaving { count: task.slots.len(), first, to: task.target });
    cluster.migration_tasks.current = Some(task);
    Ok(Reply::ok())
}

/// Returns the source's task on this connection, which must be in `state`.
fn task_in(cluster: &mut Cluster, conn: ConnId, state: State) -> Result<&mut Task, Reply> {
    let task = cluster.migration_tasks.on(Operation::Migrate, conn);
    let task = task.filter(|task| task.state == state);
    task.map_or_else(|| error("No slot migration task in progress"), Ok)
}

/// Pauses writes, and replies with the commands that recreate the keys (rule 2).
fn hand_over(cluster: &mut Cluster, conn: ConnId, server: &mut Server) -> CommandResult {
    let task = task_in(cluster, conn, State::Sending)?;
    let now_ms = server.now_ms();
    (task.state, task.paused_ms) = (State::HandedOver, Some(now_ms));
    server.pause_clients(PausePurpose::Slots, PauseKind::Writes, now_ms + pause_max_ms(server));
    let calls = task.slots.iter().flat_map(|slot| server.restore_commands_for_slot(slot));
    let call = |words: Vec<Bytes>| Reply::Array(words.into_iter().map(Reply::Bulk).collect());
    Ok(Reply::Array(calls.map(call).collect()))
}

fn pause_max_ms(server: &Server) -> u64 {
    const DEFAULT_MS: u64 = 10_000;
    server.config().stored("cluster-slot-migration-write-pause-timeout").unwrap_or(DEFAULT_MS)
}

impl Cluster {
    /// Fails the source's task if the target has left before the handover, or has not claimed the
    /// slots in time after it (rule 3).
    pub(super) fn check_target(&mut self, server: &mut Server) {
        let Some(task) = &mut self.migration_tasks.current else { return };
        let timeout_ms = pause_max_ms(server);
        let why = match task.paused_ms {
            None if server.client(task.conn).is_none() => "Main channel - Connection is closed",
            Some(since_ms) if since_ms + timeout_ms <= server.now_ms() => &format!(
                "Write pause timeout during slot handoff: destination did not take ownership \
                 within {timeout_ms} ms."
            ),
            None | Some(_) => return,
        };
        task.set_error(why);
        self.end_task(State::Failed, server);
    }
}
