//! Counts with their nouns, for the output of the CLI, which is always in English.

/// Formats `count` with the form of its noun: `1 node`, `3 nodes`.
pub fn counted(count: usize, one: &str, other: &str) -> String {
    format!("{count} {}", if count == 1 { one } else { other })
}
