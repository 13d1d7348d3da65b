//! The steps about the links between nodes: cuts, partitions and dropped bus messages.

use hashslot_core::sim::step::{MessageKind, Party, PathDirection, Port};

use super::cluster::refused;
use crate::real::backend::Nodes;
use crate::real::backend::faults::links::packet_type;
use crate::real::error::LiveResult;
use crate::real::steps::Cluster;

impl Cluster {
    /// Applies `act` to the link between two nodes, in one or both directions. Fails for `outside`.
    pub(super) fn between(
        &mut self,
        from: Party,
        to: Party,
        way: PathDirection,
        act: impl Fn(&mut dyn Nodes, Port, Port) -> LiveResult,
    ) -> LiveResult {
        match (from, to) {
            (Party::Node(from), Party::Node(to)) => self.each_way(from, to, way, act),
            (Party::Outside, _) | (_, Party::Outside) => {
                refused("`outside` works only in the simulator: name two nodes")
            }
        }
    }

    fn each_way(
        &mut self,
        from: Port,
        to: Port,
        way: PathDirection,
        act: impl Fn(&mut dyn Nodes, Port, Port) -> LiveResult,
    ) -> LiveResult {
        if from == to {
            return refused("a node has no path to itself: name two nodes");
        }
        act(self.nodes_mut(), from, to)?;
        match way {
            PathDirection::OneWay => Ok(()),
            PathDirection::BothWays => act(self.nodes_mut(), to, from),
        }
    }

    pub(crate) fn partition(&mut self, groups: &[Vec<Port>]) -> LiveResult {
        let group_of = |port: Port| groups.iter().position(|group| group.contains(&port));
        let ports = self.nodes().ports();
        let links = ports.iter().flat_map(|&from| ports.iter().map(move |&to| (from, to)));
        let links: Vec<_> = links.filter(|&(from, to)| group_of(from) != group_of(to)).collect();
        self.nodes_mut().cut_all(&links)
    }

    /// Drops bus messages of one type. If the target cannot filter by sender, falls back to the
    /// receiver's packet filter when the sender is its only peer.
    pub(super) fn drop_messages(
        &mut self,
        kind: MessageKind,
        from: Port,
        to: Port,
        way: PathDirection,
    ) -> LiveResult {
        let dropped =
            self.each_way(from, to, way, |nodes, from, to| nodes.drop_kind(kind, from, to));
        let Err(err) = dropped else { return Ok(()) };
        let is_alone = !self.nodes().ports().iter().any(|&port| port != to && port != from);
        let Some(number) = packet_type(kind).filter(|_| is_alone && from != to) else {
            return Err(err);
        };
        self.filter(to, i32::from(number))?;
        match way {
            PathDirection::OneWay => Ok(()),
            PathDirection::BothWays => self.filter(from, i32::from(number)),
        }
    }

    pub(super) fn drop_none(&mut self) -> LiveResult {
        self.nodes_mut().drop_none()?;
        let mut running = self.nodes().ports();
        running.retain(|&port| self.admin_addr(port).is_some());
        running.into_iter().try_for_each(|port| self.filter(port, -1))
    }

    /// Makes a node drop incoming bus messages of type `number`
    /// (`DEBUG DROP-CLUSTER-PACKET-FILTER`); -1 clears the filter.
    pub fn filter(&mut self, node: Port, number: i32) -> LiveResult {
        let number = number.to_string();
        self.admin_command(node, &["DEBUG", "DROP-CLUSTER-PACKET-FILTER", &number])
    }
}
