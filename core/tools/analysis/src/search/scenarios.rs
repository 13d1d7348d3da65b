//! The fault scenarios that a search plays for each seed.
//!
//! A minute of faults across the whole cluster covers much, but rarely hits the same few nodes with
//! three faults. So each seed also has short scenarios confined to one shard. No scenario depends
//! on the property being searched for.

use hashslot_base::{SimDuration, SimRng, slot_of_key};
use hashslot_sim::Setup;
use hashslot_sim::bootstrap::slots_of;
use hashslot_sim::step::{Port, Step};

use super::searcher::DelayedStep;
use crate::random_faults::schedule::{FAULT_PHASE, network_faults, schedule};

/// The number of short scenarios per seed.
const SHORT_SCENARIOS: u32 = 6;
const WORKLOAD: &str = "$ workload 20/s keys 50";

/// Returns the scenarios of a seed, shortest first. Lock commands advance time, so the lock clients
/// get a scenario of their own.
pub(super) fn random(setup: &Setup) -> Vec<Vec<DelayedStep>> {
    let is_of_locker = |step: &Step| matches!(step, Step::Client { .. } | Step::Command { .. });
    let is_workload = |step: &Step| matches!(step, Step::Workload { .. });
    let short = (0..SHORT_SCENARIOS).map(|number| in_one_shard(setup, number));
    short.chain([long(setup, is_of_locker), long(setup, is_workload)]).collect()
}

/// Returns a scenario with a workload and a temporary outage of one master.
pub(super) fn one_outage(setup: &Setup) -> Vec<DelayedStep> {
    let mut rng = SimRng::new(setup.seed, "outage", 0);
    let master = setup.first_port + rng.range(setup.masters.into()) as u16;
    [at_once(WORKLOAD)].into_iter().chain(outage(setup, master, &mut rng)).collect()
}

/// Returns the one-minute fault schedule without the operator's steps and those matching
/// `is_left_out`.
fn long(setup: &Setup, is_left_out: fn(&Step) -> bool) -> Vec<DelayedStep> {
    let mut before = SimDuration::ZERO;
    let steps = schedule(setup).into_iter();
    let steps = steps.filter(|timed| timed.at < FAULT_PHASE && timed.deed.is_none());
    let acts = steps.filter(|timed| !is_left_out(&timed.step)).map(|timed| {
        let pause = timed.at.saturating_sub(std::mem::replace(&mut before, timed.at));
        DelayedStep { pause, step: timed.step }
    });
    acts.collect()
}

/// Returns a scenario with network faults among one shard and one other master, then a write and a
/// read, then an outage of the shard's master.
fn in_one_shard(setup: &Setup, number: u32) -> Vec<DelayedStep> {
    let mut rng = SimRng::new(setup.seed, "plot", number);
    let shard = rng.range(setup.masters.into()) as u16;
    let own = (0..=setup.replicas).map(|rank| shard + rank * setup.masters);
    let nodes = own.chain([(shard + 1) % setup.masters]);
    let nodes = nodes.filter_map(|index| Port::new(setup.first_port + index)).collect();
    let faults = network_faults(nodes, rng.range(4), SimRng::from_seed(rng.next_u64()));
    let mut acts = vec![at_once(WORKLOAD)];
    acts.extend(faults.into_iter().map(|step| DelayedStep { pause: SimDuration::ZERO, step }));
    acts.extend(write_and_read(setup, shard));
    acts.extend(outage(setup, setup.first_port + shard, &mut rng));
    acts
}

/// Returns steps that write a key of a shard and read it from the shard's last node.
fn write_and_read(setup: &Setup, shard: u16) -> [DelayedStep; 3] {
    let (first, last) = slots_of(shard, setup.masters).expect("the shard is one of the cluster");
    let is_own =
        |key: &String| (first..=last).contains(&slot_of_key(key.as_bytes()).number().into());
    let key = (1_u32..).map(|number| format!("price:{number}")).find(is_own);
    let key = key.expect("every slot has keys");
    let node = setup.first_port + shard + setup.replicas * setup.masters;
    [format!("{node}> READONLY"), format!("> SET {key} 10"), format!("{node}> GET {key}")]
        .map(|line| at_once(&line))
}

/// Returns steps that take a node down and bring it back within about three node timeouts.
fn outage(setup: &Setup, node: u16, rng: &mut SimRng) -> [DelayedStep; 2] {
    let ports = setup.first_port..setup.first_port + setup.nodes();
    let others: String =
        ports.filter(|&port| port != node).map(|port| format!(" {port}")).collect();
    let (away, back) = match rng.range(4) {
        0 if !others.is_empty() => (format!("$ partition {node} |{others}"), "$ heal".to_owned()),
        1 => (format!("$ kill {node}"), format!("$ restart {node}")),
        2 => (format!("$ crash {node}"), format!("$ restart {node} empty")),
        _ => (format!("$ pause {node}"), format!("$ resume {node}")),
    };
    let lasts = SimDuration::from_millis(rng.range(3 * setup.config.node_timeout_ms + 1_000));
    [
        DelayedStep { pause: SimDuration::from_secs(1), ..at_once(&away) },
        DelayedStep { pause: lasts, ..at_once(&back) },
    ]
}

fn at_once(line: &str) -> DelayedStep {
    DelayedStep {
        pause: SimDuration::ZERO,
        step: Step::parse(line).expect("the line of a plot is a step"),
    }
}
