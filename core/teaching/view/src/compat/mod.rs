//! Public functions kept only for compatibility with earlier releases.

use hashslot_base::{ActorId, Time};
use hashslot_sim::trace::Trace;

use crate::{Flight, Milestone, Names, Redirected, Traffic, flights_of, redirects_of};

/// Returns the messages that arrived or were lost in `(after, until]`, filtered by `traffic`.
/// `outside` is the actor that represents external clients.
pub fn flights(
    trace: &Trace,
    names: &Names,
    (origin, outside): (Time, Option<ActorId>),
    (after, until): (Time, Time),
    traffic: Traffic,
) -> Vec<Flight> {
    flights_of((trace, None), names, (origin, outside), (after, until), traffic)
}

/// Returns the last redirects of external clients before trace position `until`, oldest first.
pub fn redirects(
    trace: &Trace,
    names: &Names,
    (outside, origin): (ActorId, Time),
    until: usize,
) -> Vec<Redirected> {
    redirects_of((trace, None), names, (outside, origin), until)
}

#[doc(hidden)]
impl Milestone {
    #[deprecated(note = "use `message`, which can be translated")]
    pub const fn label(self) -> &'static str {
        match self {
            Milestone::Step => "step",
            Milestone::Pfail => "PFAIL",
            Milestone::Fail => "FAIL",
            Milestone::Sdown => "SDOWN",
            Milestone::Odown => "ODOWN",
            Milestone::Down => "cluster down",
            Milestone::Up => "cluster up",
            Milestone::Scheduled => "delay",
            Milestone::Handover => "handover",
            Milestone::Election => "election",
            Milestone::Refused => "no vote",
            Milestone::Won => "new master",
            Milestone::Lost => "write lost",
            Milestone::TwoMasters => "two masters",
            Milestone::Stale => "stale read",
            Milestone::LockedTwice => "lock held twice",
        }
    }
}

impl crate::diagram::DiagramFilter {
    /// Returns the indices of the matching rows. Both ends of a message match, or neither.
    pub fn rows(&self, diagram: &crate::diagram::Diagram) -> Vec<u32> {
        self.rows_in(&hashslot_message::English, diagram)
    }
}
