//! The lines between nodes: replication links, faults of the network, and partitions.

use std::collections::BTreeSet;

use hashslot_lesson::format::LookTarget;
use hashslot_message::{Arg, Message, message, plural};
use hashslot_view::{Fault, NodeOnStage, ProcessStatus, RoleOnStage, Stage};

use super::client_card::Client;
use super::shapes::{decorative, group, path, pill, rect, text};
use crate::geometry::{Point, Rect, Route};
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::rows::{LinkState, Tone};
use crate::{Density, Font, Layout, Markup, Sources, hue_class};

/// The maximum number of network faults drawn. Others appear only in the text alternative.
const FAULTS_MAX: usize = 6;

/// Draws an arrow from each master to its replicas, with the state of the link. Returns the arrows
/// and the labels separately.
pub fn replication(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Markup, Markup) {
    let link = |node: &NodeOnStage| {
        let RoleOnStage::Replica { of: Some(master) } = node.role else { return None };
        let (from, to) = (*layout.spots.get(&master)?, *layout.spots.get(&node.port)?);
        let route = routes::replication(layout, from, to);
        let state = LinkState::of(sources, node);
        let tone = state.as_ref().map_or(Tone::Plain, |state| state.tone);
        // A solid arrow would say that a covered link is in sync.
        let is_unknown = sources.observed_node(node.port).is_some_and(|node| node.link.is_none())
            || tone == Tone::Plain && LinkState::is_covered(sources, node);
        let size = layout.metrics.font - 0.5;
        let mut place = |label: &Message, must_be_clear: bool| {
            let label = sources.render(label);
            let width = sources.measure.width(Font::Sans, &label, size);
            let y = to.area.top - size - 2.0;
            let places = match to.row == from.row + 1 {
                true => [1.0, -1.0].map(|side| to.area.x_at(0.5) + side * (9.0 + width / 2.0)),
                false => [to.area.left + 4.0 + width / 2.0, to.area.right - 4.0 - width / 2.0],
            };
            let (places, extent) = (places.map(|x| Point::new(x, y)), (width, size + 3.0));
            let area = match must_be_clear {
                true => labels.place_clear(extent, places, None),
                false => labels.place(extent, places),
            };
            Some(text(&label, Font::Sans, size, area?.centre(), "middle"))
        };
        // Use the long label if no arrow crosses it, else the short one. If both are crossed, label
        // only a link in an abnormal state.
        let label = state.filter(|_| sources.has_link_labels()).and_then(|state| {
            let clear = place(&state.label, true).or_else(|| place(&state.short, true));
            clear.or_else(|| (tone != Tone::Plain).then(|| place(&state.short, false)).flatten())
        });
        labels.avoid(&route);
        let unknown = if is_unknown { "unknown" } else { "" };
        let link = || group(&["follows", hue_class(to.hue), tone.class(), unknown]);
        let arrow =
            link().child(path(&["line"], route.path())).child(path(&["tip"], route.head(8.0)));
        Some((arrow, label.map(|label| link().child(label))))
    };
    // Omit replication arrows when nodes are grouped by zone, where they would cross other cards.
    let has_arrows = layout.density == Density::Cards && !layout.has_zones;
    let nodes = sources.stage.nodes.iter().filter(|_| has_arrows);
    let (arrows, states): (Vec<_>, Vec<_>) = nodes.filter_map(link).unzip();
    (decorative(arrows), decorative(states.into_iter().flatten()))
}

/// In a level without a shop, draws a lane from each client to the master that it is connected to.
pub fn connections(sources: &Sources, layout: &Layout, clients: &[Client]) -> Markup {
    let is_shown = sources.level.is_some()
        && layout.shop.is_none()
        && layout.network.is_none()
        && !sources.hides_owners();
    let lane = |client: &Client| {
        let card = sources.scene.clients.iter().find(|card| card.name == client.id)?;
        let node = sources.node(card.node?).filter(|node| node.truth != ProcessStatus::Gone)?;
        let spot = layout.spots.get(&node.port).filter(|spot| spot.row == 0)?;
        let route = Route::from(Point::new(client.area.x_at(0.5), client.area.bottom))
            .descend(Point::new(spot.area.x_at(0.5), layout.bar.top));
        Some(path(&["road", "connection", hue_class(spot.hue)], route.path()))
    };
    let idle = clients.iter().filter(|client| client.cut_from.is_empty());
    decorative(idle.filter(|_| is_shown && sources.messages.is_empty()).filter_map(lane))
}

/// Draws the network faults and the links that the lesson highlights. Returns the lines and the
/// labels separately.
pub fn faults(
    sources: &Sources,
    layout: &Layout,
    clients: &[Client],
    labels: &mut Labels,
) -> (Markup, Markup) {
    let stage = sources.stage;
    let (mut lines, mut pills) = (Vec::new(), Vec::new());
    let sides = if stage.seen_by.is_none() { partition(stage) } else { Vec::new() };
    // The largest side of a partition gets no outline, since it is all the remaining nodes.
    for side in sides.iter().rev().skip(1) {
        let outlines = outlines(layout, side);
        let label = match layout.is_narrow() || sources.level.is_some() {
            true => message!("cut off"),
            false => plural!(
                stage.nodes.len(),
                "network split: {part} of {count} node",
                "network split: {part} of {count} nodes",
                part = side.len()
            ),
        };
        pills.extend(outlines.first().and_then(|area| {
            let edge = |part| Point::new(area.x_at(part), area.bottom + labels.font - 3.0);
            let route = Route::from(edge(0.1)).descend(edge(0.9));
            labels.pill(&sources.render(&label), &route)
        }));
        lines.extend(outlines.into_iter().map(|area| rect("split", area, 14.0)));
        lines.extend(clients.iter().filter_map(|client| enclosed(layout, client, side)));
    }
    let highlighted = sources.highlights.iter().filter_map(|target| match target {
        LookTarget::Link(one, other) => Some((one.number(), other.number(), None)),
        _ => None,
    });
    let faults = single_faults(sources, &sides).map(|(from, to, label)| (from, to, Some(label)));
    for (from, to, label) in faults.chain(highlighted) {
        let Some((&from, &to)) = layout.spots.get(&from).zip(layout.spots.get(&to)) else {
            continue;
        };
        let route = routes::between(layout, from, to);
        lines.push(path(&[if label.is_some() { "cut" } else { "pointed" }], route.path()).into());
        pills.extend(label.and_then(|label| labels.pill(&sources.render(&label), &route)));
    }
    let faults = || group(&["faults", "tone-bad"]).decorative();
    (faults().children(lines).into(), faults().children(pills.iter().map(pill)).into())
}

/// Extends the outline of a partition's `side` to a client that reaches only that side.
fn enclosed(layout: &Layout, client: &Client, side: &[u16]) -> Option<Markup> {
    let is_inside =
        layout.spots.keys().all(|port| side.contains(port) != client.cut_from.contains(port));
    let spots = side.iter().filter(|_| is_inside).filter_map(|port| layout.spots.get(port));
    let nearest = *spots.min_by_key(|spot| spot.row)?;
    let route = routes::to_node(layout, client.area, nearest, false);
    let outline =
        rect("split", client.area.grown(if layout.is_narrow() { 3.0 } else { 6.0 }), 14.0);
    Some(Markup::List(vec![
        path(&["corridor", hue_class(nearest.hue)], route.path()).into(),
        outline,
    ]))
}

/// Returns the endpoints and label of each network fault that needs its own line: one not already
/// drawn as a partition (`sides`) or on a replication link. A two-way fault is listed once.
fn single_faults(
    sources: &Sources,
    sides: &[Vec<u16>],
) -> impl Iterator<Item = (u16, u16, Message)> {
    let stage = sources.stage;
    let side = |port: u16| sides.iter().position(|side| side.contains(&port));
    let follows = move |one, other| {
        sources.node(one).is_some_and(|node| node.role == RoleOnStage::Replica { of: Some(other) })
    };
    let labelled = move |fault: &Fault| {
        let Fault { from, to, is_cut, .. } = *fault;
        let back = stage.faults.iter().find(|back| (back.from, back.to) == (to, from));
        let is_mutual = back.is_some_and(|back| effect(back) == effect(fault));
        let is_on_link = is_cut && (follows(to, from) || is_mutual && follows(from, to));
        (!is_on_link && (!is_mutual || from < to))
            .then(|| (from, to, fault_label(fault, is_mutual)))
    };
    let is_drawn =
        move |fault: &&Fault| stage.seen_by.is_none() && side(fault.from) == side(fault.to);
    stage.faults.iter().filter(is_drawn).filter_map(labelled).take(FAULTS_MAX)
}

/// The latency in ms and the dropped message types of a path; `None` if it is cut.
fn effect(fault: &Fault) -> Option<(Option<u64>, &[String])> {
    (!fault.is_cut).then(|| (fault.latency.map(|latency| latency.millis()), &fault.drops[..]))
}

fn fault_label(fault: &Fault, is_mutual: bool) -> Message {
    let (from, to) = (Arg::Node(fault.from), Arg::Node(fault.to));
    let path = match is_mutual {
        true => message!("{from}\u{2194}{to}", from, to),
        false => message!("{from}\u{2192}{to}", from, to),
    };
    let kinds = fault.drops.join(", ").to_ascii_uppercase();
    match effect(fault) {
        None => message!("cut {path}", path),
        Some((None, [])) => path,
        Some((Some(millis), [])) => message!("{millis} ms {path}", millis, path),
        Some((None, _)) => message!("no {kinds} {path}", kinds, path),
        Some((Some(millis), _)) => message!("{millis} ms, no {kinds} {path}", millis, kinds, path),
    }
}

/// One outline around a group, or one around each of its nodes if other nodes lie between them.
fn outlines(layout: &Layout, group: &[u16]) -> Vec<Rect> {
    let margin = (layout.gutter / 2.0 - 1.0).clamp(1.0, 7.0);
    let areas: Vec<Rect> =
        group.iter().filter_map(|&port| Some(layout.area(port)?.grown(margin))).collect();
    let Some(whole) = areas.iter().copied().reduce(Rect::union) else { return areas };
    let mut others = layout.spots.iter().filter(|(port, _)| !group.contains(port));
    if others.any(|(_, spot)| spot.area.overlaps(whole)) { areas } else { vec![whole] }
}

/// Returns the ports on each side of a network partition, smallest side first. Empty if the cut
/// paths do not split the nodes into separate groups.
fn partition(stage: &Stage) -> Vec<Vec<u16>> {
    let cuts: BTreeSet<(u16, u16)> = stage
        .faults
        .iter()
        .filter(|fault| fault.is_cut)
        .map(|fault| (fault.from, fault.to))
        .collect();
    let is_cut = |one, other| cuts.contains(&(one, other)) && cuts.contains(&(other, one));
    let mut groups: Vec<Vec<u16>> = Vec::new();
    for node in stage.nodes.iter().filter(|_| !cuts.is_empty()) {
        match groups.iter_mut().find(|group| group.iter().any(|&member| !is_cut(member, node.port)))
        {
            Some(group) => group.push(node.port),
            None => groups.push(vec![node.port]),
        }
    }
    let is_isolated = |group: &Vec<u16>| {
        let mut others = groups.iter().filter(|other| *other != group).flatten();
        others.all(|&other| group.iter().all(|&one| is_cut(one, other)))
    };
    if groups.len() < 2 || !groups.iter().all(is_isolated) {
        return Vec::new();
    }

    // Of two equal sides, the one with fewer owners of slots is the one that is cut off.
    let owns = |port: &&u16| stage.ring.iter().any(|arc| arc.owner == Some(**port));
    groups.sort_by_key(|group| (group.len(), group.iter().filter(owns).count()));
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Run;

    #[test]
    fn only_cuts_that_isolate_a_group_are_a_partition() {
        let sides = |line| partition(&Run::of(3, 1, &[line]).stage);
        assert_eq!(sides("$ partition 7000 7003 | 7001 7002 7004 7005")[0], [7000, 7003]);
        assert!(sides("$ cut 7000 <-> 7001").is_empty());
    }
}
