//! The allow-list of commands for an existing cluster.
//!
//! Each command on the list was reviewed: it reads or writes only the keys it names, or queries the
//! cluster. Commands that change the cluster need the user's permission, by category. Anything else
//! is never sent, since it could affect other users' keys, clients or settings (FLUSHALL, KEYS,
//! PUBLISH, CONFIG), or end processes.

use bytes::Bytes;
use hashslot_core::base::nearest;
use hashslot_core::node::specs;
use hashslot_core::sim::step::{Line, Step};

use crate::real::LiveError;

/// A category of cluster changes that the user can permit with `--allow-faults`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// CLUSTER FAILOVER: a master and its replica swap roles.
    Failover,
    /// Assigning, removing and migrating slots.
    Slots,
    /// CLUSTER MEET, FORGET and REPLICATE.
    Membership,
    /// CLIENT PAUSE and UNPAUSE.
    Pause,
}

impl Fault {
    pub const ALL: [Fault; 4] = [Fault::Failover, Fault::Slots, Fault::Membership, Fault::Pause];

    pub fn name(self) -> &'static str {
        match self {
            Fault::Failover => "failover",
            Fault::Slots => "slots",
            Fault::Membership => "membership",
            Fault::Pause => "pause",
        }
    }
}

impl std::str::FromStr for Fault {
    type Err = String;

    fn from_str(text: &str) -> Result<Fault, String> {
        let names = || Fault::ALL.iter().map(|fault| fault.name());
        let found = Fault::ALL.into_iter().find(|fault| fault.name() == text);
        found.ok_or_else(|| match nearest(text, names()) {
            Some(near) => format!("there is no kind `{text}`; did you mean {near}?"),
            None => format!("the kinds are {}", names().collect::<Vec<_>>().join(", ")),
        })
    }
}

/// Commands that are always allowed.
const ALWAYS_ALLOWED: &[&str] = &[
    "append",
    "asking",
    "cluster|count-failure-reports",
    "cluster|info",
    "cluster|keyslot",
    "cluster|myid",
    "cluster|nodes",
    "cluster|replicas",
    "cluster|shards",
    "cluster|slaves",
    "cluster|slots",
    "copy",
    "decr",
    "decrby",
    "del",
    "discard",
    "dump",
    "echo",
    "exec",
    "exists",
    "expire",
    "expireat",
    "expiretime",
    "get",
    "getdel",
    "getex",
    "getset",
    "incr",
    "incrby",
    "mget",
    "mset",
    "msetnx",
    "multi",
    "persist",
    "pexpire",
    "pexpireat",
    "pexpiretime",
    "ping",
    "psetex",
    "pttl",
    "readonly",
    "readwrite",
    "rename",
    "renamenx",
    "role",
    "set",
    "setex",
    "setnx",
    "strlen",
    "touch",
    "ttl",
    "type",
    "unlink",
    "unwatch",
    "wait",
    "watch",
];

/// Commands that need permission, each with its category.
const NEEDS_PERMISSION: &[(&str, Fault)] = &[
    ("cluster|failover", Fault::Failover),
    ("cluster|meet", Fault::Membership),
    ("client|pause", Fault::Pause),
    ("client|unpause", Fault::Pause),
];

/// Checks whether a line may run. The error gives the reason and the remedy.
pub fn check(line: &Line, allowed: &[Fault]) -> Result<(), LiveError> {
    match line {
        Line::Step(Step::Command { args, .. }) => check_command(args, allowed),
        Line::Step(Step::Client { .. } | Step::Run(_) | Step::RunUntil { .. }) => Ok(()),
        Line::Step(Step::RedisCli(_) | Step::Answer(_) | Step::Interrupt) => Err(LiveError::new(
            "redis-cli is not run on a cluster that exists already: play the lesson on processes",
        )),
        Line::Step(_) => Err(LiveError::new(
            "this needs more than a connection to the cluster that exists: play the lesson on \
             processes",
        )),
        Line::Ask(_) => Err(LiveError::new(
            "only the machine of the node can show this: play the lesson on processes",
        )),
    }
}

fn check_command(args: &[Bytes], allowed: &[Fault]) -> Result<(), LiveError> {
    let name = name_of(args);
    if ALWAYS_ALLOWED.contains(&&name[..]) {
        return Ok(());
    }
    let shown = name.replace('|', " ").to_uppercase();
    if name == "cluster|failover" && args.len() > 2 {
        return Err(LiveError::new("FORCE and TAKEOVER can lose writes: play on processes"));
    }
    match NEEDS_PERMISSION.iter().find(|(known, _)| *known == name) {
        Some((_, fault)) if allowed.contains(fault) => Ok(()),
        Some((_, fault)) => {
            let fault = fault.name();
            let hint = format!("{shown} changes the cluster: allow it with --allow-faults {fault}");
            Err(LiveError::new(hint))
        }
        None => Err(LiveError::new(format!(
            "{shown} is not sent to a cluster that exists already: play the lesson on processes"
        ))),
    }
}

/// Returns a command's name as in the command table: `get`, `cluster|nodes`.
pub fn name_of(args: &[Bytes]) -> String {
    let word = |index: usize| {
        let word = args.get(index).map(|word| String::from_utf8_lossy(word).to_ascii_lowercase());
        word.unwrap_or_default()
    };
    let family = format!("{}|", word(0));
    match specs().any(|spec| spec.name.starts_with(&family)) {
        true => format!("{family}{}", word(1)),
        false => word(0),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_line(line: &str, allowed: &[Fault]) -> String {
        let line: Line = Line::parse(line).unwrap();
        check(&line, allowed).map_or_else(|err| err.to_string(), |()| "sent".to_owned())
    }

    #[test]
    fn what_reaches_beyond_its_own_keys_is_not_sent() {
        for call in ["GET k", "cluster nodes", "MSET a 1 b 2", "WAIT 1 0"] {
            assert_eq!(check_line(&format!("7000> {call}"), &[]), "sent", "{call}");
        }
        let never = [
            "FLUSHALL",
            "FLUSHDB",
            "KEYS *",
            "SCAN 0",
            "CONFIG SET a b",
            "CONFIG GET a",
            "DEBUG SLEEP 1",
            "SHUTDOWN",
            "SCRIPT KILL",
            "PUBLISH a b",
            "CLUSTER RESET",
            "CLUSTER SETSLOT 1 STABLE",
            "CLUSTER DELSLOTS 1",
            "CLUSTER FORGET a",
            "CLUSTER REPLICATE a",
            "CLUSTER FLUSHSLOTS",
            "CLIENT KILL TYPE normal",
            "MONITOR",
            "EVAL x 0",
            "SAVE",
            "CLUSTER GETKEYSINSLOT 1 1",
            "RESTORE a 0 b",
            "DBSIZE",
            "SPUBLISH a b",
            "INFO",
        ];
        for call in never {
            let said = check_line(&format!("7000> {call}"), &Fault::ALL);
            assert!(said.contains("is not sent to a cluster"), "{call}: {said}");
        }
        assert!(check_line("$ kill 7000", &Fault::ALL).contains("play the lesson on processes"));
        assert!(check_line("7003> CLUSTER FAILOVER FORCE", &Fault::ALL).contains("can lose"));
        assert_eq!(check_line("$ run 1s", &[]), "sent");
    }

    #[test]
    fn cluster_changes_need_permission_by_category() {
        let said = check_line("7003> CLUSTER FAILOVER", &[Fault::Slots]);
        assert_eq!(
            said,
            "CLUSTER FAILOVER changes the cluster: allow it with --allow-faults failover"
        );
        assert_eq!(check_line("7003> CLUSTER FAILOVER", &[Fault::Failover]), "sent");
    }

    #[test]
    fn every_command_of_the_lists_is_one() {
        let names = ALWAYS_ALLOWED.iter().chain(NEEDS_PERMISSION.iter().map(|(name, _)| name));
        for name in names {
            assert!(specs().any(|spec| spec.name == *name), "{name} is no command");
        }
    }
}
