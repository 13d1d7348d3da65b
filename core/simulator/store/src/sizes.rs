//! Encoding thresholds and size limits of values.

/// The configuration parameters that determine the encodings and size limits of values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EncodingLimits {
    /// `proto-max-bulk-len`: the maximum length of a string.
    pub string_bytes: u64,
    /// `hash-max-listpack-entries`: the most fields in a listpack hash.
    pub hash_entries: u64,
    /// `hash-max-listpack-value`: the longest field or value in a listpack hash.
    pub hash_value_bytes: u64,
    /// `set-max-intset-entries`: the most members in an intset.
    pub set_integers: u64,
    /// `zset-max-listpack-entries`: the most members in a listpack sorted set.
    pub zset_entries: u64,
    /// `zset-max-listpack-value`: the longest member in a listpack sorted set.
    pub zset_value_bytes: u64,
    /// `list-max-listpack-size`: the entries per node if positive, otherwise a size class from -1
    /// (4 KB) to -5 (64 KB).
    pub list_node: i64,
    /// `stream-node-max-bytes`; 0 means no limit.
    pub stream_node_bytes: u64,
    /// `stream-node-max-entries`; 0 means no limit.
    pub stream_node_entries: u64,
    /// `hll-sparse-max-bytes`: the maximum size of a sparse HyperLogLog.
    pub hll_sparse_bytes: u64,
}

impl EncodingLimits {
    /// The default configuration.
    pub const DEFAULT: EncodingLimits = EncodingLimits {
        string_bytes: 512 << 20,
        hash_entries: 512,
        hash_value_bytes: 64,
        set_integers: 512,
        zset_entries: 128,
        zset_value_bytes: 64,
        list_node: -2,
        stream_node_bytes: 4_096,
        stream_node_entries: 100,
        hll_sparse_bytes: 3_000,
    };
}

impl Default for EncodingLimits {
    fn default() -> EncodingLimits {
        EncodingLimits::DEFAULT
    }
}
