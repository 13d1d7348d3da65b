//! The lesson of a captured cluster.
//!
//! A cluster as `redis-cli --cluster create` builds it is there when the lesson begins. For any
//! other one, the lesson begins with empty nodes, and its first steps build it.

use hashslot::lessons::with_output;
use hashslot_core::lesson::Stage;
use hashslot_core::study::deploy::shape::Shape;
use hashslot_core::words::{NodeId, Slot, Span};

use crate::failure::Failure;

pub const TIMEOUT_UNKNOWN: &str = "The node did not tell its node timeout, so the lesson has the \
    usual one.\nWrite yours behind `node-timeout` at the top of the file.";

/// What only the captured cluster can tell.
pub struct Named {
    /// The server and its version, such as `Valkey 9.1.2`.
    pub release: String,
    /// Whether it has told its node timeout.
    pub has_timeout: bool,
    /// Where each node is, in the order of the shape.
    pub addresses: Vec<String>,
    pub moving: Vec<Moving>,
}

/// A slot on its way, by the places of its two nodes.
pub struct Moving {
    slot: Slot,
    from: usize,
    to: usize,
    /// Who says so: the other one may not know of it.
    is_told_by_source: bool,
}

impl Moving {
    /// Reads what a node says of a slot of its own, `[93->-ID]`, or of one that comes, `[93-<-ID]`.
    pub fn read(
        text: &str,
        myself: NodeId,
        seat: impl Fn(NodeId) -> Option<usize>,
    ) -> Option<Moving> {
        let text = text.strip_prefix('[')?.strip_suffix(']')?;
        let is_told_by_source = text.contains("->-");
        let (slot, other) = text.split_once(if is_told_by_source { "->-" } else { "-<-" })?;
        let slot = Slot::new(slot.parse().ok()?)?;
        let (me, other) = (seat(myself)?, seat(NodeId::parse(other.as_bytes())?)?);
        let (from, to) = if is_told_by_source { (me, other) } else { (other, me) };
        Some(Moving { slot, from, to, is_told_by_source })
    }
}

/// The text of the lesson, with what its steps print.
pub fn write(shape: &Shape, named: &Named) -> Result<String, Failure> {
    let even = shape.evenly();
    let nodes = match even {
        Some((masters, replicas)) => format!("masters: {masters}, replicas: {replicas}"),
        None => format!("empty: {}", shape.nodes.len()),
    };
    let mut steps = if even.is_some() { Vec::new() } else { building(shape) };
    steps.extend(named.moving.iter().map(moved));
    let failed = shape.nodes.iter().enumerate().filter(|(_, node)| node.has_failed);
    let alive = shape.nodes.iter().position(|node| !node.has_failed);
    for (index, _) in failed {
        steps.push(format!("$ kill {}", port(index)));
        if let Some(alive) = alive {
            let (alive, failed, within) = (port(alive), port(index), patience(shape));
            steps.push(format!("$ run until {alive} sees {failed} fail within {within}"));
        }
    }
    let (server, timeout) = (shape.version.front_matter(), shape.node_timeout);
    let mut text = format!(
        "---\nformat: 1\n{server}\ntitle: A captured cluster\n\
         about: The nodes and slots of a real cluster, without its keys.\nminutes: 5\n\
         misconception: \"You can only try this on the real cluster.\"\n\
         cluster: {{ {nodes}, node-timeout: {timeout} }}\n---\n\n# A captured cluster\n\n\
         This cluster has the nodes and slots of a real one, but none of its keys.\n\
         The real cluster runs {}. The simulated nodes follow the rules of {}.\n\n",
        named.release,
        shape.version.title(),
    );
    if !named.has_timeout {
        text += &format!("{TIMEOUT_UNKNOWN}\n\n");
    }
    text += "| node | in the real cluster |\n|---|---|\n";
    for (index, address) in named.addresses.iter().enumerate() {
        text += &format!("| {} | `{}` |\n", port(index), address.replace(['`', '|'], "?"));
    }
    if !steps.is_empty() {
        text += "\nThese steps bring the simulated cluster into the same state:\n\n";
        text += &format!("```lab\n{}\n```\n", steps.join("\n"));
    }
    text += "\nSee what a node knows. Then break something.\n\n```lab\n7000> CLUSTER NODES\n```\n";
    with_output(&text)
}

/// How long news can take to reach all nodes.
fn patience(shape: &Shape) -> Span {
    (shape.node_timeout * 3).max(Span::from_secs(60))
}

fn port(index: usize) -> usize {
    usize::from(Stage::FIRST_PORT) + index
}

/// The steps that build a cluster of empty nodes.
fn building(shape: &Shape) -> Vec<String> {
    let nodes = || shape.nodes.iter().enumerate();
    let mut steps = Vec::new();
    for (index, node) in nodes() {
        let ends = node.slots.iter().flat_map(|range| [range.first, range.last]);
        let ends: Vec<String> = ends.map(|slot| slot.to_string()).collect();
        if !ends.is_empty() {
            steps.push(format!("{}> CLUSTER ADDSLOTSRANGE {}", port(index), ends.join(" ")));
        }
        steps.push(format!("{}> CLUSTER SET-CONFIG-EPOCH {}", port(index), index + 1));
    }
    let first = port(0);
    steps.extend(
        nodes()
            .skip(1)
            .map(|(index, _)| format!("{first}> CLUSTER MEET 127.0.0.1 {}", port(index))),
    );
    for (index, node) in nodes() {
        if let Some(master) = node.master {
            let (port, master) = (port(index), port(master));
            steps.push(format!("$ run until {port} knows {master}"));
            steps.push(format!("{port}> CLUSTER REPLICATE <id {master}>"));
        }
    }
    steps.push(format!("$ run until settled within {}", patience(shape)));
    steps
}

fn moved(moving: &Moving) -> String {
    let (slot, from, to) = (moving.slot, port(moving.from), port(moving.to));
    match moving.is_told_by_source {
        true => format!("{from}> CLUSTER SETSLOT {slot} MIGRATING <id {to}>"),
        false => format!("{to}> CLUSTER SETSLOT {slot} IMPORTING <id {from}>"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hashslot_core::node::Version;
    use hashslot_core::study::deploy::shape::Node;
    use hashslot_core::words::SlotRange;

    #[test]
    fn a_cluster_in_trouble_is_captured_with_its_trouble() {
        let id = |letter: &str| NodeId::parse(letter.repeat(40).as_bytes()).unwrap();
        let seat = |one: NodeId| [id("a"), id("b")].iter().position(|known| *known == one);
        let text = format!("[93->-{}]", id("b"));
        let moving = Moving::read(&text, id("a"), seat).expect("it is on its way");
        let slots = |first: u64, last: u64| {
            let slot = |number| Slot::new(number).unwrap();
            vec![SlotRange { first: slot(first), last: slot(last) }]
        };
        let node = |slots, master, has_failed| Node { slots, master, has_failed };
        let shape = Shape {
            version: Version::Valkey9,
            node_timeout: Span::from_secs(60),
            nodes: vec![
                node(slots(0, 99), None, false),
                node(slots(100, 9_999), None, false),
                node(slots(10_000, 16_383), None, false),
                node(Vec::new(), Some(1), true),
            ],
        };
        let named = Named {
            release: "Valkey 9.1.2".to_owned(),
            has_timeout: false,
            addresses: vec!["10.0.0.5:6379".to_owned(); 4],
            moving: vec![moving],
        };
        let lesson = write(&shape, &named).unwrap_or_else(|failure| panic!("{failure}"));
        assert!(lesson.contains("7000> CLUSTER SETSLOT 93 MIGRATING <id 7001>\nOK\n"), "{lesson}");
        assert!(lesson.contains("$ kill 7003\n$ run until 7000 sees 7003 fail "), "{lesson}");
        assert!(lesson.contains(TIMEOUT_UNKNOWN) && !lesson.contains("(refused)"), "{lesson}");
        assert!(lesson.contains("slave,fail"), "{lesson}");
        assert!(lesson.contains("connected 0-99 [93->-"), "{lesson}");
    }
}
