//! Actions: the things that an operator does to repair a cluster.
//!
//! An action becomes a sentence (`text`), or [`Operation`]s. An operation becomes a step of the
//! simulator, or, in the doctor, a line for a real shell.

mod operation;
mod text;

use bytes::Bytes;
use hashslot_base::{NodeId, Slot, SlotSet};
use hashslot_message::Sentence;
use hashslot_node::{Service, Version};
use hashslot_sim::step::{ByteSize, ClockOffset, Port};

use crate::evidence::{Peer, SlotMove};

pub use operation::{Operation, Word};
pub use text::ActionGroup;

/// One step of a repair, such as restarting a node or finishing a slot migration.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Action {
    /// Lets the cluster settle.
    Wait,
    /// Removes all network partitions and added latency.
    Heal,
    /// Ends the faults of the path between two nodes.
    HealPath(Port, Port),
    /// Removes all message filters of the network.
    Undrop,
    /// Acts on one node.
    On(Port, NodeAction),
    /// Sends CLUSTER FORGET for old ids, each given with the node that had it.
    Forget { ids: Vec<(NodeId, Port)>, at: Recipients },
    /// Finishes the migration of `slot` with `operations`, which name its remaining keys.
    FinishMove { slot: Slot, operations: Vec<Operation> },
    /// Finishes slot migrations whose keys are unknown. `left_open` counts the open slots that
    /// `moves` omits.
    FinishMoves { moves: Vec<SlotMove>, left_open: usize },
    /// Lets `redis-cli --cluster fix` give each slot an owner. If `gives_up_masters` is set, it
    /// also takes the slots of masters that do not answer.
    Cover { via: Peer, gives_up_masters: bool },
    /// A repair specific to one kind of problem, which supplies the description and the commands.
    Specific { description: Sentence, operations: Vec<Operation> },
}

/// An action on one node. Equal actions on several nodes are described together.
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum NodeAction {
    /// Starts the process again, with its files.
    Restart,
    /// Resumes the paused process.
    Resume,
    /// Restarts the node with this server version.
    Upgrade(Version),
    /// Frees space on the disk.
    FreeDisk,
    /// Shifts the clock back to the true time.
    ShiftClock(ClockOffset),
    /// Opens the client port or the bus port in the firewall.
    OpenPort(Service),
    /// Resets this `cluster-announce-*` setting.
    ResetAnnouncement(&'static str),
    /// Sends SCRIPT KILL.
    KillScript,
    /// Removes the filter of DEBUG DROP-CLUSTER-PACKET-FILTER.
    RemoveDebugFilter,
    /// Sends BGSAVE.
    Save,
    /// Sets the hard limit of the output buffer of replicas.
    RaiseBufferLimit(ByteSize),
    /// Sets `min-replicas-to-write`.
    LowerMinReplicas(u64),
    /// Makes the replica take over from its master.
    Failover(Failover),
    /// Sends CLUSTER MEET to the node, for a peer that is missing from its node table.
    Meet(Peer),
    /// Sends CLUSTER MEET for known nodes that have moved.
    Locate(Vec<Peer>),
    /// Joins the cluster again, as a replica of this master.
    Rejoin(Peer),
    /// Starts as a new node, and joins the cluster as a replica of this master.
    AddAsReplica(Peer),
    /// Makes the replica follow another master.
    Replicate(Port),
    /// Assigns `slots` to the node. First unassigns `bound`: those among them that have another
    /// owner in the node's table.
    Assign { slots: SlotSet, bound: SlotSet },
    /// Sends CLUSTER SETSLOT STABLE.
    CloseSlot(Slot),
    /// Deletes the old copies in each of these importing slots, closes them, and saves a snapshot.
    DropCopies(Vec<(Slot, Vec<Bytes>)>),
    /// Sends REPLICAOF NO ONE.
    Promote,
    /// Sends SENTINEL FAILOVER for the master of this name.
    SentinelFailover(String),
    /// Sends SENTINEL RESET for the master of this name.
    SentinelReset(String),
}

/// The variants of CLUSTER FAILOVER.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failover {
    /// The master hands over, and becomes a replica.
    Planned,
    /// The replica asks for votes without its master.
    Force,
    /// The replica takes over without votes.
    Takeover,
}

/// The nodes that get a command.
#[derive(Clone, Debug, PartialEq)]
pub enum Recipients {
    /// Each of these nodes.
    Nodes(Vec<Port>),
    /// All nodes in this peer's node table, through `redis-cli --cluster call`.
    AllKnownTo(Peer),
}

impl Action {
    /// The one node that is acted on, if there is one.
    pub fn node(&self) -> Option<Port> {
        match self {
            Action::On(node, _) => Some(*node),
            _ => None,
        }
    }

    /// Whether the planner keeps the action even if the cluster recovers without it, because it
    /// removes a lasting misconfiguration.
    pub(crate) fn is_always_kept(&self) -> bool {
        use NodeAction::{FreeDisk, Locate, OpenPort, Rejoin, ResetAnnouncement, SentinelReset};
        matches!(
            self,
            Action::FinishMove { .. }
                | Action::On(
                    _,
                    ResetAnnouncement(_)
                        | FreeDisk
                        | Locate(_)
                        | OpenPort(_)
                        | Rejoin(_)
                        | SentinelReset(_)
                )
        )
    }
}

impl NodeAction {
    /// Applies the action to `node`.
    pub fn on(self, node: Port) -> Action {
        Action::On(node, self)
    }
}

impl Failover {
    /// The action that sends this variant of CLUSTER FAILOVER to `replica`.
    pub fn by(self, replica: Port) -> Action {
        NodeAction::Failover(self).on(replica)
    }
}
