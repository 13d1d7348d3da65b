//! The search for a minimal run that exhibits a property, such as a lost write.
//!
//! Random faults soon lose a write, but a convincing example has only a few steps. So the run is
//! cut off after the loss, every step that is not needed to reproduce it is removed, and the pauses
//! between the rest are shortened and rounded. The cluster of a seed is formed once, and each
//! attempt starts from a clone.

use hashslot_base::Span;
use hashslot_sim::checker::rest;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Setup, Trace, World};

use super::property::{Lookout, Quarry};
use super::{reorder, scenarios};
use crate::random_faults::schedule::Fault;
use crate::shrink::ddmin;

/// The interval at which properties are checked, so that a run can end early.
const PIECE: Span = Span::from_millis(100);
/// The preferred pauses between steps, best first.
const PAUSES: [Span; 6] = [
    Span::ZERO,
    Span::from_secs(1),
    Span::from_secs(2),
    Span::from_secs(5),
    Span::from_secs(10),
    Span::from_secs(20),
];
/// The units to which other pauses may be rounded.
const UNITS: [Span; 3] = [Span::from_secs(1), Span::from_millis(100), Span::from_millis(10)];

/// The formed cluster of one seed, from which search runs start.
#[derive(Clone)]
pub struct Ground {
    world: World,
}

/// The strategy that generates the runs of a seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Tactic {
    /// Random faults.
    Random,
    /// One outage, under every message order with at most this many delayed messages.
    Orders(u8),
}

/// The result of searching the runs of one seed.
#[derive(Clone, Debug, Default)]
pub struct Scouted {
    /// Each property found, with the steps that led to it.
    pub leads: Vec<(Quarry, Vec<Act>)>,
    /// The number of runs played.
    pub runs: u64,
    /// The total number of events simulated.
    pub events: u64,
}

/// A property that held after `done` steps, at the time `then` after the last of them.
struct Sighting {
    quarry: Quarry,
    done: usize,
    then: Span,
}

/// A step with the pause that precedes it.
#[derive(Clone, Debug, PartialEq)]
pub struct Act {
    /// The time to run before the step.
    pub pause: Span,
    /// The step to apply.
    pub step: Step,
}

/// A minimised run that exhibits a property.
#[derive(Clone, Debug, PartialEq)]
pub struct Find {
    /// The property exhibited.
    pub quarry: Quarry,
    /// The steps of the run, with their pauses.
    pub acts: Vec<Act>,
    /// The time from the last step until the property holds.
    pub then: Span,
}

impl Find {
    /// The number of steps that are faults, as opposed to normal use.
    pub fn faults(&self) -> usize {
        self.acts.iter().filter(|act| Fault::of(&act.step).is_some()).count()
    }
}

impl Ground {
    /// Forms the cluster; `None` if it does not form.
    pub fn new(setup: &Setup) -> Option<Ground> {
        World::try_formed(setup.clone()).map(|world| Ground { world })
    }

    /// Plays the seed's runs until all `wanted` properties are found or no runs remain.
    pub fn scout(&self, tactic: Tactic, wanted: &[Quarry]) -> Scouted {
        let (mut scouted, mut wanted) = (Scouted::default(), wanted.to_vec());
        let mut visit = |acts: &[Act]| {
            let mut world = self.world.clone();
            for Sighting { quarry, done, .. } in play(&mut world, acts, &wanted) {
                wanted.retain(|&other| other != quarry);
                scouted.leads.push((quarry, acts[..done].to_vec()));
            }
            scouted.runs += 1;
            scouted.events += world.event_count() - self.world.event_count();
            wanted.is_empty()
        };
        let setup = self.world.setup();
        match tactic {
            Tactic::Random => {
                for plot in scenarios::random(setup) {
                    if visit(&plot) {
                        break;
                    }
                }
            }
            Tactic::Orders(bound) => {
                reorder::each(&self.world, &scenarios::one_outage(setup), bound, visit)
            }
        }
        scouted
    }

    /// Minimises the steps that exhibit a property; `None` if they do not exhibit it.
    pub fn shorten(&self, quarry: Quarry, acts: &[Act]) -> Option<Find> {
        let mut acts = acts.to_vec();
        let shows = |acts: &[Act]| self.shows(quarry, acts).is_some();
        if !shows(&acts) {
            return None;
        }
        loop {
            let before = acts.len();
            acts = ddmin(&acts, |acts, range| {
                Some(without(acts, range.start, range.end)).filter(|less| shows(less))
            });
            for place in 0..acts.len() {
                acts = self.with_better_pause(quarry, acts, place);
            }
            let Sighting { done, then, .. } = self.shows(quarry, &acts)?;
            acts.truncate(done);
            // Changed pauses may make further steps unnecessary.
            if acts.len() == before {
                return Some(Find { quarry, acts, then });
            }
        }
    }

    /// Replaces the pause before the step at `place` with the most readable one that still exhibits
    /// the property.
    fn with_better_pause(&self, quarry: Quarry, acts: Vec<Act>, place: usize) -> Vec<Act> {
        let pause = acts[place].pause;
        let rounded = UNITS.iter().flat_map(|unit| {
            let down = pause.micros() / unit.micros() * unit.micros();
            [down, down + unit.micros()].map(Span::from_micros)
        });
        for better in PAUSES.into_iter().filter(|&one| one <= pause).chain(rounded) {
            let mut changed = acts.clone();
            changed[place].pause = better;
            if better == pause || self.shows(quarry, &changed).is_some() {
                return changed;
            }
        }
        acts
    }

    fn shows(&self, quarry: Quarry, acts: &[Act]) -> Option<Sighting> {
        play(&mut self.world.clone(), acts, &[quarry]).pop()
    }
}

/// Plays the steps and lets the cluster settle, stopping early once all `wanted` properties are
/// found.
fn play(world: &mut World, acts: &[Act], wanted: &[Quarry]) -> Vec<Sighting> {
    let (mut trace, mut lookout) = (Trace::new(Level::Facts), Lookout::new(wanted));
    let patience = rest(world.setup()) + Span::from_secs(5);
    let mut seen = Vec::new();
    for done in 0..=acts.len() {
        let (since, next) = (world.now(), acts.get(done));
        let end = since + next.map_or(patience, |act| act.pause);
        loop {
            let then = world.now().since(since);
            seen.extend(lookout.look(world, &trace).into_iter().map(|quarry| Sighting {
                quarry,
                done,
                then,
            }));
            if lookout.has_seen_all() {
                return seen;
            }
            if world.now() >= end {
                break;
            }
            world.run_until(end.min(world.now() + PIECE), &mut trace);
        }
        if let Some(act) = next {
            world.apply(&act.step, &mut trace);
        }
    }
    seen
}

/// Removes the steps `from..to`; the others keep their absolute times.
fn without(acts: &[Act], from: usize, to: usize) -> Vec<Act> {
    let mut left = acts[..from].to_vec();
    let gone: u64 = acts[from..to].iter().map(|act| act.pause.micros()).sum();
    let mut gone = Span::from_micros(gone);
    for act in &acts[to..] {
        left.push(Act { pause: act.pause + gone, step: act.step.clone() });
        gone = Span::ZERO;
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
        let mut left = Quarry::HAZARDS.to_vec();
        for seed in 1..200 {
            let ground = Ground::new(&setup(seed)).unwrap();
            for (quarry, acts) in ground.scout(Tactic::Random, &left).leads {
                let Some(place) = left.iter().position(|one| *one == quarry) else { continue };
                let Some(find) = ground.shorten(quarry, &acts) else { continue };
                left.remove(place);
                assert!(find.faults() <= 4, "{quarry}, seed {seed}: {find:?}");
                let again = ground.shows(quarry, &find.acts).unwrap();
                assert_eq!((again.done, again.then), (find.acts.len(), find.then));
            }
            if left.is_empty() {
                return;
            }
        }
        panic!("nobody finds {left:?}");
    }

    #[test]
    fn who_is_left_keeps_its_time() {
        let act = |seconds| Act { pause: Span::from_secs(seconds), step: Step::Undrop };
        let acts = [act(1), act(2), act(3), act(4)];
        assert_eq!(without(&acts, 1, 3), [act(1), act(9)]);
        assert_eq!(without(&acts, 2, 4), [act(1), act(2)]);
    }
}
