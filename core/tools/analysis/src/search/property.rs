//! The properties that a search looks for, and the checker that detects them.

use std::fmt;
use std::str::FromStr;

use hashslot_base::TextError;
use hashslot_sim::checker::Auditor;
use hashslot_sim::checker::hazard::{Hazard, WriteLossCause};
use hashslot_sim::condition::Condition;
use hashslot_sim::{EventKind, Trace, World};
use serde::{Deserialize, Serialize};

/// A property to search for in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Property {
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

impl Property {
    /// The properties that are hazards: anomalies that Redis permits.
    pub const HAZARDS: [Property; 7] = [
        Property::LostInFailover,
        Property::LostInMinority,
        Property::EmptyMaster,
        Property::TwoMasters,
        Property::StaleRead,
        Property::StaleReplica,
        Property::LockHeldTwice,
    ];

    /// Returns the property for a hazard event; `None` for other events.
    pub fn of(event: &EventKind) -> Option<Property> {
        let EventKind::Hazard(hazard) = event else { return None };
        Some(match **hazard {
            Hazard::WriteLost { how, .. } => match how {
                WriteLossCause::Promotion | WriteLossCause::Given => Property::LostInFailover,
                WriteLossCause::OutdatedMaster => Property::LostInMinority,
                WriteLossCause::FullSync | WriteLossCause::Restart => Property::EmptyMaster,
            },
            Hazard::TwoMasters { .. } => Property::TwoMasters,
            Hazard::StaleRead { .. } => Property::StaleRead,
            Hazard::StaleReplica { .. } => Property::StaleReplica,
            Hazard::LockHeldTwice { .. } => Property::LockHeldTwice,
        })
    }

    /// The property's identifier, such as `two-masters`; `condition` for any condition.
    pub const fn name(self) -> &'static str {
        match self {
            Property::LostInFailover => "lost-in-failover",
            Property::LostInMinority => "lost-in-minority",
            Property::EmptyMaster => "empty-master",
            Property::TwoMasters => "two-masters",
            Property::StaleRead => "stale-read",
            Property::StaleReplica => "stale-replica",
            Property::LockHeldTwice => "lock-held-twice",
            Property::Invariant => "broken-invariant",
            Property::Condition(_) => "condition",
        }
    }
}

/// Formats the property as one word, usable as a file name.
impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Property::Condition(condition) => f.write_str(&condition.to_string().replace(' ', "-")),
            named => f.write_str(named.name()),
        }
    }
}

impl FromStr for Property {
    type Err = TextError;

    fn from_str(text: &str) -> Result<Property, TextError> {
        let mut named = Property::HAZARDS.into_iter().chain([Property::Invariant]);
        let condition = || Condition::parse(&text.replace('-', " ")).map(Property::Condition);
        named.find(|property| property.name() == text).map_or_else(condition, Ok)
    }
}

impl TryFrom<String> for Property {
    type Error = TextError;

    fn try_from(text: String) -> Result<Property, TextError> {
        text.parse()
    }
}

impl From<Property> for String {
    fn from(property: Property) -> String {
        property.to_string()
    }
}

/// An incremental checker of properties over one run.
pub(super) struct PropertyChecker {
    wanted: Vec<Property>,
    read: usize,
    auditor: Auditor,
}

impl PropertyChecker {
    pub(super) fn new(wanted: &[Property]) -> PropertyChecker {
        PropertyChecker { wanted: wanted.to_vec(), read: 0, auditor: Auditor::default() }
    }

    /// Returns the wanted properties found since the last call. Each is reported once.
    pub(super) fn check(&mut self, world: &World, trace: &Trace) -> Vec<Property> {
        let new_events = trace.from(std::mem::replace(&mut self.read, trace.len()));
        let hazards: Vec<Property> =
            new_events.filter_map(|event| Property::of(&event.kind)).collect();
        let is_seen = |property: &mut Property| match property {
            Property::Invariant => !self.auditor.violations(world, trace).is_empty(),
            Property::Condition(condition) => world.holds(condition),
            hazard => hazards.contains(hazard),
        };
        self.wanted.extract_if(.., is_seen).collect()
    }

    pub(super) fn has_seen_all(&self) -> bool {
        self.wanted.is_empty()
    }
}
