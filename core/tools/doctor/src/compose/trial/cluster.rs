//! The second question for a cluster: does `redis-cli --cluster create` join the nodes?

use std::net::Ipv4Addr;

use hashslot_node::Service;
use hashslot_sim::redis_cli::{Address, Mode, Options, Status, Subcommand};
use hashslot_sim::startup::Release;
use hashslot_sim::step::{BUS_OFFSET, Step};

use super::network::is_loopback;
use super::replication::explain_link;
use super::routes::Routes;
use super::stage::{Group, Stage};
use super::start::{Process, release_of};
use super::{Assumption, Attempt, Doubt, Failure, Link, Reason, all};
use crate::compose::deployment::Call;
use crate::paste::Quote;

pub const MASTERS_MIN: usize = 3;
/// The first redis-cli that passes the bus port to CLUSTER MEET.
const MEETS_BUS_PORT: Release = [7, 0, 3];
/// The words of commands that change the roles or settings of servers.
const CHANGING: [&str; 11] = [
    "meet",
    "addslots",
    "addslotsrange",
    "replicate",
    "replicaof",
    "slaveof",
    "config",
    "monitor",
    "setuser",
    "failover",
    "shutdown",
];

/// A run of `create` whose addresses all lead to cluster nodes.
pub struct Creation<'a> {
    /// The container in which it runs.
    caller: usize,
    quote: &'a Quote,
    addresses: Vec<Address>,
    members: Vec<&'a Process<'a>>,
    replicas: usize,
    password: String,
    meets_bus_port: bool,
}

pub fn is_about_cluster(call: &Call) -> bool {
    call.args.iter().any(|arg| arg == "--cluster")
}

/// The runs of `create` in the files. A repeated one changes nothing, and is left out.
pub(super) fn creations<'a>(routes: &'a Routes<'a>) -> Attempt<Vec<Creation<'a>>> {
    let mut creations: Vec<Creation> = Vec::new();
    for (caller, container) in routes.network.deployment.containers.iter().enumerate() {
        for call in &container.calls {
            let is_new = |new: &Creation| {
                let mut known = creations.iter().flat_map(|known| &known.members);
                !known.any(|member| new.members.contains(member))
            };
            let creation = Creation::read(routes, caller, call)?.filter(is_new);
            creations.extend(creation);
        }
    }
    Ok(creations)
}

/// Runs the `creations`, or without any the one that a user would type.
pub(super) fn form<'a>(
    stage: &mut Stage<'a>,
    mut creations: Vec<Creation<'a>>,
    assumptions: &mut Vec<Assumption>,
) -> Attempt {
    let routes = stage.routes;
    for (caller, container) in routes.network.deployment.containers.iter().enumerate() {
        if let Some(script) = &container.formation {
            super::formation::run(stage, caller, script)?;
        }
    }
    if creations.is_empty() && stage.groups.is_empty() {
        if stage.processes.len() < MASTERS_MIN {
            let announcing = stage.processes.iter().filter(|node| node.announced_host().is_some());
            check_bus(routes, &announcing.copied().collect::<Vec<_>>(), false)?;
            return Err(Doubt::FewNodes.into());
        }
        let usual = Creation::usual(stage);
        let (addresses, replicas) = (usual.addresses.clone(), usual.replicas);
        assumptions.push(Assumption::Create { addresses, replicas });
        for address in &usual.addresses {
            routes.dial(usual.caller, Link::Create, (address, usual.quote))?;
        }
        creations.push(usual);
    }
    all(creations.into_iter().map(|creation| creation.run(stage)))?;
    let mut attempts = vec![stage.settle()];
    for Group { members, is_local } in &stage.groups {
        for &replica in members {
            let id = stage.node(stage.world(), replica).master();
            let is_master = |other: &&&Process| Some(stage.node(stage.world(), other).id()) == id;
            if let Some(&master) = members.iter().find(is_master) {
                let reached = routes.call_back((replica, master), Service::Client, *is_local);
                attempts.push(reached.and_then(|()| explain_link(stage, replica, master)));
            }
        }
    }
    all(attempts)
}

/// Checks that the bus address of every node leads to it, from every node.
pub(super) fn check_bus(routes: &Routes, nodes: &[&Process], is_local: bool) -> Attempt {
    let pairs = nodes.iter().flat_map(|&to| nodes.iter().map(move |&from| (from, to)));
    let pairs = pairs.filter(|(from, to)| from != to || nodes.len() == 1);
    all(pairs.map(|pair| routes.call_back(pair, Service::Bus, is_local)))
}

impl<'a> Creation<'a> {
    /// Reads a call of redis-cli; `None` if it leaves roles and settings alone.
    fn read(routes: &'a Routes<'a>, caller: usize, call: &'a Call) -> Attempt<Option<Self>> {
        let quote = &call.quote;
        let fails =
            |reason| Err(Failure { container: caller, reason, quote: Some(quote.clone()) }.into());
        let doubt = || Doubt::NotSimulated(quote.clone());
        if !is_about_cluster(call) {
            let changes = |arg: &String| CHANGING.contains(&&*arg.to_ascii_lowercase());
            return if call.args.iter().any(changes) { Err(doubt().into()) } else { Ok(None) };
        }
        let args: Vec<_> = call.args.iter().cloned().map(Into::into).collect();
        let options = Options::parse(&args, false).map_err(|_| doubt())?;
        let addresses = match options.mode {
            Mode::Cluster(Subcommand::Create(addresses)) if !addresses.is_empty() => addresses,
            Mode::Cluster(Subcommand::Check(_) | Subcommand::Info(_)) => return Ok(None),
            Mode::Message { text, exit_code: 1.. } => return fails(Reason::CreateFails(text)),
            _ => return Err(doubt().into()),
        };
        let mut members = Vec::new();
        all(addresses.iter().map(|address| {
            let node = routes.dial(caller, Link::Create, (address, quote))?;
            if !node.is_cluster_node() {
                return node.fails(Reason::NotCluster, node.quote(&["cluster-enabled"]));
            }
            if members.contains(&node) {
                return Err(doubt().into());
            }
            members.push(node);
            Ok(())
        }))?;
        let replicas = usize::try_from(options.cluster.replicas).map_err(|_| doubt())?;
        let release = release_of(&routes.network.deployment.containers[caller].image);
        // The lookup came with 7.0, and was missing from 7.0.3 and 7.0.4 (redis/redis#11151).
        let resolves =
            call.resolves_names || release >= [7, 0, 0] && !matches!(release, [7, 0, 3 | 4]);
        if members.len() / replicas.saturating_add(1) < MASTERS_MIN {
            return fails(Reason::TooFew { nodes: members.len(), replicas });
        } else if !call.is_confirmed {
            return fails(Reason::Unconfirmed);
        } else if !resolves && addresses[0].host.parse::<Ipv4Addr>().is_err() {
            return fails(Reason::MeetsName);
        }
        let password = call.password.clone().unwrap_or_default();
        let meets_bus_port = release >= MEETS_BUS_PORT;
        Ok(Some(Creation { caller, quote, addresses, members, replicas, password, meets_bus_port }))
    }

    /// The `create` of all nodes in the first container, at their announced hosts if possible.
    fn usual(stage: &Stage<'a>) -> Self {
        let (routes, members, first) = (stage.routes, stage.processes.clone(), stage.processes[0]);
        let is_local = members.iter().all(|node| node.place == first.place);
        let address = |&node: &&Process| {
            let at = |host: String| Address { host, port: node.startup.port };
            let announced = (is_local
                || node.announced_host().is_some_and(|host| !is_loopback(host)))
            .then(|| routes.announced(node, Service::Client, is_local));
            let published = announced.clone().zip(routes.published(node, Service::Client));
            let published = published.map(|(address, port)| Address { port, ..address });
            let has_no_ip = routes.network.fixed_ip(node.place).is_none();
            let named = has_no_ip.then(|| at(node.container.name.clone()));
            let leads_there = |address: &Address| {
                routes
                    .connect(Some(first.index), (address, Service::Client), |found| found == node)
                    .is_ok()
            };
            let found = announced.into_iter().chain(published).chain(named).find(leads_there);
            found.unwrap_or_else(|| at(routes.network.ip(node.place).to_string()))
        };
        Creation {
            caller: first.index,
            quote: &first.server.quote,
            addresses: members.iter().map(address).collect(),
            replicas: usize::from(members.len() >= 2 * MASTERS_MIN),
            password: first.startup.config.require_pass.clone(),
            meets_bus_port: true,
            members,
        }
    }

    fn run(self, stage: &mut Stage<'a>) -> Attempt {
        let (routes, first) = (stage.routes, self.members[0]);
        let is_local = is_loopback(&self.addresses[0].host)
            && self.members.iter().all(|node| node.place == first.place);
        let bus = check_bus(routes, &self.members, is_local);
        if bus.is_ok() {
            self.check_meeting(routes)?;
        }
        let output = stage.redis_cli(self.arguments(stage, is_local))?;
        let status = stage.world().redis_clis().next().map(|(_, process)| process.status());
        let ended = match status {
            Some(Status::Exited(0)) => Ok(()),
            Some(Status::Exited(_)) => {
                let is_locked =
                    |node: &&&Process| node.startup.config.require_pass != self.password;
                let reason = match self.members.iter().find(is_locked) {
                    Some(node) => Reason::Password { to: node.index },
                    None => Reason::CreateFails(output.last().cloned().unwrap_or_default()),
                };
                Err(Failure { container: self.caller, reason, quote: Some(self.quote.clone()) }
                    .into())
            }
            _ => stage.perform(Step::Interrupt).and(Err(Doubt::Unexplained.into())),
        };
        // The final check of redis-cli connects to the announced addresses, and can fail or hang
        // although the cluster has formed.
        let knows_all = stage.node(stage.world(), first).known_nodes() == self.members.len();
        stage.groups.push(Group { members: self.members, is_local });
        bus.and(if knows_all { Ok(()) } else { ended })
    }

    /// Checks the address with which redis-cli sends every other node to the first.
    fn check_meeting(&self, routes: &Routes) -> Attempt {
        let (first, Address { host, port }) = (self.members[0], &self.addresses[0]);
        let host = match routes.network.resolve(Some(self.caller), host) {
            Ok(target) if !target.is_loopback => routes.network.ip(target.place).to_string(),
            _ => host.clone(),
        };
        let port = match self.meets_bus_port {
            true => first.announced_port(Service::Bus),
            false => port.saturating_add(BUS_OFFSET),
        };
        let (meant, written) =
            (Address { host, port }, Address { port, ..self.addresses[0].clone() });
        all(self.members[1..].iter().map(|node| {
            let found =
                routes.connect(Some(node.index), (&meant, Service::Bus), |found| found == first);
            found.map(drop).map_err(|miss| miss.of(first.index, Link::Bus, &written, self.quote))
        }))
    }

    /// The arguments for the simulated redis-cli.
    fn arguments(&self, stage: &Stage, is_local: bool) -> Vec<String> {
        let (routes, first) = (stage.routes, self.members[0]);
        let mut args = vec!["--cluster".to_owned(), "create".to_owned()];
        for (position, address) in self.addresses.iter().enumerate() {
            // The simulated tool always meets the announced bus port, so it needs that host too.
            let is_mapped = first.port(Service::Bus) != Some(first.announced_port(Service::Bus));
            let at = match position == 0 && is_mapped && !self.meets_bus_port {
                true => routes
                    .simulated(first.index, &routes.announced(first, Service::Client, is_local)),
                false => routes.simulated(self.caller, address),
            };
            let has_name = stage.world().resolve(&address.host) == Some(*at.ip());
            args.push(if has_name { address.to_string() } else { at.to_string() });
        }
        args.extend(
            ["--cluster-replicas", &self.replicas.to_string(), "--cluster-yes"].map(str::to_owned),
        );
        if !self.password.is_empty() {
            args.extend(["-a".to_owned(), self.password.clone()]);
        }
        args
    }
}
