//! Argument values for sorted set commands.
//!
//! Members start with digits and range bounds with `(`, so that most bounds are valid both as
//! scores and lexicographically. Members are short, because lexicographic ranges on a skiplist with
//! mixed scores are unpredictable on a real server.

use super::{ArgValues, Comparison, list_all};

const MEMBERS: &[&str] =
    &["0", "1", "10", "2", "2.5", "25", "3", "30", "a", "", "-1", "07", "ß", "2\0b", "(1"];

const SCORES: &[&str] = &[
    "0",
    "1",
    "1",
    "1",
    "2",
    "2",
    "2",
    "3",
    "3",
    "2.5",
    "-1",
    "-0",
    "0.1",
    "0.2",
    "0.3",
    "1e17",
    "1e300",
    "-1e-300",
    "inf",
    "-inf",
    "0x1.8p1",
    "4611686018427387904",
    "9007199254740993",
    "+7",
    ".5",
    "nan",
    "1e999",
    "x",
    "",
    " 1",
];

const RANGE_BOUNDS: &[&str] = &[
    "(0", "(1", "(1", "(2", "(2", "(2.5", "(3", "(3", "(", "0", "1", "2", "3", "-1", "-inf",
    "+inf", "[1", "[2", "[3", "[", "-", "-", "+", "+", "1e999", "0x2", "", " 3", "x", "nan", "-x",
];

const RANKS: &[&str] = &[
    "0",
    "0",
    "0",
    "1",
    "1",
    "2",
    "3",
    "-1",
    "-1",
    "-1",
    "-2",
    "-3",
    "5",
    "100",
    "-100",
    "(1",
    "(2",
    "[2",
    "[3",
    "+",
    "+",
    "-",
    "-",
    "9223372036854775807",
    "-9223372036854775808",
    "x",
];

pub const ARG_VALUES: ArgValues = ArgValues {
    keys: &["z", "z", "y", "w"],
    values: &[
        ("member", MEMBERS),
        ("score", SCORES),
        ("increment", SCORES),
        ("weight", &["1", "1", "1", "2", "2", "0", "-1", "0.1", "0.3", "inf", "-inf", "x"]),
        ("min", RANGE_BOUNDS),
        ("max", RANGE_BOUNDS),
        ("start", RANKS),
        ("stop", RANKS),
        ("offset", &["0", "0", "0", "1", "1", "2", "100", "-1", "x"]),
        ("count", &["0", "1", "2", "3", "-1", "100", "x", "9223372036854775807"]),
        ("limit", &["0", "1", "2", "3", "-1", "x"]),
        ("numkeys", &["1", "1", "1", "1", "1", "2", "2", "3", "0", "-1", "x"]),
        ("timeout", &["0.001", "0.001", "0.001", "0.001", "0.002", "0x1p-9", "-1", "inf", "x", ""]),
        ("MIN|MAX", &["MIN", "MAX", "min", "max", "Min", "MAX", "MID"]),
    ],
    comparisons: &[
        ("zrandmember", Comparison::Sample(|key| list_all("ZRANGE key 0 -1 WITHSCORES", key))),
        ("zscan", Comparison::Scan(2)),
    ],
};
