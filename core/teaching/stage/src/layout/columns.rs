//! Arranges shards as columns, and assigns each node its position and colour.

use hashslot_lesson::format::Stage as LessonStage;
use hashslot_view::{NodeOnStage, RoleOnStage};

use crate::Snapshot;
use crate::observed::{ObservedCluster, ObservedNode};

/// The number of shard colours. Further shards repeat them.
const HUES: u16 = 8;
/// Up to this many nodes, every node without a shard has a column of its own.
const UNWRAPPED_MAX: usize = 4;

/// A node in its column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ColumnEntry {
    /// The node's port.
    pub port: u16,
    /// The shard colour; `None` for a Sentinel, and for a new cluster node until it owns slots.
    pub hue: Option<u16>,
}

/// The nodes as columns, from left to right. A failover moves none of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Columns(pub(crate) Vec<Vec<ColumnEntry>>);

/// The sort key of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Member {
    shard: u16,
    /// Whether another node of the shard is on top of the column.
    is_below: bool,
    port: u16,
}

impl Columns {
    /// Arranges the nodes by shard. `founding` is the initial cluster of the simulation.
    pub fn of(snapshot: &Snapshot, founding: &LessonStage) -> Columns {
        let stage = snapshot.stage;
        let owns = |port: u16| stage.ring.iter().any(|arc| arc.owner == Some(port));
        let sentinel = stage.nodes.iter().find(|node| node.role == RoleOnStage::Sentinel);
        let shard_of = |node: &NodeOnStage| match (node.role, sentinel) {
            (RoleOnStage::Sentinel, Some(first)) => first.port,
            _ => (snapshot.scene.shards.iter().find(|(port, _)| *port == node.port))
                .map_or(node.port, |&(_, shard)| shard),
        };
        let member = |node: &NodeOnStage| {
            let shard = shard_of(node);
            Member { shard, is_below: node.port != shard, port: node.port }
        };
        let mut nodes: Vec<Member> = stage.nodes.iter().map(member).collect();
        nodes.sort();
        let founded = founding.masters.saturating_mul(founding.replicas.saturating_add(1));
        let owners_before =
            |shard: u16| nodes.iter().filter(|node| node.shard < shard && owns(node.port)).count();
        let column = |members: &[Member]| {
            let shard = members[0].shard;
            let owns_none = members.iter().all(|member| !owns(member.port));
            let index = shard.saturating_sub(snapshot.first_port);
            let hue = match index.checked_sub(founded) {
                // In a sandbox, colour a new shard by its rank among slot owners: any node may
                // start a shard there, so colours derived from ports could collide.
                Some(_) if snapshot.is_sandbox && !owns_none => Some(owners_before(shard) as u16),
                None => Some(index),
                Some(added) => {
                    let is_server =
                        stage.ring.is_empty() && sentinel.is_none_or(|first| first.port != shard);
                    (!owns_none || is_server).then(|| founding.masters.saturating_add(added))
                }
            };
            let hue = hue.map(|hue| hue % HUES);
            members.iter().map(|member| ColumnEntry { port: member.port, hue }).collect()
        };
        let shards = nodes.chunk_by(|one, other| one.shard == other.shard);
        let mut columns = Columns(shards.map(column).collect());
        columns.separate_hues();
        columns.part(&snapshot.scene.things.sides);
        if stage.nodes.len() > UNWRAPPED_MAX {
            columns.fill_second_row(owns);
        }
        columns
    }

    /// Arranges the nodes of a real cluster by shard. A shard without slots has no colour.
    pub(super) fn observed(cluster: &ObservedCluster) -> Columns {
        let owns = |port: u16| cluster.ring.iter().any(|arc| arc.owner == Some(port));
        let member = |node: &ObservedNode| Member {
            shard: node.shard,
            is_below: !owns(node.port),
            port: node.port,
        };
        let mut nodes: Vec<Member> = cluster.nodes.iter().map(member).collect();
        nodes.sort();
        let column = |members: &[Member]| {
            let hue = owns(members[0].port).then_some(members[0].shard % HUES);
            members.iter().map(|member| ColumnEntry { port: member.port, hue }).collect()
        };
        let shards = nodes.chunk_by(|one, other| one.shard == other.shard);
        let mut columns = Columns(shards.map(column).collect());
        columns.separate_hues();
        columns
    }

    /// Gives a free colour to each shard whose own an earlier one has, while there are any.
    fn separate_hues(&mut self) {
        for index in 0..self.0.len().min(4 * usize::from(HUES)) {
            let is_used =
                |columns: &[Vec<ColumnEntry>], hue| columns.iter().any(|it| it[0].hue == Some(hue));
            let is_taken = self.0[index][0].hue.is_some_and(|hue| is_used(&self.0[..index], hue));
            if let Some(free) = (0..HUES).find(|&hue| is_taken && !is_used(&self.0, hue)) {
                self.0[index].iter_mut().for_each(|entry| entry.hue = Some(free));
            }
        }
    }

    /// If a partition goes through every shard, lifts one of its `sides` to the top of each
    /// column, so that one wall can part them.
    fn part(&mut self, sides: &[Vec<u16>]) {
        let ([one, other], Some(first)) = (sides, self.entries().next()) else { return };
        let upper = if one.contains(&first.port) { one } else { other };

        let is_below = |entry: &ColumnEntry| !upper.contains(&entry.port);
        let is_parted =
            |column: &Vec<ColumnEntry>| column.iter().any(is_below) && !column.iter().all(is_below);
        if self.0.iter().all(is_parted) {
            self.0.iter_mut().for_each(|column| column.sort_by_key(is_below));
        }
    }

    /// Moves lone nodes without slots from the rightmost columns to below masters that have no
    /// replica. Fewer columns allow wider cards.
    fn fill_second_row(&mut self, owns: impl Fn(u16) -> bool) {
        let kept = self.0.len().div_ceil(2).max(3);
        let mut index = kept;
        while index < self.0.len() {
            let free = self.0[..kept].iter().position(|column| column.len() == 1);
            match (free, &self.0[index][..]) {
                (Some(free), &[entry]) if !owns(entry.port) => {
                    self.0.remove(index);
                    self.0[free].push(entry);
                }
                _ => index += 1,
            }
        }
    }

    /// The number of nodes in the longest column.
    pub(crate) fn depth(&self) -> usize {
        self.0.iter().map(Vec::len).max().unwrap_or(1)
    }

    /// All nodes, column by column.
    pub fn entries(&self) -> impl Iterator<Item = ColumnEntry> + '_ {
        self.0.iter().flatten().copied()
    }

    /// The shard colour of a node, if it has one.
    pub fn hue(&self, port: u16) -> Option<u16> {
        self.entries().find(|entry| entry.port == port)?.hue
    }
}

/// The class that gives an element the colour of a shard.
pub fn hue_class(hue: Option<u16>) -> &'static str {
    const CLASSES: [&str; HUES as usize] =
        ["shard-0", "shard-1", "shard-2", "shard-3", "shard-4", "shard-5", "shard-6", "shard-7"];
    hue.map_or("shard-none", |hue| CLASSES[usize::from(hue % HUES)])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Run;

    fn entries(lines: &[&str]) -> Vec<Vec<(u16, Option<u16>)>> {
        let column = |column: &Vec<ColumnEntry>| {
            column.iter().map(|entry| (entry.port, entry.hue)).collect()
        };
        Run::of(3, 1, lines).columns().0.iter().map(column).collect()
    }

    #[test]
    fn a_failover_moves_no_card() {
        let expected = entries(&[]);
        assert_eq!(expected[1], [(7001, Some(1)), (7004, Some(1))]);
        assert_eq!(entries(&["$ kill 7001", "$ run until 7004 is master"]), expected);
    }

    #[test]
    fn a_partition_through_every_shard_makes_each_side_a_row() {
        let columns = entries(&["$ partition 7000 7004 7005 | 7001 7002 7003"]);
        assert_eq!(Vec::from_iter(columns.iter().map(|column| column[0].0)), [7000, 7004, 7005]);
    }

    #[test]
    fn eight_shards_have_eight_colours_whatever_their_ports() {
        let ports = [7000, 7001, 7002, 7008, 7009, 7016, 7017, 7024];
        let entry = |port: u16| vec![ColumnEntry { port, hue: Some((port - 7000) % HUES) }];
        let mut columns = Columns(ports.map(entry).to_vec());
        columns.separate_hues();
        let hues: Vec<_> = columns.entries().filter_map(|entry| entry.hue).collect();
        assert_eq!(hues, [0, 1, 2, 3, 4, 5, 6, 7]);
    }

    #[test]
    fn a_new_node_has_a_column_without_a_colour() {
        assert_eq!(entries(&["$ add node 7006"])[3], [(7006, None)]);
    }
}
