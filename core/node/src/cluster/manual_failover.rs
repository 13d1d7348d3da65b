//! Manual failover (CLUSTER FAILOVER).
//!
//! The problem: a master must be stopped for maintenance, without losing a write and without
//! waiting for failure detection. The idea: the master pauses writes and reports its offset; its
//! replica waits until it has processed that much, and only then requests votes, with a flag that
//! its master may still be alive.
//!
//! The rule (Redis 7.0, `cluster.c: clusterCommand, clusterSendMFStart, clusterProcessPacket,
//! clusterHandleManualFailover, manualFailoverCheckTimeout, resetManualFailover`):
//! 1. CLUSTER FAILOVER at a replica: it sends MFSTART to its master.
//! 2. The master, if the sender is one of its replicas, pauses client writes (for 10 s at most),
//!    does not expire keys and sends no replication PING, so that its offset stays fixed. It pings
//!    the replica at once and in every cron run; its messages carry the PAUSED flag.
//! 3. The replica takes the offset of the first such message. When it has processed that much, its
//!    election may start: in `beforeSleep`, not in the next cron run, and without a delay.
//! 4. FORCE: the election may start in the next cron run, without contacting the master. Votes are
//!    still needed.
//! 5. TAKEOVER: a new config epoch without consensus, and the replica is master at once.
//! 6. Both sides abort the failover after 5 s. A role change also ends it. When it ends, the master
//!    unpauses writes.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId};
use hashslot_store::Reply;

use super::Member;
use super::commands::Replied;
use super::peers::{MYSELF, PeerIdx};
use crate::io::bus_message::{Body, Header, Kind, Manual};
use crate::io::fact::{Fact, FailoverWay, HandoverRefused};
use crate::server::{Held as Hold, Purpose, Server, wrong_subcommand};

/// The state of a manual failover in progress, on the master or the replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct ManualFailover {
    ends_ms: u64,
    /// The other node: the master to replace, or the replica that replaces this node.
    with: NodeId,
    part: Part,
}

/// This node's role and progress in a manual failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    /// The replica has sent MFSTART and waits for its master's paused offset.
    Asked,
    /// The replica is processing the replication stream up to this offset.
    CatchesUp { offset: u64 },
    /// The replica's election may start. The field is whether the master's offset was received.
    Starts { is_told: bool },
    /// The master has paused writes for its replica.
    HandsOver,
}

/// The initial phase for FORCE and TAKEOVER, which do not wait for the master.
const AT_ONCE: Part = Part::Starts { is_told: false };

/// CLUSTER FAILOVER \[FORCE | TAKEOVER\].
pub(super) fn command(
    member: &mut Member,
    _: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> Replied {
    let way = match &args[2..] {
        [] => FailoverWay::Plain,
        [word] if word.eq_ignore_ascii_case(b"FORCE") => FailoverWay::Force,
        [word] if word.eq_ignore_ascii_case(b"TAKEOVER") => FailoverWay::Takeover,
        [_] => return Err(Reply::syntax_error()),
        _ => return Err(wrong_subcommand(args)),
    };
    let master = member.judge_failover(way).map_err(Reply::error)?;
    member.end_manual_failover(server);
    let id = member.peers[master].id;
    let scope = server.out().begin(Fact::FailoverAccepted { master: id, way });
    match way {
        FailoverWay::Plain => {
            member.begin_manual(id, Part::Asked, server);
            if let Some(link) = member.peers[master].link {
                let message = member.message(Body::MfStart, server);
                member.send_message(link, message, server);
            }
        }
        FailoverWay::Force => member.begin_manual(id, AT_ONCE, server),
        FailoverWay::Takeover => {
            member.begin_manual(id, AT_ONCE, server);
            member.bump_epoch_alone(server);
            member.replace_master(master, server);
        }
    }
    server.out().end(scope);
    Ok(Reply::ok())
}

impl Member {
    /// Validates CLUSTER FAILOVER and returns the master to replace; the error is the reply.
    fn judge_failover(&self, way: FailoverWay) -> Result<PeerIdx, &'static str> {
        let me = self.peers.me();
        if me.is_master() {
            return Err("ERR You should send CLUSTER FAILOVER to a replica");
        }
        let Some(master) = me.master else {
            return Err("ERR I'm a replica but my master is unknown to me");
        };
        let reachable = !self.peers[master].is_fail() && self.peers[master].link.is_some();
        if way == FailoverWay::Plain && !reachable {
            return Err("ERR Master is down or failed, please use CLUSTER FAILOVER FORCE");
        }
        Ok(master)
    }

    fn begin_manual(&mut self, with: NodeId, part: Part, server: &Server) {
        let ends_ms = server.now_ms() + server.profile().manual_failover_ms;
        self.manual = Some(ManualFailover { ends_ms, with, part });
    }

    /// Whether a manual failover lets this replica start its election although its master has not
    /// failed (`mf_can_start`).
    pub(super) fn may_start_at_once(&self) -> bool {
        matches!(self.manual, Some(ManualFailover { part: Part::Starts { .. }, .. }))
    }

    /// Handles MFSTART on a master: pauses writes and pings the replica (rule 2).
    pub(super) fn on_handover_request(
        &mut self,
        conn: ConnId,
        sender: PeerIdx,
        header: &Header,
        server: &mut Server,
    ) {
        if self.peers[sender].master != Some(MYSELF) {
            let (by, why) = (header.sender, HandoverRefused::NotMyReplica);
            return server.out().note(Fact::HandoverRefused { by, why });
        }
        self.end_manual_failover(server);
        let replica = self.peers[sender].id;
        self.begin_manual(replica, Part::HandsOver, server);
        let offset = server.replication().offset();
        let scope = server.out().begin(Fact::HandoverBegun { replica, offset });
        let pause_ms = server.profile().manual_failover_ms * server.profile().manual_pause_factor;
        let until_ms = server.now_ms() + pause_ms;
        server.pause_clients(Purpose::Failover, Hold::Writes, until_ms);
        self.send_ping(conn, Kind::Ping, server);
        server.out().end(scope);
    }

    /// The replica for which this master has paused writes (`mf_slave`).
    pub(super) fn heir(&self) -> Option<NodeId> {
        self.manual.filter(|manual| manual.part == Part::HandsOver).map(|manual| manual.with)
    }

    /// The `mflags` of this node's headers: PAUSED on a master in a manual failover. Vote requests
    /// set FORCEACK separately.
    pub(super) fn manual_mark(&self) -> Manual {
        let is_paused = self.manual.is_some() && self.is_master();
        if is_paused { Manual::Paused } else { Manual::None }
    }

    /// Records the master's offset from its first PAUSED message (rule 3).
    pub(super) fn hear_of_pause(&mut self, sender: PeerIdx, header: &Header, server: &mut Server) {
        let Some(ManualFailover { part, .. }) = &mut self.manual else { return };
        if header.manual != Manual::Paused || self.peers.me().master != Some(sender) {
            return;
        }
        let offset = header.offset;
        *part = match *part {
            Part::Asked => Part::CatchesUp { offset },
            AT_ONCE => Part::Starts { is_told: true },
            Part::CatchesUp { .. } | Part::Starts { .. } | Part::HandsOver => return,
        };
        let (master, mine) = (self.peers[sender].id, server.replication().offset());
        server.out().note(Fact::MasterPaused { master, offset, mine });
        self.todo.manual_failover = true;
    }

    /// Lets the election start once the replica has reached the master's offset
    /// (`clusterHandleManualFailover`, rule 3). Called in every cron run, and after each input
    /// until then.
    pub(super) fn see_to_manual_failover(&mut self, server: &mut Server) {
        let Some(ManualFailover { part, .. }) = &mut self.manual else { return };
        let Part::CatchesUp { offset } = *part else { return };
        if server.replication().offset() != offset {
            self.todo.manual_failover = true;
            return;
        }
        *part = Part::Starts { is_told: true };
        if let Some(master) = self.peers.me().master {
            server.out().note(Fact::CaughtUp { master: self.peers[master].id, offset });
        }
        self.todo.election = true;
    }

    /// Aborts a manual failover that has timed out (`manualFailoverCheckTimeout`, rule 6).
    pub(super) fn end_late_failover(&mut self, server: &mut Server) {
        let Some(ManualFailover { ends_ms, with, .. }) = self.manual else { return };
        if ends_ms < server.now_ms() {
            let scope = server.out().begin(Fact::FailoverTimedOut { peer: with });
            self.end_manual_failover(server);
            server.out().end(scope);
        }
    }

    /// Clears the manual failover state, and unpauses clients on the master
    /// (`resetManualFailover`).
    pub(super) fn end_manual_failover(&mut self, server: &mut Server) {
        if self.heir().is_some() {
            server.unpause_clients(Purpose::Failover);
        }
        self.manual = None;
    }
}
