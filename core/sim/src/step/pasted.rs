//! Handling of lines pasted from a terminal.
//!
//! The prompt of `redis-cli`, `127.0.0.1:7000>`, is accepted as `7000>`. A shell invocation of
//! `redis-cli` cannot be a step, so the error shows the equivalent step.
//!
//! The prompt (Redis 7.0, `redis-cli.c: cliRefreshPrompt`) consists of the word `redis` in older
//! versions, the address, the database number in brackets, and the connection state in parentheses.

use hashslot_base::{TextError, quote_arg, split_args};

/// Parses a `redis-cli` prompt. Returns its port and the byte offset after the `>`.
pub(super) fn prompt(text: &str) -> Option<(&str, usize)> {
    let at = text.strip_prefix("redis ").unwrap_or(text);
    let host = match at.strip_prefix('[') {
        Some(inner) => inner.find("]:")? + 2,
        None => at.find(|c: char| !c.is_ascii_alphanumeric() && c != '.' && c != '-')?,
    };
    let rest = at[host..].strip_prefix(':').filter(|_| host > 0)?;
    let port = &rest[..rest.find(|c: char| !c.is_ascii_digit())?];
    let rest = skip_bracketed(&rest[port.len()..], '[', ']');
    let rest = skip_bracketed(rest, '(', ')').strip_prefix('>')?;
    (at_word_boundary(rest) && !port.is_empty()).then_some((port, text.len() - rest.len()))
}

/// Returns whether `rest` is empty or starts with whitespace.
pub(super) fn at_word_boundary(rest: &str) -> bool {
    rest.chars().next().is_none_or(char::is_whitespace)
}

/// Skips a leading bracketed part, if there is one.
fn skip_bracketed(text: &str, open: char, close: char) -> &str {
    let inner = text.strip_prefix(open).and_then(|inner| inner.split_once(close));
    inner.map_or(text, |(_, rest)| rest)
}

/// Returns an error if the line contains invisible ANSI colour codes.
pub(crate) fn ansi_error(text: &str) -> Option<TextError> {
    let before = text.find('\u{1b}')?;
    let message = "this line has colours of a terminal in it, which are not visible here";
    let column = text[..before].chars().count() + 1;
    Some(TextError::new(column, 1, message, "delete the line and type it again"))
}

/// Returns an error if the line is a shell invocation of `redis-cli`.
pub(crate) fn redis_cli_error(text: &str) -> Option<TextError> {
    const NAME: &str = "redis-cli";
    let at = text.find(NAME)?;
    let (before, after) = (text[..at].trim_end(), &text[at + NAME.len()..]);
    let is_call =
        (before.is_empty() || before.ends_with(['$', '#', '%', '>'])) && at_word_boundary(after);
    is_call.then(|| {
        let message = "`redis-cli` is a program of the shell, not a step";
        TextError::new(text[..at].chars().count() + 1, NAME.len(), message, as_step(after))
    })
}

/// Returns a hint with the step equivalent to these `redis-cli` arguments.
fn as_step(arguments: &str) -> String {
    let args = split_args(arguments).unwrap_or_default();
    let mut args = args.iter().map(|arg| String::from_utf8_lossy(arg)).peekable();
    let (mut port, mut is_following) = ("7000".to_owned(), false);
    while let Some(option) = args.next_if(|arg| arg.starts_with('-')) {
        let has_value = ["-h", "-p", "-a", "-u", "-n", "-r", "-i", "-t", "--user", "--pass"];
        let value = has_value.contains(&&*option).then(|| args.next()).flatten();
        match (&*option, value) {
            ("-c", _) => is_following = true,
            ("-p", Some(value)) => port = value.into_owned(),
            ("--cluster", _) => {
                return "`--cluster` does not work here: send the CLUSTER commands yourself, as \
                        lesson 2 does"
                    .to_owned();
            }
            _ => {}
        }
    }
    let prompt = if is_following { String::new() } else { port };
    let command: Vec<String> = args.map(|arg| quote_arg(arg.as_bytes())).collect();
    match command.is_empty() {
        true => format!("leave this line out, and begin each command with `{prompt}>`"),
        false => format!("write: {prompt}> {}", command.join(" ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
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

    #[test]
    fn a_call_of_redis_cli_is_answered_with_the_step_that_does_it() {
        for (call, help) in [
            ("$ redis-cli -c -p 7000 get x", "write: > get x"),
            ("redis-cli -p 7001 SET k 'a b'", "write: 7001> SET k \"a b\""),
            ("root@box:/# redis-cli -h 10.0.0.1 -p 7002 PING", "write: 7002> PING"),
            ("$ redis-cli -p 7001", "leave this line out, and begin each command with `7001>`"),
        ] {
            assert_eq!(redis_cli_error(call).unwrap().help, help, "{call}");
            assert_eq!(Line::parse_bare(call).unwrap_err().help, help, "{call}");
        }
        assert!(redis_cli_error("lib-name=redis-cli").is_none());
    }
}
