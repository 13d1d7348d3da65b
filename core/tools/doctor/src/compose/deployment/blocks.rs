//! The loops and branches of a script, and whether their commands run.

use super::process::Process;
use super::script::{is_probe, starts};
use super::words::{Command, Part, Word};
use super::{Gap, variables};

/// A compound command that is open.
#[derive(Clone, Copy, PartialEq)]
pub enum Block {
    Taken,
    /// A branch whose condition is false.
    Skipped,
    /// A branch after the taken one.
    Passed,
    /// A branch that is taken at the first start: `if [ ! -f FILE ]`.
    FirstStart,
    /// A branch on a reply of Redis, as around a `create` that must run only once.
    Guard,
    Other,
}

impl Process<'_, '_> {
    /// Removes the reserved words at the start of `command`, and tracks the blocks.
    pub fn enter(
        &mut self,
        command: &mut Command,
        next: Option<&Command>,
        blocks: &mut Vec<Block>,
    ) {
        loop {
            match starts(command)[..] {
                ["if", ..] => blocks.push(self.branch(command, next)),
                ["while" | "until", ..] => blocks.push(Block::Other),
                ["for", name, ..] => {
                    self.variables.insert(name.to_owned(), Err(Gap::Script));
                    blocks.push(Block::Other);
                    return command.words.clear();
                }
                [word @ ("else" | "elif"), ..] => {
                    let block = match blocks.pop() {
                        Some(Block::Skipped) if word == "else" => Block::Taken,
                        Some(Block::Skipped) => self.branch(command, next),
                        Some(Block::Taken | Block::Passed) => Block::Passed,
                        Some(Block::Guard) => Block::Guard,
                        _ => Block::Other,
                    };
                    blocks.push(block);
                }
                ["fi" | "done"] if !blocks.is_empty() => _ = blocks.pop(),
                ["then" | "do" | "!" | "exec" | "export", ..] => {}
                _ => return,
            }
            command.words.remove(0);
        }
    }

    /// The block that `if` or `elif` opens.
    fn branch(&mut self, command: &Command, next: Option<&Command>) -> Block {
        let is_whole = next.is_some_and(|next| starts(next).first() == Some(&"then"));
        match starts(command)[1..] {
            _ if is_probe(command) => Block::Guard,
            _ if !is_whole => Block::Other,
            ["[" | "[[", "!", "-f" | "-e" | "-s", _, _] => {
                let found =
                    self.word(&command.words[4]).and_then(|file| self.read_if_present(&file));
                if matches!(found, Ok(Some(_))) { Block::Other } else { Block::FirstStart }
            }
            ["[" | "[[", .., "]" | "]]"] => {
                let tests =
                    command.words[2..command.words.len() - 1].split(|word| word.start() == "-a");
                match tests.map(|test| self.compare(test)).collect::<Option<Vec<bool>>>() {
                    Some(results) if results.contains(&false) => Block::Skipped,
                    Some(_) => Block::Taken,
                    None => Block::Other,
                }
            }
            _ => Block::Other,
        }
    }

    /// The result of a test of strings; `None` for any other test, or an unknown value.
    fn compare(&mut self, test: &[Word]) -> Option<bool> {
        let values: Vec<String> =
            test.iter().map(|word| self.operand(word)).collect::<Option<_>>()?;
        let is_quoted =
            |word: &Word| !matches!(word.parts[..], [Part::Variable { is_quoted: false, .. }]);
        match Vec::from_iter(values.iter().map(String::as_str))[..] {
            ["-z", value] => Some(value.is_empty()),
            ["!", "-z", value] | [value] => Some(!value.is_empty()),
            // An empty word without quotes vanishes, which changes the other tests.
            _ if test
                .iter()
                .zip(&values)
                .any(|(word, value)| value.is_empty() && !is_quoted(word)) =>
            {
                None
            }
            ["-n", value] => Some(!value.is_empty()),
            _ if values.iter().any(|value| value.contains("<password-")) => None,
            [left, operator @ ("=" | "==" | "!="), right] if !right.contains(['*', '?', '[']) => {
                Some((left == right) == (operator != "!="))
            }
            _ => None,
        }
    }

    fn operand(&mut self, word: &Word) -> Option<String> {
        match &word.parts[..] {
            [Part::Output(source)] if source == "id -u" => {
                return self.user_id.map(|id| id.to_string());
            }
            [Part::Variable { source, .. }] => {
                let name = source.trim_matches(['$', '{', '}']);
                let is_plain = !name.is_empty() && variables::name_length(name) == name.len();
                let is_preset =
                    ["HOME", "PATH", "PWD", "UID", "EUID", "REDIS_VERSION"].contains(&name);
                if is_plain && !is_preset && !self.variables.contains_key(name) {
                    return Some(String::new());
                }
            }
            _ => {}
        }
        self.word(word).ok().map(|text| text.value)
    }
}
