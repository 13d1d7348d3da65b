//! The forms of the sandbox as data: their fields, and the request that the answers lead to.

use std::collections::BTreeMap;

use hashslot_core::lab::sandbox::{Sandbox, Shape};
use hashslot_core::node::Version;

use super::gestures::{Nodes, slot_count};
use crate::lab::RequestKind;

/// Which form is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    New,
    Create,
    /// Moves slots of this master; `count` is the initial number, if the user has pointed at one.
    Move {
        source: u16,
        count: Option<u32>,
    },
    Write,
    /// Reads a key from this node.
    Ask(u16),
    /// Changes a setting, initially of this node.
    Setting(Option<u16>),
}

pub struct Field {
    pub name: &'static str,
    pub label: &'static str,
    pub kind: FieldKind,
    /// The user's answer, or else the default.
    pub value: String,
}

pub enum FieldKind {
    Text,
    Number,
    Choice(Vec<String>),
}

/// The user's answers, by field name.
pub type Answers = BTreeMap<&'static str, String>;

const SHAPES: [&str; 4] = ["A cluster", "Empty nodes", "One server", "Sentinel"];
const ALL_NODES: &str = "all nodes";

impl Form {
    /// The title, the label of the button, and a sentence of explanation.
    pub fn texts(self) -> [&'static str; 3] {
        match self {
            Form::New => ["A new sandbox", "Start", "It replaces the one that you have now."],
            Form::Create => {
                ["Create a cluster", "Create", "It uses all empty nodes, and needs three masters."]
            }
            Form::Move { .. } => ["Move slots", "Move", "redis-cli moves the lowest slots first."],
            Form::Write => ["Write a key", "Write", "The client finds the master of the key."],
            Form::Ask(_) => ["Ask for a key", "Ask", "Only this node is asked."],
            Form::Setting(_) => {
                ["Change a setting", "Change", "The names are those of redis.conf."]
            }
        }
    }

    pub fn fields(self, nodes: Nodes, answers: &Answers) -> Vec<Field> {
        let field = |name, label, kind: FieldKind, default: &dyn ToString| {
            let is_valid = |answer: &&String| match &kind {
                FieldKind::Choice(choices) => choices.contains(answer),
                FieldKind::Text | FieldKind::Number => true,
            };
            let value = answers.get(name).filter(is_valid).cloned();
            Field { name, label, kind, value: value.unwrap_or_else(|| default.to_string()) }
        };
        let number = |name, label, default: u32| field(name, label, FieldKind::Number, &default);
        let text = |name, label, default: &str| field(name, label, FieldKind::Text, &default);
        let choice = |name, label, choices: Vec<String>, default: Option<String>| {
            let default = default.or(choices.first().cloned()).unwrap_or_default();
            field(name, label, FieldKind::Choice(choices), &default)
        };
        let ports = |ports: Vec<u16>| ports.iter().map(u16::to_string).collect::<Vec<_>>();
        match self {
            Form::New => {
                let shape = choice("shape", "Start with", SHAPES.map(str::to_owned).into(), None);
                let sizes = match SHAPES.iter().position(|it| *it == shape.value) {
                    Some(0) => {
                        vec![number("masters", "Masters", 3), number("each", "Replicas of each", 1)]
                    }
                    Some(1) => vec![number("nodes", "Nodes", 6)],
                    Some(2) => Vec::new(),
                    _ => {
                        vec![number("replicas", "Replicas", 2), number("sentinels", "Sentinels", 3)]
                    }
                };
                let start = nodes.0.sandbox.as_ref().map(|it| it.start).unwrap_or_default();
                let servers = Version::ALL.map(|it| it.title().to_owned()).into();
                let server =
                    choice("server", "Rules of", servers, Some(start.version.title().into()));
                let port = number("port", "First port", start.first_port.into());
                [shape].into_iter().chain(sizes).chain([server, port]).collect()
            }
            Form::Create => {
                let most = (nodes.strangers().len() / 3).saturating_sub(1);
                let counts = (0..=most).map(|count| count.to_string()).collect();
                vec![choice("each", "Replicas of each", counts, Some(most.min(1).to_string()))]
            }
            Form::Move { source, count } => {
                let from = choice("from", "From", ports(nodes.owners()), Some(source.to_string()));
                let mut targets = nodes.masters();
                targets.retain(|port| port.to_string() != from.value);
                let size = |port: u16| nodes.find(port).map_or(0, |node| slot_count(&node.slots));
                let smallest = targets.iter().min_by_key(|&&port| size(port)).map(u16::to_string);
                let count = count.unwrap_or(size(source).min(1_000));
                vec![
                    from,
                    choice("to", "To", ports(targets), smallest),
                    number("count", "Slots", count),
                ]
            }
            Form::Write => vec![text("key", "Key", "user:1"), text("value", "Value", "alice")],
            Form::Ask(_) => vec![text("key", "Key", "user:1")],
            Form::Setting(node) => {
                let all = (nodes.is_cluster() && !nodes.members().is_empty()).then_some(ALL_NODES);
                let each = ports([nodes.members(), nodes.strangers()].concat());
                let places = all.map(str::to_owned).into_iter().chain(each).collect();
                let (name, value) = match nodes.is_cluster() {
                    true => ("cluster-node-timeout", "2000"),
                    false => ("min-replicas-to-write", "1"),
                };
                let place = choice("node", "At", places, node.map(|it| it.to_string()));
                vec![place, text("name", "Setting", name), text("value", "Value", value)]
            }
        }
    }

    /// Returns the request that the fields stand for, or what is wrong with them.
    pub fn request(self, nodes: Nodes, fields: &[Field]) -> Result<RequestKind, String> {
        let value =
            |name: &str| fields.iter().find(|it| it.name == name).map_or("", |it| &it.value);
        let is_wrong = |it: &&Field| {
            matches!(it.kind, FieldKind::Number) && it.value.trim().parse::<u16>().is_err()
        };
        if let Some(wrong) = fields.iter().find(is_wrong) {
            return Err(format!("{}: write a whole number, at most {}", wrong.label, u16::MAX));
        }
        let number = |name: &str| value(name).trim().parse::<u16>().unwrap_or(0);
        let line = match self {
            Form::New => {
                let shape = match SHAPES.iter().position(|it| *it == value("shape")) {
                    Some(0) => {
                        Shape::Cluster { masters: number("masters"), replicas: number("each") }
                    }
                    Some(1) => Shape::Empty { nodes: number("nodes") },
                    Some(2) => Shape::Server,
                    _ => Shape::Sentinel {
                        replicas: number("replicas"),
                        sentinels: number("sentinels"),
                    },
                };
                let version = Version::ALL.into_iter().find(|it| it.title() == value("server"));
                let sandbox = Sandbox {
                    shape,
                    first_port: number("port"),
                    version: version.unwrap_or_default(),
                };
                return sandbox.setup().map(|_| RequestKind::OpenSandbox(sandbox));
            }
            Form::Create => Some(nodes.create(value("each"))),
            Form::Move { .. } if value("to").is_empty() => {
                return Err("add another master first".into());
            }
            Form::Move { .. } if number("count") == 0 => {
                return Err("move at least one slot".into());
            }
            Form::Move { .. } => {
                nodes.reshard(value("from"), value("to"), &number("count").to_string())
            }
            Form::Ask(node) => Some(nodes.ask(node, value("key"))),
            Form::Write => nodes.write(value("key"), value("value")),
            Form::Setting(_) => {
                nodes.configure(value("node").parse().ok(), value("name").trim(), value("value"))
            }
        };
        Ok(RequestKind::Do { line: line.ok_or("no node is running")? })
    }
}
