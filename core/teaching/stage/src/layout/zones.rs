//! Arranges the nodes by machine and zone.

use hashslot_view::scene::{DETAILED_NODES_MAX, Location, Scene};

use super::columns::{ColumnEntry, Columns};

/// The height of a frame's title, above its first card.
pub const TITLE_HEIGHT: f64 = 22.0;

/// A failure domain: a machine or a zone, by name. One frame is drawn around its nodes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FailureDomain {
    /// A machine, by name. Its nodes fail together.
    Machine(String),
    /// An availability zone, by name. Its machines fail together.
    Zone(String),
}

impl FailureDomain {
    /// The zone of a node, or else its machine.
    pub(crate) fn of(location: &Location) -> Option<FailureDomain> {
        let zone = location.zone.clone().map(FailureDomain::Zone);
        zone.or_else(|| location.machine.clone().map(FailureDomain::Machine))
    }
}

/// The sort key of a node.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Position<'a> {
    is_unplaced: bool,
    domain: Option<FailureDomain>,
    machine: Option<&'a String>,
    port: u16,
}

/// Regroups the nodes of `shards` into one or more columns per machine or zone, keeping their shard
/// colours. An empty machine has an empty column. `None` if no node is assigned to a machine.
pub fn columns(shards: &Columns, scene: &Scene) -> Option<Columns> {
    scene.locations.iter().find(|location| location.machine.is_some())?;
    let position = |ColumnEntry { port, .. }| {
        let location = scene.location(port);
        let domain = location.and_then(FailureDomain::of);
        let machine = location.and_then(|location| location.machine.as_ref());
        Position { is_unplaced: domain.is_none(), domain, machine, port }
    };
    let mut entries: Vec<_> = shards.entries().map(|entry| (position(entry), entry)).collect();
    entries.sort_by(|(one, _), (other, _)| one.cmp(other));
    let depth_max = if scene.locations.len() > DETAILED_NODES_MAX { 5 } else { 4 };
    let frames = entries.chunk_by(|(one, _), (other, _)| one.domain == other.domain);
    let columns = frames.flat_map(|frame| {
        let depth = if frame[0].0.is_unplaced { 2 } else { depth_max };
        frame.chunks(frame.len().div_ceil(frame.len().div_ceil(depth)))
    });
    let columns = columns.map(|column| {
        (column[0].0.domain.clone(), column.iter().map(|&(_, entry)| entry).collect())
    });
    let empty = |name: &String| (Some(FailureDomain::Machine(name.clone())), Vec::new());
    let mut columns: Vec<_> = columns.chain(scene.empty_machines.iter().map(empty)).collect();
    columns.sort_by_key(|(domain, _)| (domain.is_none(), domain.clone()));
    Some(Columns(columns.into_iter().map(|(_, column)| column).collect()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::Run;

    fn ports(lines: &[&str]) -> Option<Vec<Vec<u16>>> {
        let run = Run::of(3, 1, lines);
        let ports = |column: &Vec<ColumnEntry>| column.iter().map(|entry| entry.port).collect();
        Some(columns(&run.columns(), &run.scene)?.0.iter().map(ports).collect())
    }

    #[test]
    fn each_zone_is_a_column_and_unplaced_nodes_come_last() {
        assert_eq!(ports(&[]), None);
        let placed = [
            "$ place 7004 on m1 in zone b",
            "$ place 7000 on m2 in zone b",
            "$ place 7005 7001 on m3 in zone a",
        ];
        assert_eq!(ports(&placed).unwrap(), [[7001, 7005], [7004, 7000], [7002, 7003]]);
    }
}
