//! The topology of a cluster: slot ownership and replication, independent of node names.
//!
//! A real node, a simulated node and a lesson each name the same nodes differently. So nodes are
//! identified by their index in a canonical order, which a lesson maps to ports from 7000 up.
//! Masters come first, by their first slot, followed by slotless masters that have replicas. Then
//! comes each master's first replica in the same order, then each second replica, and so on. All
//! other nodes come last.

use hashslot_base::{NodeId, SimDuration, SlotRange};
use hashslot_node::{Opinion, PeerView, Role, Version};
use hashslot_sim::World;
use hashslot_sim::bootstrap::slots_of;

/// One node, as described by a real or simulated node table.
#[derive(Clone, Debug)]
pub struct KnownNode {
    /// The node's ID.
    pub id: NodeId,
    /// The ID of its master, if it is a replica.
    pub master: Option<NodeId>,
    /// The slots that it serves.
    pub slots: Vec<SlotRange>,
    /// Whether it is flagged FAIL.
    pub has_failed: bool,
}

/// A node's entry in the canonical order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodePosition {
    /// The node's index in the input list.
    pub known: usize,
    /// The index of its master in the canonical order.
    pub master: Option<usize>,
}

/// Sorts nodes into the canonical order.
pub fn canonical_order(known: &[KnownNode]) -> Vec<NodePosition> {
    let first_slot = |&index: &usize| known[index].slots.iter().map(|range| range.first).min();
    let is_followed = |one: &KnownNode| {
        one.master.is_none() && known.iter().any(|other| other.master == Some(one.id))
    };
    let all = 0..known.len();
    let (mut masters, others): (Vec<usize>, Vec<usize>) =
        all.partition(|&index| !known[index].slots.is_empty() || is_followed(&known[index]));
    masters.sort_by_key(|index| (first_slot(index).is_none(), first_slot(index)));
    let master_of =
        |node: usize| masters.iter().position(|&one| Some(known[one].id) == known[node].master);
    let mut replicas: Vec<Vec<usize>> = vec![Vec::new(); masters.len()];
    let mut rest: Vec<usize> = Vec::new();
    for index in others {
        match master_of(index) {
            Some(master) => replicas[master].push(index),
            None => rest.push(index),
        }
    }
    replicas.iter_mut().for_each(|row| row.sort_by_key(|&index| known[index].id));
    let deepest = replicas.iter().map(Vec::len).max().unwrap_or(0);
    let ranked = (0..deepest).flat_map(|rank| replicas.iter().filter_map(move |row| row.get(rank)));
    let order = masters.iter().chain(ranked).chain(&rest);
    order.map(|&index| NodePosition { known: index, master: master_of(index) }).collect()
}

/// The topology and settings needed to build a similar cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterShape {
    /// The server version.
    pub version: Version,
    /// The `cluster-node-timeout`.
    pub node_timeout: SimDuration,
    /// The nodes in canonical order: masters by first slot, then replicas by rank.
    pub nodes: Vec<TopologyNode>,
}

/// One node of a topology.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopologyNode {
    /// The slots that the node serves.
    pub slots: Vec<SlotRange>,
    /// The index of its master among the nodes, if it is a replica.
    pub master: Option<usize>,
    /// Whether the node is flagged FAIL.
    pub has_failed: bool,
}

impl ClusterShape {
    /// Creates a topology from a node table, sorting the nodes into the canonical order.
    pub fn new(version: Version, node_timeout: SimDuration, known: &[KnownNode]) -> ClusterShape {
        let node = |seat: NodePosition| {
            let KnownNode { slots, has_failed, .. } = known[seat.known].clone();
            TopologyNode { slots, master: seat.master, has_failed }
        };
        ClusterShape {
            version,
            node_timeout,
            nodes: canonical_order(known).into_iter().map(node).collect(),
        }
    }

    /// Returns a simulated cluster's topology as seen by the master with the greatest config epoch,
    /// preferring running ones; `None` if no master has slots.
    pub fn of(world: &World) -> Option<ClusterShape> {
        let serves = |node: &hashslot_node::Node| {
            node.is_master()
                && node.peer_views().any(|one| one.id == node.id() && !one.slots.is_empty())
        };
        // A replaced master may not know that it was replaced, but its config epoch is lower.
        let masters = world.servers().map(|(_, _, server)| server).filter(|it| serves(&it.node));
        let server = masters.max_by_key(|it| (it.is_running(), it.node.config_epoch()))?;
        let known = |belief: PeerView| KnownNode {
            id: belief.id,
            master: match belief.role {
                Role::Master | Role::Sentinel => None,
                Role::Replica { of } => of,
            },
            slots: belief.slots.ranges(),
            has_failed: belief.opinion == Opinion::Fail,
        };
        let known: Vec<KnownNode> = server.node.peer_views().map(known).collect();
        let node_timeout = SimDuration::from_millis(server.node.config().node_timeout_ms);
        Some(ClusterShape::new(world.setup().profile.version, node_timeout, &known))
    }

    /// Returns the number of masters and of replicas per master, if `redis-cli --cluster create`
    /// would produce this topology.
    pub fn as_uniform(&self) -> Option<(u16, u16)> {
        let masters = self.nodes.iter().filter(|node| !node.slots.is_empty()).count();
        let (masters, all) = (u16::try_from(masters).ok()?, u16::try_from(self.nodes.len()).ok()?);
        if masters == 0 || all % masters != 0 {
            return None;
        }
        let is_usual = |(index, node): (usize, &TopologyNode)| {
            let index = index as u16;
            let wanted = slots_of(index, masters);
            let slots: Vec<(u64, u64)> = node
                .slots
                .iter()
                .map(|range| (range.first.number().into(), range.last.number().into()))
                .collect();
            let master = (index >= masters).then(|| usize::from((index - masters) % masters));
            slots == Vec::from_iter(wanted) && node.master == master
        };
        let is_even = self.nodes.iter().enumerate().all(is_usual);
        is_even.then_some((masters, all / masters - 1))
    }
}

#[cfg(test)]
mod tests {
    use hashslot_sim::Setup;

    use super::*;

    #[test]
    fn a_simulated_cluster_is_told_as_it_was_set_up() {
        let setup = Setup { masters: 4, replicas: 2, ..Setup::default() };
        let shape = ClusterShape::of(&World::formed(setup.clone())).expect("it has a master");
        assert_eq!((shape.nodes.len(), shape.as_uniform()), (12, Some((4, 2))));
        assert_eq!(
            ClusterShape::of(&World::new(Setup { masters: 0, replicas: 0, empty: 3, ..setup })),
            None
        );
        let mut other = shape.clone();
        other.nodes[5].master = Some(0);
        assert_eq!(other.as_uniform(), None);
    }

    #[test]
    fn a_master_without_slots_keeps_its_replica() {
        let id = |letter: &str| NodeId::parse(letter.repeat(40).as_bytes()).unwrap();
        let node = |name, master: Option<&str>, slots| KnownNode {
            id: id(name),
            master: master.map(id),
            slots,
            has_failed: false,
        };
        let all = hashslot_base::Slot::all().collect::<hashslot_base::SlotSet>().ranges();
        let known = [node("a", Some("b"), vec![]), node("b", None, vec![]), node("c", None, all)];
        let order: Vec<_> =
            canonical_order(&known).iter().map(|seat| (seat.known, seat.master)).collect();
        assert_eq!(order, [(2, None), (1, None), (0, Some(1))]);
    }
}
