//! The terminal's command history.

/// The maximum number of lines in the history.
const LINES_MAX: usize = 500;

/// The entered lines, oldest first, and the position while browsing them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct History {
    lines: Vec<String>,
    /// The index of the recalled line; `None` while a new line is being typed.
    at: Option<usize>,
    /// The unfinished input, saved when browsing began.
    draft: String,
}

impl History {
    /// Appends an entered line, unless it repeats the previous one.
    pub fn add(&mut self, line: &str) {
        if self.lines.last().map(String::as_str) != Some(line) {
            self.lines.push(line.to_owned());
        }
        let surplus = self.lines.len().saturating_sub(LINES_MAX);
        self.lines.drain(..surplus);
        self.at = None;
    }

    /// Moves to the previous line; `None` at the oldest. `typed` is saved as the draft when
    /// browsing begins.
    pub fn older(&mut self, typed: &str) -> Option<String> {
        let to = match self.at {
            Some(at) => at.checked_sub(1)?,
            None => {
                typed.clone_into(&mut self.draft);
                self.lines.len().checked_sub(1)?
            }
        };
        self.at = Some(to);
        self.lines.get(to).cloned()
    }

    /// Moves to the next line, or past the newest to the draft; `None` if not browsing.
    pub fn newer(&mut self) -> Option<String> {
        let to = self.at? + 1;
        match self.lines.get(to) {
            Some(line) => {
                self.at = Some(to);
                Some(line.clone())
            }
            None => {
                self.at = None;
                Some(self.draft.clone())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_come_back_and_so_does_the_draft() {
        let mut history = History::default();
        assert_eq!(history.older("x"), None);
        for line in ["GET a", "GET b", "GET b"] {
            history.add(line);
        }
        assert_eq!(history.older("draft").as_deref(), Some("GET b"));
        assert_eq!(history.older("GET b").as_deref(), Some("GET a"));
        assert_eq!(history.older("GET a"), None);
        assert_eq!(history.newer().as_deref(), Some("GET b"));
        assert_eq!(history.newer().as_deref(), Some("draft"));
        assert_eq!(history.newer(), None);
    }
}
