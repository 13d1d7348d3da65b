//! Presentation of facts about manual failover.

use hashslot_node::{Fact, FailoverWay, HandoverRefused};

use super::{Presenter, Reporter};
use crate::view::log::{Line, WARNING};
use crate::view::rules;
use crate::view::sentence::{Sentence, TemplateTable};

pub(super) const PRESENTER: Presenter = Presenter { sentence, templates: TEMPLATES, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    match fact {
        Fact::FailoverAccepted { master, way } => match way {
            FailoverWay::Plain => by.say("failover-accepted-plain"),
            FailoverWay::Force => by.say("failover-accepted-force"),
            FailoverWay::Takeover => by.say("failover-accepted-takeover"),
        }
        .with("peer", by.name(*master)),
        Fact::HandoverBegun { replica, offset } => {
            by.about("handover-begun", *replica).with("offset", offset)
        }
        Fact::HandoverRefused { by: peer, why } => match why {
            HandoverRefused::UnknownSender => by.say("handover-refused-stranger"),
            HandoverRefused::NotMyReplica => by.about("handover-refused", *peer),
        },
        Fact::MasterPaused { master, offset, mine } => {
            by.about("master-paused", *master).with("offset", offset).with("mine", mine)
        }
        Fact::CaughtUp { master, offset } => by.about("caught-up", *master).with("offset", offset),
        Fact::FailoverTimedOut { peer } => by.about("failover-timed-out", *peer),
        other => unreachable!("{other:?} is no fact about a manual failover"),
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

const TEMPLATES: TemplateTable = &[
    ("caught-up", "{node} has all data of {peer}, up to offset {offset}: it can ask for votes."),
    (
        "failover-accepted-force",
        "{node} gets CLUSTER FAILOVER FORCE: it takes over from {peer} without asking {peer}.",
    ),
    (
        "failover-accepted-plain",
        "{node} gets CLUSTER FAILOVER: to take over from {peer}, it asks {peer} to hand over.",
    ),
    (
        "failover-accepted-takeover",
        "{node} gets CLUSTER FAILOVER TAKEOVER: it replaces {peer} at once, without votes.",
    ),
    (
        "failover-timed-out",
        "{node} gives up the manual failover with {peer}: it took more than 5 s.",
    ),
    (
        "handover-begun",
        "{node} holds writes back at offset {offset}: its replica {peer} will take over.",
    ),
    (
        "handover-refused",
        "{node} does not hand over to {peer}: this node is not one of its replicas.",
    ),
    ("handover-refused-stranger", "{node} does not hand over to a node that it does not know."),
    (
        "master-paused",
        "{node} hears that {peer} holds writes back at offset {offset}; its own is {mine}.",
    ),
];
