//! The simulation's main loop: advancing time and dispatching queue entries.

use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_node::Input;

use crate::World;
use crate::actor::{PendingInput, Process};
use crate::client::ClientInput;
use crate::scheduler::Due;
use crate::trace::Trace;

impl World {
    /// Dispatches the next queue entry and returns its time; `None` if the queue is empty.
    pub fn step_once(&mut self, trace: &mut Trace) -> Option<Time> {
        let due = self.queue.pop()?;
        self.dispatch(due, trace);
        Some(self.now())
    }

    /// Dispatches a queue entry, then handles the network's resulting outputs.
    pub(super) fn dispatch(&mut self, due: Due, trace: &mut Trace) {
        match due {
            Due::Tick { actor, incarnation } => self.tick(actor, incarnation, trace),
            Due::Wake { actor } => self.wake(actor, trace),
            Due::Turn { actor, incarnation } => self.on_iteration_due(actor, incarnation, trace),
            Due::Free { actor, incarnation } => self.end_busy(actor, incarnation, trace),
            Due::Upgrade { actor } => self.finish_upgrade(actor, trace),
            Due::Net(due) => self.network.handle(due, &mut self.queue),
        }
        self.drain_network(trace);
    }

    /// Dispatches all entries due up to and including `time`, then advances the clock to `time`.
    pub fn run_until(&mut self, time: Time, trace: &mut Trace) {
        while self.next_at().is_some_and(|next| next <= time) {
            self.step_once(trace);
        }
        self.queue.advance(time);
    }

    /// Runs the simulation for the duration `span`.
    pub fn run_for(&mut self, span: SimDuration, trace: &mut Trace) {
        self.run_until(self.now() + span, trace);
    }

    /// Handles a server's cron timer. For a paused or busy process the tick is deferred.
    pub(super) fn tick(&mut self, actor: ActorId, incarnation: u32, trace: &mut Trace) {
        let now = self.now();
        let Some(server) = self.server_mut(actor).filter(|s| s.incarnation == incarnation) else {
            return;
        };
        match &mut server.process {
            Process::Ended => return,
            Process::Paused { missed } => {
                missed.tick = true;
                return;
            }
            Process::Busy(busy) => {
                busy.missed.tick = true;
                return;
            }
            Process::Running => {}
        }
        let next = now + server.next_tick();
        let limited = server.node.limited_conns();
        self.queue.push(next, Due::Tick { actor, incarnation });
        if !limited.is_empty() {
            self.report_unread(actor, limited, trace);
        }
        self.serve(actor, PendingInput { input: Input::Tick, peer: None, cause: None }, trace);
    }

    fn wake(&mut self, actor: ActorId, trace: &mut Trace) {
        let now = self.now();
        let Some(user) = self.user_mut(actor) else { return };
        if user.wakes_at.is_some_and(|at| at <= now) {
            user.wakes_at = None;
        }
        self.serve_user((actor, None), ClientInput::Wake, None, trace);
    }
}
