//! The SENTINEL command, and a Sentinel's own versions of INFO, PUBLISH and ROLE.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelCommand, sentinelInfoCommand, sentinelRoleCommand,
//! sentinelPublishCommand`). How we differ: the subcommands DEBUG, INFO-CACHE, PENDING-SCRIPTS
//! and SIMULATE-FAILURE are unknown, and the text of HELP is our own.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Flags, Reply, Spec};

use super::instance::{HELLO_CHANNEL, InstanceKind};
use super::settings::Settings;
use super::{Group, Hello, Sentinel, SentinelContext};
use crate::server::{self, Server};

struct Subcommand {
    spec: Spec,
    run: Handler,
}

/// A command handler; `Err` is an error reply.
type Handler = fn(&mut Invocation) -> CommandResult;
type CommandResult = Result<Reply, Reply>;

/// A client's command, with its arity already checked, and the state that it runs on.
struct Invocation<'a> {
    sentinel: &'a mut Sentinel,
    server: &'a mut Server,
    client: ConnId,
    args: &'a [Bytes],
}

pub(super) const SENTINEL_SPEC: Spec = Spec {
    name: "sentinel",
    arity: -2,
    usage: "subcommand [argument ...]",
    summary: "Inspect and configure Sentinel.",
    flags: Flags::ADMIN,
    since: "2.8.4",
    group: hashslot_store::Group::Server,
    ..Spec::BLANK
};

type Text = &'static str;

const fn subcommand(
    name: Text,
    arity: i32,
    usage: Text,
    summary: Text,
    run: Handler,
) -> Subcommand {
    Subcommand { spec: Spec { name, arity, usage, summary, ..SENTINEL_SPEC }, run }
}

#[rustfmt::skip]
const SUBCOMMANDS: &[Subcommand] = &[
    subcommand("sentinel|ckquorum", 3, "name", "Check the quorum and majority for a failover.",
        |cmd| cmd.with_group(|group, _, _| group.ckquorum())),
    subcommand("sentinel|config", -3, "GET option | SET option value",
        "Get or set global Sentinel parameters.", config),
    subcommand("sentinel|failover", 3, "name", "Force a failover without an election.",
        |cmd| cmd.with_group(|group, _, ctx| group.force_failover(ctx))),
    subcommand("sentinel|flushconfig", 2, "", "Rewrite the configuration file.", flush_config),
    subcommand("sentinel|get-master-addr-by-name", 3, "name", "Get the address of a master.",
        get_master_addr_by_name),
    subcommand("sentinel|is-master-down-by-addr", 6, "ip port current-epoch runid",
        "Query a master's SDOWN state, or request a leader vote.",
        is_master_down_by_addr),
    subcommand("sentinel|master", 3, "name", "Get the state of a monitored master.",
        |cmd| cmd.with_group(|group, client, ctx| group.describe_master(client, ctx))),
    subcommand("sentinel|masters", 2, "", "List all monitored masters.", masters),
    subcommand("sentinel|monitor", 6, "name ip port quorum", "Start monitoring a master.", monitor),
    subcommand("sentinel|myid", 2, "", "Get this Sentinel's ID.",
        |cmd| Ok(Reply::bulk(cmd.sentinel.id().to_string()))),
    subcommand("sentinel|remove", 3, "name", "Stop monitoring a master.", remove),
    subcommand("sentinel|replicas", 3, "name", "List the replicas of a master.",
        |cmd| list(cmd, InstanceKind::Replica)),
    subcommand("sentinel|reset", 3, "pattern", "Reset the state of masters matching a pattern.",
        reset),
    subcommand("sentinel|sentinels", 3, "name", "List the other Sentinels monitoring a master.",
        |cmd| list(cmd, InstanceKind::Sentinel)),
    subcommand("sentinel|set", -5, "name option value [option value ...]",
        "Set a master's monitoring parameters.", set),
    subcommand("sentinel|slaves", 3, "name", "Deprecated alias of SENTINEL REPLICAS.",
        |cmd| list(cmd, InstanceKind::Replica)),
    subcommand("sentinel|help", 2, "", "List the subcommands.", help),
];

/// Server commands that a Sentinel overrides.
const OVERRIDES: &[(&str, Handler)] = &[("info", info), ("publish", publish), ("role", role)];

/// The sections of INFO that a Sentinel has in common with other servers.
const SECTIONS: [&str; 4] = ["server", "clients", "stats", "cpu"];

/// The specs of the SENTINEL subcommands and of the overridden server commands.
pub fn specs() -> impl Iterator<Item = &'static Spec> {
    let is_changed = |spec: &&Spec| OVERRIDES.iter().any(|(name, _)| *name == spec.name);
    SUBCOMMANDS.iter().map(|entry| &entry.spec).chain(server::specs().filter(is_changed))
}

pub(super) fn find(args: &[Bytes]) -> Option<&'static Spec> {
    specs().find(|spec| server::matches_command(spec, args))
}

pub(super) fn run(
    sentinel: &mut Sentinel,
    server: &mut Server,
    command: &Spec,
    client: ConnId,
    args: &[Bytes],
) -> Reply {
    let mut all = SUBCOMMANDS
        .iter()
        .map(|entry| (entry.spec.name, entry.run))
        .chain(OVERRIDES.iter().copied());
    let (_, run) = all.find(|(name, _)| *name == command.name).expect("it was found here");
    run(&mut Invocation { sentinel, server, client, args }).unwrap_or_else(|error| error)
}

impl Invocation<'_> {
    fn parts(&mut self) -> (&mut Vec<Group>, SentinelContext<'_>) {
        (&mut self.sentinel.groups, SentinelContext::new(&mut self.sentinel.myself, self.server))
    }

    fn arg(&self, at: usize) -> String {
        String::from_utf8_lossy(&self.args[at]).into_owned()
    }

    /// The index of the group named by the first argument; the error is the reply.
    fn find_group(&self) -> Result<usize, Reply> {
        let found = self.sentinel.groups.iter().position(|group| group.name() == self.arg(2));
        found.ok_or_else(|| Reply::error("ERR No such master with that name"))
    }

    fn with_group<T>(
        &mut self,
        action: impl FnOnce(&mut Group, ConnId, &mut SentinelContext) -> T,
    ) -> Result<T, Reply> {
        let (at, client) = (self.find_group()?, self.client);
        let (groups, mut ctx) = self.parts();
        Ok(action(&mut groups[at], client, &mut ctx))
    }
}

fn config(cmd: &mut Invocation) -> CommandResult {
    match &cmd.args[2..] {
        [get, pattern] if get.eq_ignore_ascii_case(b"get") => {
            Ok(cmd.sentinel.myself.names.get(pattern))
        }
        [set, _, value] if set.eq_ignore_ascii_case(b"set") => {
            let name = cmd.arg(3);
            cmd.sentinel.myself.names.set(&name, value)?;
            flush_config(cmd)
        }
        _ => Err(Reply::error(
            "ERR Only SENTINEL CONFIG GET <option> / SET <option> <value> are supported.",
        )),
    }
}

fn flush_config(cmd: &mut Invocation) -> CommandResult {
    cmd.parts().1.flush_config();
    Ok(Reply::ok())
}

fn get_master_addr_by_name(cmd: &mut Invocation) -> CommandResult {
    let Ok(at) = cmd.find_group() else { return Ok(Reply::NullArray) };
    let client = cmd.client;
    let (groups, mut ctx) = cmd.parts();
    let (known, master) = (groups[at].master(), groups[at].current_master_addr());
    let host = match master == known.addr() {
        true => known.host_for(client, &mut ctx),
        false => ctx.server().ip_for(client, master),
    };
    let args = [host, master.port.to_string()];
    Ok(Reply::Array(args.map(Reply::bulk).into()))
}

fn is_master_down_by_addr(cmd: &mut Invocation) -> CommandResult {
    let port = u16::try_from(hashslot_store::integer_argument(&cmd.args[3])?).ok();
    let epoch = hashslot_store::integer_argument(&cmd.args[4])?.cast_unsigned();
    let ip = cmd.server.ip_from(cmd.client, &cmd.args[2]);
    let (master, candidate) = (ip.zip(port).map(|(ip, port)| Addr::of(ip, port)), cmd.arg(5));
    let (groups, mut ctx) = cmd.parts();
    let group = groups.iter_mut().find(|group| Some(group.master().addr()) == master);
    let is_down = !ctx.is_tilted() && group.as_ref().is_some_and(|group| group.master().is_down());
    let voter = group.filter(|_| candidate != "*");
    let vote =
        voter.map(|group| group.vote_leader(&candidate, epoch, &mut ctx)).unwrap_or_default();
    Ok(Reply::Array(vec![
        Reply::Integer(is_down.into()),
        Reply::bulk(vote.leader.unwrap_or_else(|| "*".to_owned())),
        Reply::Integer(vote.epoch.cast_signed()),
    ]))
}

fn masters(cmd: &mut Invocation) -> CommandResult {
    let client = cmd.client;
    let (groups, mut ctx) = cmd.parts();
    Ok(Reply::Array(groups.iter().map(|group| group.describe_master(client, &mut ctx)).collect()))
}

fn list(cmd: &mut Invocation, kind: InstanceKind) -> CommandResult {
    cmd.with_group(|group, client, ctx| group.describe_all(kind, client, ctx))
}

fn monitor(cmd: &mut Invocation) -> CommandResult {
    let invalid = |what| Reply::error(format!("ERR Invalid {what}"));
    let quorum = hashslot_store::parse_integer(&cmd.args[5]).ok_or_else(|| invalid("quorum"))?;
    let port = hashslot_store::parse_integer(&cmd.args[4]).ok_or_else(|| invalid("port"))?;
    if quorum <= 0 {
        return Err(Reply::error("ERR Quorum must be 1 or greater."));
    }
    let ip = cmd.server.ip_from(cmd.client, &cmd.args[3]);
    let host = ip.is_none().then(|| cmd.arg(3));
    let ip = ip.or_else(|| cmd.sentinel.myself.names.resolve(host.as_deref()?));
    let ip = ip.ok_or_else(|| invalid("IP address or hostname specified"))?;
    let port = u16::try_from(port).map_err(|_| invalid("port number."))?;
    if cmd.find_group().is_ok() {
        return Err(Reply::error("ERR Duplicate master name."));
    }
    let settings = Settings::new(quorum.unsigned_abs());
    let group = Group::new(cmd.arg(2), Addr::of(ip, port), settings, cmd.server.now_ms());
    let group = group.with_master_host(host);
    let (groups, mut ctx) = cmd.parts();
    ctx.flush_config();
    group.emit_monitor_event(&mut ctx);
    groups.push(group);
    Ok(Reply::ok())
}

fn remove(cmd: &mut Invocation) -> CommandResult {
    let at = cmd.find_group()?;
    let (groups, mut ctx) = cmd.parts();
    groups.remove(at).remove(&mut ctx);
    flush_config(cmd)
}

fn reset(cmd: &mut Invocation) -> CommandResult {
    let (pattern, mut count) = (&cmd.args[2], 0);
    let (groups, mut ctx) = cmd.parts();
    for group in
        groups.iter_mut().filter(|one| hashslot_store::glob_matches(pattern, one.name().as_bytes()))
    {
        group.reset(&mut ctx);
        count += 1;
    }
    Ok(Reply::Integer(count))
}

/// SENTINEL SET. Options before an invalid one stay applied.
fn set(cmd: &mut Invocation) -> CommandResult {
    let args: Vec<String> = (3..cmd.args.len()).map(|at| cmd.arg(at)).collect();
    let mut rest = &args[..];
    while let [name, after @ ..] = rest {
        let (values, next) = after.split_at(Settings::arity(name).min(after.len()));
        cmd.with_group(|group, _, ctx| group.set(name, values, ctx))??;
        rest = next;
    }
    flush_config(cmd)
}

fn help(_: &mut Invocation) -> CommandResult {
    let lines = SUBCOMMANDS.iter().flat_map(|Subcommand { spec, .. }| {
        let name = spec.name.trim_start_matches("sentinel|").to_ascii_uppercase();
        [format!("{name} {}", spec.usage).trim_end().to_owned(), format!("    {}", spec.summary)]
    });
    let head = "SENTINEL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:".to_owned();
    let lines = [head].into_iter().chain(lines);
    Ok(Reply::Array(lines.map(|line| Reply::Simple(line.into())).collect()))
}

fn info(cmd: &mut Invocation) -> CommandResult {
    let (args, client) = (&cmd.args[1..], cmd.client);
    let is_requested =
        |name: &str| args.iter().any(|word| word.eq_ignore_ascii_case(name.as_bytes()));
    let wants_all =
        args.is_empty() || ["default", "all", "everything"].into_iter().any(is_requested);
    let common = SECTIONS.into_iter().filter(|name| wants_all || is_requested(name));
    let common: Vec<Bytes> = common.map(Bytes::from).collect();
    let mut text = server::info_text(cmd.server, cmd.sentinel, &common);
    if wants_all || is_requested("sentinel") {
        let (groups, mut ctx) = cmd.parts();
        text += &format!(
            "{}# Sentinel\r\nsentinel_masters:{}\r\nsentinel_tilt:{}\r\n\
             sentinel_tilt_since_seconds:{}\r\nsentinel_running_scripts:0\r\n\
             sentinel_scripts_queue_length:0\r\nsentinel_simulate_failure_flags:0\r\n",
            if common.is_empty() { "" } else { "\r\n" },
            groups.len(),
            u8::from(ctx.is_tilted()),
            ctx.tilted_ms().map_or(-1, |ms| (ms / 1_000).cast_signed()),
        );
        for (at, group) in groups.iter().enumerate() {
            text += &format!("master{at}:{}\r\n", group.info_line(client, &mut ctx));
        }
    }
    Ok(Reply::bulk(text))
}

fn publish(cmd: &mut Invocation) -> CommandResult {
    if cmd.args[1] != HELLO_CHANNEL {
        return Err(Reply::error("ERR Only HELLO messages are accepted by Sentinel instances."));
    }
    if let Some(hello) = Hello::parse(&cmd.arg(2)) {
        cmd.sentinel.on_hello(cmd.server, &hello);
    }
    Ok(Reply::Integer(1))
}

fn role(cmd: &mut Invocation) -> CommandResult {
    let names = cmd.sentinel.groups.iter().map(|group| Reply::bulk(group.name().to_owned()));
    Ok(Reply::Array(vec![Reply::bulk("sentinel"), Reply::Array(names.collect())]))
}
