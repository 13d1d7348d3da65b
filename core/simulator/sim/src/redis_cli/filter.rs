//! The programs that may follow `redis-cli |`.

use std::fmt;

use hashslot_base::quote_arg;

/// A program that filters lines of output.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Filter {
    /// `grep [-i] [-v] PATTERN`. The pattern is literal text, with `|` between alternatives, and
    /// `^` and `$` as anchors.
    Grep { pattern: String, ignores_case: bool, is_inverted: bool },
    /// `head -n COUNT`.
    Head(usize),
    /// `wc -l`.
    CountLines,
}

impl Filter {
    /// Parses a program with its arguments; `None` if it is not supported.
    pub fn parse(words: &[&str]) -> Option<Filter> {
        match words {
            ["grep" | "egrep", options @ .., pattern] => {
                let letters: Option<String> =
                    options.iter().map(|it| it.strip_prefix('-')).collect();
                let letters = letters.filter(|it| it.chars().all(|it| "ivEeF".contains(it)))?;
                let (ignores_case, is_inverted) = (letters.contains('i'), letters.contains('v'));
                Some(Filter::Grep { pattern: (*pattern).to_owned(), ignores_case, is_inverted })
            }
            ["head"] => Some(Filter::Head(10)),
            ["head", "-n", count] => count.parse().ok().map(Filter::Head),
            ["head", count] => {
                count.strip_prefix('-')?.trim_start_matches('n').parse().ok().map(Filter::Head)
            }
            ["wc", "-l"] => Some(Filter::CountLines),
            _ => None,
        }
    }

    /// Passes `text` through all filters.
    pub fn apply_all(filters: &[Filter], text: &str) -> String {
        let lines: Vec<String> = text.lines().map(str::to_owned).collect();
        let lines = filters.iter().fold(lines, |lines, filter| filter.apply(lines));
        lines.iter().flat_map(|line| [line, "\n"]).collect()
    }

    fn apply(&self, mut lines: Vec<String>) -> Vec<String> {
        match self {
            Filter::Grep { pattern, ignores_case, is_inverted } => {
                let fold = |it: &str| if *ignores_case { it.to_lowercase() } else { it.to_owned() };
                let pattern = fold(&pattern.replace("\\|", "|"));
                lines.retain(|line| matches(&pattern, &fold(line)) != *is_inverted);
            }
            Filter::Head(count) => lines.truncate(*count),
            Filter::CountLines => lines = vec![lines.len().to_string()],
        }
        lines
    }
}

fn matches(pattern: &str, line: &str) -> bool {
    pattern.split('|').any(|it| match (it.strip_prefix('^'), it.strip_suffix('$')) {
        (Some(rest), Some(_)) => rest.strip_suffix('$') == Some(line),
        (Some(start), None) => line.starts_with(start),
        (None, Some(end)) => line.ends_with(end),
        (None, None) => line.contains(it),
    })
}

impl fmt::Display for Filter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Filter::Grep { pattern, ignores_case, is_inverted } => {
                let case = if *ignores_case { " -i" } else { "" };
                let inverted = if *is_inverted { " -v" } else { "" };
                let is_word = pattern.chars().all(|it| it.is_ascii_alphanumeric() || it == '_');
                let mut quoted = quote_arg(pattern.as_bytes());
                if !is_word {
                    quoted.clear();
                    hashslot_base::push_quoted(&mut quoted, pattern.as_bytes());
                }
                write!(f, "grep{case}{inverted} {quoted}")
            }
            Filter::Head(count) => write!(f, "head -n {count}"),
            Filter::CountLines => f.write_str("wc -l"),
        }
    }
}
