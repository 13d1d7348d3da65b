//! Conditions: the predicates used by `run until` and by lesson goals.
//!
//! A condition names the node whose view it tests, since a cluster has no global view. The set is
//! closed, and every condition can also be evaluated on a real cluster, from the named node's
//! replies to commands such as ROLE, INFO and CLUSTER NODES.

use std::fmt;

use hashslot_base::{Slot, TextError};

use crate::step::Port;
use crate::step::scan::Scan;

/// A predicate over the current state of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Condition {
    /// The node's ROLE is master.
    IsMaster(Port),
    /// The node's ROLE is slave; of the master `of`, if given.
    IsReplica { node: Port, of: Option<Port> },
    /// `by` has `of` in its node table, with the handshake completed.
    Knows { by: Port, of: Port },
    /// `by` has `of` in its node table with the state or role `what`.
    Sees { by: Port, of: Port, what: Opinion },
    /// In the view of `by`, `owner` serves the slot.
    SeesOwner { by: Port, owner: Port, slot: Slot },
    /// No running node other than `owner` claims the slot for itself.
    NoOtherOwner { owner: Port, slot: Slot },
    /// `cluster_state:ok` at this node.
    ClusterOk(Port),
    /// `cluster_state:fail` at this node.
    ClusterFail(Port),
    /// The replica's ROLE shows a connected link to this master.
    Linked { replica: Port, master: Port },
    /// All running nodes agree on roles, replication topology, slot ownership and FAIL flags.
    Settled,
    /// The node loads data, and answers LOADING.
    IsLoading(Port),
    /// `source` has the slot MIGRATING, or is the source of its atomic migration.
    Moves { source: Port, slot: Slot },
}

/// The failure state or role of a node in another node's view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Opinion {
    /// Neither PFAIL nor FAIL.
    Ok,
    /// PFAIL: unreachable from the observing node. No longer true once the flag becomes FAIL.
    Pfail,
    /// FAIL: a majority of masters could not reach it.
    Fail,
    /// Flagged as a master.
    Master,
    /// Flagged as a replica.
    Replica,
    /// SDOWN: unreachable from the observing Sentinel. Also true under ODOWN.
    Sdown,
    /// ODOWN: a quorum of Sentinels cannot reach it.
    Odown,
}

/// The syntax of one kind of condition, for help and documentation.
#[derive(Clone, Copy, Debug)]
pub struct Form {
    /// The syntax, with `PORT` and `SLOT` as variables.
    pub usage: &'static str,
    /// An example that parses and prints back unchanged.
    pub example: &'static str,
    /// A short note on where the condition is read from.
    pub about: &'static str,
}

const fn form(usage: &'static str, example: &'static str, about: &'static str) -> Form {
    Form { usage, example, about }
}

/// The syntax of all conditions, in help order.
pub const FORMS: &[Form] = &[
    form("PORT is master", "7004 is master", "its own ROLE"),
    form("PORT is replica [of PORT]", "7001 is replica of 7004", "its own ROLE"),
    form("PORT is loading", "7004 is loading", "its INFO"),
    form("PORT knows PORT", "7000 knows 7006", "its CLUSTER NODES"),
    form(
        "PORT sees PORT ok|pfail|fail|master|replica",
        "7000 sees 7001 pfail",
        "its CLUSTER NODES",
    ),
    form("PORT sees PORT sdown|odown", "7003 sees 7000 odown", "the flags at a Sentinel"),
    form("PORT sees PORT own SLOT", "7000 sees 7004 own 10778", "its CLUSTER SLOTS"),
    form(
        "nobody but PORT owns SLOT",
        "nobody but 7001 owns 10778",
        "the CLUSTER SLOTS of each running node, which shows whether the node itself owns the slot",
    ),
    form("PORT moves SLOT", "7001 moves 10778", "its CLUSTER NODES, or its atomic migrations"),
    form("PORT cluster ok|fail", "7000 cluster fail", "its CLUSTER INFO"),
    form("PORT linked to PORT", "7004 linked to 7001", "the replica's ROLE: connected"),
    form("settled", "settled", "all live nodes agree"),
];

const OPINIONS: &[(&str, Opinion)] = &[
    ("ok", Opinion::Ok),
    ("pfail", Opinion::Pfail),
    ("fail", Opinion::Fail),
    ("master", Opinion::Master),
    ("replica", Opinion::Replica),
    ("sdown", Opinion::Sdown),
    ("odown", Opinion::Odown),
];

/// The constructor of a condition on a single node.
type NodeCondition = fn(Port) -> Condition;

const CLUSTER_STATES: &[(&str, NodeCondition)] =
    &[("ok", Condition::ClusterOk), ("fail", Condition::ClusterFail)];

/// The parser for the rest of a condition, after the node's port and the keyword.
type PredicateParser = fn(Port, &mut Scan) -> Result<Condition, TextError>;

const PREDICATES: &[(&str, PredicateParser)] = &[
    ("is", read_is),
    ("sees", read_sees),
    ("knows", |by, scan| {
        let of = scan.port()?;
        Ok(Condition::Knows { by, of })
    }),
    ("moves", |source, scan| Ok(Condition::Moves { source, slot: read_slot(scan)? })),
    ("cluster", |node, scan| Ok(scan.choice("state of a cluster", CLUSTER_STATES)?(node))),
    ("linked", |replica, scan| {
        scan.keyword("to")?;
        let master = scan.port()?;
        Ok(Condition::Linked { replica, master })
    }),
];

impl Condition {
    /// Parses a condition, which must span the whole text.
    pub fn parse(text: &str) -> Result<Condition, TextError> {
        let mut scan = Scan::new(text, "a condition, as in: 7000 sees 7001 fail")?;
        let condition = Condition::read(&mut scan)?;
        scan.finish()?;
        Ok(condition)
    }

    /// Parses a condition and leaves the remaining input in `scan`.
    pub(crate) fn read(scan: &mut Scan) -> Result<Condition, TextError> {
        if scan.eat("settled") {
            return Ok(Condition::Settled);
        }
        if scan.eat("nobody") {
            scan.keyword("but")?;
            let owner = scan.port()?;
            scan.keyword("owns")?;
            return Ok(Condition::NoOtherOwner { owner, slot: read_slot(scan)? });
        }
        let node = scan.port()?;
        let read = scan.choice("condition", PREDICATES)?;
        read(node, scan)
    }

    /// Returns the ports of the nodes that the condition names.
    pub fn ports(&self) -> Vec<Port> {
        match *self {
            Condition::IsMaster(node)
            | Condition::NoOtherOwner { owner: node, .. }
            | Condition::IsLoading(node)
            | Condition::Moves { source: node, .. }
            | Condition::ClusterOk(node)
            | Condition::ClusterFail(node)
            | Condition::IsReplica { node, of: None } => vec![node],
            Condition::IsReplica { node, of: Some(of) } => vec![node, of],
            Condition::Knows { by, of } | Condition::Sees { by, of, .. } => vec![by, of],
            Condition::SeesOwner { by, owner, .. } => vec![by, owner],
            Condition::Linked { replica, master } => vec![replica, master],
            Condition::Settled => Vec::new(),
        }
    }
}

fn read_is(node: Port, scan: &mut Scan) -> Result<Condition, TextError> {
    const STATES: &[(&str, PredicateParser)] = &[
        ("master", |node, _| Ok(Condition::IsMaster(node))),
        ("replica", |node, scan| {
            Ok(Condition::IsReplica { node, of: scan.after("of", Scan::port)? })
        }),
        ("loading", |node, _| Ok(Condition::IsLoading(node))),
    ];
    scan.choice("state of a node", STATES)?(node, scan)
}

fn read_sees(by: Port, scan: &mut Scan) -> Result<Condition, TextError> {
    let of = scan.port()?;
    if scan.eat("own") {
        let slot = read_slot(scan)?;
        return Ok(Condition::SeesOwner { by, owner: of, slot });
    }
    let what = scan.choice("opinion", OPINIONS)?;
    Ok(Condition::Sees { by, of, what })
}

fn read_slot(scan: &mut Scan) -> Result<Slot, TextError> {
    let found = scan.text("slot")?;
    let number = crate::step::scan::whole_number(&found);
    let slot = number.and_then(|number| Slot::new(u64::from(number)));
    slot.ok_or_else(|| {
        let message = format!("`{found}` is not a slot");
        scan.error_at_last(message, "slots are numbered from 0 to 16383")
    })
}

impl fmt::Display for Opinion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let row = OPINIONS.iter().find(|(_, value)| value == self);
        f.write_str(row.expect("every opinion has a row").0)
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Condition::IsMaster(node) => write!(f, "{node} is master"),
            Condition::IsReplica { node, of: None } => write!(f, "{node} is replica"),
            Condition::IsReplica { node, of: Some(of) } => write!(f, "{node} is replica of {of}"),
            Condition::Knows { by, of } => write!(f, "{by} knows {of}"),
            Condition::Sees { by, of, what } => write!(f, "{by} sees {of} {what}"),
            Condition::SeesOwner { by, owner, slot } => write!(f, "{by} sees {owner} own {slot}"),
            Condition::NoOtherOwner { owner, slot } => {
                write!(f, "nobody but {owner} owns {slot}")
            }
            Condition::ClusterOk(node) => write!(f, "{node} cluster ok"),
            Condition::ClusterFail(node) => write!(f, "{node} cluster fail"),
            Condition::Linked { replica, master } => write!(f, "{replica} linked to {master}"),
            Condition::IsLoading(node) => write!(f, "{node} is loading"),
            Condition::Moves { source, slot } => write!(f, "{source} moves {slot}"),
            Condition::Settled => f.write_str("settled"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_example_prints_as_it_is_read() {
        for form in FORMS {
            let condition = Condition::parse(form.example);
            let condition = condition.unwrap_or_else(|error| panic!("{}: {error}", form.example));
            assert_eq!(condition.to_string(), form.example);
        }
    }

    #[test]
    fn mistakes_are_pointed_at() {
        let cases = [
            ("7000 sees 7001 dead", 16, "one of: ok, pfail, fail, master, replica, sdown, odown"),
            ("7000 see 7001 fail", 6, "did you mean `sees`?"),
            ("7000 sees 7001 own 20000", 20, "slots are numbered from 0 to 16383"),
        ];
        for (text, column, help) in cases {
            let error = Condition::parse(text).unwrap_err();
            assert_eq!((error.column, error.help.as_str()), (column, help), "{text}");
        }
    }
}
