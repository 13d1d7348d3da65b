//! Idle containers that hold the addresses of stopped nodes.
//!
//! A container that stops frees its address, and one that starts gets the lowest free address. So
//! two restarts could swap addresses, and a network without a configured subnet accepts no request
//! for a particular one. Holders therefore take every free address up to the node's, and only that
//! one is released for its start. Meanwhile it refuses connections, like a machine whose server
//! has died.

use std::collections::{BTreeMap, HashMap};
use std::net::Ipv4Addr;

use bollard::models::{
    ContainerCreateBody, EndpointIpamConfig, EndpointSettings, HealthConfig, HostConfig,
    NetworkInspect, NetworkingConfig,
};

use super::inspection::{Attachment, failed, list};
use super::member::Member;
use crate::backend::docker::{Docker, container};
use crate::backend::owner;
use crate::error::{LiveError, LiveResult};

/// The most free addresses below a node's that get a holder.
pub const GAPS_MAX: usize = 16;
/// How many holders may miss an address that the engine is still freeing.
const ATTEMPTS: usize = 4;
/// The arguments of a server that listens on no port and writes nothing to disk.
const IDLE: [&str; 6] = ["--port", "0", "--unixsocket", "/dev/shm/holder.sock", "--save", ""];

/// The holders of one run.
#[derive(Clone, Copy)]
pub struct Holders<'a> {
    pub docker: &'a Docker,
    pub run: &'a str,
}

impl Holders<'_> {
    /// Takes the addresses and DNS names of a stopped container.
    pub fn hold(self, member: &Member) -> LiveResult {
        member
            .attachments
            .iter()
            .try_for_each(|attachment| self.occupy(member, attachment).map(drop))
    }

    /// Starts holders until a container has the address, and returns that container's ID.
    fn occupy(self, member: &Member, attachment: &Attachment) -> Result<String, LiveError> {
        for _ in 0..ATTEMPTS {
            if let Some(occupant) = self.fill_gaps(member, attachment)?.occupant {
                return Ok(occupant);
            }
            let ipv4_address = attachment.is_static.then(|| attachment.ip.to_string());
            let aliases = attachment.aliases.iter().chain([&member.name]).cloned();
            let endpoint = EndpointSettings {
                ipam_config: Some(EndpointIpamConfig { ipv4_address, ..Default::default() }),
                // The default bridge has no DNS, and rejects aliases.
                aliases: (attachment.network != "bridge").then(|| aliases.collect()),
                ..EndpointSettings::default()
            };
            self.start(member, &attachment.network, endpoint)?;
        }
        Err(not_reserved(member))
    }

    /// Makes a stopped container's addresses the next ones that the engine assigns. It first takes
    /// any that is not held: the engine lists an address as free before it can assign it again.
    pub fn release(self, member: &Member) -> LiveResult {
        for attachment @ Attachment { ip, .. } in &member.attachments {
            let occupant = self.occupy(member, attachment)?;
            if occupant == member.id {
                continue;
            }
            let ours = list(self.docker, &[&format!("{}={}", owner::RUN, self.run)])?;
            if !ours.iter().any(|holder| holder.id.as_ref() == Some(&occupant)) {
                return Err(LiveError::engine(format!(
                    "the container {occupant:.12} has taken {ip}, the address of {}: start no \
                     container in the cluster's network during a replay",
                    member.name
                )));
            }
            let removal = container::remove(self.docker.api(), &occupant);
            self.docker.run(removal).map_err(|error| failed(&format!("release {ip}"), &error))?;
        }
        Ok(())
    }

    fn fill_gaps(self, member: &Member, attachment: &Attachment) -> Result<Usage, LiveError> {
        for _ in 0..=GAPS_MAX {
            let usage = Usage::of(self.docker, attachment)?;
            if usage.gaps == 0 {
                return Ok(usage);
            }
            self.start(member, &attachment.network, EndpointSettings::default())?;
        }
        Err(not_reserved(member))
    }

    /// Starts a holder. It runs the node's server, the only program known to be on the engine.
    fn start(self, member: &Member, network: &str, endpoint: EndpointSettings) -> LiveResult {
        let endpoints_config = Some(HashMap::from([(network.to_owned(), endpoint)]));
        let host = HostConfig { network_mode: Some(network.to_owned()), ..HostConfig::default() };
        let no_check = HealthConfig { test: Some(vec!["NONE".into()]), ..HealthConfig::default() };
        let body = ContainerCreateBody {
            image: Some(member.image.clone()),
            entrypoint: Some(vec![member.program.clone()]),
            cmd: Some(IDLE.map(str::to_owned).to_vec()),
            healthcheck: Some(no_check),
            host_config: Some(host),
            networking_config: Some(NetworkingConfig { endpoints_config }),
            ..ContainerCreateBody::default()
        };
        let name = format!("hashslot-address-{}", owner::new_run());
        let api = self.docker.api();
        let holder = self.docker.run(container::create(api, self.run, &name, body))?;
        let started = self.docker.run(api.start_container(&holder, None));
        started
            .map(drop)
            .map_err(|error| failed(&format!("hold the address of {}", member.name), &error))
    }
}

fn not_reserved(member: &Member) -> LiveError {
    LiveError::engine(format!(
        "the address of {} cannot be reserved: give it a fixed one (`ipv4_address`)",
        member.name
    ))
}

/// The state of a network's addresses, up to that of a node.
#[derive(Debug, PartialEq, Eq)]
pub struct Usage {
    /// The number of free addresses that the engine would give the node before its own.
    pub gaps: usize,
    /// The ID of the container that has the node's address.
    occupant: Option<String>,
}

impl Usage {
    pub fn of(docker: &Docker, attachment: &Attachment) -> Result<Usage, LiveError> {
        let name = &attachment.network;
        match docker.run(docker.api().inspect_network(name, None)) {
            Ok(network) => Ok(Usage::within(network, attachment)),
            Err(error) => Err(failed(&format!("inspect the network {name}"), &error)),
        }
    }

    fn within(network: NetworkInspect, attachment: &Attachment) -> Usage {
        let containers = network.containers.into_iter().flatten();
        let mut used: BTreeMap<Ipv4Addr, String> = containers
            .filter_map(|(id, endpoint)| Some((address(&endpoint.ipv4_address?)?, id)))
            .collect();
        let occupant = used.remove(&attachment.ip);
        let pools = network.ipam.and_then(|ipam| ipam.config).into_iter().flatten();
        let pools = pools.filter_map(|pool| Some((address(pool.subnet.as_ref()?)?, pool)));
        let pool = pools.filter(|(base, _)| *base < attachment.ip).max_by_key(|(base, _)| *base);
        let Some((base, pool)) = pool.filter(|_| !attachment.is_static) else {
            return Usage { gaps: 0, occupant };
        };
        let first = pool.ip_range.as_deref().and_then(address).unwrap_or(base);
        let auxiliary = pool.auxiliary_addresses.unwrap_or_default().into_values();
        let reserved = auxiliary.chain(pool.gateway).filter_map(|text| address(&text));
        let reserved: Vec<Ipv4Addr> = reserved.chain([base]).chain(attachment.gateway).collect();
        let is_free = |ip: &Ipv4Addr| !used.contains_key(ip) && !reserved.contains(ip);
        Usage { gaps: (first..attachment.ip).filter(is_free).count(), occupant }
    }
}

/// Parses an IPv4 address, with or without a prefix length.
fn address(text: &str) -> Option<Ipv4Addr> {
    text.split('/').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn usage(pool: &Value, host: u8, is_static: bool) -> Usage {
        let network = json!({
            "IPAM": {"Config": [{"Subnet": "fd00::/64"}, pool]},
            "Containers": {"a": {"IPv4Address": "192.0.2.3/24"}},
        });
        let attachment = Attachment {
            network: String::new(),
            ip: Ipv4Addr::new(192, 0, 2, host),
            gateway: Some(Ipv4Addr::new(192, 0, 2, 1)),
            is_static,
            aliases: Vec::new(),
        };
        Usage::within(serde_json::from_value(network).unwrap(), &attachment)
    }

    #[test]
    fn a_gap_is_a_lower_address_that_the_engine_could_assign() {
        let mut pool = json!({"Subnet": "192.0.2.0/24"});
        assert_eq!(usage(&pool, 2, false), Usage { gaps: 0, occupant: None });
        assert_eq!(usage(&pool, 3, false), Usage { gaps: 1, occupant: Some("a".into()) });
        assert_eq!(usage(&pool, 10, false).gaps, 7);
        assert_eq!(usage(&pool, 10, true).gaps, 0);
        pool["IPRange"] = json!("192.0.2.8/29");
        assert_eq!(usage(&pool, 10, false).gaps, 2);
        pool["AuxiliaryAddresses"] = json!({"router": "192.0.2.9"});
        assert_eq!(usage(&pool, 10, false).gaps, 1);
    }
}
