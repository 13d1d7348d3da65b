//! Whole slots that move at once.
//!
//! The problem: while keys move one by one, clients get ASK and TRYAGAIN, and have to be able to
//! follow. The idea: the source goes on serving until the target has everything; then it holds
//! writes back for a moment, and the target takes the slots with a greater config epoch.
//!
//! The rule (Valkey 9, `cluster_migrateslots.c`):
//! 1. The source connects to the target as a client, and says which slots shall go. The target
//!    refuses if it is a replica.
//! 2. All writes wait at the source, for ten seconds at most, while the target gets the rest.
//! 3. The target keeps what arrives out of sight. Once the source lets the slots go, the target
//!    takes a new epoch and tells everybody.
//! 4. When the source hears of it, its keys of these slots go away, and clients that waited are
//!    sent to the target. If it hears nothing, it goes on serving: then writes may be lost.
//!
//! How we differ: copying takes no time here, so the source holds writes back before it copies, and
//! needs no stream of what was written meanwhile. Replicas of the target get the keys only when it
//! has taken the slots, and do not list what is under way.

mod commands;
mod job;

use bytes::Bytes;

use super::Member;
use super::peers::{MYSELF, PeerIdx};
use crate::data::Reply;
use crate::port::fact::Fact;
use crate::server::{Heard, Held as Hold, Purpose, Server};
use crate::words::{ConnId, Slot};

pub(super) use commands::ROWS;
pub(super) use job::Jobs;
use job::{Job, Part, State};

const FIRST_WORDS: [Bytes; 2] = [Bytes::from_static(b"CLUSTER"), Bytes::from_static(b"SYNCSLOTS")];

impl Member {
    /// Rule 1, at the source.
    fn begin_export(&mut self, mut job: Job, to: PeerIdx, server: &mut Server) {
        let (first, count, target) = (job.ranges[0].0, job.slots().count() as u16, job.target);
        let scope = server.out().begin(Fact::SlotsLeaving { count, first, to: target });
        job.part = Part::Export { conn: server.open_to_taker(self.peers[to].addr), ends_ms: 0 };
        server.out().end(scope);
        self.jobs.add(job);
    }

    /// The target of slots that this node gives away has said something.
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
                // The real server takes the end of the line along.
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

    /// Rule 2: everything, and with it the slots.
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

    /// Rule 3: this node takes what was given to it.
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

    /// Rule 4, before the node sleeps.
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
