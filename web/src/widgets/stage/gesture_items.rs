//! The menu item of each gesture on a node. Levels, lessons, incidents and the sandbox share these
//! words.

use hashslot_lesson::format::{Gesture, Object, Play};
use hashslot_message::{Arg, message};

use super::menu_items::{Item, MenuAction, item};
use crate::lab::moves::on_node;

/// The item for a gesture that needs nothing but its node.
pub fn simple(gesture: Gesture, node: u16) -> Option<Item> {
    of(on_node(gesture, node, Object::None))
}

/// The item that plays a gesture; `None` if it has no fixed words in a node's menu.
pub fn of(play: Play) -> Option<Item> {
    let item = |text| item(text, MenuAction::Play(play.clone()));
    Some(match (play.gesture, &play.object) {
        (Gesture::Stop, _) => item(message!("Stop")).common(),
        (Gesture::Start, _) => item(message!(context "node": "Start")).common(),
        (Gesture::FailOver, _) => item(message!("Fail over")).by("CLUSTER FAILOVER").common(),
        (Gesture::AddMaster, _) => item(message!("Add a server")),
        (Gesture::AddReplica, _) => {
            item(message!("Add a replica")).or(message!("+ Replica")).common()
        }
        (Gesture::Replicate, Object::Master(master)) => {
            item(message!("Become a replica of {master}", master = Arg::Node(master.number())))
                .or(message!("Choose"))
                .by("CLUSTER REPLICATE")
        }
        (Gesture::Balance, _) => item(message!("Balance the slots")),
        (Gesture::Drain, _) => item(message!("Give all slots away")).or(message!("Choose")),
        (Gesture::Remove, _) => item(message!("Remove from the cluster")).or(message!("Choose")),
        (Gesture::CutLink, _) => item(message!("Cut the link")).or(message!("Cut")),
        (Gesture::CutBetween, Object::Peer(peer)) => {
            item(message!("Cut the link to {peer}", peer = Arg::Node(peer.number())))
                .or(message!("Cut"))
        }
        (Gesture::CutOff, _) => item(message!("Cut off from all")).or(message!("Cut")).common(),
        (Gesture::MoveKey, Object::Key(key)) => {
            item(message!("Move {key}", key)).or(message!("Move")).by("MIGRATE").common()
        }
        (Gesture::HandOver, _) => item(message!("Hand the slot over"))
            .or(message!("Hand over"))
            .by("CLUSTER SETSLOT")
            .common(),
        (Gesture::Place, Object::Machine(machine)) => {
            item(message!("Move to machine {machine}", machine))
        }
        (Gesture::PowerOff, Object::Machine(name)) => {
            item(message!("Power off machine {name}", name)).or(message!("Power off"))
        }
        (Gesture::PowerOn, Object::Machine(name)) => {
            item(message!("Power on machine {name}", name)).or(message!("Power on"))
        }
        _ => return None,
    })
}

/// The item that connects the terminal to a node.
pub fn type_command(port: u16) -> Item {
    item(message!("Type a command ..."), MenuAction::Connect(port)).common()
}
