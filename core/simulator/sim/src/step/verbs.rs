//! The table of verbs that follow the `$` prompt, and their parsers.
//!
//! Each entry has the verb, its usage, a canonical example, a sentence of help, and the parser for
//! its arguments. Completion, help and the documentation all use this table.

use std::fmt::Display;

use hashslot_base::{SimDuration, TextError, nearest};
use hashslot_node::Version;

use super::address::{self, AddressStep};
use super::machine::{self, DomainAction};
use super::scan::{Scan, whole_number};
use super::{
    CliCall, ClientKind, ClockOffset, Condition, DiskState, ForcedSample, Line, MessageKind, Name,
    PathDirection, Port, Query, Setting, Step, design, shop, work,
};

/// One verb of the step grammar.
#[derive(Clone, Copy, Debug)]
pub struct Verb {
    /// The keyword that follows `$`.
    pub name: &'static str,
    /// The syntax of the line: capitals are values, and brackets mark optional parts.
    pub usage: &'static str,
    /// An example that parses and prints back unchanged.
    pub example: &'static str,
    /// A one-line description for the help.
    pub about: &'static str,
    read: fn(&mut Scan) -> Result<Line, TextError>,
}

impl Verb {
    /// Finds a verb by its name. `stop` and `start`, the words on the page's buttons, name `kill`
    /// and `restart`.
    pub fn named(word: &str) -> Option<&'static Verb> {
        let name = match word {
            "stop" => "kill",
            "start" => "restart",
            _ => word,
        };
        VERBS.iter().find(|verb| verb.name == name)
    }
}

macro_rules! verbs {
    ($($name:literal, $usage:literal, $example:literal, $about:literal, $read:expr;)*) => {
        &[$(Verb { name: $name, usage: $usage, example: $example, about: $about, read: $read }),*]
    };
}

/// All verbs, in help order.
#[rustfmt::skip]
pub const VERBS: &[Verb] = verbs![
    "run", "$ run SPAN | until CONDITION [within SPAN]", "$ run until 7004 is master",
        "lets time pass", run;
    "kill", "$ kill PORT", "$ kill 7001",
        "ends the process: connections to it are refused", |s| node(s, Step::Kill);
    "terminate", "$ terminate PORT", "$ terminate 7001",
        "sends SIGTERM: the process shuts down in order", |s| node(s, Step::Terminate);
    "crash", "$ crash PORT | machine NAME | zone NAME", "$ crash 7001",
        "ends the machine: nothing answers", machine::crash;
    "restart", "$ restart PORT [empty | without nodes.conf | torn nodes.conf] [at ADDRESS]",
        "$ restart 7001", "starts a dead node again", restart;
    "upgrade", "$ upgrade PORT to PROFILE", "$ upgrade 7004 to redis-8.8",
        "stops a node in order, and starts it with another version of the server", upgrade;
    "pause", "$ pause PORT", "$ pause 7001",
        "stops the process, its connections stay open", |s| node(s, Step::Pause);
    "resume", "$ resume PORT", "$ resume 7001",
        "resumes a paused process", |s| node(s, Step::Resume);
    "cut", "$ cut PORT ->|<-> PORT", "$ cut 7000 <-> 7001",
        "cuts the path between two nodes: no message arrives", cut;
    "heal", "$ heal [PORT <-> PORT]", "$ heal",
        "ends cuts, partitions and slow links", heal;
    "partition", "$ partition PORT... | PORT... [| ...]", "$ partition 7001 | 7000 7002 7003",
        "splits the network: nodes reach only their own group", partition;
    "place", "$ place PORT... on MACHINE [in zone NAME]", "$ place 7000 7004 on m1 in zone a",
        "puts nodes on a machine, so that they fail together", machine::place;
    "isolate", "$ isolate machine|zone NAME", "$ isolate zone a",
        "cuts a machine or a zone off from all other nodes",
        |s| machine::act(s, DomainAction::Isolate);
    "restore", "$ restore machine|zone NAME", "$ restore zone a",
        "reconnects a machine or a zone, and restarts its dead nodes",
        |s| machine::act(s, DomainAction::Restore);
    "slow", "$ slow PORT ->|<-> PORT SPAN [jitter SPAN]", "$ slow 7000 <-> 7001 50ms jitter 10ms",
        "sets the delay between nodes; `outside` means all real clients", slow;
    "drop", "$ drop KIND PORT ->|<-> PORT, or: $ drop none", "$ drop fail 7000 -> 7001",
        "drops messages of one kind", drop_messages;
    "close", "$ close PORT [bus | client]", "$ close 7001 bus",
        "closes the ports of a node, or one of them, as a firewall does", address::close;
    "open", "$ open PORT [bus | client]", "$ open 7001 bus",
        "opens closed ports again", address::open;
    "publish", "$ publish PORT at ADDRESS", "$ publish 7001 at 192.0.2.10:7001@17001",
        "makes an address of the outer network lead to a node", address::publish;
    "name", "$ name HOST for PORT|IP", "$ name redis-2.example for 7001",
        "makes a host name resolve to the IP address that a node has now", address::name;
    "roll", "$ roll PORT election-delay SPAN", "$ roll 7004 election-delay 900ms",
        "sets a node's next random number: the delay before its next election, \
         without the part for its rank", roll;
    "clock", "$ clock PORT +SPAN|-SPAN", "$ clock 7001 +300ms",
        "makes a node's clock jump", clock;
    "config", "$ config PORT NAME VALUE", "$ config 7000 cluster-allow-reads-when-down yes",
        "changes a setting of one node", config;
    "data", "$ data PORT [key KEY] SIZE", "$ data 7001 20gb",
        "declares how much data a master holds, or how big one key is", work::data;
    "disk", "$ disk PORT full|free|SIZE/s|default", "$ disk 7001 full",
        "fills or frees a node's disk, or sets how fast it is", work::disk;
    "bandwidth", "$ bandwidth PORT ->|<-> PORT SIZE/s|default", "$ bandwidth 7001 -> 7004 10mb/s",
        "sets how fast a master can send data to a replica", work::bandwidth;
    "add", "$ add node PORT [at ADDRESS] | sentinel PORT", "$ add node 7006",
        "starts an empty node that knows no other node, or a new Sentinel", add;
    "client", "$ client NAME plain|follow|aware via PORT [outside | beside PORT]",
        "$ client app aware via 7000", "makes a client, used as NAME> COMMAND", client;
    "workload", "$ workload RATE/s [keys N] [values SIZE] [hot PERCENT%] [from replicas], \
        or: $ workload off",
        "$ workload 50/s keys 100",
        "clients write and read by themselves", workload;
    "shop", "$ shop open|close|order|browse|numbers|wait|reads|capacity|map ...",
    "$ shop open 30/s",
        "customers arrive, whether or not the cluster answers", shop::parse;
    "design", "$ design NAME... | redis", "$ design decides-alone",
        "replaces rules of Redis by their obvious alternatives", design::parse;
    "redis-cli", "$ redis-cli ARGUMENTS [&]", "$ redis-cli --cluster fix 127.0.0.1:7000",
        "runs redis-cli, as in a shell; with &, the next step does not wait for it", redis_cli;
    "answer", "$ answer TEXT", "$ answer yes",
        "answers a question of redis-cli", answer;
    "interrupt", "$ interrupt", "$ interrupt",
        "ends redis-cli at once, as Ctrl-C does", |_| Ok(Line::Step(Step::Interrupt));
    "events", "$ events [PORT] [last N]", "$ events 7004 last 5",
        "shows what happened", events;
    "why", "$ why PORT", "$ why 7004",
        "shows what is wrong at a node, why, and what would repair it",
        |s| Ok(Line::Ask(Query::Why(s.port()?)));
    "survival", "$ survival", "$ survival",
        "shows what the loss of each node, machine and zone would do",
        |_| Ok(Line::Ask(Query::Survival));
    "beliefs", "$ beliefs [PORT]", "$ beliefs 7000",
        "shows what a node believes about the others",
        |s| Ok(Line::Ask(Query::Beliefs(optional_port(s)?)));
    "writes", "$ writes", "$ writes",
        "shows which acknowledged writes are kept or lost", |_| Ok(Line::Ask(Query::Writes));
    "invariants", "$ invariants", "$ invariants",
        "shows whether something happened that must never happen",
        |_| Ok(Line::Ask(Query::Invariants));
    "digest", "$ digest", "$ digest",
        "shows the digest of the run so far", |_| Ok(Line::Ask(Query::Digest));
    "nodes.conf", "$ nodes.conf PORT", "$ nodes.conf 7001",
        "shows the file in which a node keeps its table",
        |s| Ok(Line::Ask(Query::NodesConf(s.port()?)));
    "facts", "$ facts PORT", "$ facts 7001",
        "shows what a node has noticed", |s| Ok(Line::Ask(Query::Facts(s.port()?)));
    "log", "$ log PORT", "$ log 7001",
        "shows the lines that a real server would have logged",
        |s| Ok(Line::Ask(Query::Log(s.port()?)));
];

pub(super) const CLIENT_KINDS: &[(&str, ClientKind)] =
    &[("plain", ClientKind::Plain), ("follow", ClientKind::Follow), ("aware", ClientKind::Aware)];

/// The message kinds that `$ drop` accepts, by keyword.
pub const MESSAGE_KINDS: &[(&str, MessageKind)] = &[
    ("ping", MessageKind::Ping),
    ("pong", MessageKind::Pong),
    ("meet", MessageKind::Meet),
    ("fail", MessageKind::Fail),
    ("update", MessageKind::Update),
    ("auth-req", MessageKind::AuthReq),
    ("auth-ack", MessageKind::AuthAck),
    ("mfstart", MessageKind::MfStart),
    ("publish", MessageKind::Publish),
    ("publishshard", MessageKind::PublishShard),
    ("replication", MessageKind::Replication),
];

pub(super) const DRAWS: &[(&str, ForcedSample)] =
    &[("election-delay", ForcedSample::ElectionDelay)];

pub(super) const WAYS: &[(&str, PathDirection)] =
    &[("->", PathDirection::OneWay), ("<->", PathDirection::BothWays)];

/// Parses the text after `$`; error columns are relative to that text.
pub(super) fn parse(text: &str) -> Result<Line, TextError> {
    let mut scan = Scan::new(text, "$ VERB ...")?;
    let found = scan.text("verb")?;
    let Some(verb) = Verb::named(&found) else {
        return Err(scan.error_at_last(format!("unknown verb `{found}`"), verb_help(&found)));
    };
    scan.set_usage(verb.usage);
    let line = (verb.read)(&mut scan)?;
    scan.finish()?;
    Ok(line)
}

fn upgrade(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    scan.keyword("to")?;
    let to = scan.choice("profile", &Version::ALL.map(|version| (version.name(), version)))?;
    Ok(Line::Step(Step::Upgrade { node, to }))
}

fn verb_help(found: &str) -> String {
    let names = || VERBS.iter().map(|verb| verb.name);
    match nearest(&found.to_lowercase(), names()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => format!("the verbs are: {}", names().collect::<Vec<_>>().join(", ")),
    }
}

fn node(scan: &mut Scan, step: fn(Port) -> Step) -> Result<Line, TextError> {
    Ok(Line::Step(step(scan.port()?)))
}

fn run(scan: &mut Scan) -> Result<Line, TextError> {
    if !scan.eat("until") {
        scan.near_keyword("until")?;
        return Ok(Line::Step(Step::Run(time_of_run(scan)?)));
    }
    let condition = Condition::read(scan)?;
    let within = scan.after("within", time_of_run)?.unwrap_or(Step::WITHIN_DEFAULT);
    Ok(Line::Step(Step::RunUntil { condition, within }))
}

pub(super) fn time_of_run(scan: &mut Scan) -> Result<SimDuration, TextError> {
    let span = scan.span()?;
    if span > Step::RUN_MAX {
        return Err(
            scan.error_at_last("this is too long for one run", "write at most 1h, several times")
        );
    }
    Ok(span)
}

fn restart(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    let data = match scan.eat("empty") {
        true => DiskState::Empty,
        false if scan.eat("without") => {
            scan.keyword("nodes.conf")?;
            DiskState::LostConfig
        }
        false if scan.eat("torn") => {
            scan.keyword("nodes.conf")?;
            DiskState::TornConfig
        }
        false => DiskState::Keep,
    };
    Ok(match scan.after("at", address::address)? {
        Some(at) => AddressStep::Restart { node, data, at }.into(),
        None => Line::Step(Step::Restart { node, data }),
    })
}

/// Parses `A -> B`, `A <-> B`, or `A B`, which means both directions.
pub(super) fn link<T: Copy + PartialEq + Display>(
    scan: &mut Scan,
    read: fn(&mut Scan) -> Result<T, TextError>,
) -> Result<(T, T, PathDirection), TextError> {
    scan.separate(&["<->", "->"]);
    let from = read(scan)?;
    let way =
        WAYS.iter().find(|(arrow, _)| scan.eat(arrow)).map_or(PathDirection::BothWays, |row| row.1);
    let to = read(scan)?;
    if from == to {
        let message = format!("a link needs two nodes, and this is {from} twice");
        return Err(scan.error_at_last(message, "name another node"));
    }
    Ok((from, to, way))
}

fn cut(scan: &mut Scan) -> Result<Line, TextError> {
    let (from, to, way) = link(scan, Scan::party)?;
    Ok(Line::Step(Step::Cut { from, to, way }))
}

fn heal(scan: &mut Scan) -> Result<Line, TextError> {
    if scan.is_at_end() {
        return Ok(Line::Step(Step::Heal(None)));
    }
    match link(scan, Scan::party)? {
        (one, other, PathDirection::BothWays) => Ok(Line::Step(Step::Heal(Some((one, other))))),
        (one, other, PathDirection::OneWay) => Err(scan.error_at_last(
            "a link is healed both ways",
            format!("write: $ heal {one} <-> {other}"),
        )),
    }
}

fn partition(scan: &mut Scan) -> Result<Line, TextError> {
    scan.separate(&["|"]);
    let mut groups: Vec<Vec<Port>> = vec![vec![scan.port()?]];
    while !scan.is_at_end() {
        if scan.eat("|") {
            groups.push(Vec::new());
        }
        let port = scan.port()?;
        if groups.iter().flatten().any(|&other| other == port) {
            let message = format!("{port} is named twice");
            return Err(scan.error_at_last(message, "a node belongs to one group"));
        }
        groups.last_mut().into_iter().for_each(|group| group.push(port));
    }
    Ok(Line::Step(Step::Partition(groups)))
}

fn slow(scan: &mut Scan) -> Result<Line, TextError> {
    let (from, to, way) = link(scan, Scan::party)?;
    let latency = scan.span()?;
    let jitter = scan.after("jitter", Scan::span)?.unwrap_or(SimDuration::ZERO);
    Ok(Line::Step(Step::Slow { from, to, way, latency, jitter }))
}

fn drop_messages(scan: &mut Scan) -> Result<Line, TextError> {
    if scan.eat("none") {
        return Ok(Line::Step(Step::Undrop));
    }
    let kind = scan.choice("kind of message", MESSAGE_KINDS)?;
    let (from, to, way) = link(scan, Scan::port)?;
    Ok(Line::Step(Step::Drop { kind, from, to, way }))
}

fn roll(scan: &mut Scan) -> Result<Line, TextError> {
    Ok(Line::Step(Step::Roll {
        node: scan.port()?,
        what: scan.choice("random draw", DRAWS)?,
        value: scan.span()?,
    }))
}

fn clock(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    let found = scan.text("offset")?;
    let offset = read_offset(&found).ok_or_else(|| {
        let message = format!("`{found}` is not an offset of a clock");
        scan.error_at_last(message, "write a sign and a duration, as in +300ms or -2s")
    })?;
    Ok(Line::Step(Step::Clock { node, offset }))
}

fn read_offset(text: &str) -> Option<ClockOffset> {
    let size = text.strip_prefix(['+', '-'])?;
    let micros = i64::try_from(size.parse::<SimDuration>().ok()?.micros()).ok()?;
    let sign = if text.starts_with('-') { -1 } else { 1 };
    Some(ClockOffset::from_micros(sign * micros))
}

fn config(scan: &mut Scan) -> Result<Line, TextError> {
    let node = scan.port()?;
    let found = scan.text("setting")?;
    let name = Setting::parse(&found).ok_or_else(|| {
        let message = format!("`{found}` is not a setting");
        scan.error_at_last(message, "write a name as in redis.conf, in lower case")
    })?;
    let value = scan.word("value")?.bytes;
    Ok(Line::Step(Step::Config { node, name, value }))
}

fn add(scan: &mut Scan) -> Result<Line, TextError> {
    if scan.eat("sentinel") {
        return node(scan, Step::AddSentinel);
    }
    scan.keyword("node")?;
    let node = scan.port()?;
    Ok(match scan.after("at", address::address)? {
        Some(at) => AddressStep::AddNode { node, at }.into(),
        None => Line::Step(Step::AddNode(node)),
    })
}

fn client(scan: &mut Scan) -> Result<Line, TextError> {
    let found = scan.text("name")?;
    let name = Name::parse(&found).ok_or_else(|| {
        let message = format!("`{found}` cannot name a client");
        let help = "use letters, digits, - and _, and a letter first; `cli` and \
                    `outside` are taken";
        scan.error_at_last(message, help)
    })?;
    let kind = scan.choice("kind of client", CLIENT_KINDS)?;
    scan.keyword("via")?;
    let via = scan.port()?;
    Ok(match address::place(scan)? {
        Some(place) => AddressStep::Client { name, kind, via, place }.into(),
        None => Line::Step(Step::Client { name, kind, via }),
    })
}

fn workload(scan: &mut Scan) -> Result<Line, TextError> {
    if scan.eat("off") {
        return Ok(Line::Step(Step::WorkloadOff));
    }
    let found = scan.text("rate")?;
    let rate = found.strip_suffix("/s").and_then(whole_number);
    let can_be = |&rate: &u32| (1..=Step::WORKLOAD_RATE_MAX).contains(&rate);
    let rate_per_second = rate.filter(can_be).ok_or_else(|| {
        let message = format!("`{found}` is not a rate");
        scan.error_at_last(message, "write commands per second, as in 50/s; at most 10000/s")
    })?;
    let keys = scan.after("keys", |scan| scan.count("number of keys"))?;
    let keys = keys.unwrap_or(Step::WORKLOAD_KEYS_DEFAULT);
    if keys > Step::WORKLOAD_KEYS_MAX {
        return Err(scan.error_at_last("these are too many keys", "write at most 100000"));
    }
    let value_size = scan.after("values", |scan| work::value_size(scan, rate_per_second, keys))?;
    let hot_percent = scan.after("hot", percent)?.unwrap_or(0);
    let from_replicas = scan.after("from", |scan| scan.keyword("replicas"))?.is_some();
    Ok(Line::Step(Step::Workload { rate_per_second, keys, value_size, hot_percent, from_replicas }))
}

pub(super) fn percent(scan: &mut Scan) -> Result<u32, TextError> {
    let found = scan.text("percentage")?;
    let percent = found.strip_suffix('%').and_then(whole_number);
    percent.filter(|percent: &u32| (1..=100).contains(percent)).ok_or_else(|| {
        scan.error_at_last(format!("`{found}` is not a percentage"), "write 1% to 100%, as in 75%")
    })
}

/// Parses a call whose name was not typed in ASCII. All others are found by `shell`.
fn redis_cli(scan: &mut Scan) -> Result<Line, TextError> {
    Ok(Line::Step(Step::RedisCli(CliCall { args: scan.rest(), ..CliCall::default() })))
}

fn answer(scan: &mut Scan) -> Result<Line, TextError> {
    Ok(Line::Step(Step::Answer(String::from_utf8_lossy(&scan.rest().join(&b' ')).into_owned())))
}

fn events(scan: &mut Scan) -> Result<Line, TextError> {
    let node = match scan.peek().as_deref() {
        None | Some("last") => None,
        Some(_) => Some(scan.port()?),
    };
    let last = scan.after("last", |scan| scan.count("number of events"))?;
    Ok(Line::Ask(Query::Events { node, last: last.unwrap_or(Query::EVENTS_DEFAULT) }))
}

fn optional_port(scan: &mut Scan) -> Result<Option<Port>, TextError> {
    if scan.is_at_end() { Ok(None) } else { scan.port().map(Some) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_example_prints_as_it_is_read() {
        for verb in VERBS {
            let line = Line::parse(verb.example);
            let line = line.unwrap_or_else(|error| panic!("{}: {error}", verb.example));
            assert_eq!(line.to_string(), verb.example);
            assert!(verb.usage.starts_with(&format!("$ {}", verb.name)));
        }
    }

    #[test]
    fn mistakes_are_pointed_at() {
        let cases = [
            ("$ kil 7001", 3, 3, "did you mean `kill`?"),
            ("$ kill", 8, 0, "write: $ kill PORT"),
            ("$ kill 70o1", 8, 4, "nodes are named by their port, as in 7000"),
            ("$ kill 7001 now", 13, 3, "write: $ kill PORT"),
            ("$ drop fial 7000 -> 7001", 8, 4, "did you mean `fail`?"),
            ("$ cut 7000 -> 7000", 15, 4, "name another node"),
            ("$ workload 5/s hot 75", 20, 2, "write 1% to 100%, as in 75%"),
            ("$ workload 5/s hot 101%", 20, 4, "write 1% to 100%, as in 75%"),
            ("7000>", 7, 0, "write a Redis command, as in `7000> GET k`"),
        ];
        for (text, column, length, help) in cases {
            let error = Line::parse(text).unwrap_err();
            assert_eq!((error.column, error.length), (column, length), "{text}");
            assert_eq!(error.help, help, "{text}");
        }
    }

    #[test]
    fn other_spellings_are_read() {
        let same = [
            ("$ cut 7000 7001", "$ cut 7000 <-> 7001"),
            ("$  workload   50/s", "$ workload 50/s keys 100"),
            ("cli> GET k", "> GET k"),
            ("$ run until settled within 60s", "$ run until settled"),
            ("$ run 120s", "$ run 2m"),
        ];
        for (one, other) in same {
            assert_eq!(Line::parse(one).unwrap(), Line::parse(other).unwrap());
        }
    }
}
