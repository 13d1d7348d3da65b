//! Scripts among the files, with `set -e` and `exit`.

use std::mem::replace;

use super::paths::Entry;
use crate::reader::Reader;
use crate::{Problem, Program};

impl Reader<'_> {
    /// Returns whether the command is one that runs a script.
    pub(super) fn run_script(
        &mut self,
        words: &[&str],
        input: Option<&str>,
    ) -> Result<bool, Problem> {
        let is_strict = self.shell.is_strict;
        let [program, rest @ ..] = words else { return Ok(false) };
        let is_sourced = matches!(*program, "source" | ".");
        let is_path = program.contains('/') || program.ends_with(".sh") && !is_strict;
        let arguments = match Program::at(program) {
            Program::Shell => rest,
            Program::Other(_) if is_sourced => rest,
            Program::Other(_) if is_path => words,
            _ => return Ok(false),
        };
        let is_direct = arguments.len() == words.len();

        // A lenient shell drops options such as `-x`, which change no file.
        let is_dropped = |word: &&&str| !is_strict && matches!(**word, "-x" | "-v");
        let arguments = &arguments[arguments.iter().take_while(is_dropped).count()..];
        let Some(&typed) = arguments.first() else { return Ok(false) };
        if typed.starts_with('-') {
            return match is_strict {
                true => Err(Problem::Unsupported(format!("{program} {typed}"))),
                false => Ok(false),
            };
        }

        let entry = self.entry(typed)?;
        let Some(script) = self.shell.files.get(typed).cloned().filter(|_| entry == Entry::File)
        else {
            // Any other path may be a program that the caller knows.
            if !is_strict || is_direct && !typed.ends_with(".sh") {
                return Ok(false);
            }
            return self.fail(format!("bash: {typed}: {}", entry.reason())).map(|()| true);
        };
        if is_strict && is_direct && !script.is_executable {
            return self.fail(format!("bash: {typed}: Permission denied")).map(|()| true);
        } else if is_strict && input.is_some() {
            return Err(Problem::unsupported("| or < into a script"));
        } else if script.owner.is_some() || !is_for_shell(&script.text) && is_direct {
            return Ok(false);
        }

        let line = self.line;
        let arguments = Vec::from_iter(arguments.iter().map(|&word| word.into()));
        if is_sourced {
            let outer =
                (arguments.len() > 1).then(|| replace(&mut self.frame.arguments, arguments));
            self.script(&script.text, script.line)?;
            if let Some(outer) = outer {
                self.frame.arguments = outer;
            }
        } else {
            self.in_subshell(|reader| {
                let shell = &mut reader.shell;
                shell
                    .variables
                    .retain(|name, _| shell.exported.contains(name) || shell.files.is_foreign);
                reader.frame.arguments = arguments;
                (reader.frame.exits_on_error, reader.frame.is_tested) = (false, false);
                reader.script(&script.text, script.line)
            })?;
        }
        self.line = line;
        Ok(true)
    }

    pub(super) fn set_options(&mut self, words: &[&str]) -> Result<(), Problem> {
        let is_flag = |word: &&str| word.starts_with(['-', '+']) && *word != "--";
        let is_known = match words {
            // At the prompt, a failure after `set -e` would close the terminal.
            [_, "-e" | "+e"] => self.frame.is_nested || !self.shell.is_strict,
            [_, first, ..] => is_flag(first) && !self.shell.is_strict,
            _ => false,
        };
        if !is_known {
            return Err(Problem::Unsupported(words.join(" ")));
        }

        for word in words.iter().filter(|word| is_flag(word) && word.contains('e')) {
            self.frame.exits_on_error = word.starts_with('-') && self.frame.is_nested;
        }
        Ok(())
    }

    pub(super) fn exit(&mut self, words: &[&str]) -> Result<(), Problem> {
        let status = match words {
            [_] => Some(self.had_failed.into()),
            [_, status] => status.parse::<u8>().ok(),
            _ => None,
        };
        self.has_failed = status.ok_or_else(|| Problem::Unsupported(words.join(" ")))? != 0;
        // On an unknown machine, an `exit` usually follows a test whose result is not known.
        self.frame.is_exiting = !self.is_foreign();
        Ok(())
    }
}

/// Whether the first line of a script names no other interpreter.
fn is_for_shell(text: &str) -> bool {
    let Some(line) = text.lines().next().and_then(|line| line.strip_prefix("#!")) else {
        return true;
    };
    line.split_whitespace().any(|word| Program::at(word) == Program::Shell)
}
