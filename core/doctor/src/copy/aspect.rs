//! The comparable parts of a node's view, and their names.

use hashslot_message::{Message, message};

/// A part of a view. A node is an index of the layout's members.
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
    /// The name at the start of a line of the doctor's report.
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

    /// The name inside a sentence of a captured lesson, which is in English and has ports.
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
