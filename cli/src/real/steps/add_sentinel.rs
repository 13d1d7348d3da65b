//! Adding a real Sentinel to a running deployment.

use hashslot_core::node::Node;
use hashslot_core::sim::bootstrap::sentinels::{MASTER_NAME, monitor_commands};
use hashslot_core::sim::step::{Port, Step};
use hashslot_core::store::Reply;

use super::create_cluster::expect_ok;
use crate::real::error::{LiveError, LiveResult};
use crate::real::steps::Cluster;

impl Cluster {
    pub(crate) fn is_sentinel(&self, node: Port) -> bool {
        self.reference.node(node).is_some_and(Node::is_sentinel)
    }

    pub(crate) fn add_sentinel(&mut self, port: Port) -> LiveResult {
        let step = Step::AddSentinel(port);
        let after = self.rehearse(&step)?;
        let ports = self.nodes().ports();
        let first = ports.first().and_then(|&first| self.nodes().place(first));
        let named = ports.into_iter().find_map(|it| self.master_named_by(it));
        let master = named.or(first.map(|addr| (addr.ip().to_string(), addr.port())));
        let (ip, master) = master.ok_or_else(|| LiveError::invalid("there is no master"))?;
        self.nodes_mut().expect_sentinel(port)?;
        if self.has_addresses() {
            self.add_node_at(&step, port)?;
        } else {
            self.nodes_mut().add(port)?;
            self.reference = after;
            self.register_new_node(port)?;
        }
        for words in monitor_commands(self.setup(), &ip, master) {
            expect_ok(self, port, &words.iter().map(String::as_str).collect::<Vec<_>>())?;
        }
        Ok(())
    }

    /// The address of the master, according to a node; `None` unless it is a running Sentinel.
    fn master_named_by(&mut self, node: Port) -> Option<(String, u16)> {
        let query = ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER_NAME];
        let Reply::Array(parts) = self.ask_node(node, &query)? else { return None };
        let [Reply::Bulk(ip), Reply::Bulk(port)] = &parts[..] else { return None };
        Some((String::from_utf8_lossy(ip).into_owned(), str::from_utf8(port).ok()?.parse().ok()?))
    }
}
