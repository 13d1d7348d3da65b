//! Lists and ranges in braces: `{a,b}`, `{1..6}`, `{9..1..2}` and `{a..e}`.

use std::ops::Range;

use crate::Problem;
use crate::reader::Reader;
use crate::syntax::Word;

/// The most numbers in a range: one for each slot.
const RANGE_MAX: usize = 16_384;
/// The most braces and commas in one word, which bounds the recursion.
const MARKS_MAX: usize = 200;

impl Reader<'_> {
    /// The texts that the braces of a word stand for, still with their quotes.
    pub fn alternatives(&mut self, word: &Word) -> Result<Vec<String>, Problem> {
        if word.marks.len() > MARKS_MAX {
            return Err(Problem::TooLarge);
        }
        self.expand_braces(word, 0..word.source.len())
    }

    fn expand_braces(&mut self, word: &Word, span: Range<usize>) -> Result<Vec<String>, Problem> {
        let source = &word.source;
        let marks = Vec::from_iter(word.marks.iter().copied().filter(|at| span.contains(at)));
        for index in 0..marks.len() {
            self.spend(marks.len())?;
            let Some(cuts) = group(source, &marks[index..]) else { continue };
            let (open, close) = (cuts[0], cuts[cuts.len() - 1]);

            let mut middles = Vec::new();
            if cuts.len() > 2 {
                for pair in cuts.windows(2) {
                    middles.extend(self.expand_braces(word, pair[0] + 1..pair[1])?);
                }
            } else if let Some(values) = sequence(&source[open + 1..close])? {
                middles = values;
            } else {
                continue;
            }

            let endings = self.expand_braces(word, close + 1..span.end)?;
            let mut all = Vec::new();
            for middle in &middles {
                for ending in &endings {
                    let text = format!("{}{middle}{ending}", &source[span.start..open]);
                    self.spend(text.len())?;
                    all.push(text);
                }
            }
            return Ok(all);
        }
        Ok(vec![source[span].to_owned()])
    }
}

/// The offsets of the `{` at the first mark, of its own commas, and of its `}`.
fn group(source: &str, marks: &[usize]) -> Option<Vec<usize>> {
    let mut cuts = Vec::new();
    let mut depth = 0;
    for &at in marks {
        let mark = source.as_bytes()[at];
        depth += usize::from(mark == b'{');
        if depth == 1 {
            cuts.push(at);
        }
        match (mark, depth) {
            (_, 0) => return None,
            (b'}', 1) => return Some(cuts),
            (b'}', _) => depth -= 1,
            _ => {}
        }
    }
    None
}

/// The values of `FIRST..LAST` or `FIRST..LAST..STEP`; `None` for any other text.
fn sequence(inside: &str) -> Result<Option<Vec<String>>, Problem> {
    let (first, last, step) = match Vec::from_iter(inside.split(".."))[..] {
        [first, last] => (first, last, "1"),
        [first, last, step] => (first, last, step),
        _ => return Ok(None),
    };
    let Ok(step) = step.parse::<i64>() else { return Ok(None) };
    let between = |first: i64, last: i64| {
        let step = i128::from(step).abs().max(1);
        range(first.into(), if first <= last { step } else { -step }, last.into())
    };

    if let (Ok(from), Ok(to)) = (first.parse(), last.parse()) {
        let is_padded = |text: &str| {
            let digits = text.trim_start_matches('-');
            digits.len() > 1 && digits.starts_with('0')
        };
        let width =
            if is_padded(first) || is_padded(last) { first.len().max(last.len()) } else { 0 };
        if width > MARKS_MAX {
            return Err(Problem::TooLarge);
        }
        return Ok(Some(between(from, to)?.iter().map(|own| format!("{own:0width$}")).collect()));
    }

    let (&[from], &[to]) = (first.as_bytes(), last.as_bytes()) else { return Ok(None) };
    if !from.is_ascii_alphabetic() || !to.is_ascii_alphabetic() {
        return Ok(None);
    }
    // Between the two cases lie a backslash and a backtick.
    if from.is_ascii_lowercase() != to.is_ascii_lowercase() {
        return Err(Problem::Unsupported(format!("{{{inside}}}")));
    }
    let codes = between(from.into(), to.into())?;
    Ok(Some(codes.iter().map(|&code| char::from(code as u8).to_string()).collect()))
}

/// The numbers of `seq FIRST STEP LAST`.
pub(crate) fn range(first: i128, step: i128, last: i128) -> Result<Vec<i128>, Problem> {
    let numbers = std::iter::successors(Some(first), |number| number.checked_add(step));
    let numbers = numbers.take_while(|&own| if step > 0 { own <= last } else { own >= last });
    let numbers = Vec::from_iter(numbers.take(RANGE_MAX + 1));
    if numbers.len() > RANGE_MAX { Err(Problem::TooLarge) } else { Ok(numbers) }
}
