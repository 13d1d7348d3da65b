//! Weaknesses of a topology: single losses that the cluster would not survive.
//!
//! These are the verdicts of `$ survival` that follow from roles and hosts alone, so they are also
//! given for a cluster that does not work now. A host is what has one address.

use hashslot_message::Sentence;

use super::Draft;
use super::tables::ports;
use crate::case::Case;
use crate::copy::layout::{Layout, port};
use crate::copy::moves::is_ip;
use crate::paste::PartKind;
use crate::report::Severity;

pub fn drafts(case: &Case) -> Vec<Draft> {
    let layout = &case.layout;
    let view = layout.snapshot.view();
    if view.is_partial || view.kind == PartKind::ClusterCheck && !view.unassigned().is_empty() {
        return Vec::from_iter(loopback(layout));
    }
    let masters = layout.select(|row| !row.slots.is_empty());
    let mut drafts = Vec::from_iter(without_replica(layout, &masters));
    drafts.extend(loopback(layout));
    for (host, nodes) in layout.machines().iter().filter(|it| it.1.len() > 1) {
        // Nodes on localhost are an experiment. One name for all nodes is that of a proxy.
        if is_loopback(host) || !is_ip(host) && nodes.len() == layout.members.len() {
            continue;
        }
        let there = nodes.iter().copied().filter(|node| masters.contains(node));
        let there: Vec<usize> = there.filter(|&node| layout.members[node].is_up()).collect();
        let machine = format!("the machine {host}");
        let found = whole_shard(layout, &there, nodes, &machine);
        drafts.extend(found.or_else(|| majority(there, masters.len(), &machine)));
    }
    drafts
}

fn is_loopback(host: &str) -> bool {
    ["127.0.0.1", "::1", "localhost"].contains(&host)
}

/// Finds nodes with a loopback address among others. A node that was asked does not count: a check
/// lists it at the address that the user has typed.
fn loopback(layout: &Layout) -> Option<Draft> {
    let is_remote = |host: &str| is_ip(host) && !is_loopback(host) && !host.starts_with("127.");
    layout.select(|row| is_remote(&row.host)).first()?;
    let mut local = layout.select(|row| is_loopback(&row.host));
    local.retain(|node| !layout.observers.contains(node));
    let problem = Sentence::new("problem-loopback-listed").with("node", ports(&local));
    Some(risk(problem, "advice-loopback-listed", *local.first()?, local))
}

fn without_replica(layout: &Layout, masters: &[usize]) -> Option<Draft> {
    let is_bare =
        |&node: &usize| layout.members[node].is_up() && layout.replicas_of(node).is_empty();
    let bare: Vec<usize> = masters.iter().copied().filter(is_bare).collect();
    let problem = Sentence::new("survival-no-replica").with("node", ports(&bare));
    Some(risk(problem, "survival-add-replicas", *bare.first()?, bare))
}

/// Finds one of `masters` whose replicas are all among `nodes`.
fn whole_shard(layout: &Layout, masters: &[usize], nodes: &[usize], what: &str) -> Option<Draft> {
    let (master, replicas) = masters
        .iter()
        .map(|&it| (it, layout.replicas_of(it)))
        .find(|it| !it.1.is_empty() && it.1.iter().all(|replica| nodes.contains(replica)))?;
    let problem = Sentence::new("survival-loses-data").with("what", what);
    let cause = Sentence::new("survival-no-copy").with("node", port(master));
    Some(Draft {
        cause: Some(cause.with("peer", ports(&replicas))),
        ..risk(problem, "survival-add-replicas", master, [vec![master], replicas].concat())
    })
}

/// Finds that the `masters` of one host leave no majority of `all`.
fn majority(masters: Vec<usize>, all: usize, what: &str) -> Option<Draft> {
    let lost = Some(masters.len()).filter(|&lost| lost > 1 && all - lost <= all / 2)?;
    let problem = Sentence::new("survival-stops").with("what", what);
    Some(Draft {
        cause: Some(Sentence::new("survival-no-majority").with("lost", lost).with("all", all)),
        advice: Some(Sentence::new("survival-spread-nodes").with("scope", "machine")),
        ..risk(problem, "survival-spread-nodes", masters[0], masters)
    })
}

fn risk(problem: Sentence, advice: &str, subject: usize, nodes: Vec<usize>) -> Draft {
    Draft {
        advice: Some(Sentence::new(advice)),
        ..Draft::new(Severity::Risk, problem, subject, nodes)
    }
}
