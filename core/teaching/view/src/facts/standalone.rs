//! UI sentences and log lines for events of standalone servers and Sentinels.

use hashslot_message::{Sentence, sentence};
use hashslot_node::{Alert, Fact, Figure, Reassignment, Signal};

use super::{Presenter, Reporter, alerts, logged};
use crate::log::{Line, NOTICE, VERBOSE, WARNING, calendar_text};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match fact {
        Fact::Alert(alert) => alerts::sentence(alert, by).unwrap_or_else(|| logged(by)),
        Fact::Reassigned { how, .. } => match how {
            Reassignment::Follows(to) => sentence!(
                "role-follows",
                "{node} becomes a replica of {peer}.",
                node,
                peer = by.at(*to)
            ),
            Reassignment::Leads => sentence!(
                "role-leads",
                "{node} stops following its master, and is a master now.",
                node
            ),
            Reassignment::SwapBegun => sentence!(
                "role-swap",
                "{node} holds writes back until a replica has all of them.",
                node
            ),
            Reassignment::SwapAborted => sentence!(
                "role-swap-aborted",
                "{node} gives up its FAILOVER, and is the master as before.",
                node
            ),
        },
        other => unreachable!("{other:?} is a fact about a cluster"),
    }
}

fn rule(fact: &Fact) -> Option<&'static str> {
    use Signal::*;
    let Fact::Alert(alert) = fact else { return Some(rules::REPLICAOF) };
    Some(match alert.signal {
        Monitor | Removed | Set | Reset | Forced => rules::SENTINEL_COMMAND,
        Fellow | FellowMoved | FellowReplaced | Update => rules::SENTINEL_HELLO,
        Replica | Reboot | ExpectedRole | UnexpectedRole | Promoted | Reconfiguring
        | ReconfBegun | ReconfDone | Convert | Fix => rules::SENTINEL_INFO,
        Sdown | SdownOver => rules::SDOWN,
        Odown | OdownOver => rules::ODOWN,
        Tilt | TiltOver => rules::TILT,
        Delayed | Try => rules::SENTINEL_ATTEMPT,
        Vote => rules::SENTINEL_VOTE,
        Selected | NoGoodReplica => rules::SENTINEL_CHOICE,
        Elected | NotElected | Selecting | Promoting | AwaitsPromotion | NotPromoted
        | ReconfSent | ReconfSentLate | ReconfIgnored | EndForTimeout | End => {
            rules::SENTINEL_FAILOVER
        }
        NewEpoch | Switch | Started | Saved | VoteHeard => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    use Signal::*;
    let Alert { signal, figure, text, .. } = match fact {
        Fact::Alert(alert) => alert,
        Fact::Reassigned { line, .. } => return NOTICE.log(&**line),
        _ => return Vec::new(),
    };
    let level = match signal {
        ExpectedRole | UnexpectedRole => VERBOSE,
        Replica | Fellow | FellowMoved | FellowReplaced | Reboot | Promoting | AwaitsPromotion
        | ReconfSent | ReconfSentLate | ReconfIgnored | ReconfBegun | ReconfDone | Convert
        | Fix | Saved => NOTICE,
        _ => WARNING,
    };
    level.log(match figure {
        Figure::Wait { until_ms, .. } => format!("{text} {}", calendar_text(*until_ms)),
        _ if signal.is_published() => format!("{} {text}", signal.name()),
        _ => text.to_string(),
    })
}
