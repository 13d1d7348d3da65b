//! The real nodes behind a simulated copy, which the simulator knows only by port.

use std::collections::BTreeMap;
use std::rc::Rc;

use hashslot_lab::node_names::NodeNames;
use hashslot_report::Node;

/// The real nodes by their ports in the copy. Empty unless a copy is shown.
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

    /// The names that the page shows for the nodes, and that the user types.
    pub fn names(&self) -> NodeNames {
        let mut names = NodeNames::default();
        for (&port, node) in self.0.iter() {
            names.add(port, &node.name, node.address.as_deref());
        }
        names
    }
}
