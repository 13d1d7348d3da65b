//! The addresses at which this machine reaches the server in a container.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use bollard::models::PortBinding;

use super::inspection::{Attachment, Inspection, Namespace};
use crate::backend::docker::Docker;
use crate::error::LiveError;
use crate::observe::Endpoint;

const DEFAULT_PORT: u16 = 6379;
const BUS_PORT_OFFSET: u16 = 10_000;

/// A way to a port inside a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Door {
    pub inner_port: u16,
    pub addr: SocketAddr,
}

/// The location of the engine, relative to this machine.
struct Location {
    /// The address of the engine's machine.
    engine: IpAddr,
    /// The addresses of this machine's interfaces.
    interfaces: Vec<IpAddr>,
}

/// Returns the candidates for the client port of a running container, best first. `port` is that
/// port, if it is known.
pub fn of(
    docker: &Docker,
    container: &Inspection,
    port: Option<u16>,
) -> Result<Vec<Door>, LiveError> {
    let engine = engine_ip(docker.address())?;
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let interfaces = interfaces.iter().map(if_addrs::Interface::ip).collect();
    let location = Location { engine, interfaces };
    // In a shared namespace, any other port may belong to a container that was not named.
    Ok(match container.namespace() {
        Namespace::Own => location.doors(container, &client_ports(container, port)),
        Namespace::Host => location.doors(container, port.as_slice()),
        Namespace::Of(owner) => location.doors(&Inspection::of(docker, owner)?, port.as_slice()),
    })
}

/// Returns the address of the machine of the engine at `address`.
fn engine_ip(address: &str) -> Result<IpAddr, LiveError> {
    let local = Ipv4Addr::LOCALHOST.into();
    let Some(("tcp" | "http", rest)) = address.split_once("://") else { return Ok(local) };
    let endpoint = Endpoint::parse(rest.trim_end_matches('/'));
    endpoint.and_then(|endpoint| Some(endpoint.resolve(local).ok()?.ip())).ok_or_else(|| {
        LiveError::engine(format!(
            "{address} cannot be resolved: set DOCKER_HOST to tcp://HOST:PORT"
        ))
    })
}

/// Returns `known`, and then the other exposed ports that may be for clients, such as a TLS port.
fn client_ports(container: &Inspection, known: Option<u16>) -> Vec<u16> {
    let exposed = container.ports.keys().filter_map(|key| key.strip_suffix("/tcp")?.parse().ok());
    let all: BTreeSet<u16> = exposed.chain([known.unwrap_or(DEFAULT_PORT)]).collect();
    let is_bus = |port: u16| port.checked_sub(BUS_PORT_OFFSET).is_some_and(|at| all.contains(&at));
    let others = all.iter().copied().filter(|&port| Some(port) != known && !is_bus(port));
    known.into_iter().chain(others).collect()
}

impl Location {
    fn doors(&self, container: &Inspection, ports: &[u16]) -> Vec<Door> {
        let mut doors = Vec::new();
        for &inner_port in ports {
            let bindings = container.ports.get(&format!("{inner_port}/tcp"));
            let bindings = bindings.into_iter().flatten().flatten();
            let published = bindings.filter_map(|binding| self.published(binding));
            let direct = || Some(SocketAddr::from((self.direct(container)?, inner_port)));
            let addr = published.min_by_key(SocketAddr::is_ipv6).or_else(direct);
            doors.extend(addr.map(|addr| Door { inner_port, addr }));
        }
        doors
    }

    fn published(&self, binding: &PortBinding) -> Option<SocketAddr> {
        let port = binding.host_port.as_ref()?.parse().ok()?;
        let ip = match binding.host_ip.as_deref().unwrap_or_default() {
            "" | "0.0.0.0" => self.engine,
            "::" => Ipv6Addr::LOCALHOST.into(),
            ip => ip.parse::<IpAddr>().ok()?,
        };
        (!ip.is_loopback() || self.engine.is_loopback()).then_some(SocketAddr::new(ip, port))
    }

    /// Returns the container's own address, if its bridge is on this machine. Anywhere else, that
    /// address may belong to an unrelated host.
    fn direct(&self, container: &Inspection) -> Option<IpAddr> {
        if container.namespace() == Namespace::Host {
            return Some(self.engine);
        }
        let is_local = |attachment: &&Attachment| {
            let is_ours = |gateway: Ipv4Addr| self.interfaces.contains(&gateway.into());
            self.engine.is_loopback() && attachment.gateway.is_some_and(is_ours)
        };
        container.attachments.iter().find(is_local).map(|attachment| attachment.ip.into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn doors(ports: &Value, known: Option<u16>, engine: &str, interface: &str) -> Vec<String> {
        let networks = json!({"net": {"IPAddress": "192.0.2.5", "Gateway": "192.0.2.1"}});
        let container = Inspection::from_json(
            json!({"NetworkSettings": {"Ports": ports, "Networks": networks}}),
        );
        let interfaces = vec![interface.parse().unwrap()];
        let location = Location { engine: engine.parse().unwrap(), interfaces };
        let doors = location.doors(&container, &client_ports(&container, known));
        doors.iter().map(|door| door.addr.to_string()).collect()
    }

    #[test]
    fn the_client_port_comes_first_and_the_bus_port_never() {
        let at = |port| json!([{"HostIp": "::", "HostPort": "1"}, {"HostPort": port}]);
        let ports = json!({"6380/tcp": at("80"), "7000/tcp": at("70"), "17000/tcp": at("170")});
        let found = doors(&ports, Some(7000), "127.0.0.1", "192.0.2.1");
        assert_eq!(found, ["127.0.0.1:70", "127.0.0.1:80"]);
    }

    #[test]
    fn a_containers_own_address_is_used_only_beside_its_bridge() {
        let ports = json!({"6379/tcp": null});
        assert_eq!(doors(&ports, None, "127.0.0.1", "192.0.2.1"), ["192.0.2.5:6379"]);
        assert!(doors(&ports, None, "127.0.0.1", "192.0.2.77").is_empty());
        assert!(doors(&ports, None, "203.0.113.1", "192.0.2.1").is_empty());
    }

    #[test]
    fn the_loopback_of_a_remote_engine_is_not_ours() {
        let on = |ip| json!({"6379/tcp": [{"HostIp": ip, "HostPort": "7001"}]});
        assert!(doors(&on("127.0.0.1"), None, "203.0.113.1", "127.0.0.1").is_empty());
        assert_eq!(doors(&on("0.0.0.0"), None, "203.0.113.1", "127.0.0.1"), ["203.0.113.1:7001"]);
    }
}
