//! `rebalance`: moves slots until each master has its weighted share.

use hashslot_base::{SLOT_COUNT, Slot};

use super::check::{Check, check};
use super::migrate::{Migration, Purpose};
use super::{NodeIdx, load};
use crate::redis_cli::failure::FailedCheck;
use crate::redis_cli::options::{Address, float};
use crate::redis_cli::program::Program;

/// A master, and how many slots it has more than its share.
#[derive(Clone, Copy)]
struct Surplus {
    node: NodeIdx,
    slots: i64,
}

#[derive(Clone, Copy)]
struct Transfer {
    source: NodeIdx,
    target: NodeIdx,
    count: usize,
}

pub(super) fn run(p: &mut Program, seed: &Address) {
    load::cluster(p, seed);
    p.then(|p| match weights(p) {
        Err(prefix) => {
            let line = format!("*** No such master node {prefix}");
            p.refuse(FailedCheck::UnknownId(prefix), line);
        }
        Ok(weights) => {
            check(p, Check::Quiet);
            p.then(move |p| match p.cluster.has_problems {
                true => p.fail_with("*** Please fix your cluster problems before rebalancing"),
                false => balance(p, &weights),
            });
        }
    });
}

/// Returns the masters that take part, with their weights; or else an unknown ID.
fn weights(p: &Program) -> Result<Vec<(NodeIdx, f32)>, String> {
    let mut weights = vec![1.0; p.cluster.nodes.len()];
    for given in &p.options.cluster.weights {
        let (prefix, weight) = given.split_once('=').unwrap_or_default();
        let lower = prefix.to_ascii_lowercase();
        let node = p.cluster.nodes.iter().position(|node| node.id.starts_with(&lower));
        weights[node.ok_or(prefix)?] = float(weight);
    }
    let takes_empty = p.options.cluster.use_empty_masters;
    let masters = p.cluster.matching(|it| it.is_master() && (takes_empty || !it.slots.is_empty()));
    Ok(masters.into_iter().map(|master| (master, weights[master])).collect())
}

fn balance(p: &mut Program, weights: &[(NodeIdx, f32)]) {
    let total: f32 = weights.iter().map(|(_, weight)| weight).sum();
    // The real tool does not check this, and divides by zero or plans impossible transfers.
    if total <= 0.0 || !total.is_finite() || weights.iter().any(|(_, weight)| *weight < 0.0) {
        p.blame(FailedCheck::InvalidWeights);
        return p.fail_with("*** Assertion failed: Reshard table != number of slots");
    }
    let threshold = p.options.cluster.threshold;
    let (mut surpluses, mut is_needed) = (Vec::new(), false);
    for &(node, weight) in weights {
        let share = (f32::from(SLOT_COUNT) / total * weight) as i64;
        let owned = i64::from(p.node(node).slots.len());
        surpluses.push(Surplus { node, slots: owned - share });
        is_needed |= match owned {
            0 => share > 1,
            _ => (100.0 - 100.0 * share as f64 / owned as f64).abs() as f32 > threshold,
        };
    }
    if !is_needed || threshold <= 0.0 {
        return p.say(format!(
            "*** No rebalancing needed! All nodes are within the {threshold:.2}% threshold."
        ));
    }
    distribute_remainder(&mut surpluses);
    surpluses.sort_by_key(|it| it.slots);
    p.say(format!(">>> Rebalancing across {} nodes. Total weight = {total:.2}", surpluses.len()));
    if p.options.is_verbose {
        for Surplus { node, slots } in &surpluses {
            p.say(format!("{} balance is {slots} slots", p.node(*node)));
        }
    }
    let transfers = transfers(&mut surpluses);
    p.progress.planned = transfers.iter().map(|it| it.count as u32).sum();
    p.attempt(
        move |p| p.each(transfers.clone(), transfer),
        |p, is_done| {
            if !is_done {
                let error = p.cluster.migration_error.take().unwrap_or("(null)".to_owned());
                p.fail_with(format!("*** clusterManagerMoveSlot: {error}"));
            }
        },
    );
}

/// Shares are rounded down. This gives the slots that remain to the masters without a surplus.
fn distribute_remainder(surpluses: &mut [Surplus]) {
    let remainder = usize::try_from(surpluses.iter().map(|it| it.slots).sum::<i64>()).unwrap_or(0);
    let takers: Vec<usize> = (0..surpluses.len()).filter(|&it| surpluses[it].slots <= 0).collect();
    takers.iter().cycle().take(remainder).for_each(|&taker| surpluses[taker].slots -= 1);
}

/// Pairs the greatest surplus with the greatest deficit, until one list is used up.
fn transfers(sorted: &mut [Surplus]) -> Vec<Transfer> {
    let (mut found, mut rest) = (Vec::new(), sorted);
    while let [target, .., source] = rest {
        let count = source.slots.min(-target.slots).max(0);
        if count > 0 {
            found.push(Transfer {
                source: source.node,
                target: target.node,
                count: count as usize,
            });
        }
        (target.slots, source.slots) = (target.slots + count, source.slots - count);
        let (first, last) = (usize::from(target.slots >= 0), usize::from(source.slots <= 0));
        let end = rest.len() - last;
        rest = &mut rest[first..end];
    }
    found
}

fn transfer(p: &mut Program, Transfer { source, target, count }: Transfer) {
    p.say(format!("Moving {count} slots from {} to {}", p.node(source), p.node(target)));
    let slots: Vec<Slot> = p.node(source).slots.iter().take(count).collect();
    p.each(slots, move |p, slot| {
        if !p.options.cluster.simulate {
            Migration { slot, source, target, purpose: Purpose::Rebalance }.run(p);
        }
        p.print("#");
    });
    p.say("");
}
