//! The lines of a Docker guide, in which each node has an address of its own.
//!
//! The nodes of a sandbox share 127.0.0.1. If `--cluster create` names other machines, the sandbox
//! first restarts its empty nodes there, by ordinary steps.

use std::net::Ipv4Addr;

use hashslot_lesson::{Refusal, refusal};
use hashslot_message::Arg;
use hashslot_sim::World;
use hashslot_sim::redis_cli::{Address, Mode, Options, Subcommand};
use hashslot_sim::step::{Port, Step};
use hashslot_view::strangers;

use super::NODES_MAX;
use crate::Workspace;
use crate::request::RunRequest;
use crate::response::{LabResult, ResponseKind};
use crate::viewpoint::Viewpoint;

/// The IP address for the first host name. The others get the next ones.
const FIRST_IP: Ipv4Addr = Ipv4Addr::new(198, 51, 100, 11);

impl Workspace {
    /// Handles a request of the sandbox's user, after the steps that it needs.
    pub(crate) fn handle_in_sandbox(
        &mut self,
        request: RunRequest,
        viewpoint: &mut Viewpoint,
    ) -> LabResult {
        let steps = match redis_cli_options(&request) {
            Some(options) => preparation(self.player.session().world(), &options)?,
            None => Vec::new(),
        };
        for step in &steps {
            self.handle(step.clone().into(), viewpoint)?;
        }
        let mut response = self.handle(request, viewpoint)?;
        if let ResponseKind::Did { printed, .. } = &mut response
            && !steps.is_empty()
        {
            let lead = "# First, the sandbox starts its nodes at these addresses:".to_owned();
            let moves = steps.iter().filter(|step| !matches!(step, Step::Kill(_)));
            printed.splice(..0, [lead].into_iter().chain(moves.map(|step| format!("# {step}"))));
        }
        Ok(response)
    }
}

fn redis_cli_options(request: &RunRequest) -> Option<Options> {
    let Step::RedisCli(call) = request.step()? else { return None };
    call.options().ok()
}

/// Returns the steps that a call of redis-cli needs first, or why it cannot work.
fn preparation(world: &World, options: &Options) -> Result<Vec<Step>, Refusal> {
    match &options.mode {
        Mode::Cluster(Subcommand::Create(addresses)) if names_containers(world, addresses) => {
            moves(world, addresses)
        }
        Mode::Interactive | Mode::Command(_) | Mode::Scan if is_local(&options.server) => {
            let addrs = world.servers().filter_map(|(_, node, _)| world.addr_of(node));
            let same_port: Vec<_> = addrs.filter(|addr| addr.port == options.server.port).collect();
            match same_port.first() {
                Some(first) if same_port.iter().all(|addr| !addr.ip.is_loopback()) => {
                    Err(refusal!(
                        "each node has an address of its own: name one, as in redis-cli -h {ip} \
                     -p {port}",
                        ip = Arg::verbatim(first.ip),
                        port = Arg::verbatim(first.port),
                    ))
                }
                _ => Ok(Vec::new()),
            }
        }
        _ => Ok(Vec::new()),
    }
}

fn is_local(address: &Address) -> bool {
    ["127.0.0.1", "localhost"].contains(&address.host.as_str())
}

/// Whether the addresses are those of other machines, and their ports do not tell the nodes apart.
fn names_containers(world: &World, addresses: &[Address]) -> bool {
    let has_node = |(index, address): (usize, &Address)| {
        world.node_at(address.endpoint()).is_some()
            && addresses[..index].iter().all(|earlier| earlier.port != address.port)
    };
    let is_repeated = |(index, address)| addresses[..index].contains(address);
    !world.hosts().has_machines()
        && addresses.len() <= NODES_MAX as usize
        && !addresses.iter().any(is_local)
        && !addresses.iter().enumerate().any(is_repeated)
        && !addresses.iter().enumerate().all(has_node)
}

/// Returns the steps that put an empty node at each address. Missing nodes are added.
fn moves(world: &World, addresses: &[Address]) -> Result<Vec<Step>, Refusal> {
    let (empty, count) = (strangers(world), world.servers().count());
    if empty.len() < addresses.len().min(count) {
        return Err(refusal!(
            "this line needs empty nodes: choose New, and start with Empty nodes"
        ));
    }
    let last = world.servers().map(|(_, node, _)| node.number()).max();
    let free = last.map_or(world.setup().first_port, |last| last + 1);
    let nodes = empty.iter().copied().chain(free..=Port::MAX);
    let is_running = |node| {
        world.servers().any(|(_, port, server)| port.number() == node && server.is_running())
    };
    let mut steps = Vec::new();
    for (index, (Address { host, port }, node)) in addresses.iter().zip(nodes).enumerate() {
        let first_use = addresses.iter().position(|other| other.host == *host).unwrap_or(index);
        let written = host.parse::<Ipv4Addr>().ok();
        let ip = written.unwrap_or(Ipv4Addr::from_bits(FIRST_IP.to_bits() + first_use as u32));
        if is_running(node) {
            steps.push(format!("$ kill {node}"));
        }
        steps.push(match empty.contains(&node) {
            true => format!("$ restart {node} without nodes.conf at {ip}:{port}"),
            false => format!("$ add node {node} at {ip}:{port}"),
        });
        if written.is_none() && first_use == index {
            steps.push(format!("$ name {host} for {ip}"));
        }
    }
    // The grammar rejects the host names and ports that a step cannot have.
    steps.iter().map(|step| Ok(Step::parse(step)?)).collect()
}
