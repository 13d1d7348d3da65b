//! The rows that the moment has changed on the card of a node that acts.

use hashslot_base::{SimDuration, Slot, SlotRange};
use hashslot_message::{Arg, message, plural};
use hashslot_node::{Design, Health, VoteRefused};
use hashslot_view::NodeOnStage;
use hashslot_view::scene::{Candidacy, Change, Claim, Connection, Entry, NodeScene};

use super::{Row, Tone, known_nodes, node_name, opinions, suspicions, time, verbatim};
use crate::Sources;
use crate::units::slots_name;

pub fn rows(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    let Some(scene) = sources.scene.node(node.port) else { return Vec::new() };
    let rows = sources.changes_at(node.port).map(|change| of(sources, node, scene, change));
    rows.flatten().collect()
}

fn of(sources: &Sources, node: &NodeOnStage, scene: &NodeScene, change: &Change) -> Vec<Row> {
    let row = match *change {
        Change::Timer { .. } | Change::Flag { .. } | Change::Reports { .. } => {
            return suspicions::changed(sources, scene, change);
        }
        Change::Owner { winner, loser: Some(loser), .. } => return duel(winner, loser),
        Change::Election => return election(sources, node, scene),
        Change::Refusal(why) => return refusal(node, scene, why),
        Change::Connection { peer, state } => return connection(peer, state),

        Change::Owner { slots, winner, loser: None } => owner(slots, winner),
        Change::Entry { peer, state } => entry(scene, peer, state),
        Change::Role { peer, master } => {
            let role = match master.map(Arg::Node) {
                Some(master) => message!("replica of {master}", master),
                None => message!("master"),
            };
            Row::pair(0, node_name(peer), role)
        }
        Change::Epoch(epoch) => known_nodes::config_epoch(epoch),
        Change::Health if node.health == Health::Ok => {
            Row::tag(0, Tone::Good, message!("the cluster is up"))
        }
        Change::Health => opinions::refusal(0),
        Change::Vote => match scene.opinions.vote {
            Some(vote) => opinions::vote(vote, node.slots.is_empty()),
            None => return Vec::new(),
        },
        Change::Stream => Row::pair(0, message!("offset"), verbatim(scene.replication.offset)),
    };
    vec![row.changed()]
}

/// Two claims to the same slots, as one node compares them.
fn duel(winner: Claim, loser: Claim) -> Vec<Row> {
    let row = |Claim { port, epoch }, verdict, tone| {
        let node = Arg::Node(port);
        let claim = message!("claim of {node}: epoch {epoch}", node, epoch);
        Row::pair(0, claim, verdict).or(message!("{node}: {epoch}", node, epoch)).toned(tone)
    };
    vec![
        row(winner, message!("wins"), Tone::Good).changed(),
        row(loser, message!("loses"), Tone::Bad),
    ]
}

fn owner(slots: Option<(Slot, u16)>, winner: Claim) -> Row {
    let name = match slots {
        Some((first, 1)) => slots_name(&[SlotRange { first, last: first }]),
        Some((_, count)) => plural!(count, "{count} slot", "{count} slots"),
        None => message!("these slots"),
    };
    Row::pair(0, name, message!("at {node}", node = Arg::Node(winner.port))).or_blank()
}

fn election(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let Some(candidacy) = scene.opinions.candidacy else {
        return vec![Row::tag(0, Tone::Plain, message!("no election")).changed()];
    };

    // The last row has the number that has changed: the countdown, or the votes.
    let mut rows = opinions::candidacy(sources, candidacy);
    if let Some(last) = rows.pop() {
        rows.push(last.changed());
    }

    // The offset decides the rank.
    let has_rank = matches!(candidacy, Candidacy::Waiting { .. })
        && !sources.scene.designs.has(Design::NoRank);
    rows.extend(has_rank.then(|| Row::pair(2, message!("offset"), verbatim(node.offset))));
    rows
}

fn refusal(node: &NodeOnStage, scene: &NodeScene, why: VoteRefused) -> Vec<Row> {
    let reason = match why {
        VoteRefused::NoSlots => message!("it has no slots"),
        VoteRefused::JustStarted => message!("it has just started"),
        VoteRefused::OldEpoch { .. } => message!("the epoch is old"),
        VoteRefused::AlreadyVoted { .. } => message!("one vote per epoch"),
        VoteRefused::IsMaster => message!("a master has asked"),
        VoteRefused::UnknownMaster => message!("unknown master"),
        VoteRefused::MasterUp { .. } => message!("the master is not FAIL"),
        VoteRefused::VotedRecently { .. } => message!("it has just voted"),
        VoteRefused::SlotEpoch { .. } => message!("the slots have a newer owner"),
    };
    let vote = scene.opinions.vote.map(|vote| opinions::vote(vote, node.slots.is_empty()));
    vote.map(Row::changed).into_iter().chain([Row::plain(1, reason)]).collect()
}

fn connection(peer: u16, state: Connection) -> Vec<Row> {
    let (state, silent_ms) = match state {
        Connection::Lost => (message!(context "a connection": "lost"), None),
        Connection::Refused => (message!(context "a connection": "refused"), None),
        Connection::Dropped(ms) => (message!(context "a connection": "dropped"), Some(ms)),
    };
    let name = message!("connection to {peer}", peer = Arg::Node(peer));
    let row = Row::pair(0, name, state).or(node_name(peer)).toned(Tone::Warn).changed();

    let silence = silent_ms.map(|ms| {
        let row = Row::pair(1, message!("nothing heard for"), time(SimDuration::from_millis(ms)));
        row.or(message!("silent"))
    });
    [row].into_iter().chain(silence).collect()
}

fn entry(scene: &NodeScene, peer: u16, state: Entry) -> Row {
    let name = node_name(peer);
    match state {
        Entry::Handshake => Row::pair(0, message!("handshake with"), name).or(message!("meets")),
        Entry::Unanswered => Row::pair(0, message!("no answer from"), name)
            .or(message!("no answer"))
            .toned(Tone::Bad),
        Entry::Added => {
            Row::pair(0, message!("new in its table"), name).or(message!("new")).toned(Tone::Good)
        }
        Entry::Banned => {
            let ban = scene.opinions.bans.iter().rfind(|(port, _)| *port == peer);
            known_nodes::ban(peer, ban.map(|&(_, left)| left).unwrap_or_default())
        }
    }
}
