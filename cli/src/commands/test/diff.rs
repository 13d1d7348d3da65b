//! The line diff that `hashslot test --update` reports.

use serde::Serialize;
use similar::{Algorithm, capture_diff_slices};

/// A removed or added line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Change {
    /// The one-based line number: in the old file if removed, in the new file if added.
    pub line: usize,
    pub way: ChangeKind,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ChangeKind {
    Went,
    Came,
}

impl Change {
    /// Returns the line changes that turn `old` into `new`.
    pub fn between(old: &str, new: &str) -> Vec<Change> {
        let (old, new): (Vec<&str>, Vec<&str>) = (old.lines().collect(), new.lines().collect());
        let edits = capture_diff_slices(Algorithm::Myers, &old, &new);
        let changes = edits.iter().flat_map(|edit| edit.iter_changes(&old, &new));
        changes
            .filter_map(|change| {
                let (index, way) = match (change.old_index(), change.new_index()) {
                    (Some(index), None) => (index, ChangeKind::Went),
                    (None, Some(index)) => (index, ChangeKind::Came),
                    _ => return None,
                };
                Some(Change { line: index + 1, way, text: change.value().to_owned() })
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(old: &str, new: &str) -> String {
        let changes = Change::between(old, new);
        let line = |change: &Change| {
            let sign = if change.way == ChangeKind::Went { '-' } else { '+' };
            format!("{}{sign}{}", change.line, change.text)
        };
        changes.iter().map(line).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn only_what_differs_is_shown() {
        assert_eq!(shown("a\nb\nc\n", "a\nx\nc\n"), "2-b 2+x");
        assert_eq!(shown("a\nb\nc\nd", "a\nc\nd\ne"), "2-b 4+e");
        assert_eq!(shown("a", "a"), "");
        assert_eq!(shown("", "a\nb"), "1+a 2+b");
    }
}
