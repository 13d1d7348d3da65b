//! The moves that a task offers in a world. The page, solutions and simulated players share them.

use hashslot_base::{SLOT_COUNT, Slot, quote_arg};
use hashslot_node::{Node, Service};
use hashslot_sim::World;
use hashslot_sim::step::{ClientName, Port, Step};
use hashslot_view::is_stranger;
use serde::{Deserialize, Serialize};

use super::operator::Operator;
use super::roles::Roles;
use crate::format::{EVERY_NODE, Gesture, GestureTool, Move, Object, Play, Recipient, Task};

/// The maximum number of keys of an open slot that are offered at once.
const KEYS_MAX: usize = 12;

/// A gesture or button that can be used now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    /// The move.
    pub what: Move,
    /// The node whose card offers it; `None` for a button.
    pub node: Option<Port>,
    /// The steps that it runs.
    pub steps: Vec<Step>,
}

/// A task in the state that decides its moves.
pub(crate) struct Board<'a> {
    pub task: &'a Task,
    pub world: &'a World,
    /// Whether each of the task's conditions holds.
    pub met: Vec<bool>,
}

impl Board<'_> {
    fn roles(&self) -> Roles<'_> {
        Roles(self.world)
    }

    /// The gestures in the order of `tools:`, and then the buttons.
    pub fn offers(&self) -> Vec<Offer> {
        let buttons = self.task.controls.iter().filter(|control| !control.is_field);
        let buttons = buttons.map(|button| Offer {
            what: Move::Press { label: button.label.clone(), text: String::new() },
            node: None,
            steps: button.steps.clone(),
        });
        let gestures = self.plays().into_iter().filter_map(|(node, play)| {
            let steps = self.steps_of_play(&play)?;
            Some(Offer { what: Move::Gesture(play), node, steps })
        });
        gestures.chain(buttons).collect()
    }

    /// Every command that `command:` lines let the learner put together.
    pub fn commands(&self) -> Vec<Move> {
        let mut moves = Vec::new();
        for form in &self.task.commands {
            let prompts = match form.to {
                Recipient::Chosen => {
                    self.roles().live().map(|(port, _)| port.to_string()).collect()
                }
                Recipient::All => vec![EVERY_NODE.to_owned()],
                Recipient::Cli => vec![String::new()],
            };
            for command in form.instances() {
                let lines = prompts.iter().map(|prompt| format!("{prompt}> {command}"));
                moves.extend(lines.filter_map(|line| Move::parse(&line).ok()));
            }
        }
        moves
    }

    /// The steps of a move; `None` for a gesture or control that is not offered now.
    pub fn steps_of(&self, what: &Move) -> Option<Vec<Step>> {
        match what {
            Move::Step(step) => Some(vec![step.clone()]),
            Move::Broadcast(step) => Some(self.expanded(step)),
            Move::Press { label, text } => {
                let control = self.task.controls.iter().find(|control| control.label == *label)?;
                Some(control.steps_with(text))
            }
            Move::Choose { .. } | Move::Typed(_) | Move::Lines(_) => None,
            Move::Gesture(wanted) => {
                let is_offered = self.plays().iter().any(|(_, play)| is_like(wanted, play));
                self.steps_of_play(wanted).filter(|_| is_offered)
            }
        }
    }

    fn steps_of_play(&self, play: &Play) -> Option<Vec<Step>> {
        match play.gesture {
            Gesture::Wait => Some(vec![Step::Run(self.task.challenge()?.pace?)]),
            Gesture::Ask => {
                let question = self.task.question(&self.met)?;
                Some(vec![Step::command(ClientName::Node(play.node?), question)])
            }
            _ => Operator::in_task(self.world).steps_of(&Move::Gesture(play.clone())).ok(),
        }
    }

    /// A command to each running node for the prompt `all>`, unless a client has that name.
    pub fn expanded(&self, step: &Step) -> Vec<Step> {
        match step {
            Step::Command { client: client @ ClientName::Named(name), .. }
                if name.as_str() == EVERY_NODE && self.world.client(client).is_none() =>
            {
                self.roles().live().map(|(port, _)| sent_by(step, ClientName::Node(port))).collect()
            }
            _ => vec![step.clone()],
        }
    }

    /// The gesture, control or broadcast that runs `steps`.
    pub fn move_of(&self, steps: &[Step]) -> Option<Move> {
        if let Some(offer) = self.offers().into_iter().find(|offer| offer.steps == steps) {
            return Some(offer.what);
        }
        let field = self.task.controls.iter().find_map(|field| {
            Some(Move::Press { label: field.label.clone(), text: field.text_in(steps)? })
        });
        field.or_else(|| match steps {
            [step] => self.task.tool(Gesture::MoveSlots).and(reshard_in(step)),
            _ => {
                let to_all = sent_by(steps.first()?, ClientName::parse(EVERY_NODE)?);
                let each = self.expanded(&to_all);
                steps.iter().all(|step| each.contains(step)).then_some(Move::Broadcast(to_all))
            }
        })
    }

    /// The gestures that make sense now, each with the node whose card offers it.
    fn plays(&self) -> Vec<(Option<Port>, Play)> {
        self.task.tools.iter().flat_map(|tool| self.plays_of(tool)).collect()
    }

    fn plays_of(&self, tool: &GestureTool) -> Vec<(Option<Port>, Play)> {
        let gesture = tool.gesture;
        if gesture.is_button() {
            let is_useful = gesture != Gesture::Heal || self.roles().cuts().next().is_some();
            return Vec::from_iter(is_useful.then_some((None, Play::on_cluster(gesture))));
        }

        let is_of_machine = matches!(gesture, Gesture::PowerOff | Gesture::PowerOn);
        let mut plays = Vec::new();
        for port in self.roles().ports().filter(|port| tool.applies_to(port.number())) {
            let objects = match self.roles().live().find(|(live, _)| *live == port) {
                Some((_, node)) => self.of_running(gesture, port, node),
                None => self.of_stopped(gesture, port),
            };
            let node = (!is_of_machine).then_some(port);
            plays.extend(
                objects.into_iter().map(|object| (Some(port), Play { gesture, node, object })),
            );
        }
        plays
    }

    /// The operands with which a stopped node offers `gesture`.
    fn of_stopped(&self, gesture: Gesture, port: Port) -> Vec<Object> {
        match gesture {
            Gesture::Start | Gesture::Ask => vec![Object::None],
            Gesture::PowerOn => self.machine_of(port),
            _ => Vec::new(),
        }
    }

    fn machine_of(&self, port: Port) -> Vec<Object> {
        let machine = self.world.placement().machine_of(port);
        Vec::from_iter(machine.map(|name| Object::Machine(name.as_str().to_owned())))
    }

    /// The operands with which a running node offers `gesture`.
    fn of_running(&self, gesture: Gesture, port: Port, node: &Node) -> Vec<Object> {
        let roles = self.roles();
        let owned = node.own_slots().len();
        let is_spare_member = owned == 0 && !is_stranger(node);
        let other_masters = || roles.masters().filter(|&other| other != port);
        let plain_if = |is_offered: bool| Vec::from_iter(is_offered.then_some(Object::None));

        match gesture {
            Gesture::Stop | Gesture::Ask => plain_if(true),
            Gesture::AddReplica => plain_if(node.is_master() && !is_stranger(node)),
            Gesture::CutLink => plain_if(roles.cuts().all(|from| from != port.number())),
            Gesture::CutOff => {
                let cut = roles.cuts().filter(|&from| from == port.number()).count();
                plain_if(cut + 1 < roles.ports().count())
            }
            Gesture::CutBetween => roles.peers_of(port, node).map(Object::Peer).collect(),
            Gesture::Mend => roles.cut_from(port).map(Object::Peer).collect(),
            Gesture::Introduce => {
                let is_unknown = |(other, peer): &(Port, &Node)| {
                    *other != port && node.peer_view(peer.known_as()).is_none()
                };
                roles.live().filter(is_unknown).map(|(other, _)| Object::Peer(other)).collect()
            }
            Gesture::ClosePort | Gesture::OpenPort => {
                let fits =
                    |it: &Service| roles.is_closed(port, *it) == (gesture == Gesture::OpenPort);
                [Service::Client, Service::Bus]
                    .into_iter()
                    .filter(fits)
                    .map(Object::Service)
                    .collect()
            }
            Gesture::FailOver => plain_if(!node.is_master()),
            Gesture::Drain => plain_if((1..SLOT_COUNT).contains(&owned)),
            Gesture::Remove => plain_if(is_spare_member),
            Gesture::PowerOff => self.machine_of(port),
            Gesture::MoveSlots if owned > 0 => {
                let to = |target| {
                    sizes(owned).into_iter().map(move |count| Object::Slots { target, count })
                };
                other_masters().flat_map(to).collect()
            }
            Gesture::Replicate if is_spare_member => {
                let new = other_masters().filter(|&other| Some(other) != roles.master_of(node));
                new.map(Object::Master).collect()
            }
            Gesture::MoveKey | Gesture::HandOver => self.of_open_slot(gesture, port, node),
            Gesture::Place => {
                let own = self.world.placement().machine_of(port);
                let others = roles.machines().into_iter().filter(|&name| Some(name) != own);
                others.map(|name| Object::Machine(name.as_str().to_owned())).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Only a challenge lets the learner hand a slot over before its keys.
    fn of_open_slot(&self, gesture: Gesture, port: Port, node: &Node) -> Vec<Object> {
        let Some((slot, _)) = Operator::in_task(self.world).migration_of(port) else {
            return Vec::new();
        };
        let keys = node.keyspace().keys_in_slot(slot, u64::MAX);
        if gesture == Gesture::HandOver {
            let is_offered = keys.is_empty() || self.task.challenge().is_some();
            return Vec::from_iter(is_offered.then_some(Object::None));
        }
        keys.iter().rev().take(KEYS_MAX).map(|key| Object::Key(quote_arg(key))).collect()
    }
}

/// Whether the `offered` gesture allows the `wanted` one. A drag can select any slots, and a
/// solution may leave the key to move open.
fn is_like(wanted: &Play, offered: &Play) -> bool {
    let has_like_object = match (&wanted.object, &offered.object) {
        (Object::Slots { target, count }, Object::Slots { target: to, count: most }) => {
            target == to && count <= most
        }
        (Object::Range { target, .. }, Object::Slots { target: to, .. }) => target == to,
        (Object::None, Object::Key(_)) => true,
        (wanted, offered) => wanted == offered,
    };
    (wanted.gesture, wanted.node) == (offered.gesture, offered.node) && has_like_object
}

/// The numbers of slots that a master offers: a quarter of those it owns, a third, a half and all.
fn sizes(owned: u16) -> Vec<u32> {
    let mut sizes = [4, 3, 2, 1].map(|part| (u32::from(owned) / part).max(1)).to_vec();
    sizes.dedup();
    sizes
}

fn sent_by(step: &Step, sender: ClientName) -> Step {
    let mut step = step.clone();
    if let Step::Command { client, .. } = &mut step {
        *client = sender;
    }
    step
}

fn reshard_in(step: &Step) -> Option<Move> {
    let Step::RedisCli(call) = step else { return None };
    let options = call.options().ok()?.cluster;
    let node = |id: String| step.ports().into_iter().find(|port| id == format!("<id {port}>"));
    let count = u32::try_from(options.slots).ok().filter(|&count| count > 0 && options.yes)?;
    let target = node(options.to?)?;
    let object = match options.first_slot {
        Some(first) => Object::Range { target, count, first: Slot::new(first.try_into().ok()?)? },
        None => Object::Slots { target, count },
    };
    Some(Move::Gesture(Play {
        gesture: Gesture::MoveSlots,
        node: Some(node(options.from?)?),
        object,
    }))
}
