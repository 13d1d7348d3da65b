//! Describes repair actions to the user, with one sentence for each group of similar actions.

use hashslot_message::{Arg, Sentence, sentence};
use hashslot_node::Service;
use hashslot_sim::step::Port;

use super::{Action, Failover, NodeAction};
use crate::evidence::Peer;
use crate::slot_ranges;

/// Similar repair actions that share one description, such as "Start 7000 and 7001 again."
#[derive(Clone, Debug)]
pub struct ActionGroup<'a> {
    /// The first of the actions.
    pub action: &'a Action,
    /// The nodes that the actions of the group apply to, by ascending port.
    pub nodes: Vec<Port>,
}

impl<'a> ActionGroup<'a> {
    /// Groups the actions whose descriptions differ only in the node.
    pub fn of(actions: &'a [Action]) -> Vec<ActionGroup<'a>> {
        let mut groups: Vec<ActionGroup> = Vec::new();
        for action in actions {
            match groups.iter_mut().find(|group| group.action.is_like(action)) {
                Some(group) => group.nodes.extend(action.node()),
                None => groups.push(ActionGroup { action, nodes: Vec::from_iter(action.node()) }),
            }
        }
        for group in &mut groups {
            group.nodes.sort();
            group.nodes.dedup();
        }
        groups
    }

    /// Describes the actions.
    pub fn sentence(&self) -> Sentence {
        self.action.sentence(Arg::nodes(self.nodes.clone()))
    }
}

impl Action {
    /// Whether one sentence can describe both actions.
    pub(crate) fn is_like(&self, other: &Action) -> bool {
        let [own, other] = [self, other].map(|action| action.sentence(Arg::nodes([])));
        own.message() == other.message()
    }

    /// Describes the action. `node` names the node or nodes that the action applies to.
    fn sentence(&self, node: Arg) -> Sentence {
        match self {
            Action::Wait => sentence!("action-wait", "Wait."),
            Action::Heal | Action::HealPath(..) => sentence!("action-heal", "Repair the network."),
            Action::Undrop => sentence!("action-undrop", "Let all messages pass again."),
            Action::On(_, action) => action.sentence(node),
            Action::Forget { ids, .. } => sentence!(
                "action-forget",
                "Let all nodes forget the old id of {peer}.",
                peer = Arg::nodes(ids.iter().map(|(_, port)| *port))
            ),
            Action::FinishMove { slot, .. } => {
                sentence!("action-finish-move", "Finish the move of slot {slot}.", slot)
            }
            Action::FinishMoves { moves, .. } => sentence!(
                "action-finish-move",
                "Finish the move of {slots}: first move the remaining keys, then change the owner. \
                 Do not use redis-cli --cluster fix, which can lose these keys on Redis 8.8 and \
                 Valkey.",
                slots = slot_ranges(&moves.iter().map(|open| open.slot).collect())
            ),
            Action::Cover { .. } => sentence!(
                "action-cover",
                "Let redis-cli give each slot without an owner to the master with its keys. The \
                 line stops if a slot is open, because fix can then lose keys."
            ),
            Action::Specific { description, .. } => description.clone(),
        }
    }
}

impl NodeAction {
    /// Describes the action as one on `node`, which can be a list.
    pub fn sentence(&self, node: Arg) -> Sentence {
        match self {
            NodeAction::Restart => sentence!("action-restart", "Start {node} again.", node),
            NodeAction::Resume => sentence!("action-resume", "Resume {node}.", node),
            NodeAction::Upgrade(version) => sentence!(
                "action-upgrade",
                "Start {node} with {version}.",
                version = version.title(),
                node
            ),
            NodeAction::FreeDisk => {
                sentence!("action-free-disk", "Free space on the disk of {node}.", node)
            }
            NodeAction::ShiftClock(_) => {
                sentence!("action-clock", "Correct the clock of {node}.", node)
            }
            NodeAction::OpenPort(service) => open_port(*service, node),
            NodeAction::ResetAnnouncement(setting) => {
                sentence!("action-announce", "Remove the wrong {setting} at {node}.", setting, node)
            }
            NodeAction::KillScript => {
                sentence!("action-script-kill", "End the script at {node}.", node)
            }
            NodeAction::RemoveDebugFilter => {
                sentence!("action-debug-filter", "Remove the DEBUG filter of {node}.", node)
            }
            NodeAction::Save => sentence!("action-save", "Let {node} save a snapshot.", node),
            NodeAction::RaiseBufferLimit(_) => sentence!(
                "action-buffer-limit",
                "Give the replicas of {node} a larger output buffer.",
                node
            ),
            NodeAction::LowerMinReplicas(_) => sentence!(
                "action-min-replicas",
                "Let {node} accept writes with fewer replicas.",
                node
            ),
            NodeAction::Failover(Failover::Planned) => {
                sentence!("action-failover", "Let {node} take over from its master.", node)
            }
            NodeAction::Failover(Failover::Force) => {
                sentence!("action-force", "Tell {node} to take over.", node)
            }
            NodeAction::Failover(Failover::Takeover) => {
                sentence!("action-takeover", "Let {node} take over without an election.", node)
            }
            NodeAction::Meet(peer) => {
                sentence!("action-meet", "Let {node} meet {peer}.", peer = peer.port, node)
            }
            NodeAction::Locate(peers) => sentence!(
                "action-new-address",
                "Tell {node} where it finds {peer} now.",
                peer = Arg::nodes(peers.iter().map(|peer| peer.port)),
                node
            ),
            NodeAction::Rejoin(master) => sentence!(
                "action-rejoin",
                "Add {node} again, as a replica of {peer}.",
                peer = master.port,
                node
            ),
            NodeAction::AddAsReplica(Peer { port: peer, .. }) | NodeAction::Replicate(peer) => {
                sentence!("action-replicate", "Make {node} a replica of {peer}.", peer, node)
            }
            NodeAction::Assign { slots, .. } => {
                sentence!("action-assign", "Give {slots} to {node}.", slots, node)
            }
            NodeAction::CloseSlot(_) => {
                sentence!("action-close-slot", "Close the open slots of {node}.", node)
            }
            NodeAction::DropCopies(_) => sentence!(
                "action-drop-copies",
                "Delete the old copies that {node} has loaded, close their slots, and save. Do not \
                 move them, and do not use redis-cli --cluster fix: deleted keys would come back.",
                node
            ),
            NodeAction::Promote => sentence!(
                "action-promote",
                "Make {node} a master yourself. The Sentinels accept it in their next attempt.",
                node
            ),
            NodeAction::SentinelFailover(_) => sentence!(
                "action-sentinel-failover",
                "Tell {node} to do the failover without an election.",
                node
            ),
            NodeAction::SentinelReset(_) => sentence!(
                "action-sentinel-reset",
                "Let {node} forget the Sentinels that are gone.",
                node
            ),
        }
    }
}

fn open_port(service: Service, node: Arg) -> Sentence {
    match service {
        Service::Client => sentence!("action-open-port", "Open the client port of {node}.", node),
        Service::Bus => sentence!("action-open-port", "Open the bus port of {node}.", node),
    }
}
