//! The target's side of CLUSTER MIGRATION: it connects to the source, and takes the slots over.

use bytes::Bytes;
use hashslot_base::{ConnId, Slot};
use hashslot_store::Reply;

use super::task::{Operation, State, Task};
use crate::cluster::Cluster;
use crate::cluster::peers::PeerIdx;
use crate::server::{Server, TargetEvent};

const SYNC_FAILED: &str = "Main channel - Failed to sync with source node";

impl Cluster {
    /// Begins an attempt of the current import (rule 1).
    pub(super) fn connect_to_source(&mut self, server: &mut Server) {
        let owner = self.owner_of_task();
        let Some((task, source)) = self.migration_tasks.current.as_mut().zip(owner) else { return };
        task.source = self.peers[source].id;
        (task.state, task.started_ms) = (State::Connecting, server.now_ms());
        task.last_error.clear();
        task.conn = server.connect_slot_target(self.peers[source].addr);
    }

    fn owner_of_task(&self) -> Option<PeerIdx> {
        self.sole_owner(&self.migration_tasks.current.as_ref()?.slots)
    }

    /// Repeats a failed import, and fails one that has lasted for `repl-timeout` (rule 4). Runs
    /// once a second.
    pub(in crate::cluster) fn migration_task_cron(&mut self, server: &mut Server) {
        let current = self.migration_tasks.current.as_mut();
        let Some(task) = current.filter(|task| task.operation == Operation::Import) else { return };
        if task.state == State::Failed {
            task.retries += 1;
            self.connect_to_source(server);
        } else if task.started_ms + server.config().repl_timeout_s * 1_000 < server.now_ms() {
            fail(task, "Main channel - Connection timeout", server);
        }
    }

    /// Advances the import after a reply or a connection event from the source.
    pub(in crate::cluster) fn on_source_event(
        &mut self,
        conn: ConnId,
        event: TargetEvent,
        server: &mut Server,
    ) {
        let Some(task) = self.migration_tasks.on(Operation::Import, conn) else { return };
        match (event, task.state) {
            (TargetEvent::Ended, State::Connecting) => {
                fail(task, &format!("{SYNC_FAILED}: Connection refused"), server);
            }
            (TargetEvent::Ended, _)
            | (
                TargetEvent::Said(Reply::Error(_)),
                State::AuthenticatingChannel | State::RequestingSnapshot | State::Receiving,
            ) => {
                fail(task, "RDB channel - Connection is closed", server);
            }
            (TargetEvent::Said(Reply::Error(error)), state) => {
                let request = match state {
                    State::Greeting => "CLUSTER SYNCSLOTS CONF",
                    State::Announcing => "CLUSTER SYNCSLOTS SYNC",
                    _ => "AUTH",
                };
                let why = format!("Error reply to {request} from the source: -{error}");
                fail(task, &format!("{SYNC_FAILED}: {why}"), server);
            }
            (TargetEvent::Said(calls), State::Receiving) => self.finish_task(calls, server),
            (TargetEvent::LinkUp | TargetEvent::Said(_), _) => send_next_request(task, server),
        }
    }

    /// Creates the keys and claims the slots (rule 2).
    fn finish_task(&mut self, calls: Reply, server: &mut Server) {
        let owner = self.owner_of_task().map(|owner| self.peers[owner].id);
        let Some(task) = &mut self.migration_tasks.current else { return };
        // The keys of a source that has been replaced meanwhile may be outdated.
        if owner != Some(task.source) {
            return fail(task, "The owner of the slots has changed", server);
        }
        let (slots, source): (Vec<Slot>, _) = (task.slots.iter().collect(), task.source);
        let word = |word| if let Reply::Bulk(bytes) = word { Some(bytes) } else { None };
        let call = |call| elements(call).into_iter().filter_map(word).collect();
        server.import_keys(elements(calls).into_iter().map(call).collect());
        self.take_over_slots(&slots, source, Cluster::announce_new_slots, server);
        self.end_task(State::Completed, server);
    }
}

fn send_next_request(task: &mut Task, server: &mut Server) {
    let (state, words) = match task.state {
        State::Connecting => return authenticate(task, State::Authenticating, server),
        State::Authenticating => (State::Greeting, vec!["CONF".to_owned()]),
        State::Greeting => {
            let head = ["SYNC".to_owned(), task.id.to_string(), task.target.to_string()];
            let bounds = task.slots.ranges().into_iter().flat_map(|it| [it.first, it.last]);
            (State::Announcing, head.into_iter().chain(bounds.map(|it| it.to_string())).collect())
        }
        State::Announcing => return authenticate(task, State::AuthenticatingChannel, server),
        State::AuthenticatingChannel => {
            (State::RequestingSnapshot, vec!["RDBCHANNEL".to_owned(), task.id.to_string()])
        }
        State::RequestingSnapshot => (State::Receiving, vec!["ACK".to_owned()]),
        _ => return,
    };
    task.state = state;
    let words = ["CLUSTER".to_owned(), "SYNCSLOTS".to_owned()].into_iter().chain(words);
    server.send_to_slot_target(task.conn, &words.map(Bytes::from).collect::<Vec<_>>());
}

/// Sends AUTH, or a PING that takes as long if there is no password.
fn authenticate(task: &mut Task, next: State, server: &mut Server) {
    task.state = next;
    if !server.auth_with_slot_target(task.conn) {
        server.send_to_slot_target(task.conn, &[Bytes::from_static(b"PING")]);
    }
}

fn fail(task: &mut Task, why: &str, server: &mut Server) {
    task.set_error(why);
    task.state = State::Failed;
    server.close_slot_target(task.conn);
}

fn elements(reply: Reply) -> Vec<Reply> {
    if let Reply::Array(items) = reply { items } else { Vec::new() }
}
