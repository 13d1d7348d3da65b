//! A run as a log with vector clocks, as ShiViz and similar tools read it.
//!
//! A clock counts, for each node, the events of which its owner can know. So two events are
//! independent of each other if neither clock is above the other.

use std::collections::{BTreeMap, BTreeSet};

use super::Events;
use crate::words::{ActorId, EventId};
use crate::world::event::EventKind;

type Clock = BTreeMap<ActorId, u64>;

/// ShiViz reads line 1 as the pattern of an entry, and line 2 as the delimiter between executions.
const HEADER: &str = concat!(r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)", "\n\n");

pub fn write(story: &Events<'_>) -> String {
    let wanted: BTreeSet<EventId> = story.events.iter().map(|event| event.id).collect();
    let mut clocks: BTreeMap<ActorId, Clock> = BTreeMap::new();
    // What others may learn from: a message that has left, and what was done to somebody.
    let mut told: BTreeMap<EventId, Clock> = BTreeMap::new();
    let mut text = HEADER.to_owned();
    for event in story.session.trace().from(0) {
        let owner = event.id.owner;
        let known = event.cause.and_then(|cause| told.get(&cause).cloned()).unwrap_or_default();
        let clock = clocks.entry(owner).or_default();
        for (actor, count) in known {
            let own = clock.entry(actor).or_default();
            *own = count.max(*own);
        }
        let is_wanted = wanted.contains(&event.id);
        if is_wanted {
            *clock.entry(owner).or_default() += 1;
            text += &entry(story, clock, owner, &story.line(event).text);
        }
        if is_wanted || matches!(event.kind, EventKind::Sent { .. }) {
            told.insert(event.id, clock.clone());
        }
    }
    text
}

/// Two lines: who and when, and what.
fn entry(story: &Events<'_>, clock: &Clock, owner: ActorId, what: &str) -> String {
    let name = |actor: ActorId| story.names.actor(actor).replace(' ', "-");
    let counts: BTreeMap<String, u64> =
        clock.iter().map(|(&actor, &count)| (name(actor), count)).collect();
    let counts = serde_json::to_string(&counts).expect("a clock has only names and numbers");
    format!("{} {counts}\n{what}\n", name(owner))
}
