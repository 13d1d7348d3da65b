//! Finds the name that joins the keys of a script, such as that of a lock or a queue.
//!
//! A library derives its keys from a name that the application chooses: `guard:import` and
//! `guard-wake:import`, or `jobs` and `jobs:mail`. Its user cannot split the script, but can put
//! braces around the name.

use super::pattern::Pattern;

/// Stands in for the name. Every pattern masks a number.
const ANY: &[u8] = b"0";

/// The keys of one request, as patterns around their shared name.
pub struct SharedName<'a> {
    pub name: &'a [u8],
    /// The pattern of each key.
    pub patterns: Vec<String>,
    /// The same, with a hash tag around the name.
    pub tagged: Vec<String>,
}

impl<'a> SharedName<'a> {
    pub fn of(keys: &[&'a [u8]]) -> Option<SharedName<'a>> {
        let has_tag = |key: &&[u8]| key.contains(&b'{');
        let shortest = keys.iter().min_by_key(|key| key.len())?;
        if keys.len() < 2 || keys.iter().any(has_tag) {
            return None;
        }

        // A first segment is only a namespace, unless it is a key by itself.
        let candidates = Vec::from_iter(segments(shortest).filter(|part| !part.is_empty()));
        let is_prefix = candidates.len() == 1;
        let is_shared = |name: &&[u8]| keys.iter().all(|key| segments(key).any(|it| it == *name));
        let name = candidates.into_iter().skip(usize::from(!is_prefix)).rfind(is_shared)?;

        let with = |text: &[u8]| -> Vec<String> {
            keys.iter().map(|key| Pattern::of(&replaced(key, name, text)).text).collect()
        };
        let (patterns, tagged) = (with(ANY), with(&[b"{", ANY, b"}"].concat()));

        // If every key has a variable part besides, such as a user, the name may be a fixed word.
        if !patterns.iter().any(|pattern| pattern.matches('*').count() == 1) {
            return None;
        }

        // A namespace is no secret, and without it the reader would see only `*`.
        let shown = str::from_utf8(name).ok().filter(|name| {
            is_prefix && Pattern::of(format!("{name}:").as_bytes()).masked.is_empty()
        });
        let named = |all: Vec<String>| match shown {
            Some(name) => all.iter().map(|pattern| pattern.replacen('*', name, 1)).collect(),
            None => all,
        };
        let is_first = keys.iter().all(|key| key.starts_with(name));
        (is_first || !is_prefix).then(|| SharedName {
            name,
            patterns: named(patterns),
            tagged: named(tagged),
        })
    }
}

fn segments(key: &[u8]) -> impl Iterator<Item = &[u8]> {
    key.split(|byte| *byte == b':')
}

/// Replaces the first segment of `key` that is `name`.
fn replaced(key: &[u8], name: &[u8], text: &[u8]) -> Vec<u8> {
    let mut parts = Vec::from_iter(segments(key));
    if let Some(part) = parts.iter_mut().find(|part| **part == name) {
        *part = text;
    }
    parts.join(&b':')
}
