//! An attempt at a goal: a run that begins where the goal began.
//!
//! The problem: a learner tries, goes back, tries something else, and compares. The idea: nothing
//! is counted while they act. A run says itself which steps were done in it and what they printed,
//! so the cost is read from it, up to the moment that is shown; who goes back gets the budget back.
//!
//! A state is wanted at one moment, which may be over when a step is. So the world is looked at ten
//! times a second, as one could ask a real cluster.

use std::ops::ControlFlow;

use serde::{Deserialize, Serialize};

use super::transcript::lines_of;
use crate::lesson::{Goal, Wanted, What};
use crate::words::{Span, Time};
use crate::world::World;
use crate::world::client::ClientNote;
use crate::world::condition::Condition;
use crate::world::event::EventKind;
use crate::world::session::{Branch, Session};
use crate::world::step::{ClientName, Line, Port, Step};

/// How often the conditions are looked at.
const GLANCE: Span = Span::from_millis(100);

/// One condition of a goal, at the shown moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Check {
    Open,
    /// A state that has to last has lasted this long.
    Holding(Span),
    Met,
    /// A state that has to last ended after this long.
    Broken(Span),
}

/// A step of an attempt.
struct Done<'a> {
    step: &'a Step,
    printed: Vec<String>,
    /// The node that gave the final reply.
    answered_by: Option<Port>,
}

impl Done<'_> {
    /// A condition that names a node's prompt also accepts that node's reply to `redis-cli -c`.
    fn answers(&self, wanted: &Wanted) -> bool {
        let as_plain = match (self.step, self.answered_by) {
            (Step::Command { client: ClientName::Cli, args, ids }, Some(port)) => {
                let (args, ids) = (args.clone(), ids.clone());
                Some(Step::Command { client: ClientName::Node(port), args, ids })
            }
            _ => None,
        };
        [self.step].into_iter().chain(&as_plain).any(|it| wanted.is_answered_by(it, &self.printed))
    }
}

/// A run on which somebody tries to reach a goal.
pub(super) struct Attempt<'a> {
    session: &'a Session,
    goal: &'a Goal,
    /// The run that the goal interrupted: it ends where all attempts begin.
    before: &'a Branch,
}

impl<'a> Attempt<'a> {
    /// The attempt that the present run is; nothing if it began elsewhere.
    pub fn of(session: &'a Session, goal: &'a Goal, before: usize) -> Option<Attempt<'a>> {
        let branches = session.branches();
        let attempt = Attempt { session, goal, before: branches.get(before)? };
        if session.current() == before {
            return session.is_at_end().then_some(attempt);
        }
        let mut number = session.current();
        let forked_at = loop {
            match branches.get(number)?.from()? {
                (from, at) if from == before => break at,
                (from, _) => number = from,
            }
        };
        let last = attempt.begins().checked_sub(1);
        let last = |branch: &'a Branch| last.and_then(|last| branch.trace().get(last));
        let is_same = last(session.branch()) == last(attempt.before);
        (forked_at >= attempt.before.ends_at() && is_same).then_some(attempt)
    }

    /// The position of its first event.
    fn begins(&self) -> usize {
        self.before.trace().len()
    }

    /// The steps up to the moment that is shown, and what each has printed.
    fn steps(&self) -> Vec<Done<'a>> {
        let (session, begins) = (self.session, self.begins());
        let count = session.position().saturating_sub(begins);
        let mut steps: Vec<Done> = Vec::new();
        for event in session.trace().from(begins).take(count) {
            if let EventKind::Step(step) = &event.kind {
                steps.push(Done { step, printed: Vec::new(), answered_by: None });
            } else if let Some(done) = steps.last_mut() {
                done.printed.extend(lines_of(session.world(), event));
                if let EventKind::Client(note) = &event.kind
                    && let ClientNote::Answered { node, .. } = &**note
                {
                    done.answered_by = Port::new(node.port());
                }
            }
        }
        steps
    }

    /// What the steps up to the moment that is shown have cost.
    pub fn spent(&self) -> u32 {
        self.steps().iter().map(|done| self.goal.cost(done.step, &done.printed)).sum()
    }

    /// Why a line may not be done here, and what may; nothing if it may.
    pub fn refusal(&self, line: &Line) -> Option<(String, String)> {
        self.goal.refusal(line, self.spent())
    }

    /// The conditions that are not true at the end of the run; none if all of them were true at one
    /// moment from `since` on.
    pub fn missing(&self, since: Time) -> Vec<&'a Wanted> {
        let steps = self.steps();
        let is_missing = |it: &&Wanted| {
            let is_answer = matches!(it.what, What::Answer { .. });
            is_answer && !steps.iter().any(|done| done.answers(it))
        };
        let answers = self.goal.wanted.iter().filter(is_missing);
        answers.chain(self.untrue(since)).collect()
    }

    /// Each condition at the shown moment.
    pub fn checks(&self) -> Vec<Check> {
        let steps = self.steps();
        let met = |is_met: bool| if is_met { Check::Met } else { Check::Open };
        let check = |wanted: &Wanted| match &wanted.what {
            What::Answer { .. } => met(steps.iter().any(|done| done.answers(wanted))),
            What::State { condition, held: Span::ZERO } => {
                met(self.session.world().holds(condition))
            }
            What::State { condition, held } => self.lasting(condition, *held),
        };
        self.goal.wanted.iter().map(check).collect()
    }

    /// For how long a state has lasted. Looks back at most four times as long as it has to last.
    fn lasting(&self, condition: &Condition, held: Span) -> Check {
        let (start, now) = (self.before.ends_at(), self.session.now());
        let skipped = now.since(start).micros().saturating_sub(4 * held.micros());
        let (mut since, mut check) = (None, Check::Open);
        let mut look = |world: &World| {
            let lasted = |since: Time| world.now().since(since);
            check = match (world.holds(condition), since) {
                (true, _) if lasted(*since.get_or_insert(world.now())) >= held => Check::Met,
                (true, _) => Check::Holding(since.map_or(Span::ZERO, lasted)),
                (false, Some(began)) if check != Check::Met => Check::Broken(lasted(began)),
                (false, _) => check,
            };
            since = since.filter(|_| world.holds(condition));
        };
        self.session.watch(start + Span::from_micros(skipped), GLANCE, |world| {
            if world.now() >= now {
                return ControlFlow::Break(());
            }
            look(world);
            ControlFlow::Continue(())
        });
        look(self.session.world());
        check
    }

    /// The states that do not hold, as [`Attempt::missing`] has it.
    fn untrue(&self, since: Time) -> Vec<&'a Wanted> {
        let mut states: Vec<State> = self.goal.wanted.iter().filter_map(State::of).collect();
        let Some(longest) = states.iter().map(|state| state.held).max() else { return Vec::new() };
        let start = self.before.ends_at();
        let passed = since.since(start).micros().saturating_sub(longest.micros());
        let mut untrue = Vec::new();
        self.session.watch(start + Span::from_micros(passed), GLANCE, |world| {
            let states = states.iter_mut();
            untrue = states.filter_map(|it| (!it.holds(world)).then_some(it.wanted)).collect();
            match untrue.is_empty() && world.now() >= since {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        });
        untrue
    }
}

/// A state that is wanted, while the world is looked at.
struct State<'a> {
    wanted: &'a Wanted,
    condition: &'a Condition,
    held: Span,
    true_since: Option<Time>,
}

impl State<'_> {
    fn of(wanted: &Wanted) -> Option<State<'_>> {
        match &wanted.what {
            What::State { condition, held } => {
                Some(State { wanted, condition, held: *held, true_since: None })
            }
            What::Answer { .. } => None,
        }
    }

    /// Whether the condition holds, and has for long enough.
    fn holds(&mut self, world: &World) -> bool {
        if !world.holds(self.condition) {
            self.true_since = None;
            return false;
        }
        world.now().since(*self.true_since.get_or_insert(world.now())) >= self.held
    }
}
