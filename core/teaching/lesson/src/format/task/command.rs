//! `command:` lines: a Redis command that the learner types, with alternatives for its words.

use std::fmt;

use hashslot_base::{TextError, nearest};
use hashslot_node::spec_of;
use hashslot_sim::step::Step;
use serde::{Deserialize, Serialize};

use super::moves::EVERY_NODE;
use crate::format::exercise::whole;

/// The maximum number of commands that one form stands for.
const INSTANCES_MAX: usize = 200;

/// Where a command is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Recipient {
    /// To a node of the learner's choice.
    Chosen,
    /// To every running node, in one move.
    All,
    /// Through `redis-cli -c`.
    Cli,
}

/// A command that a task offers for typing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandForm {
    /// Where it is sent.
    pub to: Recipient,
    /// The alternatives for each word, as they are typed. `<id 7001>` is one word.
    pub words: Vec<Vec<String>>,
}

impl CommandForm {
    /// Parses `[all>|>] WORD (ONE|OTHER) ...`.
    pub(super) fn parse(text: &str) -> Result<CommandForm, TextError> {
        let help = "write it as in `CONFIG SET min-replicas-to-write (0|1|2)`";
        let (to, mut rest) = match text.split_once('>') {
            Some((EVERY_NODE, rest)) => (Recipient::All, rest.trim()),
            Some(("", rest)) => (Recipient::Cli, rest.trim()),
            _ => (Recipient::Chosen, text),
        };
        let mut words: Vec<Vec<String>> = Vec::new();
        while !rest.is_empty() {
            let pairs = [("(", ')'), ("<id ", '>'), ("\"", '"')];
            let end = match pairs.iter().find(|(opening, _)| rest.starts_with(opening)) {
                Some(&(_, closing)) => {
                    let missing = || whole(text, format!("a `{closing}` is missing"), help);
                    rest[1..].find(closing).ok_or_else(missing)? + 2
                }
                None => rest.find(char::is_whitespace).unwrap_or(rest.len()),
            };
            words.push(match rest.starts_with('(') {
                true => rest[1..end - 1].split('|').map(|word| word.trim().into()).collect(),
                false => vec![rest[..end].to_owned()],
            });
            rest = rest[end..].trim_start();
        }
        if words.iter().map(Vec::len).fold(1, usize::saturating_mul) > INSTANCES_MAX {
            let message = format!("this stands for more than {INSTANCES_MAX} commands");
            return Err(whole(text, message, "write fewer alternatives"));
        }
        let form = CommandForm { to, words };
        let is_command = |line: &String| step_of(line).is_some_and(|step| name_of(&step).is_some());
        match form.instances().into_iter().find(|line| !is_command(line)) {
            Some(line) => Err(whole(text, format!("`{line}` is not a command"), help)),
            None => Ok(form),
        }
    }

    /// Every command that the form stands for, without a prompt.
    pub fn instances(&self) -> Vec<String> {
        self.words.iter().fold(vec![String::new()], |heads, words| {
            let pairs = heads.iter().flat_map(|head| words.iter().map(move |word| (head, word)));
            pairs.map(|(head, word)| format!("{head} {word}").trim().to_owned()).collect()
        })
    }

    /// Whether `step` sends one of the [instances](CommandForm::instances), in any letter case.
    pub(crate) fn spells(&self, step: &Step) -> bool {
        let words = |step: &Step| -> Option<Vec<Vec<u8>>> {
            Some(step.sent_command()?.iter().map(|word| word.to_ascii_lowercase()).collect())
        };
        self.instances()
            .iter()
            .filter_map(|line| step_of(line))
            .any(|own| words(&own) == words(step))
    }

    /// Whether `step` begins with the name of this command, perhaps mistyped, or with a later word.
    pub(crate) fn resembles(&self, step: &Step) -> bool {
        let args = step.sent_command().unwrap_or_default();
        let (Some(typed), Some(names)) = (args.first(), self.words.first()) else { return false };
        let typed = String::from_utf8_lossy(typed).to_uppercase();
        let names: Vec<String> = names.iter().map(|name| name.to_uppercase()).collect();
        let is_other_command = !names.contains(&typed) && spec_of(&args).is_some();
        let is_own_word = self.words.iter().flatten().any(|word| word.eq_ignore_ascii_case(&typed));
        let is_near = nearest(&typed, names.iter().map(String::as_str)).is_some();
        !is_other_command && (is_own_word || is_near)
    }

    /// Whether `step` has a word where this form has a number. Redis may redirect such a command
    /// before it reads that word.
    pub(crate) fn lacks_a_number(&self, step: &Step) -> bool {
        let is_number = |word: &str| word.parse::<i64>().is_ok();
        let args = step.sent_command().unwrap_or_default();
        self.words.iter().zip(args.iter()).any(|(alternatives, typed)| {
            alternatives.iter().all(|word| is_number(word))
                && !is_number(&String::from_utf8_lossy(typed))
        })
    }

    /// Whether `step` sends this command, with any arguments. Of `CONFIG SET`, only the settings
    /// that the form names are covered.
    pub(crate) fn covers(&self, step: &Step) -> bool {
        let Some(name) = name_of(step) else { return false };
        let settings = |step: &Step| -> Vec<Vec<u8>> {
            let args = step.sent_command().filter(|_| name == "config|set").unwrap_or_default();
            args.iter().skip(2).step_by(2).map(|name| name.to_ascii_lowercase()).collect()
        };
        let own = self.instances().into_iter().filter_map(|line| step_of(&line));
        let own: Vec<Step> = own.filter(|own| name_of(own) == Some(name)).collect();
        let is_named = |setting| own.iter().any(|own| settings(own).contains(&setting));
        !own.is_empty() && settings(step).into_iter().all(is_named)
    }
}

/// Writes the syntax, with `|` between alternatives.
impl fmt::Display for CommandForm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words: Vec<String> = self.words.iter().map(|words| words.join("|")).collect();
        f.write_str(&words.join(" "))
    }
}

pub(super) fn step_of(command: &str) -> Option<Step> {
    Step::parse(&format!("> {command}")).ok()
}

fn name_of(step: &Step) -> Option<&'static str> {
    Some(spec_of(&step.sent_command()?)?.name)
}
