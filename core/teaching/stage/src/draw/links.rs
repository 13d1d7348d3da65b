//! The faults of single network paths, and the ways from clients to their nodes.

use hashslot_lesson::format::LookTarget;
use hashslot_message::{Arg, Message, message};
use hashslot_view::scene::{ClientRole, Party};
use hashslot_view::{Fault, ProcessStatus, RoleOnStage};

use super::cables::{self, THIN};
use super::client_card::Client;
use super::shapes::{decorative, group, path, pill};
use crate::geometry::{Point, Rect};
use crate::layout::labels::Labels;
use crate::layout::routes;
use crate::{Layout, Markup, Sources, hue_class};

/// The maximum number of network faults drawn. Others appear only in the text alternative.
const FAULTS_MAX: usize = 6;

/// In a level without a shop, draws a lane from each client without arrows to its node.
pub fn connections(sources: &Sources, layout: &Layout, clients: &[Client]) -> Markup {
    let is_shown = sources.level.is_some()
        && layout.shop.is_none()
        && layout.network.is_none()
        && !sources.hides_owners();
    let is_idle = |client: &&Client| {
        let party = Party::Client(client.id.clone());
        let has_arrow = sources.messages.iter().any(|sent| sent.from == party || sent.to == party);
        client.cut_from.is_empty() && !has_arrow
    };
    // Beside the people of a story, the prompt is only the learner's tool.
    let has_people = sources.scene.clients.iter().any(|card| card.role == ClientRole::Named);

    let lane = |client: &Client| {
        let card = sources.scene.clients.iter().find(|card| card.name == client.id)?;
        if has_people && card.role == ClientRole::Prompt {
            return None;
        }

        let node = sources.node(card.node?).filter(|node| node.truth != ProcessStatus::Gone)?;
        let spot = *layout.spots.get(&node.port)?;
        let start = Point::new(client.area.x_at(0.5), client.area.bottom);
        let route = routes::down_to(layout, start, spot);
        Some(path(&["road", "connection", hue_class(spot.hue)], route.path()))
    };
    decorative(clients.iter().filter(is_idle).filter(|_| is_shown).filter_map(lane))
}

/// Draws the faulty paths, and the links that the lesson highlights. Returns the lines and the
/// labels separately.
pub fn faults(sources: &Sources, layout: &Layout, labels: &mut Labels) -> (Markup, Markup) {
    let (mut lines, mut pills) = (Vec::new(), Vec::new());

    for (fault, label) in single_faults(sources) {
        let Some(route) = cables::route(layout, fault.from, fault.to) else { continue };
        if fault.is_cut {
            lines.push(group(&["bus", "severed"]).child(cables::broken(&route, THIN)));
            labels.reserve(Rect::around(route.at(0.5), 20.0, 20.0));
        } else {
            lines.push(path(&["cut"], route.path()));
        }
        pills.extend(labels.pill(&sources.render(&label), &route));
    }

    for target in sources.highlights {
        let LookTarget::Link(one, other) = target else { continue };
        let route = cables::route(layout, one.number(), other.number());
        lines.extend(route.map(|route| path(&["pointed"], route.path())));
    }

    let faults = || group(&["faults", "tone-bad"]).decorative();
    (faults().children(lines).into(), faults().children(pills.iter().map(pill)).into())
}

/// The faults that need their own lines, with their labels: those that neither a wall nor a
/// replication link shows. A two-way fault is listed once.
fn single_faults<'a>(sources: &'a Sources) -> impl Iterator<Item = (&'a Fault, Message)> {
    let stage = sources.stage;
    let follows = move |one, other| {
        sources.node(one).is_some_and(|node| node.role == RoleOnStage::Replica { of: Some(other) })
    };

    let labelled = move |fault: &'a Fault| {
        let Fault { from, to, is_cut, .. } = *fault;
        let back = stage.faults.iter().find(|back| (back.from, back.to) == (to, from));
        let is_mutual = back.is_some_and(|back| effect(back) == effect(fault));

        // A plain picture shows a slow link as a narrow cable, without its milliseconds.
        let has_shape = is_cut || sources.is_plain() && fault.drops.is_empty();
        let is_on_link = follows(to, from) || is_mutual && follows(from, to);
        if has_shape && is_on_link && cables::has_links(sources.layout) || is_mutual && from > to {
            return None;
        }

        if is_cut && is_mutual && sources.layout.is_ring {
            return None;
        }

        let is_obvious = is_cut && is_mutual && sources.is_plain();
        Some((fault, if is_obvious { message!("cut") } else { fault_label(fault, is_mutual) }))
    };
    let is_drawn = move |fault: &&Fault| {
        stage.seen_by.is_none() && !sources.scene.things.are_apart(fault.from, fault.to)
    };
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

#[cfg(test)]
mod tests {
    use crate::tests::Run;

    #[test]
    fn only_cuts_that_isolate_a_group_are_a_partition() {
        let sides = |line| Run::of(3, 1, &[line]).scene.things.sides;
        assert_eq!(sides("$ partition 7000 7003 | 7001 7002 7004 7005")[0], [7000, 7003]);
        assert!(sides("$ cut 7000 <-> 7001").is_empty());
    }
}
