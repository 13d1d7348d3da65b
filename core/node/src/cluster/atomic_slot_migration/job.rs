//! Slot migration jobs, on the source or the target.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId, Slot, slot_of_key};
use hashslot_store::Reply;

use super::FIRST_WORDS;

/// The number of jobs kept in the history (`cluster-slot-migration-log-max-len`).
const KEPT: usize = 1_000;

/// Inclusive slot ranges, as (first, last).
pub(super) type Ranges = Vec<(Slot, Slot)>;

#[derive(Clone, Debug)]
pub(super) struct Job {
    pub name: NodeId,
    pub ranges: Ranges,
    pub source: NodeId,
    pub target: NodeId,
    pub part: Part,
    pub state: State,
    /// The error message of a failed job.
    message: String,
    begun_s: u64,
    changed_s: u64,
}

/// Whether this node exports or imports the slots, with the state of that side.
#[derive(Clone, Debug)]
pub(super) enum Part {
    Export {
        conn: ConnId,
        /// When the write pause ends if the source has not seen the new owner, in ms.
        ends_ms: u64,
    },
    Import {
        from: ConnId,
        /// The commands received so far, applied when the failover is granted.
        calls: Vec<Vec<Bytes>>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Connects,
    LogsIn,
    Asks,
    Granted,
    Receives,
    Success,
    Cancelled,
    Failed,
}

impl State {
    const fn name(self) -> &'static str {
        match self {
            State::Connects => "connecting",
            State::LogsIn => "reading-auth-response",
            State::Asks => "reading-establish-response",
            State::Granted => "failover-granted",
            State::Receives => "receiving-snapshot",
            State::Success => "success",
            State::Cancelled => "cancelled",
            State::Failed => "failed",
        }
    }

    pub const fn is_over(self) -> bool {
        matches!(self, State::Success | State::Cancelled | State::Failed)
    }
}

impl Job {
    pub fn new(
        name: NodeId,
        ranges: Ranges,
        (source, target): (NodeId, NodeId),
        part: Part,
        now_s: u64,
    ) -> Job {
        let state = match part {
            Part::Export { .. } => State::Connects,
            Part::Import { .. } => State::Receives,
        };
        let (message, begun_s, changed_s) = (String::new(), now_s, now_s);
        Job { name, ranges, source, target, part, state, message, begun_s, changed_s }
    }

    pub fn slots(&self) -> impl Iterator<Item = Slot> + '_ {
        let all = |(first, last): &(Slot, Slot)| {
            (u64::from(first.number())..=u64::from(last.number())).filter_map(Slot::new)
        };
        self.ranges.iter().flat_map(all)
    }

    pub fn is_export_on(&self, on: ConnId) -> bool {
        matches!(self.part, Part::Export { conn, .. } if conn == on)
    }

    /// Buffers a command until the import ends. Returns `None` unless it is RESTORE or HPEXPIREAT
    /// on a key in the job's slots.
    pub fn keep(&mut self, call: &[Bytes]) -> Option<()> {
        let [name, key, ..] = call else { return None };
        let slot = slot_of_key(key);
        let is_its = self.slots().any(|one| one == slot);
        let makes_key =
            [&b"restore"[..], b"hpexpireat"].iter().any(|it| name.eq_ignore_ascii_case(it));
        let Part::Import { calls, .. } = &mut self.part else { return None };
        (is_its && makes_key).then(|| calls.push(call.to_vec()))
    }

    pub fn enter(&mut self, state: State, now_s: u64) {
        (self.state, self.changed_s) = (state, now_s);
    }

    pub fn fail(&mut self, why: String, now_s: u64) {
        self.message = why;
        self.enter(State::Failed, now_s);
    }

    /// Builds the CLUSTER SYNCSLOTS ESTABLISH command that opens the migration.
    pub fn request(&self) -> Vec<Bytes> {
        let words =
            ["ESTABLISH", "SOURCE", &self.source.to_string(), "NAME", &self.name.to_string()]
                .map(|word| Bytes::copy_from_slice(word.as_bytes()));
        let ranges = self.ranges.iter().flat_map(|(first, last)| [first, last]);
        let ranges = ranges.map(|slot| Bytes::from(slot.to_string()));
        let words = FIRST_WORDS.into_iter().chain(words);
        words.chain([Bytes::from_static(b"SLOTSRANGE")]).chain(ranges).collect()
    }

    pub fn reply(&self) -> Reply {
        let range = |(first, last): &(Slot, Slot)| format!("{first}-{last}");
        let ranges: Vec<String> = self.ranges.iter().map(range).collect();
        let operation = match self.part {
            Part::Export { .. } => "EXPORT",
            Part::Import { .. } => "IMPORT",
        };
        let number = |number: u64| Reply::Integer(number as i64);
        let fields = [
            ("name", Reply::bulk(self.name.to_string())),
            ("operation", Reply::bulk(operation)),
            ("slot_ranges", Reply::bulk(ranges.join(" "))),
            ("target_node", Reply::bulk(self.target.to_string())),
            ("source_node", Reply::bulk(self.source.to_string())),
            ("create_time", number(self.begun_s)),
            ("last_update_time", number(self.changed_s)),
            ("last_ack_time", number(self.changed_s)),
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
        !self.open.is_empty() || self.list.iter().any(|job| !job.state.is_over())
    }

    /// Returns "export" or "import" if a job in progress includes the slot.
    pub(in crate::cluster) fn operation_on(&self, slot: Slot) -> Option<&'static str> {
        let under_way = self.list.iter().filter(|job| !job.state.is_over());
        let job = under_way.into_iter().find(|job| job.slots().any(|one| one == slot))?;
        Some(match job.part {
            Part::Export { .. } => "export",
            Part::Import { .. } => "import",
        })
    }

    pub(super) fn add(&mut self, job: Job) {
        if let Part::Export { conn, .. } = job.part {
            self.open.push(conn);
        }
        self.list.insert(0, job);
        self.list.truncate(KEPT);
    }

    pub(super) fn all(&self) -> &[Job] {
        &self.list
    }

    pub(super) fn under_way(&mut self) -> impl Iterator<Item = &mut Job> {
        self.list.iter_mut().filter(|job| !job.state.is_over())
    }

    pub(super) fn is_any(&self, state: State) -> bool {
        self.list.iter().any(|job| job.state == state)
    }

    pub(super) fn export_on(&mut self, on: ConnId) -> Option<&mut Job> {
        self.under_way().find(|job| job.is_export_on(on))
    }

    pub(super) fn import_on(&mut self, on: ConnId) -> Option<&mut Job> {
        self.under_way().find(|job| matches!(job.part, Part::Import { from, .. } if from == on))
    }

    /// Removes and returns the export connections whose jobs have finished.
    pub(super) fn take_ended(&mut self) -> Vec<ConnId> {
        let list = &self.list;
        let is_used =
            |on: &mut ConnId| list.iter().any(|job| job.is_export_on(*on) && !job.state.is_over());
        self.open.extract_if(.., |on| !is_used(on)).collect()
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{Dice, split_bytes};

    use super::*;

    #[test]
    fn only_calls_that_make_keys_of_its_slots_are_kept() {
        let mut dice = Dice::new(1, "ids", 0);
        let [name, source, target] = [(); 3].map(|()| NodeId::random(&mut dice));
        let slot = slot_of_key(b"bar");
        let part = Part::Import { from: ConnId(1), calls: Vec::new() };
        let mut job = Job::new(name, vec![(slot, slot)], (source, target), part, 0);
        let mut keeps = |line: &str| job.keep(&split_bytes(line.as_bytes()).unwrap()).is_some();
        assert!(keeps("RESTORE bar 0 payload"));
        assert!(keeps("HPEXPIREAT {bar}2 1 FIELDS 1 a"));
        assert!(!keeps("RESTORE foo 0 payload") && !keeps("SET bar 1") && !keeps("FLUSHALL"));
    }
}
