//! The words that can continue a typed line, for the Tab key and for tapping.

use hashslot_sim::step::VERBS;
use hashslot_view::typing::{verb, verb_words, with_prefix};

use super::sender::Sender;
use super::vocabulary::Vocabulary;
use crate::browser::locale;

/// Splits a line into words. A node's id, `<id 7000>`, is one word.
pub fn words_of(mut line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    while !line.trim().is_empty() {
        let (before, word) = split_last(line.trim_end());
        words.insert(0, word);
        line = before;
    }
    words
}

/// Splits a line before its last word, which is empty after a space.
pub fn split_last(line: &str) -> (&str, &str) {
    let before = &line[..line.rfind(' ').map_or(0, |space| space + 1)];
    line.split_at(before.strip_suffix("<id ").unwrap_or(before).len())
}

/// The candidates for the last word of `typed`.
fn matches(sender: &Sender, typed: &str, vocabulary: &Vocabulary) -> Vec<String> {
    let (before, begun) = split_last(typed);
    if !vocabulary.shell_words.is_empty() {
        return with_prefix(&vocabulary.shell_words, begun).cloned().collect();
    }

    let (is_world, before) = sender.split_prompt(before);
    let verbs = || VERBS.iter().map(|verb| verb.name.to_owned()).collect();
    let words = words_of(before);
    let mut all = match (is_world, &words[..]) {
        (true, [] | ["help", ..]) => verbs(),
        (true, [name, ..]) => operands(name, vocabulary),
        (false, ["help", words @ ..] | words) => vocabulary.after(words, begun),
    };
    if words.is_empty() && !begun.is_empty() {
        all.extend(["clear", "exit", "help"].map(str::to_owned));
    }
    with_prefix(&all, begun).cloned().collect()
}

/// The keywords and the nodes that can follow the verb `name`.
fn operands(name: &str, vocabulary: &Vocabulary) -> Vec<String> {
    let Some(verb) = verb(name) else { return Vec::new() };
    let mut words = verb_words(verb, &[]);
    words.extend(vocabulary.ports.iter().map(|&port| locale::node(port)));
    words.sort();
    words
}

/// The words to tap, and the text to which one of them is appended.
pub fn next_words(sender: &Sender, typed: &str, vocabulary: &Vocabulary) -> (String, Vec<String>) {
    let (before, begun) = split_last(typed);
    match matches(sender, typed, vocabulary) {
        found if typed.is_empty() => {
            let words = vocabulary.whole_commands().unwrap_or(found);
            (String::new(), [&vocabulary.openings[..], &words].concat())
        }
        found if !begun.is_empty() && found.iter().all(|word| word.eq_ignore_ascii_case(begun)) => {
            let whole = format!("{typed} ");
            let found = matches(sender, &whole, vocabulary);
            (whole, found)
        }
        found if found.len() == 1 && !before.is_empty() => {
            let words = words_of(sender.split_prompt(before).1);
            (before.to_owned(), vec![vocabulary.phrase(&words, &found[0])])
        }
        found => (before.to_owned(), found),
    }
}

/// The state of tab completion: each press shows the next match, and after the last one the
/// original input.
#[derive(Clone, Debug, PartialEq)]
pub struct Completion {
    /// The completed lines, followed by the original input.
    lines: Vec<String>,
    at: usize,
}

impl Completion {
    /// Starts completing the last word of `typed`; `None` if nothing matches.
    pub fn begin(sender: &Sender, typed: &str, vocabulary: &Vocabulary) -> Option<Completion> {
        let (before, _) = split_last(typed);
        let words = matches(sender, typed, vocabulary);
        let mut lines: Vec<String> = words.iter().map(|word| format!("{before}{word}")).collect();
        if typed.is_empty() || lines.is_empty() {
            return None;
        }
        lines.push(typed.to_owned());
        Some(Completion { lines, at: 0 })
    }

    pub fn line(&self) -> &str {
        &self.lines[self.at]
    }

    pub fn next(&mut self) {
        self.at = (self.at + 1) % self.lines.len();
    }
}

#[cfg(test)]
mod tests {
    use hashslot_lesson::format::CommandForm;
    use hashslot_lesson::format::Recipient;

    use super::*;

    fn vocabulary() -> Vocabulary {
        let (keys, slots) = (vec!["cart".to_owned()], vec![5]);
        Vocabulary { ports: vec![7000, 7001], keys, slots, ..Vocabulary::default() }
    }

    fn completed(sender: &Sender, typed: &str, presses: usize) -> Option<String> {
        let mut completion = Completion::begin(sender, typed, &vocabulary())?;
        (1..presses).for_each(|_| completion.next());
        Some(completion.line().to_owned())
    }

    #[test]
    fn the_key_goes_round_what_fits() {
        let at = |presses| completed(&Sender::Follow, "get", presses).unwrap();
        assert_eq!([at(1), at(2), at(6), at(7), at(8)], ["GET", "GETEX", "GETRANGE", "get", "GET"]);
        assert_eq!(completed(&Sender::Follow, "cluster no", 1).as_deref(), Some("cluster NODES"));
        assert_eq!(completed(&Sender::Follow, "$ kil", 1).as_deref(), Some("$ kill"));
        assert_eq!(completed(&Sender::Follow, "$ kill ", 2).as_deref(), Some("$ kill 7001"));
        assert_eq!(completed(&Sender::Follow, "$ kil", 1).as_deref(), Some("$ kill"));
        assert_eq!(completed(&Sender::Follow, "conquer", 1), None);
        assert_eq!(completed(&Sender::Follow, "", 1), None);
    }

    #[test]
    fn arguments_come_from_the_syntax_and_the_stage() {
        for (typed, words) in [
            ("GET ", "cart"),
            ("GET cart", ""),
            ("7001> cluster setslot", "5"),
            ("CLUSTER SETSLOT 9", "IMPORTING,MIGRATING,NODE,STABLE"),
            ("CLUSTER SETSLOT 5 node ", "<id 7000>,<id 7001>"),
            ("CLUSTER SETSLOT 5 NODE <id 700", "<id 7000>,<id 7001>"),
            ("CLUSTER SETSLOT 5 NODE <id 7001> ", ""),
            ("CLUSTER FAILOVER ", "FORCE,TAKEOVER"),
            ("CLUSTER FAILOVER FORCE ", ""),
            ("MIGRATE 127.0.0.1 7001 ", "cart"),
            ("INFO rep", "replication"),
            ("CONFIG SET min-replicas-t", "min-replicas-to-write"),
            ("\u{952e}\u{3000}<id ", ""),
        ] {
            let (_, found) = next_words(&Sender::Follow, typed, &vocabulary());
            assert_eq!(found.join(","), words, "{typed}");
        }
    }

    #[test]
    fn the_commands_of_a_task_come_first_and_others_still_complete() {
        let words = ["WAIT", "1|2", "50"].map(|word| word.split('|').map(str::to_owned).collect());
        let commands = vec![CommandForm { to: Recipient::Chosen, words: words.into() }];
        let vocabulary = Vocabulary { commands, ..vocabulary() };
        let after = |typed| next_words(&Sender::Follow, typed, &vocabulary).1.join(",");
        let typed = ["", "wait", "WAIT 2 ", "WAIT 2 50 ", "dbs"];
        assert_eq!(typed.map(after), ["WAIT", "1,2", "50", "", "DBSIZE"]);
    }

    #[test]
    fn arguments_without_a_choice_take_one_tap() {
        let words = ["WAIT", "1", "50"].map(|word| vec![word.to_owned()]).into();
        let commands = vec![CommandForm { to: Recipient::Chosen, words }];
        let vocabulary = Vocabulary { commands, ..vocabulary() };
        assert_eq!(next_words(&Sender::Follow, "WAIT ", &vocabulary).1, ["1 50"]);
    }
}
