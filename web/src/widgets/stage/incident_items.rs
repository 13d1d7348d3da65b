//! The menu of a node during an incident. It depends only on what the learner has found out, so
//! it cannot give the fault away.

use hashslot_lesson::format::Gesture;
use hashslot_lesson::incident::IncidentState;
use hashslot_message::{Message, message};
use hashslot_view::RoleOnStage;

use super::gesture_items::{simple, type_command};
use super::menu_items::{Item, MenuAction, MenuKind, item, line, section};
use super::role_items;

pub fn of_node(incident: &IncidentState, port: u16, is_cluster: bool) -> Vec<Item> {
    let ask = |text: Message, command: &str| line(text, format!("{port}> {command}")).by(command);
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
    questions.extend([line(message!("Read its log"), format!("$ log {port}")), type_command(port)]);
    // A role that was seen may have changed since, so it hides no item.
    let follow =
        item(message!("Become a replica of ..."), MenuAction::Open(MenuKind::Masters(port)));
    let roles = [
        simple(Gesture::FailOver, port),
        simple(Gesture::AddReplica, port),
        (incident.nodes.len() > 1).then_some(follow),
    ];
    let roles = roles.into_iter().flatten().filter(|_| is_cluster).collect();
    let process = [Gesture::Stop, Gesture::Start].into_iter().filter_map(|it| simple(it, port));
    [questions, roles, process.collect()].map(section).concat()
}

/// The other nodes, with the known masters first.
pub fn of_masters(incident: &IncidentState, port: u16) -> Vec<Item> {
    let mut others: Vec<_> = incident.nodes.iter().filter(|node| node.port != port).collect();
    others
        .sort_by_key(|node| node.role.as_ref().map(|role| role.value) != Some(RoleOnStage::Master));
    others.iter().filter_map(|node| role_items::follow(port, node.port)).collect()
}
