//! The answers to the shell's questions about programs and about the files of servers.

use hashslot_shell::docker::Docker;
use hashslot_shell::{Call, Host, OwnedKind, Owner, Program};
use hashslot_sim::session::printed;
use hashslot_sim::step::{Line, Port, Step};
use hashslot_sim::{Level, Trace, World};

use super::{Guide, Operation, containers, processes, redis_cli};
use crate::format::is_free_step;

/// The world before a statement runs.
#[derive(Clone, Copy)]
pub struct Simulation<'a> {
    pub guide: &'a Guide,
    pub world: &'a World,
}

impl Host for Simulation<'_> {
    fn output(&mut self, call: &Call, earlier: &[Call]) -> Option<String> {
        // A statement is expanded before its first command runs, so those commands must not
        // matter. No call of redis-cli in a loop is expected to change an id.
        let mut pending = earlier.iter().filter(|call| !call.words.is_empty());
        let asks_id = call.words.last().is_some_and(|word| word.eq_ignore_ascii_case("myid"));
        let is_harmless = |earlier: &Call| asks_id && calls_client(earlier);
        if !pending.all(is_harmless) {
            return None;
        }

        let docker = Docker::parse(&call.words);
        match (Program::of(&call.words), docker.verb) {
            (Program::Client, _) => self.reply(&call.words, call, None),
            (Program::Docker, "exec") if Program::of(docker.command) == Program::Client => {
                self.reply(docker.command, call, docker.operands.first().copied())
            }
            (Program::Docker, "ps" | "ls") if docker.object == "container" => self.names(&docker),
            (Program::Other("ps"), _) => Some(processes::table(self.world)),
            _ => None,
        }
    }

    fn content(&mut self, owner: Owner) -> Option<String> {
        let node = self.world.node(Port::new(owner.node)?)?;
        let is_known = owner.kind == OwnedKind::Config && self.guide.is_current(owner);
        is_known.then(|| node.nodes_conf().text().to_string())
    }
}

impl Simulation<'_> {
    /// The output of a call of redis-cli in a pipe, from a copy of the world; `None` unless the
    /// call only reads.
    pub fn reply(&self, words: &[String], call: &Call, container: Option<&str>) -> Option<String> {
        let unfiltered = Call { filters: Vec::new(), ..call.clone() };
        let mut step = redis_cli::step(words, &unfiltered).ok()?;
        step.args.insert(0, "--raw".into());

        let plan = redis_cli::plan(self.guide, self.world, step, container).ok()?;
        let Some(Operation::Run(Line::Step(step @ Step::RedisCli(_)))) = plan.last() else {
            return None;
        };
        if !is_free_step(step) {
            return None;
        }

        let (mut copy, mut trace) = (self.world.clone(), Trace::new(Level::Facts));
        copy.apply(step, &mut trace);
        let lines = printed(&copy, &trace, 0);

        // An error goes to the terminal, and would not be part of the value.
        let has_failed = lines.iter().any(|line| line.starts_with("Could not connect"));
        (!has_failed).then(|| lines.iter().flat_map(|line| [line, "\n"]).collect())
    }

    /// The output of `docker ps -q`, with names in place of ids.
    fn names(&self, docker: &Docker) -> Option<String> {
        docker.value(&["q", "quiet"])?;
        let part = match docker.value(&["f", "filter"]) {
            Some(filter) => filter.strip_prefix("name=")?.trim_matches(['^', '*']),
            None => "",
        };

        let shows_stopped = docker.value(&["a", "all"]).is_some();
        let shown = containers::listed(self.guide, self.world, shows_stopped);
        let names = shown.filter(|own| !own.is_plain()).map(|own| own.name());
        Some(names.filter(|name| name.contains(part)).map(|name| name + "\n").collect())
    }
}

fn calls_client(call: &Call) -> bool {
    match Program::of(&call.words) {
        Program::Docker => Docker::parse(&call.words).verb == "exec",
        program => matches!(program, Program::Client | Program::Other("sleep")),
    }
}
