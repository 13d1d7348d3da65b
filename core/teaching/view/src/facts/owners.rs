//! UI sentences and log lines for node events about epochs and slot ownership.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Sentence, plural, sentence};
use hashslot_node::{Design, EpochSet, Fact, ReplicaReason, UpdateIgnored};

use super::{Presenter, Reporter, counts};
use crate::log::{Line, NOTICE, VERBOSE, WARNING, stale_claim};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::EpochRaised { from, to, by: peer } => sentence!(
            "epoch-raised",
            "{node} hears of epoch {to} from {peer}; its own was {from}.",
            node,
            from,
            to,
            peer = by.name(peer)
        ),
        Fact::ConfigEpochLearned { peer, epoch } => sentence!(
            "config-epoch-learned",
            "{node} hears that {peer} has config epoch {epoch}.",
            node,
            peer = by.name(peer),
            epoch
        ),
        Fact::ConfigEpochSet { epoch, why } => config_epoch(epoch, why, by),
        Fact::SlotsMoved { from, to, count, epoch, .. } => slots_moved(from, to, count, epoch, by),
        Fact::SlotsAssigned { count, .. } => sentence!(
            "slots-assigned",
            "{node} takes {slots} without an owner.",
            node,
            slots = counts::slots(count)
        ),
        Fact::SlotsFreed { count, .. } => sentence!(
            "slots-freed",
            "{node} forgets the owner of {slots}.",
            node,
            slots = counts::slots(count)
        ),
        Fact::UpdateSent { to, about } => sentence!(
            "update-sent",
            "{node} corrects {to} with an UPDATE: {peer} has a greater config epoch.",
            node,
            to = by.name(to),
            peer = by.name(about)
        ),
        Fact::UpdateIgnored { about, why } => update_ignored(node, by.name(about), why),
        Fact::PeerRoleChanged { peer, master: Some(master) } => sentence!(
            "peer-now-replica",
            "{node} hears that {peer} is a replica of {master}.",
            node,
            peer = by.name(peer),
            master = by.name(master)
        ),
        Fact::PeerRoleChanged { peer, master: None } => sentence!(
            "peer-now-master",
            "{node} hears that {peer} is a master.",
            node,
            peer = by.name(peer)
        ),
        Fact::KeysDropped { count } => sentence!(
            "keys-dropped",
            "{node} deletes {keys} of slots that it lost.",
            node,
            keys = counts::keys(count)
        ),
        Fact::FileRewritten { keys } => sentence!(
            "file-rewritten",
            "{node} writes its append-only file again, with {keys}: lost slots are no longer \
             in it.",
            node,
            keys = counts::keys(keys)
        ),
        Fact::ShardChannelsClosed { count, slot } => sentence!(
            "shard-channels-closed",
            "{node} ends all subscriptions to {channels}: slot {slot} left its shard.",
            node,
            channels = plural!(count, "{count} shard channel", "{count} shard channels"),
            slot
        ),
        Fact::BecameMaster { of, epoch, slots } => sentence!(
            "became-master",
            "{node} is now master in place of {peer}, with {slots} and epoch {epoch}.",
            node,
            peer = by.name(of),
            slots = counts::slots(slots),
            epoch
        ),
        Fact::BecameReplica { of, why } => new_replica(node, by.name(of), why),
        ref other => unreachable!("{other:?} is no fact about ownership"),
    }
}

fn config_epoch(epoch: u64, why: EpochSet, by: &Reporter) -> Sentence {
    let node = &by.node;
    match why {
        EpochSet::ByCommand => sentence!(
            "config-epoch-command",
            "{node} gets config epoch {epoch} by command.",
            node,
            epoch
        ),
        EpochSet::Alone => sentence!(
            "config-epoch-alone",
            "{node} takes config epoch {epoch}, without asking the other nodes.",
            node,
            epoch
        ),
        EpochSet::Won => sentence!(
            "config-epoch-won",
            "{node} takes epoch {epoch} as its config epoch.",
            node,
            epoch
        ),
        EpochSet::Collision { with } => sentence!(
            "config-epoch-collision",
            "{node} has the same config epoch as {peer}, so it takes {epoch}.",
            node,
            peer = by.name(with),
            epoch
        ),
    }
}

fn slots_moved(
    from: Option<NodeId>,
    to: NodeId,
    count: u16,
    epoch: u64,
    by: &Reporter,
) -> Sentence {
    let (node, peer, slots) = (&by.node, by.name(to), counts::slots(count));
    match from.map(|from| by.name(from)) {
        Some(from) if by.follows(Design::LastClaimWins) && peer != *node => sentence!(
            "slots-moved-last",
            "{node} believes the last claim that it heard: {peer} owns {slots} of {from}.",
            node,
            from,
            peer,
            slots
        ),
        Some(from) if peer == *node => sentence!(
            "slots-claimed",
            "{node} now owns {slots} of {from}, with epoch {epoch}.",
            node,
            from,
            slots,
            epoch
        ),
        Some(from) => sentence!(
            "slots-moved",
            "{node} hears that {peer} now owns {slots} of {from}, with epoch {epoch}.",
            node,
            from,
            peer,
            slots,
            epoch
        ),
        None => sentence!(
            "slots-taken",
            "{node} hears that {peer} owns {slots} that had no owner, with epoch {epoch}.",
            node,
            peer,
            slots,
            epoch
        ),
    }
}

fn update_ignored(node: &Arg, peer: Arg, why: UpdateIgnored) -> Sentence {
    match why {
        UpdateIgnored::AboutMyself => {
            sentence!("update-ignored-self", "{node} ignores news about itself.", node)
        }
        UpdateIgnored::UnknownNode => sentence!(
            "update-ignored-unknown",
            "{node} ignores news about {peer}, which it does not know.",
            node,
            peer
        ),
        UpdateIgnored::UnknownSender => sentence!(
            "update-ignored-sender",
            "{node} ignores news about {peer} from a node that it does not know.",
            node,
            peer
        ),
        UpdateIgnored::NotNewer { known, reported } => sentence!(
            "update-ignored-newer",
            "{node} ignores old news about {peer}: epoch {reported}, and it knows {known}.",
            node,
            known,
            reported,
            peer
        ),
    }
}

fn new_replica(node: &Arg, peer: Arg, why: ReplicaReason) -> Sentence {
    match why {
        ReplicaReason::ByCommand => sentence!(
            "became-replica-command",
            "{node} becomes a replica of {peer}, by command.",
            node,
            peer
        ),
        ReplicaReason::SlotsTaken => sentence!(
            "became-replica-slots",
            "{node} has lost all its slots to {peer}, and becomes its replica.",
            node,
            peer
        ),
        ReplicaReason::SubReplica => sentence!(
            "became-replica-sub",
            "{node}'s master is a replica itself: {node} follows {peer} instead.",
            node,
            peer
        ),
        ReplicaReason::Migration => sentence!(
            "became-replica-migration",
            "{node} becomes a replica of {peer}, which had no replica left.",
            node,
            peer
        ),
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
