//! The attributes by which a real node's view of the cluster is compared with a simulated one.

use hashslot_message::{Message, message};

/// One compared attribute of a node's view of the cluster. A `usize` indexes `Layout::members`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Aspect {
    ClusterState,
    UnassignedSlots,
    Handshakes,
    Flags(usize),
    Master(usize),
    BusLink(usize),
    Slots(usize),
    OpenSlots(usize),
    ReplicationLink(usize),
}

impl Aspect {
    /// The attribute's label in the doctor's report. `names` are the real names of the nodes.
    pub fn label(self, names: &[String]) -> Message {
        match self {
            Self::ClusterState => message!("The cluster state"),
            Self::UnassignedSlots => message!("The number of slots without an owner"),
            Self::Handshakes => message!("The number of nodes in handshake"),
            Self::Flags(node) => message!("The flags of {node}", node = names[node]),
            Self::Master(node) => message!("The master of {node}", node = names[node]),
            Self::BusLink(node) => message!("The link to {node}", node = names[node]),
            Self::Slots(node) => message!("The slots of {node}", node = names[node]),
            Self::OpenSlots(node) => message!("The open slots of {node}", node = names[node]),
            Self::ReplicationLink(node) => {
                message!("The replication link of {node}", node = names[node])
            }
        }
    }

    /// The attribute's English name in a generated lesson, which names nodes by simulated port.
    pub fn in_lesson(self) -> String {
        let port = super::layout::port;
        match self {
            Self::ClusterState => "the cluster state".to_owned(),
            Self::UnassignedSlots => "the number of slots without an owner".to_owned(),
            Self::Handshakes => "the number of nodes in handshake".to_owned(),
            Self::Flags(node) => format!("the flags of {}", port(node)),
            Self::Master(node) => format!("the master of {}", port(node)),
            Self::BusLink(node) => format!("the link to {}", port(node)),
            Self::Slots(node) => format!("the slots of {}", port(node)),
            Self::OpenSlots(node) => format!("the open slots of {}", port(node)),
            Self::ReplicationLink(node) => format!("the replication link of {}", port(node)),
        }
    }
}
