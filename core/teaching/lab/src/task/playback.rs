//! The playback of a level's actions, which are computed at once and then shown frame by frame.

use std::ops::Range;

use hashslot_base::{SimDuration, Time};
use hashslot_lesson::STEP_GAP;
use hashslot_lesson::format::Task;
use hashslot_lesson::task::{Action, ActionKind};
use hashslot_node::Fact;
use hashslot_sim::World;
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::step::{ShopStep, Step};
use hashslot_view::Milestone;

use super::caption;
use crate::Workspace;

/// The display time of a frame while time flows, in ms.
const FRAME_MS: u32 = 100;
/// The number of frames of a reshard without customers.
const RESHARD_FRAMES: u64 = 12;
/// The most frames of a challenge's day, and of any other action.
const DAY_FRAMES_MAX: u64 = 64;
const MOVE_FRAMES_MAX: u64 = 36;
/// The most frames of a wait that the learner has watched before.
const SEEN_FRAMES_MAX: u64 = 8;
/// The least simulated time between two frames.
const STRIDE_MIN: SimDuration = SimDuration::from_millis(125);
/// The display time of a beat while time flows, and the most for all beats of a clip, in ms. With
/// its frames, a day takes at most 14 s, which leaves a slow computer 6 s for drawing.
const HOLD_MS: u32 = 900;
const HOLDS_MAX_MS: u32 = 7_500;
/// The display time of a message that decides an experiment: a vote, or a ping with news.
pub(crate) const DECISION_MS: u32 = 2_000;

/// The part of the run that is played in one go.
pub(super) struct Clip {
    span: Range<Time>,
    /// The simulated time between two frames; `None` if only the beats are shown.
    stride: Option<SimDuration>,
    /// The trace position and the time of each event at which playback dwells.
    beats: Vec<(usize, Time)>,
    /// The times of the deciding messages.
    decisions: Vec<Time>,
}

impl Clip {
    /// The instant before the first step; `None` if the clip has nothing to watch.
    pub fn start(&self) -> Option<Time> {
        let before = self.span.start.micros().saturating_sub(STEP_GAP.micros());
        (self.stride.is_some() || !self.beats.is_empty()).then_some(Time::from_micros(before))
    }

    /// The display time of the frame at `at`, if time flows or a message decides.
    pub fn frame_ms(&self, at: Time) -> Option<u32> {
        if self.decisions.contains(&at) {
            return Some(DECISION_MS.min(HOLDS_MAX_MS / self.decisions.len() as u32));
        }
        self.stride.map(|_| match self.beats.iter().any(|beat| beat.1 == at) {
            true => HOLD_MS.min(HOLDS_MAX_MS / self.beats.len() as u32),
            false => FRAME_MS,
        })
    }
}

impl Workspace {
    /// The actions on the displayed cluster: those of the tour, or those of the challenge.
    pub(super) fn actions_on_stage(&self) -> &[Action] {
        let all = self.player.actions();
        let is_new_run =
            |action: &Action| matches!(action.kind, ActionKind::Begin | ActionKind::Skip);
        let begin = all.iter().rposition(is_new_run);
        &all[begin.map_or(0, |begin| begin + 1)..]
    }

    /// The actions that the learner has yet to see; else the whole day, if it is over; else the
    /// action at the cursor.
    fn actions_to_play(&self) -> &[Action] {
        let actions = self.actions_on_stage();
        let score = actions.iter().rev().find_map(|action| action.score.as_ref());
        let first = match (self.unseen_actions, score) {
            (0, Some(score)) => actions.iter().position(|action| action.rested > score.day.0),
            (0, None) => {
                actions.iter().rposition(|action| action.span.0 <= self.cursor.at + STEP_GAP)
            }
            (unseen, _) => actions.len().checked_sub(unseen),
        };
        &actions[first.unwrap_or(0)..]
    }

    /// The clip at the cursor. The milestones must be indexed.
    pub(super) fn clip(&self) -> Option<Clip> {
        let actions = self.actions_to_play();
        let (first, last) = (actions.first()?, actions.last()?);
        let session = self.player.session();
        let span = first.span.0..last.rested;
        let events = session.trace().at(span.start)..last.until;
        let length = span.end.since(span.start);
        let part =
            |length: SimDuration, parts| SimDuration::from_micros(length.micros() / parts + 1);

        // A call has no picture in which time could be watched.
        if self.player.lesson().task(last.block).is_some_and(Task::is_call) {
            return Some(Clip { span, stride: None, beats: Vec::new(), decisions: Vec::new() });
        }

        let is_challenge =
            self.player.lesson().challenge().is_some_and(|found| found.0 == last.block);
        let is_over = last.score.is_some();
        let opens_shop = |step: &Step| matches!(step, Step::Shop(ShopStep::Open { .. }));
        let is_experiment = self.player.experiment().is_some();
        let has_customers = is_experiment && first.steps.iter().any(|done| opens_shop(&done.step))
            || session.world().shop().is_some_and(|(_, shop)| is_over || shop.is_open());
        let has_countdown = (self.milestones[session.current()].all().iter())
            .any(|(at, moment)| *moment == Milestone::Pfail && events.contains(at));
        let adds_node = first.steps.iter().any(|done| matches!(done.step, Step::AddNode(_)));
        let decisions = if is_experiment { self.decisions(events.clone()) } else { Vec::new() };
        if has_countdown || has_customers && (is_challenge || is_experiment || !adds_node) {
            let is_day = last.kind == ActionKind::Day || actions.len() > 1;
            let frames = match is_day {
                true => DAY_FRAMES_MAX,
                false if !has_customers && self.was_seen(first) => SEEN_FRAMES_MAX,
                false => MOVE_FRAMES_MAX,
            };
            let stride = Some(part(length, frames).max(STRIDE_MIN));
            return Some(Clip { span, stride, beats: self.beats(actions, events), decisions });
        }
        if first.moved_keys.is_some() {
            let stride = Some(part(first.span.1.since(span.start), RESHARD_FRAMES));
            return Some(Clip {
                span: span.start..first.span.1,
                stride,
                beats: Vec::new(),
                decisions,
            });
        }
        let is_instant = adds_node || first.follows_redirects();
        let mut beats = if is_instant { Vec::new() } else { self.beats(actions, events) };
        // The end of the run shows the same as the last beat.
        beats.pop();
        Some(Clip { span, stride: None, beats, decisions })
    }

    /// Whether an earlier task has played the steps of `action`.
    fn was_seen(&self, action: &Action) -> bool {
        let steps = |it: &Action| Vec::from_iter(it.steps.iter().map(|done| done.step.clone()));
        let mut earlier = self.player.actions().iter().filter(|other| other.block < action.block);
        earlier.any(|other| steps(other) == steps(action))
    }

    /// The times at which a vote is cast, or gossip brings a new name, among `events`. Customers
    /// would wait meanwhile, so a run with a shop has none.
    pub(crate) fn decisions(&self, events: Range<usize>) -> Vec<Time> {
        let session = self.player.session();
        let events = events.filter(|_| session.world().shop().is_none());
        let mut times: Vec<Time> = events
            .filter_map(|position| session.trace().get(position))
            .filter(|event| is_decision(session.world(), event))
            .map(|event| event.at)
            .collect();
        times.dedup();
        times
    }

    /// The faults, milestones and votes among `events`, and the learner's commands and replies.
    fn beats(&self, actions: &[Action], events: Range<usize>) -> Vec<(usize, Time)> {
        let session = self.player.session();
        let (trace, moments) = (session.trace(), &self.milestones[session.current()]);
        let is_typed = |at: Time| {
            let is_then = |action: &&Action| (action.span.0..=action.span.1).contains(&at);
            actions.iter().find(is_then).is_some_and(shows_commands)
        };
        // An experiment without customers has time for each ping that brings a new name.
        let has_gossip = self.player.experiment().is_some() && session.world().shop().is_none();
        let beat = |position: usize| {
            let event = trace.get(position)?;
            let is_beat = match &event.kind {
                EventKind::Step(step) => caption::of_fault(step).is_some(),
                EventKind::Client(_) => moments.is_story(position) && is_typed(event.at),
                EventKind::Fact(fact) if is_vote(fact) => true,
                _ if has_gossip && is_decision(session.world(), event) => true,
                EventKind::Fact(_) | EventKind::Hazard(_) => {
                    moments.all().iter().any(|&(at, moment)| at == position && is_shown(moment))
                }
                _ => false,
            };
            is_beat.then_some((position, event.at))
        };
        events.filter_map(beat).take((HOLDS_MAX_MS / FRAME_MS) as usize).collect()
    }

    /// Shows the next frame or beat, whichever comes first.
    pub(crate) fn advance_in_task(&mut self) {
        self.index_milestones();
        let Some(clip) = self.clip() else { return self.show_present() };
        let (now, until) = (self.cursor.at, self.until());
        let frame = clip.stride.map(|stride| now.max(clip.span.start) + stride);
        let beat = clip.beats.iter().find(|&&(position, at)| position >= until && at >= now);
        match (beat, frame.filter(|frame| clip.span.contains(frame))) {
            (Some(&(position, at)), frame) if frame.is_none_or(|frame| at <= frame) => {
                self.show_event(position);
            }
            (_, Some(frame)) => self.seek(frame.since(self.origin())),
            (_, None) => self.show_present(),
        }
    }
}

fn is_vote(fact: &Fact) -> bool {
    matches!(fact, Fact::VoteGranted { .. } | Fact::VoteReceived { .. })
}

fn is_decision(world: &World, event: &Event) -> bool {
    let EventKind::Fact(fact) = &event.kind else { return false };
    match **fact {
        Fact::VoteGranted { .. } => true,
        // A new node learns of all the old ones, which is no news to the cluster.
        Fact::PeerLearned { peer, from: Some(_) } => {
            world.servers().any(|(actor, _, it)| it.node.id() == peer && actor > event.id.owner)
        }
        _ => false,
    }
}

fn is_shown(moment: Milestone) -> bool {
    !matches!(moment, Milestone::Scheduled | Milestone::Stale | Milestone::Refused | Milestone::Up)
}

/// Whether the commands of `action` are shown one by one. One that goes to all servers is not.
fn shows_commands(action: &Action) -> bool {
    let mut commands = action.steps.iter().filter_map(|done| done.step.sent_command());
    let first = commands.next();
    first.is_some() && first != commands.next() && !action.follows_redirects()
}
