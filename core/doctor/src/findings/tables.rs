//! The problems of Why, read directly from the tables.
//!
//! These rules need no copy, so they also serve for a cluster that is too large, a table that is
//! incomplete, and tables that contradict each other. They also cover what a table shows only for a
//! moment of the copy, such as a handshake. Their repairs are untried, except that of an open
//! slot.

use hashslot_base::SlotSet;
use hashslot_message::Sentence;
use hashslot_message::compat::counted;

use super::wording::listed;
use super::{Draft, Plan, about, open_slots, plans};
use crate::case::Case;
use crate::copy::layout::{Layout, port};
use crate::copy::members::take_address_from_source;
use crate::copy::snapshot::{View, is_failing, is_flagged, slot_set};
use crate::nodes::{name_of, short_id};
use crate::paste::{PartKind, Row};
use crate::report::Severity::{Outage, Warning};

/// Finds the problems, each cause before its consequences.
pub fn drafts(case: &Case) -> Vec<Draft> {
    let layout = &case.layout;
    let (lost, absent): (Vec<usize>, Vec<usize>) =
        layout.select(is_flagged).into_iter().partition(|&it| !layout.row(it).slots.is_empty());
    let mut drafts = Vec::from_iter(layout.views().find_map(|view| minority(case, view)));
    drafts.extend(lost.into_iter().map(|master| lost_master(case, master)));
    drafts.extend(unlisted_master(case));
    drafts.extend(layout.views().filter_map(|view| unassigned(case, view)));
    drafts.extend(superseded(case));
    drafts.extend(layout.views().filter_map(|view| disowned(case, view)));
    let (old_ids, absent): (Vec<usize>, Vec<usize>) =
        absent.into_iter().partition(|&node| is_old_id(layout, node));
    drafts.extend(old_ids.first().map(|&node| old_id(case, node)));
    drafts.extend(absent.into_iter().map(|node| self::absent(case, node)));
    drafts.extend(layout.observers.iter().filter_map(|&node| closed_bus(layout, node)));
    drafts.extend(layout.views().filter_map(|view| unreachable_peer(case, view)));
    let unlinked = layout.select(|row| !row.is_connected && !is_flagged(row));
    drafts.extend(unlinked.into_iter().map(|node| closed_link(case, node)));
    drafts.extend(open_slot(case));
    drafts.extend(layout.views().find_map(|view| handshake(case, view)));
    drafts.extend(outsiders(case));
    drafts
}

/// Whether a node that answers has the address of the failing entry `node`. If several have it,
/// somebody has replaced the addresses in the text.
pub fn has_lost_its_address(layout: &Layout, node: usize) -> bool {
    let row = layout.row(node);
    let is_there = |other: &Row| (&other.host, other.port) == (&row.host, row.port);
    is_failing(row)
        && row.port != 0
        && layout.members.iter().filter(|other| other.is_up() && is_there(&other.row)).count() == 1
}

fn is_old_id(layout: &Layout, node: usize) -> bool {
    layout.row(node).has("noaddr") || has_lost_its_address(layout, node)
}

/// The old ids without slots, except `node`.
pub fn other_old_ids(layout: &Layout, node: usize) -> Vec<usize> {
    let mut all = layout.select(|row| is_flagged(row) && row.slots.is_empty());
    all.retain(|&other| other != node && is_old_id(layout, other));
    all
}

fn minority(case: &Case, (node, view): (usize, &View)) -> Option<Draft> {
    let layout = &case.layout;
    let masters = || view.rows.iter().filter(|row| !row.slots.is_empty());
    let failing = masters().filter(|row| is_failing(row));
    let missing: Vec<usize> = failing.filter_map(|row| layout.index_of(row.id)).collect();
    let (size, reachable) = (masters().count(), masters().count() - missing.len());
    let lacks_masters = view.is_partial && !view.unassigned().is_empty();
    if size < 2 || reachable > size / 2 || lacks_masters {
        return None;
    }
    let problem = Sentence::new("problem-minority")
        .with("node", port(node))
        .with("reachable", reachable)
        .with("size", counted(size as u64, "master"))
        .with("missing", ports(&missing));
    let is_isolated = view.rows.iter().all(|row| row.id == view.myself || row.has("fail?"));
    let is_running =
        |&&it: &&usize| layout.members[it].is_up() || layout.members[it].moved.is_some();
    let (cause, plan) =
        match missing.iter().find(is_running).or(missing.first().filter(|_| is_isolated)) {
            Some(&peer) => separation(layout, node, peer),
            None => {
                let cause = Sentence::new("obstacle-no-majority").with("have", reachable);
                (cause.with("size", size).with("needed", size / 2 + 1), plans::restart(&missing))
            }
        };
    Some(Draft {
        cause: Some(cause),
        plan: Some(plan),
        ..Draft::new(Outage, problem, node, missing)
    })
}

/// Explains why `node` does not reach the running node `peer`.
fn separation(layout: &Layout, node: usize, peer: usize) -> (Sentence, Plan) {
    match layout.members[peer].moved {
        Some(_) => (about("obstacle-old-address", node, peer), plans::meet_moved(layout, node)),
        None => (about("obstacle-cut", node, peer), plans::heal()),
    }
}

fn lost_master(case: &Case, master: usize) -> Draft {
    let (layout, myself) = (&case.layout, case.layout.myself());
    let (row, replicas) = (layout.row(master), layout.replicas_of(master));
    let live: Vec<usize> =
        replicas.iter().copied().filter(|&it| layout.members[it].is_up()).collect();
    let willing = live.iter().find(|&&replica| !layout.row(replica).has("nofailover"));
    let is_old_id = is_old_id(layout, master);
    let mut plan = match (live.first(), is_old_id) {
        (Some(&replica), true) => Some(plans::takeover(replica)),
        (Some(&replica), false) => row.has("fail").then(|| plans::force(replica)),
        (None, true) => None,
        (None, false) => Some(plans::restart(&[master])),
    };
    let cause = match (willing, live.first()) {
        _ if layout.members[master].moved.is_some() => {
            let (cause, meet) = separation(layout, myself, master);
            plan = Some(meet);
            Some(cause)
        }
        _ if row.has("noaddr") && !row.has("fail") => {
            Some(about("obstacle-no-address", myself, master))
        }
        (Some(_), _) if !row.has("fail") => None,
        (Some(&replica), _) => Some(about("obstacle-never-linked", replica, master)),
        _ if layout.snapshot.view().is_partial => None,
        (None, Some(&replica)) => Some(about("obstacle-no-failover", replica, master)),
        (None, None) if replicas.is_empty() => Some(about("obstacle-no-replica", myself, master)),
        (None, None) => Some(
            about("obstacle-replicas-absent", myself, master).with("missing", ports(&replicas)),
        ),
    };
    let key = if is_old_id { "problem-master-new-id" } else { "problem-master-ended" };
    let nodes = [master].into_iter().chain(replicas).collect();
    let draft = Draft::new(Outage, about(key, myself, master), myself, nodes);
    Draft { slots: slot_set(&row.slots), cause, plan, ..draft }
}

/// A check leaves out the masters that do not answer, but still lists their replicas.
fn unlisted_master(case: &Case) -> Option<Draft> {
    let (layout, view) = (&case.layout, case.layout.snapshot.view());
    let replicas = layout.select(|row| row.master.is_some_and(|id| view.row(id).is_none()));
    let master = layout.row(*replicas.first()?).master?;
    let slots = Some(view.unassigned())
        .filter(|slots| view.kind == PartKind::ClusterCheck && !slots.is_empty())?;
    let problem = Sentence::new("problem-master-ended").with("peer", short_id(master));
    Some(Draft { slots, ..Draft::new(Outage, problem, layout.myself(), replicas) })
}

fn unassigned(case: &Case, (node, view): (usize, &View)) -> Option<Draft> {
    let layout = &case.layout;
    let slots = Some(view.unassigned()).filter(|it| !it.is_empty() && !view.is_partial)?;
    let claims =
        |row: &Row| !row.slots.is_empty() && !slot_set(&row.slots).common_with(&slots).is_empty();
    let is_new = view.rows.iter().all(|row| row.slots.is_empty());
    let cause = match layout.select(claims).first() {
        Some(&owner) if view.row(layout.row(owner).id).is_none() => {
            Some(about("obstacle-unknown-owner", node, owner))
        }
        Some(_) => None,
        None if view.is_alone() => Some(Sentence::new("obstacle-no-meet")),
        None => Some(Sentence::new("obstacle-no-claim")),
    };
    let key = if view.is_alone() { "problem-alone" } else { "problem-unassigned" };
    let advice = Sentence::new(if is_new { "advice-create" } else { "advice-fix" });
    let draft = Draft::new(Outage, about(key, node, node), node, vec![node]);
    Some(Draft { slots, cause, advice: Some(advice), ..draft })
}

/// Finds two masters that claim the same slots, other than after a failover during a partition.
fn superseded(case: &Case) -> Option<Draft> {
    let layout = &case.layout;
    let mut masters = layout.select(|row| !row.slots.is_empty());
    masters.retain(|node| !layout.promoted.contains(node));
    masters.sort_by_key(|&node| std::cmp::Reverse(layout.row(node).config_epoch));
    let slots_of = |node: usize| slot_set(&layout.row(node).slots);
    let mut taken = SlotSet::EMPTY;
    let old = masters.iter().copied().find(|&node| {
        let before = taken.clone();
        taken = taken.with(&slots_of(node));
        !before.common_with(&slots_of(node)).is_empty() && layout.members[node].view.is_some()
    })?;
    let shared = |new: usize| slots_of(new).common_with(&slots_of(old));
    let new = masters.iter().copied().find(|&new| !shared(new).is_empty())?;
    let draft = Draft::new(Outage, about("problem-superseded", old, new), old, vec![new, old]);
    Some(Draft { slots: shared(new), ..draft })
}

fn disowned(case: &Case, (node, view): (usize, &View)) -> Option<Draft> {
    let layout = &case.layout;
    view.rows.iter().filter(|row| !row.slots.is_empty()).find_map(|row| {
        let owner = layout.index_of(row.id).filter(|&it| layout.members[it].view.is_some())?;
        let slots = slot_set(&row.slots).without(&slot_set(&layout.row(owner).slots));
        let problem = about("problem-disowned", node, owner);
        let advice = Some(Sentence::new("advice-fix"));
        let draft = Draft::new(Outage, problem, node, vec![owner]);
        (!slots.is_empty()).then_some(Draft { slots, advice, ..draft })
    })
}

fn old_id(case: &Case, node: usize) -> Draft {
    let (layout, myself) = (&case.layout, case.layout.myself());
    let others = other_old_ids(layout, node);
    Draft {
        cause: Some(Sentence::new("obstacle-old-id")),
        plan: Some(plans::forget(layout, &[&[node], &others[..]].concat())),
        advice: Some(Sentence::new("advice-nodes-conf")),
        others,
        ..Draft::new(Warning, about("problem-old-id", myself, node), myself, vec![node])
    }
}

/// Describes a node without slots that does not answer.
pub fn absent(case: &Case, node: usize) -> Draft {
    let (layout, myself) = (&case.layout, case.layout.myself());
    let (cause, plan) = match layout.members[node].moved {
        Some(_) => separation(layout, myself, node),
        None => (about("obstacle-no-answer", myself, node), plans::restart(&[node])),
    };
    Draft {
        cause: Some(cause),
        plan: Some(plan),
        advice: Some(about("advice-forget", myself, node)),
        ..Draft::new(Warning, about("problem-absent", node, node), myself, vec![node])
    }
}

fn closed_bus(layout: &Layout, node: usize) -> Option<Draft> {
    layout.has_closed_bus(node).then(|| Draft {
        cause: Some(Sentence::new("obstacle-firewall")),
        plan: Some(plans::open_bus(node)),
        ..Draft::new(Warning, about("problem-port-closed", node, node), node, vec![node])
    })
}

fn unreachable_peer(case: &Case, (node, view): (usize, &View)) -> Option<Draft> {
    let layout = &case.layout;
    let mut flagged = view.rows.iter().filter(|row| is_flagged(row));
    let peer =
        flagged.find_map(|row| layout.index_of(row.id).filter(|&it| layout.members[it].is_up()))?;
    let (cause, plan) = separation(layout, node, peer);
    let problem = about("problem-peer-unreachable", node, peer);
    Some(Draft {
        cause: Some(cause),
        plan: Some(plan),
        ..Draft::new(Warning, problem, node, vec![peer, node])
    })
}

/// Describes a node that has no link, and has not been silent for a node timeout.
fn closed_link(case: &Case, node: usize) -> Draft {
    let myself = case.layout.myself();
    let problem = about("problem-peer-unreachable", myself, node);
    let cause = Some(about("obstacle-no-answer", myself, node));
    Draft { cause, ..Draft::new(Warning, problem, myself, vec![node]) }
}

/// Describes the open slots. Why's remedy names each key, so this has its own.
pub fn open_slot(case: &Case) -> Option<Draft> {
    let layout = &case.layout;
    let nodes = layout.select(|row| !row.open_slots.is_empty());
    let all = || nodes.iter().flat_map(|&node| &layout.row(node).open_slots);
    let (node, open) = (*nodes.first()?, all().next()?);
    let peer = open.peer.and_then(|id| layout.index_of(id));
    let ends =
        [port(node).to_string(), peer.map_or("another node".into(), |it| port(it).to_string())];
    let [source, target] =
        if open.is_importing { [&ends[1], &ends[0]] } else { [&ends[0], &ends[1]] };
    let problem = Sentence::new("problem-slot-open").with("slot", open.slot);
    let plan = open_slots::plan(case);
    Some(Draft {
        slots: all().map(|open| open.slot).collect(),
        quotes: all().map(|open| open.quote.clone()).collect(),
        cause: Some(Sentence::new("obstacle-slot-open")),
        advice: plan.is_none().then(|| Sentence::new("advice-both-ends")),
        plan,
        ..Draft::new(
            Warning,
            problem.with("source", source).with("target", target),
            node,
            nodes.clone(),
        )
    })
}

fn handshake(case: &Case, (node, view): (usize, &View)) -> Option<Draft> {
    let layout = &case.layout;
    // A handshake with a node that answers takes milliseconds.
    let is_overdue = |row: &Row| {
        row.ping_sent_ms != 0 && row.ping_sent_ms < view.time_ms().saturating_sub(1_000)
    };
    let stuck: Vec<&Row> =
        view.handshakes.iter().filter(|row| !row.is_connected || is_overdue(row)).collect();
    let first = *stuck.first()?;
    let names: Vec<String> = stuck.iter().map(|row| name_of(row)).collect();
    let problem =
        Sentence::new("problem-handshake").with("node", port(node)).with("names", listed(names));
    let is_listed =
        |row: &Row| is_flagged(row) && (&row.host, row.port) == (&first.host, first.port);
    let (cause, plan) = match layout.select(is_listed)[..] {
        [old, ..] => (about("obstacle-gossip", node, old), Some(plans::forget(layout, &[old]))),
        [] => (Sentence::new("obstacle-no-node-at").with("names", name_of(first)), None),
    };
    Some(Draft {
        quotes: stuck.iter().map(|row| row.quote.clone()).collect(),
        cause: Some(cause),
        advice: plan.is_none().then(|| Sentence::new("advice-handshake")),
        plan,
        ..Draft::new(Warning, problem, node, Vec::new())
    })
}

/// Finds nodes whose tables have no node in common with the cluster's.
fn outsiders(case: &Case) -> Option<Draft> {
    let layout = &case.layout;
    let is_successor =
        |view: &&View| layout.members.iter().any(|it| it.process().id == view.myself);
    let views = layout.snapshot.outsiders.iter().filter(|it| !it.is_partial && !is_successor(it));
    let own = |view: &View| {
        let mut row = view.row(view.myself)?.clone();
        take_address_from_source(&mut row, view);
        Some(row)
    };
    let rows: Vec<Row> = views.filter_map(own).collect();
    let problem = Sentence::new("problem-separate")
        .with("node", port(layout.myself()))
        .with("names", listed(rows.iter().map(name_of).collect()));
    (!rows.is_empty()).then(|| Draft {
        quotes: rows.iter().map(|row| row.quote.clone()).collect(),
        advice: Some(Sentence::new("advice-separate")),
        ..Draft::new(Warning, problem, layout.myself(), vec![layout.myself()])
    })
}

/// Formats members as the value of a field.
pub fn ports(nodes: &[usize]) -> String {
    listed(nodes.iter().map(|&node| port(node).to_string()).collect())
}
