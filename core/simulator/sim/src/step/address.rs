//! The steps about addresses: where a node listens, which of its ports are closed or published,
//! what a host name resolves to, and where a client runs.

use std::borrow::Cow;
use std::fmt;
use std::net::Ipv4Addr;
use std::str::FromStr;

use hashslot_base::{Addr, TextError};
use hashslot_node::Service;
use serde::{Deserialize, Serialize};

use super::scan::{Scan, whole_number};
use super::{ClientKind, DiskState, Line, Name, Port, Step};

/// The default offset of the bus port from the client port.
pub const BUS_OFFSET: u16 = 10_000;

/// A step that changes how a node is reached.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum AddressStep {
    /// Restarts a killed or crashed node at another address.
    Restart { node: Port, data: DiskState, at: NodeAddress },
    /// Starts a new, empty node at an address.
    AddNode { node: Port, at: NodeAddress },
    /// Closes a port, or both: a firewall resets its connections and refuses new ones.
    Close { node: Port, only: Option<Service> },
    /// Opens a closed port, or both.
    Open { node: Port, only: Option<Service> },
    /// Maps an address of the outer network to the node's client port, and its bus port, if it has
    /// one, to the node's bus port. Replaces the node's earlier mapping.
    Publish { node: Port, at: NodeAddress },
    /// Makes a host name resolve to an IP address.
    Name { host: String, target: NameTarget },
    /// Creates a named client at a place.
    Client { name: Name, kind: ClientKind, via: Port, place: ClientPlace },
}

/// An address as a step writes it: `IP[:PORT[@BUS-PORT]]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeAddress {
    ip: Ipv4Addr,
    port: Option<u16>,
    bus_port: Option<u16>,
}

/// What a host name resolves to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NameTarget {
    /// The IP address that this node has now. The name does not follow the node.
    Node(Port),
    /// This IP address.
    Ip(Ipv4Addr),
}

/// Where a client runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientPlace {
    /// In the outer network, which reaches only published ports.
    Outside,
    /// Beside this node, on its side of every cut and partition.
    Beside(Port),
}

const SERVICES: &[(&str, Service)] = &[("bus", Service::Bus), ("client", Service::Client)];

impl NodeAddress {
    /// The IP address.
    pub fn ip(self) -> Ipv4Addr {
        self.ip
    }

    /// The bus port, if one was written.
    pub fn bus_port(self) -> Option<u16> {
        self.bus_port
    }

    /// Completes the address. Without a port it has both ports of `usual`; with a port alone, the
    /// bus port is 10,000 higher.
    pub fn or(self, usual: Addr) -> Addr {
        let Some(port) = self.port else { return Addr { ip: self.ip, ..usual } };
        let bus_port = self.bus_port.unwrap_or(port.saturating_add(BUS_OFFSET));
        Addr { ip: self.ip, port, bus_port }
    }

    /// Parses the address of the first node of a setup. The error says what would be right.
    pub fn parse_first(text: &str) -> Result<NodeAddress, &'static str> {
        let address: NodeAddress = text.parse()?;
        match address.ip.octets() {
            [127, 0, 0, _] => Err("127.0.0.1 is shared: write another, as in 198.51.100.11"),
            _ => Ok(address),
        }
    }
}

impl FromStr for NodeAddress {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<NodeAddress, &'static str> {
        const FORM: &str = "write IP, IP:PORT or IP:PORT@BUS-PORT, as in 198.51.100.11:6379";
        let (client, bus) = text.split_once('@').map_or((text, None), |(it, bus)| (it, Some(bus)));
        let (ip, port) = client.split_once(':').map_or((client, None), |(ip, it)| (ip, Some(it)));
        let number = |text: &str| {
            let number = whole_number(text).and_then(|it| u16::try_from(it).ok());
            number.filter(|&it| it > 0).ok_or("a port is a number from 1 to 65535")
        };
        let ip: Ipv4Addr = ip.parse().map_err(|_| FORM)?;
        let (port, bus_port) = (port.map(number).transpose()?, bus.map(number).transpose()?);
        match (port, bus_port) {
            _ if !(1..224).contains(&ip.octets()[0]) => {
                Err("a machine has an IP address from 1.0.0.0 to 223.255.255.255")
            }
            (None, Some(_)) => Err(FORM),
            (Some(port), None) if port > Port::MAX => {
                Err("the bus port is 10000 higher: write a port up to 55535, or add @BUS-PORT")
            }
            (Some(port), Some(bus)) if port == bus => Err("the bus needs a port of its own"),
            _ => Ok(NodeAddress { ip, port, bus_port }),
        }
    }
}

impl AddressStep {
    /// Returns the ports of the nodes that the step names.
    pub(super) fn ports(&self) -> Vec<Port> {
        match *self {
            AddressStep::Client { via, place: ClientPlace::Beside(node), .. } => vec![via, node],
            AddressStep::Restart { node, .. }
            | AddressStep::AddNode { node, .. }
            | AddressStep::Close { node, .. }
            | AddressStep::Open { node, .. }
            | AddressStep::Publish { node, .. }
            | AddressStep::Name { target: NameTarget::Node(node), .. }
            | AddressStep::Client { via: node, place: ClientPlace::Outside, .. } => vec![node],
            AddressStep::Name { target: NameTarget::Ip(_), .. } => Vec::new(),
        }
    }
}

impl Step {
    /// Returns `restart`, `add node` or `client` without its address or place; any other step
    /// unchanged.
    pub fn without_address(&self) -> Cow<'_, Step> {
        Cow::Owned(match *self {
            Step::Address(AddressStep::Restart { node, data, .. }) => Step::Restart { node, data },
            Step::Address(AddressStep::AddNode { node, .. }) => Step::AddNode(node),
            Step::Address(AddressStep::Client { ref name, kind, via, .. }) => {
                Step::Client { name: name.clone(), kind, via }
            }
            _ => return Cow::Borrowed(self),
        })
    }
}

impl From<AddressStep> for Line {
    fn from(step: AddressStep) -> Line {
        Line::Step(Step::Address(step))
    }
}

pub(super) fn address(scan: &mut Scan) -> Result<NodeAddress, TextError> {
    let found = scan.text("address")?;
    found.parse().map_err(|help| scan.error_at_last(format!("`{found}` is not an address"), help))
}

pub(super) fn close(scan: &mut Scan) -> Result<Line, TextError> {
    Ok(AddressStep::Close { node: scan.port()?, only: service(scan)? }.into())
}

pub(super) fn open(scan: &mut Scan) -> Result<Line, TextError> {
    Ok(AddressStep::Open { node: scan.port()?, only: service(scan)? }.into())
}

fn service(scan: &mut Scan) -> Result<Option<Service>, TextError> {
    (!scan.is_at_end()).then(|| scan.choice("kind of port", SERVICES)).transpose()
}

pub(super) fn publish(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    scan.keyword("at")?;
    Ok(AddressStep::Publish { node, at: address(scan)? }.into())
}

pub(super) fn name(scan: &mut Scan) -> Result<Line, TextError> {
    let host = scan.text("host name")?.to_ascii_lowercase();
    let is_name = host.starts_with(|it: char| it.is_ascii_alphabetic())
        && host.len() <= 255
        && host.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_.".contains(&it));
    if !is_name {
        let help = "use letters, digits, -, _ and ., and a letter first";
        return Err(scan.error_at_last(format!("`{host}` is not a host name"), help));
    }
    scan.keyword("for")?;
    let found = scan.text("node or IP address")?;
    let target = Port::parse(&found).map(NameTarget::Node);
    let target = target.or_else(|| found.parse().ok().map(NameTarget::Ip)).ok_or_else(|| {
        let message = format!("`{found}` is neither a node nor an IP address");
        scan.error_at_last(message, "write, for example, 7001 or 198.51.100.12")
    })?;
    Ok(AddressStep::Name { host, target }.into())
}

/// Parses the optional place at the end of `$ client`.
pub(super) fn place(scan: &mut Scan) -> Result<Option<ClientPlace>, TextError> {
    if scan.eat("outside") {
        return Ok(Some(ClientPlace::Outside));
    }
    Ok(scan.after("beside", Scan::port)?.map(ClientPlace::Beside))
}

impl fmt::Display for AddressStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = |only: &Option<Service>| {
            let row = SERVICES.iter().find(|(_, service)| Some(*service) == *only);
            row.map_or_else(String::new, |(word, _)| format!(" {word}"))
        };
        match self {
            AddressStep::Restart { node, data, at } => write!(f, "$ restart {node}{data} at {at}"),
            AddressStep::AddNode { node, at } => write!(f, "$ add node {node} at {at}"),
            AddressStep::Close { node, only } => write!(f, "$ close {node}{}", word(only)),
            AddressStep::Open { node, only } => write!(f, "$ open {node}{}", word(only)),
            AddressStep::Publish { node, at } => write!(f, "$ publish {node} at {at}"),
            AddressStep::Name { host, target } => match target {
                NameTarget::Node(node) => write!(f, "$ name {host} for {node}"),
                NameTarget::Ip(ip) => write!(f, "$ name {host} for {ip}"),
            },
            AddressStep::Client { name, kind, via, place } => {
                write!(f, "$ client {name} {kind} via {via} ")?;
                match place {
                    ClientPlace::Outside => f.write_str("outside"),
                    ClientPlace::Beside(node) => write!(f, "beside {node}"),
                }
            }
        }
    }
}

impl fmt::Display for NodeAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.ip.fmt(f)?;
        self.port.iter().try_for_each(|port| write!(f, ":{port}"))?;
        self.bus_port.iter().try_for_each(|port| write!(f, "@{port}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_print_as_they_were_written() {
        for line in [
            "$ restart 7001 without nodes.conf at 10.0.0.5",
            "$ add node 7006 at 10.0.0.5:6379@16000",
            "$ close 7001",
            "$ open 7001 client",
            "$ publish 7001 at 192.0.2.10:7001",
            "$ name redis-1.example for 10.0.0.5",
            "$ client app aware via 7000 beside 7001",
            "$ client app plain via 7000 outside",
        ] {
            assert_eq!(Step::parse(line).unwrap().to_string(), line);
        }
    }

    #[test]
    fn an_address_that_no_node_can_have_is_an_error() {
        let ports = [":0", ":60000", ":7@7", "@7", ":", ":07", ":1@70000"];
        let ports = ports.map(|ports| format!("10.0.0.1{ports}"));
        for text in ports.iter().map(String::as_str).chain(["0.0.0.0", "224.0.0.1", "::1", "a"]) {
            assert!(text.parse::<NodeAddress>().is_err(), "{text}");
        }
    }
}
