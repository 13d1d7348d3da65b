//! The subcommands of `docker` and `docker compose`.

use std::net::Ipv4Addr;

use hashslot_message::message;
use hashslot_shell::docker::Docker;
use hashslot_shell::{Call, Program, Shell};
use hashslot_sim::World;
use hashslot_sim::actor::Process;
use hashslot_sim::step::{Line, Query, Step};

use super::advice::needless;
use super::containers::{self, Container};
use super::home::Found;
use super::host::Simulation;
use super::{Guide, Operation, Plan, fill_addresses, print, read, redis_cli, run};
use crate::{Refusal, refusal};

/// A subcommand that acts on each of the containers that it names.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Start,
    Stop,
    Restart,
    Kill,
    Pause,
    Unpause,
    Logs,
}

impl Action {
    fn parse(word: &str) -> Option<Action> {
        Some(match word {
            "start" => Action::Start,
            "stop" => Action::Stop,
            "restart" => Action::Restart,
            "kill" => Action::Kill,
            "pause" => Action::Pause,
            "unpause" => Action::Unpause,
            "logs" => Action::Logs,
            _ => return None,
        })
    }

    /// As Compose does, a restart stops all containers before it starts the first.
    fn on(self, guide: &Guide, world: &World, containers: &[Container]) -> Vec<Operation> {
        let each = |applies: fn(&Container) -> bool| {
            containers.iter().filter(move |one| applies(one)).map(|one| one.node)
        };
        let (every, running) = (each(|_| true), each(|one| one.is_up()));
        let paused = each(|one| matches!(one.process, Process::Paused { .. }));
        let signals = paused.map(Step::Resume).chain(running.clone().map(Step::Terminate));
        let stop = signals.map(Operation::Prepare).chain(running.clone().map(Operation::AwaitExit));
        let start = |node| match guide.find_last_files(world, node) {
            Found::Disk(data, settling) => {
                let restart = Operation::Prepare(Step::Restart { node, data });
                [restart, Operation::Adopt(node)].into_iter().chain(settling).collect()
            }
            Found::Failure(plan) => plan,
        };
        match self {
            Action::Start => each(|one| !one.is_up()).flat_map(start).collect(),
            Action::Stop => stop.collect(),
            Action::Restart => stop.chain(every.flat_map(start)).collect(),
            Action::Kill => running.map(Step::Kill).map(Operation::Prepare).collect(),
            Action::Pause => every.map(Step::Pause).map(Operation::Prepare).collect(),
            Action::Unpause => every.map(Step::Resume).map(Operation::Prepare).collect(),
            Action::Logs => every.map(|node| Operation::Run(Line::Ask(Query::Log(node)))).collect(),
        }
    }
}

pub fn plan(guide: &mut Guide, world: &World, docker: &Docker, call: &Call) -> Plan {
    let table =
        |shows_stopped| Ok(print(&containers::table(guide, world, shows_stopped).join("\n")));
    match (docker.object, docker.verb) {
        ("container", "run" | "create") => run::plan(guide, world, docker, call),
        ("container" | "compose", "ps" | "ls") => table(docker.value(&["a", "all"]).is_some()),
        (_, "exec") => exec(guide, world, docker, call),
        (_, "inspect") => match docker.addresses() {
            Some(output) => Ok(print(&fill_addresses(world, &output)?)),
            None => table(true),
        },
        ("network", "create") => {
            let subnet = docker
                .value(&["subnet"])
                .and_then(|net| net.split('/').next()?.parse::<Ipv4Addr>().ok());
            let name = docker.operands.first().map(|&name| name.to_owned());
            guide.memory.subnets.extend(name.zip(subnet.filter(|net| net.octets()[0] < 224)));
            Ok(needless())
        }
        (_, "pull" | "images" | "search" | "version" | "ls") | ("volume", "create") => {
            Ok(needless())
        }
        (_, "") if call.words.len() > 1 => Ok(needless()),
        // Guides remove the leftovers of an earlier try before they begin.
        ("container" | "network" | "volume", "rm")
            if docker.operands.iter().all(|name| containers::named(world, name).is_empty()) =>
        {
            Ok(needless())
        }
        ("container", "rm") => remove(guide, world, docker),
        ("network" | "volume", "rm") => Ok(needless()),
        (_, "rm" | "down") => Err(no_removal()),
        _ if docker.value(&["s", "signal"]).is_some() => Err(unsupported()),
        ("compose", _) => compose(guide, world, docker),
        (_, verb) => {
            act(guide, world, Action::parse(verb).ok_or_else(unsupported)?, &docker.operands)
        }
    }
}

/// Translates `docker rm`.
fn remove(guide: &Guide, world: &World, docker: &Docker) -> Plan {
    let mut plan = Vec::new();
    for &name in &docker.operands {
        for container in containers::named(world, name) {
            if container.is_up() && docker.value(&["f", "force"]).is_none() {
                return Err(refusal!("{name} is running: stop it first, or add -f", name));
            }
            plan.extend(Action::Kill.on(guide, world, std::slice::from_ref(&container)));
            plan.push(Operation::Remove(container.node));
        }
        plan.extend(print(name));
    }
    Ok(plan)
}

fn exec(guide: &mut Guide, world: &World, docker: &Docker, call: &Call) -> Plan {
    let &name = docker.operands.first().ok_or_else(only_redis_cli)?;
    if Program::of(docker.command) != Program::Shell || docker.command.len() > 1 {
        return client(guide, world, docker.command, call, Some(name));
    }

    let mut plan = Vec::new();
    containers::find(world, name, &mut plan)?;
    guide.memory.inside = Some(name.to_owned());
    plan.push(Operation::Note(message!(
        "redis-cli now runs in {name}, until the next docker command.",
        name
    )));
    Ok(plan)
}

/// Translates a container's command that is redis-cli, alone or in `sh -c`.
pub fn client(
    guide: &Guide,
    world: &World,
    command: &[String],
    call: &Call,
    container: Option<&str>,
) -> Plan {
    let script = match (Program::of(command), command) {
        (Program::Client, _) => return redis_cli::plan_of(guide, world, command, call, container),
        (Program::Shell, [_, _, script]) => script,
        _ => return Err(only_redis_cli()),
    };
    match &read(&mut Shell::default(), script, Simulation { guide, world })?[..] {
        [inner] if Program::of(&inner.words) == Program::Client => {
            let call = Call { input: inner.input.clone().or(call.input.clone()), ..inner.clone() };
            redis_cli::plan_of(guide, world, &inner.words, &call, container)
        }
        _ => Err(only_redis_cli()),
    }
}

/// Translates `docker compose`. Without a name, an action applies to all nodes.
fn compose(guide: &Guide, world: &World, docker: &Docker) -> Plan {
    let all: Vec<Container> = containers::listed(guide, world, true).collect();
    let action = match docker.verb {
        "up" if all.iter().any(|one| !one.is_up() && !one.names.is_empty()) => Action::Start,
        other => Action::parse(other).ok_or_else(no_compose_file)?,
    };
    match &docker.operands[..] {
        [] => Ok(action.on(guide, world, &all)),
        names => act(guide, world, action, names),
    }
}

fn act(guide: &Guide, world: &World, action: Action, names: &[&str]) -> Plan {
    if names.is_empty() {
        return Err(refusal!("name a container: docker ps -a lists the names"));
    }
    let (mut plan, mut chosen) = (Vec::new(), Vec::new());
    for name in names {
        let found = containers::find(world, name, &mut plan)?;
        if found.iter().all(|own| guide.has_removed(own.node) && !own.is_up()) {
            return Err(containers::unknown(name));
        }
        chosen.extend(found);
    }
    chosen.sort_by_key(|container| container.node);
    chosen.dedup_by_key(|container| container.node);
    plan.extend(action.on(guide, world, &chosen));
    plan.extend(names.iter().filter(|_| action != Action::Logs).flat_map(|name| print(name)));
    Ok(plan)
}

pub fn only_redis_cli() -> Refusal {
    refusal!(
        "a container runs only Redis here: use docker run redis redis-server, or docker exec \
         NAME redis-cli"
    )
}

pub fn no_compose_file() -> Refusal {
    refusal!("for a Compose file or another image, use Diagnose, and open its copy in the sandbox")
}

fn no_removal() -> Refusal {
    refusal!("Compose removes no containers here: use docker stop and docker rm")
}

fn unsupported() -> Refusal {
    refusal!(
        "this does not work here: use docker run, exec, ps, stop, start, restart, kill, pause, \
         unpause, rm or logs"
    )
}
