//! Log lines for notices (facts that appear only in the log), mostly about replication.
//!
//! Follows Redis 7.0 (`replication.c`, `networking.c: freeClient`, `server.c: main`): each phase of
//! a resync is logged on both sides.

use hashslot_node::{Gave, Held, Identity, NotContinued, Notice, Told};

use super::disk::{child, of_disk};
use super::lines::{Line, NOTICE, VERBOSE, WARNING, addr, link_ended, stale_claim};

pub fn of_notice(notice: &Notice, port: u16) -> Vec<Line> {
    match notice {
        Notice::Started { id, identity } => {
            let found = NOTICE.says(match identity {
                Identity::Loaded => format!("Node configuration loaded, I'm {id}"),
                Identity::Made => format!("No cluster configuration found, I'm {id}"),
            });
            [found, running("cluster", port)].concat()
        }
        Notice::StartedAlone => running("standalone", port),
        Notice::StartedSentinel => NOTICE.says(format!("Running mode=sentinel, port={port}.")),
        Notice::SameMaster => NOTICE.says(
            "REPLICAOF would result into synchronization with the master we are already connected \
             with. No operation performed.",
        ),
        Notice::SwapAsked { replid } => {
            WARNING.says(format!("Failover request received for replid {replid}."))
        }
        Notice::OwnAddress { ip } => {
            WARNING.says(format!("IP address for this node updated to {ip}"))
        }
        Notice::EpochForImport { slot } => {
            WARNING.says(format!("configEpoch updated after importing slot {slot}"))
        }
        Notice::UpdateUnsent { to, about } => stale_claim(*to, *about),
        Notice::NotContinued(why) => not_continued(*why),
        Notice::BacklogMade { replid } => NOTICE.says(format!(
            "Replication backlog created, my new replication IDs are '{replid}' and '{}'",
            "0".repeat(40)
        )),
        Notice::SnapshotDelayed => NOTICE.says("Delay next BGSAVE for diskless SYNC"),
        Notice::SnapshotBegun => [
            NOTICE.says("Starting BGSAVE for SYNC with target: replicas sockets"),
            NOTICE.says(format!("Background RDB transfer started by pid {}", child(port))),
        ]
        .concat(),
        Notice::SnapshotRead { replicas } => WARNING.says(format!(
            "Diskless rdb transfer, done reading from pipe, {replicas} replicas still up."
        )),
        Notice::SnapshotDone => NOTICE.says("Background RDB transfer terminated with success"),
        Notice::Streamed { replica } => NOTICE.says(format!(
            "Streamed RDB transfer with replica {} succeeded (socket). Waiting for REPLCONF ACK \
             from slave to enable streaming",
            addr(*replica)
        )),
        Notice::ReplicaTimedOut { replica } => WARNING
            .says(format!("Disconnecting timedout replica (streaming sync): {}", addr(*replica))),
        Notice::ReplicaAnswered => WARNING.says(
            "== CRITICAL == This master is sending an error to its replica: '-NOPERM this user has \
             no permissions to run the 'replconf' command' after processing the command 'replconf'",
        ),
        Notice::BacklogFreed { after_s } => NOTICE.says(format!(
            "Replication backlog freed after {after_s} seconds without connected replicas."
        )),
        Notice::Ready => NOTICE.says("Ready to accept connections"),
        Notice::KnownAlready { peer } => VERBOSE.says(format!(
            "Handshake: we already know node {peer}, updating the address if needed."
        )),
        Notice::HardReset { id } => [
            WARNING.says("configEpoch set to 0 via CLUSTER RESET HARD"),
            NOTICE.says(format!("Node hard reset, now I'm {id}")),
        ]
        .concat(),
        Notice::ConfigRewritten => WARNING.says("CONFIG REWRITE executed with success."),
        Notice::MessageDropped => WARNING.says("Dropping packet that matches debug drop filter"),
        other => of_own_sync(other, port),
    }
}

/// Returns the log lines for a replica's notices about its master link. Passes the remaining
/// notices, about persistence, to `of_disk`.
fn of_own_sync(notice: &Notice, port: u16) -> Vec<Line> {
    let begins =
        |text: String| [NOTICE.says(text), NOTICE.says("MASTER <-> REPLICA sync started")].concat();
    match notice {
        Notice::OffersHistory => NOTICE.says(
            "Before turning into a replica, using my own master parameters to synthesize a cached \
             master: I may be able to synchronize with the new master with just a partial \
             transfer.",
        ),
        Notice::Connects { to } => begins(format!("Connecting to MASTER {}", addr(*to))),
        Notice::Reconnects { to } => begins(format!("Reconnecting to MASTER {}", addr(*to))),
        Notice::ReconnectsAfterFailure { to } => {
            begins(format!("Reconnecting to MASTER {} after failure", addr(*to)))
        }
        Notice::ConnectFired => NOTICE.says("Non blocking connect for SYNC fired the event."),
        Notice::ConnectRefused => {
            WARNING.says("Error condition on socket for SYNC: Connection refused")
        }
        Notice::MasterGreeted => NOTICE.says("Master replied to PING, replication can continue..."),
        Notice::HandshakeBroken => {
            unread("Master did not respond to command during SYNC handshake")
        }
        Notice::SyncUnanswered => unread("Master did not reply to PSYNC, will try later"),
        Notice::SyncPutOff => NOTICE.says(
            "Master is currently unable to PSYNC but should be in the future: -NOMASTERLINK Can't \
             SYNC while not connected with my master",
        ),
        Notice::TransferBroken => WARNING.says("I/O error reading bulk count from MASTER: Success"),
        Notice::HandshakeTimedOut => WARNING.says("Timeout connecting to the MASTER..."),
        Notice::Denied { gave: Gave::WrongPassword } => WARNING.says(
            "Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair or user is \
             disabled.",
        ),
        Notice::Denied { gave } => without_stream(*gave),
        Notice::NotHeard { gave, told } => NOTICE.says(format!(
            "(Non critical) Master does not understand REPLCONF {}: -{}",
            match told {
                Told::Port => "listening-port",
                Told::Capa => "capa",
            },
            lack(*gave, "replconf")
        )),
        Notice::TransferTimedOut => WARNING.says(
            "Timeout receiving bulk data from MASTER... If the problem persists try to set the \
             'repl-timeout' parameter in redis.conf to a larger value.",
        ),
        Notice::MasterLeft => link_ended(),
        Notice::FullResync { replid, offset } => {
            NOTICE.says(format!("Full resync from master: {replid}:{offset}"))
        }
        Notice::Receives => NOTICE
            .says("MASTER <-> REPLICA sync: receiving streamed RDB from master with EOF to disk"),
        Notice::ForgetsHistory => NOTICE.says("Discarding previously cached master state."),
        Notice::Continued => NOTICE.says("Successful partial resynchronization with master."),
        Notice::ReplidChanged { to } => {
            WARNING.says(format!("Master replication ID changed to {to}"))
        }
        Notice::SecondId { old, until, new } => WARNING.says(format!(
            "Setting secondary replication ID to {old}, valid up to offset: {until}. \
             New replication ID is {new}"
        )),
        other => of_disk(other, port),
    }
}

/// The lines logged when the master denies both PSYNC and the older SYNC.
fn without_stream(gave: Gave) -> Vec<Line> {
    let refused = format!("Unexpected reply to PSYNC from master: -{}", lack(gave, "psync"));
    let aborted = format!("MASTER aborted replication with an error: {}", lack(gave, "sync"));
    [WARNING.says(refused), NOTICE.says("Retrying with SYNC..."), WARNING.says(aborted)].concat()
}

/// Returns the NOAUTH or NOPERM error with which the master rejects a replica's `command`.
fn lack(gave: Gave, command: &str) -> String {
    match gave {
        Gave::NoPassword => "NOAUTH Authentication required.".to_owned(),
        Gave::WrongPassword | Gave::NoRight => {
            format!("NOPERM this user has no permissions to run the '{command}' command")
        }
    }
}

/// The lines logged when the link closes while a reply is expected.
fn unread(so: &str) -> Vec<Line> {
    [WARNING.says("Failed to read response from the server: Success"), WARNING.says(so)].concat()
}

fn running(mode: &str, port: u16) -> Vec<Line> {
    let running = NOTICE.says(format!("Running mode={mode}, port={port}."));
    [running, WARNING.says("Server initialized")].concat()
}

fn not_continued(why: NotContinued) -> Vec<Line> {
    match why {
        NotContinued::NothingKnown { replica } => {
            NOTICE.says(format!("Full resync requested by replica {}", addr(replica)))
        }
        NotContinued::OtherId { asked, own, second } => NOTICE.says(format!(
            "Partial resynchronization not accepted: Replication ID mismatch (Replica asked for \
             '{asked}', my replication IDs are '{own}' and '{}')",
            second.map_or_else(|| "0".repeat(40), |second| second.to_string())
        )),
        NotContinued::BeyondSecondId { asked, end } => NOTICE.says(format!(
            "Partial resynchronization not accepted: Requested offset for second ID was {asked}, \
             but I can reply up to {end}"
        )),
        NotContinued::NotInBacklog { replica, asked, held } => {
            let replica = addr(replica);
            let mut lines = NOTICE.says(format!(
                "Unable to partial resync with replica {replica} for lack of backlog (Replica \
                 request was: {asked})."
            ));
            if held == Held::NotYet {
                lines.extend(WARNING.says(format!(
                    "Warning: replica {replica} tried to PSYNC with an offset that is greater \
                     than the master replication offset."
                )));
            }
            lines
        }
    }
}
