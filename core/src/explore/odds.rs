//! The odds: how likely it was, at each moment of a run, that it would end as it did.
//!
//! A run shows what happened, and not whether it had to. So from each moment on, the same steps are
//! done to copies of the cluster for which chance falls out differently.

use super::auditor::rest;
use crate::words::{Span, Time};
use crate::world::actor::Process;
use crate::world::step::Step;
use crate::world::{Event, EventKind, Level, Trace, World};

/// After the moment at which it happened, so much later still counts.
const PATIENCE: Span = Span::from_secs(5);
/// How often it is looked whether it has happened.
const LOOK: Span = Span::from_millis(250);

/// A run in which something happened that nobody wants.
pub struct Course {
    begin: World,
    /// What people did, and when; time passes by itself.
    deeds: Vec<(Time, Step)>,
    /// What happened, as [`Hazard::WAYS`](crate::world::hazard::Hazard::WAYS) call it.
    pub way: &'static str,
    /// When it happened first.
    pub at: Time,
    /// How it is recognised, if it is no hazard of the world.
    check: Option<Check>,
}

/// Whether something has gone wrong, given a world and its full trace.
type Check = fn(&World, &Trace) -> bool;

/// What people do from a moment on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Then {
    /// The same as in the run.
    AsBefore,
    /// They repair the network and all nodes at once, and do nothing else.
    Repaired,
}

/// A moment of it.
#[derive(Clone)]
pub struct Fork {
    world: World,
    /// Empty unless the run has a check.
    trace: Trace,
    /// How many deeds were done before.
    done: usize,
}

impl Course {
    /// From the beginning of a run and all that happened in it; nothing if there was no such
    /// trouble.
    pub fn new(begin: World, trace: &Trace) -> Option<Course> {
        let hazards = || {
            trace.from(0).filter_map(|event| match &event.kind {
                EventKind::Hazard(hazard) => Some((hazard.way(), event.at)),
                _ => None,
            })
        };
        // A run is usually told up to what it is about; other troubles may have led to that.
        let (way, _) = hazards().next_back()?;
        let (_, at) = hazards().find(|(known, _)| *known == way)?;
        Some(Course { deeds: deeds_of(trace), begin, way, at, check: None })
    }

    /// The same for a failure that only `check` recognises; nothing if it does not occur by `end`.
    pub(crate) fn checked(
        begin: World,
        (trace, end): (&Trace, Time),
        way: &'static str,
        check: Check,
    ) -> Option<Course> {
        let deeds = deeds_of(trace);
        let (mut world, mut replayed, mut done) = (begin.clone(), Trace::new(Level::Full), 0);
        while world.now() < end {
            let (until, read) = (world.now() + LOOK, replayed.len());
            done = play(&mut world, &deeds, done, until, &mut replayed);
            if replayed.from(read).any(may_matter) && check(&world, &replayed) {
                return Some(Course { deeds, begin, way, at: world.now(), check: Some(check) });
            }
        }
        None
    }

    /// When the first step was done: before that, nothing could go wrong.
    pub fn begins(&self) -> Time {
        self.deeds.first().map_or(self.begin.now(), |(at, _)| *at)
    }

    /// The run at these moments, the earliest first.
    pub fn forks(&self, moments: &[Time]) -> Vec<Fork> {
        let (mut world, mut done) = (self.begin.clone(), 0);
        let mut trace = Trace::new(if self.check.is_some() { Level::Full } else { Level::Off });
        let fork = |&moment: &Time| {
            done = play(&mut world, &self.deeds, done, moment, &mut trace);
            Fork { world: world.clone(), trace: trace.clone(), done }
        };
        moments.iter().map(fork).collect()
    }

    /// Whether the same happens with another fate from there on.
    pub fn happens(&self, fork: &Fork, then: Then, fate: u64) -> bool {
        let mut world = fork.world.clone();
        let mut trace = self.check.map_or_else(|| Trace::new(Level::Facts), |_| fork.trace.clone());
        world.change_fate(fate);
        // With other luck, the nodes notice a failure up to a node timeout later.
        let timeout = Span::from_millis(world.setup().config.node_timeout_ms);
        let mut end = self.at + timeout + PATIENCE;
        let deeds = match then {
            Then::AsBefore => &self.deeds[fork.done..],
            Then::Repaired => {
                repair(&mut world, &mut trace);
                // Nothing happens to a cluster at rest.
                end = end.min(world.now() + rest(world.setup()));
                &[]
            }
        };
        let is_it = |event: &Event| match &event.kind {
            EventKind::Hazard(hazard) => hazard.way() == self.way,
            _ => false,
        };
        let (mut done, mut read) = (0, 0);
        while world.now() < end {
            let until = end.min(world.now() + LOOK);
            done = play(&mut world, deeds, done, until, &mut trace);
            let mut news = trace.from(std::mem::replace(&mut read, trace.len()));
            let has_happened = match self.check {
                Some(check) => news.any(may_matter) && check(&world, &trace),
                None => news.any(is_it),
            };
            if has_happened {
                return true;
            }
        }
        false
    }
}

fn deeds_of(trace: &Trace) -> Vec<(Time, Step)> {
    let deeds = trace.from(0).filter_map(|event| match &event.kind {
        EventKind::Step(step) if !step.only_waits() => Some((event.at, (**step).clone())),
        _ => None,
    });
    deeds.collect()
}

/// Whether an event can change the result of a check.
fn may_matter(event: &Event) -> bool {
    matches!(event.kind, EventKind::Fact(_) | EventKind::Client(_) | EventKind::Life(_))
}

/// Ends all troubles: of the network, and of the nodes.
fn repair(world: &mut World, trace: &mut Trace) {
    let nodes = world.servers().filter_map(|(_, port, server)| match server.process {
        Process::Paused { .. } => Some(format!("$ resume {port}")),
        Process::Ended => Some(format!("$ restart {port}")),
        Process::Running | Process::Busy(_) => None,
    });
    let lines: Vec<String> = nodes.chain(["$ heal", "$ drop none"].map(str::to_owned)).collect();
    for line in lines {
        let step = Step::parse(&line).expect("it is a step");
        world.apply(&step, trace);
    }
}

/// Does what is due until then; how many deeds are done.
fn play(
    world: &mut World,
    deeds: &[(Time, Step)],
    mut done: usize,
    until: Time,
    trace: &mut Trace,
) -> usize {
    while let Some((at, step)) = deeds.get(done).filter(|(at, _)| *at < until) {
        world.run_until(*at, trace);
        world.apply(step, trace);
        done += 1;
    }
    world.run_until(until, trace);
    done
}
