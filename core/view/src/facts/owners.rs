//! Presentation of facts about epochs and slot ownership.

use hashslot_base::NodeId;
use hashslot_message::Sentence;
use hashslot_message::compat::counted;
use hashslot_node::{EpochSet, Fact, ReplicaReason, UpdateIgnored};

use super::{Presenter, Reporter};
use crate::log::{Line, NOTICE, VERBOSE, WARNING, stale_claim};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    match fact {
        Fact::EpochRaised { from, to, by: peer } => {
            by.say("epoch-raised").with("from", from).with("to", to).with("peer", by.name(*peer))
        }
        Fact::ConfigEpochLearned { peer, epoch } => {
            by.about("config-epoch-learned", *peer).with("epoch", epoch)
        }
        Fact::ConfigEpochSet { epoch, why } => match why {
            EpochSet::ByCommand => by.say("config-epoch-command"),
            EpochSet::Alone => by.say("config-epoch-alone"),
            EpochSet::Won => by.say("config-epoch-won"),
            EpochSet::Collision { with } => by.about("config-epoch-collision", *with),
        }
        .with("epoch", epoch),
        Fact::SlotsMoved { from, to, count, epoch, .. } => match from {
            Some(from) if by.name(*to) == by.node => {
                by.say("slots-claimed").with("from", by.name(*from))
            }
            Some(from) => {
                by.say("slots-moved").with("from", by.name(*from)).with("peer", by.name(*to))
            }
            None => by.say("slots-taken").with("peer", by.name(*to)),
        }
        .with("slots", counted(u64::from(*count), "slot"))
        .with("epoch", epoch),
        Fact::SlotsAssigned { count, .. } => {
            by.say("slots-assigned").with("slots", counted(u64::from(*count), "slot"))
        }
        Fact::SlotsFreed { count, .. } => {
            by.say("slots-freed").with("slots", counted(u64::from(*count), "slot"))
        }
        Fact::UpdateSent { to, about } => {
            by.say("update-sent").with("to", by.name(*to)).with("peer", by.name(*about))
        }
        Fact::UpdateIgnored { about, why } => match why {
            UpdateIgnored::AboutMyself => return by.say("update-ignored-self"),
            UpdateIgnored::UnknownNode => by.say("update-ignored-unknown"),
            UpdateIgnored::UnknownSender => by.say("update-ignored-sender"),
            UpdateIgnored::NotNewer { known, reported } => {
                by.say("update-ignored-newer").with("known", known).with("reported", reported)
            }
        }
        .with("peer", by.name(*about)),
        Fact::PeerRoleChanged { peer, master: Some(master) } => {
            by.about("peer-now-replica", *peer).with("master", by.name(*master))
        }
        Fact::PeerRoleChanged { peer, master: None } => by.about("peer-now-master", *peer),
        Fact::KeysDropped { count } => by.say("keys-dropped").with("keys", counted(*count, "key")),
        Fact::FileRewritten { keys } => {
            by.say("file-rewritten").with("keys", counted(*keys, "key"))
        }
        Fact::ShardChannelsClosed { count, slot } => by
            .say("shard-channels-closed")
            .with("channels", counted(*count, "shard channel"))
            .with("slot", slot),
        Fact::BecameMaster { of, epoch, slots } => by
            .about("became-master", *of)
            .with("slots", counted(u64::from(*slots), "slot"))
            .with("epoch", epoch),
        Fact::BecameReplica { of, why } => match why {
            ReplicaReason::ByCommand => by.say("became-replica-command"),
            ReplicaReason::SlotsTaken => by.say("became-replica-slots"),
            ReplicaReason::SubReplica => by.say("became-replica-sub"),
            ReplicaReason::Migration => by.say("became-replica-migration"),
        }
        .with("peer", by.name(*of)),
        other => unreachable!("{other:?} is no fact about ownership"),
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::ConfigEpochSet { why, .. } => match why {
            EpochSet::ByCommand => rules::COMMAND,
            EpochSet::Alone => rules::BUMP_EPOCH,
            EpochSet::Won => rules::ELECTION,
            EpochSet::Collision { .. } => rules::COLLISION,
        },
        Fact::SlotsMoved { .. } => rules::SLOTS,
        Fact::SlotsAssigned { .. } | Fact::SlotsFreed { .. } => rules::COMMAND,
        Fact::UpdateSent { .. } => rules::UPDATE,
        Fact::KeysDropped { .. } => rules::DROPPED_KEYS,
        Fact::ShardChannelsClosed { .. } => rules::SHARD_CHANNELS,
        Fact::BecameMaster { .. } => rules::REPLACE,
        Fact::BecameReplica { why, .. } => match why {
            ReplicaReason::ByCommand => rules::COMMAND,
            ReplicaReason::SlotsTaken | ReplicaReason::SubReplica => rules::SLOTS,
            ReplicaReason::Migration => rules::MIGRATION,
        },
        Fact::EpochRaised { .. }
        | Fact::ConfigEpochLearned { .. }
        | Fact::UpdateIgnored { .. }
        | Fact::PeerRoleChanged { .. } => rules::PACKET,
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    match fact {
        Fact::ConfigEpochSet { epoch, why } => epoch_set(*epoch, *why),
        Fact::UpdateSent { to, about } => stale_claim(*to, *about),
        Fact::UpdateIgnored { why: UpdateIgnored::AboutMyself, .. } => {
            WARNING.log("Discarding UPDATE message about myself.")
        }
        Fact::BecameReplica { of, why } => became_replica(*of, *why),
        Fact::FileRewritten { .. } => [
            NOTICE.log("Background AOF rewrite terminated with success"),
            NOTICE.log("Background AOF rewrite finished successfully"),
        ]
        .concat(),
        _ => Vec::new(),
    }
}

fn epoch_set(epoch: u64, why: EpochSet) -> Vec<Line> {
    match why {
        EpochSet::ByCommand => {
            WARNING.log(format!("configEpoch set to {epoch} via CLUSTER SET-CONFIG-EPOCH"))
        }
        EpochSet::Alone => WARNING.log(format!("New configEpoch set to {epoch}")),
        EpochSet::Won => {
            WARNING.log(format!("configEpoch set to {epoch} after successful failover"))
        }
        EpochSet::Collision { with } => VERBOSE.log(format!(
            "WARNING: configEpoch collision with node {with}. configEpoch set to {epoch}"
        )),
    }
}

fn became_replica(of: NodeId, why: ReplicaReason) -> Vec<Line> {
    WARNING.log(match why {
        ReplicaReason::ByCommand => return Vec::new(),
        ReplicaReason::SlotsTaken => {
            format!("Configuration change detected. Reconfiguring myself as a replica of {of}")
        }
        ReplicaReason::SubReplica => {
            format!("I'm a sub-replica! Reconfiguring myself as a replica of grandmaster {of}")
        }
        ReplicaReason::Migration => format!("Migrating to orphaned master {of}"),
    })
}
