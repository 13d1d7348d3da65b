//! Log lines for notices (facts that appear only in the log), mostly about replication.
//!
//! Follows Redis 7.0 (`replication.c`, `networking.c: freeClient`, `server.c: main`): each phase of
//! a resync is logged on both sides.

use hashslot_node::{AuthFailure, BacklogMiss, Identity, NotContinued, Notice, ReplconfOption};

use super::disk::{child_pid, of_disk};
use super::lines::{Line, NOTICE, VERBOSE, WARNING, addr, link_ended, stale_claim};

pub fn of_notice(notice: &Notice, port: u16) -> Vec<Line> {
    match notice {
        Notice::Started { id, identity } => {
            let found = NOTICE.log(match identity {
                Identity::Loaded => format!("Node configuration loaded, I'm {id}"),
                Identity::Made => format!("No cluster configuration found, I'm {id}"),
            });
            [found, running("cluster", port)].concat()
        }
        Notice::StartedAlone => running("standalone", port),
        Notice::StartedSentinel => NOTICE.log(format!("Running mode=sentinel, port={port}.")),
        Notice::SameMaster => NOTICE.log(
            "REPLICAOF would result into synchronization with the master we are already connected \
             with. No operation performed.",
        ),
        Notice::SwapAsked { replid } => {
            WARNING.log(format!("Failover request received for replid {replid}."))
        }
        Notice::OwnAddress { ip } => {
            WARNING.log(format!("IP address for this node updated to {ip}"))
        }
        Notice::EpochForImport { slot } => {
            WARNING.log(format!("configEpoch updated after importing slot {slot}"))
        }
        Notice::ForeignKeysDeleted { slot } => NOTICE.log(format!(
            "I have keys for slot {slot}, but the slot is assigned to another node. \
             Deleting keys in the slot."
        )),
        Notice::UpdateUnsent { to, about } => stale_claim(*to, *about),
        Notice::NotContinued(why) => psync_rejected(*why),
        Notice::BacklogMade { replid } => NOTICE.log(format!(
            "Replication backlog created, my new replication IDs are '{replid}' and '{}'",
            "0".repeat(40)
        )),
        Notice::SnapshotDelayed => NOTICE.log("Delay next BGSAVE for diskless SYNC"),
        Notice::SnapshotBegun => [
            NOTICE.log("Starting BGSAVE for SYNC with target: replicas sockets"),
            NOTICE.log(format!("Background RDB transfer started by pid {}", child_pid(port))),
        ]
        .concat(),
        Notice::SnapshotRead { replicas } => WARNING.log(format!(
            "Diskless rdb transfer, done reading from pipe, {replicas} replicas still up."
        )),
        Notice::TransferAbandoned => {
            WARNING.log("Diskless rdb transfer, last replica dropped, killing fork child.")
        }
        Notice::SnapshotDone => NOTICE.log("Background RDB transfer terminated with success"),
        Notice::Streamed { replica } => NOTICE.log(format!(
            "Streamed RDB transfer with replica {} succeeded (socket). Waiting for REPLCONF ACK \
             from slave to enable streaming",
            addr(*replica)
        )),
        Notice::ReplicaTimedOut { replica } => WARNING
            .log(format!("Disconnecting timedout replica (streaming sync): {}", addr(*replica))),
        Notice::ReplicaAnswered => WARNING.log(
            "== CRITICAL == This master is sending an error to its replica: '-NOPERM this user has \
             no permissions to run the 'replconf' command' after processing the command 'replconf'",
        ),
        Notice::BacklogFreed { after_s } => NOTICE.log(format!(
            "Replication backlog freed after {after_s} seconds without connected replicas."
        )),
        Notice::Ready => NOTICE.log("Ready to accept connections"),
        Notice::KnownAlready { peer } => VERBOSE.log(format!(
            "Handshake: we already know node {peer}, updating the address if needed."
        )),
        Notice::HardReset { id } => [
            WARNING.log("configEpoch set to 0 via CLUSTER RESET HARD"),
            NOTICE.log(format!("Node hard reset, now I'm {id}")),
        ]
        .concat(),
        Notice::ConfigRewritten => WARNING.log("CONFIG REWRITE executed with success."),
        Notice::MessageDropped => WARNING.log("Dropping packet that matches debug drop filter"),
        other => of_replica_sync(other, port),
    }
}

/// Returns the log lines for a replica's notices about its master link. Passes the remaining
/// notices, about persistence, to `of_disk`.
fn of_replica_sync(notice: &Notice, port: u16) -> Vec<Line> {
    let begins =
        |text: String| [NOTICE.log(text), NOTICE.log("MASTER <-> REPLICA sync started")].concat();
    match notice {
        Notice::OffersHistory => NOTICE.log(
            "Before turning into a replica, using my own master parameters to synthesize a cached \
             master: I may be able to synchronize with the new master with just a partial \
             transfer.",
        ),
        Notice::Connects { to } => begins(format!("Connecting to MASTER {}", addr(*to))),
        Notice::Reconnects { to } => begins(format!("Reconnecting to MASTER {}", addr(*to))),
        Notice::ReconnectsAfterFailure { to } => {
            begins(format!("Reconnecting to MASTER {} after failure", addr(*to)))
        }
        Notice::ConnectFired => NOTICE.log("Non blocking connect for SYNC fired the event."),
        Notice::ConnectRefused => {
            WARNING.log("Error condition on socket for SYNC: Connection refused")
        }
        Notice::MasterGreeted => NOTICE.log("Master replied to PING, replication can continue..."),
        Notice::HandshakeBroken => {
            read_failed("Master did not respond to command during SYNC handshake")
        }
        Notice::SyncUnanswered => read_failed("Master did not reply to PSYNC, will try later"),
        Notice::SyncPutOff => NOTICE.log(
            "Master is currently unable to PSYNC but should be in the future: -NOMASTERLINK Can't \
             SYNC while not connected with my master",
        ),
        Notice::SnapshotUnreadable { version } => [
            WARNING.log(format!("Can't handle RDB format version {version}")),
            WARNING.log(
                "Failed trying to load the MASTER synchronization DB from disk: \
                 Invalid argument",
            ),
        ]
        .into_iter()
        .flatten()
        .collect(),
        Notice::TransferBroken => WARNING.log("I/O error reading bulk count from MASTER: Success"),
        Notice::HandshakeTimedOut => WARNING.log("Timeout connecting to the MASTER..."),
        Notice::Denied { gave: AuthFailure::WrongPassword } => WARNING.log(
            "Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair or user is \
             disabled.",
        ),
        Notice::Denied { gave } => {
            sync_rejected(&auth_error(*gave, "psync"), &auth_error(*gave, "sync"))
        }
        Notice::PingRejected { error } => {
            WARNING.log(format!("Error reply to PING from master: '-{}'", error.text()))
        }
        Notice::PsyncRejected { error } => sync_rejected(error.text(), error.text()),
        Notice::NotHeard { gave, told } => NOTICE.log(format!(
            "(Non critical) Master does not understand REPLCONF {}: -{}",
            match told {
                ReplconfOption::Port => "listening-port",
                ReplconfOption::Capa => "capa",
            },
            auth_error(*gave, "replconf")
        )),
        Notice::TransferTimedOut => WARNING.log(
            "Timeout receiving bulk data from MASTER... If the problem persists try to set the \
             'repl-timeout' parameter in redis.conf to a larger value.",
        ),
        Notice::MasterLeft => link_ended(),
        Notice::FullResync { replid, offset } => {
            NOTICE.log(format!("Full resync from master: {replid}:{offset}"))
        }
        Notice::Receives => NOTICE
            .log("MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF to disk"),
        Notice::ForgetsHistory => NOTICE.log("Discarding previously cached master state."),
        Notice::Continued => NOTICE.log("Successful partial resynchronization with master."),
        Notice::ReplidChanged { to } => {
            WARNING.log(format!("Master replication ID changed to {to}"))
        }
        Notice::SecondId { old, until, new } => WARNING.log(format!(
            "Setting secondary replication ID to {old}, valid up to offset: {until}. \
             New replication ID is {new}"
        )),
        other => of_disk(other, port),
    }
}

/// The lines logged when the master denies both PSYNC and the older SYNC.
fn sync_rejected(psync_error: &str, sync_error: &str) -> Vec<Line> {
    let refused = format!("Unexpected reply to PSYNC from master: -{psync_error}");
    let aborted = format!("MASTER aborted replication with an error: {sync_error}");
    [WARNING.log(refused), NOTICE.log("Retrying with SYNC..."), WARNING.log(aborted)].concat()
}

/// Returns the NOAUTH or NOPERM error with which the master rejects a replica's `command`.
fn auth_error(gave: AuthFailure, command: &str) -> String {
    match gave {
        AuthFailure::NoPassword => "NOAUTH Authentication required.".to_owned(),
        AuthFailure::WrongPassword | AuthFailure::NoRight => {
            format!("NOPERM this user has no permissions to run the '{command}' command")
        }
    }
}

/// The lines logged when the link closes while a reply is expected.
fn read_failed(detail: &str) -> Vec<Line> {
    [WARNING.log("Failed to read response from the server: Success"), WARNING.log(detail)].concat()
}

fn running(mode: &str, port: u16) -> Vec<Line> {
    let running = NOTICE.log(format!("Running mode={mode}, port={port}."));
    [running, WARNING.log("Server initialized")].concat()
}

fn psync_rejected(why: NotContinued) -> Vec<Line> {
    match why {
        NotContinued::NothingKnown { replica } => {
            NOTICE.log(format!("Full resync requested by replica {}", addr(replica)))
        }
        NotContinued::OtherId { asked, own, second } => NOTICE.log(format!(
            "Partial resynchronization not accepted: Replication ID mismatch (Replica asked for \
             '{asked}', my replication IDs are '{own}' and '{}')",
            second.map_or_else(|| "0".repeat(40), |second| second.to_string())
        )),
        NotContinued::BeyondSecondId { asked, end } => NOTICE.log(format!(
            "Partial resynchronization not accepted: Requested offset for second ID was {asked}, \
             but I can reply up to {end}"
        )),
        NotContinued::NotInBacklog { replica, asked, held } => {
            let replica = addr(replica);
            let mut lines = NOTICE.log(format!(
                "Unable to partial resync with replica {replica} for lack of backlog (Replica \
                 request was: {asked})."
            ));
            if held == BacklogMiss::NotYet {
                lines.extend(WARNING.log(format!(
                    "Warning: replica {replica} tried to PSYNC with an offset that is greater \
                     than the master replication offset."
                )));
            }
            lines
        }
    }
}
