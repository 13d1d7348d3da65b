//! The rows that every card of a level has: a failover in plain words, without flags or epochs.

use hashslot_base::{Layer, SimDuration};
use hashslot_message::{Arg, message, plural};
use hashslot_view::scene::{Candidacy, NodeScene, Vote};
use hashslot_view::shop::ShopState;
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Kind, Row, Tone, node_name, opinions, part_of, table, time, verbatim, witnesses};
use crate::draw::role_name;
use crate::failure::Detection;
use crate::{Sources, duration};

/// The least width of a card whose header names its role.
const ROLE_WIDTH_MIN: f64 = 90.0;
/// The default of `min-replicas-max-lag`.
const DEFAULT_LAG: SimDuration = SimDuration::from_secs(10);

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    let mut rows = Vec::new();
    let owns_slots = sources.stage.ring.iter().any(|arc| arc.owner == Some(node.port));
    let shows_witnesses = sources.level.is_some_and(|level| level.shows_witnesses);
    if sources.has_bare_cards() && shows_witnesses {
        return table::rows(sources, node, scene);
    } else if sources.is_plain() && shows_witnesses {
        rows.extend(witnesses::rows(sources, node, scene));
    } else if sources.is_plain() && owns_slots {
        rows.extend(
            Detection::of(sources.stage, sources.scene, node)
                .map(|found| detection(sources, found)),
        );
    }
    let is_over = sources.scene.shop.as_ref().is_some_and(|shop| shop.state == ShopState::Over);
    if sources.is_plain() && !is_over {
        // A second master has a row of its own.
        let is_shown =
            |it: &Candidacy| *it != Candidacy::Unasked || owns_slots || node.slots.is_empty();
        let shown = scene.opinions.candidacy.filter(is_shown);
        rows.extend(shown.into_iter().flat_map(|it| candidacy(sources, it)));
        if let Some(Vote::Granted { to, .. }) = scene.opinions.vote.filter(|_| owns_slots) {
            let row = Row::pair(3, message!("voted for"), node_name(to));
            rows.push(row.or(message!("voted")).toned(Tone::Good));
        }
    }
    if node.truth == ProcessStatus::Gone {
        return rows;
    }
    // A narrow header has no room for the number of slots, or even for the role.
    let is_idle = node.role == RoleOnStage::Master && node.slots.is_empty();
    if is_idle && sources.is_narrow() && !sources.stage.ring.is_empty() && !sources.hides_owners() {
        rows.push(Row::tag(5, Tone::Plain, message!("no slots")));
    } else if sources.layout.area(node.port).is_some_and(|card| card.width() < ROLE_WIDTH_MIN) {
        rows.push(Row::plain(20, role_name(node.role)));
    }
    // Cards on machines have no replication arrows.
    if let RoleOnStage::Replica { of: Some(master) } = node.role
        && sources.layout.has_zones
        && sources.is_narrow()
        && !shows_witnesses
    {
        rows.push(Row::plain(6, message!("of {master}", master = Arg::Node(master))));
    }
    rows.extend(
        write_limits(scene).filter(|_| node.role == RoleOnStage::Master).into_iter().flatten(),
    );
    rows.extend(scene.missing_key.as_ref().map(|key| {
        Row::new(Kind::Key("absent"), 2, verbatim(key), Some(verbatim("(nil)"))).toned(Tone::Bad)
    }));
    if sources.layers.has(Layer::Keys) && scene.keys.count == 0 && scene.keys.chips.is_empty() {
        rows.push(Row::plain(20, message!("no keys")));
    }
    if sources.has_bare_cards() {
        rows.push(Row::new(Kind::Key("covered"), 20, message!("keys"), Some(verbatim("?"))));
    }
    rows
}

/// The two settings that make writes depend on replicas, if either differs from its default.
fn write_limits(scene: &NodeScene) -> Option<[Row; 2]> {
    let row = |name: &str, value| {
        Row::pair(8, verbatim(format!("min-replicas-{name}")), value).or(verbatim(name))
    };
    (scene.replicas_min > 0 || scene.lag_max != DEFAULT_LAG).then(|| {
        [row("to-write", verbatim(scene.replicas_min)), row("max-lag", time(scene.lag_max))]
    })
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
            Row::tag(0, if is_failed { Tone::Bad } else { Tone::Warn }, long).or(plural!(
                agree,
                "{count} says: failed",
                "{count} say: failed"
            ))
        }
    }
}

fn candidacy(sources: &Sources, candidacy: Candidacy) -> Vec<Row> {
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
        _ => return opinions::candidacy(sources, candidacy),
    }]
}
