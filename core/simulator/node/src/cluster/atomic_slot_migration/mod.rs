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
use hashslot_base::{ConnId, NodeId, Slot};
use hashslot_store::Reply;

use super::Cluster;
use super::peers::{MYSELF, PeerIdx};
use crate::io::fact::Fact;
use crate::server::{PauseKind, PausePurpose, Server, TargetEvent};

pub(super) use commands::SUBCOMMANDS;
pub(super) use job::Jobs;
use job::{Direction, Job, State};

const SYNCSLOTS: [Bytes; 2] = [Bytes::from_static(b"CLUSTER"), Bytes::from_static(b"SYNCSLOTS")];

impl Cluster {
    /// Starts an export job by connecting to the target (rule 1).
    fn begin_export(&mut self, mut job: Job, to: PeerIdx, server: &mut Server) {
        let (first, count, target) = (job.ranges[0].0, job.slots().count() as u16, job.target);
        let scope = server.out().begin(Fact::SlotsLeaving { count, first, to: target });
        job.direction =
            Direction::Export { conn: server.connect_slot_target(self.peers[to].addr), ends_ms: 0 };
        server.out().end(scope);
        self.slot_migrations.add(job);
    }

    /// Advances an export job after a reply or connection event from its target.
    pub(super) fn on_export_event(
        &mut self,
        conn: ConnId,
        event: TargetEvent,
        server: &mut Server,
    ) {
        let Some(job) = self.slot_migrations.export_on(conn) else { return };
        let now_s = server.now().seconds();
        match (event, job.state) {
            (TargetEvent::LinkUp, _) => {
                let is_known = !server.auth_with_slot_target(conn);
                job.set_state(
                    if is_known { State::Establishing } else { State::Authenticating },
                    now_s,
                );
                if is_known {
                    let command = job.establish_command();
                    server.send_to_slot_target(conn, &command);
                }
            }
            (TargetEvent::Said(Reply::Error(error)), State::Authenticating) => {
                job.fail(format!("Failed to AUTH to target node: -{error}"), now_s);
            }
            (TargetEvent::Said(Reply::Error(error)), State::Establishing) => {
                // Valkey includes the trailing CRLF in the message.
                let why = format!("Received error during handshake to target: -{error}\r\n");
                job.fail(why, now_s);
            }
            (TargetEvent::Said(_), State::Authenticating) => {
                job.set_state(State::Establishing, now_s);
                let command = job.establish_command();
                server.send_to_slot_target(conn, &command);
            }
            (TargetEvent::Said(_), State::Establishing) => self.export_slots(conn, server),
            (TargetEvent::Ended, State::Connecting) => {
                job.fail("Unable to connect to target node: Connection refused".into(), now_s);
            }
            (TargetEvent::Ended, State::Authenticating | State::Establishing) => {
                job.fail("Connection lost to target".into(), now_s);
            }
            (TargetEvent::Said(_) | TargetEvent::Ended, _) => {}
        }
    }

    /// Pauses writes, sends all keys of the slots, and grants the failover to the target (rule 2).
    fn export_slots(&mut self, conn: ConnId, server: &mut Server) {
        let Some(job) = self.slot_migrations.export_on(conn) else { return };
        let until_ms = server.now_ms() + super::manual_failover::pause_ms(server);
        server.pause_clients(PausePurpose::Slots, PauseKind::Writes, until_ms);
        let slots: Vec<Slot> = job.slots().collect();
        for command in slots
            .into_iter()
            .flat_map(|slot| server.restore_commands_for_slot(slot))
            .collect::<Vec<_>>()
        {
            let args = [&SYNCSLOTS[..], &[Bytes::from_static(b"CALL")], &command].concat();
            server.send_to_slot_target(conn, &args);
        }
        let granted = [&SYNCSLOTS[..], &[Bytes::from_static(b"FAILOVER-GRANTED")]].concat();
        server.send_to_slot_target(conn, &granted);
        job.direction = Direction::Export { conn, ends_ms: until_ms };
        job.set_state(State::FailoverGranted, server.now().seconds());
    }

    /// Applies the buffered commands on the target and claims the slots with a new config epoch
    /// (rule 3).
    fn finish_import(&mut self, conn: ConnId, server: &mut Server) {
        let Some(job) = self.slot_migrations.import_on(conn) else { return };
        let Direction::Import { buffered, .. } = &mut job.direction else { return };
        let buffered = std::mem::take(buffered);
        job.set_state(State::Success, server.now().seconds());
        let (slots, source): (Vec<Slot>, _) = (job.slots().collect(), job.source);
        server.execute_internal(buffered);
        self.take_over_slots(&slots, source, Cluster::broadcast_pong, server);
    }

    /// Claims the imported slots with a new config epoch, and lets `announce` broadcast the claim.
    pub(super) fn take_over_slots(
        &mut self,
        slots: &[Slot],
        source: NodeId,
        announce: fn(&mut Cluster, &mut Server),
        server: &mut Server,
    ) {
        for &slot in slots {
            self.slots.bind(&mut self.peers, slot, MYSELF);
        }
        self.bump_epoch_without_consensus(server);
        let epoch = self.peers.cold(MYSELF).config_epoch;
        let (from, to, count) = (Some(source), self.id(), slots.len() as u16);
        let moved = Fact::SlotsMoved { from, to, count, first: slots[0], epoch };
        let scope = server.out().begin(moved);
        self.todo.update_state_and_save();
        announce(self, server);
        server.out().end(scope);
    }

    /// Ends the migrations that have succeeded, timed out or lost their source (rule 4). Called
    /// from `before_sleep`.
    pub(super) fn poll_slot_migrations(&mut self, server: &mut Server) {
        let (now_ms, now_s) = (server.now_ms(), server.now().seconds());
        for job in self.slot_migrations.in_progress() {
            let is_mine = |slot| self.slots.owner(slot) == Some(MYSELF);
            match job.direction {
                Direction::Export { ends_ms, .. } if job.state == State::FailoverGranted => {
                    if !job.slots().any(is_mine) {
                        job.set_state(State::Success, now_s);
                    } else if ends_ms < now_ms {
                        let why = "Unpaused before migration completed (migration may have \
                                   succeeded with lost writes)";
                        job.fail(why.into(), now_s);
                    }
                }
                Direction::Import { from, .. } if server.client(from).is_none() => {
                    job.fail("Connection lost to source".into(), now_s);
                }
                Direction::Export { .. } | Direction::Import { .. } => {}
            }
        }
        self.close_ended_exports(server);
    }

    fn close_ended_exports(&mut self, server: &mut Server) {
        for conn in self.slot_migrations.take_ended() {
            let ended = self.slot_migrations.all().iter().find(|job| job.is_export_on(conn));
            if let Some(job) = ended.filter(|job| job.state != State::Success) {
                let (count, first) = (job.slots().count() as u16, job.ranges[0].0);
                server.out().note(Fact::SlotsKept { count, first, to: job.target });
            }
            server.close_slot_target(conn);
        }
        if !self.slot_migrations.is_any(State::FailoverGranted) {
            server.unpause_clients(PausePurpose::Slots);
        }
    }
}
