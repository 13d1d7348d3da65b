//! The BY and GET patterns of SORT.
//!
//! The rule (Redis 7.0, `sort.c: lookupKeyByPattern`): the element replaces the first `*`, and what
//! follows `->` names a hash field. `#` is the element itself. A pattern without `*` yields
//! nothing. These markers are recognized only before the first NUL byte.

use bytes::Bytes;

use crate::execute::Call;
use crate::{Value, c_text};

/// Returns the position of the pattern's first `*`.
pub(super) fn star(pattern: &[u8]) -> Option<usize> {
    until_nul(pattern).iter().position(|&byte| byte == b'*')
}

/// Looks up the string or hash field that `pattern` names for `element`.
pub(super) fn lookup_by_pattern(call: &mut Call, pattern: &[u8], element: &Bytes) -> Option<Bytes> {
    if until_nul(pattern) == b"#" {
        return Some(element.clone());
    }
    let star = star(pattern)?;
    let (before, after) = (&pattern[..star], &pattern[star + 1..]);
    let seen = until_nul(after);
    let arrow = seen.windows(2).position(|two| two == b"->").filter(|at| at + 2 < seen.len());
    let key = [before, element, &after[..arrow.unwrap_or(after.len())]].concat();
    match (call.lookup(&key)?, arrow) {
        (Value::Hash(hash), Some(arrow)) => hash.get(&after[arrow + 2..]).cloned(),
        (Value::Hash(_), None) | (_, Some(_)) => None,
        (value, None) => value.text().cloned(),
    }
}

fn until_nul(text: &[u8]) -> &[u8] {
    c_text(text, text.len())
}
