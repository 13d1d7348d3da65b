//! The steps about the links between nodes: cuts, partitions, latency and dropped bus messages.

use hashslot_core::base::SimDuration;
use hashslot_core::sim::step::{MessageKind, Party, PathDirection, Port};

use super::Cluster;
use crate::backend::faults::links::packet_type;
use crate::error::{LiveError, LiveResult, bail, ensure};

/// The argument of `DEBUG DROP-CLUSTER-PACKET-FILTER` that drops nothing.
const NO_FILTER: i32 = -1;

impl Cluster {
    pub(super) fn cut(&mut self, from: Party, to: Party, way: PathDirection) -> LiveResult {
        let links = links_between(from, to, way)?;
        self.backend.partitions()?.cut(&links)
    }

    pub(super) fn heal(&mut self, one: Party, other: Party) -> LiveResult {
        for (from, to) in links_between(one, other, PathDirection::BothWays)? {
            self.backend.partitions()?.heal(from, to)?;
        }
        Ok(())
    }

    /// Cuts the links between groups. The nodes that no group names form one more.
    pub(super) fn partition(&mut self, groups: &[Vec<Port>]) -> LiveResult {
        let group_of = |port: Port| groups.iter().position(|group| group.contains(&port));

        let mut links = Vec::new();
        for from in self.ports() {
            for to in self.ports() {
                if group_of(from) != group_of(to) {
                    links.push((from, to));
                }
            }
        }
        self.backend.partitions()?.cut(&links)
    }

    pub(super) fn slow(
        &mut self,
        from: Party,
        to: Party,
        way: PathDirection,
        latency: SimDuration,
        jitter: SimDuration,
    ) -> LiveResult {
        for (from, to) in links_between(from, to, way)? {
            self.backend.link_faults()?.slow(from, to, latency, jitter)?;
        }
        Ok(())
    }

    /// Drops the bus messages of one type.
    pub(super) fn drop_messages(
        &mut self,
        kind: MessageKind,
        from: Port,
        to: Port,
        way: PathDirection,
    ) -> LiveResult {
        let links = links_between(Party::Node(from), Party::Node(to), way)?;
        let Err(error) = self.drop_by_proxy(kind, &links) else { return Ok(()) };

        // The receiver's own filter needs no root. It ignores the sender, so it is the same fault
        // only if there is no third node.
        let is_pair = self.ports().iter().all(|&port| port == from || port == to);
        let Some(number) = packet_type(kind).filter(|_| is_pair) else { return Err(error) };
        for (_, receiver) in links {
            self.filter(receiver, i32::from(number))?;
        }
        Ok(())
    }

    fn drop_by_proxy(&mut self, kind: MessageKind, links: &[(Port, Port)]) -> LiveResult {
        for &(from, to) in links {
            self.backend.link_faults()?.drop_kind(kind, from, to)?;
        }
        Ok(())
    }

    /// Ends both ways of dropping messages.
    pub(super) fn drop_none(&mut self) -> LiveResult {
        if let Ok(link_faults) = self.backend.link_faults() {
            link_faults.drop_none();
        }
        for port in self.running_ports() {
            self.filter(port, NO_FILTER)?;
        }
        Ok(())
    }

    /// Makes a node drop incoming bus messages of type `number`
    /// (`DEBUG DROP-CLUSTER-PACKET-FILTER`); -1 clears the filter.
    pub fn filter(&mut self, node: Port, number: i32) -> LiveResult {
        let number = number.to_string();
        self.admin_command(node, &["DEBUG", "DROP-CLUSTER-PACKET-FILTER", &number])
    }
}

/// Returns the one or two links that a step names, each as sender and receiver.
fn links_between(
    from: Party,
    to: Party,
    way: PathDirection,
) -> Result<Vec<(Port, Port)>, LiveError> {
    let (Party::Node(from), Party::Node(to)) = (from, to) else {
        bail!(Unsupported, "`outside` works only in the simulator: name two nodes")
    };
    ensure!(from != to, Invalid, "a node has no path to itself: name two nodes");

    Ok(match way {
        PathDirection::OneWay => vec![(from, to)],
        PathDirection::BothWays => vec![(from, to), (to, from)],
    })
}
