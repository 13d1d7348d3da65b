//! The opinions layer: who suspects whom, the timer up to the node timeout, and elections.

use std::collections::BTreeSet;

use hashslot_core::base::Layer;
use hashslot_core::node::{Health, Opinion};
use hashslot_core::view::scene::{Candidacy, DETAILED_NODES_MAX, NodeScene, Vote};
use hashslot_core::view::{NodeOnStage, ProcessStatus, RoleOnStage, owner_in};

use super::{Sources, counted, duration};
use crate::components::stage::rows::{Row, Tone};

pub fn flag_name(opinion: Opinion) -> &'static str {
    match opinion {
        Opinion::Ok => "fine",
        Opinion::Handshake => "new",
        Opinion::Pfail => "PFAIL",
        Opinion::Fail => "FAIL",
        Opinion::Sdown => "SDOWN",
        Opinion::Odown => "ODOWN",
    }
}

fn tone(opinion: Opinion) -> Option<Tone> {
    match opinion {
        Opinion::Ok | Opinion::Handshake => None,
        Opinion::Pfail | Opinion::Sdown => Some(Tone::Warn),
        Opinion::Fail | Opinion::Odown => Some(Tone::Bad),
    }
}

/// The rows shown regardless of the active layers: how other nodes flag this one, and whether it
/// serves keys.
pub fn state(sources: &Sources, node: &NodeOnStage) -> Vec<Row> {
    // A level shows PFAIL and FAIL only if it asks for this layer.
    let has_flags = sources.offers.is_none() || sources.layers.has(Layer::Opinions);
    let mut rows = Vec::from_iter(verdict(sources, node).filter(|_| has_flags));
    if sources.truth_of(node) != Some(ProcessStatus::Running) {
        return rows;
    }
    let owner = node.slots.first().and_then(|it| owner_in(&sources.stage.ring, it.first));
    if let Some(owner) = owner.filter(|&owner| owner != node.port) {
        rows.push(Row::tag(1, Tone::Bad, format!("same slots as {owner}")).or("old master"));
    }
    if node.role == RoleOnStage::Sentinel {
        let is_master = |it: &&NodeOnStage| {
            it.opinions.iter().any(|it| it.by == node.port && it.role == RoleOnStage::Master)
        };
        let master = sources.stage.nodes.iter().find(is_master);
        rows.extend(
            master.map(|it| Row::pair(8, "watches the master", it.port.to_string()).or("master")),
        );
    }
    let is_hidden = sources.cover.is_some_and(|cover| cover.hides_health);
    if node.health == Health::Fail && !node.slots.is_empty() && !is_hidden {
        rows.push(Row::pair(7, "refuses keys: cluster is", "down").or("cluster").toned(Tone::Bad));
    }
    rows
}

fn verdict(sources: &Sources, node: &NodeOnStage) -> Option<Row> {
    // A node that flags most others is itself isolated; its flags appear only on its own card.
    let all = &sources.stage.nodes;
    let flags = |node: &NodeOnStage, by: u16| {
        node.opinions.iter().any(|it| it.by == by && tone(it.opinion).is_some())
    };
    let is_isolated = |by: u16| {
        all.len() <= DETAILED_NODES_MAX
            && 2 * all.iter().filter(|it| flags(it, by)).count() > all.len()
    };
    let counts = |by: u16| {
        sources.stage.seen_by.is_some() || node.truth != ProcessStatus::Running || !is_isolated(by)
    };
    let flagging = || node.opinions.iter().filter(|it| tone(it.opinion).is_some() && counts(it.by));
    let worst = flagging().max_by_key(|it| tone(it.opinion) == Some(Tone::Bad))?;
    let (name, tone) = (flag_name(worst.opinion), tone(worst.opinion)?);
    let sentinels = all.iter().filter(|it| it.role == RoleOnStage::Sentinel).map(|it| it.port);
    let voters: BTreeSet<u16> =
        sources.stage.ring.iter().filter_map(|arc| arc.owner).chain(sentinels).collect();
    let agree = flagging().filter(|it| voters.contains(&it.by)).count();
    let who = if sources.stage.ring.is_empty() { "Sentinels" } else { "masters" };
    let text = match (sources.stage.seen_by, agree) {
        (Some(viewer), _) => format!("{name}, says {viewer}"),
        // The current masters are not the ones that agreed on the FAIL.
        _ if tone == Tone::Bad && !voters.contains(&node.port) && who == "masters" => {
            format!("marked as {name}")
        }
        (None, 0) if tone == Tone::Warn => format!("suspected by {}", worst.by),
        (None, 1) if tone == Tone::Warn => format!("suspected by 1 of {} {who}", voters.len()),
        (None, 0 | 1) => format!("marked as {name}"),
        (None, _) => format!("{name}: {agree} of {} {who} agree", voters.len()),
    };
    Some(Row::tag(0, tone, text).or(name))
}

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let opinions = &scene.opinions;
    let mut rows = opinions.candidacy.map(candidacy).unwrap_or_default();
    // Of a replica, only the opinion of its own master has an effect.
    let (rank, master) = match node.role {
        RoleOnStage::Replica { of } => (11, of),
        RoleOnStage::Master | RoleOnStage::Sentinel => (6, None),
    };
    let matters =
        |port: u16| master.is_none_or(|master| master == port) && opinions.candidacy.is_none();
    let flagged = sources.stage.nodes.iter().filter(|it| matters(it.port)).filter_map(|other| {
        let opinion = other.opinions.iter().find(|it| it.by == node.port)?.opinion;
        Some((other.port, opinion, tone(opinion)?))
    });
    let flagged: Vec<_> = flagged.collect();
    match flagged[..] {
        [(_, opinion, tone), _, _, ..] => {
            let nodes = counted(flagged.len() as u64, "node");
            rows.push(
                Row::pair(rank, format!("sees {nodes} as"), flag_name(opinion))
                    .or(nodes)
                    .toned(tone),
            );
        }
        _ => rows.extend(flagged.iter().map(|&(port, opinion, tone)| {
            Row::pair(rank, format!("sees {port} as"), flag_name(opinion))
                .or(port.to_string())
                .toned(tone)
        })),
    }
    // The node timeout does not run for a peer without an address.
    let is_lost = |port: u16| {
        scene.wrong_addresses.iter().any(|wrong| wrong.peer == port && wrong.address.is_none())
    };
    if let Some((port, waited)) =
        opinions.awaits.filter(|&(port, _)| matters(port) && !is_lost(port))
        && !sources.stage.ring.is_empty()
    {
        let timeout = hashslot_core::base::SimDuration::from_millis(opinions.timeout_ms);
        let times = match sources.is_narrow {
            true => duration(waited),
            false => format!("{} of {}", duration(waited), duration(timeout)),
        };
        let gauge = Row::gauge(
            rank,
            format!("{port} is silent"),
            times,
            (waited.millis(), timeout.millis()),
        );
        rows.push(gauge.or(format!("{port}?")).toned(Tone::Warn));
    }
    rows.extend(opinions.vote.map(|vote| {
        match vote {
            Vote::Granted { epoch, to } => {
                Row::pair(3, format!("voted in epoch {epoch}"), format!("for {to}"))
                    .or("voted")
                    .toned(Tone::Good)
            }
            Vote::Refused { .. } if master.is_some() => {
                Row::pair(20, "replicas have no vote", "").or("no vote")
            }
            Vote::Refused { to } => {
                Row::pair(3, "refuses to vote", format!("for {to}")).or("no vote").toned(Tone::Bad)
            }
        }
    }));
    rows
}

fn candidacy(candidacy: Candidacy) -> Vec<Row> {
    let tally = |votes: u64, needed: u64| {
        let dots = (0..needed.min(7)).map(|it| if it < votes { "\u{25cf}" } else { "\u{25cb}" });
        Row::pair(
            1,
            format!("{votes} of {needed} votes needed"),
            dots.collect::<Vec<_>>().join(" "),
        )
        .or("votes")
        .toned(Tone::Good)
    };
    match candidacy {
        Candidacy::Waiting { rank, left } => {
            vec![
                Row::pair(1, format!("rank {rank}: asks for votes in"), duration(left))
                    .or("asks in")
                    .toned(Tone::Own),
            ]
        }
        Candidacy::Asking { epoch, votes, needed } => {
            let title =
                Row::tag(2, Tone::Own, format!("Candidate in epoch {epoch}")).or("Candidate");
            (needed == 0 || votes < needed)
                .then_some(title)
                .into_iter()
                .chain((needed > 0).then(|| tally(votes, needed)))
                .collect()
        }
        Candidacy::Won { epoch, votes, .. } => {
            vec![
                Row::tag(
                    1,
                    Tone::Good,
                    format!("Elected: {}, epoch {epoch}", counted(votes, "vote")),
                )
                .or("Elected"),
            ]
        }
        Candidacy::Expired { votes, needed } => {
            vec![
                Row::tag(1, Tone::Bad, format!("Not elected: {votes} of {needed} votes"))
                    .or("Not elected"),
            ]
        }
        Candidacy::DataTooOld => {
            vec![Row::tag(1, Tone::Bad, "No election: its copy is too old").or("copy too old")]
        }
    }
}
