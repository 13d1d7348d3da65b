//! From the names that the user types to the ports of the simulator.

use hashslot_message::{Arg, Message, message};
use hashslot_shell::Program;
use hashslot_sim::step::{Line, Port};

use super::NodeNames;
use super::addresses::{self, Address};
use crate::shell_line::command_of;

/// After these words, a step has the name of a host, machine, zone or client, and not of a node.
const BEFORE_OTHER_NAMES: [&str; 5] = ["name", "on", "machine", "zone", "client"];
/// The subcommands of Docker whose operands are existing containers.
const CONTAINER_SUBCOMMANDS: [&str; 8] =
    ["start", "stop", "restart", "kill", "pause", "unpause", "logs", "exec"];

impl NodeNames {
    /// Rewrites a typed line, so that it has the simulator's port wherever it names a node.
    ///
    /// # Errors
    ///
    /// If the line has a name that no card shows, and that the simulator would take for a node.
    pub fn resolve(&self, line: &str) -> Result<String, Message> {
        if self.is_empty() {
            return Ok(line.to_owned());
        }
        let line = self.resolve_ids(line.trim())?;
        if let Some((node, command)) = self.prompt_of_node(&line)? {
            return Ok(format!("{node}> {}", self.resolve_addresses(command)?));
        }
        if command_of(&line).is_some() {
            return self.resolve_addresses(&self.resolve_containers(&line)?);
        }
        match line.starts_with('$') && !calls_redis_cli(&line) {
            true => self.resolve_operands(&line),
            false => self.resolve_addresses(&line),
        }
    }

    /// The simulator's port for a word in the place of a node. `None` leaves the word to the
    /// simulator: it can be a node that the user has added.
    fn node(&self, word: &str) -> Result<Option<u16>, Message> {
        if let Some(port) = self.find(word) {
            return Ok(Some(port));
        }
        let Ok(number) = word.parse::<u16>() else { return Ok(None) };
        let mut listed = self.nodes.values().filter_map(|node| node.address.as_ref());
        let is_shared = listed.any(|address| address.port == number);
        match is_shared || self.nodes.contains_key(&number) {
            true => Err(self.unknown(word)),
            false => Ok(None),
        }
    }

    fn unknown(&self, name: &str) -> Message {
        let names = Arg::abridged(self.nodes.values().map(|node| node.name.as_str()));
        message!("No node is called {name}. Type a name from a card: {names}.", name, names)
    }

    /// Resolves each `<id NAME>`.
    fn resolve_ids(&self, line: &str) -> Result<String, Message> {
        let mut result = String::new();
        let mut rest = line;
        while let Some((before, after)) = rest.split_once("<id ")
            && let Some((name, after_id)) = after.split_once('>')
        {
            let node = self.node(name)?.map_or_else(|| name.to_owned(), |port| port.to_string());
            result.push_str(&format!("{before}<id {node}>"));
            rest = after_id;
        }
        Ok(result + rest)
    }

    /// Splits `NAME> COMMAND` or `HOST:PORT> COMMAND`, if that is the prompt of a real node.
    fn prompt_of_node<'a>(&self, line: &'a str) -> Result<Option<(u16, &'a str)>, Message> {
        let Some((prompt, command)) = line.split_once("> ") else { return Ok(None) };
        Ok(self.node(prompt)?.map(|node| (node, command)))
    }

    /// Resolves the nodes of a line for the `$` prompt.
    fn resolve_operands(&self, line: &str) -> Result<String, Message> {
        let mut words = self.words(line);
        let is_name = |word: &str| self.find(word).is_some() || Port::parse(word).is_some();
        let places = match places_of_nodes(&words, is_name) {
            Some(places) => places,
            // The line has a mistake, and is not run. The error must be about that mistake, and
            // not about a name that is right.
            None => (2..words.len()).filter(|&at| self.find(&words[at]).is_some()).collect(),
        };
        for at in places {
            if let Some(port) = self.node(&words[at])? {
                words[at] = port.to_string();
            }
        }
        Ok(words.join(" "))
    }

    /// Splits a line at its spaces, except at those in a name such as `7000 (3fa85f64)`.
    fn words(&self, line: &str) -> Vec<String> {
        let mut words = Vec::new();
        let mut rest = line;
        while !rest.is_empty() {
            let starts_rest = |name: &&str| {
                let after = rest.strip_prefix(name);
                after.is_some_and(|after| after.is_empty() || after.starts_with(' '))
            };
            let names = self.nodes.values().map(|node| node.name.as_str());
            let name_length = names.filter(starts_rest).map(str::len).max();
            let length = name_length.or_else(|| rest.find(' ')).unwrap_or(rest.len());
            words.push(rest[..length].to_owned());
            rest = rest[length..].strip_prefix(' ').unwrap_or_default();
        }
        words
    }

    /// Resolves the containers of a Docker command. The sandbox takes a port for a container.
    fn resolve_containers(&self, line: &str) -> Result<String, Message> {
        let mut words = self.words(line);
        let is_subcommand = |word: &String| CONTAINER_SUBCOMMANDS.contains(&word.as_str());
        let subcommand = words.iter().position(is_subcommand);
        // The copy of a Compose file knows its containers itself.
        let Some(subcommand) = subcommand.filter(|_| self.has_addresses()) else {
            return Ok(line.to_owned());
        };

        let is_exec = words[subcommand] == "exec";
        let mut follows_option = false;
        for word in &mut words[subcommand + 1..] {
            let is_option = word.starts_with('-');
            if let Some(port) = self.container(word.trim_matches(['\'', '"'])) {
                *word = port.to_string();
                if is_exec {
                    break;
                }
            } else if is_redis_cli(word) {
                break;
            } else if !is_option && !word.is_empty() {
                // The sandbox would guess a node from the digits at the end of the name.
                let is_value = follows_option && (word.contains('=') || word.len() < 4);
                let is_added = Port::parse(word).is_some() && self.node(word)?.is_none();
                if !is_value && !is_added {
                    return Err(self.unknown(word));
                }
            }
            follows_option = is_option;
        }
        Ok(words.join(" "))
    }

    /// The node in the container `name`, which may also be Compose's `PROJECT-SERVICE-1`.
    fn container(&self, name: &str) -> Option<u16> {
        let qualified = name.strip_suffix("-1").or(name.strip_suffix("_1")).unwrap_or_default();
        let mut services = qualified.match_indices(['-', '_']).map(|(at, _)| &qualified[at + 1..]);
        self.find(name).or_else(|| services.find_map(|service| self.called(service)))
    }

    /// Resolves the addresses in a Redis command or a call of redis-cli.
    fn resolve_addresses(&self, line: &str) -> Result<String, Message> {
        if !self.has_addresses() {
            return Ok(line.to_owned());
        }
        // With its default host spelled out, `-p 7004` is an address like any other.
        let line = match calls_redis_cli(line) && !line.contains(" -h ") {
            true => line.replacen(" -p ", " -h localhost -p ", 1),
            false => line.to_owned(),
        };

        let mut refusal = None;
        let resolved = addresses::replace(&line, |address| match self.node_at(address) {
            Ok(node) => node.map(Address::local),
            Err(error) => {
                refusal = Some(error);
                None
            }
        });
        refusal.map_or(Ok(resolved), Err)
    }

    fn node_at(&self, address: &Address) -> Result<Option<u16>, Message> {
        if let Some(node) = self.find(&address.to_string()) {
            return Ok(Some(node));
        }
        if address.is_local() {
            return self.node(&address.port.to_string());
        }
        // A container's name is also its host name. A number is none: it can be a slot.
        let named = self.called(&address.host).filter(|_| Port::parse(&address.host).is_none());
        let has_port = |node: &u16| {
            self.nodes[node].address.as_ref().is_some_and(|own| own.port == address.port)
        };
        Ok(named.filter(has_port))
    }
}

/// The indices of the words that are nodes, in a line for the `$` prompt; `None` if it has a
/// mistake.
///
/// Only the grammar knows that the second number of `$ config 7000 cluster-node-timeout 7000` is
/// no node. So each candidate becomes a port of its own, and the parsed line tells which it names.
pub(super) fn places_of_nodes(
    words: &[String],
    is_candidate: impl Fn(&str) -> bool,
) -> Option<Vec<usize>> {
    let marker = |at: usize| usize::from(Port::MAX).saturating_sub(at);
    let mut marked = words.to_vec();
    let mut candidates = Vec::new();
    // The prompt and the verb come first.
    for at in 2..words.len() {
        if is_candidate(&words[at]) && !BEFORE_OTHER_NAMES.contains(&words[at - 1].as_str()) {
            marked[at] = marker(at).to_string();
            candidates.push(at);
        }
    }

    // A marker can be out of range for a number that is no node, such as a slot.
    let mut parsed = Line::parse(&marked.join(" "));
    for &at in candidates.iter().rev() {
        if parsed.is_ok() {
            break;
        }
        marked[at].clone_from(&words[at]);
        parsed = Line::parse(&marked.join(" "));
    }

    let nodes = parsed.ok()?.ports();
    let is_node = |at: &usize| Port::parse(&marked[*at]).is_some_and(|port| nodes.contains(&port));
    Some(candidates.into_iter().filter(is_node).collect())
}

pub(super) fn calls_redis_cli(line: &str) -> bool {
    line.split_whitespace().any(is_redis_cli)
}

fn is_redis_cli(word: &str) -> bool {
    Program::at(word) == Program::Client
}
