//! The nodes as processes of the host: `ps`, `kill` and `sleep`.

use hashslot_base::SimDuration;
use hashslot_message::{Arg, message};
use hashslot_node::process_id;
use hashslot_shell::lines::any_statement;
use hashslot_sim::World;
use hashslot_sim::step::{Port, Step};

use super::containers::has_process;
use super::{Operation, Plan};
use crate::{Refusal, refusal};

const SLEEP_MAX: SimDuration = SimDuration::from_secs(300);

struct Process {
    node: Port,
    id: u32,
    /// The command line, as Redis rewrites it.
    title: String,
}

fn all(world: &World) -> impl Iterator<Item = Process> {
    let running = world.servers().filter(|&(_, node, _)| has_process(world, node));
    running.filter_map(|(_, node, server)| {
        let port = world.addr_of(node)?.port;
        let mode = if server.node.is_standalone() { "" } else { " [cluster]" };
        let title = format!("redis-server *:{port}{mode}");
        Some(Process { node, id: process_id(port, server.incarnation), title })
    })
}

/// The output of `ps`. As in `ps -ef` and `ps aux`, the second column has the id.
pub fn table(world: &World) -> String {
    let rows = all(world).map(|Process { id, title, .. }| format!("student {id:>7} {title}\n"));
    ["USER        PID COMMAND\n".to_owned()].into_iter().chain(rows).collect()
}

/// Whether a line is `kill` with a signal, which the verb `kill` does not take.
pub fn sends_signal(line: &str) -> bool {
    any_statement(line).starts_with("kill -")
}

/// Whether a line is the shell's `kill`, and not the verb.
pub fn is_kill(line: &str, world: &World) -> bool {
    let operand = any_statement(line).strip_prefix("kill ").unwrap_or_default();
    let id = operand.split_whitespace().next().and_then(|first| first.parse::<u32>().ok());
    let is_process = all(world).any(|process| Some(process.id) == id);
    let is_node = Port::parse(operand).is_some_and(|node| world.find(node).is_some());
    sends_signal(line) || operand.starts_with(['$', '`']) || is_process && !is_node
}

/// Translates `kill`, `pkill` or `killall`.
pub fn kill(world: &World, words: &[String]) -> Plan {
    let (mut signal, mut targets) = ("TERM".to_owned(), Vec::new());
    let mut rest = words[1..].iter();
    while let Some(word) = rest.next() {
        match word.strip_prefix('-') {
            Some("f") => {}
            Some("s") => signal = rest.next().cloned().unwrap_or_default(),
            Some(name) => name.clone_into(&mut signal),
            None => targets.push(word.as_str()),
        }
    }

    let step: fn(Port) -> Step = match signal.to_ascii_uppercase().trim_start_matches("SIG") {
        "9" | "KILL" => Step::Kill,
        "15" | "TERM" | "2" | "INT" => Step::Terminate,
        "19" | "STOP" => Step::Pause,
        "18" | "CONT" => Step::Resume,
        _ => return Err(refusal!("only the signals TERM, KILL, STOP and CONT work here")),
    };

    let (mut plan, mut nodes) = (Vec::new(), Vec::new());
    for target in targets {
        match words[0].ends_with("pkill") || words[0].ends_with("killall") {
            true => nodes.extend(matching(world, target)),
            false => nodes.push(with_id(world, target, &mut plan)?),
        }
    }

    plan.extend(nodes.iter().map(|&node| Operation::Prepare(step(node))));
    let ends = |node: &&Port| matches!(step(**node), Step::Terminate(_));
    plan.extend(nodes.iter().filter(ends).copied().map(Operation::AwaitExit));
    Ok(plan)
}

/// The nodes whose command line has the parts of `pattern` in order. `.*` separates the parts.
fn matching(world: &World, pattern: &str) -> Vec<Port> {
    let matches = |process: &Process| {
        let mut parts = pattern.split(".*");
        parts
            .try_fold(process.title.as_str(), |rest, part| Some(rest.split_once(part)?.1))
            .is_some()
    };
    all(world).filter(matches).map(|process| process.node).collect()
}

/// The node with this process id. A port stands in for it, with a note in `plan`.
fn with_id(world: &World, id: &str, plan: &mut Vec<Operation>) -> Result<Port, Refusal> {
    if let Some(process) = all(world).find(|process| process.id.to_string() == id) {
        return Ok(process.node);
    }

    let process = all(world).find(|process| Some(process.node) == Port::parse(id));
    let process = process.ok_or_else(|| {
        refusal!("no process has the id {id}: ps shows the ids, or write the node's port", id)
    })?;
    plan.push(Operation::Note(message!(
        "A real kill needs the id of the process. For {node}, ps shows {id}.",
        node = process.node,
        id = Arg::verbatim(process.id)
    )));
    Ok(process.node)
}

/// Translates `sleep SPAN`.
pub fn sleep(span: &str) -> Plan {
    let (number, unit) = span.split_at(span.trim_end_matches(['s', 'm', 'h']).len());
    let seconds = match (number.parse::<f64>(), unit) {
        (Ok(number), "" | "s") if number >= 0.0 => number,
        (Ok(number), "m") if number >= 0.0 => number * 60.0,
        (Ok(number), "h") if number >= 0.0 => number * 3_600.0,
        _ => return Err(refusal!("sleep needs a number of seconds, as in sleep 10")),
    };

    let span = SimDuration::from_micros((seconds * 1e6) as u64);
    if span <= SLEEP_MAX {
        return Ok(vec![Operation::Sleep(span)]);
    }
    let note = message!("Here, sleep ends after {span}.", span = SLEEP_MAX);
    Ok(vec![Operation::Note(note), Operation::Sleep(SLEEP_MAX)])
}
