//! Handling of lines pasted from a terminal.
//!
//! The prompt of `redis-cli`, `127.0.0.1:7000>`, is accepted as `7000>`.

use hashslot_base::TextError;

use crate::prompt::CliPrompt;

/// Parses a `redis-cli` prompt with a valid host. Returns its port and the byte offset after the
/// `>`.
pub(super) fn prompt(text: &str) -> Option<(&str, usize)> {
    let CliPrompt { host, port, rest } = CliPrompt::parse(text)?;
    let is_ipv6 = host.starts_with('[') && host.find(']') == Some(host.len() - 1);
    let is_name = !host.is_empty()
        && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte));
    ((is_ipv6 || is_name) && at_word_boundary(rest)).then_some((port, text.len() - rest.len()))
}

/// Returns whether `rest` is empty or starts with whitespace.
pub(super) fn at_word_boundary(rest: &str) -> bool {
    rest.chars().next().is_none_or(char::is_whitespace)
}

/// Returns an error if the line contains invisible ANSI colour codes.
pub(crate) fn ansi_error(text: &str) -> Option<TextError> {
    let before = text.find('\u{1b}')?;
    let message = "this line has colours of a terminal in it, which are not visible here";
    let column = text[..before].chars().count() + 1;
    Some(TextError::new(column, 1, message, "delete the line and type it again"))
}

#[cfg(test)]
mod tests {
    use crate::step::Line;

    #[test]
    fn a_line_copied_from_redis_cli_is_a_command_to_that_node() {
        for prompt in [
            "127.0.0.1:7000>",
            "redis 127.0.0.1:7000>",
            "127.0.0.1:7000(TX)>",
            "127.0.0.1:7000(subscribed mode)>",
            "127.0.0.1:7000[3]>",
            "127.0.0.1:7000[3](TX)>",
            "[::1]:7000>",
            "localhost:7000>",
            "redis-1.example:7000>",
        ] {
            let line = format!("{prompt} GET \"a b\"");
            assert!(Line::has_prompt(&line), "{line}");
            let read = Line::parse(&line).unwrap().to_string();
            assert_eq!(read, "7000> GET \"a b\"", "{line}");
        }
        for blank in ['\t', '\u{a0}'] {
            let line = format!("127.0.0.1:7000>{blank}GET k");
            assert!(Line::has_prompt(&line));
            assert_eq!(Line::parse(&line).unwrap().to_string(), "7000> GET k");
        }
        for output in ["127.0.0.1:7000", "127.0.0.1:7000>x", "a:b> c", ":7000> x", "1) a:1", "[x"] {
            assert!(!Line::has_prompt(output), "{output}");
        }
    }
}
