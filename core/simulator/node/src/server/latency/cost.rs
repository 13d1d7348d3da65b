//! The cost model that gives commands a duration for the slow log and LATENCY.
//!
//! The problem: commands take no simulated time, but `KEYS *` on a large server, or LRANGE of a
//! whole list, should show up as slow. The idea: count the elements that a command touches. Every
//! full hundred costs 50 microseconds. Elements are those of the reply, the arguments, and the
//! values that the command must traverse. That is close to the measured cost on a real server. The
//! duration is only reported; it delays nothing.

use bytes::Bytes;
use hashslot_base::SimDuration;
use hashslot_store::{Flags, Keyspace, Reply, Spec};

const BATCH_ELEMENTS: u64 = 100;
const BATCH_COST: SimDuration = SimDuration::from_micros(50);

/// Commands that traverse the whole keyspace.
const ALL_KEYS: [&str; 4] = ["flushall", "flushdb", "keys", "save"];

/// Commands that traverse the whole values of their keys.
pub(in crate::server) const WHOLE_VALUES: [&str; 29] = [
    "copy",
    "del",
    "dump",
    "georadius",
    "georadius_ro",
    "geosearch",
    "geosearchstore",
    "linsert",
    "lpos",
    "lrem",
    "ltrim",
    "sdiff",
    "sdiffstore",
    "sinter",
    "sintercard",
    "sinterstore",
    "sort",
    "sort_ro",
    "sunion",
    "sunionstore",
    "zdiff",
    "zdiffstore",
    "zinter",
    "zintercard",
    "zinterstore",
    "zunion",
    "zunionstore",
    "xautoclaim",
    "xinfo|stream",
];

/// Returns the modeled duration of processing `elements` elements.
pub(in crate::server) fn duration(elements: u64) -> SimDuration {
    BATCH_COST * (elements / BATCH_ELEMENTS)
}

/// Counts the elements that a command is about to touch, excluding its reply.
pub(in crate::server) fn input_elements(keyspace: &Keyspace, spec: &Spec, args: &[Bytes]) -> u64 {
    let args_len = args.len() as u64;
    if spec.flags.contains(Flags::FAST) {
        return args_len;
    }
    if ALL_KEYS.contains(&spec.name) {
        return args_len + keyspace.len() as u64;
    }
    if WHOLE_VALUES.contains(&spec.name) {
        return args_len + spec.keys_of(args).map(|key| keyspace.elements(key)).sum::<u64>();
    }
    args_len
}

/// Counts the scalar elements of a reply, recursively.
pub(in crate::server) fn reply_elements(reply: &Reply) -> u64 {
    let pairs = |pairs: &[(Reply, Reply)]| {
        pairs.iter().map(|(one, other)| reply_elements(one) + reply_elements(other)).sum()
    };
    match reply {
        Reply::Array(items) | Reply::Set(items) | Reply::Push(items) => {
            items.iter().map(reply_elements).sum()
        }
        Reply::Map(items) | Reply::Table(items) | Reply::Pairs(items) => pairs(items),
        _ => 1,
    }
}
