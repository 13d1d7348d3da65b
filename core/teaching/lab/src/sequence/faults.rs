//! The rows of the steps that act on processes and on the network.

use hashslot_message::{Arg, Message, message};
use hashslot_node::Service;
use hashslot_sim::step::{
    AddressStep, DiskState, DomainAction, MachineStep, PathDirection, Port, Step,
};

use super::{Row, Shape, Tone};

/// Returns the band of a step; `None` for a command, a wait or a declaration.
pub fn row(step: &Step) -> Option<Row> {
    let name = |port: &Port| Arg::Node(port.number());
    let as_typed = || {
        let step = Arg::verbatim(step.to_string().trim_start_matches("$ "));
        message!("Simulator: {step}", step)
    };
    let (tone, label) = match &*step.without_address() {
        Step::Kill(node) => (Tone::Fault, message!("{node} is killed", node = name(node))),
        Step::Crash(node) => (Tone::Fault, message!("{node} loses power", node = name(node))),
        Step::Pause(node) => (Tone::Fault, message!("{node} freezes", node = name(node))),
        Step::Resume(node) => (Tone::Plain, message!("{node} runs again", node = name(node))),
        Step::Restart { node, data: DiskState::Keep } => {
            (Tone::Plain, message!("{node} restarts", node = name(node)))
        }
        Step::Restart { node, data: DiskState::Empty } => {
            (Tone::Warning, message!("{node} restarts without its data", node = name(node)))
        }
        Step::Cut { from, to, way } => {
            (Tone::Fault, cut(Arg::verbatim(from), Arg::verbatim(to), *way))
        }
        Step::Partition(groups) => {
            let side =
                |ports: &Vec<Port>| ports.iter().map(Port::to_string).collect::<Vec<_>>().join(" ");
            let sides = groups.iter().map(side).collect::<Vec<_>>().join(" | ");
            (Tone::Fault, message!("Network partition: {sides}", sides))
        }
        Step::Address(AddressStep::Close { node, only: Some(Service::Bus) }) => {
            (Tone::Fault, message!("A firewall closes the bus port of {node}", node = name(node)))
        }
        Step::Address(AddressStep::Open { node, .. }) => {
            (Tone::Plain, message!("The firewall of {node} opens", node = name(node)))
        }
        Step::Machine(MachineStep::Act { action: DomainAction::Crash, nodes, .. })
            if nodes.len() > 1 =>
        {
            let nodes = Arg::List(nodes.iter().map(name).collect());
            (Tone::Fault, message!("{nodes} lose power together", nodes))
        }
        Step::Heal(None) => (Tone::Plain, message!("The network heals")),
        Step::Slow { from, to, latency, .. } => {
            let (from, to) = (Arg::verbatim(from), Arg::verbatim(to));
            let time = Arg::Millis(latency.millis());
            (Tone::Warning, message!("A message from {from} to {to} takes {time}", from, to, time))
        }
        Step::Command { .. }
        | Step::Client { .. }
        | Step::Run(_)
        | Step::RunUntil { .. }
        | Step::RedisCli(_)
        | Step::Answer(_)
        | Step::Machine(MachineStep::Place { .. }) => return None,
        Step::Drop { .. } | Step::Machine(_) => (Tone::Warning, as_typed()),
        _ => (Tone::Plain, as_typed()),
    };
    Some(Row::new(Shape::Band, tone, label))
}

fn cut(from: Arg, to: Arg, way: PathDirection) -> Message {
    match way {
        PathDirection::OneWay => message!("The network is cut from {from} to {to}", from, to),
        PathDirection::BothWays => message!("The network is cut between {from} and {to}", from, to),
    }
}
