//! The names that the nodes of a simulated copy have in the real cluster.
//!
//! The simulator calls the nodes of a copy 7000, 7001 and so on, in the order of their slots. The
//! cards show the real names, and a real `7004` is seldom the simulator's 7004. So a front end
//! translates at its edge: [`NodeNames::resolve`] what the user types, and the methods in `shown`
//! what it displays. Requests, links and saved runs hold only the simulator's ports.

mod addresses;
mod shown;
mod typed;

use std::collections::BTreeMap;

use addresses::Address;

/// The real names and addresses of the nodes of a copy. If it is empty, it changes no text.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeNames {
    /// By port in the simulator.
    nodes: BTreeMap<u16, NamedNode>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct NamedNode {
    name: String,
    /// The address that the real cluster lists. The copy of a Compose file has none here, because
    /// it has the containers' addresses itself.
    address: Option<Address>,
}

impl NodeNames {
    /// Adds the node that has `port` in the simulator. `address` is `HOST:PORT`.
    pub fn add(&mut self, port: u16, name: &str, address: Option<&str>) {
        // The servers of one container all have its name.
        let mut unique = name.to_owned();
        let mut count = 1;
        while self.called(&unique).is_some() {
            count += 1;
            unique = format!("{name}.{count}");
        }

        let address = address.and_then(Address::parse);
        self.nodes.insert(port, NamedNode { name: unique, address });
    }

    /// Whether no copy is shown.
    pub fn is_empty(&self) -> bool {
        self.nodes.is_empty()
    }

    /// The real name of the node that has `port` in the simulator.
    pub fn name(&self, port: u16) -> Option<&str> {
        self.nodes.get(&port).map(|node| node.name.as_str())
    }

    /// The real host and port of the node that has `port` in the simulator.
    pub fn address(&self, port: u16) -> Option<(&str, u16)> {
        let address = self.nodes.get(&port)?.address.as_ref()?;
        Some((&address.host, address.port))
    }

    /// The ports on which a new node could be mistaken for a node of the real cluster.
    pub fn reserved_ports(&self) -> Vec<u16> {
        let ports_of = |node: &NamedNode| {
            [node.name.parse().ok(), node.address.as_ref().map(|address| address.port)]
        };
        self.nodes.values().flat_map(ports_of).flatten().collect()
    }

    /// The simulator's port of the node that `word` means: by its name, or else by the address or
    /// the port that only this node is listed at.
    fn find(&self, word: &str) -> Option<u16> {
        let is_meant =
            |address: &Address| address.to_string() == word || address.port.to_string() == word;
        self.called(word).or_else(|| self.only_one_at(is_meant))
    }

    fn called(&self, name: &str) -> Option<u16> {
        self.nodes.iter().find(|(_, node)| node.name == name).map(|(&port, _)| port)
    }

    fn only_one_at(&self, is_meant: impl Fn(&Address) -> bool) -> Option<u16> {
        let mut found =
            self.nodes.iter().filter(|(_, node)| node.address.as_ref().is_some_and(&is_meant));
        let (&port, _) = found.next()?;
        found.next().is_none().then_some(port)
    }

    fn has_addresses(&self) -> bool {
        self.nodes.values().any(|node| node.address.is_some())
    }
}
