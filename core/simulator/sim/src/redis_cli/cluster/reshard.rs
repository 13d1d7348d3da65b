//! `reshard`: moves the lowest slots of some masters to another one.

use hashslot_base::{SLOT_COUNT, Slot};

use super::check::{Check, check};
use super::migrate::{Migration, Purpose};
use super::{NodeIdx, load};
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::{Address, integer};
use crate::redis_cli::program::Program;

/// The answers so far.
#[derive(Clone)]
struct Request {
    count: i64,
    target: NodeIdx,
    sources: Vec<NodeIdx>,
}

pub(super) fn run(p: &mut Program, seed: &Address) {
    load::cluster(p, seed);
    check(p, Check::Verbose);
    p.then(|p| match (p.cluster.has_problems, p.options.cluster.slots) {
        (true, _) => p.fail_with("*** Please fix your cluster problems before resharding"),
        (false, 0) => ask_count(p),
        (false, count) => choose_target(p, count, p.options.cluster.to.clone()),
    });
}

fn ask_count(p: &mut Program) {
    let question = format!("How many slots do you want to move (from 1 to {SLOT_COUNT})? ");
    p.ask(question, |p, answer| match integer(&answer) {
        count if (1..=SLOT_COUNT.into()).contains(&count) => {
            p.answers.push(("--cluster-slots", count.to_string()));
            choose_target(p, count, p.options.cluster.to.clone());
        }
        _ => ask_count(p),
    });
}

fn choose_target(p: &mut Program, count: i64, id: Option<String>) {
    let Some(id) = id else {
        return p.ask_for_node("What is the receiving node ID? ", move |p, answer| {
            let id = Some(answer).filter(|it| !it.is_empty());
            p.answers.extend(id.clone().map(|id| ("--cluster-to", id)));
            choose_target(p, count, id);
        });
    };
    let Some(target) = find_master(p, &id) else { return };
    let mut request = Request { count, target, sources: Vec::new() };
    let Some(from) = p.options.cluster.from.clone() else {
        p.say(
            "Please enter all the source node IDs.\n  Type 'all' to use all the nodes as source \
             nodes for the hash slots.\n  Type 'done' once you entered all the source nodes IDs.",
        );
        return ask_source(p, request);
    };
    for id in from.split_terminator(',') {
        if id == "all" {
            return propose(p, with_all_sources(p, request));
        }
        if !add_source(p, &mut request, id) {
            return;
        }
    }
    propose(p, request);
}

fn ask_source(p: &mut Program, request: Request) {
    p.ask_for_node(format!("Source node #{}: ", request.sources.len() + 1), move |p, answer| {
        if answer != "done" {
            record_source(p, &answer);
        }
        let mut request = request.clone();
        match &*answer {
            "done" => propose(p, request),
            "all" => propose(p, with_all_sources(p, request)),
            id if add_source(p, &mut request, id) => ask_source(p, request),
            _ => {}
        }
    });
}

fn record_source(p: &mut Program, id: &str) {
    match p.answers.last_mut() {
        Some(("--cluster-from", ids)) => *ids = format!("{ids},{id}"),
        _ => p.answers.push(("--cluster-from", id.to_owned())),
    }
}

/// Returns the master with this ID, or fails.
fn find_master(p: &mut Program, id: &str) -> Option<NodeIdx> {
    let found = p.cluster.find(id).filter(|&node| p.node(node).is_master());
    if found.is_none() {
        p.blame(match p.cluster.find(id) {
            Some(_) => FailedCheck::NotAMaster(id.to_owned()),
            None => FailedCheck::UnknownId(id.to_owned()),
        });
        p.fail_with(format!(
            "*** The specified node ({id}) is not known or not a master, please retry."
        ));
    }
    found
}

/// Adds a source, unless it is the target. Returns false if it has failed.
fn add_source(p: &mut Program, request: &mut Request, id: &str) -> bool {
    let Some(source) = find_master(p, id) else { return false };
    match source == request.target {
        true => p.say("*** It is not possible to use the target node as source node."),
        false => request.sources.push(source),
    }
    true
}

fn with_all_sources(p: &Program, request: Request) -> Request {
    let sources = p.cluster.masters().into_iter().filter(|&it| it != request.target).collect();
    Request { sources, ..request }
}

fn propose(p: &mut Program, request: Request) {
    if request.sources.is_empty() {
        return p.refuse(FailedCheck::NoSources, "*** No source nodes given, operation aborted.");
    }
    p.say(format!("\nReady to move {} slots.\n  Source nodes:", request.count));
    request.sources.iter().for_each(|&source| p.say(p.node(source).describe("    ")));
    p.say(format!("  Destination node:\n{}", p.node(request.target).describe("    ")));
    let plan = plan(p, &request);
    let line =
        |it: &Migration| format!("\n    Moving slot {} from {}", it.slot, p.node(it.source).id);
    p.say(format!("  Resharding plan:{}", plan.iter().map(line).collect::<String>()));
    if !p.options.cluster.yes {
        let question = "Do you want to proceed with the proposed reshard plan (yes/no)? ";
        p.confirm(question, |p, is_accepted| {
            if !is_accepted {
                p.fail();
            }
        });
    }
    p.attempt(
        move |p| {
            p.progress.planned = plan.len() as u32;
            p.each(plan.clone(), |p, migration| migration.run(p));
        },
        |p, is_done| {
            if let Some(error) = p.cluster.migration_error.take() {
                p.say(format!("clusterManagerMoveSlot failed: {error}"));
            }
            p.exit_code = (!is_done).into();
        },
    );
}

/// Takes slots from each source in proportion to its size. The share of the largest is rounded up
/// and all others down, in single precision, so the plan may be short by a few slots.
fn plan(p: &Program, request: &Request) -> Vec<Migration> {
    let size = |node: &NodeIdx| p.node(*node).slots.len();
    let mut sources = request.sources.clone();
    sources.sort_by_key(|node| std::cmp::Reverse(size(node)));
    let total: f32 = sources.iter().map(|node| f32::from(size(node))).sum();
    let first = p.options.cluster.first_slot;
    let slots_of = |(rank, source): (usize, &NodeIdx)| {
        let share = request.count as f32 / total * f32::from(size(source));
        let count = if rank == 0 { share.ceil() } else { share.floor() };
        let (source, target, purpose) = (*source, request.target, Purpose::Reshard);
        let migration = move |slot: Slot| Migration { slot, source, target, purpose };
        let is_wanted = move |slot: &Slot| first.is_none_or(|first| first <= slot.number().into());
        p.node(source).slots.iter().filter(is_wanted).take(count as usize).map(migration)
    };
    let count = usize::try_from(request.count).unwrap_or(0);
    sources.iter().enumerate().flat_map(slots_of).take(count).collect()
}
