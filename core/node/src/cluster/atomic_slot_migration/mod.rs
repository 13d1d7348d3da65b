//! Atomic slot migration (CLUSTER MIGRATESLOTS).
//!
//! The problem: while keys move one by one, clients get ASK and TRYAGAIN, and must handle them. The
//! idea: the source keeps serving until the target has all the data; then it briefly pauses writes,
//! and the target claims the slots with a greater config epoch.
//!
//! The rule (Valkey 9, `cluster_migrateslots.c`):
//! 1. The source connects to the target as a client and announces the slots. The target refuses if
//!    it is a replica.
//! 2. The source pauses all writes, for ten seconds at most, while the target receives the rest.
//! 3. The target keeps the received keys invisible. Once the source grants the failover, the target
//!    takes a new epoch and broadcasts it.
//! 4. When the source sees the new owner, it deletes its keys of these slots and redirects the
//!    paused clients to the target. If it never does, it resumes serving, and writes may be lost.
//!
//! How we differ: copying takes no time here, so the source pauses writes before it copies, and
//! needs no stream of concurrent writes. Replicas of the target get the keys only when it has taken
//! the slots, and do not list migrations in progress.

mod commands;
mod job;

use bytes::Bytes;
use hashslot_base::{ConnId, Slot};
use hashslot_store::Reply;

use super::Member;
use super::peers::{MYSELF, PeerIdx};
use crate::io::fact::Fact;
use crate::server::{Heard, Held as Hold, Purpose, Server};

pub(super) use commands::ROWS;
pub(super) use job::Jobs;
use job::{Job, Part, State};

const FIRST_WORDS: [Bytes; 2] = [Bytes::from_static(b"CLUSTER"), Bytes::from_static(b"SYNCSLOTS")];

impl Member {
    /// Starts an export job by connecting to the target (rule 1).
    fn begin_export(&mut self, mut job: Job, to: PeerIdx, server: &mut Server) {
        let (first, count, target) = (job.ranges[0].0, job.slots().count() as u16, job.target);
        let scope = server.out().begin(Fact::SlotsLeaving { count, first, to: target });
        job.part = Part::Export { conn: server.open_to_taker(self.peers[to].addr), ends_ms: 0 };
        server.out().end(scope);
        self.jobs.add(job);
    }

    /// Advances an export job after a reply or connection event from its target.
    pub(super) fn hear_taker(&mut self, conn: ConnId, heard: Heard, server: &mut Server) {
        let Some(job) = self.jobs.export_on(conn) else { return };
        let now_s = server.now().seconds();
        match (heard, job.state) {
            (Heard::LinkUp, _) => {
                let is_known = !server.log_in_at_taker(conn);
                job.enter(if is_known { State::Asks } else { State::LogsIn }, now_s);
                if is_known {
                    let call = job.request();
                    server.say_to_taker(conn, &call);
                }
            }
            (Heard::Said(Reply::Error(error)), State::LogsIn) => {
                job.fail(format!("Failed to AUTH to target node: -{error}"), now_s);
            }
            (Heard::Said(Reply::Error(error)), State::Asks) => {
                // Valkey includes the trailing CRLF in the message.
                let why = format!("Received error during handshake to target: -{error}\r\n");
                job.fail(why, now_s);
            }
            (Heard::Said(_), State::LogsIn) => {
                job.enter(State::Asks, now_s);
                let call = job.request();
                server.say_to_taker(conn, &call);
            }
            (Heard::Said(_), State::Asks) => self.hand_over(conn, server),
            (Heard::Ended, State::Connects) => {
                job.fail("Unable to connect to target node: Connection refused".into(), now_s);
            }
            (Heard::Ended, State::LogsIn | State::Asks) => {
                job.fail("Connection lost to target".into(), now_s);
            }
            (Heard::Said(_) | Heard::Ended, _) => {}
        }
    }

    /// Pauses writes, sends all keys of the slots, and grants the failover to the target (rule 2).
    fn hand_over(&mut self, conn: ConnId, server: &mut Server) {
        let Some(job) = self.jobs.export_on(conn) else { return };
        let profile = server.profile();
        let until_ms = server.now_ms() + profile.manual_failover_ms * profile.manual_pause_factor;
        server.pause_clients(Purpose::Slots, Hold::Writes, until_ms);
        let slots: Vec<Slot> = job.slots().collect();
        for call in
            slots.into_iter().flat_map(|slot| server.calls_for_slot(slot)).collect::<Vec<_>>()
        {
            let words = [&FIRST_WORDS[..], &[Bytes::from_static(b"CALL")], &call].concat();
            server.say_to_taker(conn, &words);
        }
        let granted = [&FIRST_WORDS[..], &[Bytes::from_static(b"FAILOVER-GRANTED")]].concat();
        server.say_to_taker(conn, &granted);
        job.part = Part::Export { conn, ends_ms: until_ms };
        job.enter(State::Granted, server.now().seconds());
    }

    /// Applies the buffered commands on the target and claims the slots with a new config epoch
    /// (rule 3).
    fn take_slots(&mut self, conn: ConnId, server: &mut Server) {
        let Some(job) = self.jobs.import_on(conn) else { return };
        let Part::Import { calls, .. } = &mut job.part else { return };
        let calls = std::mem::take(calls);
        job.enter(State::Success, server.now().seconds());
        let (slots, source): (Vec<Slot>, _) = (job.slots().collect(), job.source);
        server.run_for_itself(calls);
        for &slot in &slots {
            self.slots.bind(&mut self.peers, slot, MYSELF);
        }
        self.bump_epoch_alone(server);
        let epoch = self.peers.cold(MYSELF).config_epoch;
        let (from, to, count) = (Some(source), self.id(), slots.len() as u16);
        let moved = Fact::SlotsMoved { from, to, count, first: slots[0], epoch };
        let scope = server.out().begin(moved);
        self.todo.update_state_and_save();
        self.broadcast_pong(server);
        server.out().end(scope);
    }

    /// Ends the migrations that have succeeded, timed out or lost their source (rule 4). Called
    /// from `before_sleep`.
    pub(super) fn see_to_jobs(&mut self, server: &mut Server) {
        let (now_ms, now_s) = (server.now_ms(), server.now().seconds());
        for job in self.jobs.under_way() {
            let is_mine = |slot| self.slots.owner(slot) == Some(MYSELF);
            match job.part {
                Part::Export { ends_ms, .. } if job.state == State::Granted => {
                    if !job.slots().any(is_mine) {
                        job.enter(State::Success, now_s);
                    } else if ends_ms < now_ms {
                        let why = "Unpaused before migration completed (migration may have \
                                   succeeded with lost writes)";
                        job.fail(why.into(), now_s);
                    }
                }
                Part::Import { from, .. } if server.client(from).is_none() => {
                    job.fail("Connection lost to source".into(), now_s);
                }
                Part::Export { .. } | Part::Import { .. } => {}
            }
        }
        self.close_ended_exports(server);
    }

    fn close_ended_exports(&mut self, server: &mut Server) {
        for conn in self.jobs.take_ended() {
            let ended = self.jobs.all().iter().find(|job| job.is_export_on(conn));
            if let Some(job) = ended.filter(|job| job.state != State::Success) {
                let (count, first) = (job.slots().count() as u16, job.ranges[0].0);
                server.out().note(Fact::SlotsKept { count, first, to: job.target });
            }
            server.close_to_taker(conn);
        }
        if !self.jobs.is_any(State::Granted) {
            server.unpause_clients(Purpose::Slots);
        }
    }
}
