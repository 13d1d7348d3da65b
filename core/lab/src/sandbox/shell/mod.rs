//! The lines of a guide, translated into ordinary steps for the sandbox and `hashslot shell`.
//!
//! Only the steps are recorded, so a link does not depend on these rules. Nothing is executed.

mod advice;
mod containers;
mod create;
mod docker;
mod driver;
mod pasted;
mod redis_cli;
mod run;
mod sample;
mod server;

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use hashslot_base::{NodeId, SimDuration};
use hashslot_lesson::Refusal;
use hashslot_message::Message;
use hashslot_shell::docker::Docker;
use hashslot_shell::lines::{command_of, normalized, statement_of};
use hashslot_shell::{Call, Program, Shell, is_listed, with_addresses};
use hashslot_sim::World;
use hashslot_sim::step::{CliCall, Line, Port, Step};

pub use driver::Driver;
use pasted::PastedConfig;
pub(crate) use pasted::is_directive;
use server::ServerArguments;

const SLEEP_MAX: SimDuration = SimDuration::from_secs(10);

/// One part of the translation of a line.
enum Operation {
    /// Runs a line, and prints its output.
    Run(Line),
    /// Runs a step that the user has not typed, and also prints it as a comment.
    Prepare(Step),
    /// Runs a step whose events would only confuse.
    RunQuietly(Step),
    /// Waits for a node to exit, and kills it after the grace period.
    AwaitExit(Port),
    /// Notes that the guide has started this node.
    Adopt(Port),
    /// Removes the cluster that was there before the guide, and translates the line again.
    MakeRoom,
    Sleep(SimDuration),
    Print(String),
    Note(Message),
}

type Plan = Result<Vec<Operation>, Refusal>;

/// The state that the earlier lines of a guide have left, apart from the nodes.
#[derive(Clone, Default)]
pub struct Guide {
    shell: Shell,
    config: PastedConfig,
    /// The container whose shell `docker exec` has opened.
    inside: Option<String>,
    /// The last interactive call of redis-cli.
    connection: Option<CliCall>,
    /// Whether the last call of redis-cli was the `create` of the guide's nodes.
    is_forming: bool,
    /// Whether the last line was sample output. A block of it gets one note.
    is_in_output: bool,
    /// The first address of each network that has a subnet.
    subnets: BTreeMap<String, Ipv4Addr>,
    /// The nodes that the guide has started. After Undo, a port can belong to another node.
    started: BTreeSet<NodeId>,
    /// The last server on the host, as the pattern for those that the guide leaves to its reader.
    last_server: Option<ServerArguments>,
}

/// Whether a terminal should pass `line` on as it is, because only a [`Guide`] can read it.
pub fn is_for_guide(line: &str) -> bool {
    let has_brace_list = ["--cluster", "{", ","].iter().all(|part| line.contains(part));
    let needs_shell = |call: &str| {
        !Line::has_prompt(line) || has_brace_list || call.contains(['$', '`', '&', ';'])
    };
    command_of(line).is_some()
        || statement_of(line).is_some_and(needs_shell)
        || pasted::is_directive(line)
        || pasted::is_system_setting(line)
        || sample::is_output(line)
        || sample::is_mark(line)
}

impl Guide {
    /// Follows one statement. Returns `None` for a line that needs no translation.
    pub fn follow(&mut self, line: &str, driver: &mut impl Driver) -> Option<Result<(), Refusal>> {
        if let Some(plan) = self.take_pasted(line, driver.world()) {
            return Some(plan.and_then(|plan| self.perform(plan, driver)));
        }
        if let Some(call) = self.at_prompt(line, driver.world()) {
            return Some(driver::run_typed(driver, Line::Step(Step::RedisCli(call))));
        }
        if let Some((call, container)) = self.plain_call(line) {
            return Some(self.carry_out(driver, |guide, world| {
                redis_cli::plan(guide, world, call.clone(), container.as_deref())
            }));
        }
        let statement = statement_of(line).filter(|_| is_for_guide(line))?;
        Some(self.follow_statement(statement, driver))
    }

    /// Leaves the shell of a container. Returns whether one was open.
    pub fn leave_container(&mut self) -> bool {
        self.inside.take().is_some()
    }

    fn follow_statement(
        &mut self,
        statement: &str,
        driver: &mut impl Driver,
    ) -> Result<(), Refusal> {
        let mut shell = self.shell.clone();
        let calls = read(&mut shell, statement)?;
        self.shell = shell;

        for (index, call) in calls.iter().enumerate() {
            if index > 0 {
                driver::await_tool(driver)?;
            }
            self.carry_out(driver, |guide, world| guide.plan(world, call))?;
        }
        Ok(())
    }

    fn plan(&mut self, world: &World, call: &Call) -> Plan {
        let mut call = call.clone();
        for text in call.words.iter_mut().chain(&mut call.input) {
            *text = fill_addresses(world, text)?;
        }

        let last = call.words.last().filter(|_| call.words.len() > 1);
        match (Program::of(&call.words), last) {
            (Program::Docker, _) => {
                self.inside = None;
                docker::plan(self, world, &Docker::parse(&call.words), &call)
            }
            (Program::Server, _) => server::plan(self, world, &call),
            (Program::Sentinel, _) => Err(server::no_sentinel()),
            (Program::Client, _) => {
                redis_cli::plan(self, world, redis_cli::step(&call.words, &call)?, None)
            }
            (Program::Other(""), _) => Ok(print(&call.input.unwrap_or_default())),
            (Program::Other("ps" | "netstat" | "ss" | "lsof"), _) => {
                Ok(print(&containers::table(world, false).join("\n")))
            }
            (Program::Other("sleep"), Some(seconds)) => {
                let span = format!("{}s", seconds.trim_end_matches('s')).parse();
                Ok(vec![Operation::Sleep(span.unwrap_or(SLEEP_MAX).min(SLEEP_MAX))])
            }
            (Program::Other(name), Some(file))
                if is_listed(name, "cat vi vim nano gedit") && call.filters.is_empty() =>
            {
                self.config.open(file, &call.files)
            }
            (Program::Other(name), _) => advice::on_program(name),
            (Program::Shell, _) => Err(advice::no_script()),
        }
    }
}

/// Reads a statement whose values must all be known.
fn read(shell: &mut Shell, statement: &str) -> Result<Vec<Call>, Refusal> {
    let calls = shell
        .read(&normalized(statement), 1)
        .map_err(|problem| advice::on_statement(problem, statement))?;
    let mut needed = calls.iter().filter(|call| !advice::is_needless(call));
    match needed.find_map(|call| call.problem.clone()) {
        Some(problem) => Err(advice::on_problem(problem)),
        None => Ok(calls),
    }
}

fn fill_addresses(world: &World, text: &str) -> Result<String, Refusal> {
    with_addresses(text, |name| {
        Ok(containers::find(world, name, &mut Vec::new())?[0].addr.ip.to_string())
    })
}

fn print(text: &str) -> Vec<Operation> {
    text.lines().map(|line| Operation::Print(line.to_owned())).collect()
}

/// Parses a generated step, which also validates the user's host names and ports in it.
fn prepare(step: &str) -> Result<Operation, Refusal> {
    Ok(Operation::Prepare(Step::parse(step)?))
}
