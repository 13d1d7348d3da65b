//! The actions that get a replica promoted when the Sentinels do not manage it by themselves.

use std::cmp::Reverse;

use hashslot_message::{Arg, sentence};
use hashslot_node::{RejectedCommand, Rejection, rejected_commands};
use hashslot_sim::step::Port;

use crate::Action;
use crate::action::{NodeAction, Operation};
use crate::evidence::world::{Cluster, Member};

/// The actions after which the replicas of `master` accept the commands of all running Sentinels.
/// Each action covers all nodes, because the replicas that are not promoted need it too.
pub fn allow_commands(cluster: &Cluster, (name, master): (&str, Member)) -> Vec<Action> {
    let (mut grants, mut renames) = (Commands::default(), Commands::default());
    let replicas = cluster.replicas_of(master.node().known_as());
    for replica in replicas.filter(|replica| replica.is_running()) {
        for sentinel in cluster.running() {
            for RejectedCommand { command, reason } in
                rejected_commands(sentinel.node(), name, replica.node())
            {
                match reason {
                    Rejection::Denied { user, permission } => {
                        let rule = format!("+{permission}");
                        grants.add(replica.port, &["ACL", "SETUSER", &user, &rule]);
                    }
                    Rejection::Renamed { name: new } => {
                        let words = ["SENTINEL", "SET", name, "rename-command", command, &new];
                        renames.add(sentinel.port, &words);
                    }
                    Rejection::Disabled => {}
                }
            }
        }
    }
    let grant = sentence!(
        "action-allow-promotion",
        "Allow the commands of a promotion at {node}.",
        node = grants.nodes()
    );
    let rename = sentence!(
        "action-map-command",
        "Tell {node} the names that the replicas use for their commands.",
        node = renames.nodes()
    );
    let all = [(grant, grants), (rename, renames)].into_iter();
    all.filter(|(_, commands)| !commands.operations.is_empty())
        .map(|(description, Commands { operations, .. })| Action::Specific {
            description,
            operations,
        })
        .collect()
}

/// The action that promotes the replica of `master` that a Sentinel prefers. That replica is then
/// eligible however old its data is, so the next attempt of the Sentinels adopts it.
pub fn promote_by_hand(cluster: &Cluster, master: Member) -> Option<Action> {
    let priority = |replica: &Member| replica.node().config().replica_priority;
    let replicas = cluster.replicas_of(master.node().known_as());
    let best = replicas
        .filter(|replica| replica.is_running() && priority(replica) > 0)
        .min_by_key(|replica| {
            (priority(replica), Reverse(replica.node().replication().offset()), replica.node().id())
        })?;
    Some(NodeAction::Promote.on(best.port))
}

/// Distinct commands, and the nodes that get them.
#[derive(Default)]
struct Commands {
    ports: Vec<Port>,
    operations: Vec<Operation>,
}

impl Commands {
    fn add(&mut self, node: Port, words: &[&str]) {
        let operation = Operation::send(node, words, []);
        if !self.operations.contains(&operation) {
            self.operations.push(operation);
        }
        if !self.ports.contains(&node) {
            self.ports.push(node);
        }
    }

    fn nodes(&self) -> Arg {
        Arg::nodes(self.ports.iter().copied())
    }
}
