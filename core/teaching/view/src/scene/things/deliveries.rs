//! The bus messages that have changed what their receivers know.
//!
//! A message takes less than a millisecond, so the picture keeps its way for as long as it explains
//! the state of its receiver.

use hashslot_base::SimDuration;
use hashslot_node::{Fact, Opinion};
use hashslot_sim::event::EventKind;
use serde::{Deserialize, Serialize};

use super::Election;
use crate::ProcessStatus;
use crate::scene::{Context, Journal, NodeScene};

/// How long the way of a new name stays in the picture.
pub(super) const GOSSIP_SHOWN: SimDuration = SimDuration::from_secs(60);
/// The most indexed events that a frame searches for gossip.
const EVENTS_MAX: usize = 64;

/// What one node has told another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The sender.
    pub from: u16,
    /// The receiver.
    pub to: u16,
    /// What it has said.
    pub content: Content,
}

/// The content of a [`Delivery`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Content {
    /// The sender itself, in the handshake of a CLUSTER MEET.
    Introduction,
    /// A CLUSTER MEET, after which the receiver is still not in the sender's table.
    Unanswered,
    /// Gossip, which has added the node `about` to the receiver's table.
    News { about: u16 },
    /// Pings, whose gossip the receiver ignores because the sender is not in its table.
    Ignored,
    /// A failure report on the node `about`.
    Suspicion { about: u16 },
    /// A vote in `epoch`.
    Vote { epoch: u64 },
}

/// A new entry in the table of `node`.
pub(super) struct Learning {
    pub node: u16,
    pub peer: u16,
    /// The sender of the gossip; `None` for a handshake.
    pub source: Option<u16>,
}

/// The entries that nodes have added within `span`, newest first.
pub(super) fn learnings(context: &Context, journal: &Journal, span: SimDuration) -> Vec<Learning> {
    let (world, history) = (context.world, &context.history);
    let past = &journal.news[..journal.news.partition_point(|&at| at < history.until)];
    let events = past.iter().rev().take(EVENTS_MAX).filter_map(|&at| history.trace.get(at));
    let recent = events.take_while(|it| it.at > world.origin() && world.now().since(it.at) < span);

    let learnings = recent.filter_map(|event| {
        let EventKind::Fact(fact) = &event.kind else { return None };
        let Fact::PeerLearned { peer, from } = **fact else { return None };
        let source = from.and_then(|from| context.ports.get(from));
        Some(Learning {
            node: context.port_of(event.id.owner)?,
            peer: context.ports.get(peer)?,
            source,
        })
    });
    learnings.collect()
}

/// At most one delivery of a kind for each pair of nodes.
pub(super) fn of(
    context: &Context,
    journal: &Journal,
    nodes: &[NodeScene],
    elections: &[Election],
) -> Vec<Delivery> {
    let all = [votes(elections), suspicions(context, nodes), news(context, journal)].concat();
    let mut kept: Vec<Delivery> = Vec::new();
    for new in all.into_iter().chain(ignored(context, nodes)).chain(unanswered(context, nodes)) {
        let is_like = |old: &Delivery| {
            std::mem::discriminant(&old.content) == std::mem::discriminant(&new.content)
                && [(old.from, old.to), (old.to, old.from)].contains(&(new.from, new.to))
        };
        if !kept.iter().any(is_like) {
            kept.push(new);
        }
    }
    kept
}

fn votes(elections: &[Election]) -> Vec<Delivery> {
    let mut votes = Vec::new();
    for &Election { candidate: to, epoch, ref tokens, .. } in elections {
        let content = Content::Vote { epoch };
        votes.extend(tokens.iter().map(|token| Delivery { from: token.voter, to, content }));
    }
    votes
}

/// The reports by which masters have come to agree on a peer.
fn suspicions(context: &Context, nodes: &[NodeScene]) -> Vec<Delivery> {
    let mut reports = Vec::new();
    for node in nodes.iter().filter(|node| is_running(context, node.port)) {
        for doubt in node.suspicions.iter().filter(|it| it.is_voter && it.flag != Opinion::Ok) {
            let (to, content) = (node.port, Content::Suspicion { about: doubt.peer });
            reports.extend(doubt.reporters.iter().map(|&from| Delivery { from, to, content }));
        }
    }
    reports
}

fn news(context: &Context, journal: &Journal) -> Vec<Delivery> {
    // A new node learns of all the old ones, which is no news to the cluster.
    let rank = |port: u16| context.stage.nodes.iter().position(|node| node.port == port);
    let is_news = |it: &Learning| rank(it.peer) > rank(it.node);

    let delivery = |Learning { node: to, peer, source }| match source {
        Some(from) => Delivery { from, to, content: Content::News { about: peer } },
        None => Delivery { from: peer, to, content: Content::Introduction },
    };
    learnings(context, journal, GOSSIP_SHOWN).into_iter().filter(is_news).map(delivery).collect()
}

fn ignored(context: &Context, nodes: &[NodeScene]) -> Vec<Delivery> {
    let running = || nodes.iter().filter(|node| is_running(context, node.port));
    let knows = |one: &NodeScene, other: &NodeScene| one.opinions.knows.contains(&other.port);

    let pairs = running().flat_map(|from| running().map(move |to| (from, to)));
    let one_sided = pairs.filter(|(from, to)| knows(from, to) && !knows(to, from));
    let content = Content::Ignored;
    one_sided.map(|(from, to)| Delivery { from: from.port, to: to.port, content }).collect()
}

/// The introductions that cannot succeed, because the receiver's bus port is closed.
fn unanswered(context: &Context, nodes: &[NodeScene]) -> Vec<Delivery> {
    let node = |port: u16| nodes.iter().find(|node| node.port == port);
    let meets = context.history.calls.iter().filter(|call| call.is(&["cluster", "meet"]));

    let deliveries = meets.filter_map(|call| {
        let to = node(str::from_utf8(call.args.get(3)?).ok()?.parse().ok()?)?;
        let is_in_vain =
            to.access.is_bus_closed && !node(call.node)?.opinions.knows.contains(&to.port);
        is_in_vain.then_some(Delivery {
            from: call.node,
            to: to.port,
            content: Content::Unanswered,
        })
    });
    deliveries.collect()
}

fn is_running(context: &Context, port: u16) -> bool {
    context.stage.nodes.iter().any(|it| it.port == port && it.truth == ProcessStatus::Running)
}
