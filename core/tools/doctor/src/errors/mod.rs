//! The known errors of servers, tools and client libraries, and their recognition in a line.
//!
//! `servers` and `libraries` have the patterns. A pattern matches anywhere in a line, and ignores
//! case unless it has only capitals. `#` stands for a digit.

mod kind;
mod libraries;
mod library;
mod servers;
mod settings;

use std::sync::LazyLock;

pub use kind::ErrorKind;
pub use library::Library;
pub use settings::{Client, ClientOption};

/// The most bytes of a line that are searched.
const LINE_BYTES_MAX: usize = 4_000;
const BUCKETS: usize = 1 << 12;

/// The patterns of one kind of error.
type Row = (ErrorKind, &'static [&'static str]);

/// What the patterns find in one line.
#[derive(Clone, Copy, Default)]
pub struct Matches {
    /// A bit for each [`ErrorKind`] that matches.
    kinds: u128,
    /// The first kind that matches, with its pattern.
    best: Option<(ErrorKind, &'static str)>,
    /// Whether a pattern matches that only Redis and its clients print.
    pub is_specific: bool,
    /// The library that has printed the line, or that the line names.
    pub library: Option<Library>,
}

impl Matches {
    /// The most informative error of the line. A library often wraps it in errors of its own.
    pub fn kind(&self) -> Option<ErrorKind> {
        self.best.map(|(kind, _)| kind)
    }

    /// A text that matches [`Matches::kind`], and has nothing else of the line.
    pub fn excerpt(&self) -> Option<String> {
        self.best.map(|(_, pattern)| pattern.replace('#', "0"))
    }

    pub fn has(&self, kind: ErrorKind) -> bool {
        self.kinds >> kind as u32 & 1 == 1
    }
}

#[derive(Clone, Copy)]
struct Pattern {
    text: &'static str,
    /// `None` for the name of a library.
    kind: Option<ErrorKind>,
    library: Option<Library>,
    is_specific: bool,
}

/// The patterns, by the [`bucket`] of their first bytes.
static INDEX: LazyLock<Vec<Vec<Pattern>>> = LazyLock::new(|| {
    let mut index = vec![Vec::new(); BUCKETS];
    patterns().for_each(|pattern| index[bucket(pattern.text.as_bytes())].push(pattern));
    index
});

fn patterns() -> impl Iterator<Item = Pattern> {
    let of_rows = |rows: &'static [Row], library, is_specific| {
        rows.iter().flat_map(move |&(kind, texts)| {
            texts.iter().map(move |&text| Pattern { text, kind: Some(kind), library, is_specific })
        })
    };
    let of_library = move |&(library, rows): &(Library, &'static [Row])| {
        let name =
            move |&text| Pattern { text, kind: None, library: Some(library), is_specific: false };
        of_rows(rows, Some(library), true).chain(library.markers().iter().map(name))
    };
    let shared = [servers::TOOLS, servers::REPLIES, libraries::OTHERS];
    (shared.into_iter().flat_map(move |rows| of_rows(rows, None, true)))
        .chain(of_rows(libraries::RUNTIMES, None, false))
        .chain(libraries::BY_LIBRARY.iter().flat_map(of_library))
}

/// A hash of the first three bytes that ignores their case.
fn bucket(bytes: &[u8]) -> usize {
    bytes[..3].iter().fold(0, |hash, byte| hash * 31 + usize::from(byte | 0x20)) % BUCKETS
}

impl Pattern {
    fn is_at(&self, line: &[u8], at: usize) -> bool {
        let text = self.text.as_bytes();
        let Some(found) = line.get(at..at + text.len()) else { return false };
        let is_same = |is_equal: fn(&u8, &u8) -> bool| {
            text.iter().zip(found).all(|(wanted, found)| match wanted {
                b'#' => found.is_ascii_digit(),
                _ => is_equal(wanted, found),
            })
        };
        let is_word_start = at == 0 || !line[at - 1].is_ascii_alphanumeric();
        is_same(u8::eq_ignore_ascii_case)
            && (text.iter().any(u8::is_ascii_lowercase) || is_word_start && is_same(u8::eq))
    }
}

/// Searches `line` for all patterns, in time linear in its length.
pub fn find(line: &str) -> Matches {
    const { assert!((ErrorKind::Harmless as u32) < u128::BITS) };
    let (line, index) = (&line.as_bytes()[..line.len().min(LINE_BYTES_MAX)], &*INDEX);
    let (mut matches, mut has_recovered) = (Matches::default(), false);
    for (at, start) in line.windows(3).enumerate() {
        for pattern in index[bucket(start)].iter().filter(|pattern| pattern.is_at(line, at)) {
            matches.library = matches.library.or(pattern.library);
            matches.is_specific |= pattern.is_specific;
            let Some(kind) = pattern.kind else { continue };
            matches.kinds |= 1 << kind as u32;
            // A library can quote an error from which it has recovered.
            let is_recovery = kind == ErrorKind::Harmless && pattern.library.is_some();
            if !has_recovered && (is_recovery || matches.kind().is_none_or(|best| kind < best)) {
                has_recovered = is_recovery;
                matches.best = Some((kind, pattern.text));
            }
        }
    }
    matches
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_pattern_is_found_in_its_own_text() {
        for Pattern { text, kind, library, .. } in patterns() {
            let found = find(&text.replace('#', "7"));
            assert!(kind.map_or(found.library == library, |kind| found.has(kind)), "{text}");
        }
    }

    #[test]
    fn a_code_is_a_word_in_capitals() {
        assert_eq!(find("-ASK 12 192.0.2.1:7000").kind(), Some(ErrorKind::Redirect));
        assert_eq!(find("TASK 12, ask 3 people, ASK me").kind(), None);
    }
}
