//! Slot migration jobs, on the source or the target.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId, Slot, SlotRange, slot_of_key};
use hashslot_store::Reply;

use super::SYNCSLOTS;
use crate::cluster::{MigrationPhase, MigrationStatus};

/// The number of jobs kept in the history (`cluster-slot-migration-log-max-len`).
const LOG_MAX_LEN: usize = 1_000;

/// Inclusive slot ranges, as (first, last).
pub(super) type Ranges = Vec<(Slot, Slot)>;

#[derive(Clone, Debug)]
pub(super) struct Job {
    pub name: NodeId,
    pub ranges: Ranges,
    pub source: NodeId,
    pub target: NodeId,
    pub direction: Direction,
    pub state: State,
    /// The error message of a failed job.
    message: String,
    created_s: u64,
    updated_s: u64,
}

/// Whether this node exports or imports the slots, with the state of that side.
#[derive(Clone, Debug)]
pub(super) enum Direction {
    Export {
        conn: ConnId,
        /// When the write pause ends if the source has not seen the new owner, in ms.
        ends_ms: u64,
    },
    Import {
        from: ConnId,
        /// The commands received so far, applied when the failover is granted.
        buffered: Vec<Vec<Bytes>>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Connecting,
    Authenticating,
    Establishing,
    FailoverGranted,
    Receiving,
    Success,
    Cancelled,
    Failed,
}

impl State {
    const fn name(self) -> &'static str {
        match self {
            State::Connecting => "connecting",
            State::Authenticating => "reading-auth-response",
            State::Establishing => "reading-establish-response",
            State::FailoverGranted => "failover-granted",
            State::Receiving => "receiving-snapshot",
            State::Success => "success",
            State::Cancelled => "cancelled",
            State::Failed => "failed",
        }
    }

    pub const fn is_finished(self) -> bool {
        matches!(self, State::Success | State::Cancelled | State::Failed)
    }
}

impl Job {
    pub fn new(
        name: NodeId,
        ranges: Ranges,
        (source, target): (NodeId, NodeId),
        direction: Direction,
        now_s: u64,
    ) -> Job {
        let state = match direction {
            Direction::Export { .. } => State::Connecting,
            Direction::Import { .. } => State::Receiving,
        };
        let (message, created_s, updated_s) = (String::new(), now_s, now_s);
        Job { name, ranges, source, target, direction, state, message, created_s, updated_s }
    }

    pub fn slots(&self) -> impl Iterator<Item = Slot> + '_ {
        let all = |(first, last): &(Slot, Slot)| {
            (u64::from(first.number())..=u64::from(last.number())).filter_map(Slot::new)
        };
        self.ranges.iter().flat_map(all)
    }

    pub fn is_export_on(&self, on: ConnId) -> bool {
        matches!(self.direction, Direction::Export { conn, .. } if conn == on)
    }

    /// Buffers a command until the import ends. Returns `None` unless it is RESTORE or HPEXPIREAT
    /// on a key in the job's slots.
    pub fn buffer_command(&mut self, command: &[Bytes]) -> Option<()> {
        let [name, key, ..] = command else { return None };
        let slot = slot_of_key(key);
        let is_its = self.slots().any(|one| one == slot);
        let makes_key =
            [&b"restore"[..], b"hpexpireat"].iter().any(|it| name.eq_ignore_ascii_case(it));
        let Direction::Import { buffered, .. } = &mut self.direction else { return None };
        (is_its && makes_key).then(|| buffered.push(command.to_vec()))
    }

    pub fn set_state(&mut self, state: State, now_s: u64) {
        (self.state, self.updated_s) = (state, now_s);
    }

    pub fn fail(&mut self, why: String, now_s: u64) {
        self.message = why;
        self.set_state(State::Failed, now_s);
    }

    /// Builds the CLUSTER SYNCSLOTS ESTABLISH command that opens the migration.
    pub fn establish_command(&self) -> Vec<Bytes> {
        let args =
            ["ESTABLISH", "SOURCE", &self.source.to_string(), "NAME", &self.name.to_string()]
                .map(|word| Bytes::copy_from_slice(word.as_bytes()));
        let ranges = self.ranges.iter().flat_map(|(first, last)| [first, last]);
        let ranges = ranges.map(|slot| Bytes::from(slot.to_string()));
        let args = SYNCSLOTS.into_iter().chain(args);
        args.chain([Bytes::from_static(b"SLOTSRANGE")]).chain(ranges).collect()
    }

    pub fn reply(&self) -> Reply {
        let range = |(first, last): &(Slot, Slot)| format!("{first}-{last}");
        let ranges: Vec<String> = self.ranges.iter().map(range).collect();
        let operation = match self.direction {
            Direction::Export { .. } => "EXPORT",
            Direction::Import { .. } => "IMPORT",
        };
        let number = |number: u64| Reply::Integer(number as i64);
        let fields = [
            ("name", Reply::bulk(self.name.to_string())),
            ("operation", Reply::bulk(operation)),
            ("slot_ranges", Reply::bulk(ranges.join(" "))),
            ("target_node", Reply::bulk(self.target.to_string())),
            ("source_node", Reply::bulk(self.source.to_string())),
            ("create_time", number(self.created_s)),
            ("last_update_time", number(self.updated_s)),
            ("last_ack_time", number(self.updated_s)),
            ("state", Reply::bulk(self.state.name())),
            ("message", Reply::bulk(self.message.clone())),
            ("cow_size", number(0)),
            ("remaining_repl_size", number(0)),
        ];
        Reply::Map(fields.into_iter().map(|(name, value)| (Reply::bulk(name), value)).collect())
    }
}

/// A node's slot migration jobs, newest first.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct Jobs {
    list: Vec<Job>,
    /// The connections of exports that are not closed yet.
    open: Vec<ConnId>,
}

impl Jobs {
    /// Whether any job is in progress, or has an export connection still to close.
    pub(in crate::cluster) fn are_busy(&self) -> bool {
        !self.open.is_empty() || self.list.iter().any(|job| !job.state.is_finished())
    }

    /// Returns "export" or "import" if a job in progress includes the slot.
    pub(in crate::cluster) fn operation_on(&self, slot: Slot) -> Option<&'static str> {
        let under_way = self.list.iter().filter(|job| !job.state.is_finished());
        let job = under_way.into_iter().find(|job| job.slots().any(|one| one == slot))?;
        Some(match job.direction {
            Direction::Export { .. } => "export",
            Direction::Import { .. } => "import",
        })
    }

    /// Returns `import` if any import is unfinished, or else `export` if any export is.
    pub(in crate::cluster) fn any_operation(&self) -> Option<&'static str> {
        let mut under_way = self.list.iter().filter(|job| !job.state.is_finished());
        if under_way.clone().any(|job| matches!(job.direction, Direction::Import { .. })) {
            return Some("import");
        }
        under_way.next().map(|_| "export")
    }

    /// The status of each job, newest first.
    pub(in crate::cluster) fn statuses(&self) -> impl Iterator<Item = MigrationStatus> + '_ {
        self.list.iter().map(|job| MigrationStatus {
            slots: job.ranges.iter().map(|&(first, last)| SlotRange { first, last }).collect(),
            source: job.source,
            target: job.target,
            phase: match job.state {
                State::Connecting | State::Authenticating | State::Establishing => {
                    MigrationPhase::Starting
                }
                State::Receiving => MigrationPhase::Copying,
                State::FailoverGranted => MigrationPhase::Handover,
                State::Success => MigrationPhase::Done,
                State::Cancelled => MigrationPhase::Cancelled,
                State::Failed => MigrationPhase::Failed,
            },
            retries: 0,
            ended_ms: job.state.is_finished().then_some(job.updated_s * 1_000),
        })
    }

    pub(super) fn add(&mut self, job: Job) {
        if let Direction::Export { conn, .. } = job.direction {
            self.open.push(conn);
        }
        self.list.insert(0, job);
        self.list.truncate(LOG_MAX_LEN);
    }

    pub(super) fn all(&self) -> &[Job] {
        &self.list
    }

    pub(super) fn in_progress(&mut self) -> impl Iterator<Item = &mut Job> {
        self.list.iter_mut().filter(|job| !job.state.is_finished())
    }

    pub(super) fn is_any(&self, state: State) -> bool {
        self.list.iter().any(|job| job.state == state)
    }

    pub(super) fn export_on(&mut self, on: ConnId) -> Option<&mut Job> {
        self.in_progress().find(|job| job.is_export_on(on))
    }

    pub(super) fn import_on(&mut self, on: ConnId) -> Option<&mut Job> {
        self.in_progress()
            .find(|job| matches!(job.direction, Direction::Import { from, .. } if from == on))
    }

    /// Removes and returns the export connections whose jobs have finished.
    pub(super) fn take_ended(&mut self) -> Vec<ConnId> {
        let list = &self.list;
        let is_used = |on: &mut ConnId| {
            list.iter().any(|job| job.is_export_on(*on) && !job.state.is_finished())
        };
        self.open.extract_if(.., |on| !is_used(on)).collect()
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{SimRng, split_bytes};

    use super::*;

    #[test]
    fn only_commands_that_restore_its_keys_are_buffered() {
        let mut rng = SimRng::new(1, "ids", 0);
        let [name, source, target] = [(); 3].map(|()| NodeId::random(&mut rng));
        let slot = slot_of_key(b"bar");
        let direction = Direction::Import { from: ConnId(1), buffered: Vec::new() };
        let mut job = Job::new(name, vec![(slot, slot)], (source, target), direction, 0);
        let mut keeps =
            |line: &str| job.buffer_command(&split_bytes(line.as_bytes()).unwrap()).is_some();
        assert!(keeps("RESTORE bar 0 payload"));
        assert!(keeps("HPEXPIREAT {bar}2 1 FIELDS 1 a"));
        assert!(!keeps("RESTORE foo 0 payload") && !keeps("SET bar 1") && !keeps("FLUSHALL"));
    }
}
