//! The meaning of `localhost` in a call of redis-cli: the container after `docker exec`, or else
//! the host with its published ports.

use std::net::Ipv4Addr;

use bytes::Bytes;
use hashslot_base::push_quoted;
use hashslot_message::{Arg, Message, message};
use hashslot_shell::docker::{Docker, HOST_NAMES};
use hashslot_shell::lines::statement_of;
use hashslot_shell::syntax::{self, End, Part, Word};
use hashslot_shell::{Call, Program};
use hashslot_sim::World;
use hashslot_sim::client::Endpoint;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::redis_cli::{Address, Mode, Options, Subcommand};
use hashslot_sim::step::{CliCall, ClientName, Line, Step};

use super::containers::{self, Container};
use super::host::Simulation;
use super::{Guide, Operation, Plan, create, print_filtered};
use crate::{Refusal, refusal};

impl Guide {
    /// The call for a command after a prompt such as `127.0.0.1:6379>`, whose port names no node.
    pub(super) fn at_prompt(&self, line: &str, world: &World) -> Option<CliCall> {
        let is_at_prompt = world.hosts().has_machines() && Line::is_of_redis_cli(line);
        let Some(Step::RedisCli(mut call)) =
            self.memory.connection.clone().filter(|_| is_at_prompt)
        else {
            return None;
        };
        let Step::Command { client: ClientName::Node(port), args, .. } = Step::parse(line).ok()?
        else {
            return None;
        };
        call.args.extend(args);
        world.find(port).is_none().then_some(call)
    }

    /// The step and the container of a line that is one call of redis-cli, with nothing for a shell
    /// to do. Such a line keeps the syntax of steps, with `<id 7000>` and the escapes of Redis.
    pub(super) fn plain_call(&self, line: &str) -> Option<(CliCall, Option<String>)> {
        let Ok(Line::Step(Step::RedisCli(call))) = Line::parse(line) else { return None };
        let statement = statement_of(line).unwrap_or_default().replace("<id ", "");
        let commands = syntax::commands(statement.trim_end_matches('>'), 0).unwrap_or_default();

        let expands = |part: &Part| match part {
            Part::Variable { source, is_quoted } => {
                let name = source.trim_matches(['$', '{', '}']);
                let is_named = syntax::name_length(name) > 0;
                self.shell.has_variable(name)
                    || name.contains(":-")
                    || is_named && (!is_quoted || self.is_strict())
            }
            Part::Output(source) => {
                let is_own_id = source.starts_with("redis-cli -p") && !source.contains(['$', '|']);
                !is_own_id || self.is_strict()
            }
            Part::Braces(list) => list.contains(',') && line.contains("--cluster"),
            Part::Literal(_) => false,
        };
        let mut words = commands.iter().flat_map(|command| &command.words);
        if commands.iter().rev().skip(1).any(|command| command.end != End::Pipe)
            || words.any(|word| word.parts.iter().any(expands))
        {
            return None;
        }

        let container = commands.iter().find_map(|command| {
            let words = command.words.iter().map(Word::start);
            let words = words.skip_while(|word| Program::at(word) != Program::Docker);
            let words = Vec::from_iter(words.map(str::to_owned));
            let docker = Docker::parse(&words);
            docker.operands.first().filter(|_| docker.verb == "exec").map(|&name| name.to_owned())
        });
        Some((call, container))
    }
}

/// The step for the words of redis-cli, with the input and the filters of `call`.
pub fn step(words: &[String], call: &Call) -> Result<CliCall, Refusal> {
    let mut line = String::new();
    let mut add = |lead: &str, words: &[String]| {
        line += lead;
        for word in words {
            line.push(' ');
            push_quoted(&mut line, word.as_bytes());
        }
    };
    add(if words[0].ends_with("valkey-cli") { "valkey-cli" } else { "redis-cli" }, &words[1..]);
    call.input.iter().for_each(|input| add(" <<<", &[input.trim_end().to_owned()]));
    call.filters.iter().for_each(|filter| add(" |", filter));

    match Step::parse(&line)? {
        Step::RedisCli(call) => Ok(call),
        _ => unreachable!("the line begins with redis-cli"),
    }
}

/// Translates a call of the shell, of which `words` are those of redis-cli.
pub fn plan_of(
    guide: &Guide,
    world: &World,
    words: &[String],
    call: &Call,
    container: Option<&str>,
) -> Plan {
    let refusal = match step(words, call) {
        Ok(step) => return plan(guide, world, step, container),
        Err(refusal) => refusal,
    };

    // A step has few filters. The shell has more, for a call that only reads.
    let output = Simulation { guide, world }.reply(words, call, container);
    print_filtered(&output.ok_or(refusal)?, call)
}

pub fn plan(guide: &Guide, world: &World, mut call: CliCall, container: Option<&str>) -> Plan {
    let mut plan = Vec::new();
    if let Ok(options) = call.options() {
        // The page has no `exit`, so the port of another node ends the visit to a container.
        let is_for_inside = |name: &&str| {
            let own = containers::named(world, name);
            let is_own = |address: &Address| own.iter().all(|own| own.addr.port == address.port);
            options.addresses().into_iter().all(is_own)
        };
        let container = container.or(guide.memory.inside.as_deref().filter(is_for_inside));
        let named = container.map(|name| containers::named(world, name)).unwrap_or_default();
        if let Some(first) = named.first().filter(|_| !named.iter().any(Container::is_up)) {
            return Err(refusal!(
                "{name} is not running: type docker start {name}",
                name = first.name()
            ));
        }
        let mut starts_nodes = false;
        if let Mode::Cluster(Subcommand::Create(addresses)) = &options.mode {
            plan = create::plan(guide, world, addresses)?;
            starts_nodes = !plan.is_empty();
            plan.extend(create::note_on_hosts(guide, world, addresses).map(Operation::Note));
        }
        let mut joining = None;
        if let Mode::Cluster(Subcommand::AddNode { new, .. }) = &options.mode {
            plan = create::plan_joining(guide, world, new)?;
            joining = (!plan.is_empty()).then_some(new);
        }
        for address in options.addresses().into_iter().filter(|_| !starts_nodes) {
            let target = match container {
                // Each simulated address stands for the one machine, so this needs no translation.
                _ if Some(address) == joining => None,
                _ if is_foreign(guide, world, address) => on_host(world, address, &options.mode)?,
                // The terminal finds the node for its prompt by the IP address.
                _ if !is_local(address) => address
                    .resolve(world.hosts())
                    .filter(|_| options.mode == Mode::Interactive && world.hosts().has_machines()),
                _ if named.is_empty() && is_on_loopback(world, address) => None,
                Some(name) => {
                    let own = containers::find(world, name, &mut plan)?.remove(0);
                    let has_port = options.has_port || matches!(options.mode, Mode::Cluster(_));
                    let port = if has_port || !own.names.is_empty() {
                        address.port
                    } else {
                        own.addr.port
                    };
                    Some(Endpoint::new(own.addr.ip, port))
                }
                None => from_host(world, address, &options.mode)?,
            };
            target.inspect(|&target| redirect(&mut call, &options, address, target));
        }
    }
    plan.push(Operation::Run(Line::Step(Step::RedisCli(call))));
    Ok(plan)
}

/// The advice for a call that lacks a node's password, or has one that the node does not want. The
/// page gets the output of `--cluster` only later, so this cannot wait for the error.
pub fn note_on_password(world: &World, call: &CliCall) -> Option<Message> {
    let options = call.options().ok()?;
    let is_manager = matches!(options.mode, Mode::Cluster(_));
    let is_login =
        |name: &Bytes| name.eq_ignore_ascii_case(b"auth") || name.eq_ignore_ascii_case(b"hello");
    let command = options.command().and_then(<[Bytes]>::first);

    // With a needless password, a single command still runs.
    let has_password = options.password.is_some();
    if !is_manager && (has_password || command.is_none_or(is_login)) || options.user.is_some() {
        return None;
    }

    let addresses = options.addresses().into_iter();
    let targets = Vec::from_iter(addresses.filter_map(|address| address.resolve(world.hosts())));
    let (_, node, _) = world.servers().find(|(_, node, server)| {
        world.addr_of(*node).is_some_and(|addr| targets.contains(&endpoint_of(addr)))
            && server.node.config().require_pass.is_empty() == has_password
    })?;
    Some(match has_password {
        true => message!("{node} has no password: leave out -a and the word after it.", node),
        false => {
            message!("{node} has requirepass: add -a and that password after redis-cli.", node)
        }
    })
}

pub fn is_local(address: &Address) -> bool {
    ["127.0.0.1", "localhost"].contains(&address.host.as_str())
}

fn is_on_loopback(world: &World, address: &Address) -> bool {
    containers::all(world)
        .any(|own| !own.is_removed() && endpoint_of(own.addr) == address.endpoint())
}

/// Whether an address is of no node, and so stands for the computer of the guide's author.
pub fn is_foreign(guide: &Guide, world: &World, address: &Address) -> bool {
    if HOST_NAMES.contains(&address.host.as_str()) {
        return address.resolve(world.hosts()).is_none()
            || !guide.memory.started.is_empty()
                && containers::named(world, &address.host).is_empty();
    }

    let Ok(ip) = address.host.parse::<Ipv4Addr>() else { return false };
    !guide.memory.started.is_empty()
        && !is_local(address)
        && containers::all(world).all(|own| own.addr.ip != ip)
}

/// The node that has or publishes a port of the host.
fn on_host(world: &World, address: &Address, mode: &Mode) -> Result<Option<Endpoint>, Refusal> {
    let holder = containers::all(world).filter(|own| !own.is_removed()).find(|own| {
        own.published == Some(address.port)
            || own.addr.ip == Ipv4Addr::LOCALHOST && own.addr.port == address.port
    });
    match (holder, mode) {
        (None, Mode::Cluster(_)) => Err(refusal!(
            "no node is at {address}: start it, or write the addresses that docker ps shows",
            address = address.to_string()
        )),
        (holder, _) => Ok(holder.map(|own| endpoint_of(own.addr))),
    }
}

/// The node behind a port of the host; `None` if no node has that port at all.
fn from_host(world: &World, address: &Address, mode: &Mode) -> Result<Option<Endpoint>, Refusal> {
    let publisher = containers::all(world).find(|one| one.published == Some(address.port));
    let listener =
        containers::all(world).find(|one| !one.is_removed() && one.addr.port == address.port);
    match (publisher, listener, mode) {
        (None, None, _) => Ok(None),
        (.., Mode::Cluster(Subcommand::Create(_) | Subcommand::AddNode { .. })) => Err(refusal!(
            "containers cannot meet at 127.0.0.1: write the addresses that docker ps shows"
        )),
        (Some(publisher), ..) => Ok(Some(endpoint_of(publisher.addr))),
        (None, Some(_), Mode::Cluster(_)) => Ok(None),
        (None, Some(first), _) => Err(refusal!(
            "each node has an address of its own: name one, as in redis-cli -h {ip} -p {port}",
            ip = Arg::verbatim(first.addr.ip),
            port = Arg::verbatim(first.addr.port),
        )),
    }
}

/// Replaces one address of a call.
fn redirect(call: &mut CliCall, options: &Options, from: &Address, to: Endpoint) {
    let [ip, port] = [to.ip().to_string(), to.port().to_string()].map(Bytes::from);
    let args = &mut call.args;
    if !matches!(options.mode, Mode::Cluster(_)) {
        // The last option wins.
        let end = args.len() - options.command().map_or(0, <[Bytes]>::len);
        args.splice(end..end, ["-h".into(), ip, "-p".into(), port]);
    } else if let Some(arg) = args.iter_mut().find(|arg| **arg == from.to_string().as_str()) {
        *arg = to.to_string().into();
    } else if let Some(at) = args.windows(2).position(|pair| pair[0] == from.host) {
        args.splice(at..at + 2, [ip, port]);
    }
}
