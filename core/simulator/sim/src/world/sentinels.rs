//! Adding a Sentinel to a running deployment, and what Sentinels can resolve.

use hashslot_base::EventId;

use super::apply::StepResult;
use crate::bootstrap::sentinels::{MASTER_NAME, monitor_commands};
use crate::step::Port;
use crate::{Trace, World};

impl World {
    /// Passes the host names to every Sentinel. A stopped one keeps them for its next start.
    pub(super) fn share_host_names(&mut self) {
        for port in self.sentinels.clone() {
            let table = self.hosts.table();
            if let Some(server) = self.find(port).and_then(|actor| self.server_mut(actor)) {
                server.node.set_host_table(table);
            }
        }
    }

    /// Starts a Sentinel with the settings of the setup. It monitors the master that the oldest
    /// running Sentinel names, or else the first master, and discovers everything else.
    pub(super) fn add_sentinel(
        &mut self,
        port: Port,
        cause: EventId,
        trace: &mut Trace,
    ) -> StepResult {
        if self.sentinels.is_empty() {
            return Err("there are no Sentinels here: add a node instead".to_owned());
        }
        let running = self.servers().filter(|(.., server)| server.is_running());
        let mut groups = running.flat_map(|(.., server)| server.node.monitored_masters());
        let master = groups.find(|group| group.name == MASTER_NAME).map(|group| group.addr);
        drop(groups);
        let first = Port::new(self.setup.first_port).map(|first| self.setup.addr_of(first));
        let master = master.or(first).ok_or("there is no master")?;
        if self.find(port).is_none() {
            self.sentinels.push(port);
        }
        self.add_node(port, None, cause, trace)?;
        self.share_host_names();
        let sentinel = self.require_node(port)?;
        for words in monitor_commands(&self.setup, &master.ip.to_string(), master.port) {
            let args: Vec<&[u8]> = words.iter().map(String::as_bytes).collect();
            self.command(sentinel, &args, trace);
        }
        Ok(())
    }
}
