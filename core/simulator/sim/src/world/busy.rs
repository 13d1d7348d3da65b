//! Blocking commands, which occupy a server's single thread for simulated time.
//!
//! Commands normally take no simulated time, but DEBUG SLEEP does. As in Redis 7.0
//! (`debug.c: debugCommand`), the process neither reads, replies nor runs its cron until the
//! command returns, while its kernel keeps accepting and acknowledging. It then replies and handles
//! the deferred inputs. MIGRATE (`cluster.c: migrateCommand`) also blocks, but for an unknown time:
//! the process waits on one connection, up to a timeout, and reads input on that connection
//! immediately.
//!
//! Difference from Redis: during the rest of the command, the node's clock still shows the time at
//! which the command began.

use hashslot_base::{ActorId, ConnId, SimDuration};
use hashslot_node::Input;

use crate::World;
use crate::actor::{Busy, MissedInputs, PendingEffects, PendingInput, Process};
use crate::scheduler::Due;
use crate::trace::Trace;

impl World {
    /// Blocks the process for `span`, except for input on the connection `awaits`. If it is already
    /// busy, the deadline and the connection are replaced.
    pub(super) fn begin_busy(
        &mut self,
        actor: ActorId,
        (span, awaits): (SimDuration, Option<ConnId>),
        left: PendingEffects,
    ) {
        let until = self.now() + span;
        let Some(server) = self.server_mut(actor) else { return };
        let incarnation = server.incarnation;
        if let Process::Busy(busy) = &mut server.process {
            (busy.until, busy.awaits) = (until, awaits);
            if !left.rest.is_empty() {
                prepend_effects(&mut busy.left, left);
            }
        } else {
            let busy = Busy { left, missed: MissedInputs::default(), until, awaits };
            server.process = Process::Busy(Box::new(busy));
        }
        self.queue.push(until, Due::Free { actor, incarnation });
    }

    /// Defers an input to a busy process, unless it arrives on the awaited connection.
    pub(super) fn defer_input(&mut self, to: ActorId, waiting: PendingInput, trace: &mut Trace) {
        let Some(Busy { missed, awaits, .. }) = self.busy_mut(to) else { return };
        if awaits.is_none() || *awaits != waiting.input.conn() {
            return missed.inbox.push_back(waiting);
        }
        self.deliver_awaited(to, waiting, trace);
    }

    /// Handles the deadline of a blocking command. Does nothing if the deadline was extended or the
    /// process restarted.
    pub(super) fn end_busy(&mut self, actor: ActorId, incarnation: u32, trace: &mut Trace) {
        let now = self.now();
        let server = self.server(actor).filter(|server| server.incarnation == incarnation);
        if server.is_none() {
            return;
        }
        let Some(busy) = self.busy_mut(actor).filter(|busy| busy.until <= now) else { return };
        match busy.awaits {
            Some(conn) => {
                let input = Input::GaveUp { conn };
                self.deliver_awaited(actor, PendingInput { input, peer: None, cause: None }, trace);
            }
            None => self.finish_busy(actor, trace),
        }
    }

    /// Delivers the awaited input to a busy process, which then either blocks again or completes
    /// its command.
    fn deliver_awaited(&mut self, actor: ActorId, waiting: PendingInput, trace: &mut Trace) {
        let now = self.now();
        if let Some(busy) = self.busy_mut(actor) {
            (busy.awaits, busy.until) = (None, now);
        }
        self.serve(actor, waiting, trace);
        let is_over = |busy: &mut Busy| busy.awaits.is_none() && busy.until <= now;
        if self.busy_mut(actor).is_some_and(is_over) {
            self.finish_busy(actor, trace);
        }
    }

    /// Completes a blocking command: performs its remaining effects, then handles the deferred
    /// inputs.
    fn finish_busy(&mut self, actor: ActorId, trace: &mut Trace) {
        let Some(server) = self.server_mut(actor) else { return };
        let Process::Busy(busy) = std::mem::replace(&mut server.process, Process::Running) else {
            return;
        };
        let Busy { left: PendingEffects { rest, input, mut facts }, missed, .. } = *busy;
        self.perform((actor, input), &mut facts, rest.into_iter(), trace);
        self.catch_up((actor, input), missed, trace);
    }

    fn busy_mut(&mut self, actor: ActorId) -> Option<&mut Busy> {
        match &mut self.server_mut(actor)?.process {
            Process::Busy(busy) => Some(busy),
            Process::Running | Process::Paused { .. } | Process::Ended => None,
        }
    }
}

/// Prepends the effects in `left` to the pending effects of `call`, when the awaited input blocks
/// the process again. Causes are indices into the facts, so those of both lists are adjusted.
fn prepend_effects(call: &mut PendingEffects, left: PendingEffects) {
    let PendingEffects { rest: mut first, input, facts } = left;
    let known = call.facts.len();
    // The first command's input is stored among the facts, so that effects can refer to it by
    // index.
    call.facts.push(std::mem::replace(&mut call.input, input));
    call.facts.extend(facts);
    let moved = call.facts.len() - known + first.len();
    for caused in &mut first {
        caused.because = caused.because.map(|index| index + known + 1);
    }
    for mut caused in std::mem::take(&mut call.rest) {
        caused.because = Some(match caused.because {
            None => known,
            Some(index) if index < known => index,
            Some(index) => index + moved,
        });
        first.push(caused);
    }
    call.rest = first;
}
