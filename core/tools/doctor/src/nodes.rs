//! The nodes of a report, and their names.

use std::collections::BTreeMap;

use hashslot_base::NodeId;
use hashslot_diagnosis::sorting::Arrange;
use hashslot_sim::step::Port;

use crate::case::{Case, port_in_copy};
use crate::copy::compare::flags;
use crate::copy::layout::Layout;
use crate::copy::members::Member;
use crate::copy::moves::{self, is_ip};
use crate::paste::Row;
use crate::report::Node;

/// The longest chain of replicas that is listed under its master.
const CHAIN_MAX: usize = 8;

/// The display name of each node: the `given` one, its host if unique, its address, or its id.
pub fn names(layout: &Layout, given: &BTreeMap<NodeId, String>) -> Vec<String> {
    let short: Vec<Option<&str>> =
        layout.members.iter().map(|member| host_name(layout, member)).collect();
    let uses = count(short.iter().flatten().copied());
    let name = |(member, short): (&Member, &Option<&str>)| {
        let short = short.filter(|name| uses[name] == 1).map(str::to_owned);
        let short = given.get(&member.row.id).cloned().or(short);
        short.or_else(|| address(member.process())).unwrap_or_else(|| short_id(member.row.id))
    };
    let names: Vec<String> = layout.members.iter().zip(&short).map(name).collect();
    let uses = count(names.iter().map(String::as_str));
    let distinct = |(member, name): (&Member, &String)| match uses[name.as_str()] {
        1 => name.clone(),
        _ => format!("{name} ({})", short_id(member.row.id)),
    };
    layout.members.iter().zip(&names).map(distinct).collect()
}

/// Lists the members, each master followed by its replicas, and then the entries in handshake.
pub fn list(case: &Case) -> Vec<Node> {
    let Case { layout, names, copy, .. } = case;
    let master_of = |node: usize| layout.row(node).master.and_then(|id| layout.index_of(id));
    let mut order: Vec<usize> = (0..layout.members.len()).collect();
    // A replica of a replica follows that replica. Contradictory tables can have a cycle.
    order.arrange_by(|&node| {
        let chain = std::iter::successors(Some(node), |&node| master_of(node));
        let mut path: Vec<usize> = chain.take(CHAIN_MAX).collect();
        path.reverse();
        path
    });
    let member = |index: usize| {
        let row = layout.row(index);
        Node {
            master: master_of(index)
                .map(|master| names[master].clone())
                .or(row.master.map(short_id)),
            port_in_copy: copy.as_ref().and(port_in_copy(index)).map(Port::number),
            ..node(row, names[index].clone())
        }
    };
    let handshakes = layout.snapshot.view().handshakes.iter().map(|row| node(row, name_of(row)));
    order.into_iter().map(member).chain(handshakes).collect()
}

/// The display name of a node outside the cluster, such as one in handshake.
pub fn name_of(row: &Row) -> String {
    address(row).unwrap_or_else(|| short_id(row.id))
}

/// The client address as `host:port`, if the entry has one.
pub fn address(row: &Row) -> Option<String> {
    let port = client_port(row);
    (port != 0 && !row.has("noaddr")).then(|| format!("{}:{port}", row.host))
}

/// The plain port, or the TLS port of a node that has no other.
pub fn client_port(row: &Row) -> u16 {
    if row.port == 0 { row.tls_port.unwrap_or(0) } else { row.port }
}

/// The first eight digits of an id.
pub fn short_id(id: NodeId) -> String {
    id.to_string().chars().take(8).collect()
}

fn node(row: &Row, name: String) -> Node {
    Node {
        name,
        id: row.id.to_string(),
        address: address(row),
        hostname: row.hostname.clone(),
        master: None,
        slots: row.slots.clone(),
        flags: flags(row).into_iter().map(str::to_owned).collect(),
        port_in_copy: None,
    }
}

fn host_name<'a>(layout: &'a Layout, member: &'a Member) -> Option<&'a str> {
    let row = member.process();
    let is_name = |host: &&str| !host.is_empty() && !is_ip(host);
    let name =
        [row.hostname.as_deref(), Some(row.host.as_str())].into_iter().flatten().find(is_name);
    let at_address = || layout.snapshot.paste.hosts.iter().find(|host| host.ip == row.host);
    name.and_then(|name| name.split('.').next()).or_else(|| {
        moves::listed(&layout.snapshot, member).or_else(at_address).map(|host| host.name.as_str())
    })
}

fn count<'a>(names: impl Iterator<Item = &'a str>) -> BTreeMap<&'a str, usize> {
    let mut uses = BTreeMap::new();
    names.for_each(|name| *uses.entry(name).or_default() += 1);
    uses
}
