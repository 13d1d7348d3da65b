//! Completion and help for the prompt: candidate words and usage hints.
//!
//! The prompts of the CLI and the web app use the same tables as the parsers, so they only offer
//! what can be parsed.

use hashslot_message::English;
use hashslot_node::Config;
use hashslot_sim::condition::FORMS;
use hashslot_sim::step::{MESSAGE_KINDS, Verb};

use crate::help::{self, HelpLine};

/// Looks up a step verb by name.
pub fn verb(name: &str) -> Option<&'static Verb> {
    Verb::named(name)
}

/// Returns the uppercase completions after the words `before`: command names, or a command's
/// subcommands.
pub fn command_words(before: &[&str]) -> Vec<String> {
    let names = hashslot_node::all_specs().map(|spec| spec.name);
    let capitals = str::to_ascii_uppercase;
    let mut found: Vec<String> = match before {
        [] => names.filter_map(|name| name.split('|').next()).map(capitals).collect(),
        [parent] => {
            let parent = format!("{}|", parent.to_ascii_lowercase());
            names.filter_map(|name| name.strip_prefix(&parent)).map(capitals).collect()
        }
        _ => Vec::new(),
    };
    // Shorter names first: `ge` should complete to GET, not GEOADD.
    let len = |word: &String| if before.is_empty() { word.len() } else { 0 };
    found.sort_by(|one, other| len(one).cmp(&len(other)).then_with(|| one.cmp(other)));
    found.dedup();
    found
}

/// Returns the completions after `verb`: its keywords, condition keywords, and the given ports.
pub fn verb_words(verb: &Verb, ports: &[u16]) -> Vec<String> {
    let mut found = literals(verb.usage);
    if verb.usage.contains("CONDITION") {
        found.extend(FORMS.iter().flat_map(|form| literals(form.usage)));
    }
    if verb.usage.contains("KIND") {
        found.extend(MESSAGE_KINDS.iter().map(|(name, _)| (*name).to_owned()));
    }
    if verb.name == "config" {
        found.extend(Config::names().map(str::to_owned));
    }
    found.extend(ports.iter().map(u16::to_string));
    found.retain(|word| word != verb.name);
    found.sort();
    found.dedup();
    found
}

/// Returns the literal keywords of a usage string, without its uppercase parameters.
fn literals(usage: &str) -> Vec<String> {
    let is_part = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.');
    let words = usage.split(|c: char| !is_part(c));
    let is_literal = |word: &&str| word.len() > 1 && !word.chars().any(|c| c.is_ascii_uppercase());
    words.filter(is_literal).map(str::to_owned).collect()
}

/// Returns the words in `all` that start with `typed`, ignoring case.
pub fn with_prefix<'a>(all: &'a [String], typed: &'a str) -> impl Iterator<Item = &'a String> {
    all.iter().filter(move |word| {
        word.get(..typed.len()).is_some_and(|begin| begin.eq_ignore_ascii_case(typed))
    })
}

/// Returns the argument syntax of the command whose full name is `words`.
pub fn command_usage(words: &[&str]) -> Option<&'static str> {
    let name = words.join("|").to_ascii_lowercase();
    hashslot_node::all_specs().find(|spec| spec.name == name).map(|spec| spec.usage)
}

/// Returns the argument syntax of the verb `name`.
pub fn verb_usage(name: &str) -> Option<&'static str> {
    let Verb { name, usage, .. } = verb(name)?;
    usage.strip_prefix("$ ")?.strip_prefix(name).map(str::trim_start)
}

/// Returns the English help lines for a verb; `None` if there is no such verb.
pub fn verb_help(name: &str) -> Option<Vec<String>> {
    help::of_verb(name).map(in_english)
}

/// Returns the English help lines for a Redis command or subcommand; `None` if there is no such
/// command.
pub fn command_help(name: &str) -> Option<Vec<String>> {
    help::of_command(name).map(in_english)
}

fn in_english(lines: Vec<HelpLine>) -> Vec<String> {
    lines.iter().map(|line| line.render(&English)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_of_newer_servers_are_known() {
        let since = |name| command_help(name).and_then(|lines| lines.last().cloned());
        assert!(since("hexpire").unwrap().ends_with("(since Redis 7.4.0)"));
        assert!(since("delifeq").unwrap().ends_with("(since Valkey 9.0.0)"));
        assert!(command_words(&["CLUSTER"]).contains(&"MYSHARDID".to_owned()));
    }

    #[test]
    fn completions_come_from_the_parser_tables() {
        assert!(command_words(&[]).contains(&"CLUSTER".to_owned()));
        assert!(command_words(&["cluster"]).contains(&"NODES".to_owned()));
        let after = |name| verb_words(verb(name).unwrap(), &[7000]);
        assert!(after("run").contains(&"settled".to_owned()));
        assert!(after("drop").contains(&"fail".to_owned()));
        assert!(after("kill") == ["7000"]);
    }

    #[test]
    fn what_was_typed_is_completed_in_any_case() {
        let words = command_words(&[]);
        let found: Vec<&String> = with_prefix(&words, "get").collect();
        assert_eq!(found, ["GET", "GETEX", "GETBIT", "GETDEL", "GETSET", "GETRANGE"]);
        assert_eq!(with_prefix(&words, "\u{e4}").count(), 0);
    }

    #[test]
    fn usages_follow_the_name() {
        assert_eq!(command_usage(&["get"]), Some("key"));
        assert_eq!(verb_usage("heal"), Some("[PORT <-> PORT]"));
        assert!(command_help("cluster nodes").is_some() && verb_help("kill").is_some());
        assert_eq!(command_help("conquer"), None);
    }
}
