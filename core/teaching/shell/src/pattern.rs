//! The patterns of grep, sed, awk and wildcards: single characters and sets, each perhaps repeated.
//!
//! There are no groups, so a match takes one pass over the text for each item of the pattern.

use std::str::Chars;

const ITEMS_MAX: usize = 200;

struct Item {
    ranges: Vec<(char, char)>,
    is_negated: bool,
    is_repeated: bool,
}

impl Item {
    fn one(character: char) -> Item {
        Item { ranges: vec![(character, character)], is_negated: false, is_repeated: false }
    }

    fn any() -> Item {
        Item { ranges: Vec::new(), is_negated: true, is_repeated: false }
    }

    fn accepts(&self, character: char, ignores_case: bool) -> bool {
        let has = |own: char| self.ranges.iter().any(|&(low, high)| (low..=high).contains(&own));
        let has_other =
            || has(character.to_ascii_lowercase()) || has(character.to_ascii_uppercase());
        (has(character) || ignores_case && has_other()) != self.is_negated
    }
}

#[derive(Default)]
pub(crate) struct Pattern {
    items: Vec<Item>,
    is_at_start: bool,
    is_at_end: bool,
    pub ignores_case: bool,
}

impl Pattern {
    pub fn fixed(text: &str) -> Option<Pattern> {
        Pattern { items: text.chars().map(Item::one).collect(), ..Pattern::default() }.bounded()
    }

    /// Reads a regular expression of `.`, `[...]`, `*`, `^` and `$`; `None` for any other.
    pub fn regex(text: &str, is_extended: bool) -> Option<Pattern> {
        let mut pattern = Pattern { is_at_start: text.starts_with('^'), ..Pattern::default() };
        let mut rest = text.strip_prefix('^').unwrap_or(text).chars();
        while let Some(character) = rest.next() {
            match character {
                '$' if rest.as_str().is_empty() => pattern.is_at_end = true,
                '(' | ')' | '{' | '|' | '+' | '?' | '^' | '$' if is_extended => return None,
                '*' => pattern.items.last_mut()?.is_repeated = true,
                '.' => pattern.items.push(Item::any()),
                '[' => pattern.items.push(set(&mut rest, false)?),
                '\\' => match rest.next()? {
                    's' => pattern.items.push(set(&mut "[:space:]]".chars(), false)?),
                    own if ".*[]^$\\/-&#\" ".contains(own) => pattern.items.push(Item::one(own)),
                    own if is_extended && "(){}|+?".contains(own) => {
                        pattern.items.push(Item::one(own));
                    }
                    _ => return None,
                },
                _ => pattern.items.push(Item::one(character)),
            }
        }
        pattern.bounded()
    }

    /// Reads the wildcards of one component of a path.
    pub fn glob(text: &str) -> Option<Pattern> {
        let mut items = Vec::new();
        let mut rest = text.chars();
        while let Some(character) = rest.next().filter(|_| items.len() <= ITEMS_MAX) {
            items.push(match character {
                '*' => Item { is_repeated: true, ..Item::any() },
                '?' => Item::any(),
                '[' if rest.as_str().contains(']') => set(&mut rest, true)?,
                '\\' => Item::one(rest.next()?),
                _ => Item::one(character),
            });
        }
        Pattern { items, is_at_start: true, is_at_end: true, ignores_case: false }.bounded()
    }

    fn bounded(self) -> Option<Pattern> {
        let size: usize = self.items.iter().map(|item| item.ranges.len().max(1)).sum();
        (size <= ITEMS_MAX).then_some(self)
    }

    pub fn is_in(&self, text: &str) -> bool {
        self.ends(&Vec::from_iter(text.chars())).iter().any(Option::is_some)
    }

    /// For each position up to the end of `text`, the end of the longest match that begins there.
    pub fn ends(&self, text: &[char]) -> Vec<Option<usize>> {
        let is_end = |at: &usize| !self.is_at_end || *at == text.len();
        let mut ends = Vec::from_iter((0..=text.len()).map(|at| Some(at).filter(is_end)));

        // Before each round, `ends` describes the items after this one.
        for item in self.items.iter().rev() {
            let accepts = |at: usize| item.accepts(text[at], self.ignores_case);
            if item.is_repeated {
                for at in (0..text.len()).rev().filter(|&at| accepts(at)) {
                    ends[at] = ends[at].max(ends[at + 1]);
                }
            } else {
                for at in 0..text.len() {
                    ends[at] = ends[at + 1].filter(|_| accepts(at));
                }
                ends[text.len()] = None;
            }
        }

        if self.is_at_start {
            ends[1..].fill(None);
        }
        ends
    }
}

/// Reads a set after its `[`.
fn set(rest: &mut Chars, is_glob: bool) -> Option<Item> {
    let text = rest.as_str();
    let is_negated = text.starts_with('^') || is_glob && text.starts_with('!');
    *rest = text[usize::from(is_negated)..].chars();

    let mut ranges = Vec::new();
    loop {
        let low = match rest.next()? {
            ']' if !ranges.is_empty() => {
                return Some(Item { ranges, is_negated, is_repeated: false });
            }
            '[' if rest.as_str().starts_with([':', '.', '=']) => {
                let (class, after) = rest.as_str().split_once(":]")?;
                ranges.extend_from_slice(match class {
                    ":space" => &[(' ', ' '), ('\t', '\r')],
                    ":digit" => &[('0', '9')],
                    _ => return None,
                });
                *rest = after.chars();
                continue;
            }
            '\\' if is_glob => rest.next()?,
            // grep, sed and awk each read it in their own way.
            '\\' => return None,
            character => character,
        };

        let is_range = rest.as_str().starts_with('-') && !rest.as_str().starts_with("-]");
        let high = if is_range { rest.nth(1)? } else { low };
        if high < low && !is_glob {
            return None;
        }
        ranges.push((low, high));
    }
}
