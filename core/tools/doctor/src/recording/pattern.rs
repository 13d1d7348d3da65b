//! Masks the variable parts of a key: `user:42:cart` becomes `user:*:cart`.
//!
//! No shape tells a user's name from a fixed word. So a pattern keeps only the key's first word,
//! which is its namespace, and the common words of `words.txt`.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::LazyLock;

const SEPARATORS: &[u8] = b":/|#{}";
/// The bytes between the words of one segment. Ids contain them too.
const JOINERS: &[u8] = b"-_.\x06";
/// The rest of a key is masked as a whole, once its pattern has this many bytes or masks.
const TEXT_BYTES_MAX: usize = 80;
pub const MASKS_MAX: usize = 6;
const WORD_BYTES_MAX: usize = 20;

/// A key with `*` for each variable part.
#[derive(Default)]
pub struct Pattern<'a> {
    pub text: String,
    /// The part of the key behind each `*`.
    pub masked: Vec<&'a [u8]>,
    /// The number of masks before the first word, such as the version in Django's `:1:page`.
    leading: Option<usize>,
}

impl<'a> Pattern<'a> {
    pub fn of(key: &'a [u8]) -> Pattern<'a> {
        let mut pattern = Pattern::default();
        if key.is_empty() {
            pattern.text.push_str("\"\"");
        }
        let mut start = 0;
        for segment in key.split(|byte| SEPARATORS.contains(byte)) {
            if pattern.text.len() > TEXT_BYTES_MAX || pattern.masked.len() + 1 == MASKS_MAX {
                pattern.mask(&key[start..]);
                break;
            }
            let end = start + segment.len();
            let is_first = pattern.leading.is_none() && end < key.len();
            let is_tag = key.get(end) == Some(&b'}');
            let variable = match is_first && !is_tag && is_namespace(segment) {
                true => None,
                false => variable_part(segment),
            };
            if let Some(variable) = variable {
                pattern.keep(&segment[..variable.start]);
                pattern.mask(&segment[variable.clone()]);
                pattern.keep(&segment[variable.end..]);
            } else {
                pattern.keep(segment);
            }
            pattern.text.extend(key.get(end).copied().map(char::from));
            start = end + 1;
        }
        pattern
    }

    fn keep(&mut self, words: &[u8]) {
        if !words.is_empty() {
            self.leading.get_or_insert(self.masked.len());
        }
        let shown = words.iter().take(TEXT_BYTES_MAX).filter(|byte| byte.is_ascii_graphic());
        self.text.extend(shown.copied().map(char::from));
    }

    fn mask(&mut self, part: &'a [u8]) {
        self.text.push('*');
        self.masked.push(part);
    }

    /// The masked parts after the first word, each with the index of its mask.
    fn ids(&self) -> impl Iterator<Item = (usize, &'a [u8])> {
        self.masked.iter().copied().enumerate().skip(self.leading.unwrap_or(MASKS_MAX))
    }

    /// The index of the mask that hides `id`.
    pub fn mask_of(&self, id: &[u8]) -> Option<usize> {
        self.ids().find(|(_, own)| *own == id).map(|(index, _)| index)
    }
}

/// The id that all keys have, and that a hash tag could therefore enclose.
pub fn joining_id<'a>(keys: &[Pattern<'a>]) -> Option<&'a [u8]> {
    let is_common = |id: &[u8]| keys.iter().all(|key| key.mask_of(id).is_some());
    // If each key also has an id of its own, the common part is a namespace, such as a year.
    let has_no_other = |key: &&Pattern| key.ids().all(|(_, id)| is_common(id) || !has_digit(id));
    if keys.len() < 2 || keys.iter().any(|key| key.text.contains(['{', '}'])) {
        return None;
    }
    let ids = keys.iter().find(has_no_other)?.ids().map(|(_, id)| id);
    ids.filter(|id| is_common(id)).max_by_key(|id| has_digit(id))
}

pub fn has_digit(part: &[u8]) -> bool {
    part.iter().any(u8::is_ascii_digit)
}

/// Puts a hash tag around one mask of a pattern.
pub fn with_tag(pattern: &str, mask: usize) -> String {
    let mut tagged = pattern.to_owned();
    if let Some((at, _)) = pattern.match_indices('*').nth(mask) {
        tagged.replace_range(at..=at, "{*}");
    }
    tagged
}

/// Masks the namespace of a pattern too.
pub fn anonymized(pattern: &str) -> String {
    let runs =
        pattern.as_bytes().chunk_by(|a, b| a.is_ascii_alphanumeric() && b.is_ascii_alphanumeric());
    let shown = runs.map(|run| match run[0].is_ascii_alphanumeric() && !is_common_word(run) {
        true => "app".into(),
        false => String::from_utf8_lossy(run),
    });
    shown.collect()
}

/// The span from the first to the last word of `segment` that is not common.
fn variable_part(segment: &[u8]) -> Option<Range<usize>> {
    if segment.contains(&b'@') {
        return Some(0..segment.len());
    }
    let (mut start, mut span) = (0, None::<Range<usize>>);
    for word in segment.split(|byte| JOINERS.contains(byte)) {
        if !word.is_empty() && !is_common_word(word) {
            span = Some(span.map_or(start, |span| span.start)..start + word.len());
        }
        start += word.len() + 1;
    }

    // A random id can begin or end with a joiner.
    let Range { start, end } = span?;
    let is_bare = |part: &[u8]| part.iter().all(|byte| JOINERS.contains(byte));
    let start = if is_bare(&segment[..start]) { 0 } else { start };
    Some(start..if is_bare(&segment[end..]) { segment.len() } else { end })
}

fn is_namespace(segment: &[u8]) -> bool {
    let capitals = segment.iter().filter(|byte| byte.is_ascii_uppercase()).count();
    let is_hex = segment.len() > 4 && segment.iter().all(u8::is_ascii_hexdigit);
    segment.len() <= WORD_BYTES_MAX
        && segment.iter().all(|byte| byte.is_ascii_alphabetic() || b"-_".contains(byte))
        && (capitals <= 2 || capitals == segment.len())
        && !is_hex
}

/// Whether `word` is a version such as `v2`, or consists of listed words in camel case.
fn is_common_word(word: &[u8]) -> bool {
    let mut parts = word.chunk_by(|a, b| !(a.is_ascii_lowercase() && b.is_ascii_uppercase()));
    matches!(word, [b'v', b'0'..=b'9'])
        || word.len() <= WORD_BYTES_MAX
            && word.iter().all(u8::is_ascii_alphabetic)
            && parts.all(|part| WORDS.contains(&part.to_ascii_lowercase()))
}

/// The listed words, with their regular inflections.
static WORDS: LazyLock<BTreeSet<Vec<u8>>> = LazyLock::new(|| {
    let forms = |word: &str| {
        let stem = word.trim_end_matches('e');
        let plural = word.strip_suffix('y').map_or(format!("{stem}es"), |own| format!("{own}ies"));
        [word.to_owned(), format!("{word}s"), plural, format!("{stem}ed"), format!("{stem}ing")]
    };
    include_str!("words.txt").split_whitespace().flat_map(forms).map(String::into_bytes).collect()
});
