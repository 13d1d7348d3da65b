//! The changes that may remove a fault. Only a trial shows whether one does.

use hashslot_message::{Message, message};
use hashslot_sim::startup::Refusal;

use super::edit::{Edit, Edits};
use super::fault::{Fault, Kind};
use super::servers::{self, select, value};
use super::{Played, addresses};
use crate::compose::deployment::{Container, Deployment, Failure, Ignored};
use crate::compose::trial::Reason;

/// A change, with its description.
pub struct Plan {
    pub action: Message,
    pub edits: Edits,
}

/// The alternative plans for the faults of one cause, the best first.
pub fn for_group(deployment: &Deployment, group: &[Fault]) -> Vec<Plan> {
    let mut merged: Vec<Plan> = Vec::new();
    for plan in group.iter().flat_map(|fault| for_fault(deployment, fault)).flatten() {
        match merged.iter_mut().find(|known| known.action == plan.action) {
            Some(known) => {
                let new = plan.edits.into_iter().filter(|edit| !known.edits.contains(edit));
                known.edits.extend(new.collect::<Edits>());
            }
            None => merged.push(plan),
        }
    }
    merged
}

/// The data that the change from `old` to `new` leaves behind.
pub fn loss(old: &Played, new: &Played) -> Option<Message> {
    let snapshot = |own: &Container| own.storage(value(own, "dbfilename").unwrap_or("dump.rdb"));
    let mut pairs = old.deployment.containers.iter().zip(&new.deployment.containers);
    let has_moved = pairs.any(|(old, new)| snapshot(old) != snapshot(new));
    // The containers are recreated, and the nodes know each other at their old ports.
    let is_new = |(old, new)| servers::port(old) != servers::port(new);
    let has_new_ports =
        old.deployment.containers.iter().zip(&new.deployment.containers).any(is_new);
    let is_fragile = old.trial.survival.is_some_and(|survival| {
        survival.recreated.keys < survival.written || survival.needs_same_addresses
    });
    (is_fragile || (has_moved || has_new_ports) && old.trial.form.is_yes()).then(|| {
        message!(
            "The change needs new containers, which can lose the keys and the cluster. Copy the \
             keys that you need first."
        )
    })
}

fn for_fault(all: &Deployment, fault: &Fault) -> Vec<Option<Plan>> {
    let at = fault.container;
    let mut plans = vec![fault.ignored.as_ref().map(|variable| heed(at, variable))];
    match &fault.kind {
        Kind::Failed(Reason::Unreachable { link, obstacle, .. }) => {
            plans.extend(addresses::plans(all, at, *link, *obstacle));
        }
        Kind::Failed(Reason::Refused(refusal)) => plans.push(for_refusal(all, at, *refusal)),
        Kind::Failed(reason) => plans.push(for_reason(all, at, reason)),
        Kind::SharedDirectory => plans.push(Some(own_volumes(all, at))),
        Kind::Alone | Kind::Open | Kind::NeedsSameAddresses => {}
    }
    plans
}

fn plan(at: usize, edit: Edit, action: Message) -> Option<Plan> {
    Some(Plan { action, edits: vec![(at, edit)] })
}

fn set(at: usize, words: &[&str]) -> Option<Plan> {
    plan(at, Edit::directive(words), message!("Set {setting}.", setting = words.join(" ")))
}

fn set_variable(at: usize, name: &str, value: &str) -> Plan {
    let action = message!("Set {setting}.", setting = format!("{name}={value}"));
    Plan { action, edits: vec![(at, Edit::variable(name, value))] }
}

fn heed(at: usize, ignored: &Ignored) -> Plan {
    if let Some((name, value)) = &ignored.needs {
        return set_variable(at, name, value);
    }
    let edits = ignored.meant.iter().map(|meant| {
        (at, Edit::Set([&meant.name].into_iter().chain(&meant.args).cloned().collect()))
    });
    let variable = &ignored.variable;
    let action = message!("Give the settings of {variable} to the server itself.", variable);
    Plan { action, edits: edits.collect() }
}

fn for_refusal(all: &Deployment, at: usize, refusal: Refusal) -> Option<Plan> {
    match refusal {
        Refusal::ReplicaInCluster => {
            plan(at, Edit::Unset("replicaof".to_owned()), message!("Remove replicaof."))
        }
        Refusal::UnprotectedBus => set(at, &["cluster-bus-port-protected-mode", "no"]),
        Refusal::CannotBind => Some(addresses::listen_everywhere(all, at)),
        Refusal::NamesOff => set(at, &["sentinel", "resolve-hostnames", "yes"]),
        Refusal::Unresolved => addresses::name_master(all, at),
        _ => None,
    }
}

fn for_reason(all: &Deployment, at: usize, reason: &Reason) -> Option<Plan> {
    let container = &all.containers[at];
    let calls = &container.calls;
    match *reason {
        _ if calls.iter().any(|call| call.cut_off.is_some()) => {
            plan(at, Edit::JoinLines, message!("Write the whole command in one line."))
        }
        _ if container.failure.as_ref().is_some_and(|own| own.value == Failure::EmptyPassword) => {
            Some(match all.containers.iter().find_map(|other| value(other, "requirepass")) {
                Some(password) => set_variable(at, "REDIS_PASSWORD", password),
                None => set_variable(at, "ALLOW_EMPTY_PASSWORD", "yes"),
            })
        }
        Reason::Daemonizes => set(at, &["daemonize", "no"]),
        Reason::NotCluster => set(at, &["cluster-enabled", "yes"]),
        Reason::NoPersistence => set(at, &["appendonly", "yes"]),
        Reason::ReadOnly if servers::is_sentinel(container) => {
            plan(at, Edit::CopyConfig, message!("Start each Sentinel with a copy of its file."))
        }
        Reason::NodesConfLost => set(at, &["cluster-config-file", "nodes.conf"]),
        Reason::NodesConfLocked { .. } | Reason::SharedFile { .. } | Reason::NoVolume => {
            Some(own_volumes(all, at))
        }
        Reason::Unconfirmed => add_to_create(at, &["--cluster-yes"]),
        Reason::TooFew { nodes, replicas } => {
            let new = (nodes / 3).checked_sub(1)?.to_string();
            let action = message!("Set {setting}.", setting = format!("--cluster-replicas {new}"));
            plan(at, Edit::CreateWord { old: replicas.to_string(), new: vec![new] }, action)
        }
        Reason::MeetsName => addresses::create_with_own_addresses(all, at, true),
        Reason::Password { to } => give_password(all, at, to),
        Reason::Quorum { quorum, .. } if servers::is_scalable_sentinel(all, container) => {
            let count = quorum.max(3);
            plan(at, Edit::Scale(count), message!("Run more containers of this service.")).filter(
                |_| ["deploy", "scale"].iter().all(|key| !container.keys.contains_key(*key)),
            )
        }
        Reason::Quorum { sentinels: sentinels @ 3.., .. } => {
            let (old, quorum) = (&servers::monitor(container)?.args, sentinels / 2 + 1);
            set(at, &["sentinel", "monitor", &old[1], &old[2], &old[3], &quorum.to_string()])
        }
        _ => None,
    }
}

fn add_to_create(at: usize, option: &[&str]) -> Option<Plan> {
    let new = option.iter().chain(&["--cluster"]).map(|word| (*word).to_owned()).collect();
    let action = message!("Add {option} to the create command.", option = option[0]);
    plan(at, Edit::CreateWord { old: "--cluster".to_owned(), new }, action)
}

/// Separates all servers that have the directory of the server `at`. Other file names are not
/// enough: see [`Kind::SharedDirectory`].
fn own_volumes(all: &Deployment, at: usize) -> Plan {
    let directory = all.containers[at].storage(".");
    let sharing = select(all, servers::has_data).filter(|(_, own)| own.storage(".") == directory);
    let edits = sharing.map(|(at, _)| (at, Edit::Volume)).collect();
    Plan { action: message!("Give each server a volume of its own."), edits }
}

fn give_password(all: &Deployment, at: usize, to: usize) -> Option<Plan> {
    let container = &all.containers[at];
    let password = value(&all.containers[to], "requirepass")?;
    if servers::create_call(container).is_some_and(|call| call.password.is_none()) {
        return add_to_create(at, &["-a", password]);
    }
    if let Some(monitor) = servers::monitor(container) {
        return set(at, &["sentinel", "auth-pass", &monitor.args[1], password]);
    }
    // Any of these servers can become a replica.
    let peers = select(all, servers::has_data)
        .filter(|(other, own)| *other == at || value(own, "requirepass") == Some(password));
    let edits = peers.map(|(at, _)| (at, Edit::set("masterauth", password))).collect();
    Some(Plan { action: message!("Set masterauth to the master's password."), edits })
}
