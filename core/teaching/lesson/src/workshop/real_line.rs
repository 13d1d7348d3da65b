//! The steps of Why's remedies, as a student types them at a real shell.

use hashslot_base::quote_arg;
use hashslot_sim::World;
use hashslot_sim::step::{ClientName, DiskState, Step};

use crate::guide::Guide;

/// The shell line for the script line `line`. A verb without one stays, since it works here too.
pub fn real_line(line: &str, guide: &Guide, world: &World) -> String {
    let step = Step::parse(line).ok();
    let step = step.as_ref().and_then(|step| world.with_ids(step).ok());
    step.and_then(|step| of_step(&step, guide, world)).unwrap_or_else(|| line.to_owned())
}

fn of_step(step: &Step, guide: &Guide, world: &World) -> Option<String> {
    Some(match step {
        Step::AddNode(node) => format!(
            "mkdir -p ~/{node} && redis-server --port {node} --dir ~/{node} --cluster-enabled yes \
             --daemonize yes"
        ),
        Step::Restart { node, data: DiskState::Keep } => guide.command_to_start(*node)?.to_owned(),
        Step::Run(span) => format!("sleep {}", span.millis().div_ceil(1_000)),
        Step::Answer(answer) => answer.clone(),
        Step::RedisCli(_) => step.to_string().strip_prefix("$ ")?.to_owned(),
        Step::Command { client: ClientName::Node(node), args, .. } => {
            let addr = world.addr_of(*node)?;
            let host =
                if addr.ip.is_loopback() { String::new() } else { format!("-h {} ", addr.ip) };
            let words = Vec::from_iter(args.iter().map(|arg| quote_arg(arg))).join(" ");
            format!("redis-cli {host}-p {} {words}", addr.port)
        }
        _ => return None,
    })
}
