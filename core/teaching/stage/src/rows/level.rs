//! The rows that every card of a task has, in plain words. Bubbles say what its node believes.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, message, plural};
use hashslot_node::Design;
use hashslot_view::scene::things::{CardPart, Election};
use hashslot_view::scene::{Candidacy, NodeScene};
use hashslot_view::{Layer, NodeOnStage, ProcessStatus, RoleOnStage};

use super::{Kind, Row, Tone, ring, table, time, verbatim};
use crate::Sources;
use crate::draw::role_name;

/// The least width of a card whose header names its role.
const ROLE_WIDTH_MIN: f64 = 90.0;
/// The default of `min-replicas-max-lag`.
const DEFAULT_LAG: SimDuration = SimDuration::from_secs(10);
/// The wait that fills the bar of a countdown: the longest one of rank 1.
const COUNTDOWN_SCALE: SimDuration = SimDuration::from_secs(2);

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    if sources.has_tables() && !sources.layout.is_ring {
        return table::rows(sources, node, scene);
    }

    let election = sources.scene.things.election_of(node.port).filter(|_| sources.is_plain());
    let mut rows = Vec::from_iter(election.map(|it| votes(sources, it)));
    rows.extend(countdown(sources, node, scene).into_iter().flatten());
    if sources.layout.is_ring {
        return [rows, ring::rows(sources, node, scene)].concat();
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
        && !sources.layout.has_tiles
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

/// The tokens that a candidate has received.
fn votes(sources: &Sources, &Election { epoch, needed, ref tokens, .. }: &Election) -> Row {
    let votes = (tokens.iter().filter(|token| token.has_arrived).count() as u64).min(needed);
    let long = plural!(needed, "{votes} of {count} vote", "{votes} of {count} votes", votes);

    // A number on a coin would read as a number of votes, and a ring has the epoch on its arrows.
    let is_chapter = sources.level.is_some_and(|level| level.shows_witnesses);
    let epoch = sources.shown_epoch(epoch).filter(|_| is_chapter && !sources.layout.is_ring);
    let name = match epoch {
        Some(epoch) => message!("epoch {epoch}: {votes}", epoch, votes = long.clone()),
        None => long.clone(),
    };
    let short = if epoch.is_some() { long } else { message!("needs {needed}", needed) };

    let kind = Kind::Votes { arrived: votes as u32, needed: needed as u32, epoch: None };
    Row::new(kind, 1, name, None).or(short).named(CardPart::Votes)
}

/// The wait of a replica that has a rival, and the offset that has decided its rank.
fn countdown(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Option<Vec<Row>> {
    let Candidacy::Waiting { rank, left } = scene.opinions.candidacy? else { return None };
    let is_rival = |other: &NodeOnStage| other.port != node.port && other.role == node.role;
    if !sources.is_plain() || sources.cover.is_some() || !sources.stage.nodes.iter().any(is_rival) {
        return None;
    }

    // All bars have one scale, so that the shorter one ends first.
    let gauge = |name| {
        let row = Row::gauge(0, name, time(left), (left.millis(), COUNTDOWN_SCALE.millis()));
        row.toned(Tone::Own).named(CardPart::Countdown)
    };
    if sources.scene.designs.has(Design::NoRank) || sources.layout.is_ring {
        return Some(vec![gauge(message!("asks for votes in")).or(message!("asks in"))]);
    }

    let wait = gauge(message!("rank {rank}: asks in", rank)).or(message!("rank {rank}", rank));
    Some(vec![Row::pair(3, message!("offset"), verbatim(node.offset)), wait])
}
