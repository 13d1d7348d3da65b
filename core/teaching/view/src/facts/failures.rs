//! UI sentences and log lines for node events about failure detection and the cluster state.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Sentence, sentence};
use hashslot_node::{Fact, FailCleared, Health, StateHeld, StateReason};

use super::{Presenter, Reporter, counts};
use crate::log::{Line, NOTICE, VERBOSE, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::PfailSet { peer, silent_ms, .. } => sentence!(
            "pfail-set",
            "{node} marks {peer} as PFAIL: it has not answered for {silent}.",
            node,
            peer = by.name(peer),
            silent = Arg::Millis(silent_ms)
        ),
        Fact::PfailCleared { peer } => sentence!(
            "pfail-cleared",
            "{peer} answers {node} again: no longer PFAIL.",
            node,
            peer = by.name(peer)
        ),
        Fact::ReportAdded { peer, by: reporter, .. } => sentence!(
            "report-added",
            "{node} hears from {by} that {peer} does not answer.",
            node,
            peer = by.name(peer),
            by = by.name(reporter)
        ),
        Fact::ReportDropped { peer, by: reporter } => sentence!(
            "report-dropped",
            "{node} hears from {by} that {peer} is fine again.",
            node,
            peer = by.name(peer),
            by = by.name(reporter)
        ),
        Fact::QuorumMissed { peer, have, needed } => sentence!(
            "quorum-missed",
            "{node} cannot mark {peer} as FAIL yet: {have} so far, {needed} needed.",
            node,
            peer = by.name(peer),
            have = counts::masters(have),
            needed
        ),
        Fact::FailSet { peer, have: have @ 1, needed } => sentence!(
            "fail-set",
            "{node} marks {peer} as FAIL and tells all nodes: {have} agrees, {needed} needed.",
            node,
            peer = by.name(peer),
            have = counts::masters(have),
            needed
        ),
        Fact::FailSet { peer, have, needed } => sentence!(
            "fail-set",
            "{node} marks {peer} as FAIL and tells all nodes: {have} agree, {needed} needed.",
            node,
            peer = by.name(peer),
            have = counts::masters(have),
            needed
        ),
        Fact::FailAssumed { peer } => sentence!(
            "fail-assumed",
            "{node} marks {peer} as FAIL and tells all nodes: it has no address.",
            node,
            peer = by.name(peer)
        ),
        Fact::FailHeard { peer, from } => sentence!(
            "fail-heard",
            "{node} marks {peer} as FAIL: {from} has sent a FAIL message.",
            node,
            peer = by.name(peer),
            from = by.name(from)
        ),
        Fact::FailCleared { peer, why } => fail_cleared(node, by.name(peer), why),
        Fact::FailKept { peer, .. } => sentence!(
            "fail-kept",
            "{peer} answers {node} again, but stays FAIL: a replica may still take its slots.",
            node,
            peer = by.name(peer)
        ),
        Fact::FailIgnored { about, .. } => sentence!(
            "fail-ignored",
            "{node} ignores a FAIL about {peer}: it does not know the sender.",
            node,
            peer = by.name(about)
        ),
        Fact::StateChanged { to, why } => state(to, why, by),
        Fact::StateHeld { why, .. } => state_held(node, why),
        ref other => unreachable!("{other:?} is no fact about failures"),
    }
}

fn fail_cleared(node: &Arg, peer: Arg, why: FailCleared) -> Sentence {
    match why {
        FailCleared::ReplicaReachable => sentence!(
            "fail-cleared-replica",
            "{peer} answers {node} again: no longer FAIL.",
            node,
            peer
        ),
        FailCleared::MasterWithoutSlots => sentence!(
            "fail-cleared-slotless",
            "{peer}, which owns no slots, answers {node} again: no longer FAIL.",
            node,
            peer
        ),
        FailCleared::NobodyServesItsSlots => sentence!(
            "fail-cleared-nobody",
            "{peer} answers {node} again and nobody took its slots: no longer FAIL.",
            node,
            peer
        ),
    }
}

fn state_held(node: &Arg, why: StateHeld) -> Sentence {
    match why {
        StateHeld::Writable => sentence!(
            "state-held-writable",
            "{node} waits 2 s after its start before it serves.",
            node
        ),
        StateHeld::Rejoin => sentence!(
            "state-held-rejoin",
            "{node} waits before it serves again: it was in a minority.",
            node
        ),
    }
}

fn state(to: Health, why: StateReason, by: &Reporter) -> Sentence {
    let node = &by.node;
    match (to, why) {
        (_, StateReason::PartlyCovered) => sentence!(
            "state-ok-partly",
            "{node} serves again, although some slots have no working owner.",
            node
        ),
        (Health::Ok, _) | (Health::Fail, StateReason::AllCovered) => sentence!(
            "state-ok",
            "{node} serves again: every slot has an owner that has not failed.",
            node
        ),
        (Health::Fail, StateReason::SlotUnassigned(slot)) => sentence!(
            "state-fail-slot",
            "{node} answers CLUSTERDOWN: slot {slot} has no owner.",
            node,
            slot
        ),
        (Health::Fail, StateReason::OwnerFailed(peer)) => sentence!(
            "state-fail-owner",
            "{node} answers CLUSTERDOWN: {peer} has failed, and still owns slots.",
            node,
            peer = by.name(peer)
        ),
        (Health::Fail, StateReason::Minority { reachable, size }) => sentence!(
            "state-fail-minority",
            "{node} answers CLUSTERDOWN: it reaches {reachable} of {size} masters.",
            node,
            reachable,
            size
        ),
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
