//! The shell commands that the steps of the simulator stand for on a Linux machine.

use hashslot_node::Service;
use hashslot_sim::World;
use hashslot_sim::step::{AddressStep, DiskState, Port, Step};

/// A shell comment with the extra options for Redis 8.12 and newer. `--bind` keeps the
/// unauthenticated bus port off the network once its protected mode is disabled.
const NEWER_SERVERS: &str =
    "# from Redis 8.12 on, add: --bind 127.0.0.1 --cluster-bus-port-protected-mode no";
const CLUSTER_MODE: &str = "--cluster-enabled yes";

/// Whether a result of [`real_command`] starts a cluster node.
pub fn starts_cluster_node(command: &str) -> bool {
    command.contains(CLUSTER_MODE)
}

/// Adds `NEWER_SERVERS`, the hint about Redis 8.12 options, to a cluster node's start command.
pub fn with_newer_servers(command: &str) -> String {
    format!("{command} {NEWER_SERVERS}")
}

/// Returns the Linux shell equivalent of `step`; `None` if there is none, or if the step already is
/// a real command.
pub fn real_command(step: &Step, world: &World) -> Option<String> {
    let signal = |name: &str, node: &Port| format!("pkill -{name} -f 'redis-server.*:{node}'");
    let start = |node: &Port| match world.setup().config.cluster_enabled.is_on() {
        true => format!("redis-server --port {node} {CLUSTER_MODE}"),
        false => format!("redis-server --port {node}"),
    };
    Some(match step {
        Step::AddNode(node) | Step::Restart { node, data: DiskState::Keep } => start(node),
        Step::Restart { node, data: DiskState::Empty } => {
            format!("rm -r dump.rdb appendonlydir; {}", start(node))
        }
        Step::Restart { node, data: DiskState::LostConfig } => {
            format!("rm -r nodes.conf dump.rdb appendonlydir; {}", start(node))
        }
        Step::AddSentinel(node) => format!("redis-sentinel sentinel.conf --port {node}"),
        Step::Kill(node) => signal("KILL", node),
        Step::Terminate(node) => signal("TERM", node),
        Step::Pause(node) => signal("STOP", node),
        Step::Resume(node) => signal("CONT", node),
        Step::Crash(_) => "poweroff --force --force".to_owned(),
        Step::Cut { .. } | Step::Partition(_) => "iptables -A INPUT -s PEER -j DROP".to_owned(),
        Step::Address(AddressStep::Close { node, only }) => firewall("-A", *node, *only, world)?,
        Step::Address(AddressStep::Open { node, only }) => firewall("-D", *node, *only, world)?,
        Step::Heal(_) => "iptables -D INPUT -s PEER -j DROP".to_owned(),
        Step::Slow { latency, .. } => format!("tc qdisc add dev eth0 root netem delay {latency}"),
        Step::Clock { offset, .. } => {
            format!("date --set '{:+} seconds'", offset.micros() as f64 / 1e6)
        }
        _ => return None,
    })
}

fn firewall(change: &str, node: Port, only: Option<Service>, world: &World) -> Option<String> {
    let addr = world.addr_of(node)?;
    let ports = match only {
        Some(Service::Client) => format!("--dport {}", addr.port),
        Some(Service::Bus) => format!("--dport {}", addr.bus_port),
        None => format!("-m multiport --dports {},{}", addr.port, addr.bus_port),
    };
    Some(format!("iptables {change} INPUT -p tcp {ports} -j REJECT --reject-with tcp-reset"))
}
