//! The event loop iterations of a process that resumes after being paused or busy.
//!
//! While a process is paused or busy, its timer becomes due and inputs accumulate. The order in
//! which it handles them determines its next view of the cluster.
//!
//! As in Redis 7.0 (`ae.c: aeProcessEvents`; confirmed with strace), the timer runs first, because
//! a poll interrupted by a signal returns no readable sockets. Then each connection is drained in
//! turn, in the order in which they first became readable. New connections are accepted in that
//! iteration and read in the next. Deferred cluster work (an election, the state update,
//! nodes.conf) runs once at the end of an iteration; any work that this leaves (an election without
//! delay) runs in the next, which follows immediately.
//!
//! Difference from Redis: a process that was not stopped handles one input per iteration.

use hashslot_base::{ActorId, ConnId, EventId, SimDuration};
use hashslot_node::{Input, Node, PendingWork, Service};

use super::effects::CausedBy;
use crate::World;
use crate::actor::{MissedInputs, PendingInput, Server};
use crate::scheduler::Due;
use crate::trace::Trace;

/// The duration of an event loop iteration: minimal, but not zero.
const ITERATION_TIME: SimDuration = SimDuration::from_micros(1);

/// A file descriptor polled by the event loop: a connection, or one of the two listening ports.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Port(Service),
    Conn(Option<ConnId>),
}

impl Source {
    fn of(waiting: &PendingInput) -> Source {
        match waiting.input {
            Input::Accepted { service, .. } => Source::Port(service),
            _ => Source::Conn(waiting.input.conn()),
        }
    }
}

impl World {
    /// Handles the deferred tick and inputs of a resumed process.
    pub(super) fn catch_up(&mut self, by: CausedBy, missed: MissedInputs, trace: &mut Trace) {
        let actor = by.0;
        if missed.tick
            && let Some(incarnation) = self.server(actor).map(|server| server.incarnation)
        {
            self.tick(actor, incarnation, trace);
        }
        let [known, accepted] = split_iterations(missed.inbox);
        self.run_iteration(by, known, trace);
        if !accepted.is_empty() {
            self.run_iteration(by, accepted, trace);
        }
    }

    /// Schedules another event loop iteration, for work left by the event `because`. Its output is
    /// sent strictly later than the current iteration's.
    pub(super) fn schedule_iteration(&mut self, actor: ActorId, because: Option<EventId>) {
        let at = self.now() + ITERATION_TIME;
        let Some(server) = self.server_mut(actor) else { return };
        server.left_by = because;
        let incarnation = server.incarnation;
        self.queue.push(at, Due::Turn { actor, incarnation });
    }

    /// Runs a scheduled iteration. A process that is paused or busy by now does the work when it
    /// resumes.
    pub(super) fn on_iteration_due(&mut self, actor: ActorId, incarnation: u32, trace: &mut Trace) {
        let server = self.server(actor).filter(|server| server.incarnation == incarnation);
        let Some(server) = server.filter(|server| server.is_running()) else { return };
        self.before_sleep((actor, server.left_by), trace);
    }

    /// Runs one iteration over `inputs`. If the process exits or becomes busy, the rest are dropped
    /// or deferred.
    fn run_iteration(
        &mut self,
        (actor, mut because): CausedBy,
        inputs: Vec<PendingInput>,
        trace: &mut Trace,
    ) {
        for waiting in inputs {
            if !self.is_running(actor) {
                self.deliver(actor, waiting, trace);
                continue;
            }
            let (event, left) = self.deliver_with(actor, waiting, Node::handle_queued, trace);
            if left == Some(PendingWork::Work) {
                because = event;
            }
        }
        if self.is_running(actor) {
            self.before_sleep((actor, because), trace);
        }
    }

    fn is_running(&self, actor: ActorId) -> bool {
        self.server(actor).is_some_and(Server::is_running)
    }
}

/// Splits inputs into two iterations, each grouped by source. The second has the inputs on
/// connections accepted in the first.
fn split_iterations(inbox: impl IntoIterator<Item = PendingInput>) -> [Vec<PendingInput>; 2] {
    let mut accepted = Vec::new();
    let mut turns = [Vec::new(), Vec::new()];
    for waiting in inbox {
        let conn = waiting.input.conn();
        let turn = usize::from(accepted.contains(&conn));
        if let Input::Accepted { .. } = waiting.input {
            accepted.push(conn);
        }
        turns[turn].push(waiting);
    }
    turns.map(by_source)
}

/// Groups inputs by source, in order of first appearance.
fn by_source(inputs: Vec<PendingInput>) -> Vec<PendingInput> {
    let mut sources: Vec<Source> = Vec::new();
    let mut ranked: Vec<(usize, PendingInput)> = Vec::with_capacity(inputs.len());
    for waiting in inputs {
        let source = Source::of(&waiting);
        let rank = sources.iter().position(|&known| known == source).unwrap_or_else(|| {
            sources.push(source);
            sources.len() - 1
        });
        ranked.push((rank, waiting));
    }
    ranked.sort_by_key(|&(rank, _)| rank);
    ranked.into_iter().map(|(_, waiting)| waiting).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::Ipv4Addr;

    const IP: Ipv4Addr = Ipv4Addr::LOCALHOST;

    fn up(conn: u32) -> PendingInput {
        waiting(Input::LinkUp { conn: ConnId(conn) })
    }

    fn closed(conn: u32) -> PendingInput {
        waiting(Input::LinkClosed { conn: ConnId(conn) })
    }

    fn accepted(conn: u32) -> PendingInput {
        let (conn, service) = (ConnId(conn), Service::Bus);
        waiting(Input::Accepted { conn, service, from: IP, at: IP, host: None })
    }

    fn waiting(input: Input) -> PendingInput {
        PendingInput { input, peer: None, cause: None }
    }

    /// Returns the connection of each input, per iteration, in handling order.
    fn conns(inbox: Vec<PendingInput>) -> [Vec<u32>; 2] {
        let name = |waiting: &PendingInput| waiting.input.conn().map_or(0, |conn| conn.0);
        split_iterations(inbox).map(|turn| turn.iter().map(name).collect())
    }

    #[test]
    fn one_connection_is_read_after_the_other() {
        let inbox = vec![up(2), up(1), closed(2), up(3), closed(1)];
        assert_eq!(conns(inbox), [vec![2, 2, 1, 1, 3], vec![]]);
    }

    #[test]
    fn a_new_connection_is_read_in_the_next_turn() {
        let inbox = vec![up(1), accepted(8), closed(8), up(2), accepted(9), closed(9), closed(1)];
        assert_eq!(conns(inbox), [vec![1, 1, 8, 9, 2], vec![8, 9]]);
    }
}
