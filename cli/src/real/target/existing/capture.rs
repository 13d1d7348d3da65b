//! Reads the topology of an existing cluster: slot owners and their replicas.
//!
//! Its nodes are mapped to lesson ports: masters in order of their first slot, from 7000; then the
//! first replica of each in the same order, then the second ones. Nodes without slots come last.
//!
//! Nodes are contacted at the endpoints that the cluster advertises to clients: CLUSTER SLOTS shows
//! the preferred endpoint type (since 7.0), and CLUSTER NODES has each node's IP and hostname.

use std::fmt::Display;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use hashslot_core::analysis::deploy::topology::{KnownNode, canonical_order};
use hashslot_core::base::{NodeId, SlotRange};
use hashslot_core::lesson::Stage;
use hashslot_core::sim::step::Port;
use hashslot_core::store::Reply;

use super::login::Login;
use super::warm_up::wait_until_listed;
use crate::real::observe::connection::Connection;
use crate::real::{Endpoint, LiveError, NodeEntry, Topology};

/// The timeout for connecting to a node and for each reply.
pub const REPLY_TIMEOUT: Duration = Duration::from_secs(2);

/// The topology of an existing cluster.
#[derive(Clone, Debug)]
pub struct CapturedCluster {
    /// The nodes, in the order of their lesson ports.
    pub members: Vec<CapturedNode>,
    pub current_epoch: u64,
    /// The Redis version, such as `7.0.15`.
    pub version: String,
}

/// One node of an existing cluster.
#[derive(Clone, Debug)]
pub struct CapturedNode {
    pub port: Port,
    /// The address at which this machine reaches the node.
    pub place: SocketAddr,
    /// The IP address and hostname by which the cluster may refer to the node.
    pub hosts: Vec<String>,
    pub id: NodeId,
    /// For a replica, the index of its master in the cluster's members.
    pub master: Option<usize>,
    pub config_epoch: u64,
    pub slots: Vec<SlotRange>,
}

/// Connects to a node, and authenticates if `login` is given.
pub fn connect(to: SocketAddr, login: Option<&Login>) -> Result<Connection, LiveError> {
    let mut connection = Connection::open(to, REPLY_TIMEOUT).map_err(|error| {
        LiveError::new(format!(
            "{to} cannot be reached: {error}; check that a node runs there, and that this machine \
             may connect to it"
        ))
    })?;
    log_in(&mut connection, &to, login)?;
    Ok(connection)
}

/// Sends AUTH if `login` is given. `to` names the node in error messages.
pub fn log_in(
    connection: &mut Connection,
    to: &dyn Display,
    login: Option<&Login>,
) -> Result<(), LiveError> {
    let Some(login) = login else { return Ok(()) };
    match connection.send(&login.auth_args()) {
        Ok(reply) if login.is_accepted(&reply) => Ok(()),
        Ok(Reply::Error(error)) => Err(refused(to, &error)),
        Ok(_) | Err(_) => {
            Err(LiveError::new(format!("{to} does not answer AUTH; does it want TLS?")))
        }
    }
}

/// Converts a node's error reply into an error with a remedy. The reply contains no secrets.
fn refused(at: &dyn Display, error: &str) -> LiveError {
    let code = error.split(' ').next().unwrap_or_default();
    LiveError::new(match code {
        "WRONGPASS" => format!(
            "{at} does not accept this password: check HASHSLOT_USER and HASHSLOT_PASSWORD, or the \
             file of --password-file"
        ),
        "NOAUTH" => format!(
            "{at} needs a password: set HASHSLOT_PASSWORD, or name a file with --password-file"
        ),
        "ERR" if error.contains("cluster support disabled") => {
            format!("{at} is not a node of a cluster: name another node")
        }
        "ERR" if error.contains("AUTH") => {
            format!("{at} has no password: leave HASHSLOT_PASSWORD and --password-file out")
        }
        _ => format!("{at} answers: {error}; use a user with more permissions"),
    })
}

/// Sends a command whose reply is a string.
fn text(connection: &mut Connection, at: SocketAddr, words: &[&str]) -> Result<String, LiveError> {
    match connection.send(words) {
        Ok(Reply::Bulk(text) | Reply::Verbatim { text, .. }) => {
            Ok(String::from_utf8_lossy(&text).into_owned())
        }
        Ok(Reply::Error(error)) => Err(refused(&at, &error)),
        Ok(_) => {
            Err(LiveError::new(format!("{at} is not a Redis server: name a node of a cluster")))
        }
        Err(error) => Err(LiveError::new(format!("{at} does not answer: {error}; is it a node?"))),
    }
}

impl CapturedCluster {
    /// Reads the topology from the node at `at`. Fails unless the cluster is healthy and has no
    /// open slots.
    pub fn of(at: SocketAddr, login: Option<&Login>) -> Result<CapturedCluster, LiveError> {
        let mut connection = connect(at, login)?;
        let info = text(&mut connection, at, &["CLUSTER", "INFO"])?;
        let field = |name: &str| {
            let mut lines = info.lines().filter_map(|line| line.trim_end().split_once(':'));
            lines.find(|(known, _)| *known == name).map(|(_, value)| value.to_owned())
        };
        if field("cluster_state").as_deref() != Some("ok") {
            return Err(LiveError::new(format!(
                "the cluster of {at} is in the state fail: fix it first; redis-cli --cluster \
                 check {at} says what is wrong"
            )));
        }
        let nodes = text(&mut connection, at, &["CLUSTER", "NODES"])?;
        let server = text(&mut connection, at, &["INFO", "server"])?;
        let version = server.lines().find_map(|line| line.strip_prefix("redis_version:"));
        let version = version.unwrap_or("unknown").trim().to_owned();
        let view = Topology::parse(&nodes);
        let view = view.ok_or_else(|| LiveError::new(format!("{at} has no CLUSTER NODES")))?;
        let slots = connection.send(&["CLUSTER", "SLOTS"]).unwrap_or(Reply::Null);
        let members = members(at, view, EndpointType::read(&slots))?;
        let nodes = members.iter().map(|member| connect(member.place, login));
        let mut nodes: Vec<Connection> = nodes.collect::<Result<_, LiveError>>()?;
        let serve = |member: &&CapturedNode| !member.slots.is_empty() || member.master.is_some();
        wait_until_listed(&mut nodes, members.iter().filter(serve).count());
        let current_epoch = field("cluster_current_epoch").and_then(|text| text.parse().ok());
        Ok(CapturedCluster { members, current_epoch: current_epoch.unwrap_or(0), version })
    }

    /// Checks that the cluster fits a lesson's stage: the same number of masters, each with at
    /// least as many replicas.
    pub fn must_have(&self, stage: &Stage) -> Result<(), LiveError> {
        let masters: Vec<usize> = (0..self.members.len())
            .filter(|&index| !self.members[index].slots.is_empty())
            .collect();
        let replicas_of = |index: &usize| {
            self.members.iter().filter(|member| member.master == Some(*index)).count()
        };
        let fewest = masters.iter().map(replicas_of).min().unwrap_or(0);
        let fits = stage.empty == 0
            && stage.sentinels == 0
            && masters.len() == usize::from(stage.masters)
            && fewest >= usize::from(stage.replicas);
        let wanted = match stage.empty {
            0 if stage.sentinels > 0 => "Sentinels".to_owned(),
            0 => format!("{} masters with {} replicas each", stage.masters, stage.replicas),
            empty => format!("{empty} nodes that know no other node"),
        };
        let found = masters.len();
        let remedy = "name another cluster, or play the lesson on processes";
        match fits {
            true => Ok(()),
            false => Err(LiveError::new(format!(
                "the lesson begins with {wanted}, and this cluster has {found} masters with \
                 {fewest} replicas at least: {remedy}"
            ))),
        }
    }
}

fn members(
    at: SocketAddr,
    view: Topology,
    prefers: EndpointType,
) -> Result<Vec<CapturedNode>, LiveError> {
    let ill =
        |row: &&NodeEntry| ["fail", "fail?", "handshake", "noaddr"].iter().any(|f| row.has(f));
    if let Some(row) = view.rows.iter().find(ill) {
        let what = row.flags.iter().cloned().collect::<Vec<_>>().join(",");
        return Err(LiveError::new(format!(
            "{at} has marked {} as {what}: fix the cluster first, or use CLUSTER FORGET",
            row.address
        )));
    }
    if let Some(row) = view.rows.iter().find(|row| !row.moving.is_empty()) {
        return Err(LiveError::new(format!(
            "{} has an open slot: finish the migration first (hashslot doctor {at} says how)",
            row.address
        )));
    }
    let known = |row: &NodeEntry| KnownNode {
        id: row.id,
        master: row.master,
        slots: row.slots.clone(),
        has_failed: false,
    };
    let known: Vec<KnownNode> = view.rows.iter().map(known).collect();
    let seats = canonical_order(&known).into_iter().enumerate();
    seats
        .map(|(index, seat)| member(index, &view.rows[seat.known], seat.master, (at.ip(), prefers)))
        .collect()
}

fn member(
    index: usize,
    row: &NodeEntry,
    master: Option<usize>,
    (asked, prefers): (IpAddr, EndpointType),
) -> Result<CapturedNode, LiveError> {
    let port = u16::try_from(index).ok().and_then(|index| Stage::FIRST_PORT.checked_add(index));
    let (Some(endpoint), Some(port)) = (Endpoint::parse(&row.address), port.and_then(Port::new))
    else {
        return Err(LiveError::new(format!(
            "the address `{}` of a node cannot be read: it should be HOST:PORT@BUS-PORT",
            row.address
        )));
    };
    let hosts = vec![endpoint.host.clone(), endpoint.hostname.clone()];
    let place = prefers.choose(endpoint).resolve(asked).map_err(|error| {
        LiveError::new(format!(
            "the node `{}` cannot be found: {error}; this machine must know the name",
            row.address
        ))
    })?;
    let (config_epoch, slots) = (row.config_epoch, row.slots.clone());
    Ok(CapturedNode { port, place, hosts, id: row.id, master, config_epoch, slots })
}

/// The endpoint type that a cluster advertises to clients (`cluster-preferred-endpoint-type`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum EndpointType {
    Ip,
    Hostname,
    /// `unknown-endpoint`: only ports are advertised, and clients keep the host they connected to.
    Unknown,
}

impl EndpointType {
    /// Infers the endpoint type from the first node in a CLUSTER SLOTS reply.
    fn read(slots: &Reply) -> EndpointType {
        let first = |reply: &Reply, index: usize| match reply {
            Reply::Array(items) => items.get(index).cloned(),
            _ => None,
        };
        let node = first(slots, 0).and_then(|run| first(&run, 2));
        match node.and_then(|node| first(&node, 0)) {
            Some(Reply::Null | Reply::NullArray) => EndpointType::Unknown,
            Some(Reply::Bulk(host)) => match std::str::from_utf8(&host) {
                Ok(host) if host.is_empty() || host.parse::<IpAddr>().is_ok() => EndpointType::Ip,
                Ok(_) | Err(_) => EndpointType::Hostname,
            },
            Some(_) | None => EndpointType::Ip,
        }
    }

    /// Sets the endpoint's host to the one that clients should use, falling back to the IP if there
    /// is no hostname.
    fn choose(self, endpoint: Endpoint) -> Endpoint {
        let host = match self {
            EndpointType::Hostname if !endpoint.hostname.is_empty() => endpoint.hostname.clone(),
            EndpointType::Ip | EndpointType::Hostname => endpoint.host.clone(),
            EndpointType::Unknown => String::new(),
        };
        Endpoint { host, ..endpoint }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(id: char, port: u16, flags: &str, master: char, slots: &str) -> String {
        let master = if master == '-' { "-".to_owned() } else { master.to_string().repeat(40) };
        let id = id.to_string().repeat(40);
        format!("{id} 10.0.0.1:{port}@1{port} {flags} {master} 0 1 1 connected {slots}\n")
    }

    fn found(lines: &[String]) -> Result<Vec<CapturedNode>, LiveError> {
        let at = "10.0.0.1:6379".parse().unwrap();
        members(at, Topology::parse(&lines.concat()).unwrap(), EndpointType::Ip)
    }

    #[test]
    fn nodes_are_named_by_their_slots_and_their_masters() {
        let lines = [
            line('d', 6382, "slave", 'a', ""),
            line('a', 6380, "master", '-', "9000-16383"),
            line('b', 6379, "myself,master", '-', "0-8999"),
            line('e', 6383, "slave", 'b', ""),
            line('c', 6384, "slave", 'b', ""),
        ];
        let members = found(&lines).unwrap();
        let seen: Vec<(u16, u16, Option<usize>)> = members
            .iter()
            .map(|member| (member.port.number(), member.place.port(), member.master))
            .collect();
        let wanted = [
            (7000, 6379, None),
            (7001, 6380, None),
            (7002, 6384, Some(0)),
            (7003, 6382, Some(1)),
            (7004, 6383, Some(0)),
        ];
        assert_eq!(seen, wanted);
    }

    #[test]
    fn a_cluster_that_is_not_well_is_refused() {
        let ill = [line('a', 6379, "master,fail?", '-', "0-16383")];
        assert!(found(&ill).unwrap_err().to_string().contains("fix the cluster first"));
        let open = [line('a', 6379, "master", '-', "0-16383 [5->-b]")];
        assert!(found(&open).unwrap_err().to_string().contains("has an open slot"));
    }

    #[test]
    fn an_auth_error_is_reported_with_a_remedy() {
        let at: SocketAddr = "10.0.0.1:6379".parse().unwrap();
        let said = |error: &str| refused(&at, error).to_string();
        assert!(said("NOAUTH Authentication required.").contains("set HASHSLOT_PASSWORD"));
        assert!(said("WRONGPASS invalid").contains("check HASHSLOT_USER"));
        let no_cluster = "ERR This instance has cluster support disabled";
        assert!(said(no_cluster).contains("not a node of a cluster"));
    }

    #[test]
    fn nodes_are_looked_for_where_clients_are_told_to() {
        let id = "a".repeat(40);
        let place = |address: &str, endpoint: Reply| {
            let text = format!("{id} {address} myself,master - 0 1 1 connected 0-16383\n");
            let node = Reply::Array(vec![endpoint, Reply::Integer(6379)]);
            let run = Reply::Array(vec![Reply::Integer(0), Reply::Integer(16383), node]);
            let prefers = EndpointType::read(&Reply::Array(vec![run]));
            let at = "10.0.0.9:6379".parse().unwrap();
            let found = members(at, Topology::parse(&text).unwrap(), prefers).unwrap();
            found[0].place.to_string()
        };
        let rows = [
            ("10.0.0.1:6379@16379", Reply::bulk("10.0.0.1"), "10.0.0.1:6379"),
            ("10.0.0.1:6379@16379,localhost", Reply::bulk("localhost"), "127.0.0.1:6379"),
            ("10.0.0.1:6379@16379", Reply::bulk("?"), "10.0.0.1:6379"),
            ("10.0.0.1:6379@16379,no.such.name", Reply::Null, "10.0.0.9:6379"),
            (":6379@16379", Reply::bulk(""), "10.0.0.9:6379"),
            ("::1:6379@16379", Reply::bulk("::1"), "[::1]:6379"),
        ];
        for (address, endpoint, wanted) in rows {
            assert_eq!(place(address, endpoint), wanted, "{address}");
        }
    }
}
