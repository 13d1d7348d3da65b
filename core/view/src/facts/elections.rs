//! Presentation of facts about elections and votes.

use hashslot_base::NodeId;
use hashslot_message::compat::counted;
use hashslot_message::{Sentence, format_ms};
use hashslot_node::{ElectionImpossible, Fact, VoteIgnored, VoteRefused};

use super::{Presenter, Reporter};
use crate::facts::known_age;
use crate::log::{Line, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let over = |key: &str, epoch: &u64, have: &u64, needed: &u64| {
        let say = by.say(key).with("epoch", epoch);
        say.with("have", counted(*have, "vote")).with("needed", needed)
    };
    match fact {
        Fact::ElectionScheduled { delay_ms, rank, offset, .. } => by
            .say("election-scheduled")
            .with("delay", format_ms(*delay_ms))
            .with("rank", rank)
            .with("offset", offset),
        Fact::RankRaised { rank, added_ms } => {
            by.say("rank-raised").with("rank", rank).with("added", format_ms(*added_ms))
        }
        Fact::ElectionMoved { rank, shards, left_ms } => by
            .say("election-moved")
            .with("rank", rank)
            .with("shards", counted(*shards, "shard"))
            .with("left", format_ms(*left_ms)),
        Fact::ElectionImpossible { master, why } => impossible(*master, *why, by),
        Fact::ElectionStalled { why, .. } => {
            by.say("election-stalled").with("why", why.log_text().unwrap_or_default())
        }
        Fact::ElectionStarted { epoch, needed } => {
            by.say("election-started").with("epoch", epoch).with("needed", counted(*needed, "vote"))
        }
        Fact::ElectionWon { epoch, have, needed } => over("election-won", epoch, have, needed),
        Fact::ElectionExpired { epoch, have, needed } => {
            over("election-expired", epoch, have, needed)
        }
        Fact::VoteGranted { to, epoch } => by.about("vote-granted", *to).with("epoch", epoch),
        Fact::VoteReceived { from, have, needed, .. } => {
            by.about("vote-received", *from).with("have", have).with("needed", needed)
        }
        Fact::VoteRefused { to, why } => refused(*to, *why, by),
        Fact::VoteIgnored { from, why } => match why {
            VoteIgnored::NotAVoter => by.say("vote-ignored-voter"),
            VoteIgnored::OldEpoch { .. } => by.say("vote-ignored-epoch"),
            VoteIgnored::NoElection => by.say("vote-ignored-none"),
        }
        .with("peer", by.name(*from)),
        other => unreachable!("{other:?} is no fact about an election"),
    }
}

fn impossible(master: NodeId, why: ElectionImpossible, by: &Reporter) -> Sentence {
    match why {
        ElectionImpossible::DataTooOld { age_ms, .. } if known_age(age_ms).is_none() => {
            by.about("data-unlinked", master)
        }
        ElectionImpossible::DataTooOld { age_ms, limit_ms } => {
            by.say("data-too-old").with("age", format_ms(age_ms)).with("limit", format_ms(limit_ms))
        }
        ElectionImpossible::NoFailover => by.say("election-no-failover"),
        ElectionImpossible::MasterWithoutSlots => by.about("election-no-slots", master),
        ElectionImpossible::WaitingDelay { left_ms } => {
            by.say("election-waits-delay").with("left", format_ms(left_ms))
        }
        ElectionImpossible::WaitingVotes { have, needed } => {
            by.say("election-waits-votes").with("have", have).with("needed", needed)
        }
        ElectionImpossible::Expired { retry_in_ms } => {
            by.say("election-expired-wait").with("left", format_ms(retry_in_ms))
        }
    }
}

fn refused(to: NodeId, why: VoteRefused, by: &Reporter) -> Sentence {
    match why {
        VoteRefused::NoSlots => return by.say("vote-refused-slots"),
        VoteRefused::JustStarted => by.say("vote-refused-started"),
        VoteRefused::OldEpoch { request, mine } => {
            by.say("vote-refused-epoch").with("request", request).with("mine", mine)
        }
        VoteRefused::AlreadyVoted { epoch } => by.say("vote-refused-twice").with("epoch", epoch),
        VoteRefused::IsMaster => by.say("vote-refused-master"),
        VoteRefused::UnknownMaster => by.say("vote-refused-unknown"),
        VoteRefused::MasterUp { master } => {
            by.say("vote-refused-up").with("master", by.name(master))
        }
        VoteRefused::VotedRecently { master, wait_ms } => by
            .say("vote-refused-recent")
            .with("master", by.name(master))
            .with("wait", format_ms(wait_ms)),
        VoteRefused::SlotEpoch { slot, owner, request } => by
            .say("vote-refused-slot")
            .with("slot", slot)
            .with("owner", owner)
            .with("request", request),
    }
    .with("peer", by.name(to))
}

fn rule(fact: &Fact) -> Option<&'static str> {
    Some(match fact {
        Fact::VoteGranted { .. } | Fact::VoteRefused { .. } => rules::VOTE,
        Fact::VoteReceived { .. } | Fact::VoteIgnored { .. } => rules::PACKET,
        Fact::ElectionStalled { .. } => rules::CANT_FAILOVER,
        Fact::ElectionScheduled { .. }
        | Fact::RankRaised { .. }
        | Fact::ElectionMoved { .. }
        | Fact::ElectionImpossible { .. }
        | Fact::ElectionStarted { .. }
        | Fact::ElectionWon { .. }
        | Fact::ElectionExpired { .. } => rules::ELECTION,
        _ => return None,
    })
}

fn lines(fact: &Fact) -> Vec<Line> {
    let text = match fact {
        Fact::ElectionScheduled { delay_ms, rank, offset, .. } => format!(
            "Start of election delayed for {delay_ms} milliseconds (rank #{rank}, offset {offset})."
        ),
        Fact::RankRaised { rank, added_ms } => {
            format!("Replica rank updated to #{rank}, added {added_ms} milliseconds of delay.")
        }
        Fact::ElectionStalled { why, .. } => match why.log_text() {
            Some(why) => format!("Currently unable to failover: {why}"),
            None => return Vec::new(),
        },
        Fact::ElectionStarted { epoch, .. } => {
            format!("Starting a failover election for epoch {epoch}.")
        }
        Fact::ElectionWon { .. } => "Failover election won: I'm the new master.".to_owned(),
        Fact::VoteGranted { to, epoch } => {
            format!("Failover auth granted to {to} for epoch {epoch}")
        }
        Fact::VoteRefused { to, why } => match denied(*why) {
            Some(why) => format!("Failover auth denied to {to}: {why}"),
            None => return Vec::new(),
        },
        _ => return Vec::new(),
    };
    WARNING.log(text)
}

fn denied(why: VoteRefused) -> Option<String> {
    Some(match why {
        VoteRefused::NoSlots => return None,
        VoteRefused::JustStarted => "it is not safe to vote in this moment".to_owned(),
        VoteRefused::OldEpoch { request, mine } => {
            format!("reqEpoch ({request}) < curEpoch({mine})")
        }
        VoteRefused::AlreadyVoted { epoch } => format!("already voted for epoch {epoch}"),
        VoteRefused::IsMaster => "it is a master node".to_owned(),
        VoteRefused::UnknownMaster => "I don't know its master".to_owned(),
        VoteRefused::MasterUp { .. } => "its master is up".to_owned(),
        VoteRefused::VotedRecently { wait_ms, .. } => {
            format!("can't vote about this master before {wait_ms} milliseconds")
        }
        VoteRefused::SlotEpoch { slot, owner, request } => {
            format!("slot {slot} epoch ({owner}) > reqEpoch ({request})")
        }
    })
}
