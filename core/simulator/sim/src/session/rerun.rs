//! Running a branch again, without some of its steps or with other random samples.
//!
//! A script cannot simply be replayed without a step: a later `run until` or command would take
//! another time, and a later argument could name a node ID that no longer exists. So the run is
//! first replayed exactly, to make a [`Recording`] with the time of each step and with
//! `<id PORT>` in place of IDs. A [`Rerun`] then applies the remaining steps at those times.

use hashslot_base::{EventId, SimDuration, Time};
use hashslot_store::Reply;

use super::replay::ReplayState;
use super::{Entry, Session};
use crate::client::ClientNote;
use crate::redis_cli::ProcessNote;
use crate::step::Step;
use crate::{EventKind, Level, Trace, WaitOutcome, World};

/// The simulated time between two checks of the budget.
const SLICE: SimDuration = SimDuration::from_secs(1);
/// The least time by which a reply may be later than in the recording before the next step begins.
/// Without it, network jitter could let a `kill` overtake the reply that it had waited for.
const GRACE_MIN: SimDuration = SimDuration::from_millis(20);
/// A node's cron costs about as much as this many events a second.
const TICK_EVENTS_PER_SECOND: u64 = 10;
/// Gossip and the cron grow with the cluster, so an event counts once more for this many nodes.
const NODES_PER_WEIGHT: u64 = 16;
/// The maximum number of steps before which a recording keeps the world.
const SNAPSHOTS_MAX: usize = 64;
/// A recording covers as much of the run as the budget can simulate this many times.
const REPLAYS_WANTED: u64 = 10;
/// The same for a run whose last wanted step is earlier than that, such as a large reshard.
const REPLAYS_MIN: u64 = 2;

/// The number of events that reruns may still simulate. Unlike a time limit, it is deterministic.
#[derive(Debug)]
pub struct EventBudget(u64);

/// A step of a recording.
#[derive(Clone, Debug)]
pub struct RecordedStep {
    /// The number of steps before it in the script.
    pub number: usize,
    /// The step, with `<id PORT>` for the ID that a node had then.
    pub step: Step,
    /// The time at which it began.
    pub at: Time,
    /// Its event in the trace.
    pub event: EventId,
    /// Whether the simulator refused it, so that it had no effect.
    pub was_refused: bool,
    /// Whether it was refused, got an error reply, or ended redis-cli with an error.
    has_failed: bool,
    /// The time for which the next step had to wait.
    waited: SimDuration,
    /// Whether that wait ended by itself, and was not interrupted.
    is_complete: bool,
    before: Option<ReplayState>,
}

/// The steps of a run up to the present, with their times.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The world at which the recording begins.
    pub start: World,
    /// The steps, in order.
    pub steps: Vec<RecordedStep>,
    /// The world at the present.
    pub end: World,
    /// Whether it begins with the cluster, and has the world before each step that was asked for.
    pub is_whole: bool,
}

/// The result of running a recording again without some steps.
pub struct Rerun {
    /// The world at the time at which the recording ends.
    pub world: World,
    /// The numbers of the steps that have failed, but not in the recording.
    pub newly_failed: Vec<usize>,
    /// The script of the rerun, from its first missing step on.
    entries: Vec<Entry>,
}

impl EventBudget {
    /// Creates a budget of this many events.
    pub fn new(events: u64) -> EventBudget {
        EventBudget(events)
    }

    /// Takes `events` from the budget; `None` if it did not have them.
    pub fn spend(&mut self, events: u64) -> Option<()> {
        let left = self.0.checked_sub(events);
        self.0 = left.unwrap_or(0);
        left.map(drop)
    }

    /// Pays for the simulation that has led from `before` to `after`.
    pub fn spend_between(&mut self, before: &World, after: &World) -> Option<()> {
        self.spend(cost_since(progress(before), after))
    }

    /// Simulates `world` up to the time `until`; `None` if the budget ends first.
    pub fn run(&mut self, world: &mut World, until: Time) -> Option<()> {
        let mut no_trace = Trace::new(Level::Off);
        while world.now() < until {
            let from = progress(world);
            world.run_until(until.min(world.now() + SLICE), &mut no_trace);
            self.spend(cost_since(from, world))?;
        }
        Some(())
    }
}

fn progress(world: &World) -> (u64, Time) {
    (world.event_count(), world.now())
}

fn cost_since((events, time): (u64, Time), world: &World) -> u64 {
    let nodes = world.servers().count() as u64;
    let ticks = world.now().since(time).millis() * nodes * TICK_EVENTS_PER_SECOND / 1_000;
    (world.event_count().saturating_sub(events) + ticks) * (1 + nodes / NODES_PER_WEIGHT)
}

/// A clone is cheap, but each node then copies its table of peers when it next changes.
fn cost_of_clone(world: &World) -> u64 {
    (world.servers().count() as u64).pow(2)
}

impl RecordedStep {
    /// The world just before the step, if the recording has kept it.
    pub fn world_before(&self) -> Option<&World> {
        self.before.as_ref().map(|state| &state.world)
    }

    /// Reads the result of the step from the events of its wait.
    fn observe(&mut self, trace: &Trace) {
        for event in trace.from(0).filter(|_| !self.step.only_waits()) {
            self.was_refused |= matches!(event.kind, EventKind::Refused(_));
            self.has_failed |= is_failure(&event.kind);
        }
    }
}

fn is_failure(kind: &EventKind) -> bool {
    match kind {
        EventKind::Refused(_) => true,
        EventKind::Client(note) => matches!(
            **note,
            ClientNote::Answered { reply: Reply::Error(_), .. }
                | ClientNote::Process(ProcessNote::Exited(1..))
        ),
        _ => false,
    }
}

/// A trace that is just detailed enough for [`RecordedStep::observe`].
fn trace_for(step: &Step) -> Trace {
    Trace::new(if step.only_waits() { Level::Off } else { Level::Facts })
}

impl Recording {
    /// Records the session's branch up to the present, or its last part if it is long. The world is
    /// kept before the last steps for which `is_wanted` holds; only these can be left out.
    ///
    /// `None` if the budget is too small, or if real clients took part: they would have reacted to
    /// the difference, which their recorded bytes cannot do.
    pub fn of(
        session: &Session,
        is_wanted: impl Fn(&Step) -> bool,
        budget: &mut EventBudget,
    ) -> Option<Recording> {
        let (branch, end) = (session.branch(), session.world());
        if end.external_actor().is_some() || branch.script.start() > 0 {
            return None;
        }
        let earliest = |replays: u64| {
            branch.checkpoints.iter().find(|state| {
                let cost = cost_since(progress(&state.world), end) + cost_of_clone(end);
                state.world.now() <= end.now() && cost <= budget.0 / replays
            })
        };
        let has_wanted_step = |state: &&ReplayState| {
            branch.script.iter().skip(state.entries()).filter_map(Entry::step).any(&is_wanted)
        };
        let recent = earliest(REPLAYS_WANTED).filter(has_wanted_step);
        let longer = || earliest(REPLAYS_MIN).filter(has_wanted_step);
        let mut state = recent.or_else(longer).or(earliest(REPLAYS_WANTED))?.clone();
        budget.spend_between(&state.world, end)?;

        let start = state.world.clone();
        let earlier = || branch.script.iter().take(state.entries()).filter_map(Entry::step);
        let mut is_whole = !earlier().any(&is_wanted);
        let mut number = earlier().count();
        let mut steps: Vec<RecordedStep> = Vec::new();
        let (mut kept, mut no_trace) = (Vec::new(), Trace::new(Level::Off));
        while let Ok(step) = state.play_to_step(&branch.script, end.now(), &mut no_trace) {
            let before = is_wanted(step).then(|| state.clone());
            if before.is_some() {
                budget.spend(cost_of_clone(end))?;
                kept.push(steps.len());
            }
            if let Some(oldest) = kept.len().checked_sub(SNAPSHOTS_MAX + 1) {
                steps[kept[oldest]].before = None;
                is_whole = false;
            }

            let (at, mut trace) = (state.world.now(), trace_for(step));
            let general = step.with_id_args(&state.world);
            let event = state.begin(step, &mut trace);
            state.wait(&branch.script, end.now(), &mut trace);
            let mut recorded = RecordedStep {
                number,
                step: general,
                at,
                event,
                was_refused: false,
                has_failed: false,
                waited: state.world.now().since(at),
                is_complete: !state.is_waiting(),
                before,
            };
            recorded.observe(&trace);
            steps.push(recorded);
            number += 1;
        }
        Some(Recording { start, steps, end: end.clone(), is_whole })
    }

    /// The step with this number.
    pub fn step(&self, number: usize) -> Option<&RecordedStep> {
        self.steps.get(number.checked_sub(self.steps.first()?.number)?)
    }

    /// The last kept state at or before the step `number`, and the steps from there on.
    fn tail(&self, number: usize) -> Option<(&ReplayState, &[RecordedStep])> {
        let is_start = |step: &RecordedStep| step.number <= number && step.before.is_some();
        let steps = &self.steps[self.steps.iter().rposition(is_start)?..];
        Some((steps[0].before.as_ref()?, steps))
    }

    /// Whether the budget can easily pay for `count` runs from the step `number` on.
    pub fn can_repeat(&self, number: usize, count: u64, budget: &EventBudget) -> bool {
        let cost = |(start, _): (&ReplayState, _)| cost_since(progress(&start.world), &self.end);
        self.tail(number).is_some_and(|tail| cost(tail) * count <= budget.0 / 2)
    }

    /// Runs again without the steps with these numbers. Each other step keeps its time. A `seed`
    /// other than 0 changes the random samples from there on.
    pub fn without(&self, removed: &[usize], seed: u64, budget: &mut EventBudget) -> Option<Rerun> {
        let (start, steps) = self.tail(*removed.iter().min()?)?;
        budget.spend(cost_of_clone(&start.world))?;
        let mut world = start.world.clone();
        if seed != 0 {
            world.reseed(seed);
        }

        let mut rerun = Rerun { world, newly_failed: Vec::new(), entries: Vec::new() };
        for recorded in steps {
            if !removed.contains(&recorded.number) && !recorded.step.only_waits() {
                rerun.pass(recorded.at, budget)?;
                rerun.apply(recorded, budget)?;
            }
        }
        rerun.pass(self.end.now(), budget)?;
        Some(rerun)
    }

    /// Runs again from the step `number` on, with other random samples. Each step waits for what it
    /// had waited for, such as an election, and so the later ones move in time.
    pub fn reseeded(
        &self,
        number: usize,
        seed: u64,
        budget: &mut EventBudget,
    ) -> Option<Recording> {
        let (start, recorded) = self.tail(number)?;
        let mut world = start.world.clone();
        world.reseed(seed);
        let start = world.clone();

        let mut steps = Vec::new();
        let mut previous_end = world.now();
        for original in recorded {
            let begins = world.now() + original.at.since(previous_end);
            budget.run(&mut world, begins)?;
            previous_end = original.at + original.waited;

            let before = steps.is_empty().then(|| ReplayState::new(world.clone()));
            let (from, mut trace) = (progress(&world), trace_for(&original.step));
            let pending = world.begin(&original.step, &mut trace);
            let stop = if original.is_complete { Time::MAX } else { begins + original.waited };
            while world.now() < stop {
                let slice = progress(&world);
                let outcome = world.wait(&pending, stop.min(world.now() + SLICE), &mut trace);
                budget.spend(cost_since(slice, &world))?;
                if outcome == WaitOutcome::ToTheEnd {
                    break;
                }
            }
            let mut step = RecordedStep {
                at: from.1,
                waited: world.now().since(from.1),
                was_refused: false,
                has_failed: false,
                before,
                ..original.clone()
            };
            step.observe(&trace);
            steps.push(step);
        }

        let ends = world.now() + self.end.now().since(previous_end);
        budget.run(&mut world, ends)?;
        budget.spend(2 * cost_of_clone(&world))?;
        Some(Recording { start, steps, end: world, is_whole: false })
    }
}

impl Rerun {
    fn pass(&mut self, until: Time, budget: &mut EventBudget) -> Option<()> {
        if self.world.now() < until {
            self.entries.push(Entry::Pass(until));
        }
        budget.run(&mut self.world, until)
    }

    fn apply(&mut self, recorded: &RecordedStep, budget: &mut EventBudget) -> Option<()> {
        // A script stores real IDs. If the node does not exist, the step is refused.
        let Ok(step) = self.world.with_ids(&recorded.step).map(|step| step.into_owned()) else {
            self.newly_failed.push(recorded.number);
            return Some(());
        };
        let grace = match recorded.is_complete {
            true => GRACE_MIN.max(SimDuration::from_micros(recorded.waited.micros() / 10)),
            false => SimDuration::ZERO,
        };
        let stop = (recorded.at + recorded.waited + grace).max(self.world.now());

        let (from, mut trace) = (progress(&self.world), trace_for(&step));
        let pending = self.world.begin(&step, &mut trace);
        self.entries.push(Entry::Step(Box::new(step)));
        if self.world.wait(&pending, stop, &mut trace) == WaitOutcome::ToTheStop {
            self.entries.push(Entry::Break(stop));
        }
        if !recorded.has_failed && trace.from(0).any(|event| is_failure(&event.kind)) {
            self.newly_failed.push(recorded.number);
        }
        budget.spend(cost_since(from, &self.world))
    }
}

impl Session {
    /// The world at the earliest time of the current branch, before any step.
    #[doc(hidden)]
    pub fn first_world(&self) -> &World {
        &self.branch().checkpoints.first().world
    }

    /// Forks a branch that plays [`Recording::without`], and moves to its end. Returns its index.
    /// `recording` must be that of the present.
    #[doc(hidden)]
    pub fn fork_without(
        &mut self,
        (recording, removed): (&Recording, &[usize]),
        name: String,
        budget: &mut EventBudget,
    ) -> Option<usize> {
        let rerun = recording.without(removed, 0, budget)?;
        let (moment, steps) = recording.tail(*removed.iter().min()?)?;
        let first = &steps[0];
        let events = self.trace().position(first.event).unwrap_or(self.trace().at(first.at));
        let number = self.start_branch(self.current, name, moment.clone(), events);

        // A branch is extended by replacing its last `Pass`, which must not have been played yet.
        let last = Entry::Pass(rerun.world.now());
        self.branches[number].run_script(rerun.entries.into_iter().chain([last]));
        self.finish_recording();
        Some(number)
    }
}
