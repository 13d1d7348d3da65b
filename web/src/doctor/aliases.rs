//! The real names of the nodes of a simulated copy, which the simulator knows only by port.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::rc::Rc;

use hashslot_core::doctor::report::Node;
use hashslot_core::{Port, Step};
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

    /// Writes the line of a step with the real names of the nodes that it acts on. A Redis command
    /// stays as it was typed.
    pub fn in_step(&self, line: &str) -> String {
        let step = Step::parse(line).ok().filter(|step| step.sent_command().is_none());
        let ports = step.map_or_else(Vec::new, |step| step.ports());
        let name = |word| {
            let port = Port::parse(word).filter(|port| ports.contains(port));
            port.and_then(|port| self.node(port.number())).map_or(word, |node| &node.name)
        };
        line.split(' ').map(name).collect::<Vec<&str>>().join(" ")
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

    fn has_word_spaces(&self) -> bool {
        locale::current().has_word_spaces()
    }
}

#[cfg(test)]
mod tests {
    use hashslot_message::{Arg, message};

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
        let count = message!("{node} has {keys} keys.", node = Arg::Node(7001), keys = 7000_u32);
        assert_eq!(aliases.render(&count), "kv-1 has 7000 keys.");
        assert_eq!(aliases.in_step("$ cut 7000 <-> 7001"), "$ cut 7001 <-> kv-1");
        for kept in ["7000> CLUSTER ADDSLOTS 7000", "$ workload 10/s keys 7001", "$ kill 7002"] {
            assert_eq!(aliases.in_step(kept), kept);
        }
    }
}
