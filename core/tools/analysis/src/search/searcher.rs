//! The search for a minimal run that exhibits a property, such as a lost write.
//!
//! Random faults soon lose a write, but a convincing example has only a few steps. So the run is
//! cut off after the loss, every step that is not needed to reproduce it is removed, and the pauses
//! between the rest are shortened and rounded. The cluster of a seed is formed once, and each
//! attempt starts from a clone.

use hashslot_base::SimDuration;
use hashslot_sim::checker::settle_time;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Setup, Trace, World};

use super::property::{Property, PropertyChecker};
use super::{reorder, scenarios};
use crate::random_faults::schedule::Fault;
use crate::shrink::ddmin;

/// The interval at which properties are checked, so that a run can end early.
const CHECK_INTERVAL: SimDuration = SimDuration::from_millis(100);
/// The preferred pauses between steps, best first.
const PAUSES: [SimDuration; 6] = [
    SimDuration::ZERO,
    SimDuration::from_secs(1),
    SimDuration::from_secs(2),
    SimDuration::from_secs(5),
    SimDuration::from_secs(10),
    SimDuration::from_secs(20),
];
/// The units to which other pauses may be rounded.
const UNITS: [SimDuration; 3] =
    [SimDuration::from_secs(1), SimDuration::from_millis(100), SimDuration::from_millis(10)];

/// The formed cluster of one seed, from which search runs start.
#[derive(Clone)]
pub struct SeededCluster {
    world: World,
}

/// How a search generates the fault scenarios that it tries on each seed's cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum SearchStrategy {
    /// Random faults.
    Random,
    /// One outage, under every message order with at most this many delayed messages.
    Orders(u8),
}

/// The result of searching the runs of one seed.
#[derive(Clone, Debug, Default)]
pub struct Candidates {
    /// Each property found, with the steps that led to it.
    pub leads: Vec<(Property, Vec<DelayedStep>)>,
    /// The number of runs played.
    pub runs: u64,
    /// The total number of events simulated.
    pub events: u64,
}

/// A property that held after `done` steps, at the time `then` after the last of them.
struct PropertyHit {
    property: Property,
    done: usize,
    then: SimDuration,
}

/// A step with the pause that precedes it.
#[derive(Clone, Debug, PartialEq)]
pub struct DelayedStep {
    /// The time to run before the step.
    pub pause: SimDuration,
    /// The step to apply.
    pub step: Step,
}

/// A minimised run that exhibits a property.
#[derive(Clone, Debug, PartialEq)]
pub struct MinimalRun {
    /// The property exhibited.
    pub quarry: Property,
    /// The steps of the run, with their pauses.
    pub acts: Vec<DelayedStep>,
    /// The time from the last step until the property holds.
    pub then: SimDuration,
}

impl MinimalRun {
    /// The number of steps that are faults, as opposed to normal use.
    pub fn faults(&self) -> usize {
        self.acts.iter().filter(|act| Fault::of(&act.step).is_some()).count()
    }
}

impl SeededCluster {
    /// Forms the cluster; `None` if it does not form.
    pub fn new(setup: &Setup) -> Option<SeededCluster> {
        World::try_formed(setup.clone()).map(|world| SeededCluster { world })
    }

    /// Plays the seed's runs until all `wanted` properties are found or no runs remain.
    pub fn search(&self, strategy: SearchStrategy, wanted: &[Property]) -> Candidates {
        let (mut candidates, mut wanted) = (Candidates::default(), wanted.to_vec());
        let mut visit = |acts: &[DelayedStep]| {
            let mut world = self.world.clone();
            for PropertyHit { property, done, .. } in play(&mut world, acts, &wanted) {
                wanted.retain(|&other| other != property);
                candidates.leads.push((property, acts[..done].to_vec()));
            }
            candidates.runs += 1;
            candidates.events += world.event_count() - self.world.event_count();
            wanted.is_empty()
        };
        let setup = self.world.setup();
        match strategy {
            SearchStrategy::Random => {
                for scenario in scenarios::random(setup) {
                    if visit(&scenario) {
                        break;
                    }
                }
            }
            SearchStrategy::Orders(bound) => {
                reorder::for_each_order(&self.world, &scenarios::one_outage(setup), bound, visit)
            }
        }
        candidates
    }

    /// Minimises the steps that exhibit a property; `None` if they do not exhibit it.
    pub fn shorten(&self, property: Property, acts: &[DelayedStep]) -> Option<MinimalRun> {
        let mut acts = acts.to_vec();
        let shows = |acts: &[DelayedStep]| self.reproduces(property, acts).is_some();
        if !shows(&acts) {
            return None;
        }
        loop {
            let before = acts.len();
            acts = ddmin(&acts, |acts, range| {
                Some(without(acts, range.start, range.end)).filter(|less| shows(less))
            });
            for place in 0..acts.len() {
                acts = self.with_better_pause(property, acts, place);
            }
            let PropertyHit { done, then, .. } = self.reproduces(property, &acts)?;
            acts.truncate(done);
            // Changed pauses may make further steps unnecessary.
            if acts.len() == before {
                return Some(MinimalRun { quarry: property, acts, then });
            }
        }
    }

    /// Replaces the pause before the step at `place` with the most readable one that still exhibits
    /// the property.
    fn with_better_pause(
        &self,
        property: Property,
        acts: Vec<DelayedStep>,
        place: usize,
    ) -> Vec<DelayedStep> {
        let pause = acts[place].pause;
        let rounded = UNITS.iter().flat_map(|unit| {
            let down = pause.micros() / unit.micros() * unit.micros();
            [down, down + unit.micros()].map(SimDuration::from_micros)
        });
        for better in PAUSES.into_iter().filter(|&one| one <= pause).chain(rounded) {
            let mut changed = acts.clone();
            changed[place].pause = better;
            if better == pause || self.reproduces(property, &changed).is_some() {
                return changed;
            }
        }
        acts
    }

    fn reproduces(&self, property: Property, acts: &[DelayedStep]) -> Option<PropertyHit> {
        play(&mut self.world.clone(), acts, &[property]).pop()
    }
}

/// Plays the steps and lets the cluster settle, stopping early once all `wanted` properties are
/// found.
fn play(world: &mut World, acts: &[DelayedStep], wanted: &[Property]) -> Vec<PropertyHit> {
    let (mut trace, mut checker) = (Trace::new(Level::Facts), PropertyChecker::new(wanted));
    let timeout = settle_time(world.setup()) + SimDuration::from_secs(5);
    let mut seen = Vec::new();
    for done in 0..=acts.len() {
        let (since, next) = (world.now(), acts.get(done));
        let end = since + next.map_or(timeout, |act| act.pause);
        loop {
            let then = world.now().since(since);
            seen.extend(checker.check(world, &trace).into_iter().map(|property| PropertyHit {
                property,
                done,
                then,
            }));
            if checker.has_seen_all() {
                return seen;
            }
            if world.now() >= end {
                break;
            }
            world.run_until(end.min(world.now() + CHECK_INTERVAL), &mut trace);
        }
        if let Some(act) = next {
            world.apply(&act.step, &mut trace);
        }
    }
    seen
}

/// Removes the steps `from..to`; the others keep their absolute times.
fn without(acts: &[DelayedStep], from: usize, to: usize) -> Vec<DelayedStep> {
    let mut left = acts[..from].to_vec();
    let gone: u64 = acts[from..to].iter().map(|act| act.pause.micros()).sum();
    let mut gone = SimDuration::from_micros(gone);
    for act in &acts[to..] {
        left.push(DelayedStep { pause: act.pause + gone, step: act.step.clone() });
        gone = SimDuration::ZERO;
    }
    left
}

#[cfg(test)]
mod tests {
    use super::*;

    fn setup(seed: u64) -> Setup {
        let mut setup = Setup { seed, ..Setup::default() };
        setup.config.node_timeout_ms = 2_000;
        setup
    }

    #[test]
    fn each_way_of_a_hazard_is_found_in_few_steps() {
        let mut left = Property::HAZARDS.to_vec();
        // The first seeds have sufficed so far. The rest run only if a correction changes that.
        for seed in [1, 2, 151].into_iter().chain(3..200) {
            let ground = SeededCluster::new(&setup(seed)).unwrap();
            for (property, acts) in ground.search(SearchStrategy::Random, &left).leads {
                let Some(place) = left.iter().position(|one| *one == property) else { continue };
                let Some(find) = ground.shorten(property, &acts) else { continue };
                left.remove(place);
                assert!(find.faults() <= 4, "{property}, seed {seed}: {find:?}");
                let again = ground.reproduces(property, &find.acts).unwrap();
                assert_eq!((again.done, again.then), (find.acts.len(), find.then));
            }
            if left.is_empty() {
                return;
            }
        }
        panic!("nobody finds {left:?}");
    }

    #[test]
    fn remaining_steps_keep_their_times() {
        let act =
            |seconds| DelayedStep { pause: SimDuration::from_secs(seconds), step: Step::Undrop };
        let acts = [act(1), act(2), act(3), act(4)];
        assert_eq!(without(&acts, 1, 3), [act(1), act(9)]);
        assert_eq!(without(&acts, 2, 4), [act(1), act(2)]);
    }
}
