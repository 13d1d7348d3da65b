//! The outcome of a step, read from its events.

use hashslot_base::Time;
use hashslot_sim::client::{ClientNote, Timing};
use hashslot_sim::event::{Event, EventKind};
use hashslot_sim::session::lines_of;
use hashslot_sim::step::{ClientKind, ClientName, Line, Port, Step};
use hashslot_sim::{Session, World};
use hashslot_store::Reply;

use crate::format::{Goal, GoalCondition, error_in};
use crate::transcript::{self, Output};

/// An executed step, and what came of it.
#[derive(Clone, Debug)]
pub struct StepOutcome {
    /// The step.
    pub step: Step,
    /// The time at which it began.
    pub at: Time,
    /// Its output, as a terminal shows it.
    pub printed: Vec<String>,
    /// The simulator's reason for rejecting it.
    pub refusal: Option<String>,
    /// The redirects that a client without a slot map has followed.
    pub redirects_followed: u32,
    /// The final reply to a prompt's command.
    pub reply: Option<Reply>,
    /// The node that gave that reply.
    pub answered_by: Option<Port>,
}

impl StepOutcome {
    /// Collects the outcome of `step` from its `events`.
    pub(crate) fn of<'a>(
        (step, at): (&Step, Time),
        world: &World,
        events: impl IntoIterator<Item = &'a Event>,
    ) -> StepOutcome {
        let mut outcome = StepOutcome {
            step: step.clone(),
            at,
            printed: Vec::new(),
            refusal: None,
            redirects_followed: 0,
            reply: None,
            answered_by: None,
        };
        events.into_iter().for_each(|event| outcome.observe(world, event));
        outcome
    }

    /// Executes `step`.
    pub(crate) fn run(session: &mut Session, step: &Step) -> StepOutcome {
        let (from, at) = (session.position(), session.now());
        let Output { lines, refusal } = transcript::execute(session, &Line::Step(step.clone()));
        let outcome = StepOutcome::of((step, at), session.world(), session.trace().from(from));
        StepOutcome { printed: lines, refusal, ..outcome }
    }

    /// The steps from the trace position `from` up to the session's displayed time.
    pub(crate) fn since(session: &Session, from: usize) -> Vec<StepOutcome> {
        let (world, count) = (session.world(), session.position().saturating_sub(from));
        let mut steps: Vec<StepOutcome> = Vec::new();
        for event in session.trace().from(from).take(count) {
            if let EventKind::Step(step) = &event.kind {
                steps.push(StepOutcome::of((&**step, event.at), world, []));
            } else if let Some(last) = steps.last_mut() {
                last.observe(world, event);
            }
        }
        steps
    }

    fn observe(&mut self, world: &World, event: &Event) {
        self.printed.extend(lines_of(world, event));
        match &event.kind {
            EventKind::Refused(reason) => self.refusal = Some(reason.to_string()),
            EventKind::Client(note) => match &**note {
                ClientNote::Answered { node, reply, .. } => {
                    self.reply = Some(reply.clone());
                    self.answered_by = Port::new(world.directory().port_at(*node, event.at));
                }
                ClientNote::Redirected { timing: Timing::InTime, .. } => {
                    let owner = world.clients().iter().find(|(_, id)| *id == event.id.owner);
                    let kind = owner.and_then(|(name, _)| Some(world.client(name)?.1.kind()));
                    self.redirects_followed += u32::from(kind == Some(ClientKind::Follow));
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Help text that quotes the step's error or refusal, if it had one.
    pub(crate) fn error(&self) -> Option<String> {
        error_in(&self.step, &self.printed, self.refusal.as_deref())
    }

    /// Whether this step satisfies a reply condition. A condition that names a node's prompt also
    /// accepts that node's reply to `redis-cli -c`.
    pub(crate) fn answers(&self, wanted: &GoalCondition) -> bool {
        let as_plain = match (&self.step, self.answered_by) {
            (Step::Command { client: ClientName::Cli, args, ids }, Some(port)) => {
                let (args, ids) = (args.clone(), ids.clone());
                Some(Step::Command { client: ClientName::Node(port), args, ids })
            }
            _ => None,
        };
        let mut forms = [&self.step].into_iter().chain(&as_plain);
        forms.any(|step| wanted.is_answered_by(step, &self.printed))
    }

    /// The MOVED and ASK replies to the step, whether or not they were followed.
    pub(crate) fn redirects(&self) -> u32 {
        let Some(Reply::Error(error)) = &self.reply else { return self.redirects_followed };
        let is_redirect = matches!(error.split(' ').next(), Some("MOVED" | "ASK"));
        self.redirects_followed + u32::from(is_redirect)
    }

    /// The step's cost in `goal`. A rejected step costs nothing.
    pub(crate) fn cost(&self, goal: &Goal) -> u32 {
        if self.refusal.is_some() { 0 } else { goal.price(&self.step, self.redirects_followed) }
    }
}
