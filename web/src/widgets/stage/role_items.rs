//! The items of a node's menu that change its place in the cluster.

use hashslot_lesson::format::{Gesture, Object};
use hashslot_message::{Arg, Message, message};
use hashslot_sim::step::Port;
use hashslot_view::scene::{KeyChip, KeyState, OpenSlot};
use hashslot_view::{ProcessStatus, RoleOnStage};

use super::gesture_items::{self, simple};
use super::menu_items::{Item, MenuAction, MenuKind, item, line, lines};
use crate::lab::ViewState;
use crate::lab::model::{Activity, Form};
use crate::lab::moves::{on_cluster, on_node};
use crate::lab::nodes::Nodes;

/// The items for the node at `port`.
pub fn of_node(shown: &ViewState, port: u16) -> Vec<Item> {
    let nodes = Nodes(shown);
    let is_sandbox = Activity::of(shown).is_sandbox();
    let node = nodes.find(port);
    let Some(node) = node.filter(|_| shown.stage.seen_by.is_none()) else { return Vec::new() };
    let offer = |text: Message, step: Option<String>| step.map(|step| line(text, step));
    let command = |text, command| offer(text, Some(nodes.send(port, command)));
    let form = |text, form| Some(item(text, MenuAction::Form(form)));
    let follow = |text| {
        let has_choice = !of_masters(shown, port).is_empty();
        has_choice.then(|| item(text, MenuAction::Open(MenuKind::Masters(port))))
    };
    let has_other_owner = nodes.owners().iter().any(|&owner| owner != port);
    let items = match node.role {
        RoleOnStage::Sentinel => {
            let item = command(message!("Fail over the master"), "SENTINEL FAILOVER mymaster");
            return Vec::from_iter(item.map(Item::common));
        }
        _ if nodes.is_stranger(port) => vec![
            offer(message!("Join as a master"), nodes.join(port)),
            follow(message!("Join as a replica of ...")),
            command(message!("Shut down and take away"), "SHUTDOWN NOSAVE").filter(|_| is_sandbox),
        ],
        RoleOnStage::Master if !nodes.is_cluster() => {
            vec![follow(message!("Become a replica of ..."))]
        }
        RoleOnStage::Replica { .. } if !nodes.is_cluster() => {
            vec![
                command(message!("Become a master"), "REPLICAOF NO ONE"),
                follow(message!("Become a replica of ...")),
            ]
        }
        RoleOnStage::Master if !node.slots.is_empty() => vec![
            simple(Gesture::AddReplica, port),
            form(
                message!("Move slots ..."),
                Form::Move { source: port, target: None, count: None },
            )
            .map(Item::common),
            simple(Gesture::Drain, port).filter(|_| has_other_owner),
        ],
        role => vec![
            match role {
                RoleOnStage::Master => simple(Gesture::AddReplica, port),
                _ => simple(Gesture::FailOver, port),
            },
            follow(message!("Become a replica of ...")),
            simple(Gesture::Remove, port).filter(|_| nodes.members().len() > 1),
        ],
    };
    let setting =
        form(message!("Change a setting ..."), Form::Setting(Some(port))).filter(|_| is_sandbox);

    // A node without a place in a cluster has only these few items.
    let is_apart = nodes.is_stranger(port) || !nodes.is_cluster();
    let items = items.into_iter().flatten();
    items.map(|item| if is_apart { item.common() } else { item }).chain(setting).collect()
}

/// The items about the whole cluster, except for those that the sandbox has as buttons.
pub fn of_cluster(shown: &ViewState) -> Vec<Item> {
    let nodes = Nodes(shown);
    let has_slots = !nodes.owners().is_empty();
    let mut items = Vec::new();
    if !Activity::of(shown).is_sandbox() {
        items.extend(gesture_items::of(on_cluster(Gesture::AddMaster)));
        items.extend(gesture_items::of(on_cluster(Gesture::Balance)).filter(|_| has_slots));
    }
    if has_slots {
        items.push(line(message!("Start a server outside the cluster"), nodes.start().0));
    }
    items
}

/// The masters that the node at `port` could replicate.
pub fn of_masters(shown: &ViewState, port: u16) -> Vec<Item> {
    let nodes = Nodes(shown);
    let role = nodes.find(port).map(|node| node.role);
    let is_new =
        |&master: &u16| master != port && role != Some(RoleOnStage::Replica { of: Some(master) });
    nodes.masters().into_iter().filter(is_new).filter_map(|master| follow(port, master)).collect()
}

/// The item of a list of masters that makes `node` a replica of `master`.
pub fn follow(node: u16, master: u16) -> Option<Item> {
    let play = on_node(Gesture::Replicate, node, Object::Master(Port::new(master)?));
    Some(item(message!("{node}", node = Arg::Node(master)), MenuAction::Play(play)))
}

/// The items about single keys. A lesson offers those that go on with an open slot; the sandbox
/// can also ask for a key, and open its slot.
pub fn of_keys(shown: &ViewState, port: u16) -> Vec<Item> {
    let nodes = Nodes(shown);
    let node = nodes.find(port).filter(|node| node.role != RoleOnStage::Sentinel);
    let Some(node) = node.filter(|_| shown.stage.seen_by.is_none()) else { return Vec::new() };
    let migration = move_keys(shown, port).into_iter().chain(hand_over(shown, port));
    if !Activity::of(shown).is_sandbox() {
        return migration.collect();
    }

    let target = nodes.masters().into_iter().find(|&other| other != port);
    let key = stored_keys(shown, port).next().filter(|_| !node.slots.is_empty());
    let open = key.zip(target).filter(|_| migrating(shown, port).is_none()).map(|(key, target)| {
        let text = message!(
            "Begin to move the slot of {key} to {target}",
            key = key.name,
            target = Arg::Node(target)
        );
        lines(text, nodes.open_slot(key.slot, port, target))
    });
    let ask = item(message!("Ask for a key ..."), MenuAction::Form(Form::Ask(port)));
    [ask].into_iter().chain(open).chain(migration).collect()
}

fn stored_keys(shown: &ViewState, port: u16) -> impl Iterator<Item = &KeyChip> {
    let chips = shown.scene.node(port).into_iter().flat_map(|node| &node.keys.chips);
    chips.filter(|chip| chip.state == KeyState::Present)
}

fn migrating(shown: &ViewState, port: u16) -> Option<&OpenSlot> {
    shown.scene.node(port)?.keys.open.iter().find(|open| !open.is_importing && open.peer.is_some())
}

/// One item for each displayed key of the slot that the node is giving away, in the card's order.
fn move_keys(shown: &ViewState, port: u16) -> Vec<Item> {
    let Some(open) = migrating(shown, port) else { return Vec::new() };
    let mut keys: Vec<_> = stored_keys(shown, port).filter(|key| key.slot == open.slot).collect();
    keys.sort_by_key(|key| key.order);
    let migrate = |key: &KeyChip| {
        gesture_items::of(on_node(Gesture::MoveKey, port, Object::Key(key.name.clone())))
    };
    keys.into_iter().filter_map(migrate).collect()
}

/// The item that ends a migration, once the node has no key of the slot. It is not offered
/// while the card cannot show all keys, since a key that is left would be lost.
fn hand_over(shown: &ViewState, port: u16) -> Option<Item> {
    migrating(shown, port).filter(|_| move_keys(shown, port).is_empty())?;
    let has_hidden_keys =
        shown.scene.node(port)?.keys.count > stored_keys(shown, port).count() as u64;
    simple(Gesture::HandOver, port).filter(|_| !has_hidden_keys)
}

/// The machines to which the node at `port` can move. The sandbox also offers a new one.
pub fn places(shown: &ViewState, port: u16) -> Vec<Item> {
    let nodes = Nodes(shown);
    let own = shown.scene.location(port).and_then(|location| location.machine.as_ref());
    let others = nodes.machines().into_iter().filter(|&machine| Some(machine) != own).cloned();
    let new = Activity::of(shown).is_sandbox().then(|| nodes.new_machine());
    let place =
        |machine| gesture_items::of(on_node(Gesture::Place, port, Object::Machine(machine)));
    others.chain(new).filter_map(place).collect()
}

/// The faults that only the sandbox offers.
pub fn rare_faults(shown: &ViewState, port: u16) -> Vec<Item> {
    let node = shown.stage.nodes.iter().find(|node| node.port == port);
    match node.filter(|_| Activity::of(shown).is_sandbox()).map(|node| node.truth) {
        Some(ProcessStatus::Running) => vec![
            line(
                message!("Block for 10 s"),
                format!("{} &", Nodes(shown).send(port, "DEBUG SLEEP 10")),
            ),
            line(message!("Set its clock 10 s ahead"), format!("$ clock {port} +10s")),
        ],
        Some(ProcessStatus::Gone) => {
            let empty =
                line(message!("Restart without its data"), format!("$ restart {port} empty"));
            let step = format!("$ restart {port} without nodes.conf");
            let new = Nodes(shown)
                .is_cluster()
                .then(|| line(message!("Restart with an empty disk"), step));
            [empty].into_iter().chain(new).collect()
        }
        Some(ProcessStatus::Paused) | None => Vec::new(),
    }
}
