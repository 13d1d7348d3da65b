//! Argument values for generic key commands and string commands.

use super::{ArgValues, Comparison};

pub const ARG_VALUES: ArgValues = ArgValues {
    keys: &[],
    values: &[
        (
            "pattern",
            &[
                "*", "**", "a", "?", "[ab]", "[^a]", "[a-c]", "{t}*", "*1", "", "[", "\\a", "nope",
                "[^", "??", "[9-0]*", "{t}[^1]", "[к-ч]*", "*?0", "{*}?", "*", "#", "#", "*->f",
                "*->a", "a*->b", "*->", "*->*",
            ],
        ),
        ("type", &["string", "STRING", "list", "set", "zset", "hash", "none", "nope", ""]),
    ],
    comparisons: &[
        ("keys", Comparison::InAnyOrder),
        ("scan", Comparison::Scan(1)),
        ("dump", Comparison::Dumped),
        ("sort", Comparison::Sorted),
        ("sort_ro", Comparison::Sorted),
        ("ttl", Comparison::Near(2)),
        ("pttl", Comparison::Near(2_000)),
        ("expiretime", Comparison::Timestamp(2)),
        ("pexpiretime", Comparison::Timestamp(2_000)),
        // These depend on the clock or on the value's history.
        ("time", Comparison::Ignored),
        ("object|refcount", Comparison::Ignored),
        ("object|idletime", Comparison::Ignored),
        ("memory|usage", Comparison::Ignored),
    ],
};

/// String commands use the default argument values.
pub const STRINGS: ArgValues =
    ArgValues { keys: &["a", "b", "c", "{t}1"], values: &[], comparisons: &[] };

/// DUMP payloads from a real server: lists of key names, of numbers and of odd strings; sets and a
/// sorted set of key names; hashes whose fields are key names; and values too large for a compact
/// encoding.
pub const PAYLOADS: [&[u8]; 10] = [
    b"\x12\x01\x02\x19\x19\0\0\0\x07\0\x81b\x02\x81a\x02\x0a\x01\x80\x01\x81c\x02\x01\x01\x81a\x02\
      \xff\x0a\0\x1c\x0e]\xb2\xa9Q\xbb/",
    b"\x12\x01\x02\x1f\x1f\0\0\0\x07\0\x0a\x01\xdf\xff\x02\x02\x01\x82 1\x03\x831.5\x04\x840x10\
      \x05\x02\x01\xff\x0a\0k\x0c\xe8$\xd6M\xf7\xbf",
    b"\x12\x01\x02\x1e\x1e\0\0\0\x04\0\x88\xd0\xba\xd0\xbb\xd1\x8e\xd1\x87\x09\x83a\0b\x04\x81z\
      \x02\x83a\0a\x04\xff\x0a\0\xc3\x97x\x01\x17XU\x9f",
    b"\x0b\x0e\x02\0\0\0\x03\0\0\0\xff\xff\x02\0\x0a\0\x0a\0RL~\xa7\x0f\xcfi\xca",
    b"\x02\x01\x01a\x0a\0b\x96\xe9~D\xd2\x1am",
    b"\x02\x05\x01b\x01a\x01c\xc0\x0a\xc0\x01\x0a\0\x93H{\xac\xb2YS@",
    b"\x11\x1d\x1d\0\0\0\x08\0\x0a\x01\x84-inf\x05\x81b\x02\x01\x01\x01\x01\x02\x01\x81a\x02\x02\
      \x01\xff\x0a\x007\x8f\xf3\xfa\x02\x18=2",
    b"\x05\x02\x01a\0\0\0\0\0\0\x08@\xc3\x09@F\x01xx\xe09\0\x01xx\0\0\0\0\0\0\xf8?\x0a\0\x1e\xce:\
      `\x14t\x89\xda",
    b"\x10\x18\x18\0\0\0\x06\0\x81f\x02\x03\x01\x81a\x02\xdf\xff\x02\x81b\x02\x81x\x02\xff\x0a\0\
      \xa0\xf9</~f\xc4\xe2",
    b"\x04\x01\x01f\xc3\x09@F\x01xx\xe09\0\x01xx\x0a\0>l\x95_.R\xe7\xc1",
];
