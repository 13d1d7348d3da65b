//! The plain replacements of sed in the scripts of containers, which the doctor applies itself.

/// The rule `s/OLD/NEW/` of sed, with plain text on both sides.
pub struct Substitution {
    old: String,
    new: String,
    is_global: bool,
}

impl Substitution {
    /// Returns `None` for any other rule, or a regular expression.
    pub fn parse(rule: &str) -> Option<Substitution> {
        let plain = rule.replace("\\$", "$");
        let parts: Vec<&str> = plain.split(plain.chars().nth(1)?).collect();
        let ["s", old, new, flag @ ("" | "g")] = parts[..] else { return None };
        let is_pattern =
            old.is_empty() || old.ends_with('$') || plain.contains(['\\', '*', '[', '^', '&']);
        (!is_pattern).then(|| Substitution {
            old: old.into(),
            new: new.into(),
            is_global: flag == "g",
        })
    }

    /// The most bytes that the rule adds to `text`.
    pub fn growth(&self, text: &str) -> usize {
        text.matches(&self.old).count().saturating_mul(self.new.len())
    }

    /// Applies the rule to each line.
    pub fn apply(&self, text: &str) -> String {
        let count = if self.is_global { usize::MAX } else { 1 };
        text.split_inclusive('\n').map(|line| line.replacen(&self.old, &self.new, count)).collect()
    }
}
