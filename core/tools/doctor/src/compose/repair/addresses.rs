//! Plans for an address that does not lead to its server.

use hashslot_message::message;

use super::edit::{Edit, Edits};
use super::plans::Plan;
use super::servers::{self, is_node, port, port_in, published, select, value, written};
use crate::compose::deployment::{Container, Deployment, Family};
use crate::compose::trial::{Link, Obstacle};
use crate::symptoms::Scope;

const BUS_OFFSET: u16 = 10_000;
/// The first port that is tried for a node that publishes none.
const FIRST_PORT: u16 = 7001;
const ANNOUNCED: [&str; 3] =
    ["cluster-announce-ip", "cluster-announce-port", "cluster-announce-bus-port"];

/// The plans for a failed connection, the best first. Container `at` has the address.
pub fn plans(all: &Deployment, at: usize, link: Link, obstacle: Obstacle) -> Vec<Option<Plan>> {
    let container = &all.containers[at];
    match (link, obstacle) {
        (_, Obstacle::Bind(server)) => vec![Some(listen_everywhere(all, server))],
        (_, Obstacle::Protected(server)) => {
            let action = message!("Turn protected mode off.");
            let edits = alike(all, server, "protected-mode", "no");
            vec![Some(Plan { action, edits })]
        }
        (Link::Create, _) => vec![create_with_own_addresses(all, at, false)],
        (Link::Replication | Link::Monitor, _) => vec![name_master(all, at)],
        (Link::Entry, _) => vec![publish_own_port(container, at)],
        _ if !is_node(container) => {
            let names = ["replica-announce-ip", "replica-announce-port"];
            vec![(link == Link::Announced).then(|| announce_nothing(all, &names))]
        }
        (Link::Redirect, Obstacle::NotPublished) => vec![match_ports(all), announce_localhost(all)],
        (Link::Redirect, _) => vec![announce_localhost(all)],
        (_, Obstacle::NotPublished) => vec![match_ports(all)],
        _ => {
            let for_host = announce_localhost(all).filter(|_| !container.ports.is_empty());
            vec![for_host, Some(announce_nothing(all, &ANNOUNCED))]
        }
    }
}

/// Sets a directive in all servers that have the same value as the server `at`.
fn alike(all: &Deployment, at: usize, name: &str, new: &str) -> Edits {
    let servers = select(all, |container| container.server.is_some());
    let same = servers.filter(|(_, other)| value(other, name) == value(&all.containers[at], name));
    same.map(|(at, _)| (at, Edit::set(name, new))).collect()
}

pub fn listen_everywhere(all: &Deployment, at: usize) -> Plan {
    let action = message!("Let the servers listen at every address of their containers.");
    Plan { action, edits: alike(all, at, "bind", "0.0.0.0") }
}

fn announce_nothing(all: &Deployment, names: &[&str]) -> Plan {
    let edits = select(all, servers::has_data).flat_map(|(at, server)| {
        let set = names.iter().filter(move |name| written(server, name).is_some());
        set.map(move |name| (at, Edit::Unset((*name).to_owned())))
    });
    let action = message!("Let each server announce the address of its own container.");
    Plan { action, edits: edits.collect() }
}

fn publish_own_port(container: &Container, at: usize) -> Option<Plan> {
    let edit =
        Edit::Publish { outer: container.ports.first()?.first_outer?, inner: port(container) };
    let action = message!("Publish the port at which the server listens.");
    Some(Plan { action, edits: vec![(at, edit)] })
}

/// Publishes both ports of each node, and announces the ports that are published.
fn match_ports(all: &Deployment) -> Option<Plan> {
    let mut edits = Edits::new();
    for (at, node) in select(all, is_node) {
        let client = port(node);
        let bus = port_in(node, "cluster-port").or(client.checked_add(BUS_OFFSET))?;
        let outer = published(node, client).or(port_in(node, ANNOUNCED[1])).unwrap_or(client);
        let outer_bus = published(node, bus).or(port_in(node, ANNOUNCED[2]));
        let outer_bus = outer_bus.or(outer.checked_add(BUS_OFFSET))?;
        for (name, outer, inner) in [(ANNOUNCED[1], outer, client), (ANNOUNCED[2], outer_bus, bus)]
        {
            if port_in(node, name).unwrap_or(inner) != outer {
                edits.push((at, Edit::set(name, outer)));
            }
            if published(node, inner).is_none() {
                edits.push((at, Edit::Publish { outer, inner }));
            }
        }
    }
    let action = message!("Publish both ports of each node, and announce the published ports.");
    Some(Plan { action, edits })
}

/// Sends clients to `localhost`, while the nodes use their inner addresses. Replicas and clients
/// get the same port, so each node must listen at the port that it publishes.
fn announce_localhost(all: &Deployment) -> Option<Plan> {
    if servers::has_application(all) {
        return None;
    }
    let ranges = || all.containers.iter().flat_map(|container| &container.ports);
    let is_free = |port: u16| {
        let offset = |first: Option<u16>| port.checked_sub(first?).map(usize::from);
        ranges().all(|ports| offset(ports.first_outer).is_none_or(|at| at >= ports.inner.len()))
    };
    let mut free = (FIRST_PORT..u16::MAX).filter(|port| is_free(*port));
    let mut moved = Vec::new();
    let mut edits = Edits::new();
    for (at, node) in select(all, is_node) {
        let (old, outer) = (port(node), published(node, port(node)));
        let new = outer.or_else(|| free.next())?;
        // A health check names the old port, and is not played.
        let breaks_check = new != old && node.keys.contains_key("healthcheck");
        if breaks_check || node.image.version.first().is_some_and(|major| *major < 7) {
            return None;
        }
        let is_loopback = value(node, ANNOUNCED[0]).map(Scope::of) == Some(Scope::Machine);
        let names = ANNOUNCED.iter().skip(usize::from(!is_loopback));
        let set = names.filter(|name| written(node, name).is_some());
        edits.extend(set.map(|name| (at, Edit::Unset((*name).to_owned()))));
        moved.push((node, new));
        if new != old {
            edits.push((at, Edit::set("port", new)));
        }
        if outer != Some(old) {
            edits.push((at, Edit::Publish { outer: new, inner: new }));
        }
        edits.push((at, Edit::set("cluster-announce-hostname", "localhost")));
        edits.push((at, Edit::set("cluster-preferred-endpoint-type", "hostname")));
    }
    let renamed = |host: &str, _| {
        let (_, new) = moved.iter().find(|(node, _)| servers::is_at(node, host))?;
        Some(format!("{host}:{new}"))
    };
    edits.extend((0..all.containers.len()).flat_map(|at| readdress(all, at, renamed)));
    let action = message!(
        "Send clients to localhost and the published ports. Clients in other containers then \
         cannot use the cluster."
    );
    Some(Plan { action, edits })
}

/// Replaces the addresses in the `create` of the container `at`, or in Bitnami's list of nodes.
fn readdress(all: &Deployment, at: usize, new: impl Fn(&str, u16) -> Option<String>) -> Edits {
    let container = &all.containers[at];
    if container.image.family == Family::BitnamiCluster
        && let Some(nodes) = container.environment.get("REDIS_NODES")
    {
        let renamed = nodes.value.split_whitespace().map(|old| {
            let (host, given) = old.split_once(':').unwrap_or((old, ""));
            new(host, given.parse().unwrap_or(port(container))).unwrap_or(old.to_owned())
        });
        return vec![(at, Edit::variable("REDIS_NODES", &Vec::from_iter(renamed).join(" ")))];
    }
    let args = servers::create_call(container).into_iter().flat_map(|call| &call.args);
    let edit = |old: &String| {
        let (host, port) = old.rsplit_once(':')?;
        let new = new(host, port.parse().ok()?).filter(|new| new != old)?;
        Some((at, Edit::CreateWord { old: old.clone(), new: vec![new] }))
    };
    args.filter_map(edit).collect()
}

pub fn create_with_own_addresses(all: &Deployment, at: usize, needs_ips: bool) -> Option<Plan> {
    let edits = readdress(all, at, |host, given| {
        let nodes = || select(all, is_node).map(|(_, node)| node);
        let node = nodes().find(|node| servers::is_at(node, host));
        let node = node.or_else(|| nodes().find(|node| published(node, port(node)) == Some(given)));
        let node = node.or_else(|| only(nodes().filter(|node| port(node) == given)))?;
        let host = servers::fixed_ip(node).or((!needs_ips).then_some(&node.name))?;
        Some(format!("{host}:{}", port(node)))
    });
    let action = message!("Give redis-cli the addresses and ports inside the containers.");
    (!edits.is_empty()).then_some(Plan { action, edits })
}

fn only<T>(mut items: impl Iterator<Item = T>) -> Option<T> {
    items.next().filter(|_| items.next().is_none())
}

/// Points a replica or Sentinel at the only master of the deployment.
pub fn name_master(all: &Deployment, at: usize) -> Option<Plan> {
    let is_master = |own: &Container| servers::has_data(own) && value(own, "replicaof").is_none();
    let (_, master) = only(select(all, is_master))?;
    let monitored = servers::monitor(&all.containers[at]).map(|old| old.args[2].as_str());
    let old = monitored.or(value(&all.containers[at], "replicaof"));
    let host = old.filter(|old| servers::is_at(master, old)).or(servers::fixed_ip(master));
    let host = host.unwrap_or(&master.name);
    let port = port(master).to_string();
    let words = match servers::monitor(&all.containers[at]) {
        Some(old) => vec!["sentinel", "monitor", &old.args[1], host, &port, &old.args[4]],
        None => vec!["replicaof", host, &port],
    };
    let action = message!("Name the master by its container, with the port at which it listens.");
    Some(Plan { action, edits: vec![(at, Edit::directive(&words))] })
}
