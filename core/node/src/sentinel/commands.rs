//! The SENTINEL command, and a Sentinel's own versions of INFO, PUBLISH and ROLE.
//!
//! The rule (Redis 7.0, `sentinel.c: sentinelCommand, sentinelInfoCommand, sentinelRoleCommand,
//! sentinelPublishCommand`). How we differ: the subcommands CONFIG, DEBUG, INFO-CACHE,
//! PENDING-SCRIPTS and SIMULATE-FAILURE are unknown, and the text of HELP is our own.

use bytes::Bytes;
use hashslot_base::{Addr, ConnId};
use hashslot_store::{Flags, Reply, Spec};

use super::instance::{HELLO_CHANNEL, Kind};
use super::settings::Settings;
use super::{Group, Hello, Sentinel, Turn};
use crate::server::{self, Server};

struct Row {
    spec: Spec,
    run: Run,
}

/// A command handler; `Err` is an error reply.
type Run = fn(&mut Call) -> Done;
type Done = Result<Reply, Reply>;

/// A client's command, with its arity already checked, and the state that it runs on.
struct Call<'a> {
    sentinel: &'a mut Sentinel,
    server: &'a mut Server,
    client: ConnId,
    args: &'a [Bytes],
}

pub(super) const FAMILY: Spec = Spec {
    name: "sentinel",
    arity: -2,
    usage: "subcommand [argument ...]",
    summary: "A command that has subcommands.",
    flags: Flags::ADMIN,
    since: "2.8.4",
    group: hashslot_store::Group::Server,
    ..Spec::BLANK
};

type Text = &'static str;

const fn row(name: Text, arity: i32, usage: Text, summary: Text, run: Run) -> Row {
    Row { spec: Spec { name, arity, usage, summary, ..FAMILY }, run }
}

#[rustfmt::skip]
const ROWS: &[Row] = &[
    row("sentinel|ckquorum", 3, "name", "Whether enough Sentinels answer for a failover.",
        |call| call.with_group(|group, _, _| group.readiness())),
    row("sentinel|failover", 3, "name", "Replace a master, without asking other Sentinels.",
        |call| call.with_group(|group, _, turn| group.force_failover(turn))),
    row("sentinel|flushconfig", 2, "", "Write the configuration file.", save),
    row("sentinel|get-master-addr-by-name", 3, "name", "The address of a master.", address),
    row("sentinel|is-master-down-by-addr", 6, "ip port current-epoch runid",
        "Whether this Sentinel thinks that a master is down, and its vote.", opinion),
    row("sentinel|master", 3, "name", "What this Sentinel knows of a master.",
        |call| call.with_group(|group, client, turn| group.describe_master(client, turn))),
    row("sentinel|masters", 2, "", "What this Sentinel knows of all its masters.", masters),
    row("sentinel|monitor", 6, "name ip port quorum", "Begin to watch a master.", monitor),
    row("sentinel|myid", 2, "", "The id of this Sentinel.",
        |call| Ok(Reply::bulk(call.sentinel.id().to_string()))),
    row("sentinel|remove", 3, "name", "Stop watching a master.", remove),
    row("sentinel|replicas", 3, "name", "The replicas of a master.",
        |call| list(call, Kind::Replica)),
    row("sentinel|reset", 3, "pattern", "Forget the replicas and Sentinels of masters.", reset),
    row("sentinel|sentinels", 3, "name", "The other Sentinels that watch a master.",
        |call| list(call, Kind::Sentinel)),
    row("sentinel|set", -5, "name option value [option value ...]",
        "Change the settings for a master.", set),
    row("sentinel|slaves", 3, "name", "The older name of REPLICAS.",
        |call| list(call, Kind::Replica)),
    row("sentinel|help", 2, "", "What there is of SENTINEL.", help),
];

/// Server commands that a Sentinel overrides.
const CHANGED: &[(&str, Run)] = &[("info", info), ("publish", publish), ("role", role)];

/// The sections of INFO that a Sentinel has in common with other servers.
const SECTIONS: [&str; 4] = ["server", "clients", "stats", "cpu"];

/// The specs of the SENTINEL subcommands and of the overridden server commands.
pub fn specs() -> impl Iterator<Item = &'static Spec> {
    let is_changed = |spec: &&Spec| CHANGED.iter().any(|(name, _)| *name == spec.name);
    ROWS.iter().map(|row| &row.spec).chain(server::specs().filter(is_changed))
}

pub(super) fn find(args: &[Bytes]) -> Option<&'static Spec> {
    specs().find(|spec| server::is_meant(spec, args))
}

pub(super) fn run(
    sentinel: &mut Sentinel,
    server: &mut Server,
    command: &Spec,
    client: ConnId,
    args: &[Bytes],
) -> Reply {
    let mut all = ROWS.iter().map(|row| (row.spec.name, row.run)).chain(CHANGED.iter().copied());
    let (_, run) = all.find(|(name, _)| *name == command.name).expect("it was found here");
    run(&mut Call { sentinel, server, client, args }).unwrap_or_else(|error| error)
}

impl Call<'_> {
    fn parts(&mut self) -> (&mut Vec<Group>, Turn<'_>) {
        (&mut self.sentinel.groups, Turn::new(&mut self.sentinel.myself, self.server))
    }

    fn word(&self, at: usize) -> String {
        String::from_utf8_lossy(&self.args[at]).into_owned()
    }

    /// The index of the group named by the first argument; the error is the reply.
    fn named(&self) -> Result<usize, Reply> {
        let found = self.sentinel.groups.iter().position(|group| group.name() == self.word(2));
        found.ok_or_else(|| Reply::error("ERR No such master with that name"))
    }

    fn with_group<T>(
        &mut self,
        deed: impl FnOnce(&mut Group, ConnId, &mut Turn) -> T,
    ) -> Result<T, Reply> {
        let (at, client) = (self.named()?, self.client);
        let (groups, mut turn) = self.parts();
        Ok(deed(&mut groups[at], client, &mut turn))
    }
}

fn save(call: &mut Call) -> Done {
    call.parts().1.save();
    Ok(Reply::ok())
}

fn address(call: &mut Call) -> Done {
    let Ok(at) = call.named() else { return Ok(Reply::NullArray) };
    let master = call.sentinel.groups[at].announced();
    let words = [call.server.ip_for(call.client, master), master.port.to_string()];
    Ok(Reply::Array(words.map(Reply::bulk).into()))
}

fn opinion(call: &mut Call) -> Done {
    let port = u16::try_from(hashslot_store::integer_argument(&call.args[3])?).ok();
    let epoch = hashslot_store::integer_argument(&call.args[4])?.cast_unsigned();
    let ip = call.server.ip_from(call.client, &call.args[2]);
    let (master, candidate) = (ip.zip(port).map(|(ip, port)| Addr::of(ip, port)), call.word(5));
    let (groups, mut turn) = call.parts();
    let group = groups.iter_mut().find(|group| Some(group.master().addr()) == master);
    let is_down = !turn.is_tilted() && group.as_ref().is_some_and(|group| group.master().is_down());
    let voter = group.filter(|_| candidate != "*");
    let vote = voter.map(|group| group.vote(&candidate, epoch, &mut turn)).unwrap_or_default();
    Ok(Reply::Array(vec![
        Reply::Integer(is_down.into()),
        Reply::bulk(vote.leader.unwrap_or_else(|| "*".to_owned())),
        Reply::Integer(vote.epoch.cast_signed()),
    ]))
}

fn masters(call: &mut Call) -> Done {
    let client = call.client;
    let (groups, mut turn) = call.parts();
    Ok(Reply::Array(groups.iter().map(|group| group.describe_master(client, &mut turn)).collect()))
}

fn list(call: &mut Call, kind: Kind) -> Done {
    call.with_group(|group, client, turn| group.describe_all(kind, client, turn))
}

fn monitor(call: &mut Call) -> Done {
    let invalid = |what| Reply::error(format!("ERR Invalid {what}"));
    let quorum = hashslot_store::parse_integer(&call.args[5]).ok_or_else(|| invalid("quorum"))?;
    let port = hashslot_store::parse_integer(&call.args[4]).ok_or_else(|| invalid("port"))?;
    if quorum <= 0 {
        return Err(Reply::error("ERR Quorum must be 1 or greater."));
    }
    let ip = call.server.ip_from(call.client, &call.args[3]);
    let ip = ip.ok_or_else(|| invalid("IP address or hostname specified"))?;
    let port = u16::try_from(port).map_err(|_| invalid("port number."))?;
    if call.named().is_ok() {
        return Err(Reply::error("ERR Duplicate master name."));
    }
    let settings = Settings::new(quorum.unsigned_abs());
    let group = Group::new(call.word(2), Addr::of(ip, port), settings, call.server.now_ms());
    let (groups, mut turn) = call.parts();
    turn.save();
    group.announce(&mut turn);
    groups.push(group);
    Ok(Reply::ok())
}

fn remove(call: &mut Call) -> Done {
    let at = call.named()?;
    let (groups, mut turn) = call.parts();
    groups.remove(at).remove(&mut turn);
    save(call)
}

fn reset(call: &mut Call) -> Done {
    let (pattern, mut count) = (&call.args[2], 0);
    let (groups, mut turn) = call.parts();
    for group in
        groups.iter_mut().filter(|one| hashslot_store::glob_matches(pattern, one.name().as_bytes()))
    {
        group.reset(&mut turn);
        count += 1;
    }
    Ok(Reply::Integer(count))
}

/// SENTINEL SET. Options before an invalid one stay applied.
fn set(call: &mut Call) -> Done {
    let words: Vec<String> = (3..call.args.len()).map(|at| call.word(at)).collect();
    call.with_group(|group, _, turn| words.chunks(2).try_for_each(|pair| group.set(pair, turn)))??;
    save(call)
}

fn help(_: &mut Call) -> Done {
    let lines = ROWS.iter().flat_map(|Row { spec, .. }| {
        let name = spec.name.trim_start_matches("sentinel|").to_ascii_uppercase();
        [format!("{name} {}", spec.usage).trim_end().to_owned(), format!("    {}", spec.summary)]
    });
    let head = "SENTINEL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:".to_owned();
    let lines = [head].into_iter().chain(lines);
    Ok(Reply::Array(lines.map(|line| Reply::Simple(line.into())).collect()))
}

fn info(call: &mut Call) -> Done {
    let (words, client) = (&call.args[1..], call.client);
    let is_said = |name: &str| words.iter().any(|word| word.eq_ignore_ascii_case(name.as_bytes()));
    let wants_all = words.is_empty() || ["default", "all", "everything"].into_iter().any(is_said);
    let common = SECTIONS.into_iter().filter(|name| wants_all || is_said(name));
    let common: Vec<Bytes> = common.map(Bytes::from).collect();
    let mut text = server::info_text(call.server, call.sentinel, &common);
    if wants_all || is_said("sentinel") {
        let (groups, mut turn) = call.parts();
        text += &format!(
            "{}# Sentinel\r\nsentinel_masters:{}\r\nsentinel_tilt:{}\r\n\
             sentinel_tilt_since_seconds:{}\r\nsentinel_running_scripts:0\r\n\
             sentinel_scripts_queue_length:0\r\nsentinel_simulate_failure_flags:0\r\n",
            if common.is_empty() { "" } else { "\r\n" },
            groups.len(),
            u8::from(turn.is_tilted()),
            turn.tilted_ms().map_or(-1, |ms| (ms / 1_000).cast_signed()),
        );
        for (at, group) in groups.iter().enumerate() {
            text += &format!("master{at}:{}\r\n", group.summary(client, &mut turn));
        }
    }
    Ok(Reply::bulk(text))
}

fn publish(call: &mut Call) -> Done {
    if call.args[1] != HELLO_CHANNEL {
        return Err(Reply::error("ERR Only HELLO messages are accepted by Sentinel instances."));
    }
    if let Some(hello) = Hello::parse(&call.word(2)) {
        call.sentinel.on_hello(call.server, &hello);
    }
    Ok(Reply::Integer(1))
}

fn role(call: &mut Call) -> Done {
    let names = call.sentinel.groups.iter().map(|group| Reply::bulk(group.name().to_owned()));
    Ok(Reply::Array(vec![Reply::bulk("sentinel"), Reply::Array(names.collect())]))
}
