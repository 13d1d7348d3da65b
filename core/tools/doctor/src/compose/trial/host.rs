//! The third question: can a client on the host follow the addresses that the servers give it?

use std::net::Ipv4Addr;

use hashslot_node::Service;
use hashslot_sim::redis_cli::Address;
use hashslot_sim::{Level, Trace};
use hashslot_store::Reply;

use super::network::{Miss, Place, is_loopback, only_address, outer_port};
use super::routes::Routes;
use super::stage::{Group, Stage};
use super::start::Process;
use super::{Attempt, Doubt, Failure, Link, Obstacle, Reason, all};
use crate::compose::deployment::{Deployment, Network, Ports};

/// The data servers that other machines can use without a password.
pub fn open_servers(routes: &Routes) -> Vec<usize> {
    let is_open = |process: &&Process| {
        let is_public = |ports: &Ports| {
            ports.inner.contains(&process.startup.port)
                && !only_address(ports).is_some_and(is_loopback)
        };
        !process.is_sentinel()
            && process.startup.config.require_pass.is_empty()
            && process.admit(Service::Client).is_ok()
            && (process.place == Place::Host
                || routes.network.ports(process.place).iter().any(is_public))
    };
    routes.processes.iter().filter(is_open).map(|process| process.index).collect()
}

/// Whether no server has a port on the host, whatever the other trials show.
pub fn is_closed(deployment: &Deployment) -> bool {
    let mut servers = (deployment.containers.iter())
        .filter(|container| container.server.is_some() || container.failure.is_some())
        .peekable();
    deployment.unread.is_empty()
        && servers.peek().is_some()
        && servers.all(|own| own.ports.is_empty() && matches!(own.network, Network::Own(_)))
}

pub(super) fn nothing_published(container: usize) -> Attempt {
    Err(Failure { container, reason: Reason::NothingPublished, quote: None }.into())
}

pub(super) fn reach(stage: &Stage) -> Attempt {
    let (routes, mut attempts) = (stage.routes, Vec::new());
    for group in &stage.groups {
        for &entry in &group.members {
            attempts.extend(enter(routes, entry).map(|entered| {
                entered?;
                match entry.is_cluster_node() {
                    true => follow_slots(stage, group, entry),
                    false => follow_sentinel(routes, entry),
                }
            }));
        }
    }
    if attempts.is_empty() {
        return nothing_published(stage.processes[0].index);
    }
    // A failed redirect to a server must not hide that its own published port fails too.
    all(stage.members().filter_map(|entry| enter(routes, entry)).chain(attempts))
}

/// Connects to the published port of a server; `None` if none is meant for its clients.
fn enter(routes: &Routes, process: &Process) -> Option<Attempt> {
    if process.place == Place::Host {
        return Some(Ok(()));
    }
    let (published, inner) = (routes.network.ports(process.place), process.startup.port);
    let is_used = |ports: &&Ports| {
        let neighbours = routes.processes.iter().filter(|other| other.place == process.place);
        let mut used =
            neighbours.flat_map(|other| [Some(other.startup.port), other.startup.bus_port]);
        used.any(|port| port.is_some_and(|port| ports.inner.contains(&port)))
    };
    let (ports, admitted) = match published.iter().find(|ports| ports.inner.contains(&inner)) {
        Some(ports) => (ports, process.admit(Service::Client)),
        None => {
            let unused = process.container.ports.iter().find(|ports| !is_used(ports))?;
            (unused, Err(Miss::Blocked(Obstacle::WrongPort)))
        }
    };
    let port = outer_port(ports, inner).or(ports.first_outer).unwrap_or(inner);
    let address = Address { host: Ipv4Addr::LOCALHOST.to_string(), port };
    Some(admitted.map_err(|miss| miss.of(process.index, Link::Entry, &address, &ports.quote)))
}

/// Connects to every master in the CLUSTER SLOTS of the simulated `entry`.
fn follow_slots(stage: &Stage, group: &Group, entry: &Process) -> Attempt {
    let (routes, mut world) = (stage.routes, stage.world().clone());
    let actor = world.find(stage.port(entry)).ok_or(Doubt::Unexplained)?;
    let reply = world.command(actor, &[b"CLUSTER", b"SLOTS"], &mut Trace::new(Level::Off));
    let Reply::Array(ranges) = reply else { return Err(Doubt::Unexplained.into()) };
    all(ranges.iter().map(|range| {
        let (mut address, id) = master_of(range).ok_or(Doubt::Unexplained)?;
        let has_id = |node: &&&Process| stage.node(&world, node).id().to_string() == id;
        let master = *group.members.iter().find(has_id).ok_or(Doubt::Unexplained)?;
        // The real node says the text for which the simulated one has a stand-in.
        let real = routes.announced(master, Service::Client, group.is_local).host;
        let stand_in = routes.simulated_ip(master.index, &real, master);
        let is_for_clients = master.server.value("cluster-announce-client-ipv4").is_some();
        if address.host.is_empty() {
            address.host = Ipv4Addr::LOCALHOST.to_string();
        } else if address.host.parse() == Ok(stand_in) && !is_for_clients {
            address.host = real;
        }
        let quote = match address.host == master.startup.config.announce_hostname {
            true => master.quote(&["cluster-announce-hostname"]),
            false => master.announcement(),
        };
        let found = routes.connect(None, (&address, Service::Client), |found| found == master);
        found.map(drop).map_err(|miss| miss.of(master.index, Link::Redirect, &address, quote))
    }))
}

/// The address and the id of the master in an element of CLUSTER SLOTS.
fn master_of(range: &Reply) -> Option<(Address, String)> {
    let text = |reply: &Reply| match reply {
        Reply::Bulk(bytes) => String::from_utf8_lossy(bytes).into_owned(),
        _ => String::new(),
    };
    let Reply::Array(range) = range else { return None };
    let Reply::Array(master) = range.get(2)? else { return None };
    let [host, Reply::Integer(port), id, ..] = &master[..] else { return None };
    Some((Address { host: text(host), port: u16::try_from(*port).ok()? }, text(id)))
}

/// Connects to the masters that `entry` names, if it is a Sentinel.
fn follow_sentinel(routes: &Routes, entry: &Process) -> Attempt {
    let keeps_names = entry.startup.sentinel.as_ref().is_some_and(|own| own.announces_names);
    all(entry.monitors().map(|(monitor, quote)| {
        let master = routes.dial(entry.index, Link::Monitor, (&monitor.address, quote))?;
        let mut address = monitor.address.clone();
        if !keeps_names
            && address.host.parse::<Ipv4Addr>().is_err()
            && let Ok(target) = routes.network.resolve(Some(entry.index), &address.host)
            && !target.is_loopback
        {
            address.host = routes.network.ip(target.place).to_string();
        }
        let found = routes.connect(None, (&address, Service::Client), |found| found == master);
        found.map(drop).map_err(|miss| miss.of(entry.index, Link::Redirect, &address, quote))
    }))
}
