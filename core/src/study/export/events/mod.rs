//! The events of a run, for documents and for other programs.

mod mermaid;
mod shiviz;
mod transcript;

use std::ops::RangeInclusive;

use serde::Serialize;

use super::escape::escape_controls;
use crate::node::Kind;
use crate::view::{Names, is_news, sentence_of};
use crate::words::{Span, Time};
use crate::world::Session;
use crate::world::event::{Event, EventKind, What};

/// The events that are wanted, with the names of all who took part.
pub struct Events<'a> {
    session: &'a Session,
    names: Names,
    events: Vec<&'a Event>,
}

/// Which events are wanted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    News,
    /// Heartbeats and the bytes of clients, too.
    All,
}

/// The trace has forgotten some of the wanted events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this run has too many events, and only those from {kept_from} on are kept")]
pub struct TooOld {
    /// The first whole second with all of its events.
    pub kept_from: Span,
}

impl<'a> Events<'a> {
    /// The events in a time since the cluster has formed.
    pub fn of(
        session: &'a Session,
        time: RangeInclusive<Span>,
        detail: Detail,
    ) -> Result<Events<'a>, TooOld> {
        let trace = session.trace();
        if let Some(first) = trace.get(trace.start()).filter(|_| trace.start() > 0) {
            let oldest = first.at.since(session.world().origin());
            let kept_from = Span::from_secs(oldest.millis() / 1_000 + 1);
            if *time.start() < kept_from {
                return Err(TooOld { kept_from });
            }
        }
        let is_wanted = |event: &&Event| {
            time.contains(&event.at.since(session.world().origin()))
                && (detail == Detail::All || is_news(event) || is_rare_message(event))
        };
        let events = trace.from(0).filter(is_wanted).collect();
        Ok(Events { session, names: Names::of(session.world()), events })
    }

    /// A line for each event, for people.
    pub fn text(&self) -> String {
        self.lines(|line| format!("{:>10}  {}\n", line.time(), line.text))
    }

    /// A line with a JSON object for each event.
    pub fn json(&self) -> String {
        self.lines(|line| {
            serde_json::to_string(&line).expect("a line has only texts and numbers") + "\n"
        })
    }

    pub fn mermaid(&self) -> String {
        mermaid::write(self)
    }

    pub fn shiviz(&self) -> String {
        shiviz::write(self)
    }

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

    fn since_begin(&self, at: Time) -> Span {
        at.since(self.session.world().origin())
    }
}

/// Whether a message has arrived that is no heartbeat.
fn is_rare_message(event: &Event) -> bool {
    match &event.kind {
        EventKind::Received { what: What::Bus { kind, .. }, .. } => {
            !matches!(kind, Kind::Ping | Kind::Pong)
        }
        EventKind::Received { what: What::News(_), .. } => true,
        _ => false,
    }
}

/// An event, for people and for programs.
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
