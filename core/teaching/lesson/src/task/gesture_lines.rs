//! The script lines that the [`Operator`](super::Operator) shares with the lab's menus and forms. A
//! `seed` is the address through which redis-cli finds the cluster.

use std::fmt::Display;
use std::net::{Ipv4Addr, SocketAddrV4};

/// A call of `redis-cli --cluster`.
pub fn manage(arguments: &str) -> String {
    format!("$ redis-cli --cluster {arguments}")
}

/// Starts an empty node, and returns its address too. If the `others` have IP addresses of their
/// own, it gets the next one.
pub fn start(node: u16, others: impl Iterator<Item = SocketAddrV4>) -> (String, SocketAddrV4) {
    let Some(last) = others.filter(|address| !address.ip().is_loopback()).max() else {
        return (format!("$ add node {node}"), SocketAddrV4::new(Ipv4Addr::LOCALHOST, node));
    };
    let ip = Ipv4Addr::from_bits(last.ip().to_bits().wrapping_add(1));
    let address = SocketAddrV4::new(ip, last.port());
    (format!("$ add node {node} at {address}"), address)
}

/// Lets the node at `new` join as a replica of `master`, or else without slots.
pub fn join(seed: SocketAddrV4, new: SocketAddrV4, master: Option<u16>) -> String {
    let role = master.map(|master| format!(" --cluster-slave --cluster-master-id <id {master}>"));
    manage(&format!("add-node {new} {seed}{}", role.unwrap_or_default()))
}

/// Moves the lowest `count` slots of `source`.
pub fn reshard<N: Display>(
    seed: SocketAddrV4,
    source: N,
    target: N,
    count: impl Display,
) -> String {
    manage(&format!(
        "reshard {seed} --cluster-from <id {source}> --cluster-to <id {target}> --cluster-slots \
         {count} --cluster-yes"
    ))
}
