//! The tasks of CLUSTER MIGRATION, on the source or the target.

use hashslot_base::{ConnId, NodeId, Slot, SlotSet};
use hashslot_store::Reply;

use crate::cluster::{MigrationPhase, MigrationStatus};

#[derive(Clone, Debug)]
pub(super) struct Task {
    pub id: NodeId,
    pub slots: SlotSet,
    pub source: NodeId,
    pub target: NodeId,
    pub operation: Operation,
    pub state: State,
    /// The connection from the target to the source.
    pub conn: ConnId,
    pub last_error: String,
    pub retries: u64,
    pub created_ms: u64,
    /// When the latest attempt began.
    pub started_ms: u64,
    /// When the source paused writes.
    pub paused_ms: Option<u64>,
    pub ended_ms: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operation {
    Import,
    Migrate,
}

/// The state of a task. The first seven are the target's, the next three the source's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Connecting,
    Authenticating,
    Greeting,
    Announcing,
    AuthenticatingChannel,
    RequestingSnapshot,
    Receiving,
    AwaitingChannel,
    Sending,
    HandedOver,
    Completed,
    Cancelled,
    Failed,
}

impl State {
    const fn name(self) -> &'static str {
        match self {
            State::Connecting => "connecting",
            State::Authenticating => "auth-reply",
            State::Greeting => "handshake-reply",
            State::Announcing => "syncslots-reply",
            State::AuthenticatingChannel | State::RequestingSnapshot => "init-rdbchannel",
            State::Receiving => "wait-stream-eof",
            State::AwaitingChannel => "wait-rdbchannel",
            State::Sending => "send-stream",
            State::HandedOver => "stream-eof",
            State::Completed => "completed",
            State::Cancelled => "canceled",
            State::Failed => "failed",
        }
    }
}

impl Task {
    pub fn new(
        id: NodeId,
        slots: SlotSet,
        (source, target): (NodeId, NodeId),
        operation: Operation,
        now_ms: u64,
    ) -> Task {
        Task {
            id,
            slots,
            source,
            target,
            operation,
            state: match operation {
                Operation::Import => State::Connecting,
                Operation::Migrate => State::AwaitingChannel,
            },
            conn: ConnId(0),
            last_error: String::new(),
            retries: 0,
            created_ms: now_ms,
            started_ms: now_ms,
            paused_ms: None,
            ended_ms: None,
        }
    }

    /// Records an error together with the state in which it happened.
    pub fn set_error(&mut self, why: &str) {
        let channel = match self.state {
            State::AuthenticatingChannel => "auth-reply",
            State::RequestingSnapshot => "rdbchannel-reply",
            State::Receiving | State::Sending | State::HandedOver => "completed",
            _ => "none",
        };
        let state = self.state.name();
        self.last_error = format!("{why} (state: {state}, rdb_channel_state: {channel})");
    }

    /// The task's entry in CLUSTER MIGRATION STATUS.
    pub fn reply(&self) -> Reply {
        let ranges = self.slots.ranges();
        let ranges: Vec<_> = ranges.iter().map(|it| format!("{}-{}", it.first, it.last)).collect();
        let operation = match self.operation {
            Operation::Import => "import",
            Operation::Migrate => "migrate",
        };
        let pause = self.paused_ms.zip(self.ended_ms).filter(|_| self.state == State::Completed);
        let number = |number: u64| Reply::Integer(number as i64);
        let fields = [
            ("id", Reply::bulk(self.id.to_string())),
            ("slots", Reply::bulk(ranges.join(" "))),
            ("source", Reply::bulk(self.source.to_string())),
            ("dest", Reply::bulk(self.target.to_string())),
            ("operation", Reply::bulk(operation)),
            ("state", Reply::bulk(self.state.name())),
            ("last_error", Reply::bulk(self.last_error.clone())),
            ("retries", number(self.retries)),
            ("create_time", number(self.created_ms)),
            ("start_time", number(self.started_ms)),
            ("end_time", self.ended_ms.map_or(Reply::Integer(-1), number)),
            ("write_pause_ms", number(pause.map_or(0, |(from, to)| to.saturating_sub(from)))),
        ];
        Reply::Map(fields.into_iter().map(|(name, value)| (Reply::bulk(name), value)).collect())
    }
}

/// A node's current task and its finished ones.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct Tasks {
    pub(super) current: Option<Task>,
    /// Newest first.
    archived: Vec<Task>,
}

impl Tasks {
    pub(super) const ARCHIVE_LEN_DEFAULT: usize = 32;

    /// Whether a task is in progress, or is a failed import that will be repeated.
    pub(in crate::cluster) fn is_active(&self) -> bool {
        self.current.is_some()
    }

    /// Whether this node is the source of the current task, and the task includes the slot.
    pub(in crate::cluster) fn is_exporting(&self, slot: Slot) -> bool {
        let current = self.current.as_ref();
        current
            .is_some_and(|task| task.operation == Operation::Migrate && task.slots.contains(slot))
    }

    /// The target's connection, if this node is the source of the current task.
    pub(in crate::cluster) fn target_conn(&self) -> Option<ConnId> {
        let task = self.current.as_ref()?;
        (task.operation == Operation::Migrate).then_some(task.conn)
    }

    /// Returns the error of CLUSTER SETSLOT for a slot of the current task.
    pub(in crate::cluster) fn check_not_moving(&self, slot: Slot) -> Result<(), Reply> {
        match self.current.as_ref().is_some_and(|task| task.slots.contains(slot)) {
            true => Err(Reply::error(format!(
                "ERR Slot {slot} is currently in an active atomic slot migration. CLUSTER SETSLOT \
                 cannot be used at this time. To perform a legacy slot migration instead, first \
                 cancel the ongoing task with CLUSTER MIGRATION CANCEL"
            ))),
            false => Ok(()),
        }
    }

    /// The current task, then the finished ones.
    pub(super) fn all(&self) -> impl Iterator<Item = &Task> {
        self.current.as_ref().into_iter().chain(&self.archived)
    }

    /// The status of each task, newest first.
    pub(in crate::cluster) fn statuses(&self) -> impl Iterator<Item = MigrationStatus> + '_ {
        self.all().map(|task| MigrationStatus {
            slots: task.slots.ranges(),
            source: task.source,
            target: task.target,
            phase: match task.state {
                State::Connecting | State::Authenticating | State::Greeting | State::Announcing => {
                    MigrationPhase::Starting
                }
                State::AuthenticatingChannel
                | State::RequestingSnapshot
                | State::Receiving
                | State::AwaitingChannel
                | State::Sending => MigrationPhase::Copying,
                State::HandedOver => MigrationPhase::Handover,
                State::Completed => MigrationPhase::Done,
                State::Cancelled => MigrationPhase::Cancelled,
                State::Failed => MigrationPhase::Failed,
            },
            retries: task.retries,
            ended_ms: task.ended_ms,
        })
    }

    /// The current task, if it has this operation and runs on this connection.
    pub(super) fn on(&mut self, operation: Operation, conn: ConnId) -> Option<&mut Task> {
        self.current.as_mut().filter(|task| task.operation == operation && task.conn == conn)
    }

    pub(super) fn archive(&mut self, task: Task, len_max: usize) {
        self.archived.insert(0, task);
        self.archived.truncate(len_max);
    }
}
