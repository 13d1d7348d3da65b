//! Size estimates for the radix trees (rax) in which a real server indexes stream IDs.
//!
//! We do not build these trees, but XINFO STREAM reports their node count and MEMORY USAGE includes
//! them. The rule (Redis 7.0, `rax.c`, `object.c: streamRadixTreeMemoryUsage`): a common prefix is
//! one compressed node; there is one more node at each branch, with a byte per child, and one where
//! each key ends. So the count follows from the keys alone.

use super::id::Id;

const KEY_BYTES: usize = 16;

/// Returns the number of nodes in a radix tree of `ids`, which must be sorted.
pub(super) fn nodes_in_tree(ids: impl Iterator<Item = Id>) -> usize {
    let keys: Vec<[u8; KEY_BYTES]> = ids.map(Id::to_bytes).collect();
    if keys.is_empty() { 1 } else { nodes_below(&keys, 0) }
}

/// Counts the nodes of the subtree for `keys`, whose first `above` bytes are covered by its
/// ancestors.
fn nodes_below(keys: &[[u8; KEY_BYTES]], above: usize) -> usize {
    let [first, .., last] = keys else { return 1 + usize::from(above < KEY_BYTES) };
    let same = first.iter().zip(last).take_while(|(one, other)| one == other).count();
    let ways = keys.chunk_by(|one, other| one[same] == other[same]);
    let below: usize = ways.map(|keys| nodes_below(keys, same + 1)).sum();
    usize::from(above < same) + 1 + below
}

/// Estimates the memory usage of a radix tree of `ids`.
pub(super) fn tree_bytes(ids: impl ExactSizeIterator<Item = Id>) -> usize {
    const ID: usize = 16;
    /// The header of a rax node plus its average overhead.
    const NODE: usize = 4 + 30 * 8;
    ids.len() * ID + nodes_in_tree(ids) * NODE
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected counts come from a real server, including after deletions.
    #[test]
    fn a_tree_has_as_many_nodes_as_on_the_real_server() {
        let ids = [(1, 0), (1, 1), (1, 256), (256, 0), (65_536, 0), (65_537, 5), (65_537, 6)];
        for (places, nodes) in [
            (&[][..], 1),
            (&[0], 2),
            (&[0, 1], 4),
            (&[0, 1, 2], 7),
            (&[0, 1, 2, 3], 11),
            (&[0, 1, 2, 3, 4, 5, 6], 20),
            (&[0, 1, 3, 4, 5, 6], 17),
            (&[1, 3, 4, 6], 13),
        ] {
            let ids = places.iter().map(|&place: &usize| ids[place]);
            assert_eq!(nodes_in_tree(ids.map(|(ms, seq)| Id { ms, seq })), nodes, "{places:?}");
        }
    }
}
