//! UI sentences and log lines for node events about manual failover.

use hashslot_message::{Arg, Sentence, sentence};
use hashslot_node::{Fact, FailoverWay, HandoverRefused};

use super::{Presenter, Reporter};
use crate::log::{Line, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::FailoverAccepted { master, way } => accepted(node, by.name(master), way),
        Fact::HandoverBegun { replica, offset } => sentence!(
            "handover-begun",
            "{node} holds writes back at offset {offset}: its replica {peer} will take over.",
            node,
            peer = by.name(replica),
            offset
        ),
        Fact::HandoverRefused { why: HandoverRefused::UnknownSender, .. } => sentence!(
            "handover-refused-stranger",
            "{node} does not hand over to a node that it does not know.",
            node
        ),
        Fact::HandoverRefused { by: peer, why: HandoverRefused::NotMyReplica } => sentence!(
            "handover-refused",
            "{node} does not hand over to {peer}: this node is not one of its replicas.",
            node,
            peer = by.name(peer)
        ),
        Fact::MasterPaused { master, offset, mine } => sentence!(
            "master-paused",
            "{node} hears that {peer} holds writes back at offset {offset}; its own is \
             {mine}.",
            node,
            peer = by.name(master),
            offset,
            mine
        ),
        Fact::CaughtUp { master, offset } => sentence!(
            "caught-up",
            "{node} has all data of {peer}, up to offset {offset}: it can ask for votes.",
            node,
            peer = by.name(master),
            offset
        ),
        Fact::FailoverTimedOut { peer } => sentence!(
            "failover-timed-out",
            "{node} gives up the manual failover with {peer}: it took more than 5 s.",
            node,
            peer = by.name(peer)
        ),
        ref other => unreachable!("{other:?} is no fact about a manual failover"),
    }
}

fn accepted(node: &Arg, peer: Arg, way: FailoverWay) -> Sentence {
    match way {
        FailoverWay::Plain => sentence!(
            "failover-accepted-plain",
            "{node} gets CLUSTER FAILOVER: to take over from {peer}, it asks {peer} to hand \
             over.",
            node,
            peer
        ),
        FailoverWay::Force => sentence!(
            "failover-accepted-force",
            "{node} gets CLUSTER FAILOVER FORCE: it takes over from {peer} without asking \
             {peer}.",
            node,
            peer
        ),
        FailoverWay::Takeover => sentence!(
            "failover-accepted-takeover",
            "{node} gets CLUSTER FAILOVER TAKEOVER: it replaces {peer} at once, without \
             votes.",
            node,
            peer
        ),
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::FailoverAccepted { .. } => rules::COMMAND,
        Fact::CaughtUp { .. } => rules::MANUAL,
        Fact::FailoverTimedOut { .. } => rules::MANUAL_TIMEOUT,
        Fact::HandoverBegun { .. } | Fact::HandoverRefused { .. } | Fact::MasterPaused { .. } => {
            rules::PACKET
        }
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    let text = match fact {
        Fact::FailoverAccepted { way, .. } => match way {
            FailoverWay::Plain => "Manual failover user request accepted.".to_owned(),
            FailoverWay::Force => "Forced failover user request accepted.".to_owned(),
            FailoverWay::Takeover => "Taking over the master (user request).".to_owned(),
        },
        Fact::HandoverBegun { replica, .. } => {
            format!("Manual failover requested by replica {replica}.")
        }
        Fact::MasterPaused { offset, .. } => {
            format!("Received replication offset for paused master manual failover: {offset}")
        }
        Fact::CaughtUp { .. } => {
            "All master replication stream processed, manual failover can start.".to_owned()
        }
        Fact::FailoverTimedOut { .. } => "Manual failover timed out.".to_owned(),
        _ => return Vec::new(),
    };
    WARNING.log(text)
}
