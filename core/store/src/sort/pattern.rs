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
    seen_in_c(pattern).iter().position(|&byte| byte == b'*')
}

/// Looks up the string or hash field that `pattern` names for `element`.
pub(super) fn value_by(call: &mut Call, pattern: &[u8], element: &Bytes) -> Option<Bytes> {
    if seen_in_c(pattern) == b"#" {
        return Some(element.clone());
    }
    let star = star(pattern)?;
    let (before, after) = (&pattern[..star], &pattern[star + 1..]);
    let seen = seen_in_c(after);
    let arrow = seen.windows(2).position(|two| two == b"->").filter(|at| at + 2 < seen.len());
    let key = [before, element, &after[..arrow.unwrap_or(after.len())]].concat();
    match (call.lookup(&key)?, arrow) {
        (Value::Hash(hash), Some(arrow)) => hash.get(&after[arrow + 2..]).cloned(),
        (Value::Hash(_), None) | (_, Some(_)) => None,
        (value, None) => value.text().cloned(),
    }
}

fn seen_in_c(text: &[u8]) -> &[u8] {
    c_text(text, text.len())
}
