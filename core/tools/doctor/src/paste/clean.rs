//! Removes colour codes, markup and typography from one line.

/// The escape character, and the forms in which pagers, loggers and web pages show it.
const ESCAPES: [&str; 12] = [
    "\x1b", "^[", "\\033", "\\e", "\\x1b", "\\x1B", "\\u001b", "\\u001B", "#033", "\u{241b}",
    "\u{fffd}", "\u{2190}",
];

/// Escapes of HTML, JSON and Markdown, with what they stand for.
const REPLACEMENTS: [(&str, &str); 21] = [
    ("&gt;", ">"),
    ("&lt;", "<"),
    ("&quot;", "\""),
    ("&#39;", "'"),
    ("&amp;", "&"),
    ("&nbsp;", " "),
    ("<br>", "\n"),
    ("<br/>", "\n"),
    ("<br />", "\n"),
    ("#012", "\n"),
    ("\\u003e", ">"),
    ("\\u003c", "<"),
    ("\\u0026", "&"),
    ("\\[", "["),
    ("\\]", "]"),
    ("\\_", "_"),
    ("\\*", "*"),
    ("\\#", "#"),
    ("\\-", "-"),
    ("\\>", ">"),
    ("`", ""),
];

/// Backslash escapes with their replacements, applied only to a line that is a string literal.
const LITERALS: [(&str, &str); 4] = [("\\n", "\n"), ("\\r", ""), ("\\t", " "), ("\\\"", "\"")];

/// Strips colour codes and markup from `line`. Escaped line breaks become `\n`; all other white
/// space becomes a space.
pub fn clean(line: &str) -> String {
    let is_special = |byte: u8| {
        !(b' '..=b'~').contains(&byte)
            || matches!(byte, b'[' | b'\\' | b'^' | b'#' | b'&' | b'<' | b'`' | b'*')
    };
    let literals: &[_] = if is_string_literal(line) { &LITERALS } else { &[] };
    let mut out = String::with_capacity(line.len());
    let mut rest = line;
    while let Some(at) = rest.bytes().position(is_special) {
        out.push_str(&rest[..at]);
        rest = &rest[at..];
        let mut known = literals.iter().chain(&REPLACEMENTS);
        if let Some(after) = after_colour_codes(rest) {
            rest = after;
        } else if rest.starts_with('*') {
            let after = rest.trim_start_matches('*');
            let stars = &rest[..rest.len() - after.len()];
            if stars != "**" || is_mask(&out, after) {
                out.push_str(stars);
            }
            rest = after;
        } else if let Some((old, new)) = known.find(|(old, _)| rest.starts_with(old)) {
            out.push_str(new);
            rest = &rest[old.len()..];
        } else {
            let mut characters = rest.chars();
            characters.next().into_iter().for_each(|next| push_plain(&mut out, next));
            rest = characters.as_str();
        }
    }
    out + rest
}

/// Whether `\n` in this line is a line break, and not part of a path or a password.
fn is_string_literal(line: &str) -> bool {
    let mut after = line.split("\\n").skip(1);
    let Some(first) = after.next() else { return line.starts_with("{\"") };
    after.next().is_some()
        || first.is_empty()
        || first.starts_with(['"', '\''])
        || first.get(..8).is_some_and(super::is_hex)
}

/// Skips the control sequences at the start of `text`, if there are any.
fn after_colour_codes(text: &str) -> Option<&str> {
    let mut rest = after_colour_code(text)?;
    // `[K` and `[m` without ESC could be ordinary text, so strip them only after another ANSI code.
    while let Some(after) = rest.strip_prefix("[K").or_else(|| rest.strip_prefix("[m")) {
        rest = after;
    }
    Some(rest)
}

fn after_colour_code(text: &str) -> Option<&str> {
    let escaped = ESCAPES.iter().find_map(|escape| text.strip_prefix(escape));
    let code = escaped.unwrap_or(text).strip_prefix('[')?;
    let end = code.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';' || c == '?');
    if escaped.is_some() {
        return end.strip_prefix(|c: char| c.is_ascii_alphabetic());
    }
    let is_duration = ["m]", "ms]", "ms "].iter().any(|unit| end.starts_with(unit));
    let is_code = end.len() < code.len() && !is_duration || end.starts_with("m[K");
    end.strip_prefix('m').filter(|_| is_code)
}

/// Whether `**` between `before` and `after` masks part of an address or id, and is not Markdown.
fn is_mask(before: &str, after: &str) -> bool {
    let is_part = |c: char| c.is_ascii_digit() || c == '*';
    before.strip_suffix('.').is_some_and(|head| head.ends_with(is_part) && !after.is_empty())
        || after.strip_prefix(['.', ':']).is_some_and(|rest| rest.starts_with(is_part))
}

fn push_plain(out: &mut String, character: char) {
    match character {
        '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' => {}
        '\u{feff}' | '\u{ad}' => {}
        '\u{2018}' | '\u{2019}' => out.push('\''),
        '\u{201c}' | '\u{201d}' => out.push('"'),
        '\u{2010}'..='\u{2013}' | '\u{2212}' => out.push('-'),
        '\u{2014}' => out.push_str("--"),
        '\u{2026}' => out.push_str("..."),
        '\u{2192}' => out.push_str("->"),
        '\u{2502}' => out.push('|'),
        '\u{ff1a}' => out.push(':'),
        _ if character.is_whitespace() => out.push(' '),
        _ if character.is_control() => {}
        _ => out.push(character),
    }
}
