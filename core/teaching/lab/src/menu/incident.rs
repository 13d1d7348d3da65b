//! The menu of a node during an incident. It depends only on what the learner has found out, so
//! it cannot give the fault away.

use hashslot_base::SimDuration;
use hashslot_lesson::format::{Gesture, Move, Play};
use hashslot_lesson::incident::IncidentState;
use hashslot_message::{Message, message};
use hashslot_sim::step::Step;
use hashslot_view::RoleOnStage;

use super::gestures::{name, simple, type_command};
use super::{Item, roles, section};

/// The time that the button "Wait" lets pass.
const WAIT_SECONDS: u64 = 10;

pub(super) fn of_node(incident: &IncidentState, port: u16, is_cluster: bool) -> Vec<Item> {
    let ask =
        |text: Message, command: &str| Item::line(text, format!("{port}> {command}")).by(command);
    let mut questions = match is_cluster {
        true => vec![
            ask(message!("List all servers"), "CLUSTER NODES"),
            ask(message!("Is the cluster up?"), "CLUSTER INFO"),
            ask(message!("Show its replication"), "INFO replication"),
        ],
        false => {
            vec![ask(message!("Show its role"), "ROLE"), ask(message!("Show its state"), "INFO")]
        }
    };
    questions.extend([
        Item::line(message!("Read its log"), format!("$ log {port}")),
        type_command(port),
    ]);

    // A role that was seen may have changed since, so it hides no item.
    let mut roles = Vec::new();
    if is_cluster {
        roles.extend([simple(Gesture::FailOver, port), simple(Gesture::AddReplica, port)]);
        roles.extend((incident.nodes.len() > 1).then(|| roles::choose_master(port)));
    }
    let process = vec![simple(Gesture::Stop, port), simple(Gesture::Start, port)];
    [questions, roles, process].map(section).concat()
}

/// The other nodes, with the known masters first.
pub(super) fn of_masters(incident: &IncidentState, port: u16) -> Vec<Item> {
    let mut others: Vec<_> = incident.nodes.iter().filter(|node| node.port != port).collect();
    others
        .sort_by_key(|node| node.role.as_ref().map(|role| role.value) != Some(RoleOnStage::Master));
    others.iter().filter_map(|node| roles::follow(port, node.port)).collect()
}

/// The moves that concern no single node, each with a name and its words.
pub fn buttons(is_cluster: bool) -> Vec<(&'static str, Message, Move)> {
    let button = |(id, gesture)| (id, name(gesture), Move::Gesture(Play::on_cluster(gesture)));
    let gestures = [("add-node", Gesture::AddMaster), ("balance", Gesture::Balance)];
    let mut buttons = if is_cluster { gestures.map(button).to_vec() } else { Vec::new() };

    let wait = Move::Step(Step::Run(SimDuration::from_secs(WAIT_SECONDS)));
    buttons.push(("wait", message!("Wait {seconds} s", seconds = WAIT_SECONDS), wait));
    buttons
}
