//! The script lines of gestures, which the [`Operator`](super::Operator) fills in. The forms of the
//! page show some of them while the user types. A `seed` is the address through which redis-cli
//! finds the cluster.

use std::fmt::Display;
use std::net::{Ipv4Addr, SocketAddrV4};

use hashslot_base::{SimDuration, Slot};
use hashslot_sim::step::Port;

/// The time allowed for a node to exit on SIGTERM. A master first waits for its replicas' offsets.
pub(super) const SHUTDOWN_WAIT: SimDuration = SimDuration::from_millis(500);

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

/// Lets `node` join as a replica of `master`, which is at `address`, without redis-cli.
pub(super) fn meet_and_replicate(node: Port, master: Port, address: SocketAddrV4) -> [String; 2] {
    [
        format!("{node}> CLUSTER MEET {} {}", address.ip(), address.port()),
        format!("{node}> CLUSTER REPLICATE <id {master}>"),
    ]
}

/// Makes the `reshard` line begin at the slot `first`, and not at the lowest one of its source.
pub(super) fn from_slot(reshard: &str, first: Slot) -> String {
    format!("{reshard} --sim-first-slot {first}")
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

/// Gives every master the same number of slots.
pub(super) fn rebalance(seed: SocketAddrV4) -> String {
    manage(&format!("rebalance {seed} --cluster-use-empty-masters"))
}

/// Gives all slots of `node` to the other owners.
pub(super) fn drain(seed: SocketAddrV4, node: u16) -> String {
    manage(&format!("rebalance {seed} --cluster-weight <id {node}>=0"))
}

/// Removes a node without slots from the cluster.
pub(super) fn remove(seed: SocketAddrV4, node: u16) -> String {
    manage(&format!("del-node {seed} <id {node}>"))
}

/// Migrates one key. `key` is quoted already.
pub(super) fn move_key(key: &str, source: u16, target: SocketAddrV4) -> String {
    format!("{source}> MIGRATE {} {} {key} 0 5000", target.ip(), target.port())
}

/// Assigns an open slot to its target, which must learn it first.
pub(super) fn hand_over(slot: Slot, source: u16, target: u16) -> Vec<String> {
    [target, source].map(|node| format!("{node}> CLUSTER SETSLOT {slot} NODE <id {target}>")).into()
}

/// Puts a node on a machine. One that runs on another is shut down, and started there.
pub(super) fn place(node: u16, machine: &str, runs_elsewhere: bool) -> Vec<String> {
    let place = format!("$ place {node} on {machine}");
    if !runs_elsewhere {
        return vec![place];
    }
    let (stop, start) = (format!("$ terminate {node}"), format!("$ restart {node}"));
    vec![stop, format!("$ run {SHUTDOWN_WAIT}"), place, start]
}
