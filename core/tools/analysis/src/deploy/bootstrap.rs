//! The shell script that forms a cluster from empty nodes, shared by all deployment formats.

use hashslot_base::SlotRange;

use super::plan::DeployPlan;

const SCRIPT: &str = include_str!("bootstrap.sh");

/// [`Bootstrap::resolve`] for hosts that are IP addresses.
pub const IDENTITY: &str = "echo \"$1\"";

pub struct Bootstrap<'a> {
    pub plan: &'a DeployPlan,
    /// The address of each node, as `HOST:PORT`.
    pub addresses: Vec<String>,
    /// Shell code that prints the IP address of the host `$1`, since CLUSTER MEET does not accept
    /// hostnames.
    pub resolve: &'a str,
    /// The directory of the secrets.
    pub secrets: &'a str,
}

impl Bootstrap<'_> {
    pub fn script(&self) -> String {
        let login = match self.plan.secrets {
            Some(_) => format!(
                "REDISCLI_AUTH=\"$(cat {}/admin.password)\"\nexport REDISCLI_AUTH\n",
                self.secrets
            ),
            None => String::new(),
        };
        let all = self.addresses.join(" ");
        let replicas = self.plan.shape.nodes.iter().filter(|node| node.master.is_some()).count();
        self.plan
            .fill(SCRIPT, self.secrets)
            .replace("LOGIN\n", &login)
            .replace("REPLICAS", &replicas.to_string())
            .replace("COUNT", &self.addresses.len().to_string())
            .replace("NODES", &all)
            .replace("RESOLVE", self.resolve)
            .replace("ORDERS\n", &self.commands())
    }

    /// Returns the script lines that form the cluster. A single node never knows a peer, so it runs
    /// them on every start, and may already have its slots and epoch.
    fn commands(&self) -> String {
        let nodes = || self.plan.shape.nodes.iter().zip(&self.addresses).enumerate();
        let mut lines = Vec::new();
        for (index, (node, place)) in nodes() {
            let ends = node.slots.iter().flat_map(|range| [range.first, range.last]);
            let ends: Vec<String> = ends.map(|slot| slot.to_string()).collect();
            if !ends.is_empty() {
                let size = |range: &SlotRange| range.last.index() + 1 - range.first.index();
                let count: usize = node.slots.iter().map(size).sum();
                let add = format!("order {place} cluster addslotsrange {}", ends.join(" "));
                lines.push(format!("says {place} slots_assigned {count} || {add}"));
            }
            let epoch = index + 1;
            let set = format!("order {place} cluster set-config-epoch {epoch}");
            lines.push(format!("says {place} my_epoch {epoch} || {set}"));
        }
        for place in &self.addresses[1..] {
            let (host, port) = place.rsplit_once(':').expect("a place has a port");
            let first = &self.addresses[0];
            lines.push(format!("order {first} cluster meet \"$(resolve {host})\" {port}"));
        }
        lines.push("for node in $nodes; do await knows_all \"$node\"; done".to_owned());
        for (_, (node, place)) in nodes() {
            if let Some(master) = node.master {
                let master = &self.addresses[master];
                lines.push(format!(
                    "order {place} cluster replicate \"$(ask {master} cluster myid)\""
                ));
            }
        }
        lines.push("for node in $nodes; do await knows_replicas \"$node\"; done".to_owned());
        lines.iter().map(|line| format!("    {line}\n")).collect()
    }
}
