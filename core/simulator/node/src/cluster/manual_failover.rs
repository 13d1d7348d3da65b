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
//!
//! In Valkey, `cluster-manual-failover-timeout` replaces the 5 s, and the pause is twice as long.

use bytes::Bytes;
use hashslot_base::{ConnId, NodeId};
use hashslot_store::Reply;

use super::Cluster;
use super::commands::CommandResult;
use super::peers::{MYSELF, PeerIdx};
use crate::io::bus_message::{Body, Header, Kind, Manual};
use crate::io::fact::{Fact, FailoverWay, HandoverRefused};
use crate::server::{PauseKind, PausePurpose, Server, subcommand_syntax_error};

/// The state of a manual failover in progress, on the master or the replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct ManualFailover {
    deadline_ms: u64,
    /// The other node: the master to replace, or the replica that replaces this node.
    peer: NodeId,
    phase: Phase,
}

/// This node's role and progress in a manual failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// The replica has sent MFSTART and waits for its master's paused offset.
    AwaitingOffset,
    /// The replica is processing the replication stream up to this offset.
    CatchingUp { offset: u64 },
    /// The replica's election may start. The field is whether the master's offset was received.
    CanStart { has_offset: bool },
    /// The master has paused writes for its replica.
    MasterPaused,
}

/// The initial phase for FORCE and TAKEOVER, which do not wait for the master.
const FORCED: Phase = Phase::CanStart { has_offset: false };

/// CLUSTER FAILOVER \[FORCE | TAKEOVER\].
pub(super) fn command(
    cluster: &mut Cluster,
    _: ConnId,
    args: &[Bytes],
    server: &mut Server,
) -> CommandResult {
    let way = parse_way(args, server)?;
    start(cluster, way, server)
}

fn parse_way(args: &[Bytes], server: &Server) -> Result<FailoverWay, Reply> {
    if args.len() > 3 && !server.profile().commands.failover_takes_option_list {
        return Err(subcommand_syntax_error(args));
    }
    args[2..].iter().try_fold(
        FailoverWay::Plain,
        |way, word| match &word.to_ascii_lowercase()[..] {
            b"force" if way == FailoverWay::Takeover => Ok(way),
            b"force" => Ok(FailoverWay::Force),
            b"takeover" => Ok(FailoverWay::Takeover),
            _ => Err(Reply::syntax_error()),
        },
    )
}

/// Applies `CLUSTER FAILOVER FORCE REPLICAID id` from a master that shuts down (Valkey 9). Other
/// commands, and other replicas' ids, are ignored.
pub(super) fn apply_from_master(cluster: &mut Cluster, args: &[Bytes], server: &mut Server) {
    if let [words @ .., id] = args
        && words == ["CLUSTER", "FAILOVER", "FORCE", "REPLICAID"]
        && NodeId::parse(id) == Some(cluster.id())
    {
        // The master reads no replies.
        let _ = start(cluster, FailoverWay::Force, server);
    }
}

/// The timeout of a manual failover on this node, in ms.
fn timeout_ms(server: &Server) -> u64 {
    let configured = server.config().stored("cluster-manual-failover-timeout");
    configured.unwrap_or(server.profile().manual_failover_ms)
}

/// The longest time for which a master pauses writes to hand over slots, in ms.
pub(super) fn pause_ms(server: &Server) -> u64 {
    timeout_ms(server) * server.profile().manual_pause_factor
}

fn start(cluster: &mut Cluster, way: FailoverWay, server: &mut Server) -> CommandResult {
    let master = cluster.check_manual_failover(way).map_err(Reply::error)?;
    cluster.reset_manual_failover(server);
    let id = cluster.peers[master].id;
    let scope = server.out().begin(Fact::FailoverAccepted { master: id, way });
    match way {
        FailoverWay::Plain => {
            cluster.start_manual_failover(id, Phase::AwaitingOffset, server);
            if let Some(link) = cluster.peers[master].link {
                let message = cluster.build_message(Body::MfStart, server);
                cluster.send_message(link, message, server);
            }
        }
        FailoverWay::Force => {
            cluster.start_manual_failover(id, FORCED, server);
            cluster.reset_election_timer(server);
            cluster.todo.election |= server.profile().failover.force_starts_at_once;
        }
        FailoverWay::Takeover => {
            cluster.start_manual_failover(id, FORCED, server);
            cluster.bump_epoch_without_consensus(server);
            cluster.replace_master(master, server);
        }
    }
    server.out().end(scope);
    Ok(Reply::ok())
}

impl Cluster {
    /// Validates CLUSTER FAILOVER and returns the master to replace; the error is the reply.
    fn check_manual_failover(&self, way: FailoverWay) -> Result<PeerIdx, &'static str> {
        let me = self.peers.myself();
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

    fn start_manual_failover(&mut self, peer: NodeId, phase: Phase, server: &Server) {
        let deadline_ms = server.now_ms() + timeout_ms(server);
        self.manual = Some(ManualFailover { deadline_ms, peer, phase });
    }

    /// Whether a manual failover lets this replica start its election although its master has not
    /// failed (`mf_can_start`).
    pub(super) fn manual_failover_can_start(&self) -> bool {
        matches!(self.manual, Some(ManualFailover { phase: Phase::CanStart { .. }, .. }))
    }

    /// Handles MFSTART on a master: pauses writes and pings the replica (rule 2).
    pub(super) fn on_mfstart(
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
        self.reset_manual_failover(server);
        let replica = self.peers[sender].id;
        self.start_manual_failover(replica, Phase::MasterPaused, server);
        let offset = server.replication().offset();
        let scope = server.out().begin(Fact::HandoverBegun { replica, offset });
        let until_ms = server.now_ms() + pause_ms(server);
        server.pause_clients(PausePurpose::Failover, PauseKind::Writes, until_ms);
        self.send_ping(conn, Kind::Ping, server);
        server.out().end(scope);
    }

    /// The replica for which this master has paused writes (`mf_slave`).
    pub(super) fn manual_failover_replica(&self) -> Option<NodeId> {
        self.manual.filter(|manual| manual.phase == Phase::MasterPaused).map(|manual| manual.peer)
    }

    /// The `mflags` of this node's headers: PAUSED on a master in a manual failover. Vote requests
    /// set FORCEACK separately.
    pub(super) fn mflags(&self) -> Manual {
        let is_paused = self.manual.is_some() && self.is_master();
        if is_paused { Manual::Paused } else { Manual::None }
    }

    /// Records the master's offset from its first PAUSED message (rule 3).
    pub(super) fn record_paused_offset(
        &mut self,
        sender: PeerIdx,
        header: &Header,
        server: &mut Server,
    ) {
        let Some(ManualFailover { phase, .. }) = &mut self.manual else { return };
        if header.manual != Manual::Paused || self.peers.myself().master != Some(sender) {
            return;
        }
        let offset = header.offset;
        *phase = match *phase {
            Phase::AwaitingOffset => Phase::CatchingUp { offset },
            FORCED => Phase::CanStart { has_offset: true },
            Phase::CatchingUp { .. } | Phase::CanStart { .. } | Phase::MasterPaused => return,
        };
        let (master, mine) = (self.peers[sender].id, server.replication().offset());
        server.out().note(Fact::MasterPaused { master, offset, mine });
        self.todo.manual_failover = true;
    }

    /// Lets the election start once the replica has reached the master's offset
    /// (`clusterHandleManualFailover`, rule 3). Called in every cron run, and after each input
    /// until then.
    pub(super) fn handle_manual_failover(&mut self, server: &mut Server) {
        let Some(ManualFailover { phase, .. }) = &mut self.manual else { return };
        let Phase::CatchingUp { offset } = *phase else { return };
        if server.replication().offset() != offset {
            self.todo.manual_failover = true;
            return;
        }
        *phase = Phase::CanStart { has_offset: true };
        if let Some(master) = self.peers.myself().master {
            server.out().note(Fact::CaughtUp { master: self.peers[master].id, offset });
        }
        self.reset_election_timer(server);
        self.todo.election = true;
    }

    /// Aborts a manual failover that has timed out (`manualFailoverCheckTimeout`, rule 6).
    pub(super) fn manual_failover_check_timeout(&mut self, server: &mut Server) {
        let Some(ManualFailover { deadline_ms, peer, .. }) = self.manual else { return };
        if deadline_ms < server.now_ms() {
            let scope = server.out().begin(Fact::FailoverTimedOut { peer });
            self.reset_manual_failover(server);
            server.out().end(scope);
        }
    }

    /// Clears the manual failover state, and unpauses clients on the master
    /// (`resetManualFailover`).
    pub(super) fn reset_manual_failover(&mut self, server: &mut Server) {
        if self.manual_failover_replica().is_some() {
            server.unpause_clients(PausePurpose::Failover);
        }
        self.manual = None;
    }
}
