//! From the ports of the simulator to the names that the user reads.

use hashslot_sim::step::Port;

use super::NodeNames;
use super::addresses::{self, Address, LOOPBACK};
use super::typed::{calls_redis_cli, places_of_nodes};
use crate::shell_line::command_of;

impl NodeNames {
    /// Writes a line of a script as the user would type it. [`NodeNames::resolve`] undoes this.
    pub fn in_step(&self, line: &str) -> String {
        if self.is_empty() {
            return line.to_owned();
        }
        if calls_redis_cli(line) {
            // `-p` alone would be a port of the user's own machine.
            let line = match self.has_addresses() && !line.contains(" -h ") {
                true => line.replacen(" -p ", &format!(" -h {LOOPBACK} -p "), 1),
                false => line.to_owned(),
            };
            return self.in_ids(&self.in_reply(&line));
        }
        if let Some((prompt, command)) = line.split_once("> ").filter(|_| !line.starts_with('$')) {
            let sender = self.name_of_word(prompt).unwrap_or(prompt);
            return format!("{sender}> {}", self.in_ids(&self.in_reply(command)));
        }

        let mut words: Vec<String> = line.split(' ').map(str::to_owned).collect();
        let places = places_of_nodes(&words, |word| self.name_of_word(word).is_some());
        for at in places.unwrap_or_default() {
            if let Some(name) = self.name_of_word(&words[at]) {
                words[at] = name.to_owned();
            }
        }
        words.join(" ")
    }

    /// Gives real names to the nodes in what the script line `line` has printed.
    pub fn in_output(&self, line: &str, output: &str) -> String {
        let is_for_shell = command_of(line).is_some();
        // The copy of a Compose file has the real ports, which `docker ps` prints.
        let is_real_already = is_for_shell && !self.has_addresses();
        let is_for_simulator = (is_for_shell || line.starts_with('$')) && !calls_redis_cli(line);
        if is_for_simulator && !is_real_already {
            return self.in_prose(output);
        }

        let reply = self.in_reply(output);
        let mut lines = Vec::new();
        for line in reply.split('\n') {
            // The simulator adds its refusals, and the steps that a shell line stands for.
            lines.push(match line.strip_prefix("# ").filter(|step| step.starts_with('$')) {
                Some(step) => format!("# {}", self.in_step(step)),
                None if line.starts_with("(refused)") => self.in_prose(line),
                None => line.to_owned(),
            });
        }
        lines.join("\n")
    }

    /// Gives real addresses to the nodes in a text of Redis, where a bare number is data.
    pub fn in_reply(&self, reply: &str) -> String {
        if self.is_empty() {
            return reply.to_owned();
        }
        addresses::replace(reply, |address| self.real_address(address))
    }

    /// Gives real names to the nodes in a text of the simulator, which calls them by their ports.
    pub fn in_prose(&self, text: &str) -> String {
        let is_in_word = |character: char| character.is_ascii_alphanumeric();
        let mut result = String::new();
        let mut at = 0;
        for piece in text.split_inclusive(|character| !is_in_word(character)) {
            let word = piece.trim_end_matches(|character| !is_in_word(character));
            let is_node = !is_other_number(&text[..at], &text[at + word.len()..]);
            result.push_str(self.name_of_word(word).filter(|_| is_node).unwrap_or(word));
            result.push_str(&piece[word.len()..]);
            at += piece.len();
        }
        self.in_reply(&result)
    }

    fn in_ids(&self, command: &str) -> String {
        let mut parts = command.split("<id ");
        let mut result = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (node, rest) = part.split_at(part.find('>').unwrap_or(0));
            result.push_str(&format!("<id {}{rest}", self.name_of_word(node).unwrap_or(node)));
        }
        result
    }

    fn name_of_word(&self, word: &str) -> Option<&str> {
        self.name(Port::parse(word)?.number())
    }

    fn real_address(&self, simulated: &Address) -> Option<Address> {
        let node = self.nodes.get(&simulated.port).filter(|_| simulated.host == LOOPBACK)?;
        node.address.clone()
    }
}

/// Whether the number between two texts is a slot, a count, or part of an address or a name.
fn is_other_number(before: &str, after: &str) -> bool {
    const LEADS: [&str; 8] =
        [":", "-", "\u{2013}", ".", "slot ", "slots ", "offset ", "127.0.0.1 "];
    const UNITS: [&str; 6] = ["-", "\u{2013}", " keys", " slots", " ms", " bytes"];
    LEADS.iter().any(|lead| before.ends_with(lead))
        || UNITS.iter().any(|unit| after.starts_with(unit))
}
