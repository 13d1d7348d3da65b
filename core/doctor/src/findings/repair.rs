//! A plan as commands for the real cluster, with what they would lose.
//!
//! The copy lacks the real keys, so what a repair loses is stated by slots, and by the numbers of
//! keys that the text has.

use hashslot_base::{NodeId, SimDuration};
use hashslot_message::Sentence;
use hashslot_message::compat::counted;
use hashslot_node::Version;

use super::trial::{self, Failures};
use super::wording::{self, listed, names, slot_list};
use super::{Draft, Plan, nodes_in, open_slots, shell};
use crate::case::Case;
use crate::copy::layout::Layout;
use crate::copy::snapshot::slot_set;
use crate::nodes::client_port;
use crate::report::Repair;

/// Restates a plan; `None` if a step needs a node whose address the text does not have.
pub fn restate(case: &Case, draft: &Draft, plan: &Plan) -> Option<Repair> {
    let commands = match plan.migrations.is_empty() {
        true => commands(case, &plan.steps)?,
        false => open_slots::shell_lines(&case.layout, &plan.migrations)?,
    };
    let is_tried = plan.is_tried && case.is_faithful();
    let failures =
        if is_tried { trial::on_all_servers(case, &plan.steps) } else { Failures::default() };
    let on = |key: &str, versions: &[Version]| {
        let servers = listed(versions.iter().map(|version| version.title().to_owned()).collect());
        let sentence = Sentence::new(key).with("servers", servers);
        (!versions.is_empty()).then(|| wording::statement(case, &sentence).text)
    };
    let actions = plan.actions.iter().map(|action| wording::statement(case, action).text);
    let losses = plan.actions.iter().filter_map(|action| loss(case, draft, action));
    let losses: Vec<String> = losses.chain(on("remedy-loses-on", &failures.lossy)).collect();
    Some(Repair {
        actions: actions.chain(on("remedy-fails-on", &failures.unhealed)).collect(),
        commands,
        is_tried: is_tried && failures.unhealed.is_empty(),
        loss: (!losses.is_empty()).then(|| losses.join(" ")),
        steps: if plan.is_tried { plan.steps.clone() } else { Vec::new() },
    })
}

fn commands(case: &Case, steps: &[String]) -> Option<Vec<String>> {
    let last = steps.iter().rposition(|step| !step.starts_with("$ run "))?;
    let commands = steps[..=last].iter().map(|step| command(case, step));
    let mut commands: Vec<String> = commands.collect::<Option<_>>()?;
    commands.dedup();
    Some(commands)
}

/// Translates a step to a line for a shell.
fn command(case: &Case, step: &str) -> Option<String> {
    let layout = &case.layout;
    let node = |word: &str| layout.index_at(word.trim_end_matches('>').parse().ok()?);
    let name = |word: &str| Some(&case.names[node(word)?]);
    let words: Vec<&str> = step.split(' ').collect();
    let line = match words[..] {
        ["$", "restart" | "resume", port] => {
            shell::comment(&format!("Start {} again, with its files.", name(port)?))
        }
        ["$", "heal"] | ["$", "drop", "none"] => shell::comment(
            "Repair the network, so that each node reaches the bus port of each other.",
        ),
        ["$", "open", port, ..] => {
            shell::comment(&format!("Open the bus port of {}.", name(port)?))
        }
        ["$", "run", "until", ..] => "sleep 2".to_owned(),
        ["$", "run", span] => {
            let span: SimDuration = span.parse().ok()?;
            format!("sleep {}", span.millis().div_ceil(1_000))
        }
        // A node whose table the text lacks can have an open slot.
        ["$", "yes", "yes", "|", "redis-cli", "--cluster", "fix", address] => {
            let call = |verb| command(case, &format!("$ redis-cli --cluster {verb} {address}"));
            format!("{} | grep 'slots are open' || yes yes | {}", call("check")?, call("fix")?)
        }
        ["$", "redis-cli", "--cluster", verb, address, ref rest @ ..] => {
            let member = &layout.members[node_at(layout, address)?];
            let host = Some(member.host()).filter(|host| !host.starts_with('-'))?;
            let host = if host.is_empty() { "127.0.0.1" } else { host };
            let address = shell::word(&format!("{host}:{}", client_port(member.process())));
            let call = [shell::program(member.process()), "--cluster", verb, &address];
            [&call[..], rest].concat().join(" ")
        }
        [port, ref words @ ..] => node_command(case, node(port)?, words)?,
        [] => return None,
    };
    Some(line)
}

fn node_command(case: &Case, node: usize, command: &[&str]) -> Option<String> {
    let layout = &case.layout;
    let call = |words: &[&str]| shell::redis_cli(&layout.members[node], words.iter().copied());
    let line = match *command {
        ["CLUSTER", "MEET", ip, port, ..] => {
            let peer = &layout.members[node_at(layout, &format!("{ip}:{port}"))?];
            let (row, host) = (peer.process(), Some(peer.host()).filter(|it| !it.is_empty())?);
            let port = client_port(row);
            let bus = row.bus_port.filter(|&bus| port.checked_add(10_000) != Some(bus));
            let ports: Vec<String> =
                [port].into_iter().chain(bus).map(|it| it.to_string()).collect();
            let words =
                ["CLUSTER", "MEET", host].into_iter().chain(ports.iter().map(String::as_str));
            call(&words.collect::<Vec<_>>())?
        }
        ["CLUSTER", "FORGET", id] => {
            let id = NodeId::parse(id.as_bytes())?;
            let old = case.copy.as_ref()?.ids.iter().position(|known| *known == id)?;
            call(&["CLUSTER", "FORGET", &layout.row(old).id.to_string()])?
        }
        ["CLUSTER", "REPLICATE", "<id", port] => {
            let master = layout.index_at(port.trim_end_matches('>').parse().ok()?)?;
            call(&["CLUSTER", "REPLICATE", &layout.members[master].process().id.to_string()])?
        }
        _ if command.contains(&"<id") => return None,
        _ => call(command)?,
    };
    Some(line)
}

/// The member that has `address` in the copy.
fn node_at(layout: &Layout, address: &str) -> Option<usize> {
    let address = address.parse().ok()?;
    (0..layout.members.len()).find(|&node| layout.last_address(node) == address)
}

/// Says what an action can lose.
fn loss(case: &Case, draft: &Draft, action: &Sentence) -> Option<String> {
    let layout = &case.layout;
    let nodes = nodes_in(case, action, "node");
    let who = names(case, &nodes);
    let master_of = |&node: &usize| layout.index_of(layout.row(node).master?);
    match action.key.as_str() {
        "action-force" | "action-takeover" | "remedy-promotes" => {
            let masters: Vec<usize> = nodes.iter().filter_map(master_of).collect();
            Some(format!(
                "Of the data in {}, only what is on {who} now remains. Check it with DBSIZE \
                 first, and make sure that no client still writes to {}.",
                data_of(case, &masters)?,
                names(case, &masters)
            ))
        }
        "action-restart" | "action-resume" => Some(format!(
            "A master that starts without its data files is empty, and its replicas then delete \
             their copies. That would lose the data in {}.",
            data_of(case, &nodes)?
        )),
        "action-cover" if !draft.slots.is_empty() => Some(format!(
            "If no master has the keys of {}, they are gone.",
            slot_list(&draft.slots)
        )),
        "action-finish-move" if has_several_databases(layout) => Some(
            "These commands move only database 0. The source deletes its keys of the slot in other \
             databases, so first move each of them with redis-cli -n and its number in MIGRATE."
                .to_owned(),
        ),
        "action-heal" => Some(format!(
            "The old master of {} drops the writes that it accepted after it was cut off.",
            data_of(case, &layout.promoted)?
        )),
        _ => None,
    }
}

/// Whether the text shows a cluster of Valkey 9 that has more than database 0.
fn has_several_databases(layout: &Layout) -> bool {
    let is_other = |name: &String| {
        name.strip_prefix("db").and_then(|number| number.parse::<u32>().ok()) > Some(0)
    };
    layout.snapshot.directive("cluster-databases").is_some_and(|count| count != "1")
        || layout.snapshot.paste.infos.iter().flat_map(|info| info.fields.keys()).any(is_other)
}

/// Names the slots of `nodes`, and their keys if the text counts them; `None` without slots.
fn data_of(case: &Case, nodes: &[usize]) -> Option<String> {
    let rows = || nodes.iter().map(|&it| case.layout.row(it)).filter(|row| !row.slots.is_empty());
    let slots = slot_list(&slot_set(rows().flat_map(|row| &row.slots)));
    let keys = rows().try_fold(0_u64, |sum, row| Some(sum.saturating_add(row.keys?)));
    let keys = keys.map(|count| format!(" ({})", counted(count, "key"))).unwrap_or_default();
    rows().next().map(|_| format!("{slots}{keys}"))
}
