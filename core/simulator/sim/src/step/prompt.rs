//! Parsing of a line's prompt, which identifies the actor.

use std::borrow::Cow;
use std::collections::BTreeMap;

use hashslot_base::{LineKind, TextError, narrowed, split_args};

use super::ids::{self, ArgsWithIds};
use super::{ClientName, Line, Name, Port, Query, Step, VERBS, is_name_byte, pasted, shell, verbs};

/// A function that splits a command line into arguments.
type Split = fn(&str) -> Result<ArgsWithIds, TextError>;

impl Line {
    /// Parses a line that starts with a prompt.
    pub fn parse(text: &str) -> Result<Line, TextError> {
        Line::parse_with(text, ids::split)
    }

    /// Parses a line of a saved run. IDs are already substituted, and `<id 7000>` is two arguments,
    /// as in the first release.
    pub fn parse_recorded(text: &str) -> Result<Line, TextError> {
        Line::parse_with(text, |text| Ok((split_args(text)?, BTreeMap::default())))
    }

    fn parse_with(text: &str, split: Split) -> Result<Line, TextError> {
        let text = &*with_ascii_prompt(text);
        if let Some(start) = start_of_call(text) {
            return shell::parse(text, start).map(|call| Line::Step(Step::RedisCli(call)));
        }
        match parse_prompt(text)? {
            (None, rest) => read_rest(text, rest, LineKind::Verb, parse_verb),
            (Some(client), rest) => {
                read_rest(text, rest, LineKind::Call, |call| parse_command(client, call, split))
            }
        }
    }

    /// Parses a line whose `$ ` may be omitted, as after `counter:` or in the interactive shell.
    pub fn parse_bare(text: &str) -> Result<Line, TextError> {
        if Line::has_prompt(text) {
            return Line::parse(text);
        }
        match pasted::ansi_error(text) {
            Some(error) => Err(error),
            None => read_rest(text, 0, LineKind::Verb, parse_verb),
        }
    }

    /// Returns whether the line has a `redis-cli` prompt, as in `127.0.0.1:7000> GET k`.
    pub fn is_of_redis_cli(text: &str) -> bool {
        prompt_end(text).is_none() && pasted::prompt(text).is_some()
    }

    /// Returns an error if the line is a call of `redis-cli` that cannot be a step.
    pub fn call_of_redis_cli(text: &str) -> Option<TextError> {
        shell::parse(text, start_of_call(text)?).err()
    }

    /// Returns the line without its backslash if it is a call of `redis-cli` that continues in the
    /// next line.
    pub fn continued(text: &str) -> Option<&str> {
        text.trim_end().strip_suffix('\\').filter(|_| start_of_call(text).is_some())
    }

    /// Returns whether a transcript line starts with a prompt or calls `redis-cli`, and so is input
    /// rather than output. A leading backslash marks a line as output.
    pub fn has_prompt(text: &str) -> bool {
        if text.starts_with('\\') {
            return false;
        }
        let text = &*with_ascii_prompt(text);
        prompt_end(text).is_some()
            || pasted::prompt(text).is_some()
            || start_of_call(text).is_some()
    }
}

impl Step {
    /// Parses a line as a step; a query is an error.
    pub fn parse(text: &str) -> Result<Step, TextError> {
        only_step(Line::parse(text)?, text)
    }

    /// Parses a step of a saved run: see [`Line::parse_recorded`].
    pub fn parse_recorded(text: &str) -> Result<Step, TextError> {
        only_step(Line::parse_recorded(text)?, text)
    }
}

/// Splits a line into the prompt of a step or of redis-cli, and the text after the space that
/// follows it. A call of redis-cli after a shell's prompt other than `$` gives `None`.
pub fn split(line: &str) -> Option<(&str, &str)> {
    let end = prompt_end(line).or_else(|| Some(pasted::prompt(line)?.1))?;
    let (prompt, rest) = line.split_at(end);
    Some((prompt, rest.strip_prefix(char::is_whitespace)?))
}

/// Returns the byte offset of a call of `redis-cli`, unless the line has the prompt of a client.
fn start_of_call(text: &str) -> Option<usize> {
    let start = shell::find_call(text)?;
    let is_of_client = prompt_end(text).is_some_and(|end| text[..end].ends_with('>'));
    let verb = text.strip_prefix('$').unwrap_or(text).split_whitespace().next();
    let is_of_verb = VERBS.iter().any(|row| Some(row.name) == verb && row.name != "redis-cli");
    (!is_of_client && !is_of_verb && pasted::prompt(text).is_none()).then_some(start)
}

fn only_step(line: Line, text: &str) -> Result<Step, TextError> {
    match line {
        Line::Step(step) => Ok(step),
        Line::Ask(_) | Line::Shell(_) => Err(TextError::new(
            1,
            text.chars().count(),
            "this asks, but does nothing",
            "a step is expected here, as in `$ run 1s` or `7000> GET k`",
        )),
    }
}

impl Query {
    /// Parses a line as a query; a step is an error.
    pub fn parse(text: &str) -> Result<Query, TextError> {
        match Line::parse(text)? {
            Line::Ask(ask) => Ok(ask),
            Line::Step(_) | Line::Shell(_) => {
                let help = "a question is expected here, as in `$ events` or `$ why 7004`";
                Err(TextError::new(1, text.chars().count(), "this is a step", help))
            }
        }
    }
}

/// Strips invisible characters before the prompt, and converts a full-width `7000＞` or `＄` to
/// ASCII.
fn with_ascii_prompt(text: &str) -> Cow<'_, str> {
    let text = LineKind::trim_invisible_start(text);
    let (word, rest) = text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()));
    match (!word.is_ascii()).then(|| narrowed(word)) {
        Some(prompt) if prompt_end(&prompt).is_some() => Cow::Owned(prompt + rest),
        _ => Cow::Borrowed(text),
    }
}

/// Parses the text after `$`. Full-width characters are converted to ASCII only if parsing fails,
/// since a value may contain them.
fn parse_verb(text: &str) -> Result<Line, TextError> {
    verbs::parse(text).or_else(|_| verbs::parse(&narrowed(text)))
}

/// Parses the prompt. Returns the client (`None` for `$`) and the byte offset of the rest.
fn parse_prompt(text: &str) -> Result<(Option<ClientName>, usize), TextError> {
    let (speaker, end) = match (prompt_end(text), pasted::prompt(text)) {
        (Some(end), _) => (text[..end].strip_suffix('>'), end),
        (None, Some((port, end))) => (Some(port), end),
        (None, None) => {
            let help = "write `7000> COMMAND`, `> COMMAND` or `$ VERB`";
            let missing = || TextError::new(1, 0, "a step begins with a prompt", help);
            return Err(pasted::ansi_error(text).unwrap_or_else(missing));
        }
    };
    let Some(speaker) = speaker else { return Ok((None, end)) };
    let client = ClientName::parse(speaker).ok_or_else(|| {
        let message = format!("`{speaker}` is neither a node nor a client");
        let help = "write a node's port, as in `7000> GET k`, or a name that begins with a letter";
        TextError::new(1, speaker.chars().count(), message, help)
    })?;
    Ok((Some(client), end))
}

/// Returns the byte offset after `$` or `NAME>`, if whitespace or the end follows.
fn prompt_end(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let end = match bytes.first()? {
        b'$' | b'>' => 1,
        first if !first.is_ascii_alphanumeric() => return None,
        _ => bytes.iter().position(|&byte| !is_name_byte(byte))? + 1,
    };
    let is_prompt = matches!(bytes[end - 1], b'$' | b'>');
    (is_prompt && pasted::at_word_boundary(&text[end..])).then_some(end)
}

impl ClientName {
    /// Parses the text before the `>` of a prompt.
    pub fn parse(text: &str) -> Option<ClientName> {
        match text {
            "" | "cli" => Some(ClientName::Cli),
            _ => match Port::parse(text) {
                Some(port) => Some(ClientName::Node(port)),
                None => Name::parse(text).map(ClientName::Named),
            },
        }
    }
}

fn parse_command(client: ClientName, text: &str, split: Split) -> Result<Line, TextError> {
    let (args, ids) = split(text)?;
    if args.is_empty() {
        let message = "a command is missing after the prompt";
        let help = "write a Redis command, as in `7000> GET k`";
        return Err(TextError::new(2, 0, message, help));
    }
    Ok(Line::Step(Step::Command { client, args, ids }))
}

/// Normalises and parses the text after a prompt, mapping error columns back to the original line.
fn read_rest(
    text: &str,
    from: usize,
    typed: LineKind,
    read: impl FnOnce(&str) -> Result<Line, TextError>,
) -> Result<Line, TextError> {
    let (before, rest) = text.split_at(from);
    read(&typed.normalize(rest)).map_err(|mut error| {
        let end = typed.original_column(rest, error.column + error.length);
        error.column = typed.original_column(rest, error.column);
        error.length = end - error.column;
        error.shifted(before.chars().count())
    })
}
