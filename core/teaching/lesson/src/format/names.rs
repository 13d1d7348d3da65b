//! Name checking: the nodes and clients that are in scope at each line of a lesson.

use std::collections::BTreeSet;

use hashslot_base::{TextError, nearest};
use hashslot_sim::step::{ClientName, Line, Name, Port, Step};

use super::blocks::SourceLine;
use super::diagnostic::Diagnostics;
use super::front_matter::Stage;

/// The nodes and clients defined so far in a lesson. If the front matter is invalid, the initial
/// cluster is unknown, and every node is assumed to exist.
#[derive(Clone)]
pub(super) struct Names {
    nodes: Option<BTreeSet<Port>>,
    clients: Option<BTreeSet<String>>,
    /// Whether an earlier line was for the shell.
    has_shell: bool,
}

impl Names {
    pub fn new(stage: Option<&Stage>) -> Names {
        Names {
            nodes: stage.map(|stage| stage.ports().into_iter().collect()),
            clients: Some(BTreeSet::new()),
            has_shell: false,
        }
    }

    /// A scope in which every node and client exists.
    pub fn unchecked() -> Names {
        Names { nodes: None, clients: None, has_shell: false }
    }

    /// Notes a line for the shell. Only playing it tells which nodes it starts.
    pub fn enter_shell(&mut self) {
        (self.nodes, self.has_shell) = (None, true);
    }

    pub fn has_shell(&self) -> bool {
        self.has_shell
    }

    /// Reports undefined names in `line` and records the names that it defines.
    pub fn check(&mut self, line: &Line, row: SourceLine, diagnostics: &mut Diagnostics) {
        let plain = match line {
            Line::Step(step) => Line::Step(step.without_address().into_owned()),
            Line::Ask(_) | Line::Shell(_) => line.clone(),
        };
        match &plain {
            Line::Step(Step::AddNode(port) | Step::AddSentinel(port)) => {
                self.add_node(*port, row, diagnostics)
            }
            _ => self.check_nodes(&line.ports(), row, diagnostics),
        }
        match &plain {
            Line::Step(Step::Client { name, .. }) => {
                if let Some(clients) = &mut self.clients {
                    clients.insert(name.as_str().to_owned());
                }
            }
            Line::Step(Step::Command { client: ClientName::Named(name), .. }) => {
                self.check_client(name, row, diagnostics)
            }
            _ => {}
        }
    }

    /// Reports nodes that do not exist.
    pub fn check_nodes(&self, ports: &[Port], row: SourceLine, diagnostics: &mut Diagnostics) {
        let Some(nodes) = &self.nodes else {
            return;
        };
        for port in ports.iter().filter(|port| !nodes.contains(port)) {
            let message = format!("there is no node {port}");
            let help = format!("the nodes here are {}", range_of(nodes));
            diagnostics.add(row.number, at_word(row.text, &port.to_string(), message, help));
        }
    }

    /// Records a node that a gesture adds, at the next free port.
    pub fn add_next_node(&mut self) {
        if let Some(nodes) = &mut self.nodes {
            nodes.extend(nodes.last().and_then(|last| Port::new(last.number() + 1)));
        }
    }

    fn add_node(&mut self, port: Port, row: SourceLine, diagnostics: &mut Diagnostics) {
        let is_new = self.nodes.as_mut().is_none_or(|nodes| nodes.insert(port));
        if !is_new {
            let message = format!("there is a node {port} already");
            let help = "choose another port for the new node";
            diagnostics.add(row.number, at_word(row.text, &port.to_string(), message, help));
        }
    }

    fn check_client(&self, name: &Name, row: SourceLine, diagnostics: &mut Diagnostics) {
        let Some(clients) = self.clients.as_ref().filter(|all| !all.contains(name.as_str())) else {
            return;
        };
        let message = format!("there is no client `{name}`");
        let help = match nearest(name.as_str(), clients.iter().map(String::as_str)) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("make it first: $ client {name} aware via 7000"),
        };
        diagnostics.add(row.number, at_word(row.text, name.as_str(), message, help));
    }
}

/// Creates an error at the first whole-word occurrence of `word` in `text`, or at column 1 if there
/// is none.
fn at_word(text: &str, word: &str, message: String, help: impl Into<String>) -> TextError {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let place = text.match_indices(word).find(|(index, _)| {
        let before = text[..*index].chars().next_back();
        let after = text[index + word.len()..].chars().next();
        !before.is_some_and(is_part) && !after.is_some_and(is_part)
    });
    let before = place.map_or(0, |(index, _)| text[..index].chars().count());
    TextError::new(before + 1, word.chars().count(), message, help)
}

/// Formats ports with consecutive runs collapsed: `7000 to 7005, 7010`.
fn range_of(nodes: &BTreeSet<Port>) -> String {
    let numbers: Vec<u16> = nodes.iter().map(|port| port.number()).collect();
    let runs = numbers.chunk_by(|number, next| number + 1 == *next);
    let named = runs.map(|run| match run {
        [first, .., last] => format!("{first} to {last}"),
        _ => run[0].to_string(),
    });
    named.collect::<Vec<_>>().join(", ")
}
