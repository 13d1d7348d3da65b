//! The prompts before a typed command: those of steps, of redis-cli and of a shell.
//!
//! The prompt of redis-cli (Redis 7.0, `redis-cli.c: cliRefreshPrompt`) consists of the word
//! `redis` in older versions, the address, the database number in brackets, and the connection
//! state in parentheses.

pub use crate::step::prompt::split;

/// The last characters of the usual prompts of shells.
const SHELL_ENDS: [char; 7] = ['$', '#', '%', '>', '\u{276f}', '\u{279c}', '\u{bb}'];

/// A prompt of redis-cli, such as `127.0.0.1:7000[3](TX)>`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CliPrompt<'a> {
    /// The host as printed. It has no white space, but can be empty or masked.
    pub host: &'a str,
    /// The digits of the port.
    pub port: &'a str,
    /// The rest of the line, after the `>`.
    pub rest: &'a str,
}

impl CliPrompt<'_> {
    /// Parses the prompt at the start of `line`.
    pub fn parse(line: &str) -> Option<CliPrompt<'_>> {
        let (prompt, rest) = line.strip_prefix("redis ").unwrap_or(line).split_once('>')?;
        let address = without_suffix(without_suffix(prompt, '(', ')'), '[', ']');
        let (host, port) = address.rsplit_once(':')?;
        let is_port = !port.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit());
        (is_port && !host.contains(char::is_whitespace)).then_some(CliPrompt { host, port, rest })
    }
}

/// Whether `word` can be the last word of a shell's prompt.
pub fn ends_shell_prompt(word: &str) -> bool {
    word.ends_with(SHELL_ENDS)
}

/// Removes a trailing bracketed part, if there is one.
fn without_suffix(text: &str, open: char, close: char) -> &str {
    let before = text.strip_suffix(close).and_then(|inner| inner.rsplit_once(open));
    before.map_or(text, |(before, _)| before)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prompt_of_redis_cli_gives_its_address() {
        for (line, host) in [
            ("redis 127.0.0.1:7000> x", "127.0.0.1"),
            ("[::1]:7000[3](TX)> x", "[::1]"),
            ("kv_1:7000(subscribed mode)> x", "kv_1"),
        ] {
            assert_eq!(CliPrompt::parse(line), Some(CliPrompt { host, port: "7000", rest: " x" }));
        }
        for line in ["7000> x", "a:b> x", "see 127.0.0.1:7000> x", "127.0.0.1:7000->x"] {
            assert_eq!(CliPrompt::parse(line), None, "{line}");
        }
    }
}
