//! The rows that every card of a level has: a failover in plain words, without flags or epochs.

use hashslot_base::Layer;
use hashslot_message::{message, plural};
use hashslot_view::scene::{Candidacy, NodeScene, Vote};
use hashslot_view::shop::ShopState;
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Kind, Row, Tone, node_name, opinions, part_of, time, verbatim};
use crate::failure::Detection;
use crate::{Sources, duration};

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let mut rows = Vec::new();
    let owns_slots = sources.stage.ring.iter().any(|arc| arc.owner == Some(node.port));
    if !sources.layers.has(Layer::Opinions) && owns_slots {
        rows.extend(Detection::of(sources, node).map(|found| detection(sources, found)));
    }
    let is_over = sources.scene.shop.as_ref().is_some_and(|shop| shop.state == ShopState::Over);
    if !sources.layers.has(Layer::Opinions) && !is_over {
        rows.extend(scene.opinions.candidacy.into_iter().flat_map(candidacy));
        if let Some(Vote::Granted { to, .. }) = scene.opinions.vote.filter(|_| owns_slots) {
            let row = Row::pair(3, message!("voted for"), node_name(to));
            rows.push(row.or(message!("voted")).toned(Tone::Good));
        }
    }
    if node.truth == ProcessStatus::Gone {
        return rows;
    }
    // A narrow header has no room for the number of slots.
    let is_idle = node.role == RoleOnStage::Master && node.slots.is_empty();
    if is_idle && sources.is_narrow() && !sources.stage.ring.is_empty() && !sources.hides_owners() {
        rows.push(Row::plain(5, message!("no slots")));
    }
    if scene.replicas_min > 0 {
        let count = scene.replicas_min;
        let rank = if node.role == RoleOnStage::Master { 8 } else { 18 };
        let long = plural!(count, "writes need {count} replica", "writes need {count} replicas");
        let short = plural!(count, "needs {count} replica", "needs {count} replicas");
        rows.push(Row::plain(rank, long).or(short));
        rows.push(Row::pair(rank, verbatim("max-lag"), time(scene.lag_max)));
    }
    rows.extend(scene.missing_key.as_ref().map(|key| {
        Row::new(Kind::Key("absent"), 2, verbatim(key), Some(verbatim("(nil)"))).toned(Tone::Bad)
    }));
    if sources.layers.has(Layer::Keys) && scene.keys.count == 0 && scene.keys.chips.is_empty() {
        rows.push(Row::plain(20, message!("no keys")));
    }
    if sources.layers.iter().all(|layer| matches!(layer, Layer::Clients | Layer::Messages)) {
        rows.push(Row::new(Kind::Key("covered"), 20, message!("keys"), Some(verbatim("?"))));
    }
    rows
}

fn detection(sources: &Sources, detection: Detection) -> Row {
    match detection {
        Detection::Silent { waited, timeout } => {
            let times = match sources.is_narrow() {
                true => time(waited),
                false => part_of(duration(waited), duration(timeout)),
            };
            let parts = (waited.millis(), timeout.millis());
            Row::gauge(0, message!("silent for"), times, parts)
                .or(message!("silent"))
                .toned(Tone::Warn)
        }
        // The reports of masters without slots count too, so the owners alone may be no majority.
        Detection::Flagged { agree, masters, is_failed: true } if agree <= masters / 2 => {
            Row::tag(0, Tone::Bad, message!("marked as failed"))
                .or(message!(context "a node": "failed"))
        }
        Detection::Flagged { agree, masters, is_failed } => {
            let long = plural!(
                agree,
                "{count} of {masters} masters says: failed",
                "{count} of {masters} masters say: failed",
                masters
            );
            Row::tag(0, if is_failed { Tone::Bad } else { Tone::Warn }, long).or(message!(
                "failed: {agree} of {masters}",
                agree,
                masters
            ))
        }
    }
}

fn candidacy(candidacy: Candidacy) -> Vec<Row> {
    vec![match candidacy {
        Candidacy::Waiting { left, .. } => {
            let row = Row::pair(1, message!("asks for votes in"), time(left));
            row.or(message!("vote in")).toned(Tone::Own)
        }
        Candidacy::Asking { votes, needed: needed @ 1.., .. }
        | Candidacy::Won { votes, needed, .. } => {
            let votes = votes.min(needed);
            let long =
                plural!(needed, "{votes} of {count} vote", "{votes} of {count} votes", votes);
            Row::new(Kind::Votes(votes as u32, needed as u32), 1, long, None)
                .or(message!("votes"))
                .toned(Tone::Good)
        }
        _ => return opinions::candidacy(candidacy),
    }]
}
