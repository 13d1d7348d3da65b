//! Renders repair operations as POSIX shell lines. Names are untrusted, so each word is quoted.

use hashslot_base::{Slot, hash_tag};
use hashslot_diagnosis::action::{Operation, Word};
use hashslot_diagnosis::evidence::{MoveStage, Peer, SlotMove};
use hashslot_diagnosis::planner::migration::BATCH_KEYS_MAX;
use hashslot_message::message;
use hashslot_sim::step::{AddressStep, BUS_OFFSET, Port, Step};

use crate::ContainerState;
use crate::case::Case;
use crate::copy::members::Member;
use crate::nodes::client_port;
use crate::paste::Row;
use crate::report::Text;

/// Renders `operations` as shell lines, without trailing waits. Returns `None` if one has no shell
/// equivalent, or needs an address that the pasted text lacks.
pub fn lines(case: &Case, operations: &[Operation]) -> Option<Vec<Text>> {
    let last = operations.iter().rposition(|operation| !operation.is_wait())?;
    // The command that follows a handover tells the source, and must obey the same guard.
    let groups = operations[..=last].chunk_by(|first, _| matches!(first, Operation::HandOver(_)));
    let lines = groups.map(|group| match group {
        [Operation::HandOver(open), Operation::Send { node, words }] => {
            let (target, source) = (hand_over(case, open)?, send(case, *node, words)?);
            Some(Text::Verbatim(format!(
                "{target} && {source} || echo 'Stopped: slot {} is not handed over.'",
                open.slot
            )))
        }
        [operation] => line(case, operation),
        _ => None,
    });
    let mut lines: Vec<Text> = lines.collect::<Option<_>>()?;
    lines.dedup();
    Some(lines)
}

fn line(case: &Case, operation: &Operation) -> Option<Text> {
    Some(Text::Verbatim(match operation {
        Operation::Step(step) => return manual_step(case, step),
        Operation::Send { node, words } => send(case, *node, words)?,
        Operation::Manage { subcommand, via, words } if needs_one_database(operation) => {
            with_one_database(case, *via, &manage(case, subcommand, *via, words)?)?
        }
        Operation::Manage { subcommand, via, words } => manage(case, subcommand, *via, words)?,
        // Guard `fix` with a check: a node whose table was not pasted can have an open slot.
        Operation::Fix { via, gives_up_masters: false } => {
            let call = |subcommand| manage(case, subcommand, *via, &[]);
            let fix =
                format!("{} | grep 'slots are open' || yes yes | {}", call("check")?, call("fix")?);
            with_one_database(case, *via, &fix)?
        }
        // The doctor never advises to give up the keys of a master that may come back.
        Operation::Fix { gives_up_masters: true, .. } => return None,
        Operation::Resume(open) => resume(case, open)?,
        Operation::MoveKeys(open) => move_keys(case, open)?,
        Operation::HandOver(open) => hand_over(case, open)?,
    }))
}

/// Renders a simulator step for the shell: a wait as `sleep`, and a manual task, such as starting a
/// process, as a comment.
fn manual_step(case: &Case, step: &Step) -> Option<Text> {
    let name = |node: Port| Some(&case.names[case.index(node)?]);
    Some(match *step {
        Step::Restart { node, .. } | Step::Resume(node) => match start_container(case, node) {
            Some(command) => Text::Verbatim(command),
            None => {
                Text::Comment(message!("Start {node} again, with its files.", node = name(node)?))
            }
        },
        Step::Heal(None) | Step::Undrop => Text::Comment(message!(
            "Repair the network, so that each node reaches the bus port of each other."
        )),
        Step::Address(AddressStep::Open { node, .. }) => {
            Text::Comment(message!("Open the bus port of {node}.", node = name(node)?))
        }
        Step::RunUntil { .. } => Text::Verbatim("sleep 2".to_owned()),
        Step::Run(span) => Text::Verbatim(format!("sleep {}", span.millis().div_ceil(1_000))),
        _ => return None,
    })
}

/// The Docker command that lets the container of `node` run again; `None` if no container of the
/// node is known to be stopped or paused.
pub fn start_container(case: &Case, node: Port) -> Option<String> {
    let container = case.layout.container(case.index(node)?)?;
    let subcommand = match container.state {
        ContainerState::Stopped => "start",
        ContainerState::Paused => "unpause",
        ContainerState::Running => return None,
    };
    // Quotes do not keep Docker from reading a name as an option.
    let end_of_options = if container.name.starts_with('-') { "-- " } else { "" };
    Some(format!("docker {subcommand} {end_of_options}{}", word(&container.name)))
}

fn send(case: &Case, node: Port, words: &[Word]) -> Option<String> {
    redis_cli(member(case, node)?, arguments(case, words)?.iter().map(String::as_str))
}

/// A call of `redis-cli --cluster`.
fn manage(case: &Case, subcommand: &str, via: Peer, words: &[Word]) -> Option<String> {
    let member = member(case, via.port)?;
    let host = Some(member.host()).filter(|host| !host.starts_with('-'))?;
    let host = if host.is_empty() { "127.0.0.1" } else { host };
    let address = word(&format!("{host}:{}", client_port(member.process())));
    let call = format!("{} --cluster {subcommand} {address}", program(member.process()));
    Some(arguments(case, words)?.iter().fold(call, |line, next| format!("{line} {}", word(next))))
}

/// Whether redis-cli changes the owners of slots here. It sees only the keys of database 0.
pub fn needs_one_database(operation: &Operation) -> bool {
    match operation {
        Operation::Manage { subcommand, .. } => *subcommand != "call",
        _ => matches!(operation, Operation::Fix { .. }),
    }
}

/// Runs `line` unless a node has database 1, or does not tell (NOPERM, NOAUTH). An empty database
/// counts, because an application can write to it meanwhile.
fn with_one_database(case: &Case, via: Peer, line: &str) -> Option<String> {
    let select = manage(case, "call", via, &Word::literals(["SELECT", "1"]))?;
    Some(format!(
        "if {select} | grep -Eq ': (OK|NO)'; \
         then echo 'Stopped: this cluster may have several databases.'; else {line}; fi"
    ))
}

/// The head of a loop over database 0 and the others with keys. It has no round if INFO fails.
fn for_each_database(node: &str) -> String {
    let numbers = r"sed -n 's/^# Keyspace.*/0/p; s/^db\([1-9][0-9]*\):.*/\1/p'";
    format!("for db in $({node} INFO keyspace | {numbers})")
}

/// The unquoted arguments of a command, with real ids and addresses.
fn arguments(case: &Case, words: &[Word]) -> Option<Vec<String>> {
    let mut args = Vec::new();
    for word in words {
        match word {
            Word::Literal(bytes) => args.push(String::from_utf8_lossy(bytes).into_owned()),
            Word::Id(node) => args.push(member(case, *node)?.process().id.to_string()),
            Word::OldId(_, node) => args.push(member(case, *node)?.row.id.to_string()),
            Word::Address(peer) => {
                let peer = member(case, peer.port).filter(|peer| !peer.host().is_empty())?;
                let port = client_port(peer.process());
                let bus = peer
                    .process()
                    .bus_port
                    .filter(|&bus| port.checked_add(BUS_OFFSET) != Some(bus));
                args.extend([peer.host().to_owned(), port.to_string()]);
                args.extend(bus.map(|bus| bus.to_string()));
            }
        }
    }
    Some(args)
}

/// The shell line that marks a slot as migrating. If only the target has the slot open, it must
/// have no keys there: they could be old copies, to which ASK would then lead clients.
fn resume(case: &Case, open: &SlotMove) -> Option<String> {
    let mark = set_slot(case, open, open.source, "MIGRATING")?;
    if !open.is_one_sided {
        return Some(mark);
    }

    let is_empty = is_empty(case, open.target.port, open.slot)?;
    Some(format!(
        "{} || ({is_empty} && {mark}) \
         || echo 'Stopped: the importing node may have old copies in slot {}.'",
        is_migrating(case, open)?,
        open.slot
    ))
}

/// The start of a line that must not run if [`resume`] has stopped.
fn if_resumed(case: &Case, open: &SlotMove) -> Option<String> {
    Some(if open.is_one_sided {
        format!("{} && ", is_migrating(case, open)?)
    } else {
        String::new()
    })
}

/// The test whether the source of a move has marked the slot as migrating to the target.
fn is_migrating(case: &Case, open: &SlotMove) -> Option<String> {
    let nodes = send(case, open.source, &Word::literals(["CLUSTER", "NODES"]))?;
    let target = member(case, open.target.port)?.process().id;
    Some(format!("{nodes} | grep -qF '[{}->-{target}]'", open.slot))
}

/// The test whether `node` has no key of `slot` in any database.
fn is_empty(case: &Case, node: Port, slot: Slot) -> Option<String> {
    let node = send(case, node, &[])?;
    // If SELECT fails, redis-cli says so only on stderr, and counts in database 0.
    Some(format!(
        "[ \"$({}; do {node} --no-auth-warning -n $db CLUSTER COUNTKEYSINSLOT {slot} 2>&1; done \
         | sort -u)\" = 0 ]",
        for_each_database(&node)
    ))
}

/// Sends `node` CLUSTER SETSLOT with the subcommand `change` and the id of the move's target.
fn set_slot(case: &Case, open: &SlotMove, node: Port, change: &str) -> Option<String> {
    let words = Word::literals(["CLUSTER", "SETSLOT", &open.slot.to_string(), change]);
    send(case, node, &[words, vec![Word::Id(open.target.port)]].concat())
}

/// The shell loop that migrates all keys of a slot. `--no-raw` quotes binary keys in the form that
/// redis-cli parses.
fn move_keys(case: &Case, open: &SlotMove) -> Option<String> {
    let SlotMove { slot, source, target, .. } = open;
    let (from, target) = (send(case, *source, &[])?, member(case, target.port)?);
    let host = word(Some(target.host()).filter(|host| !host.is_empty())?);
    let (port, timeout) = (client_port(target.process()), Operation::MIGRATE_TIMEOUT_MS);
    let guard = if_resumed(case, open)?;
    let each = for_each_database(&from);
    Some(format!(
        "{guard}{each}; do \
         while keys=$({from} -n $db --no-raw CLUSTER GETKEYSINSLOT {slot} {BATCH_KEYS_MAX} \
         | sed -n 's/^ *[0-9]*) //p' | tr '\\n' ' '); [ -n \"$keys\" ]; do \
         printf 'MIGRATE %s {port} \"\" %s {timeout} KEYS %s\\n' {host} $db \"$keys\" \
         | {from} -n $db | grep -vx -e OK -e NOKEY && break 2; done; done"
    ))
}

/// The shell line that assigns a slot to the migration target, if the source still owns it and has
/// no keys left in any database. A node that loses a slot deletes its keys there. Meanwhile,
/// MIGRATING sends all new keys to the target.
fn hand_over(case: &Case, open: &SlotMove) -> Option<String> {
    let (slot, source, target) = (open.slot, open.source, open.target.port);
    // The ownership tests: only the slot's owner serves its keys, or accepts SETSLOT MIGRATING.
    let key = str::from_utf8(hash_tag(open.sample_key.as_bytes())).ok()?;
    let exists = |node| send(case, node, &Word::literals(["EXISTS", key]));
    let is_owner = match open.stage {
        MoveStage::Owned => format!("{} | grep -qx '[01]' && ", exists(target)?),
        MoveStage::Released => format!("{} | grep -q MOVED && ", exists(source)?),
        _ => format!("[ \"$({})\" = OK ] && ", set_slot(case, open, source, "MIGRATING")?),
    };
    let guard = if_resumed(case, open)?;
    let is_empty = is_empty(case, source, slot)?;
    Some(format!("{guard}{is_owner}{is_empty} && {}", set_slot(case, open, target, "NODE")?))
}

fn member<'a>(case: &'a Case, node: Port) -> Option<&'a Member> {
    Some(&case.layout.members[case.index(node)?])
}

/// The call of redis-cli that sends `words` to a node; `None` if it has no address.
pub fn redis_cli<'a>(member: &Member, words: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let row = member.process();
    let port = Some(client_port(row)).filter(|&port| port != 0 && !row.has("noaddr"))?;
    let host = match member.host() {
        "" => String::new(),
        host => format!(" -h {}", word(host)),
    };
    let call = format!("{}{host} -p {port}", program(row));
    Some(words.into_iter().fold(call, |line, next| format!("{line} {}", word(next))))
}

/// `redis-cli`, with `--tls` for a node that has no plain port.
fn program(row: &Row) -> &'static str {
    if row.port == 0 { "redis-cli --tls" } else { "redis-cli" }
}

/// A command that tests whether the bus port of an entry accepts connections.
pub fn probe_bus(row: &Row) -> Option<String> {
    let port = row.bus_port.or(row.port.checked_add(BUS_OFFSET))?;
    let is_host = row.host.starts_with(|c: char| c.is_ascii_alphanumeric());
    is_host.then(|| format!("nc -vz {} {port}", word(&row.host)))
}

/// Quotes a word unless it has only characters that no shell treats specially.
fn word(text: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_.:/@,+".contains(c);
    match !text.is_empty() && text.chars().all(is_plain) {
        true => text.to_owned(),
        false => format!("'{}'", text.replace(char::is_control, "?").replace('\'', r"'\''")),
    }
}
