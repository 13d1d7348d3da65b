//! The lines between nodes: replication links, faults of the network, and partitions.

use std::collections::BTreeSet;

use hashslot_core::lesson::LookTarget;
use hashslot_core::view::{Fault, NodeOnStage, RoleOnStage, Stage};
use yew::prelude::*;

use super::columns::hue_class;
use super::geometry::{Point, Rect, Route};
use super::labels::{Labels, rect, text};
use super::layers::{Sources, link_state};
use super::layout::{Density, Layout};
use super::routes;
use super::rows::Tone;
use super::text::Font;

/// Further faults are only in the description of the stage.
const FAULTS_MAX: usize = 6;

/// Draws an arrow from each master to its replicas, with the state of the link. Returns the arrows
/// and the labels separately.
pub fn replication(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Html, Html) {
    let link = |node: &NodeOnStage| {
        let RoleOnStage::Replica { of: Some(master) } = node.role else { return None };
        let (from, to) = (*layout.spots.get(&master)?, *layout.spots.get(&node.port)?);
        let route = routes::replication(layout, from, to);
        let (state, tone) = link_state(sources, node).unwrap_or((String::new(), Tone::Plain));
        let size = layout.metrics.font - 0.5;
        let mut place = |words: &str, must_be_clear: bool| {
            let (width, y) = (Font::Sans.width(words, size), to.area.top - size - 2.0);
            let places = match to.row == from.row + 1 {
                true => [1.0, -1.0].map(|side| to.area.x_at(0.5) + side * (9.0 + width / 2.0)),
                false => [to.area.left + 4.0 + width / 2.0, to.area.right - 4.0 - width / 2.0],
            };
            let (places, extent) = (places.map(|x| Point::new(x, y)), (width, size + 3.0));
            let area = match must_be_clear {
                true => labels.place_clear(extent, places, None),
                false => labels.place(extent, places),
            };
            Some(text(words, Font::Sans, size, area?.centre(), "middle"))
        };
        // `cut, 3 writes behind` becomes `cut` to make way for a message, and `in sync` disappears.
        let short = state.split(',').next().unwrap_or_default();
        let label = (!layout.is_narrow() && !state.is_empty()).then(|| {
            let clear = place(&state, true).or_else(|| place(short, true));
            clear.or_else(|| (tone != Tone::Plain).then(|| place(short, false)).flatten())
        });
        labels.avoid(&route);
        let class = classes!("follows", hue_class(to.hue), tone.class());
        let label = label.flatten().map(|label| html! { <g class={class.clone()}>{ label }</g> });
        let arrow = html! {
            <g {class}>
                <path class="line" d={route.path()} />
                <path class="tip" d={route.head(8.0)} />
            </g>
        };
        Some((arrow, label))
    };
    // Between zones the arrows would cross other cards; each replica names its master.
    let has_arrows = layout.density == Density::Cards && !layout.has_zones;
    let nodes = sources.stage.nodes.iter().filter(|_| has_arrows);
    let (arrows, words): (Vec<Html>, Vec<Option<Html>>) = nodes.filter_map(link).unzip();
    (
        html! { <g aria-hidden="true">{ for arrows }</g> },
        html! { <g aria-hidden="true">{ for words.into_iter().flatten() }</g> },
    )
}

/// Draws the network faults and the links that the lesson highlights. Returns the lines and the
/// labels separately.
pub fn faults(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Html, Html) {
    let stage = sources.stage;
    let (mut lines, mut pills) = (Vec::new(), Vec::new());
    let groups = if stage.seen_by.is_none() { partition(stage) } else { Vec::new() };
    // The largest side needs no outline: it is the rest of the stage.
    for group in groups.iter().rev().skip(1) {
        let outlines = outlines(layout, group);
        let words = format!("network split: {} of {} nodes", group.len(), stage.nodes.len());
        let pill = outlines.first().and_then(|area| {
            let edge = |part| Point::new(area.x_at(part), area.bottom + labels.font - 3.0);
            let route = Route::from(edge(0.1)).descend(edge(0.9));
            labels.pill(if layout.is_narrow() { "cut off" } else { &words }, &route)
        });
        pills.extend(pill.map(|pill| pill.draw()));
        lines.extend(outlines.into_iter().map(|area| rect("split", area, 14.0)));
    }
    let side = |port: u16| groups.iter().position(|group| group.contains(&port));
    let is_drawn = |it: &&Fault| stage.seen_by.is_none() && side(it.from) == side(it.to);
    let mut drawn: Vec<(u16, u16, Option<String>)> = Vec::new();
    for fault in stage.faults.iter().filter(is_drawn) {
        let back = stage.faults.iter().find(|it| (it.from, it.to) == (fault.to, fault.from));
        let is_mutual = back.is_some_and(|back| fault_label(back) == fault_label(fault));
        let follows = |one, other| {
            sources.node(one).is_some_and(|it| it.role == RoleOnStage::Replica { of: Some(other) })
        };
        // A replication link's own label already shows the cut.
        let is_labelled = fault.is_cut
            && (follows(fault.to, fault.from) || is_mutual && follows(fault.from, fault.to));
        if !is_labelled && (!is_mutual || fault.from < fault.to) && drawn.len() < FAULTS_MAX {
            let way = if is_mutual { "\u{2194}" } else { "\u{2192}" };
            drawn.push((
                fault.from,
                fault.to,
                Some(format!("{} {}{way}{}", fault_label(fault), fault.from, fault.to)),
            ));
        }
    }
    drawn.extend(sources.sights.iter().filter_map(|sight| match sight {
        LookTarget::Link(one, other) => Some((one.number(), other.number(), None)),
        _ => None,
    }));
    for (from, to, words) in drawn {
        let Some((&from, &to)) = layout.spots.get(&from).zip(layout.spots.get(&to)) else {
            continue;
        };
        let route = routes::between(layout, from, to);
        lines.push(html! {
            <path class={if words.is_some() { "cut" } else { "pointed" }} d={route.path()} />
        });
        pills.extend(words.and_then(|words| labels.pill(&words, &route)).map(|pill| pill.draw()));
    }
    let group = |parts: Vec<Html>| {
        html! {
            <g class="faults tone-bad" aria-hidden="true">{ for parts }</g>
        }
    };
    (group(lines), group(pills))
}

fn fault_label(fault: &Fault) -> String {
    let slow = fault.latency.map(|latency| format!("{} ms", latency.millis()));
    let drops = (!fault.drops.is_empty())
        .then(|| format!("no {}", fault.drops.join(", ").to_ascii_uppercase()));
    match fault.is_cut {
        true => "cut".to_owned(),
        false => slow.into_iter().chain(drops).collect::<Vec<_>>().join(", "),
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

/// The sides of a partition, the smallest first; none if the cuts are not a partition.
fn partition(stage: &Stage) -> Vec<Vec<u16>> {
    let cuts: BTreeSet<(u16, u16)> =
        stage.faults.iter().filter(|it| it.is_cut).map(|it| (it.from, it.to)).collect();
    let is_cut = |one, other| cuts.contains(&(one, other)) && cuts.contains(&(other, one));
    let mut groups: Vec<Vec<u16>> = Vec::new();
    for node in stage.nodes.iter().filter(|_| !cuts.is_empty()) {
        match groups.iter_mut().find(|group| group.iter().any(|&it| !is_cut(it, node.port))) {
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
    groups.sort_by_key(Vec::len);
    groups
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::stage::tests::shown;

    #[test]
    fn only_cuts_that_isolate_a_group_are_a_partition() {
        let sides = |line| partition(&shown(3, 1, &[line]).0.stage);
        assert_eq!(sides("$ partition 7000 7003 | 7001 7002 7004 7005")[0], [7000, 7003]);
        assert!(sides("$ cut 7000 <-> 7001").is_empty());
    }
}
