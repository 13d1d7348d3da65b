//! Presentation of facts about manual failover.

use hashslot_message::Sentence;
use hashslot_node::{Fact, FailoverWay, HandoverRefused};

use super::{Presenter, Reporter};
use crate::log::{Line, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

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
