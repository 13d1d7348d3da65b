//! The sides of a network partition.

use std::collections::BTreeSet;

use crate::Stage;

/// Returns the ports on each side of a network partition, smallest side first. Empty if the cut
/// paths do not split the nodes into separate groups.
pub(super) fn of(stage: &Stage) -> Vec<Vec<u16>> {
    let cuts: BTreeSet<(u16, u16)> = stage
        .faults
        .iter()
        .filter(|fault| fault.is_cut)
        .map(|fault| (fault.from, fault.to))
        .collect();
    let is_cut = |one, other| cuts.contains(&(one, other)) && cuts.contains(&(other, one));
    let mut groups: Vec<Vec<u16>> = Vec::new();
    for node in stage.nodes.iter().filter(|_| !cuts.is_empty()) {
        match groups.iter_mut().find(|group| group.iter().any(|&member| !is_cut(member, node.port)))
        {
            Some(group) => group.push(node.port),
            None => groups.push(vec![node.port]),
        }
    }
    let is_isolated = |group: &Vec<u16>| {
        let mut others = groups.iter().filter(|other| *other != group).flatten();
        others.all(|&other| group.iter().all(|&one| is_cut(one, other)))
    };
    if groups.len() < 2 || !groups.iter().all(is_isolated) {
        return Vec::new();
    }

    // Of two equal sides, the one with fewer owners of slots is the one that is cut off.
    let owns = |port: &&u16| stage.ring.iter().any(|arc| arc.owner == Some(**port));
    groups.sort_by_key(|group| (group.len(), group.iter().filter(owns).count()));
    groups
}
