//! Draws the pings that get no PONG, as dashed arrows that end before their target.

use hashslot_message::message;
use hashslot_node::Opinion;
use hashslot_view::Layer;
use hashslot_view::scene::{Change, NodeScene, Suspicion};

use super::shapes::{decorative, group, path, text};
use crate::geometry::Route;
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::markup::{Attribute, Markup};
use crate::{Density, Font, Layout, Sources};

/// The number of arrows from which only those that the caption speaks of are added.
const ARROWS_MAX: usize = 5;

/// An unanswered ping, with the path of its arrow.
pub struct Silence {
    ends: (u16, u16),
    pub route: Route,
}

/// The unanswered pings of the nodes that act, and of the masters, whose suspicion counts.
pub fn routed(sources: &Sources, layout: &Layout) -> Vec<Silence> {
    if layout.density != Density::Cards || layout.is_ring {
        return Vec::new();
    }
    let is_topic = sources.layers.has(Layer::Opinions) || layout.phases.is_some();
    let nodes = || sources.scene.nodes.iter();
    let acting = nodes().filter_map(|node| Some((node.port, named_peer(sources, node)?)));
    let masters =
        nodes().filter(|_| is_topic).filter_map(|node| Some((node.port, only_peer(node)?)));

    let mut silences: Vec<Silence> = Vec::new();
    let most = acting.clone().count().max(ARROWS_MAX);
    for ends in acting.chain(masters) {
        let Some((&from, &to)) = layout.spots.get(&ends.0).zip(layout.spots.get(&ends.1)) else {
            continue;
        };
        if silences.len() < most && silences.iter().all(|known| known.ends != ends) {
            // Two nodes can wait for each other, so each direction has its own height.
            let height = if ends.0 < ends.1 { 0.4 } else { 0.6 };
            let straight = routes::across(layout, from, to, height);
            let route = straight.unwrap_or_else(|| routes::between(layout, from, to));
            silences.push(Silence { ends, route });
        }
    }
    silences
}

/// The peer whose silence the caption speaks of, at a node that acts.
fn named_peer(sources: &Sources, node: &NodeScene) -> Option<u16> {
    sources.changes_at(node.port).find_map(|change| match *change {
        Change::Timer { peer } => Some(peer),
        Change::Flag { peer, .. } => {
            let mut all = node.suspicions.iter();
            all.any(|one| one.peer == peer && one.flag == Opinion::Pfail).then_some(peer)
        }
        _ => None,
    })
}

/// The peer that a master misses. One that misses several is itself cut off, and gets no arrows.
fn only_peer(node: &NodeScene) -> Option<u16> {
    let is_missed = |one: &&Suspicion| one.is_waiting() || one.flag == Opinion::Pfail;
    let mut missed = node.suspicions.iter().filter(is_missed);
    missed.next().filter(|one| one.is_voter && missed.next().is_none()).map(|one| one.peer)
}

/// Returns the arrows and their labels separately.
pub fn draw(sources: &Sources, silences: &[Silence], labels: &mut Labels) -> (Markup, Markup) {
    let words = if sources.is_plain() { message!("no answer") } else { message!("no PONG") };
    let (words, size) = (sources.render(&words), labels.font - 0.5);
    let extent = (sources.measure.width(Font::Sans, &words, size), size + 2.0);
    let header = sources.layout.metrics.header;

    let arrow = |Silence { ends, route }: &Silence| {
        group(&["silence", "tone-plain"])
            .with(Attribute::DataFrom, ends.0.to_string())
            .with(Attribute::DataTo, ends.1.to_string())
            .child(path(&["under-way"], route.path()))
            .child(path(&["tip"], route.head(7.0)))
    };
    let label = |Silence { route, .. }: &Silence| {
        let aside = extent.0 / 2.0 + 5.0;
        let shifts = [(0.0, -size), (0.0, -header * 0.6 - size * 0.7), (-aside, 0.0), (aside, 0.0)];
        let places = [0.5, 0.35, 0.65]
            .into_iter()
            .flat_map(|part| shifts.map(|(x, y)| route.at(part).plus(x, y)));
        let area = labels.place_clear(extent, places, Some(route))?;
        Some(group(&["silence"]).child(text(&words, Font::Sans, size, area.centre(), "middle")))
    };
    (decorative(silences.iter().map(arrow)), decorative(silences.iter().filter_map(label)))
}
