//! UI sentences and log lines for node events about elections and votes.

use hashslot_base::NodeId;
use hashslot_message::{Arg, Sentence, plural, sentence};
use hashslot_node::{Design, ElectionImpossible, Fact, VoteIgnored, VoteRefused};

use super::{Presenter, Reporter, counts};
use crate::facts::known_age;
use crate::log::{Line, WARNING};
use crate::rules;

pub(super) const PRESENTER: Presenter = Presenter { sentence, rule, lines };

fn sentence(fact: &Fact, by: &Reporter) -> Sentence {
    let node = &by.node;
    match *fact {
        Fact::DecidedAlone { master } => sentence!(
            "decided-alone",
            "{node} gives up on {peer}, and takes over. It asks nobody.",
            node,
            peer = by.name(master)
        ),
        Fact::ElectionScheduled { delay_ms, .. } if by.follows(Design::NoRank) => sentence!(
            "election-scheduled-unranked",
            "{node} will ask for votes in {delay}, however much data it has.",
            node,
            delay = Arg::Millis(delay_ms)
        ),
        Fact::ElectionScheduled { delay_ms, rank, offset, .. } => sentence!(
            "election-scheduled",
            "{node} will ask for votes in {delay} (rank {rank}, offset {offset}).",
            node,
            delay = Arg::Millis(delay_ms),
            rank,
            offset
        ),
        Fact::RankRaised { rank, added_ms } => sentence!(
            "rank-raised",
            "{node} now has rank {rank}, so it waits {added} longer.",
            node,
            rank,
            added = Arg::Millis(added_ms)
        ),
        Fact::ElectionMoved { rank, shards, left_ms } => sentence!(
            "election-moved",
            "{node} has rank {rank} and lets {shards} with a failed master go first: it waits \
             {left}.",
            node,
            rank,
            shards = plural!(shards, "{count} shard", "{count} shards"),
            left = Arg::Millis(left_ms)
        ),
        Fact::ElectionImpossible { master, why } => impossible(master, why, by),
        Fact::ElectionStalled { why, .. } => sentence!(
            "election-stalled",
            "{node} writes to its log: Currently unable to failover: {why}",
            node,
            why = why.log_text().unwrap_or_default()
        ),
        Fact::ElectionStarted { epoch, needed } => sentence!(
            "election-started",
            "{node} asks every master for its vote, in epoch {epoch}; it needs {needed}.",
            node,
            epoch,
            needed = counts::votes(needed)
        ),
        Fact::ElectionWon { epoch, have, needed } => sentence!(
            "election-won",
            "{node} wins the election for epoch {epoch} with {have}, {needed} needed.",
            node,
            epoch,
            have = counts::votes(have),
            needed
        ),
        Fact::ElectionExpired { epoch, have, needed } => sentence!(
            "election-expired",
            "{node} gives up its election for epoch {epoch}: {have}, {needed} needed.",
            node,
            epoch,
            have = counts::votes(have),
            needed
        ),
        Fact::VoteGranted { to, epoch } => sentence!(
            "vote-granted",
            "{node} votes for {peer} in epoch {epoch}.",
            node,
            peer = by.name(to),
            epoch
        ),
        Fact::VoteReceived { from, have, needed, .. } => sentence!(
            "vote-received",
            "{node} has the vote of {peer}: {have} so far, {needed} needed.",
            node,
            peer = by.name(from),
            have,
            needed
        ),
        Fact::VoteRefused { to, why } => refused(to, why, by),
        Fact::VoteIgnored { from, why } => ignored(from, why, by),
        ref other => unreachable!("{other:?} is no fact about an election"),
    }
}

fn impossible(master: NodeId, why: ElectionImpossible, by: &Reporter) -> Sentence {
    let node = &by.node;
    match why {
        ElectionImpossible::DataTooOld { age_ms, .. } if known_age(age_ms).is_none() => sentence!(
            "data-unlinked",
            "{node} cannot ask for votes: it has had no link to {peer} since it started.",
            node,
            peer = by.name(master)
        ),
        ElectionImpossible::DataTooOld { age_ms, limit_ms } => sentence!(
            "data-too-old",
            "{node} cannot ask for votes: its data is {age} old, the limit is {limit}.",
            node,
            age = Arg::Millis(age_ms),
            limit = Arg::Millis(limit_ms)
        ),
        ElectionImpossible::NoFailover => sentence!(
            "election-no-failover",
            "{node} does not ask for votes: cluster-replica-no-failover is yes.",
            node
        ),
        ElectionImpossible::MasterWithoutSlots => sentence!(
            "election-no-slots",
            "{node} does not ask for votes: {peer} owned no slots.",
            node,
            peer = by.name(master)
        ),
        ElectionImpossible::WaitingDelay { left_ms } => sentence!(
            "election-waits-delay",
            "{node} waits {left} more before it asks for votes.",
            node,
            left = Arg::Millis(left_ms)
        ),
        ElectionImpossible::WaitingVotes { have, needed } => sentence!(
            "election-waits-votes",
            "{node} waits for more votes: {have} so far, {needed} needed.",
            node,
            have,
            needed
        ),
        ElectionImpossible::Expired { retry_in_ms } => sentence!(
            "election-expired-wait",
            "{node} may try again in {left}.",
            node,
            left = Arg::Millis(retry_in_ms)
        ),
    }
}

fn refused(to: NodeId, why: VoteRefused, by: &Reporter) -> Sentence {
    let (node, peer) = (&by.node, by.name(to));
    match why {
        VoteRefused::NoSlots => sentence!(
            "vote-refused-slots",
            "{node} has no vote: only masters with slots vote.",
            node
        ),
        VoteRefused::JustStarted => sentence!(
            "vote-refused-started",
            "{node} refuses {peer} its vote: it has only just started.",
            node,
            peer
        ),
        VoteRefused::OldEpoch { request, mine } => sentence!(
            "vote-refused-epoch",
            "{node} refuses {peer} its vote: epoch {request} is older than {mine}.",
            node,
            request,
            mine,
            peer
        ),
        VoteRefused::AlreadyVoted { epoch } => sentence!(
            "vote-refused-twice",
            "{node} refuses {peer} its vote: it already voted in epoch {epoch}.",
            node,
            epoch,
            peer
        ),
        VoteRefused::IsMaster => sentence!(
            "vote-refused-master",
            "{node} refuses its vote to {peer}, which is a master itself.",
            node,
            peer
        ),
        VoteRefused::UnknownMaster => sentence!(
            "vote-refused-unknown",
            "{node} refuses its vote: it does not know the master of {peer}.",
            node,
            peer
        ),
        VoteRefused::MasterUp { master } => sentence!(
            "vote-refused-up",
            "{node} refuses {peer} its vote: it has not marked {master} as FAIL.",
            node,
            master = by.name(master),
            peer
        ),
        VoteRefused::VotedRecently { master, wait_ms } => sentence!(
            "vote-refused-recent",
            "{node} refuses {peer} its vote: for a replica of {master}, it votes again in \
             {wait}.",
            node,
            master = by.name(master),
            wait = Arg::Millis(wait_ms),
            peer
        ),
        VoteRefused::SlotEpoch { slot, owner, request } => sentence!(
            "vote-refused-slot",
            "{node} refuses {peer} its vote: slot {slot} has epoch {owner}, and {request} is \
             older.",
            node,
            slot,
            owner,
            request,
            peer
        ),
    }
}

fn ignored(from: NodeId, why: VoteIgnored, by: &Reporter) -> Sentence {
    let (node, peer) = (&by.node, by.name(from));
    match why {
        VoteIgnored::NotAVoter => sentence!(
            "vote-ignored-voter",
            "{node} does not count {peer}'s vote: only masters with slots vote.",
            node,
            peer
        ),
        VoteIgnored::OldEpoch { .. } => sentence!(
            "vote-ignored-epoch",
            "{node} does not count {peer}'s vote: it is for an older epoch.",
            node,
            peer
        ),
        VoteIgnored::NoElection => sentence!(
            "vote-ignored-none",
            "{node} does not count {peer}'s vote: it is not in an election.",
            node,
            peer
        ),
    }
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
