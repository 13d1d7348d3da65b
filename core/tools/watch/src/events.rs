//! The changes between two moments, as sentences.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::Opinion;
use hashslot_stage::observed::{Contact, ObservedCluster, ObservedNode};
use hashslot_view::RoleOnStage;

use crate::cluster::Cluster;
use crate::frame::{Event, EventKind};
use crate::{ring, status};

/// Finds events. It remembers the facts that a moment lacks while nodes are silent.
#[derive(Default)]
pub struct Detector {
    run_ids: BTreeMap<u16, String>,
    /// The worst opinion about each node, since all last agreed that it was well.
    marks: BTreeMap<u16, Opinion>,
    is_down: bool,
}

/// Two consecutive moments, and the events found between them.
struct Changes<'a> {
    before: &'a ObservedCluster,
    after: &'a ObservedCluster,
    time_ms: u64,
    found: Vec<Event>,
}

impl Detector {
    /// The events of the last poll of `cluster`, by importance, but with the cluster state last:
    /// it is an effect of the others.
    pub fn detect(
        &mut self,
        cluster: &Cluster,
        before: &ObservedCluster,
        after: &ObservedCluster,
    ) -> Vec<Event> {
        self.run_ids.retain(|port, _| after.node(*port).is_some());
        self.marks.retain(|port, _| after.node(*port).is_some());
        let mut changes = Changes { before, after, time_ms: cluster.now_ms, found: Vec::new() };
        self.restarts(cluster, &mut changes);
        self.marks(&mut changes);
        self.state(cluster, &mut changes);
        changes.members();
        changes.contacts();
        changes.roles();
        changes.slots();
        changes.found.sort_by_key(|event| {
            (matches!(event.kind, EventKind::Down | EventKind::Up), event.kind)
        });
        changes.found
    }

    fn restarts(&mut self, cluster: &Cluster, changes: &mut Changes) {
        for node in cluster.nodes.values() {
            let Some(run_id) = node.info().and_then(|info| info.get("run_id")) else { continue };
            if self.run_ids.insert(node.port, run_id.to_owned()).is_some_and(|old| old != run_id) {
                changes
                    .add(EventKind::Restarted, message!("{node} has restarted.", node = node.name));
            }
        }
    }

    fn marks(&mut self, changes: &mut Changes) {
        let after = changes.after;
        let mut marked: BTreeMap<(EventKind, Vec<&str>), Vec<&str>> = BTreeMap::new();
        let mut cleared = Vec::new();
        for node in after.nodes.iter().filter(|node| !node.opinions.is_empty()) {
            let saying = |wanted| -> Vec<&str> {
                let peers = node.opinions.iter().filter(|(_, opinion)| *opinion == wanted);
                peers.filter_map(|(port, _)| Some(after.node(*port)?.name.as_str())).collect()
            };
            let (fail, pfail) = (saying(Opinion::Fail), saying(Opinion::Pfail));
            let known = self.marks.get(&node.port).copied();
            if !fail.is_empty() && known != Some(Opinion::Fail) {
                self.marks.insert(node.port, Opinion::Fail);
                marked.entry((EventKind::Fail, fail)).or_default().push(&node.name);
            } else if !pfail.is_empty() && known.is_none() {
                self.marks.insert(node.port, Opinion::Pfail);
                marked.entry((EventKind::Pfail, pfail)).or_default().push(&node.name);
            } else if fail.is_empty() && pfail.is_empty() && known.is_some() {
                self.marks.remove(&node.port);
                cleared.push(node.name.as_str());
            }
        }
        for ((kind, peers), nodes) in marked {
            let text = plural!(
                peers.len(),
                "{peers} has marked {nodes} as {flag}.",
                "{peers} have marked {nodes} as {flag}.",
                peers = status::list(&peers),
                nodes = status::list(&nodes),
                flag = kind.label()
            );
            changes.add(kind, text);
        }
        changes.add_group(EventKind::Cleared, cleared, |_, nodes| {
            message!("No node that answers us suspects {nodes} any more.", nodes)
        });
    }

    fn state(&mut self, cluster: &Cluster, changes: &mut Changes) {
        let after = changes.after;
        let serving =
            cluster.nodes.values().filter(|node| after.node(node.port).is_some_and(status::serves));
        let states = serving.filter_map(|node| node.is_cluster_down());
        let down = status::names(after, status::reports_outage);
        if self.is_down && states.max() == Some(false) {
            self.is_down = false;
            changes.add(
                EventKind::Up,
                message!("The nodes that answer us say that the cluster is up."),
            );
        } else if !self.is_down && !down.is_empty() {
            self.is_down = true;
            changes.add_group(EventKind::Down, down, status::down);
        }
    }
}

impl<'a> Changes<'a> {
    fn add(&mut self, kind: EventKind, text: Message) {
        self.found.push(Event { time_ms: self.time_ms, kind, text });
    }

    /// Adds one event for all `names`, unless there are none.
    fn add_group(&mut self, kind: EventKind, names: Vec<&str>, text: fn(usize, Arg) -> Message) {
        if !names.is_empty() {
            self.add(kind, text(names.len(), status::list(&names)));
        }
    }

    /// The nodes of both moments, as they were and as they are.
    fn pairs(&self) -> Vec<(&'a ObservedNode, &'a ObservedNode)> {
        self.after.nodes.iter().filter_map(|new| Some((self.before.node(new.port)?, new))).collect()
    }

    fn node(&self, port: Option<u16>) -> Option<&'a ObservedNode> {
        self.after.node(port?).or(self.before.node(port?))
    }

    fn members(&mut self) {
        let Changes { before, after, .. } = *self;
        let joined = status::names(after, |node| before.node(node.port).is_none());
        self.add_group(EventKind::Joined, joined, |count, nodes| {
            plural!(count, "{nodes} is a new node.", "{nodes} are new nodes.", nodes)
        });
        let forgotten = status::names(before, |node| after.node(node.port).is_none());
        self.add_group(EventKind::Forgotten, forgotten, |_, nodes| {
            message!("No node that answers us lists {nodes} any more.", nodes)
        });
        // A node that no peer lists is shown with the address at which the poller reaches it.
        for (old, new) in self.pairs().into_iter().filter(|(old, _)| !old.opinions.is_empty()) {
            if old.address != new.address {
                let (node, address) = (&new.name, &new.address);
                let text = message!("{node} has the new address {address}.", node, address);
                self.add(EventKind::NewAddress, text);
            }
        }
    }

    fn contacts(&mut self) {
        let (mut silent, mut back) = (Vec::new(), Vec::new());
        for (old, new) in self.pairs() {
            match (&old.contact, &new.contact) {
                (Contact::Silent { .. }, Contact::Answers | Contact::Loading) => {
                    back.push(&*new.name)
                }
                (Contact::Silent { .. }, _) => {}
                (_, Contact::Silent { .. }) => silent.push(&*new.name),
                _ => {}
            }
        }
        self.add_group(EventKind::Silent, silent, status::silent);
        self.add_group(EventKind::Answers, back, |count, nodes| {
            plural!(count, "{nodes} answers us now.", "{nodes} answer us now.", nodes)
        });
    }

    fn roles(&mut self) {
        for (old, new) in self.pairs().into_iter().filter(|(old, new)| old.role != new.role) {
            let node = &new.name;
            if let RoleOnStage::Replica { of } = new.role {
                let Some(master) = self.node(of).map(|master| &master.name) else { continue };
                let text = message!("{node} is now a replica of {master}.", node, master);
                self.add(EventKind::NewReplica, text);
            } else if let RoleOnStage::Replica { of } = old.role
                && !new.slots.is_empty()
            {
                let text = match self.node(of).map(|master| &master.name) {
                    Some(master) => message!("{node} has replaced {master}.", node, master),
                    None => message!("{node} is a master now.", node),
                };
                self.add(EventKind::NewMaster, text);
            }
        }
    }

    fn slots(&mut self) {
        let known = open_moves(self.before);
        for &(from, to) in open_moves(self.after).difference(&known) {
            let Some((from, to)) = self.node(from).zip(self.node(to)) else { continue };
            let (from, to) = (&from.name, &to.name);
            let text = message!("A slot is open for a move from {from} to {to}.", from, to);
            self.add(EventKind::SlotOpened, text);
        }
        let moved = ring::differences(&self.before.ring, &self.after.ring);
        let moves: BTreeSet<_> = moved.into_iter().map(|(arc, from)| (from, arc.owner)).collect();
        for (from, to) in moves {
            let text = match (self.node(from), self.node(to)) {
                // Within a shard, this is a failover or a master that has given up its last slot.
                (Some(from), Some(to)) if from.shard == to.shard => continue,
                (Some(from), Some(to)) => {
                    message!("{to} has received slots from {from}.", from = from.name, to = to.name)
                }
                (None, Some(to)) => {
                    message!("{node} has taken slots that had no owner.", node = to.name)
                }
                (Some(from), None) => {
                    message!("Slots of {node} have no owner now.", node = from.name)
                }
                (None, None) => continue,
            };
            self.add(EventKind::SlotsMoved, text);
        }
    }
}

/// The source and the target of each open slot.
fn open_moves(cluster: &ObservedCluster) -> BTreeSet<(Option<u16>, Option<u16>)> {
    let moves = cluster.nodes.iter().flat_map(|node| {
        node.open.iter().map(|open| match open.is_importing {
            true => (open.peer, Some(node.port)),
            false => (Some(node.port), open.peer),
        })
    });
    moves.collect()
}
