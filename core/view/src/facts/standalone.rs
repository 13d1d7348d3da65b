//! Presentation of facts about standalone servers and Sentinel.

use hashslot_message::{Sentence, format_ms};
use hashslot_node::{Alert, Fact, Figure, Reassignment, Signal};

use super::{Presenter, Reporter};
use crate::log::{Line, NOTICE, VERBOSE, WARNING, calendar_text};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    match fact {
        Fact::Alert(alert) => of_alert(alert, by),
        Fact::Reassigned { how, .. } => match how {
            Reassignment::Follows(to) => by.say("role-follows").with("peer", by.at(*to)),
            Reassignment::Leads => by.say("role-leads"),
            Reassignment::SwapBegun => by.say("role-swap"),
            Reassignment::SwapAborted => by.say("role-swap-aborted"),
        },
        other => unreachable!("{other:?} is a fact about a cluster"),
    }
}

fn of_alert(&Alert { signal, about, figure, .. }: &Alert, by: &Reporter) -> Sentence {
    let said = by.say(&format!("sentinel:{}", signal.name()));
    let said = match (signal, about, figure) {
        _ if signal.is_logged_only() => return by.say("logged"),
        (Signal::Elected, _, Figure::Count { needed: 0, .. }) => return by.say("sentinel:leads"),
        (Signal::Vote, None, _) => said.with("peer", "a Sentinel that it does not know"),
        (_, Some(peer), _) => said.with("peer", by.at(peer)),
        (_, None, _) => said,
    };
    match figure {
        Figure::None => said,
        Figure::Epoch(epoch) => said.with("epoch", epoch),
        Figure::Count { have, needed } => said.with("have", have).with("needed", needed),
        Figure::Wait { left_ms, .. } => said.with("wait", format_ms(left_ms)),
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
