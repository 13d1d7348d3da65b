//! Tab completion and usage hints for the shell, from the same tables that the parsers use.

use std::borrow::Cow;

use hashslot_core::lesson::Colour;
use hashslot_core::sim::step::{VERBS, Verb};
use hashslot_core::view::typing;
use rustyline::completion::{Completer, FilenameCompleter, Pair};
use rustyline::highlight::Highlighter;
use rustyline::hint::{Hint, Hinter};
use rustyline::validate::Validator;
use rustyline::{Context, Helper};

use super::builtins::{self, BUILTINS};

/// The rustyline helper that provides completion and hints.
pub struct ShellHelper {
    colour: Colour,
    ports: Vec<u16>,
    clients: Vec<String>,
    files: FilenameCompleter,
}

/// A usage hint for the rest of the line. It is displayed but never inserted.
pub struct Usage(String);

impl Hint for Usage {
    fn display(&self) -> &str {
        &self.0
    }

    fn completion(&self) -> Option<&str> {
        None
    }
}

/// The kind of line being typed, judging by its complete words.
enum LinePrefix<'a> {
    /// No complete word yet.
    Nothing,
    /// A client prompt, followed by these complete arguments.
    Command(Vec<&'a str>),
    /// A script verb, or `None` for `$` alone or an unknown word.
    Verb(Option<&'static Verb>),
    Builtin(&'a str),
}

impl<'a> LinePrefix<'a> {
    /// Classifies the text before the word being typed.
    fn of(before: &'a str) -> LinePrefix<'a> {
        let mut words = before.split_whitespace();
        match words.next() {
            None => LinePrefix::Nothing,
            Some("$") => LinePrefix::Verb(words.next().and_then(typing::verb)),
            Some(prompt) if prompt.ends_with('>') => LinePrefix::Command(words.collect()),
            Some(name) if builtins::names().any(|word| word == name) => LinePrefix::Builtin(name),
            Some(name) => LinePrefix::Verb(typing::verb(name)),
        }
    }
}

impl ShellHelper {
    pub fn new(colour: Colour) -> ShellHelper {
        let files = FilenameCompleter::new();
        ShellHelper { colour, ports: Vec::new(), clients: Vec::new(), files }
    }

    /// Updates the node ports and client names offered for completion.
    pub fn set_names(&mut self, ports: Vec<u16>, clients: Vec<String>) {
        self.ports = ports;
        self.clients = clients;
    }

    /// Returns all words that may follow `before`.
    fn candidates(&self, before: &str) -> Vec<String> {
        let owned = |name: &str| name.to_owned();
        let verbs = || VERBS.iter().map(|verb| owned(verb.name));
        match LinePrefix::of(before) {
            LinePrefix::Nothing => {
                let prompts = self.ports.iter().map(|port| format!("{port}>"));
                let clients = self.clients.iter().map(|name| format!("{name}>"));
                verbs().chain(builtins::names().map(owned)).chain(prompts).chain(clients).collect()
            }
            LinePrefix::Command(words) => typing::command_words(&words),
            LinePrefix::Verb(None) if before.trim() == "$" => verbs().collect(),
            LinePrefix::Verb(None) => Vec::new(),
            LinePrefix::Verb(Some(verb)) => typing::verb_words(verb, &self.ports),
            LinePrefix::Builtin("help") => verbs().chain(builtins::names().map(owned)).collect(),
            LinePrefix::Builtin(_) => Vec::new(),
        }
    }
}

impl Completer for ShellHelper {
    type Candidate = Pair;

    fn complete(
        &self,
        line: &str,
        pos: usize,
        context: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<Pair>)> {
        let head = &line[..pos];
        let start = head.rfind(' ').map_or(0, |space| space + 1);
        let (before, typed) = head.split_at(start);
        if matches!(LinePrefix::of(before), LinePrefix::Builtin("save" | "load")) {
            return self.files.complete(line, pos, context);
        }
        let candidates = self.candidates(before);
        let pair = |word: &String| Pair { replacement: format!("{word} "), display: word.clone() };
        Ok((start, typing::with_prefix(&candidates, typed).map(pair).collect()))
    }
}

impl Hinter for ShellHelper {
    type Hint = Usage;

    fn hint(&self, line: &str, pos: usize, _: &Context<'_>) -> Option<Usage> {
        let before = line.strip_suffix(' ')?;
        if pos < line.len() {
            return None;
        }
        usage_after(before).filter(|usage| !usage.is_empty()).map(Usage)
    }
}

/// Returns the rest of the usage for a line that ends in a verb, a shell built-in or a Redis
/// command.
fn usage_after(before: &str) -> Option<String> {
    let words: Vec<&str> = before.split_whitespace().collect();
    let name = match words.as_slice() {
        [name] if !name.ends_with('>') => *name,
        ["$", name] => *name,
        [prompt, rest @ ..] if prompt.ends_with('>') && !rest.is_empty() => {
            return typing::command_usage(rest).map(str::to_owned);
        }
        _ => return None,
    };
    if let Some(word) = BUILTINS.iter().find(|word| word.name == name) {
        return word.usage.strip_prefix(name).map(|rest| rest.trim().to_owned());
    }
    typing::verb_usage(name).map(str::to_owned)
}

impl Highlighter for ShellHelper {
    fn highlight_hint<'h>(&self, hint: &'h str) -> Cow<'h, str> {
        match self.colour {
            Colour::Plain => Cow::Borrowed(hint),
            Colour::Ansi => Cow::Owned(format!("\x1b[2m{hint}\x1b[0m")),
        }
    }

    fn highlight_prompt<'b, 's: 'b, 'p: 'b>(&'s self, prompt: &'p str, _: bool) -> Cow<'b, str> {
        match self.colour {
            Colour::Plain => Cow::Borrowed(prompt),
            Colour::Ansi => Cow::Owned(format!("\x1b[36m{prompt}\x1b[0m")),
        }
    }
}

impl Validator for ShellHelper {}

impl Helper for ShellHelper {}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidates(before: &str) -> Vec<String> {
        let mut helper = ShellHelper::new(Colour::Plain);
        helper.set_names(vec![7000, 7001], vec!["app".to_owned()]);
        helper.candidates(before)
    }

    #[test]
    fn what_may_come_next_is_offered() {
        let has = |before: &str, word: &str| candidates(before).iter().any(|one| one == word);
        assert!(has("", "kill") && has("", "back") && has("", "7001>") && has("", "app>"));
        assert!(has("kill ", "7000") && has("$ ", "kill") && has("$ run ", "until"));
        assert!(has("run until ", "settled") && has("drop ", "fail"));
        assert!(has("config 7000 ", "cluster-node-timeout"));
        assert!(has("7000> ", "GET") && has("> ", "CLUSTER") && has("> cluster ", "NODES"));
        assert!(!has("7000> ", "kill"));
    }

    #[test]
    fn the_rest_of_the_usage_is_hinted() {
        assert_eq!(usage_after("kill").as_deref(), Some("PORT"));
        assert_eq!(usage_after("$ heal").as_deref(), Some("[PORT <-> PORT]"));
        assert_eq!(usage_after("back").as_deref(), Some("SPAN"));
        assert_eq!(usage_after("7000> get").as_deref(), Some("key"));
        assert_eq!(usage_after("7000>"), None);
    }
}
