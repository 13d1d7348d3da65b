//! Presentation of facts about failure detection and the cluster state.

use hashslot_base::NodeId;
use hashslot_message::compat::counted;
use hashslot_message::{Sentence, format_ms};
use hashslot_node::{Fact, FailCleared, Health, StateHeld, StateReason};

use super::{Presenter, Reporter};
use crate::log::{Line, NOTICE, VERBOSE, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let quorum = |key: &str, peer: &NodeId, have: &u64, needed: &u64| {
        by.about(key, *peer).with("have", counted(*have, "master")).with("needed", needed)
    };
    match fact {
        Fact::PfailSet { peer, silent_ms, .. } => {
            by.about("pfail-set", *peer).with("silent", format_ms(*silent_ms))
        }
        Fact::PfailCleared { peer } => by.about("pfail-cleared", *peer),
        Fact::ReportAdded { peer, by: told, .. } => {
            by.about("report-added", *peer).with("by", by.name(*told))
        }
        Fact::ReportDropped { peer, by: told } => {
            by.about("report-dropped", *peer).with("by", by.name(*told))
        }
        Fact::QuorumMissed { peer, have, needed } => quorum("quorum-missed", peer, have, needed),
        Fact::FailSet { peer, have, needed } => quorum("fail-set", peer, have, needed),
        Fact::FailAssumed { peer } => by.about("fail-assumed", *peer),
        Fact::FailHeard { peer, from } => {
            by.about("fail-heard", *peer).with("from", by.name(*from))
        }
        Fact::FailCleared { peer, why } => match why {
            FailCleared::ReplicaReachable => by.say("fail-cleared-replica"),
            FailCleared::MasterWithoutSlots => by.say("fail-cleared-slotless"),
            FailCleared::NobodyServesItsSlots => by.say("fail-cleared-nobody"),
        }
        .with("peer", by.name(*peer)),
        Fact::FailKept { peer, .. } => by.about("fail-kept", *peer),
        Fact::FailIgnored { about, .. } => by.about("fail-ignored", *about),
        Fact::StateChanged { to, why } => state(*to, *why, by),
        Fact::StateHeld { why: StateHeld::Writable, .. } => by.say("state-held-writable"),
        Fact::StateHeld { why: StateHeld::Rejoin, .. } => by.say("state-held-rejoin"),
        other => unreachable!("{other:?} is no fact about failures"),
    }
}

fn state(to: Health, why: StateReason, by: &Reporter) -> Sentence {
    match (to, why) {
        (_, StateReason::PartlyCovered) => by.say("state-ok-partly"),
        (Health::Ok, _) | (Health::Fail, StateReason::AllCovered) => by.say("state-ok"),
        (Health::Fail, StateReason::SlotUnassigned(slot)) => {
            by.say("state-fail-slot").with("slot", slot)
        }
        (Health::Fail, StateReason::OwnerFailed(peer)) => by.about("state-fail-owner", peer),
        (Health::Fail, StateReason::Minority { reachable, size }) => {
            by.say("state-fail-minority").with("reachable", reachable).with("size", size)
        }
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::PfailSet { .. } => rules::CRON,
        Fact::ReportAdded { .. } => rules::REPORT,
        Fact::ReportDropped { .. } => rules::GOSSIP,
        Fact::QuorumMissed { .. } | Fact::FailSet { .. } => rules::MARK,
        Fact::FailAssumed { .. } => rules::PACKET,
        Fact::FailCleared { .. } | Fact::FailKept { .. } => rules::CLEAR,
        Fact::StateChanged { .. } | Fact::StateHeld { .. } => rules::STATE,
        Fact::PfailCleared { .. } | Fact::FailHeard { .. } | Fact::FailIgnored { .. } => {
            rules::PACKET
        }
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    match fact {
        Fact::ReportAdded { peer, by, .. } => {
            VERBOSE.log(format!("Node {by} reported node {peer} as not reachable."))
        }
        Fact::ReportDropped { peer, by } => {
            VERBOSE.log(format!("Node {by} reported node {peer} is back online."))
        }
        Fact::FailSet { peer, .. } => {
            NOTICE.log(format!("Marking node {peer} as failing (quorum reached)."))
        }
        Fact::FailHeard { peer, from } => {
            NOTICE.log(format!("FAIL message received from {from} about {peer}"))
        }
        Fact::FailIgnored { from, about } => {
            NOTICE.log(format!("Ignoring FAIL message from unknown node {from} about {about}"))
        }
        Fact::FailCleared { peer, why } => NOTICE.log(cleared(*peer, *why)),
        Fact::StateChanged { to, .. } => {
            let state = if *to == Health::Ok { "ok" } else { "fail" };
            WARNING.log(format!("Cluster state changed: {state}"))
        }
        _ => Vec::new(),
    }
}

fn cleared(peer: NodeId, why: FailCleared) -> String {
    let what = match why {
        FailCleared::ReplicaReachable => "replica is reachable again.",
        FailCleared::MasterWithoutSlots => "master without slots is reachable again.",
        FailCleared::NobodyServesItsSlots => {
            "is reachable again and nobody is serving its slots after some time."
        }
    };
    format!("Clear FAIL state for node {peer}: {what}")
}
