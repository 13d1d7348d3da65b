//! Estimating, for each time in a failed run, the probability of the same failure.
//!
//! A single run does not show whether its outcome was inevitable. So the run is forked at a given
//! time, and the remaining steps are applied to reseeded copies of the cluster.

use hashslot_base::{Span, Time};
use hashslot_sim::actor::Process;
use hashslot_sim::checker::rest;
use hashslot_sim::step::Step;
use hashslot_sim::{Event, EventKind, Level, Trace, World};

/// The time after the original failure within which a recurrence still counts.
const PATIENCE: Span = Span::from_secs(5);
/// The interval at which the failure is checked for.
const LOOK: Span = Span::from_millis(250);

/// A run that contains a failure, prepared for replay with other seeds.
pub struct Course {
    begin: World,
    /// The steps with their times, excluding those that only wait.
    deeds: Vec<(Time, Step)>,
    /// The failure's category, as in [`Hazard::WAYS`](hashslot_sim::checker::hazard::Hazard::WAYS).
    pub way: &'static str,
    /// The time of its first occurrence.
    pub at: Time,
    /// The detector for a failure that the world does not report as a hazard.
    check: Option<Check>,
}

/// A predicate that detects a failure from a world and its full trace.
type Check = fn(&World, &Trace) -> bool;

/// The steps applied after a fork.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Then {
    /// The remaining steps of the original run.
    AsBefore,
    /// An immediate repair of the network and all nodes, and nothing else.
    Repaired,
}

/// The state of a failed run at one time, from which it can be replayed.
#[derive(Clone)]
pub struct Fork {
    world: World,
    /// The trace so far; empty unless the run has a custom check.
    trace: Trace,
    /// The number of steps already applied.
    done: usize,
}

impl Course {
    /// Creates the replay from a run's initial world and its trace; `None` if the trace has no
    /// hazard.
    pub fn new(begin: World, trace: &Trace) -> Option<Course> {
        let hazards = || {
            trace.from(0).filter_map(|event| match &event.kind {
                EventKind::Hazard(hazard) => Some((hazard.way(), event.at)),
                _ => None,
            })
        };
        // A run usually ends with the hazard of interest; earlier ones may have led to it.
        let (way, _) = hazards().next_back()?;
        let (_, at) = hazards().find(|(known, _)| *known == way)?;
        Some(Course { deeds: deeds_of(trace), begin, way, at, check: None })
    }

    /// Creates the replay for a failure that only `check` detects; `None` if it does not occur by
    /// `end`.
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

    /// The time of the first step, before which nothing can fail.
    pub fn begins(&self) -> Time {
        self.deeds.first().map_or(self.begin.now(), |(at, _)| *at)
    }

    /// Returns the run's state at each of `moments`, which must be ascending.
    pub fn forks(&self, moments: &[Time]) -> Vec<Fork> {
        let (mut world, mut done) = (self.begin.clone(), 0);
        let mut trace = Trace::new(if self.check.is_some() { Level::Full } else { Level::Off });
        let fork = |&moment: &Time| {
            done = play(&mut world, &self.deeds, done, moment, &mut trace);
            Fork { world: world.clone(), trace: trace.clone(), done }
        };
        moments.iter().map(fork).collect()
    }

    /// Returns whether the failure recurs when the fork is reseeded with `fate`.
    pub fn happens(&self, fork: &Fork, then: Then, fate: u64) -> bool {
        let mut world = fork.world.clone();
        let mut trace = self.check.map_or_else(|| Trace::new(Level::Facts), |_| fork.trace.clone());
        world.change_fate(fate);
        // With another seed, failure detection may take up to one node timeout longer.
        let timeout = Span::from_millis(world.setup().config.node_timeout_ms);
        let mut end = self.at + timeout + PATIENCE;
        let deeds = match then {
            Then::AsBefore => &self.deeds[fork.done..],
            Then::Repaired => {
                repair(&mut world, &mut trace);
                // No hazard arises once the cluster has settled.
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

/// Returns whether an event can change the result of a check.
fn may_matter(event: &Event) -> bool {
    matches!(event.kind, EventKind::Fact(_) | EventKind::Client(_) | EventKind::Life(_))
}

/// Resumes or restarts all stopped nodes and clears all network faults.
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

/// Runs until `until`, applying the steps due before then. Returns the total number of steps
/// applied.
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
