//! Arranges shards as columns, and assigns each node its position and colour.

use hashslot_core::lesson::Stage as LessonStage;
use hashslot_core::view::{NodeOnStage, RoleOnStage};

use crate::lab::ViewState;

/// The number of shard colours. Further shards repeat them.
const HUES: u16 = 6;
/// Up to this many nodes, every node without a shard has a column of its own.
const UNWRAPPED_MAX: usize = 4;

/// A node in its column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ColumnEntry {
    pub port: u16,
    /// The shard colour; `None` for a Sentinel, and for a new cluster node until it owns slots.
    pub hue: Option<u16>,
}

/// The columns from left to right. In each, the owner of the slots comes first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Columns(pub Vec<Vec<ColumnEntry>>);

impl Columns {
    pub fn of(shown: &ViewState, founding: &LessonStage) -> Columns {
        let stage = &shown.stage;
        let owns = |port: u16| stage.ring.iter().any(|arc| arc.owner == Some(port));
        let sentinel = stage.nodes.iter().find(|node| node.role == RoleOnStage::Sentinel);
        let shard_of = |node: &NodeOnStage| match (node.role, sentinel) {
            (RoleOnStage::Sentinel, Some(first)) => first.port,
            _ => (shown.scene.shards.iter().find(|(port, _)| *port == node.port))
                .map_or(node.port, |&(_, shard)| shard),
        };
        let mut nodes: Vec<(u16, bool, bool, u16)> = (stage.nodes.iter())
            .map(|it| (shard_of(it), !owns(it.port), it.role != RoleOnStage::Master, it.port))
            .collect();
        // A stopped master that was replaced is placed below its successor.
        nodes.sort_by_key(|&(shard, owns_none, is_replica, port)| {
            (shard, owns_none, is_replica, stage.ring.is_empty() && is_replaced(shown, port), port)
        });
        let first = shown.ports.first().copied().unwrap_or_default();
        let founded = founding.masters.saturating_mul(founding.replicas.saturating_add(1));
        let owners_before = |shard: u16| nodes.iter().filter(|it| it.0 < shard && !it.1).count();
        let column = |members: &[(u16, bool, bool, u16)]| {
            let (shard, owns_none, ..) = members[0];
            let index = shard.saturating_sub(first);
            let hue = match index.checked_sub(founded) {
                // In a sandbox any node may found a shard, so ports would repeat the colours.
                Some(_) if shown.sandbox.is_some() && !owns_none => {
                    Some(owners_before(shard) as u16)
                }
                None => Some(index),
                Some(added) => {
                    let is_server =
                        stage.ring.is_empty() && sentinel.is_none_or(|it| it.port != shard);
                    (!owns_none || is_server).then(|| founding.masters.saturating_add(added))
                }
            };
            members
                .iter()
                .map(|it| ColumnEntry { port: it.3, hue: hue.map(|hue| hue % HUES) })
                .collect()
        };
        let mut columns = Columns(nodes.chunk_by(|a, b| a.0 == b.0).map(column).collect());
        if shown.level.as_ref().is_some_and(|level| !level.key_slots.is_empty()) {
            columns.sort_by_slots(shown);
        }
        if stage.nodes.len() > UNWRAPPED_MAX {
            columns.fill_second_row(owns);
        }
        columns
    }

    /// Puts each column below its slots. Columns without slots stand before the last owner, whose
    /// lowest slots they will get.
    fn sort_by_slots(&mut self, shown: &ViewState) {
        let ring = &shown.stage.ring;
        self.0.sort_by_key(|column| {
            let first = ring.iter().position(|arc| arc.owner == Some(column[0].port));
            first.map_or((ring.len().saturating_sub(1), false), |arc| (arc, true))
        });
    }

    /// Moves single nodes without slots from the right into free places of the second row, which
    /// keeps the cards wide.
    fn fill_second_row(&mut self, owns: impl Fn(u16) -> bool) {
        let kept = self.0.len().div_ceil(2).max(3);
        let mut index = kept;
        while index < self.0.len() {
            let free = self.0[..kept].iter().position(|column| column.len() == 1);
            match (free, &self.0[index][..]) {
                (Some(free), &[seat]) if !owns(seat.port) => {
                    self.0.remove(index);
                    self.0[free].push(seat);
                }
                _ => index += 1,
            }
        }
    }

    pub fn entries(&self) -> impl Iterator<Item = ColumnEntry> + '_ {
        self.0.iter().flatten().copied()
    }

    pub fn hue(&self, port: u16) -> Option<u16> {
        self.entries().find(|seat| seat.port == port)?.hue
    }
}

/// Whether a master outside of a cluster has no replica while another master of its shard has been
/// promoted: then it is stopped, or about to be demoted.
fn is_replaced(shown: &ViewState, port: u16) -> bool {
    let follows = |node: &NodeOnStage| node.role == RoleOnStage::Replica { of: Some(port) };
    let node = shown.stage.nodes.iter().find(|node| node.port == port);
    let is_gone = node.is_some_and(|node| node.truth == hashslot_core::view::ProcessStatus::Gone);
    is_gone || !shown.stage.nodes.iter().any(follows)
}

/// The class that gives an element the colour of a shard.
pub fn hue_class(hue: Option<u16>) -> &'static str {
    const CLASSES: [&str; HUES as usize] =
        ["shard-0", "shard-1", "shard-2", "shard-3", "shard-4", "shard-5"];
    hue.map_or("shard-none", |hue| CLASSES[usize::from(hue % HUES)])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::components::stage::tests::shown;

    fn seats(lines: &[&str]) -> Vec<Vec<(u16, Option<u16>)>> {
        let (shown, founding) = shown(3, 1, lines);
        let column = |seats: &Vec<ColumnEntry>| seats.iter().map(|it| (it.port, it.hue)).collect();
        Columns::of(&shown, &founding).0.iter().map(column).collect()
    }

    #[test]
    fn a_failover_swaps_two_cards_and_changes_nothing_else() {
        let mut expected = seats(&[]);
        assert_eq!(expected[1], [(7001, Some(1)), (7004, Some(1))]);
        expected[1].reverse();
        assert_eq!(seats(&["$ kill 7001", "$ run until 7004 is master"]), expected);
    }

    #[test]
    fn a_new_node_has_a_column_without_a_colour() {
        assert_eq!(seats(&["$ add node 7006"])[3], [(7006, None)]);
    }
}
