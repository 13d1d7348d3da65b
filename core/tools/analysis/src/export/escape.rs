//! Escaping of control characters, for exported files and terminals.

use hashslot_base::push_quoted;

/// Replaces control characters, line separators and characters that XML forbids with redis-cli
/// escapes such as `\x1b`. Tabs and all other characters are kept.
pub fn escape_controls(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        let is_special = matches!(c, '\u{2028}' | '\u{2029}' | '\u{fffe}' | '\u{ffff}');
        if is_special || (c.is_control() && c != '\t') {
            let mut quoted = String::new();
            push_quoted(&mut quoted, c.encode_utf8(&mut [0; 4]).as_bytes());
            escaped.push_str(quoted.trim_matches('"'));
        } else {
            escaped.push(c);
        }
    }
    escaped
}

/// Like `escape_controls`, but keeps line breaks. Each line ends with `\n`.
pub fn escape_lines(text: &str) -> String {
    text.lines().map(|line| escape_controls(line) + "\n").collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_not_text_is_escaped() {
        assert_eq!(escape_controls("\x1b[31m\0\x7f\r\n"), r"\x1b[31m\x00\x7f\r\n");
        assert_eq!(escape_controls("\u{9b}\u{2028}\u{ffff}"), r"\xc2\x9b\xe2\x80\xa8\xef\xbf\xbf");
        assert_eq!(escape_controls("\"\u{7528}\"\t<b>\\"), "\"\u{7528}\"\t<b>\\");
        assert_eq!(escape_lines("a\r\n\nb\rc"), "a\n\nb\\rc\n");
    }
}
