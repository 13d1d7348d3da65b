//! Export of a run as a log with vector clocks, for ShiViz and similar tools.
//!
//! A vector clock counts, for each actor, the events that happen before the clock's own. Two events
//! are concurrent if neither clock dominates the other.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_base::{ActorId, EventId};
use hashslot_sim::event::EventKind;

use super::Events;

type Clock = BTreeMap<ActorId, u64>;

/// ShiViz reads line 1 as the pattern of an entry, and line 2 as the delimiter between executions.
const HEADER: &str = concat!(r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)", "\n\n");

pub fn write(export: &Events<'_>) -> String {
    let wanted: BTreeSet<EventId> = export.events.iter().map(|event| event.id).collect();
    let mut clocks: BTreeMap<ActorId, Clock> = BTreeMap::new();
    // The clocks of the events that may be causes: sends and exported events.
    let mut cause_clocks: BTreeMap<EventId, Clock> = BTreeMap::new();
    let mut text = HEADER.to_owned();
    for event in export.session.trace().from(0) {
        let owner = event.id.owner;
        let known =
            event.cause.and_then(|cause| cause_clocks.get(&cause).cloned()).unwrap_or_default();
        let clock = clocks.entry(owner).or_default();
        for (actor, count) in known {
            let own = clock.entry(actor).or_default();
            *own = count.max(*own);
        }
        let is_wanted = wanted.contains(&event.id);
        if is_wanted {
            *clock.entry(owner).or_default() += 1;
            text += &entry(export, clock, owner, &export.line(event).text);
        }
        if is_wanted || matches!(event.kind, EventKind::Sent { .. }) {
            cause_clocks.insert(event.id, clock.clone());
        }
    }
    text
}

/// Formats one log entry: a line with the actor and its clock, and a line with the description.
fn entry(export: &Events<'_>, clock: &Clock, owner: ActorId, what: &str) -> String {
    let name = |actor: ActorId| export.names.actor(actor).replace(' ', "-");
    let counts: BTreeMap<String, u64> =
        clock.iter().map(|(&actor, &count)| (name(actor), count)).collect();
    let counts = serde_json::to_string(&counts).expect("a clock has only names and numbers");
    format!("{} {counts}\n{what}\n", name(owner))
}
