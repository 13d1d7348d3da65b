//! Reading a line: its prompt says who acts.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::words::{TextError, Typed, narrowed, split_args};

use super::ids::{self, ArgsWithIds};
use super::{Ask, ClientName, Line, Name, Port, Step, is_name_byte, pasted, verbs};

/// Reads the arguments of a command.
type Split = fn(&str) -> Result<ArgsWithIds, TextError>;

impl Line {
    /// Reads a line with its prompt.
    pub fn parse(text: &str) -> Result<Line, TextError> {
        Line::parse_with(text, ids::split)
    }

    /// Reads a line of a run that was recorded: the ids are in it already, and `<id 7000>` is two
    /// words, as it was in the first release.
    pub fn parse_recorded(text: &str) -> Result<Line, TextError> {
        Line::parse_with(text, |text| Ok((split_args(text)?, BTreeMap::default())))
    }

    fn parse_with(text: &str, split: Split) -> Result<Line, TextError> {
        let text = &*with_ascii_prompt(text);
        let call = pasted::redis_cli(text);
        let (client, rest) = speaker(text).map_err(|error| call.clone().unwrap_or(error))?;
        match (client, call) {
            (None, Some(error)) => Err(error),
            (None, None) => read_rest(text, rest, Typed::Verb, parse_verb),
            (Some(client), _) => {
                read_rest(text, rest, Typed::Call, |call| parse_command(client, call, split))
            }
        }
    }

    /// Reads a line whose `$ ` may be left out, as after `counter:` or at the prompt of a shell.
    pub fn parse_bare(text: &str) -> Result<Line, TextError> {
        if Line::has_prompt(text) {
            return Line::parse(text);
        }
        match Line::call_of_redis_cli(text).or_else(|| pasted::colours(text)) {
            Some(error) => Err(error),
            None => read_rest(text, 0, Typed::Verb, parse_verb),
        }
    }

    /// Whether the prompt of a line is that of `redis-cli`, as in `127.0.0.1:7000> GET k`.
    pub fn is_of_redis_cli(text: &str) -> bool {
        prompt_end(text).is_none() && pasted::prompt(text).is_some()
    }

    /// The mistake in a line that calls `redis-cli`, as in a shell; it says how to write the step.
    pub fn call_of_redis_cli(text: &str) -> Option<TextError> {
        pasted::redis_cli(text)
    }

    /// Whether a line of a transcript is a step: whether it opens with a prompt.
    pub fn has_prompt(text: &str) -> bool {
        let text = &*with_ascii_prompt(text);
        prompt_end(text).is_some() || pasted::prompt(text).is_some()
    }
}

impl Step {
    /// Reads a line that must be a step.
    pub fn parse(text: &str) -> Result<Step, TextError> {
        only_step(Line::parse(text)?, text)
    }

    /// Reads a step of a run that was recorded: see [`Line::parse_recorded`].
    pub fn parse_recorded(text: &str) -> Result<Step, TextError> {
        only_step(Line::parse_recorded(text)?, text)
    }
}

fn only_step(line: Line, text: &str) -> Result<Step, TextError> {
    match line {
        Line::Step(step) => Ok(step),
        Line::Ask(_) => Err(TextError::new(
            1,
            text.chars().count(),
            "this asks, but does nothing",
            "a step is expected here, as in `$ run 1s` or `7000> GET k`",
        )),
    }
}

impl Ask {
    /// Reads a line that must be a question about the world.
    pub fn parse(text: &str) -> Result<Ask, TextError> {
        match Line::parse(text)? {
            Line::Ask(ask) => Ok(ask),
            Line::Step(_) => {
                let help = "a question is expected here, as in `$ events` or `$ why 7004`";
                Err(TextError::new(1, text.chars().count(), "this is a step", help))
            }
        }
    }
}

/// A line without invisible characters before its prompt, and with `7000＞` or `＄` in ASCII.
fn with_ascii_prompt(text: &str) -> Cow<'_, str> {
    let text = Typed::visible(text);
    let (word, rest) = text.split_at(text.find(char::is_whitespace).unwrap_or(text.len()));
    match (!word.is_ascii()).then(|| narrowed(word)) {
        Some(prompt) if prompt_end(&prompt).is_some() => Cow::Owned(prompt + rest),
        _ => Cow::Borrowed(text),
    }
}

/// Full-width forms are read as ASCII only if the line is wrong with them: a value may have them.
fn parse_verb(text: &str) -> Result<Line, TextError> {
    verbs::parse(text).or_else(|_| verbs::parse(&narrowed(text)))
}

/// The client that speaks in a line, or the person, and the byte at which the rest begins.
fn speaker(text: &str) -> Result<(Option<ClientName>, usize), TextError> {
    let (speaker, end) = match (prompt_end(text), pasted::prompt(text)) {
        (Some(end), _) => (text[..end].strip_suffix('>'), end),
        (None, Some((port, end))) => (Some(port), end),
        (None, None) => {
            let help = "write `7000> COMMAND`, `> COMMAND` or `$ VERB`";
            let missing = || TextError::new(1, 0, "a step begins with a prompt", help);
            return Err(pasted::colours(text).unwrap_or_else(missing));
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

/// The byte after `$` or `NAME>`, if that is followed by a space or the end.
fn prompt_end(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let end = match bytes.first()? {
        b'$' | b'>' => 1,
        first if !first.is_ascii_alphanumeric() => return None,
        _ => bytes.iter().position(|&byte| !is_name_byte(byte))? + 1,
    };
    let is_prompt = matches!(bytes[end - 1], b'$' | b'>');
    (is_prompt && pasted::is_apart(&text[end..])).then_some(end)
}

impl ClientName {
    /// Reads what stands before the `>` of a prompt.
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

/// Reads what follows a prompt, as it was typed. A mistake has its place in the whole line.
fn read_rest(
    text: &str,
    from: usize,
    typed: Typed,
    read: impl FnOnce(&str) -> Result<Line, TextError>,
) -> Result<Line, TextError> {
    let (before, rest) = text.split_at(from);
    read(&typed.line(rest)).map_err(|mut error| {
        let end = typed.column(rest, error.column + error.length);
        error.column = typed.column(rest, error.column);
        error.length = end - error.column;
        error.shifted(before.chars().count())
    })
}
