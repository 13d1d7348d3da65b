//! Formatting of steps and queries. Each has one canonical form, which the parser accepts.

use std::fmt;
use std::str::FromStr;

use bytes::Bytes;
use hashslot_base::{SimDuration, TextError, escape_arg, push_quoted, quote_arg};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::verbs::{CLIENT_KINDS, DRAWS, MESSAGE_KINDS, WAYS};
use super::{
    ClientKind, ClientName, ClockOffset, DiskState, ForcedSample, Line, MessageKind, Name, Party,
    PathDirection, Port, Query, Setting, Step, ids, shell,
};

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write(f, quote_arg)
    }
}

/// Displays a step in ASCII, as in saved runs.
struct Escaped<'a>(&'a Step);

impl fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.write(f, escape_arg)
    }
}

impl Step {
    fn write(&self, f: &mut fmt::Formatter<'_>, quote: fn(&[u8]) -> String) -> fmt::Result {
        match self {
            Step::Command { client, args, ids } => {
                write!(f, "{client}>")?;
                let arg = |(index, arg): (usize, &Bytes)| match ids.get(&index) {
                    Some(port) => ids::format_id_arg(*port),
                    None if ids::looks_like_id(arg) => quoted(arg),
                    None => quote(arg),
                };
                args.iter().enumerate().map(arg).try_for_each(|arg| write!(f, " {arg}"))
            }
            Step::Client { name, kind, via } => write!(f, "$ client {name} {kind} via {via}"),
            Step::Kill(node) => write!(f, "$ kill {node}"),
            Step::Upgrade { node, to } => write!(f, "$ upgrade {node} to {to}"),
            Step::Terminate(node) => write!(f, "$ terminate {node}"),
            Step::Crash(node) => write!(f, "$ crash {node}"),
            Step::Machine(step) => write!(f, "{step}"),
            Step::Restart { node, data } => write!(f, "$ restart {node}{data}"),
            Step::Pause(node) => write!(f, "$ pause {node}"),
            Step::Resume(node) => write!(f, "$ resume {node}"),
            Step::Roll { node, what, value } => write!(f, "$ roll {node} {what} {value}"),
            Step::Clock { node, offset } => write!(f, "$ clock {node} {offset}"),
            Step::AddNode(node) => write!(f, "$ add node {node}"),
            Step::AddSentinel(node) => write!(f, "$ add sentinel {node}"),
            Step::Address(step) => write!(f, "{step}"),
            Step::Workload { rate_per_second, keys, value_size, hot_percent, from_replicas } => {
                write!(f, "$ workload {rate_per_second}/s keys {keys}")?;
                value_size.map_or(Ok(()), |size| write!(f, " values {size}"))?;
                if *hot_percent > 0 {
                    write!(f, " hot {hot_percent}%")?;
                }
                f.write_str(if *from_replicas { " from replicas" } else { "" })
            }
            Step::Work(step) => step.write(f, quote),
            Step::Shop(step) => step.write(f, quote),
            Step::WorkloadOff => f.write_str("$ workload off"),
            Step::Config { node, name, value } => {
                write!(f, "$ config {node} {} {}", name.as_str(), quote(value))
            }
            Step::Run(span) => write!(f, "$ run {span}"),
            Step::RunUntil { condition, within: Step::WITHIN_DEFAULT } => {
                write!(f, "$ run until {condition}")
            }
            Step::RunUntil { condition, within } => {
                write!(f, "$ run until {condition} within {within}")
            }
            Step::Cut { from, to, way } => write!(f, "$ cut {from} {way} {to}"),
            Step::Heal(None) => f.write_str("$ heal"),
            Step::Heal(Some((one, other))) => write!(f, "$ heal {one} <-> {other}"),
            Step::Partition(groups) => {
                let groups: Vec<String> = groups.iter().map(|group| list(group)).collect();
                write!(f, "$ partition {}", groups.join(" | "))
            }
            Step::Slow { from, to, way, latency, jitter: SimDuration::ZERO } => {
                write!(f, "$ slow {from} {way} {to} {latency}")
            }
            Step::Slow { from, to, way, latency, jitter } => {
                write!(f, "$ slow {from} {way} {to} {latency} jitter {jitter}")
            }
            Step::Drop { kind, from, to, way } => write!(f, "$ drop {kind} {from} {way} {to}"),
            Step::Design(designs) => write!(f, "$ design {designs}"),
            Step::Undrop => f.write_str("$ drop none"),
            Step::RedisCli(call) => shell::write(call, f, quote),
            Step::Answer(line) => write!(f, "$ answer {}", shell::word(line.as_bytes(), quote)),
            Step::Interrupt => f.write_str("$ interrupt"),
        }
    }

    /// Formats the step for a saved run, escaping every non-ASCII byte.
    pub(crate) fn escaped(&self) -> impl fmt::Display {
        Escaped(self)
    }

    /// Returns the text that enters the run digest: the saved form, but without the quoting for
    /// `<id 7000>`, which the first release lacked.
    pub fn recorded(&self) -> String {
        match self {
            Step::Command { client, args, .. }
                if args.iter().any(|arg| ids::looks_like_id(arg)) =>
            {
                let args = args.iter().map(|arg| format!(" {}", escape_arg(arg)));
                format!("{client}>{}", args.collect::<String>())
            }
            _ => self.escaped().to_string(),
        }
    }
}

fn quoted(arg: &[u8]) -> String {
    let mut text = String::new();
    push_quoted(&mut text, arg);
    text
}

fn list(ports: &[Port]) -> String {
    let names: Vec<String> = ports.iter().map(Port::to_string).collect();
    names.join(" ")
}

impl fmt::Display for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at = |node: &Option<Port>| node.map_or_else(String::new, |node| format!(" {node}"));
        match self {
            Query::Events { node, last: Query::EVENTS_DEFAULT } => {
                write!(f, "$ events{}", at(node))
            }
            Query::Events { node, last } => write!(f, "$ events{} last {last}", at(node)),
            Query::Why(node) => write!(f, "$ why {node}"),
            Query::Beliefs(node) => write!(f, "$ beliefs{}", at(node)),
            Query::Survival => f.write_str("$ survival"),
            Query::Writes => f.write_str("$ writes"),
            Query::Invariants => f.write_str("$ invariants"),
            Query::Digest => f.write_str("$ digest"),
            Query::NodesConf(node) => write!(f, "$ nodes.conf {node}"),
            Query::Facts(node) => write!(f, "$ facts {node}"),
            Query::Log(node) => write!(f, "$ log {node}"),
        }
    }
}

impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Line::Step(step) => step.fmt(f),
            Line::Ask(ask) => ask.fmt(f),
            Line::Shell(statement) => write!(f, "$ {statement}"),
        }
    }
}

impl fmt::Display for ClientName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ClientName::Cli => Ok(()),
            ClientName::Node(port) => port.fmt(f),
            ClientName::Named(name) => name.fmt(f),
        }
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Display for Setting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Display for Party {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Party::Node(port) => port.fmt(f),
            Party::Outside => f.write_str(Party::OUTSIDE),
        }
    }
}

impl fmt::Display for DiskState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            DiskState::Keep => "",
            DiskState::Empty => " empty",
            DiskState::LostConfig => " without nodes.conf",
            DiskState::TornConfig => " torn nodes.conf",
        })
    }
}

impl fmt::Display for ClockOffset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.micros() < 0 { '-' } else { '+' };
        let size = SimDuration::from_micros(self.micros().unsigned_abs());
        write!(f, "{sign}{size}")
    }
}

/// Implements `Display` from the keyword table that the parser uses.
macro_rules! print_by_row {
    ($($kind:ty: $rows:ident),*) => {$(
        impl fmt::Display for $kind {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                let row = $rows.iter().find(|(_, value)| value == self);
                f.write_str(row.expect("every value has a row").0)
            }
        }
    )*};
}

print_by_row!(
    ClientKind: CLIENT_KINDS,
    MessageKind: MESSAGE_KINDS,
    ForcedSample: DRAWS,
    PathDirection: WAYS
);

/// Implements `FromStr`, `Serialize` and `Deserialize` through the text form.
macro_rules! text_form {
    ($($kind:ty: $parse:expr),*) => {$(
        impl FromStr for $kind {
            type Err = TextError;

            fn from_str(text: &str) -> Result<$kind, TextError> {
                $parse(text)
            }
        }

        impl Serialize for $kind {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $kind {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<$kind, D::Error> {
                let text = String::deserialize(deserializer)?;
                $parse(&text).map_err(serde::de::Error::custom)
            }
        }
    )*};
}

/// The start of a serialized shell statement. With a plain `$`, some would be read back as steps.
const SHELL_LEAD: &str = "$$ ";

impl FromStr for Line {
    type Err = TextError;

    fn from_str(text: &str) -> Result<Line, TextError> {
        Line::parse(text)
    }
}

impl Serialize for Line {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Line::Shell(statement) => serializer.serialize_str(&[SHELL_LEAD, statement].concat()),
            Line::Step(_) | Line::Ask(_) => serializer.collect_str(self),
        }
    }
}

impl<'de> Deserialize<'de> for Line {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Line, D::Error> {
        let text = String::deserialize(deserializer)?;
        match text.strip_prefix(SHELL_LEAD) {
            Some(statement) => Ok(Line::Shell(statement.to_owned())),
            None => Line::parse(&text).map_err(serde::de::Error::custom),
        }
    }
}

text_form!(
    Step: Step::parse,
    Query: Query::parse,
    super::Condition: super::Condition::parse,
    ClientName: |text| ClientName::parse(text).ok_or_else(|| no_client(text))
);

fn no_client(text: &str) -> TextError {
    TextError::new(
        1,
        text.chars().count(),
        format!("`{text}` is not a client"),
        "write a node's port or a name that begins with a letter",
    )
}
