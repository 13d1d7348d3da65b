//! Gestures: the UI actions that an exercise can offer, and their equivalent typed steps.

use std::fmt;

use hashslot_base::nearest;
use hashslot_sim::redis_cli::{Mode, Subcommand};
use hashslot_sim::step::{AddressStep, DomainAction, MachineStep, Port, Step};
use serde::{Deserialize, Serialize};

use crate::format::Tool;

/// A UI action that the learner performs on the cluster diagram.
///
/// A new gesture needs its name and the steps that it covers in this file, its operands in
/// `moves.rs`, its steps in `task/operator.rs`, and the rule for offering it in `task/offers.rs`.
/// Its words are in the lab's `menu/gestures.rs`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Gesture {
    /// Starts a node, and adds it to the cluster without slots.
    AddMaster,
    /// Starts a node, and adds it as a replica of a master.
    AddReplica,
    /// Reshards the lowest slots of a master.
    MoveSlots,
    /// Rebalances the slots.
    Balance,
    /// Sends a command to one node.
    Ask,
    /// Kills a node.
    Stop,
    /// Restarts a node.
    Start,
    /// Cuts the path between a replica and its master.
    CutLink,
    /// Partitions a node from all others.
    CutOff,
    /// Ends all cuts and partitions.
    Heal,
    /// Moves one key of a migrating slot to the importing node.
    MoveKey,
    /// Completes a slot migration by assigning the slot to the importing node.
    HandOver,
    /// Starts a manual failover at a replica.
    FailOver,
    /// Moves a node to another machine.
    Place,
    /// Crashes a machine.
    PowerOff,
    /// Restores a machine.
    PowerOn,
    /// Gives all slots of a master to the others.
    Drain,
    /// Removes a node without slots from the cluster.
    Remove,
    /// Makes a node without slots a replica of a master.
    Replicate,
    /// Lets the time of one move pass.
    Wait,
    /// Cuts the path between two nodes.
    CutBetween,
    /// Ends the cut between two nodes.
    Mend,
    /// Lets a node meet a peer that it does not know.
    Introduce,
    /// Closes one port of a node, as a firewall does.
    ClosePort,
    /// Opens a closed port.
    OpenPort,
}

impl Gesture {
    /// Whether the gesture acts on no particular node or machine.
    pub fn is_button(self) -> bool {
        matches!(self, Gesture::AddMaster | Gesture::Balance | Gesture::Heal | Gesture::Wait)
    }

    /// The cost of the gesture in a goal. A hand-over is a command to each of two nodes.
    pub(crate) fn price(self) -> u32 {
        if self == Gesture::HandOver { 2 } else { 1 }
    }

    /// Whether `step` is one of the free steps around the step that has the gesture's price.
    pub(crate) fn is_prepared_by(self, step: &Step) -> bool {
        let is_placement = matches!(step, Step::Machine(MachineStep::Place { .. }));
        match self {
            Gesture::AddMaster | Gesture::AddReplica => {
                is_placement || matches!(*step.without_address(), Step::AddNode(_))
            }
            Gesture::Place => !is_placement,
            Gesture::Introduce => step.only_waits(),
            _ => false,
        }
    }
}

/// Writes the name that the gesture has in `tools:`.
impl fmt::Display for Gesture {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(NAMES.iter().find(|(_, known)| known == self).map_or("", |(name, _)| name))
    }
}

/// The name of each gesture in `tools:`.
const NAMES: [(&str, Gesture); 25] = [
    ("add master", Gesture::AddMaster),
    ("add replica", Gesture::AddReplica),
    ("move slots", Gesture::MoveSlots),
    ("balance", Gesture::Balance),
    ("ask", Gesture::Ask),
    ("stop", Gesture::Stop),
    ("start", Gesture::Start),
    ("cut link", Gesture::CutLink),
    ("cut off", Gesture::CutOff),
    ("cut between", Gesture::CutBetween),
    ("heal", Gesture::Heal),
    ("mend", Gesture::Mend),
    ("introduce", Gesture::Introduce),
    ("close port", Gesture::ClosePort),
    ("open port", Gesture::OpenPort),
    ("move key", Gesture::MoveKey),
    ("hand over", Gesture::HandOver),
    ("fail over", Gesture::FailOver),
    ("place", Gesture::Place),
    ("power off", Gesture::PowerOff),
    ("power on", Gesture::PowerOn),
    ("drain", Gesture::Drain),
    ("remove", Gesture::Remove),
    ("replicate", Gesture::Replicate),
    ("wait", Gesture::Wait),
];

/// The words on a gesture's button, where they differ from its name. A file can use either.
/// The last four are the words of earlier releases.
const BUTTON_WORDS: [(&str, Gesture); 19] = [
    ("add a server", Gesture::AddMaster),
    ("add a replica", Gesture::AddReplica),
    ("balance the slots", Gesture::Balance),
    ("cut the link", Gesture::CutLink),
    ("cut off from all", Gesture::CutOff),
    ("repair the network", Gesture::Heal),
    ("hand the slot over", Gesture::HandOver),
    ("move to machine", Gesture::Place),
    ("power off machine", Gesture::PowerOff),
    ("power on machine", Gesture::PowerOn),
    ("give all slots away", Gesture::Drain),
    ("remove from the cluster", Gesture::Remove),
    ("become a replica of", Gesture::Replicate),
    ("become a replica", Gesture::Replicate),
    ("failover", Gesture::FailOver),
    ("take over", Gesture::FailOver),
    ("stop process", Gesture::Stop),
    ("start process", Gesture::Start),
    ("restore machine", Gesture::PowerOn),
];

/// Every spelling of a gesture. One that extends another comes before it.
pub(super) fn spellings() -> impl Iterator<Item = (&'static str, Gesture)> {
    BUTTON_WORDS.into_iter().chain(NAMES)
}

/// The gesture that `text` may begin with, mistyped.
pub fn nearest_gesture(text: &str) -> Option<Gesture> {
    let text = text.to_lowercase();
    let is_name = |word: &&str| !word.contains(|sign: char| sign.is_ascii_digit());
    let words: Vec<&str> = text.split_whitespace().take_while(is_name).collect();
    let near = nearest(&words.join(" "), spellings().map(|(name, _)| name))?;
    spellings().find(|(name, _)| *name == near).map(|(_, gesture)| gesture)
}

/// The help for `text`, which should have begun with a gesture.
pub fn suggestion(text: &str) -> String {
    match nearest_gesture(text) {
        Some(gesture) => format!("did you mean `{gesture}`?"),
        None => format!("the gestures are: {}", NAMES.map(|(name, _)| name).join(", ")),
    }
}

/// A UI action that a task offers, optionally restricted to certain nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct GestureTool {
    /// The kind of action that the task offers.
    pub gesture: Gesture,
    /// The nodes on which the UI offers the gesture; all nodes if empty.
    pub nodes: Vec<Port>,
}

impl GestureTool {
    /// Parses a name and optional ports, as in `stop 7000 7001`.
    pub(crate) fn parse(text: &str) -> Option<GestureTool> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let first_port = words.iter().position(|word| Port::parse(word).is_some());
        let (name, ports) = words.split_at(first_port.unwrap_or(words.len()));
        let name = name.join(" ");
        let (_, gesture) = spellings().find(|(known, _)| known.eq_ignore_ascii_case(&name))?;
        let nodes = ports.iter().map(|word| Port::parse(word)).collect::<Option<_>>()?;
        Some(GestureTool { gesture, nodes })
    }

    /// Whether the gesture is offered on the node at `port`.
    pub(crate) fn applies_to(&self, port: u16) -> bool {
        self.nodes.is_empty() || self.nodes.iter().any(|node| node.number() == port)
    }

    pub(crate) fn covers(&self, step: &Step) -> bool {
        use Gesture::*;
        let sends = |command: &str| {
            Tool::Command(command.split(' ').map(str::to_owned).collect()).covers(step)
        };
        match (self.gesture, &*step.without_address()) {
            (AddMaster | AddReplica, Step::AddNode(_))
            | (Start | Place, Step::Restart { .. })
            | (CutLink | CutBetween, Step::Cut { .. })
            | (CutOff, Step::Partition(_))
            | (Heal, Step::Heal(_))
            | (Mend, Step::Heal(Some(_)))
            | (ClosePort, Step::Address(AddressStep::Close { only: Some(_), .. }))
            | (OpenPort, Step::Address(AddressStep::Open { .. }))
            | (Place | AddMaster | AddReplica, Step::Machine(MachineStep::Place { .. })) => true,
            (Stop | Place, Step::Kill(node) | Step::Terminate(node)) => {
                self.applies_to(node.number())
            }
            (PowerOff, Step::Machine(MachineStep::Act { action, .. })) => {
                *action == DomainAction::Crash
            }
            (PowerOn, Step::Machine(MachineStep::Act { action, .. })) => {
                *action == DomainAction::Restore
            }
            (AddMaster | AddReplica, _) => {
                matches!(subcommand(step), Some(Subcommand::AddNode { .. }))
                    || sends("CLUSTER MEET")
                    || self.gesture == AddReplica && sends("CLUSTER REPLICATE")
            }
            (MoveSlots | Balance | Drain, _) => {
                matches!(subcommand(step), Some(Subcommand::Reshard(_) | Subcommand::Rebalance(_)))
            }
            (Remove, _) => matches!(subcommand(step), Some(Subcommand::DelNode { .. })),
            (Introduce, _) => sends("CLUSTER MEET"),
            (Replicate, _) => sends("CLUSTER REPLICATE"),
            (MoveKey, _) => sends("MIGRATE"),
            (HandOver, _) => sends("CLUSTER SETSLOT"),
            (FailOver, _) => sends("CLUSTER FAILOVER"),
            _ => false,
        }
    }
}

fn subcommand(step: &Step) -> Option<Subcommand> {
    let Step::RedisCli(call) = step else { return None };
    match call.options().ok()?.mode {
        Mode::Cluster(subcommand) => Some(subcommand),
        _ => None,
    }
}
