//! The words of `hashslot-shell`, with positions in the folder.

use hashslot_shell::Problem;
use hashslot_shell::syntax::{self, Position};
pub use hashslot_shell::syntax::{End, Part};

use super::Gap;
use super::folder::{Span, Stop, Text};

pub type Word = syntax::Word<Span>;
pub type Command = syntax::Command<Span>;

impl Position for Span {
    fn down(self, lines: usize) -> Span {
        self.skip(lines)
    }
}

/// Splits the string form of `command`, which no shell sees.
pub fn split(line: &Text) -> Result<Vec<Text>, Stop> {
    let words = syntax::split(&line.value, line.span).map_err(stop)?;
    Ok(words.into_iter().map(|word| line.with(word)).collect())
}

/// Splits the script of a container into commands. None may read a file with `<`.
pub fn commands(script: &Text) -> Result<Vec<Command>, Stop> {
    let commands = syntax::commands(&script.value, script.span).map_err(stop)?;
    match commands.iter().find_map(|command| command.source.as_ref()) {
        Some(file) => Err(stop((Problem::Syntax, file.span))),
        None => Ok(commands),
    }
}

pub fn stop((problem, span): syntax::Stop<Span>) -> Stop {
    span.text("").stop(if problem == Problem::TooLarge { Gap::TooLarge } else { Gap::Script })
}
