//! Argument values for list commands.
//!
//! Elements are few, so that searches often match, and indexes are mostly in range. Blocking
//! commands get very short timeouts.

use super::ArgValues;

const ELEMENTS: &[&str] = &[
    "a",
    "a",
    "b",
    "b",
    "c",
    "",
    "10",
    "010",
    "-1",
    "-70000",
    "9223372036854775807",
    "an element that is longer than sixty-three bytes, which takes one more byte to say",
];

const INDEXES: &[&str] = &[
    "0",
    "1",
    "2",
    "3",
    "-1",
    "-2",
    "-3",
    "100",
    "-100",
    "9223372036854775807",
    "-9223372036854775808",
    "x",
    "",
];

const NUMBERS: &[&str] = &["0", "1", "1", "2", "3", "100", "9223372036854775807", "-1", "x", "01"];

pub const ARG_VALUES: ArgValues = ArgValues {
    keys: &["l", "l", "m"],
    values: &[
        ("element", ELEMENTS),
        ("pivot", ELEMENTS),
        ("index", INDEXES),
        ("start", INDEXES),
        ("stop", INDEXES),
        ("count", &["0", "1", "2", "-1", "-2", "100", "-9223372036854775808", "x", ""]),
        ("rank", &["1", "1", "2", "3", "-1", "-1", "-2", "0", "-9223372036854775808", "x"]),
        ("num-matches", NUMBERS),
        ("len", NUMBERS),
        ("numkeys", &["1", "1", "1", "1", "1", "1", "2", "2", "3", "0", "-1", "x"]),
        ("timeout", &["0.001", "0.001", "0.001", "0.001", "0.002", "1e-3", "-1", "inf", "x", ""]),
        ("LEFT|RIGHT", &["LEFT", "LEFT", "left", "RIGHT", "RIGHT", "Right", "MIDDLE"]),
        ("BEFORE|AFTER", &["BEFORE", "before", "AFTER", "After", "BEHIND"]),
    ],
    comparisons: &[],
};
