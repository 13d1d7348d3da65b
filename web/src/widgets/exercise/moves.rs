//! The words for a learner's moves.

use hashslot_lab::menu::name_of;
use hashslot_lesson::format::{Gesture, Move, Object, Play};
use hashslot_message::{Arg, Message, message, plural};
use yew::prelude::*;

use crate::browser::locale::{plain, render};
use crate::widgets::prose::mention;

/// Renders one move.
pub fn words(made: &Move) -> Html {
    let label = match made {
        Move::Gesture(play) if play.gesture.is_button() => {
            Some(render(&name_of(play.gesture)).into())
        }
        Move::Gesture(play) => sentence(play).as_ref().map(mention::message),
        Move::Press { label, .. } => Some(plain(label).into()),
        _ => None,
    };
    label.unwrap_or_else(|| html! { <code>{ made.to_string() }</code> })
}

fn sentence(play: &Play) -> Option<Message> {
    let node = play.node.map(|port| Arg::Node(port.number()));
    Some(match (play.gesture, node, &play.object) {
        (Gesture::PowerOff, _, Object::Machine(name)) => message!("Power off machine {name}", name),
        (Gesture::PowerOn, _, Object::Machine(name)) => message!("Power on machine {name}", name),
        (_, Some(node), Object::Machine(name)) => message!("Move {node} to {name}", node, name),
        (_, Some(node), Object::Slots { target, count } | Object::Range { target, count, .. }) => {
            plural!(
                *count,
                "Move {count} slot from {node} to {target}",
                "Move {count} slots from {node} to {target}",
                node,
                target = Arg::Node(target.number()),
            )
        }
        (_, Some(node), Object::Master(master)) => {
            message!("Let {node} copy {master}", node, master = Arg::Node(master.number()))
        }
        (Gesture::Ask, Some(node), _) => message!("Ask {node}", node),
        (Gesture::MoveKey, Some(node), _) => message!("Move a key from {node}", node),
        (Gesture::AddReplica, Some(node), _) => message!("Add a replica of {node}", node),
        (Gesture::Stop, Some(node), _) => message!("Stop {node}", node),
        (Gesture::Start, Some(node), _) => message!("Start {node}", node),
        (Gesture::FailOver, Some(node), _) => message!("Fail over to {node}", node),
        (Gesture::CutBetween, Some(node), Object::Peer(peer)) => {
            message!("Cut the link between {node} and {peer}", node, peer = *peer)
        }
        (Gesture::Mend, Some(node), Object::Peer(peer)) => {
            message!("Mend the link between {node} and {peer}", node, peer = *peer)
        }
        (Gesture::Introduce, Some(node), Object::Peer(peer)) => {
            message!("Introduce {node} to {peer}", node, peer = *peer)
        }
        (Gesture::ClosePort, Some(node), _) => message!("Close a port of {node}", node),
        (Gesture::OpenPort, Some(node), _) => message!("Open a port of {node}", node),
        (Gesture::CutLink | Gesture::CutOff, Some(node), _) => message!("Cut {node} off", node),
        (Gesture::HandOver, ..) => message!("Hand the slot over"),
        (Gesture::Drain, Some(node), _) => message!("Give all slots of {node} away", node),
        (Gesture::Remove, Some(node), _) => message!("Remove {node}", node),
        _ => return None,
    })
}
