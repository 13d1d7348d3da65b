//! The properties that a search looks for, and the checker that detects them.

use std::fmt;
use std::str::FromStr;

use hashslot_base::TextError;
use hashslot_sim::checker::Auditor;
use hashslot_sim::checker::hazard::{Hazard, LostHow};
use hashslot_sim::condition::Condition;
use hashslot_sim::{EventKind, Trace, World};
use serde::{Deserialize, Serialize};

/// A property to search for in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Quarry {
    /// An acknowledged write is lost because the slot's new owner lacks it.
    LostInFailover,
    /// A write acknowledged by a superseded master is lost.
    LostInMinority,
    /// An acknowledged write is lost because its master restarts without its data.
    EmptyMaster,
    /// Two masters serve the same slot at once.
    TwoMasters,
    /// A read returns an older value than one acknowledged before it.
    StaleRead,
    /// A replica returns a value that its master has already replaced.
    StaleReplica,
    /// Two clients hold the same lock.
    LockHeldTwice,
    /// Any invariant is violated.
    Invariant,
    /// This condition holds.
    Condition(Condition),
}

impl Quarry {
    /// The properties that are hazards: anomalies that Redis permits.
    pub const HAZARDS: [Quarry; 7] = [
        Quarry::LostInFailover,
        Quarry::LostInMinority,
        Quarry::EmptyMaster,
        Quarry::TwoMasters,
        Quarry::StaleRead,
        Quarry::StaleReplica,
        Quarry::LockHeldTwice,
    ];

    /// Returns the property for a hazard event; `None` for other events.
    pub fn of(event: &EventKind) -> Option<Quarry> {
        let EventKind::Hazard(hazard) = event else { return None };
        Some(match **hazard {
            Hazard::WriteLost { how, .. } => match how {
                LostHow::Promotion | LostHow::Given => Quarry::LostInFailover,
                LostHow::OutdatedMaster => Quarry::LostInMinority,
                LostHow::FullSync | LostHow::Restart => Quarry::EmptyMaster,
            },
            Hazard::TwoMasters { .. } => Quarry::TwoMasters,
            Hazard::StaleRead { .. } => Quarry::StaleRead,
            Hazard::StaleReplica { .. } => Quarry::StaleReplica,
            Hazard::LockHeldTwice { .. } => Quarry::LockHeldTwice,
        })
    }

    /// The property's identifier, such as `two-masters`; `condition` for any condition.
    pub const fn name(self) -> &'static str {
        match self {
            Quarry::LostInFailover => "lost-in-failover",
            Quarry::LostInMinority => "lost-in-minority",
            Quarry::EmptyMaster => "empty-master",
            Quarry::TwoMasters => "two-masters",
            Quarry::StaleRead => "stale-read",
            Quarry::StaleReplica => "stale-replica",
            Quarry::LockHeldTwice => "lock-held-twice",
            Quarry::Invariant => "broken-invariant",
            Quarry::Condition(_) => "condition",
        }
    }
}

/// Formats the property as one word, usable as a file name.
impl fmt::Display for Quarry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Quarry::Condition(condition) => f.write_str(&condition.to_string().replace(' ', "-")),
            named => f.write_str(named.name()),
        }
    }
}

impl FromStr for Quarry {
    type Err = TextError;

    fn from_str(text: &str) -> Result<Quarry, TextError> {
        let mut named = Quarry::HAZARDS.into_iter().chain([Quarry::Invariant]);
        let condition = || Condition::parse(&text.replace('-', " ")).map(Quarry::Condition);
        named.find(|quarry| quarry.name() == text).map_or_else(condition, Ok)
    }
}

impl TryFrom<String> for Quarry {
    type Error = TextError;

    fn try_from(text: String) -> Result<Quarry, TextError> {
        text.parse()
    }
}

impl From<Quarry> for String {
    fn from(quarry: Quarry) -> String {
        quarry.to_string()
    }
}

/// An incremental checker of properties over one run.
pub(super) struct Lookout {
    wanted: Vec<Quarry>,
    read: usize,
    auditor: Auditor,
}

impl Lookout {
    pub(super) fn new(wanted: &[Quarry]) -> Lookout {
        Lookout { wanted: wanted.to_vec(), read: 0, auditor: Auditor::default() }
    }

    /// Returns the wanted properties found since the last call. Each is reported once.
    pub(super) fn look(&mut self, world: &World, trace: &Trace) -> Vec<Quarry> {
        let news = trace.from(std::mem::replace(&mut self.read, trace.len()));
        let hazards: Vec<Quarry> = news.filter_map(|event| Quarry::of(&event.kind)).collect();
        let is_seen = |quarry: &mut Quarry| match quarry {
            Quarry::Invariant => !self.auditor.broken(world, trace).is_empty(),
            Quarry::Condition(condition) => world.holds(condition),
            hazard => hazards.contains(hazard),
        };
        self.wanted.extract_if(.., is_seen).collect()
    }

    pub(super) fn has_seen_all(&self) -> bool {
        self.wanted.is_empty()
    }
}
