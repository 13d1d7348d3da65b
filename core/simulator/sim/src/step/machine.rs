//! The steps about machines and zones, and their grammar.

use std::fmt;

use hashslot_base::TextError;

use super::scan::Scan;
use super::{Line, Name, Port, Step};

/// A step that places nodes on a machine, or acts on all nodes of a machine or a zone.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum MachineStep {
    /// Puts nodes on a machine, and the machine into a zone.
    Place { nodes: Vec<Port>, machine: Name, zone: Option<Name> },
    /// Acts on a machine or a zone. `nodes` is not part of the text:
    /// [`World::with_ids`](crate::World::with_ids) fills it in.
    Act { action: DomainAction, domain: Domain, nodes: Vec<Port> },
}

/// What happens to a machine or a zone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DomainAction {
    /// All its nodes crash at the same instant.
    Crash,
    /// Its nodes reach only each other.
    Isolate,
    /// Its paths are healed, and its stopped nodes are restarted.
    Restore,
}

/// A failure domain: the nodes that fail together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Domain {
    /// The nodes on a machine.
    Machine(Name),
    /// The nodes on all machines of a zone.
    Zone(Name),
}

type DomainOfName = fn(Name) -> Domain;

const DOMAINS: &[(&str, DomainOfName)] = &[("machine", Domain::Machine), ("zone", Domain::Zone)];

impl MachineStep {
    /// Creates an action on a machine or a zone.
    pub fn act(action: DomainAction, domain: Domain) -> MachineStep {
        MachineStep::Act { action, domain, nodes: Vec::new() }
    }

    /// Whether this is `action` on a domain that has one of the two nodes, but not the other.
    pub fn separates(&self, action: DomainAction, one: Port, other: Port) -> bool {
        matches!(self, MachineStep::Act { action: own, nodes, .. }
            if *own == action && nodes.contains(&one) != nodes.contains(&other))
    }

    pub(super) fn ports(&self) -> Vec<Port> {
        match self {
            MachineStep::Place { nodes, .. } => nodes.clone(),
            MachineStep::Act { .. } => Vec::new(),
        }
    }
}

impl fmt::Display for MachineStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MachineStep::Place { nodes, machine, zone } => {
                f.write_str("$ place")?;
                nodes.iter().try_for_each(|node| write!(f, " {node}"))?;
                write!(f, " on {machine}")?;
                zone.iter().try_for_each(|zone| write!(f, " in zone {zone}"))
            }
            MachineStep::Act { action, domain, .. } => {
                let verb = match action {
                    DomainAction::Crash => "crash",
                    DomainAction::Isolate => "isolate",
                    DomainAction::Restore => "restore",
                };
                write!(f, "$ {verb} {domain}")
            }
        }
    }
}

impl fmt::Display for Domain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Domain::Machine(name) => write!(f, "machine {name}"),
            Domain::Zone(name) => write!(f, "zone {name}"),
        }
    }
}

pub(super) fn place(scan: &mut Scan) -> Result<Line, TextError> {
    let mut nodes = vec![scan.port()?];
    while scan.peek().is_some_and(|word| word.starts_with(|it: char| it.is_ascii_digit())) {
        let port = scan.port()?;
        if nodes.contains(&port) {
            return Err(scan.error_at_last(format!("{port} is named twice"), "name it once"));
        }
        nodes.push(port);
    }
    scan.keyword("on")?;
    let machine = name(scan, "machine")?;
    let zone = scan.after("in", |scan| scan.keyword("zone").and_then(|()| name(scan, "zone")))?;
    Ok(Line::Step(Step::Machine(MachineStep::Place { nodes, machine, zone })))
}

/// Parses the rest of `$ crash`, which names a node, a machine or a zone.
pub(super) fn crash(scan: &mut Scan) -> Result<Line, TextError> {
    match scan.peek() {
        Some(word) if DOMAINS.iter().any(|(kind, _)| *kind == word) => {
            act(scan, DomainAction::Crash)
        }
        _ => Ok(Line::Step(Step::Crash(scan.port()?))),
    }
}

pub(super) fn act(scan: &mut Scan, action: DomainAction) -> Result<Line, TextError> {
    let domain = scan.choice("kind of place", DOMAINS)?(name(scan, "name")?);
    Ok(Line::Step(Step::Machine(MachineStep::act(action, domain))))
}

fn name(scan: &mut Scan, what: &str) -> Result<Name, TextError> {
    let found = scan.text(what)?;
    Name::parse(&found).ok_or_else(|| {
        let message = format!("`{found}` cannot name a machine or a zone");
        scan.error_at_last(message, "use up to 32 letters, digits, - and _, and a letter first")
    })
}
