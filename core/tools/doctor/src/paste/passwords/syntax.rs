//! Masks the syntax of YAML and shells that the search for passwords would misread.

use std::ops::Range;

use super::{VALUE_BYTES_MAX, is_variable, runs};
use crate::paste::{head, is_among};

/// The Compose keys whose values are only names, such as `redis_password` for a secret.
const NAMING_KEYS: &str = "image secrets configs depends_on networks volumes links env_file";

/// `$NAME`, `$$NAME`, `${NAME:-default}` or `$(cat FILE)`.
pub struct Reference<'a> {
    pub span: Range<usize>,
    /// Empty for a file.
    pub name: &'a str,
    pub default: Option<Range<usize>>,
}

pub fn is_name_part(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

/// The reference that starts at the byte `at`.
pub fn reference(line: &str, at: usize) -> Option<Reference<'_>> {
    let text = head(&line[at..], VALUE_BYTES_MAX);
    let body = text.strip_prefix("$$").or_else(|| text.strip_prefix('$'))?;
    let start = at + text.len() - body.len();
    if body.starts_with("(cat ") || body.starts_with("(<") {
        return Some(Reference { span: at..start + body.find(')')? + 1, name: "", default: None });
    }
    let inner = body.strip_prefix('{').unwrap_or(body);
    let name = inner.split(|c| !is_name_part(c)).next().filter(|name| !name.is_empty())?;
    if !body.starts_with('{') {
        return Some(Reference { span: at..start + name.len(), name, default: None });
    }
    let mut depth = 0;
    let close = body.bytes().position(|byte| {
        depth += i32::from(byte == b'{') - i32::from(byte == b'}');
        depth == 0
    })?;
    let end = start + close;
    let default = body[1 + name.len()..close].trim_start_matches(':').strip_prefix(['-', '=']);
    Some(Reference { span: at..end + 1, name, default: default.map(|text| end - text.len()..end) })
}

/// All references in `line`, also nested ones.
pub fn references(line: &str) -> impl Iterator<Item = Reference<'_>> {
    line.match_indices('$').filter_map(|(at, _)| reference(line, at))
}

/// Returns `line` with the same byte offsets, and with each password set off by spaces or quotes.
pub fn masked(line: &str) -> String {
    let key = line.trim_start().split_once(": ").map_or("", |(key, _)| key);
    if is_among(key, NAMING_KEYS) && !line.contains('#') {
        return " ".repeat(line.len());
    }
    let mut bytes = line.replace('\t', " ").into_bytes();
    for word in runs(line, |c| is_name_part(c) || c == '-') {
        let (before, after) = (&line[..word.start], &line[word.end..]);
        let name = line[word.clone()].to_ascii_lowercase();
        let is_path = before.ends_with('/') && !after.starts_with('=') || after.starts_with(":/");
        if is_variable(&name) && (is_path || name.ends_with("empty_password")) {
            bytes[word].fill(b'x');
        }
    }
    for Reference { span, default, .. } in references(line) {
        // Such a default has options or a URL, which can have a password of their own.
        match default.filter(|text| ["--", "://"].iter().any(|s| line[text.clone()].contains(s))) {
            Some(text) => {
                bytes[span.start..text.start].fill(b' ');
                bytes[text.end] = b' ';
            }
            None => bytes[span].fill(b'$'),
        }
    }
    mask_escapes(line, &mut bytes);
    if [": [", ": {"].iter().any(|mark| line.contains(mark)) || line.trim_start().starts_with('[') {
        mask_flow(&mut bytes);
    }
    String::from_utf8(bytes).expect("only whole characters were replaced")
}

/// Turns `\"` into a quote, and the `\n` of a printed text into spaces.
fn mask_escapes(line: &str, bytes: &mut [u8]) {
    for (at, _) in line.match_indices("\\\"") {
        let after = line[at + 2..].chars().next();
        if line[..at].ends_with([' ', '=']) {
            bytes[at] = b' ';
        } else if after.is_none_or(|next| " \"';".contains(next)) {
            bytes[at..at + 2].copy_from_slice(b"\" ");
        }
    }
    if line.contains("echo") || line.contains("printf") || line.matches("\\n").count() > 1 {
        line.match_indices("\\n").for_each(|(at, _)| bytes[at..at + 2].fill(b' '));
    }
}

/// Ends the unquoted items of a flow collection of YAML with a space.
fn mask_flow(bytes: &mut [u8]) {
    let (mut quote, mut previous) = (None, b' ');
    for at in 0..bytes.len() {
        let byte = bytes[at];
        match byte {
            _ if quote.is_some() => quote = quote.filter(|open| *open != byte),
            b'"' | b'\'' => quote = Some(byte),
            b',' if b"\"'".contains(&previous) || bytes.get(at + 1) == Some(&b' ') => {}
            b',' | b']' | b'}' => bytes[at] = b' ',
            _ => {}
        }
        previous = byte;
    }
}
