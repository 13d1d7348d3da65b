//! Turns definitions into containers, and connects them as Docker does.

use std::collections::BTreeSet;

use super::definition::Definition;
use super::folder::{Folder, Stop, Text};
use super::process::Process;
use super::{
    CONTAINERS_MAX, Container, Deployment, Family, Gap, Image, Network, Server, Syntax, Unread,
    calls, exported, image,
};

/// The most gaps that are kept for one container, and for the whole project.
const GAPS_MAX: usize = 20;

impl Deployment {
    /// Adds the containers of `all`.
    pub(super) fn assemble(&mut self, all: &[Definition], folder: &mut Folder) {
        let copies = all.iter().flat_map(|own| (1..=own.scale.unwrap_or(1)).map(move |n| (own, n)));
        let copies: Vec<(&Definition, usize)> = copies.take(CONTAINERS_MAX + 1).collect();
        if let Some((own, _)) = copies.get(CONTAINERS_MAX) {
            return self.leave_out(None, [own.name.stop(Gap::TooLarge)], folder);
        }
        let mut awaited = Vec::new();
        let mut meets_again = false;
        for (index, (own, number)) in copies.iter().enumerate() {
            let (mut container, mut stops) = (container(own, *number, folder), own.stops.clone());
            match network(own, &container.name, &copies) {
                Ok(network) => container.network = network,
                Err(stop) => stops.push(stop),
            }
            if !matches!(container.network, Network::Own(_)) {
                container.ports.clear();
            }
            let plain = exported::simplify(own, &mut container, folder);
            let mut process = Process::new(folder, &mut container);
            let result = process.start(plain.as_ref().unwrap_or(own));
            meets_again |= process.meets_again;
            awaited.push(process.awaited);
            if stops.is_empty() {
                stops.extend(result.err());
            } else {
                container.failure = None;
            }
            let mut earlier = self.containers.iter().map(|other| &other.container_name);
            if own.container_name.is_some() && earlier.any(|name| *name == own.container_name) {
                stops.push(own.name.stop(Gap::Yaml));
            }
            let mut modes = all.iter().filter_map(|other| other.network_mode.as_ref());
            if container.image.family != Family::Other
                || image::may_matter(own, &container.image) && (own.image.is_some() || !own.is_run)
            {
                self.leave_out(Some(index), stops, folder);
            } else if modes
                .any(|mode| mode.value.split(':').nth(1).is_some_and(|n| own.is_named(n)))
            {
                self.leave_out(None, own.stops.clone(), folder);
            }
            self.containers.push(container);
        }
        for server in self.containers.iter_mut().filter_map(|own| own.server.as_mut()) {
            server.updates_addresses |= meets_again;
        }
        for (index, ((own, _), awaited)) in copies.iter().zip(awaited).enumerate() {
            self.check_names(index, own);
            self.check_waits(index, &awaited, folder);
            self.check_health(index, &copies, folder);
        }
        self.check_profiles(&copies);
    }

    pub(super) fn leave_out(
        &mut self,
        container: Option<usize>,
        stops: impl IntoIterator<Item = Stop>,
        folder: &Folder,
    ) {
        for Stop { gap, at } in stops.into_iter().take(GAPS_MAX) {
            self.unread.push(Unread { gap, container, quote: folder.quote(&at) });
        }
    }

    fn named(&self, name: &str) -> Option<&Container> {
        let name = name.to_lowercase();
        self.containers.iter().find(|container| match &container.network {
            Network::Own(networks) => networks.iter().any(|own| own.names.contains(&name)),
            Network::Host | Network::Shared(_) => false,
        })
    }

    /// Leaves out a name that depends on the project's name, or on the containers of others.
    fn check_names(&mut self, index: usize, own: &Definition) {
        let Container { server, calls, .. } = &self.containers[index];
        let masters = server.iter().flat_map(|server| &server.directives).filter_map(|directive| {
            match (directive.name.as_str(), &directive.args[..]) {
                ("replicaof", [host, _]) | ("sentinel", [_, _, host, _, _]) => {
                    Some((host.as_str(), &directive.quote))
                }
                _ => None,
            }
        });
        let nodes = calls.iter().flat_map(|call| {
            call.args.iter().filter_map(|arg| Some((arg.split_once(':')?.0, &call.quote)))
        });
        let is_generated = |host: &str| {
            let stem = host.rsplit_once(['-', '_']).map_or("", |(stem, _)| stem);
            let mut projects =
                self.containers.iter().filter_map(|own| stem.strip_suffix(&own.name));
            projects.any(|project| project.ends_with(['-', '_']))
        };
        let unknown = masters.chain(nodes).take(CONTAINERS_MAX).find(|(host, _)| {
            is_name(host)
                && self.named(host).is_none()
                && (own.has_external_network || is_generated(host))
        });
        if let Some(quote) = unknown.map(|(_, quote)| quote.clone()) {
            self.unread.push(Unread { gap: Gap::Setting, container: Some(index), quote });
        }
    }

    /// Leaves out a script whose loop may never end, because it waits for no server's port.
    fn check_waits(&mut self, index: usize, awaited: &[(Text, String)], folder: &Folder) {
        let is_served = |host: &str, port: &str| {
            self.named(host).is_some_and(|container| {
                container.server.as_ref().is_none_or(|server| port_of(server) == port)
            })
        };
        let endless = awaited
            .iter()
            .find(|(host, port)| is_name(&host.value) && !is_served(&host.value, port));
        self.leave_out(Some(index), endless.map(|(host, _)| host.stop(Gap::EndlessWait)), folder);
    }

    /// Leaves out a container that waits for a health check that is absent or asks another port.
    fn check_health(&mut self, index: usize, all: &[(&Definition, usize)], folder: &Folder) {
        let Container { server, calls, .. } = &self.containers[index];
        if server.is_none() && calls.is_empty() {
            return;
        }
        let doubtful = all[index].0.needs_healthy.iter().find_map(|name| {
            let other = all.iter().position(|(other, _)| other.name.value == name.value)?;
            let (server, check) =
                (self.containers[other].server.as_ref()?, &all[other].0.health_check);
            let Some(client) = check.iter().find(|word| calls::is_client(&word.value)) else {
                return check.is_empty().then_some(name);
            };
            let asked = calls::port(check);
            (!asked.contains('$') && asked != port_of(server)).then_some(client)
        });
        self.leave_out(Some(index), doubtful.map(|at| at.stop(Gap::EndlessWait)), folder);
    }

    /// Asks for the profile, unless one of them starts every container of Redis.
    fn check_profiles(&mut self, copies: &[(&Definition, usize)]) {
        let mut common: Option<BTreeSet<&String>> = None;
        for (container, (own, _)) in self.containers.iter().zip(copies) {
            if own.profiles.is_empty() || container.server.is_none() && container.calls.is_empty() {
                continue;
            }
            let common = common.get_or_insert_with(|| own.profiles.iter().collect());
            common.retain(|profile| own.profiles.contains(profile));
            if common.is_empty() {
                let gap = Gap::Variable("COMPOSE_PROFILES".to_owned());
                return self.unread.push(Unread {
                    gap,
                    container: None,
                    quote: container.quote.clone(),
                });
            }
        }
        self.profile = common.and_then(|common| common.first().copied().cloned());
    }
}

fn port_of(server: &Server) -> &str {
    server.value("port").unwrap_or(if server.is_sentinel { "26379" } else { "6379" })
}

/// Whether `host` can only be the name of a container.
fn is_name(host: &str) -> bool {
    !host.contains(['.', ':']) && host != "localhost"
}

fn container(own: &Definition, number: usize, folder: &Folder) -> Container {
    let image = own.image.clone().unwrap_or_else(|| own.name.with(""));
    let variables = own
        .environment
        .iter()
        .filter_map(|(name, value)| Some((name.clone(), folder.locate(value.as_ref().ok()?))));
    Container {
        name: if number == 1 {
            own.name.value.clone()
        } else {
            format!("{}-{number}", own.name.value)
        },
        container_name: own.container_name.clone(),
        quote: folder.quote(&own.name.with("")),
        syntax: if own.is_run { Syntax::Run } else { Syntax::Compose },
        keys: own.keys.clone(),
        image: Image::parse(&image.value, folder.quote(&image)),
        network: Network::Own(Vec::new()),
        extra_hosts: own.extra_hosts.clone(),
        ports: own.ports.clone(),
        mounts: own.mounts.clone(),
        environment: variables.collect(),
        ignored: Vec::new(),
        depends_on: own.depends_on.clone(),
        restarts: own.restarts,
        failure: None,
        server: None,
        calls: Vec::new(),
        formation: None,
    }
}

fn network(own: &Definition, name: &str, all: &[(&Definition, usize)]) -> Result<Network, Stop> {
    let mut networks = own.networks.clone();
    match &own.network_mode {
        None => {}
        Some(mode) if own.keys.contains_key("networks") => return Err(mode.stop(Gap::Yaml)),
        Some(mode) if mode.value == "host" => return Ok(Network::Host),
        Some(mode) if mode.value == "bridge" => networks[0].network = mode.value.clone(),
        Some(mode) => {
            let name = mode.value.split_once(':').map_or("", |(_, name)| name);
            let holder = all
                .iter()
                .position(|(other, _)| other.is_named(name) && other.network_mode.is_none());
            let holder = holder.filter(|_| own.ports.is_empty());
            return holder.map(Network::Shared).ok_or_else(|| mode.stop(Gap::Setting));
        }
    }
    let links = all.iter().flat_map(|(other, _)| &other.links);
    let links = links.filter(|link| link.split(':').next().is_some_and(|name| own.is_named(name)));
    let aliases: BTreeSet<&str> = links.flat_map(|link| link.split(':')).collect();
    for attachment in &mut networks {
        let mut names = aliases.clone();
        // Docker's default bridge resolves only the names of links.
        if attachment.network != "bridge" {
            let given = attachment.names.iter().chain(&own.container_name).chain(&own.hostname);
            names.extend(given.map(String::as_str).chain([name]));
        }
        attachment.names = names.iter().map(|name| name.to_lowercase()).collect();
    }
    Ok(Network::Own(networks))
}
