//! The second question for an exported cluster, whose script assigns slots and masters itself.

use hashslot_analysis::deploy::recognition::Formation;
use hashslot_base::SimDuration;
use hashslot_node::Service;
use hashslot_sim::redis_cli::Address;
use hashslot_sim::step::{BUS_OFFSET, Step};

use super::cluster::check_bus;
use super::routes::Routes;
use super::stage::{Group, PATIENCE_S, Stage};
use super::start::Process;
use super::{Attempt, Doubt, Failure, Link, Reason};
use crate::compose::deployment::Located;
use crate::copy::script::{command, command_with_id, range_command};
use crate::paste::Quote;

/// Sends the commands of the script that runs in the container `caller`.
pub(super) fn run(stage: &mut Stage, caller: usize, script: &Located<Formation>) -> Attempt {
    let Located { value: formation, quote } = script;
    let routes = stage.routes;
    let doubt = || Doubt::NotSimulated(quote.clone());
    if formation.client.contains("--tls") {
        return Err(doubt().into());
    }

    let mut addresses = Vec::new();
    let mut members = Vec::new();
    for text in &formation.addresses {
        let (host, port) = text.rsplit_once(':').ok_or_else(doubt)?;
        let address = Address { host: host.to_owned(), port: port.parse().map_err(|_| doubt())? };
        members.push(member(routes, caller, &address, quote)?);
        addresses.push(address);
    }
    check_bus(routes, &members, false)?;

    let positions = Vec::from_iter(members.iter().map(|member| stage.position(member)));
    let order = |stage: &mut Stage, step: Step| -> Attempt {
        let is_done = stage.perform(step)?.first().is_some_and(|reply| reply.starts_with("OK"));
        if is_done { Ok(()) } else { Err(doubt().into()) }
    };
    for ((node, &position), epoch) in formation.nodes.iter().zip(&positions).zip(1_u32..) {
        if !node.slots.is_empty() {
            order(stage, range_command(position, "ADDSLOTSRANGE", &node.slots))?;
        }
        order(stage, command(position, ["CLUSTER", "SET-CONFIG-EPOCH", &epoch.to_string()]))?;
    }

    let first = members[0].index;
    for (address, &member) in addresses.iter().zip(&members).skip(1) {
        let bus = Address { port: address.port.saturating_add(BUS_OFFSET), ..address.clone() };
        let found = routes.connect(Some(first), (&bus, Service::Bus), |found| found == member);
        found.map_err(|miss| miss.of(member.index, Link::Bus, &bus, quote))?;

        let at = routes.simulated(first, address);
        let meet = ["CLUSTER", "MEET", &at.ip().to_string(), &at.port().to_string()];
        order(stage, command(positions[0], meet))?;
    }
    await_gossip(stage, &members)?;

    for (node, &position) in formation.nodes.iter().zip(&positions) {
        if let Some(master) = node.master {
            order(stage, command_with_id(position, &["CLUSTER", "REPLICATE"], positions[master]))?;
        }
    }
    stage.groups.push(Group { members, is_local: false });
    Ok(())
}

/// The cluster node at `address`, if it takes the commands of `caller`.
fn member<'a>(
    routes: &'a Routes<'a>,
    caller: usize,
    address: &Address,
    quote: &Quote,
) -> Attempt<&'a Process<'a>> {
    let node = routes.dial(caller, Link::Create, (address, quote))?;
    if !node.is_cluster_node() {
        node.fails(Reason::NotCluster, node.quote(&["cluster-enabled"]))?;
    }

    let given = routes.network.deployment.containers[caller].environment.get("REDISCLI_AUTH");
    if node.startup.config.require_pass != given.map_or("", |password| &password.value) {
        let reason = Reason::Password { to: node.index };
        return Err(Failure { container: caller, reason, quote: Some(quote.clone()) }.into());
    }
    Ok(node)
}

/// Lets time pass until all `members` know each other.
fn await_gossip(stage: &mut Stage, members: &[&Process]) -> Attempt {
    for _ in 0..PATIENCE_S {
        let nodes = || members.iter().map(|member| stage.node(stage.world(), member));
        if nodes().all(|node| nodes().all(|other| node.peer_view(other.id()).is_some())) {
            return Ok(());
        }
        stage.perform(Step::Run(SimDuration::from_secs(1)))?;
    }
    Err(Doubt::Unexplained.into())
}
