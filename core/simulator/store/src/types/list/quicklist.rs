//! The quicklist node layout of a list, as DUMP, DEBUG OBJECT and MEMORY USAGE expose it.
//!
//! The rule (Redis 7.0, `quicklist.c: quicklistPushTail, _quicklistNodeAllowInsert`, `rdb.c:
//! rdbSaveObject`): `list-max-listpack-size` limits a node. From -1 to -5 it is a size, 4 KB and
//! doubling with each step; from 0 up it is a number of elements, within at most 8 KB. An element
//! that does not fit in the last node starts a new one; its size is estimated from its length. A
//! node is a listpack, but an element of 1 GB or more gets a plain node of its own. A list keeps
//! the setting that was in effect when it was created.
//!
//! How we differ: the nodes are always those of a list built from left to right. In a real one they
//! also depend on where elements were inserted and removed. `list-compress-depth`, which compresses
//! the inner nodes, has no visible effect.

use bytes::Bytes;

use super::List;
use crate::EncodingLimits;
use crate::object::{OBJECT_BYTES, SAMPLES, estimate_sum, size_class};
use crate::rdb::{encode_len, encode_string, listpack};

/// The sizes of a `quicklist` and, below, of a `quicklistNode`.
const QUICKLIST_BYTES: usize = 40;
const NODE_BYTES: usize = 40;

/// The RDB type byte of a list (`RDB_TYPE_LIST_QUICKLIST_2`).
pub(super) const RDB_TYPE: u8 = 18;

/// The capacity of a quicklist node, encoded as in `list-max-listpack-size`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct NodeLimit(i64);

impl Default for NodeLimit {
    fn default() -> NodeLimit {
        NodeLimit::of(&EncodingLimits::DEFAULT)
    }
}

impl NodeLimit {
    pub fn of(sizes: &EncodingLimits) -> NodeLimit {
        NodeLimit(sizes.list_node.clamp(-5, 32_767))
    }

    /// Returns how many elements of `bytes` bytes each fit in a node; at least 1.
    fn elements(self, bytes: usize) -> usize {
        let fitting = |room: usize| room / bytes.max(1);
        let elements = match self.0 {
            elements @ 0.. => fitting(8_192).min(elements as usize),
            class => fitting(2_048 << class.unsigned_abs()),
        };
        elements.max(1)
    }

    fn allows(self, node: &Node, element: &[u8]) -> bool {
        const HEAD_GUESS: usize = 8;
        let bytes = node.bytes + element.len() + HEAD_GUESS;
        let has_room = match self.0 {
            elements @ 0.. => bytes <= 8_192 && (node.elements as i64) < elements,
            class => bytes <= 2_048 << class.unsigned_abs(),
        };
        has_room && node.form == Container::Packed && Container::of(element) == Container::Packed
    }
}

/// The container type of a quicklist node; the discriminant is its RDB code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Container {
    /// A single unpacked element.
    Plain = 1,
    Packed = 2,
}

impl Container {
    fn of(element: &[u8]) -> Container {
        const PACKED_BYTES_MAX: usize = (1 << 30) - 1;
        if element.len() > PACKED_BYTES_MAX { Container::Plain } else { Container::Packed }
    }
}

/// The size of one quicklist node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Node {
    form: Container,
    elements: usize,
    bytes: usize,
}

impl Node {
    /// Returns a node that holds only `element`.
    fn of(element: &[u8]) -> Node {
        let form = Container::of(element);
        let bytes = match form {
            Container::Plain => element.len(),
            Container::Packed => listpack::EMPTY_BYTES + listpack::packed_len(element),
        };
        Node { form, elements: 1, bytes }
    }
}

impl List {
    fn nodes(&self) -> Vec<Node> {
        let List(elements, limit) = self;
        let mut nodes: Vec<Node> = Vec::new();
        for element in elements.iter() {
            match nodes.last_mut() {
                Some(last) if limit.allows(last, element) => {
                    last.elements += 1;
                    last.bytes += listpack::packed_len(element);
                }
                _ => nodes.push(Node::of(element)),
            }
        }
        nodes
    }

    pub(super) fn save_nodes(&self, file: &mut Vec<u8>) {
        let nodes = self.nodes();
        encode_len(nodes.len(), file);
        let mut rest = self.0.iter().map(Bytes::as_ref);
        for node in nodes {
            encode_len(node.form as usize, file);
            match node.form {
                Container::Plain => {
                    rest.next().into_iter().for_each(|one| encode_string(one, file))
                }
                Container::Packed => {
                    encode_string(&listpack::pack(rest.by_ref().take(node.elements)), file);
                }
            }
        }
    }

    /// Returns the `ql_*` fields of DEBUG OBJECT (`debug.c: debugCommand`).
    pub(crate) fn debug_fields(&self) -> String {
        let nodes = self.nodes();
        format!(
            " ql_nodes:{} ql_avg_node:{:.2} ql_listpack_max:{} ql_compressed:0 \
             ql_uncompressed_size:{}",
            nodes.len(),
            self.len() as f64 / nodes.len() as f64,
            self.1.0,
            nodes.iter().map(|node| node.bytes).sum::<usize>(),
        )
    }

    /// Estimates the list's memory usage from its first nodes (`object.c: objectComputeSize`).
    pub(super) fn memory_of_nodes(&self) -> usize {
        const SAMPLES: usize = 5;
        let nodes = self.nodes();
        let samples = &nodes[..nodes.len().min(SAMPLES)];
        let sampled: usize = samples.iter().map(|node| NODE_BYTES + size_class(node.bytes)).sum();
        OBJECT_BYTES + QUICKLIST_BYTES + sampled * nodes.len() / samples.len().max(1)
    }

    /// Approximates the memory usage, without computing all nodes of a long list.
    pub(super) fn approx_memory(&self) -> usize {
        const FEW: usize = 512;
        if self.len() <= FEW {
            return self.memory_of_nodes();
        }
        let bytes = estimate_sum(SAMPLES, self.0.iter().map(|one| listpack::packed_len(one)));
        let per_node = NODE_BYTES * self.len() / self.1.elements(bytes / self.len());
        OBJECT_BYTES + QUICKLIST_BYTES + bytes + per_node
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::DataType;

    /// The expected values come from a real server.
    #[test]
    fn nodes_are_those_of_a_real_list() {
        let many = || (1..=3_000).map(|n| format!("element{n}")).collect();
        let long = vec!["a".to_owned(), "x".repeat(9_000), "b".to_owned(), "c".to_owned()];
        for (setting, elements, nodes, mean, bytes, memory) in [
            (-2, many(), 5, "600.00", 37_928, 39_168),
            (-1, many(), 10, "300.00", 37_963, 41_416),
            (1_000, many(), 5, "600.00", 37_928, 39_168),
            (0, many(), 3_000, "1.00", 58_893, 216_056),
            (-2, vec!["x".to_owned()], 1, "1.00", 10, 112),
            (-2, long, 3, "1.33", 9_037, 10_448),
        ] {
            let elements = elements.into_iter().map(Bytes::from).collect();
            let list = List::of(
                elements,
                &EncodingLimits { list_node: setting, ..EncodingLimits::DEFAULT },
            );
            let line = format!(
                " ql_nodes:{nodes} ql_avg_node:{mean} ql_listpack_max:{setting} ql_compressed:0 \
                 ql_uncompressed_size:{bytes}"
            );
            assert_eq!(list.debug_fields(), line);
            assert_eq!(list.memory(), memory, "{line}");
        }
    }
}
