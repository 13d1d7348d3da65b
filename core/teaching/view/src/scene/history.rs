//! The recent history before the displayed event: commands of scripted clients, and indexed facts.

use bytes::Bytes;
use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_node::Fact;
use hashslot_sim::World;
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::trace::Trace;
use hashslot_store::Reply;

use super::journal::Journal;

/// How many of the latest entries of each `Journal` index are read, to bound a frame's cost.
const WINDOW: usize = 2_000;

/// How long a step's finished requests and replies stay on the stage, in simulated time.
const EXCHANGE_SHOWN: SimDuration = SimDuration::from_millis(2_500);

pub(super) struct History<'a> {
    pub trace: &'a Trace,
    pub until: usize,
    /// Steps and scripted clients' events, oldest first, with their trace positions.
    pub notes: Vec<(usize, &'a Event)>,
    pub facts: Vec<(usize, &'a Event)>,
    pub calls: Vec<SentCommand<'a>>,
    now: Time,
}

/// One command, sent to one node.
pub(super) struct SentCommand<'a> {
    pub position: usize,
    pub at: Time,
    pub client: ActorId,
    pub node: u16,
    pub args: &'a [Bytes],
    pub keys: Vec<&'a Bytes>,
    pub is_write: bool,
    pub outcome: Outcome<'a>,
}

#[derive(Clone, Copy)]
pub(super) enum Outcome<'a> {
    Pending,
    Replied(&'a Reply),
    /// The client followed a redirect.
    Redirected,
    /// The connection failed.
    Failed,
}

impl<'a> History<'a> {
    pub fn of(world: &World, trace: &'a Trace, journal: &Journal, until: usize) -> History<'a> {
        let recent = |positions: &[usize]| -> Vec<(usize, &'a Event)> {
            let end = positions.partition_point(|&at| at < until);
            let window = positions[end.saturating_sub(WINDOW)..end].iter();
            window.filter_map(|&at| Some((at, trace.get(at)?))).collect()
        };
        let mut notes = recent(&journal.calls);
        notes.retain(|(_, event)| {
            matches!(event.kind, EventKind::Step(_)) || world.is_scripted(event.id.owner)
        });
        let (calls, facts) = (calls(world, &notes), recent(&journal.facts));
        History { trace, until, notes, facts, calls, now: world.now() }
    }

    /// The displayed event: the last one before `until`.
    pub fn shown(&self) -> Option<&'a Event> {
        self.trace.get(self.until.checked_sub(1)?)
    }

    /// Returns the client events (requests and replies) since the last step; empty once they are no
    /// longer displayed.
    pub fn exchange(&self) -> &[(usize, &'a Event)] {
        let is_step = |(_, event): &(usize, &Event)| matches!(event.kind, EventKind::Step(_));
        let notes = &self.notes[self.notes.iter().rposition(is_step).map_or(0, |at| at + 1)..];
        let is_waiting =
            self.calls.last().is_some_and(|call| matches!(call.outcome, Outcome::Pending));
        let is_fresh =
            notes.last().is_some_and(|(_, note)| self.now.since(note.at) < EXCHANGE_SHOWN);
        if is_fresh || is_waiting { notes } else { &[] }
    }

    /// The last command sent since the last step, while it is still displayed.
    pub fn current_call(&self) -> Option<&SentCommand<'a>> {
        let &(first, _) = self.exchange().first()?;
        self.calls.last().filter(|call| call.position >= first)
    }

    /// The indexed facts of one node since its process last started, oldest first.
    pub fn facts_of(&self, node: ActorId) -> Vec<(&'a Event, &'a Fact)> {
        let mut facts = Vec::new();
        for (_, event) in self.facts.iter().filter(|(_, event)| event.id.owner == node) {
            match &event.kind {
                EventKind::Fact(fact) => facts.push((*event, &**fact)),
                EventKind::Life(hashslot_sim::event::Lifecycle::Started) => facts.clear(),
                _ => {}
            }
        }
        facts
    }
}

fn calls<'a>(world: &World, notes: &[(usize, &'a Event)]) -> Vec<SentCommand<'a>> {
    let mut calls: Vec<SentCommand> = Vec::new();
    for &(position, event) in notes {
        let EventKind::Client(note) = &event.kind else { continue };
        let client = event.id.owner;
        let outcome = match &**note {
            ClientNote::Asked { node, args } => {
                let spec = hashslot_node::spec_of(args);
                calls.push(SentCommand {
                    position,
                    at: event.at,
                    client,
                    node: world.directory().port_at(*node, event.at),
                    args,
                    keys: spec.map(|spec| spec.keys_of(args).collect()).unwrap_or_default(),
                    is_write: spec.is_some_and(|spec| spec.is_write()),
                    outcome: Outcome::Pending,
                });
                continue;
            }
            ClientNote::Answered { reply, .. } => Outcome::Replied(reply),
            ClientNote::Redirected { .. } => Outcome::Redirected,
            ClientNote::Failed { .. } => Outcome::Failed,
            _ => continue,
        };
        let last = calls.iter_mut().rev().find(|call| call.client == client);
        if let Some(call) = last.filter(|call| matches!(call.outcome, Outcome::Pending)) {
            call.outcome = outcome;
        }
    }
    calls
}

impl<'a> SentCommand<'a> {
    /// Whether the command starts with `words`, ignoring case.
    pub fn is(&self, words: &[&str]) -> bool {
        let is_same = |(arg, word): (&Bytes, &&str)| arg.eq_ignore_ascii_case(word.as_bytes());
        self.args.len() >= words.len() && self.args.iter().zip(words).all(is_same)
    }

    pub fn is_any(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.is(&[name]))
    }

    /// The reply, unless it is missing or an error.
    pub fn success(&self) -> Option<&'a Reply> {
        match self.outcome {
            Outcome::Replied(reply) if !reply.is_error() => Some(reply),
            _ => None,
        }
    }

    /// Returns the argument index of the SET option `word`, searching after the key and value.
    pub fn option(&self, word: &str) -> Option<usize> {
        let mut options = self.args.iter().enumerate().skip(3);
        options.find(|(_, arg)| arg.eq_ignore_ascii_case(word.as_bytes())).map(|(at, _)| at)
    }

    /// The relative time to live that the command gives its key.
    pub fn ttl(&self) -> Option<SimDuration> {
        let (place, unit_ms) = match () {
            () if self.is_any(&["expire", "setex"]) => (2, 1_000),
            () if self.is_any(&["pexpire", "psetex"]) => (2, 1),
            () if self.is(&["set"]) => match (self.option("ex"), self.option("px")) {
                (Some(at), _) => (at + 1, 1_000),
                (None, at) => (at? + 1, 1),
            },
            () => return None,
        };
        let count = u32::try_from(hashslot_store::parse_integer(self.args.get(place)?)?).ok()?;
        Some(SimDuration::from_millis(u64::from(count) * unit_ms))
    }
}
