//! The words of each gesture. All activities share them.

use hashslot_lesson::format::{Gesture, Object, Play};
use hashslot_message::{Arg, Message, message};
use hashslot_node::Service;

use super::{Effect, Item};

/// The words of a gesture without its operands, as on a button.
pub fn name(gesture: Gesture) -> Message {
    match gesture {
        Gesture::AddMaster => message!("Add a server"),
        Gesture::AddReplica => message!("Add a replica"),
        Gesture::MoveSlots => message!("Move slots"),
        Gesture::Balance => message!("Balance the slots"),
        Gesture::Stop => message!("Stop"),
        Gesture::Start => message!(context "node": "Start"),
        Gesture::CutLink => message!("Cut the link"),
        Gesture::CutBetween => message!("Cut a link"),
        Gesture::Mend => message!("Mend a link"),
        Gesture::Introduce => message!("Introduce"),
        Gesture::ClosePort => message!("Close a port"),
        Gesture::OpenPort => message!("Open a port"),
        Gesture::CutOff => message!("Cut off from all"),
        Gesture::Heal => message!("Repair the network"),
        Gesture::MoveKey => message!("Move a key"),
        Gesture::HandOver => message!("Hand the slot over"),
        Gesture::FailOver => message!("Fail over"),
        Gesture::Place => message!("Move to a machine"),
        Gesture::PowerOff => message!("Power off"),
        Gesture::PowerOn => message!("Power on"),
        Gesture::Drain => message!("Give all slots away"),
        Gesture::Remove => message!("Remove from the cluster"),
        Gesture::Replicate => message!("Become a replica"),
        Gesture::Wait => message!("Wait"),
        Gesture::Ask => message!("Ask"),
        other => Message::verbatim(other.to_string()),
    }
}

/// The item for a gesture that needs nothing but its node.
pub(super) fn simple(gesture: Gesture, node: u16) -> Item {
    of(Play::on_node(gesture, node, Object::None))
}

/// The item that plays a gesture.
pub(super) fn of(play: Play) -> Item {
    let text = match (play.gesture, &play.object) {
        (_, Object::Master(master)) => {
            message!("Become a replica of {master}", master = Arg::Node(master.number()))
        }
        (Gesture::Mend, Object::Peer(peer)) => {
            message!("Mend the link to {peer}", peer = Arg::Node(peer.number()))
        }
        (Gesture::Introduce, Object::Peer(peer)) => {
            message!("Introduce it to {peer}", peer = Arg::Node(peer.number()))
        }
        (Gesture::ClosePort, Object::Service(Service::Client)) => message!("Close its usual port"),
        (Gesture::ClosePort, _) => message!("Close its bus port"),
        (Gesture::OpenPort, Object::Service(Service::Client)) => message!("Open its usual port"),
        (Gesture::OpenPort, _) => message!("Open its bus port"),
        (_, Object::Peer(peer)) => {
            message!("Cut the link to {peer}", peer = Arg::Node(peer.number()))
        }
        (_, Object::Key(key)) => message!("Move {key}", key),
        (Gesture::Place, Object::Machine(machine)) => {
            message!("Move to machine {machine}", machine)
        }
        (Gesture::PowerOff, Object::Machine(name)) => message!("Power off machine {name}", name),
        (Gesture::PowerOn, Object::Machine(name)) => message!("Power on machine {name}", name),
        (gesture, _) => name(gesture),
    };

    let (gesture, item) = (play.gesture, Item::gesture(text, play));
    match gesture {
        Gesture::Stop | Gesture::Start => item.common(),
        Gesture::FailOver => item.by("CLUSTER FAILOVER").common(),
        Gesture::AddReplica => item.or(message!("+ Replica")).common(),
        Gesture::Replicate => item.or(message!("Choose")).by("CLUSTER REPLICATE"),
        Gesture::Drain | Gesture::Remove => item.or(message!("Choose")),
        Gesture::CutLink | Gesture::CutBetween => item.or(message!("Cut")),
        Gesture::Introduce => item.by("CLUSTER MEET"),
        Gesture::CutOff => item.or(message!("Cut")).common(),
        Gesture::MoveKey => item.or(message!("Move")).by("MIGRATE").common(),
        Gesture::HandOver => item.or(message!("Hand over")).by("CLUSTER SETSLOT").common(),
        Gesture::PowerOff | Gesture::PowerOn => item.or(name(gesture)),
        _ => item,
    }
}

/// The item that connects the terminal to a node.
pub(super) fn type_command(port: u16) -> Item {
    Item::new(message!("Type a command ..."), Effect::Connect(port)).common()
}
