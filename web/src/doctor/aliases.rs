//! The real names of the nodes of a simulated copy, which the simulator knows only by port.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::rc::Rc;

use hashslot_core::doctor::report::Node;
use hashslot_message::{Locale, Message, Template};

use crate::locale;

/// The real nodes by their ports in the copy. Empty outside Diagnose.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Aliases(Rc<BTreeMap<u16, Node>>);

impl Aliases {
    /// Collects the nodes that have a port in the copy.
    pub fn of(nodes: &[Node]) -> Aliases {
        let entry = |node: &Node| Some((node.port_in_copy?, node.clone()));
        Aliases(Rc::new(nodes.iter().filter_map(entry).collect()))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn node(&self, port: u16) -> Option<&Node> {
        self.0.get(&port)
    }

    /// Renders a message in the page's locale, with the real names of its nodes.
    pub fn render(&self, message: &Message) -> String {
        message.render(self)
    }

    /// Replaces the ports in the line of a step by real names. A number in an address or a range
    /// stays, as do the number of a slot and a count.
    pub fn in_step(&self, line: &str) -> String {
        let words: Vec<&str> = line.split(' ').collect();
        let renamed = |(index, word): (usize, &&str)| {
            let number = word.trim_end_matches([',', '.', ':', ';']);
            let is_slot = index > 0 && words[index - 1].eq_ignore_ascii_case("slot");
            let is_count = number.len() == word.len()
                && matches!(words.get(index + 1), Some(&("slots" | "keys" | "ms")));
            match number.parse().ok().and_then(|port| self.node(port)) {
                Some(node) if !is_slot && !is_count => node.name.clone() + &word[number.len()..],
                _ => (*word).to_owned(),
            }
        };
        words.iter().enumerate().map(renamed).collect::<Vec<_>>().join(" ")
    }
}

/// The page's locale, except that nodes have their real names.
impl Locale for Aliases {
    fn translate<'a>(&'a self, template: &'a Template) -> Cow<'a, str> {
        locale::current().translate(template)
    }

    fn node(&self, port: u16) -> String {
        self.0.get(&port).map_or_else(|| locale::current().node(port), |node| node.name.clone())
    }

    fn list_separator(&self) -> &str {
        locale::current().list_separator()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ports_of_the_copy_are_renamed() {
        let node = |name: &str, port| Node {
            name: name.to_owned(),
            id: String::new(),
            address: None,
            hostname: None,
            master: None,
            slots: Vec::new(),
            flags: Vec::new(),
            port_in_copy: Some(port),
        };
        let nodes = vec![node("7001", 7000), node("kv-1", 7001)];
        let aliases = Aliases::of(&nodes);
        assert_eq!(aliases.in_step("cut 7000 7001"), "cut 7001 kv-1");
        for kept in ["slot 7000 is open", "7001 slots", "at 127.0.0.1:7000", "7000-7001", "7002"] {
            assert_eq!(aliases.in_step(kept), kept);
        }
    }
}
