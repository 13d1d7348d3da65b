//! Export of a run's events as text, JSON lines and other formats.

mod mermaid;
mod shiviz;
mod transcript;

use std::ops::RangeInclusive;

use hashslot_base::{SimDuration, Time};
use hashslot_node::Kind;
use hashslot_sim::Session;
use hashslot_sim::event::{Event, EventKind, PacketSummary};
use hashslot_view::{Names, is_notable, sentence_of};
use serde::Serialize;

use super::escape::escape_controls;

/// A selection of a run's events to export, with the actors' names.
pub struct Events<'a> {
    session: &'a Session,
    names: Names,
    events: Vec<&'a Event>,
}

/// The level of detail of an export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    /// Only significant events, and bus messages other than heartbeats.
    News,
    /// All events, including heartbeats and client traffic.
    All,
}

/// The error when the trace has discarded some of the requested events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this run has too many events, and only those from {kept_from} on are kept")]
pub struct EventsDiscarded {
    /// The first whole second whose events are all retained.
    pub kept_from: SimDuration,
}

impl<'a> Events<'a> {
    /// Selects the events in a time range, counted from cluster formation.
    pub fn of(
        session: &'a Session,
        time: RangeInclusive<SimDuration>,
        detail: Detail,
    ) -> Result<Events<'a>, EventsDiscarded> {
        let trace = session.trace();
        if let Some(first) = trace.get(trace.start()).filter(|_| trace.start() > 0) {
            let oldest = first.at.since(session.world().origin());
            let kept_from = SimDuration::from_secs(oldest.millis() / 1_000 + 1);
            if *time.start() < kept_from {
                return Err(EventsDiscarded { kept_from });
            }
        }
        let is_wanted = |event: &&Event| {
            time.contains(&event.at.since(session.world().origin()))
                && (detail == Detail::All || is_notable(event) || is_rare_message(event))
        };
        let events = trace.from(0).filter(is_wanted).collect();
        Ok(Events { session, names: Names::of(session.world()), events })
    }

    /// Formats the events as human-readable text, one per line.
    pub fn text(&self) -> String {
        self.lines(|line| format!("{:>10}  {}\n", line.time(), line.text))
    }

    /// Formats the events as JSON, one object per line.
    pub fn json(&self) -> String {
        self.lines(|line| {
            serde_json::to_string(&line).expect("a line has only texts and numbers") + "\n"
        })
    }

    /// Formats the events as a Mermaid sequence diagram.
    pub fn mermaid(&self) -> String {
        mermaid::write(self)
    }

    /// Formats the events as a ShiViz log with vector clocks.
    pub fn shiviz(&self) -> String {
        shiviz::write(self)
    }

    /// Formats the events as a redis-cli transcript.
    pub fn transcript(&self) -> String {
        transcript::write(self)
    }

    fn lines(&self, write: impl Fn(Line) -> String) -> String {
        self.events.iter().map(|event| write(self.line(event))).collect()
    }

    fn line(&self, event: &Event) -> Line {
        let who = escape_controls(self.names.actor(event.id.owner));
        let text = escape_controls(&sentence_of(event, &self.names).english());
        Line { at_us: self.since_begin(event.at).micros(), who, text }
    }

    fn since_begin(&self, at: Time) -> SimDuration {
        at.since(self.session.world().origin())
    }
}

/// Returns whether the event is the arrival of a bus message other than a ping or pong.
fn is_rare_message(event: &Event) -> bool {
    match &event.kind {
        EventKind::Received { what: PacketSummary::Bus { kind, .. }, .. } => {
            !matches!(kind, Kind::Ping | Kind::Pong)
        }
        EventKind::Received { what: PacketSummary::News(_), .. } => true,
        _ => false,
    }
}

/// One exported event: its time, actor and description.
#[derive(Serialize)]
struct Line {
    at_us: u64,
    who: String,
    text: String,
}

impl Line {
    fn time(&self) -> String {
        format!("{}.{:03} s", self.at_us / 1_000_000, self.at_us / 1_000 % 1_000)
    }
}
