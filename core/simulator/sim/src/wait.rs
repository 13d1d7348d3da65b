//! The waiting phase of a step.
//!
//! Most steps complete immediately. `run` waits for a time, `run until` for a condition, and a
//! command for its reply. Waiting is separate from applying the step, so that the caller can
//! suspend it (to take a checkpoint, show a state, or yield to the browser) and continue later.
//! Slicing a run this way does not change it.

use hashslot_base::{ActorId, EventId, Time};

use crate::condition::Condition;
use crate::event::EventKind;
use crate::{Trace, World};

/// A step that has been applied but may still be waiting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PendingStep {
    /// The event of the step.
    pub event: EventId,
    /// The condition that completes the step.
    pub waits: StepWait,
}

/// The condition that completes an applied step.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum StepWait {
    /// The step is already complete.
    ForNothing,
    /// Waits until the client has no pending commands, at most until `limit`.
    ForReply { client: ActorId, limit: Time },
    /// Waits until `limit`.
    ForTime { limit: Time },
    /// Waits until the condition holds, at most until `limit`.
    ForCondition { condition: Condition, limit: Time },
    /// Waits until the node has exited and its new program has been started, at most until `limit`.
    ForUpgrade { node: ActorId, limit: Time },
}

/// The reason a wait returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitOutcome {
    /// The step completed or reached its limit.
    ToTheEnd,
    /// The step is still waiting; the clock is at the requested stop time.
    ToTheStop,
}

impl World {
    /// Runs the simulation until the step completes, but not beyond `stop`.
    pub fn wait(&mut self, begun: &PendingStep, stop: Time, trace: &mut Trace) -> WaitOutcome {
        let limit = match begun.waits {
            StepWait::ForNothing => return WaitOutcome::ToTheEnd,
            StepWait::ForReply { limit, .. }
            | StepWait::ForTime { limit }
            | StepWait::ForUpgrade { limit, .. }
            | StepWait::ForCondition { limit, .. } => limit,
        };
        let until = limit.min(stop);
        let waits_for_time = matches!(begun.waits, StepWait::ForTime { .. });
        while !self.is_wait_over(&begun.waits) {
            if waits_for_time || self.next_at().is_none_or(|next| next > until) {
                self.run_until(until, trace);
                if until < limit {
                    return WaitOutcome::ToTheStop;
                }
                self.on_wait_timeout(begun, trace);
                break;
            }
            self.step_once(trace);
        }
        WaitOutcome::ToTheEnd
    }

    fn is_wait_over(&self, waits: &StepWait) -> bool {
        match waits {
            StepWait::ForNothing => true,
            StepWait::ForReply { client, .. } => !self.is_waiting(*client),
            StepWait::ForTime { .. } => false,
            StepWait::ForUpgrade { node, .. } => !self.is_upgrading(*node),
            StepWait::ForCondition { condition, .. } => self.holds(condition),
        }
    }

    /// Handles a step reaching its limit. A missing reply is not reported, since it may still
    /// arrive.
    fn on_wait_timeout(&mut self, begun: &PendingStep, trace: &mut Trace) {
        if let StepWait::ForUpgrade { node, .. } = begun.waits {
            self.abandon_upgrade(node, trace);
        }
        if let StepWait::ForCondition { condition, .. } = &begun.waits {
            let hint = format!("{condition} did not come true in time");
            let kind = EventKind::Refused(hint.into_boxed_str());
            self.emit((ActorId::WORLD, Some(begun.event)), kind, trace);
        }
    }
}
