//! Presentation of facts about replication and replica migration.

use hashslot_message::Sentence;
use hashslot_message::compat::counted;
use hashslot_node::{Fact, FullSyncReason, MigrationRefused};

use super::{Presenter, Reporter};
use crate::log::{Line, NOTICE, WARNING, addr, link_ended, snapshot_read};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    match fact {
        Fact::OrphanSeen { master } => by.about("orphan-seen", *master),
        Fact::MigrationRefused { master, why } => match why {
            MigrationRefused::StateFail => by.say("migration-refused-state"),
            MigrationRefused::Barrier { left, barrier } => {
                by.say("migration-refused-barrier").with("left", left).with("barrier", barrier)
            }
            MigrationRefused::AnotherGoes { who } => {
                by.say("migration-refused-other").with("who", by.name(*who))
            }
        }
        .with("peer", by.name(*master)),
        Fact::SyncAsked { of, offset, .. } => by.about("sync-asked", *of).with("offset", offset),
        Fact::FullSyncStarted { replica, why } => match why {
            FullSyncReason::FirstSync => by.say("full-sync-first"),
            FullSyncReason::OtherHistory => by.say("full-sync-history"),
            FullSyncReason::BeyondBacklog => by.say("full-sync-backlog"),
            FullSyncReason::Diverged => by.say("full-sync-diverged"),
        }
        .with("peer", by.at(*replica)),
        Fact::PartialSyncGranted { replica, missing, .. } => {
            by.say("partial-sync-granted").with("peer", by.at(*replica)).with("missing", missing)
        }
        Fact::FullSyncDone { of, offset, keys } => by
            .about("full-sync-done", *of)
            .with("offset", offset)
            .with("keys", counted(*keys, "key")),
        Fact::PartialSyncDone { of, offset } => {
            by.about("partial-sync-done", *of).with("offset", offset)
        }
        Fact::ReplicaOnline { replica } => by.say("replica-online").with("peer", by.at(*replica)),
        Fact::ReplicaLost { replica } => by.say("replica-lost").with("peer", by.at(*replica)),
        Fact::MasterLinkLost { of, offset } => {
            by.about("master-link-lost", *of).with("offset", offset)
        }
        Fact::MasterTimedOut { of } => by.about("master-timed-out", *of),
        other => unreachable!("{other:?} is no fact about replication"),
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::OrphanSeen { .. } | Fact::MigrationRefused { .. } => rules::MIGRATION,
        Fact::SyncAsked { .. } | Fact::FullSyncDone { .. } | Fact::PartialSyncDone { .. } => {
            rules::SYNC
        }
        Fact::FullSyncStarted { .. } | Fact::PartialSyncGranted { .. } => rules::RESYNC,
        Fact::MasterTimedOut { .. } => rules::REPLICATION_CRON,
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    match fact {
        Fact::SyncAsked { replid: Some(replid), offset, .. } => NOTICE
            .log(format!("Trying a partial resynchronization (request {replid}:{}).", offset + 1)),
        Fact::SyncAsked { replid: None, .. } => {
            NOTICE.log("Partial resynchronization not possible (no cached master)")
        }
        Fact::FullSyncStarted { replica, .. } => {
            NOTICE.log(format!("Replica {} asks for synchronization", addr(*replica)))
        }
        Fact::PartialSyncGranted { replica, from, missing } => [
            NOTICE.log(format!("Replica {} asks for synchronization", addr(*replica))),
            NOTICE.log(format!(
                "Partial resynchronization request from {} accepted. \
                 Sending {missing} bytes of backlog starting from offset {}.",
                addr(*replica),
                from + 1
            )),
        ]
        .concat(),
        Fact::FullSyncDone { keys, .. } => [
            NOTICE.log("MASTER <-> REPLICA sync: Flushing old data"),
            NOTICE.log("MASTER <-> REPLICA sync: Loading DB in memory"),
            snapshot_read(*keys),
            NOTICE.log("MASTER <-> REPLICA sync: Finished with success"),
        ]
        .concat(),
        Fact::PartialSyncDone { .. } => {
            NOTICE.log("MASTER <-> REPLICA sync: Master accepted a Partial Resynchronization.")
        }
        Fact::ReplicaOnline { replica } => {
            NOTICE.log(format!("Synchronization with replica {} succeeded", addr(*replica)))
        }
        Fact::ReplicaLost { replica } => {
            WARNING.log(format!("Connection with replica {} lost.", addr(*replica)))
        }
        Fact::MasterLinkLost { .. } => link_ended(),
        Fact::MasterTimedOut { .. } => WARNING.log("MASTER timeout: no data nor PING received..."),
        _ => Vec::new(),
    }
}
