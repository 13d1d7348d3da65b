//! Object introspection: OBJECT, MEMORY USAGE and RANDOMKEY.
//!
//! The rule (Redis 7.0, `object.c: objectCommand, memoryCommand, tryObjectEncoding,
//! objectComputeSize`, `db.c: randomkeyCommand`): a string that represents a 64-bit integer is
//! encoded as `int`, one of up to 44 bytes is allocated together with its object (`embstr`), and
//! any other separately (`raw`). Integers below 10000 are shared objects. A key uses a hash table
//! entry, its name and its object, each rounded up to the allocator's size class.
//!
//! A string that was modified in place stays `raw`.
//!
//! How we differ: a string that grew has no spare capacity, and a copy of a small integer is shared
//! like any other.

use crate::execute::{Call, CommandResult};
use crate::number::{integer_argument, parse_integer};
use crate::types::string::STRING;
use crate::{
    AccessTracking, Args, Context, DataCommand, Dialect, Flags, Group, IntegerSharing, KeySpec,
    KeyUse, Keyspace, Outcome, Reply, Spec, Value,
};

const OBJECT: Spec = Spec {
    arity: 3,
    flags: Flags::READONLY.with(Flags::NO_KEYMISS),
    keys: KeySpec::new(2, 2, 1),
    usage: "key",
    since: "2.2.3",
    group: Group::Generic,
    uses: &[KeyUse::READS_METADATA],
    tips: &["nondeterministic_output"],
    ..STRING
};

pub(super) const COMMANDS: &[DataCommand] = &[
    DataCommand {
        spec: Spec {
            name: "object|encoding",
            summary: "Get the internal encoding of a key's value",
            ..OBJECT
        },
        run: |call| {
            let dialect = call.context.dialect();
            reply_for_value(call, |value| Reply::bulk(encoding_in(value, dialect)))
        },
    },
    DataCommand {
        spec: Spec {
            name: "object|refcount",
            summary: "Get the reference count of a key's value",
            ..OBJECT
        },
        run: |call| {
            let integers = call.context.integers;
            reply_for_value(call, |value| Reply::Integer(value.refcount(integers)))
        },
    },
    DataCommand {
        spec: Spec {
            name: "object|idletime",
            summary: "Get a key's idle time in seconds",
            ..OBJECT
        },
        run: |call| access_stat(call, AccessStat::Idle),
    },
    DataCommand {
        spec: Spec {
            name: "object|freq",
            summary: "Get a key's LFU access counter",
            since: "4.0.0",
            ..OBJECT
        },
        run: |call| access_stat(call, AccessStat::Freq),
    },
    DataCommand {
        spec: Spec {
            name: "memory|usage",
            arity: -3,
            flags: Flags::READONLY,
            usage: "key [SAMPLES count]",
            summary: "Estimate a key's memory usage in bytes",
            since: "4.0.0",
            group: Group::Server,
            tips: &[],
            ..OBJECT
        },
        run: memory_usage,
    },
];

/// The access statistic requested: OBJECT IDLETIME or OBJECT FREQ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum AccessStat {
    Idle,
    Freq,
}

/// The object encoding of a string.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Encoding {
    Int,
    Embedded,
    Raw,
}

impl Encoding {
    /// Returns the encoding of a newly stored string.
    pub fn of(text: &[u8]) -> Encoding {
        if parse_integer(text).is_some() { Encoding::Int } else { Encoding::of_text(text) }
    }

    /// Returns the encoding of a string that is not converted to `int`.
    pub fn of_text(text: &[u8]) -> Encoding {
        const EMBEDDED_BYTES_MAX: usize = 44;
        if text.len() <= EMBEDDED_BYTES_MAX { Encoding::Embedded } else { Encoding::Raw }
    }

    pub const fn name(self) -> &'static str {
        match self {
            Encoding::Int => "int",
            Encoding::Embedded => "embstr",
            Encoding::Raw => "raw",
        }
    }

    /// Returns the bytes that `text` uses as a value in this encoding.
    pub fn memory(self, text: &[u8]) -> usize {
        match self {
            Encoding::Int => OBJECT_BYTES,
            Encoding::Embedded => size_class(OBJECT_BYTES + sds_header_len(0) + text.len() + 1),
            Encoding::Raw => OBJECT_BYTES + size_class(sds_header_len(text.len()) + text.len() + 1),
        }
    }
}

/// Replies with a function of the value of the key in `args[2]`; null if it is missing.
fn reply_for_value(call: &mut Call, to_reply: impl FnOnce(&Value) -> Reply) -> CommandResult {
    Ok(call.lookup(&call.args[2]).map_or(Reply::Null, to_reply).into())
}

/// Returns the OBJECT ENCODING of `value`. Since Redis 7.2 small lists and sets are listpacks; here
/// a value that shrinks counts as small immediately.
fn encoding_in(value: &Value, dialect: &Dialect) -> &'static str {
    const LIST_BYTES_MAX: usize = 8_192;
    const HEAD_BYTES: usize = 2;
    const MEMBERS_MAX: usize = 128;
    const MEMBER_BYTES_MAX: usize = 64;
    if !dialect.packs_small_values {
        return value.encoding();
    }
    let is_small = match value {
        Value::List(list) => {
            list.0.iter().map(|element| element.len() + HEAD_BYTES).sum::<usize>() <= LIST_BYTES_MAX
        }
        Value::Set(set) if value.encoding() == "hashtable" => {
            set.len() <= MEMBERS_MAX && set.iter().all(|member| member.len() <= MEMBER_BYTES_MAX)
        }
        _ => false,
    };
    if is_small { "listpack" } else { value.encoding() }
}

/// OBJECT IDLETIME and OBJECT FREQ; an error if the eviction policy does not track the statistic.
fn access_stat(call: &mut Call, stat: AccessStat) -> CommandResult {
    let key = &call.args[2];
    let not_tracked = |what: &str| {
        Reply::error(format!(
            "ERR An LFU maxmemory policy is {what} tracked. Please note that when switching \
             between policies at runtime LRU and LFU data will take some time to adjust."
        ))
    };
    if !call.exists(key) {
        return Ok(Reply::Null.into());
    }
    let (used, _) = call.keyspace.peek(key).expect("it was there a moment ago");
    let Context { uses, now, .. } = *call.context;
    let result = match (stat, uses) {
        (AccessStat::Idle, AccessTracking::Last) => used.idle_s(now),
        (AccessStat::Freq, AccessTracking::Often { .. }) => used.count(uses, now),
        (AccessStat::Idle, AccessTracking::Often { .. }) => {
            return Err(not_tracked("selected, idle time not"));
        }
        (AccessStat::Freq, AccessTracking::Last) => {
            return Err(not_tracked("not selected, access frequency not"));
        }
    };
    Ok(Reply::Integer(result as i64).into())
}

impl Value {
    /// The OBJECT REFCOUNT of the value: `i32::MAX` for a shared integer, otherwise 1.
    pub(super) fn refcount(&self, integers: IntegerSharing) -> i64 {
        const SHARED: i64 = i32::MAX as i64;
        match self {
            Value::String(text)
                if integers == IntegerSharing::Shared
                    && parse_integer(text).is_some_and(|n| (0..10_000).contains(&n)) =>
            {
                SHARED
            }
            _ => 1,
        }
    }
}

fn memory_usage(call: &mut Call) -> CommandResult {
    for option in call.args[3..].chunks(2) {
        let [word, count] = option else { return Err(Reply::syntax_error()) };
        if !word.eq_ignore_ascii_case(b"samples") || integer_argument(count)? < 0 {
            return Err(Reply::syntax_error());
        }
    }
    // An expired key uses memory until it is deleted.
    let name = &call.args[2];
    let is_alone = call.context.databases == 1;
    let untied = if is_alone { SLOT_LINK_BYTES as usize } else { 0 };
    let memory = |value: &Value| memory_of_name(name) + value.memory() - untied;
    let result = call.keyspace.get_stored(name).map(|value| Reply::Integer(memory(value) as i64));
    Ok(result.unwrap_or(Reply::Null).into())
}

/// The size of a `robj`, without the data it points to.
pub(super) const OBJECT_BYTES: usize = 16;

/// The per-key bytes that link the keys of a slot; a standalone server has none.
pub const SLOT_LINK_BYTES: u64 = 16;

/// The size of a keyspace `dictEntry` in cluster mode.
pub(super) const ENTRY_BYTES: usize = 24 + SLOT_LINK_BYTES as usize;

/// Returns the bytes that a key uses in cluster mode, without its value.
pub(super) fn memory_of_name(name: &[u8]) -> usize {
    ENTRY_BYTES + sds_size(name)
}

/// Returns the allocation size of `text` as an SDS string; short ones have a one-byte header.
pub(super) fn sds_size(text: &[u8]) -> usize {
    let tiny = (1..32).contains(&text.len());
    let head = if tiny { 1 } else { sds_header_len(text.len()) };
    size_class(head + text.len() + 1)
}

/// Returns the SDS header size for a string of `len` bytes.
fn sds_header_len(len: usize) -> usize {
    match len as u64 {
        0..0x100 => 3,
        0x100..0x1_0000 => 5,
        0x1_0000..0x1_0000_0000 => 9,
        _ => 17,
    }
}

/// Rounds `bytes` up to the allocator's size class: multiples of 16 up to 128, then four classes
/// per power of two.
pub(super) fn size_class(bytes: usize) -> usize {
    let step = match bytes {
        0..=8 => 8,
        9..=128 => 16,
        _ => 1 << ((bytes - 1).ilog2() - 2),
    };
    bytes.div_ceil(step) * step
}

/// Returns the size of a hash table's bucket array for `entries` entries.
pub(super) fn table_bytes(entries: u64) -> u64 {
    const BUCKET_BYTES: u64 = 8;
    const BUCKETS_MIN: u64 = 4;
    if entries == 0 { 0 } else { entries.next_power_of_two().max(BUCKETS_MIN) * BUCKET_BYTES }
}

/// The number of elements sampled to estimate a collection's memory usage.
pub(super) const SAMPLES: usize = 64;

/// Estimates the sum of `sizes` by extrapolating from the first `samples`.
pub(super) fn estimate_sum(samples: usize, sizes: impl ExactSizeIterator<Item = usize>) -> usize {
    let len = sizes.len();
    let sampled: usize = sizes.take(samples).sum();
    if len > samples { sampled * len / samples } else { sampled }
}

/// RANDOMKEY: replies with a random key, or null if there is none. `draw(n)` must return a random
/// number below `n`.
///
/// A master deletes the expired keys that it samples. A replica that samples only expired keys
/// returns one anyway.
pub fn random_key(
    keyspace: &mut Keyspace,
    context: &mut Context,
    mut draw: impl FnMut(u64) -> u64,
) -> Outcome {
    const TRIES: usize = 100;
    let args = Args::from([]);
    let mut call = Call { keyspace, context, spec: &Spec::BLANK, args: &args };
    let mut found = None;
    for _ in 0..TRIES {
        found = call.keyspace.pick(&mut draw).cloned();
        if found.as_ref().is_none_or(|key| call.exists(key)) {
            break;
        }
    }
    let reply = found.map_or(Reply::Null, Reply::Bulk);
    context.prepend_expired(reply.into())
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use hashslot_base::{SimRng, Time};

    use super::*;
    use crate::test_server::Server;
    use crate::{Expiry, Role};

    fn context() -> Context {
        Context::new(Time::from_millis(10), Role::Master)
    }

    #[test]
    fn a_string_has_the_form_that_is_shortest() {
        Server::master().replies(&[
            ("MSET i 123 e text s 9999 t 10000", "OK"),
            ("SET r 0123456789012345678901234567890123456789012345", "OK"),
            ("OBJECT ENCODING i", "\"int\""),
            ("OBJECT ENCODING e", "\"embstr\""),
            ("OBJECT ENCODING r", "\"raw\""),
            ("OBJECT ENCODING nope", "(nil)"),
            ("OBJECT REFCOUNT s", "(integer) 2147483647"),
            ("OBJECT REFCOUNT t", "(integer) 1"),
            ("OBJECT IDLETIME i", "(integer) 0"),
            ("OBJECT FREQ nope", "(nil)"),
        ]);
    }

    #[test]
    fn memory_is_counted_as_on_the_real_server() {
        for (name, text, bytes) in [
            (1, "v".to_owned(), 80),
            (1, "123".to_owned(), 64),
            (3, "x".repeat(12), 80),
            (3, "x".repeat(13), 96),
            (3, "x".repeat(44), 112),
            (3, "x".repeat(45), 128),
            (3, "x".repeat(1_000), 1_088),
            (3, "x".repeat(20_000), 20_544),
            (31, "v".to_owned(), 120),
            (100, "x".repeat(20), 200),
        ] {
            let name = "k".repeat(name);
            assert_eq!(
                memory_of_name(name.as_bytes())
                    + Encoding::of(text.as_bytes()).memory(text.as_bytes()),
                bytes,
                "{name} {text}"
            );
        }
    }

    #[test]
    fn a_random_key_is_one_that_is_there() {
        let mut keyspace = Keyspace::new();
        let mut context = context();
        assert_eq!(random_key(&mut keyspace, &mut context, |_| 0).reply, Reply::Null);
        for key in ["a", "b", "gone"] {
            keyspace.insert(Bytes::from(key), Value::String(Bytes::new()));
        }
        keyspace.set_expiry(b"gone", Some(Expiry::from_millis(5)));
        let mut draws = [2, 1].into_iter();
        let mut draw = |_| draws.next().unwrap();
        let outcome = random_key(&mut keyspace, &mut context, &mut draw);
        assert_eq!(outcome.reply, Reply::bulk("b"));
        assert_eq!(outcome.touched, ["gone"]);
    }

    #[test]
    fn every_key_is_drawn_alike_whatever_was_deleted() {
        let mut keyspace = Keyspace::new();
        for number in 0..5_000 {
            keyspace.insert(Bytes::from(number.to_string()), Value::String(Bytes::new()));
        }
        let last = keyspace.clone();
        for number in (1..5_000).filter(|number| !(4_990..4_999).contains(number)) {
            keyspace.remove(number.to_string().as_bytes());
        }
        assert_eq!((last.len(), keyspace.len()), (5_000, 10));
        let mut context = context();
        let mut rng = SimRng::new(1, "random key", 0);
        let mut drawn = std::collections::BTreeMap::new();
        for _ in 0..10_000 {
            let outcome = random_key(&mut keyspace, &mut context, |below| rng.range(below));
            let Reply::Bulk(key) = outcome.reply else { panic!("there are keys") };
            *drawn.entry(key).or_insert(0) += 1;
        }
        assert_eq!(drawn.len(), 10);
        assert!(drawn.values().all(|count| (850..1_150).contains(count)), "{drawn:?}");
    }
}
