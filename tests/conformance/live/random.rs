//! Differential test of random commands on a real and a simulated cluster. The first difference is
//! shrunk to a short script.
//!
//! Sends 30,000 commands, or `HASHSLOT_CALLS`. Every command must succeed at least twenty times,
//! every kind of error seen for a command must occur as often, and at least half of the replies
//! must be non-errors. Rare outcomes are retried more often. Only a very long run requires each
//! routing error per command.

use std::collections::BTreeMap;

use bytes::Bytes;
use hashslot_core::base::Dice;
use hashslot_core::store::Reply;
use hashslot_tests::live::grammar::{Grammar, ONLY_WRONG};
use hashslot_tests::live::program;
use hashslot_tests::live::random::{CONNECTIONS, Sent, SlotChange, Stage, words};

const CALLS: usize = 30_000;
/// The number of commands per script, in a normal and in a very long run.
const SCRIPT: usize = 60;
const LONG_SCRIPT: usize = 300;
const VERY_MANY: usize = 200_000;
/// The highest RNG value for which a script repeats a rare outcome.
const RARE: u64 = 5;
/// The minimum number of occurrences of each outcome.
const ENOUGH: usize = 20;

/// Commands that cannot succeed in a cluster or in these scripts.
const NEVER_RIGHT: &[&str] = &[
    "move",
    "swapdb",
    "replicaof",
    "slaveof",
    "exec",
    "discard",
    "cluster|bumpepoch",
    "client|caching",
    "function|delete",
    "function|kill",
    "function|load",
    "latency|graph",
    "command|getkeys",
    "command|getkeysandflags",
    "acl|cat",
];

/// Errors that the cluster returns before the command executes.
const ROUTING: &[&str] =
    &["MOVED", "ASK", "TRYAGAIN", "CROSSSLOT", "CLUSTERDOWN", "READONLY", "EXECABORT"];

fn calls() -> usize {
    match std::env::var("HASHSLOT_CALLS") {
        Ok(text) => text.parse().expect("HASHSLOT_CALLS is a number"),
        Err(_) => CALLS,
    }
}

fn seed() -> u64 {
    match std::env::var("HASHSLOT_SEED") {
        Ok(text) => text.parse().expect("HASHSLOT_SEED is a number"),
        Err(_) => 1,
    }
}

/// The outcome of a command inside a transaction.
const QUEUED: &str = "queued";

/// A command name and its outcome: `ok`, `queued`, or a kind of error.
type Kind = (String, String);

/// Outcome statistics of the run.
#[derive(Default)]
struct Counts {
    kinds: BTreeMap<Kind, Found>,
    /// The commands of the current script that have succeeded so far.
    sent: Vec<Sent>,
    replies: usize,
    errors: usize,
    /// The transaction state of each connection.
    within: [Within; CONNECTIONS.len()],
}

/// The count of one outcome, with two examples because the commands that caused it are only
/// guessed.
struct Found {
    times: usize,
    first: Example,
    last: Example,
}

/// A command that produced an outcome, with the earlier commands that may have caused it.
#[derive(Clone)]
struct Example {
    before: Vec<Sent>,
    sent: Sent,
    within: Within,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Within {
    #[default]
    Nothing,
    Transaction,
}

impl Counts {
    fn begin_script(&mut self) {
        self.within = Default::default();
        self.sent.clear();
    }

    fn count(&mut self, names: &[&'static str], sent: &Sent, reply: &Reply) {
        let name = name_of(names, &sent.call);
        let within = &mut self.within[sent.by];
        let was = *within;
        match (&name[..], reply.is_error()) {
            ("multi", false) => *within = Within::Transaction,
            ("exec" | "discard", _) => *within = Within::Nothing,
            _ => {}
        }
        self.replies += 1;
        self.errors += usize::from(reply.is_error());
        let outcome = outcome_of(&sent.call, reply);
        let is_of_all = calls() < VERY_MANY && ROUTING.contains(&code_of(&outcome));
        let kind = (if is_of_all { "(any command)".to_owned() } else { name }, outcome);
        let last =
            Example { before: before(&self.sent, sent, was), sent: sent.clone(), within: was };
        let new = || Found { times: 0, first: last.clone(), last: last.clone() };
        let found = self.kinds.entry(kind).or_insert_with(new);
        found.times += 1;
        found.last = last;
        if !reply.is_error() {
            self.sent.push(sent.clone());
        }
        let ran = !reply.is_error() && !matches!(reply, Reply::Null | Reply::NullArray);
        if is_named(sent, b"discard") || is_exec(sent) && !ran {
            self.forget_transaction(sent.by);
        }
    }

    /// Forgets the commands that connection `by` queued since MULTI, which never ran.
    fn forget_transaction(&mut self, by: usize) {
        let begins = self.sent.iter().rposition(|one| one.by == by && is_named(one, b"multi"));
        if let Some(begins) = begins {
            let later = self.sent.split_off(begins);
            self.sent.extend(later.into_iter().filter(|one| one.by != by));
        }
    }

    fn successes(&self, name: &str) -> usize {
        self.kinds.get(&(name.to_owned(), "ok".to_owned())).map_or(0, |found| found.times)
    }

    fn has_rare(&self) -> bool {
        self.kinds.iter().any(|(kind, found)| is_rare(kind, found.times))
    }

    /// Picks an example of a random outcome that is still rare.
    fn rare(&self, dice: &mut Dice) -> Option<&Example> {
        let rare = self.kinds.iter().filter(|(kind, found)| is_rare(kind, found.times));
        let rare: Vec<_> = rare.map(|(_, found)| found).collect();
        let chosen = rare.get(dice.below(rare.len().max(1) as u64) as usize)?;
        Some(if dice.below(2) == 0 { &chosen.first } else { &chosen.last })
    }
}

fn is_rare(kind: &Kind, times: usize) -> bool {
    kind.1 != QUEUED && times < ENOUGH
}

/// The command-table name of a command; `unknown` if it has none.
fn name_of(names: &[&'static str], call: &[Bytes]) -> String {
    let word = |index: usize| {
        call.get(index).map(|word| String::from_utf8_lossy(word).to_ascii_lowercase())
    };
    let first = word(0).unwrap_or_default();
    let both = format!("{first}|{}", word(1).unwrap_or_default());
    let found = names.iter().find(|name| **name == both || **name == first);
    found.map_or("unknown".to_owned(), |name| (*name).to_owned())
}

fn outcome_of(call: &[Bytes], reply: &Reply) -> String {
    match reply {
        Reply::Error(text) => kind_of_error(call, text),
        Reply::Simple(text) if text == "QUEUED" => QUEUED.to_owned(),
        _ => "ok".to_owned(),
    }
}

/// The first word of an error.
fn code_of(error: &str) -> &str {
    error.split(' ').next().unwrap_or_default()
}

/// Normalizes an error by removing its variable parts: numbers, quoted words and command arguments.
fn kind_of_error(call: &[Bytes], text: &str) -> String {
    // EXECABORT includes the error of the command that aborted the transaction.
    if ROUTING.contains(&code_of(text)) && code_of(text) != "EXECABORT" {
        // Slots and addresses come after the code; CLUSTERDOWN gives its reason in words.
        let is_word = |word: &&str| !word.bytes().any(|byte| byte.is_ascii_digit());
        let words: Vec<&str> = text.split(' ').take_while(is_word).collect();
        return words.join(" ");
    }
    if let Some((lead, _)) = text.split_once(" '").or_else(|| text.split_once('`')) {
        return lead.trim_end().to_owned();
    }
    let args: Vec<String> = call
        .iter()
        .map(|arg| String::from_utf8_lossy(arg).replace(['\r', '\n', '\0'], " "))
        .collect();
    let is_name = |word: &str| word.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b',');
    let is_said = |word: &str| {
        !is_name(word) && args.iter().any(|arg| arg.split(' ').any(|part| part == word))
    };
    let is_plain = |word: &&str| !word.bytes().any(|byte| byte.is_ascii_digit()) && !is_said(word);
    let plain: Vec<&str> = text.split(' ').filter(is_plain).take(7).collect();
    plain.join(" ").trim_end().to_owned()
}

/// Generates a script of single commands, transactions and repeats of rare outcomes.
fn script(stage: &Stage, grammar: &Grammar, counts: &Counts, dice: &mut Dice) -> Vec<Sent> {
    let mut script = stage.preamble();
    let names: Vec<&str> = grammar.names().collect();
    let length = if calls() < VERY_MANY { SCRIPT } else { LONG_SCRIPT };
    while script.len() < length {
        let chosen = match counts.replies < calls() {
            true => dice.below(12),
            false => RARE + dice.below(2),
        };
        match chosen {
            0 if dice.below(8) == 0 => {
                let change = dice.below(SlotChange::ALL.len() as u64) as usize;
                script.extend(stage.transaction_in_a_changing_slot(&SlotChange::ALL[change]));
            }
            0 => transaction(grammar, &mut script, dice),
            1 => {
                let (place, call) = grammar.recipe(dice);
                let by = CONNECTIONS.iter().position(|&(_, node)| node == place);
                let sent = Sent { by: by.expect("a node has a connection"), call };
                let takes_back = stage.takes_back(&sent);
                if takes_back.is_some() && dice.below(2) == 0 {
                    let call = words("CONFIG SET cluster-allow-reads-when-down yes");
                    script.push(Sent { by: sent.by, call });
                }
                script.push(sent);
                if let Some(takes_back) = takes_back {
                    script.extend((0..4).map(|_| Sent {
                        by: takes_back.by,
                        call: grammar.call(CONNECTIONS[takes_back.by].1, dice),
                    }));
                    script.push(takes_back);
                }
            }
            2..=RARE => {
                if let Some(example) = counts.rare(dice) {
                    again(&mut script, example);
                }
            }
            6..=9 => {
                let may_be_right: Vec<&str> =
                    names.iter().copied().filter(|name| !ONLY_WRONG.contains(name)).collect();
                let one = |dice: &mut Dice| pick(&may_be_right, dice);
                let candidates = [one(dice), one(dice), one(dice)];
                let name = candidates.into_iter().min_by_key(|name| counts.successes(name));
                script.push(sent(grammar, name, dice));
            }
            _ => script.push(sent(grammar, None, dice)),
        }
    }
    script
}

fn pick<'a>(names: &[&'a str], dice: &mut Dice) -> &'a str {
    names[dice.below(names.len() as u64) as usize]
}

fn sent(grammar: &Grammar, name: Option<&str>, dice: &mut Dice) -> Sent {
    let by = dice.below(CONNECTIONS.len() as u64) as usize;
    let place = CONNECTIONS[by].1;
    let call = match name {
        Some(name) => grammar.call_named(name, place, dice),
        None => grammar.call(place, dice),
    };
    Sent { by, call }
}

/// Appends a transaction: sometimes WATCH, then MULTI, a few commands, and EXEC or DISCARD.
fn transaction(grammar: &Grammar, script: &mut Vec<Sent>, dice: &mut Dice) {
    let first = sent(grammar, Some("set"), dice);
    let by = first.by;
    if dice.below(2) == 0 && first.call.len() > 1 {
        script.push(Sent { by, call: vec![Bytes::from("WATCH"), first.call[1].clone()] });
        if dice.below(2) == 0 {
            let other = if by == 0 { 1 } else { 0 };
            script.push(Sent { by: other, ..first.clone() });
        }
    }
    script.push(Sent { by, call: words("MULTI") });
    for _ in 0..dice.below(4) {
        let call = grammar.call(CONNECTIONS[by].1, dice);
        script.push(Sent { by, call });
    }
    let end = if dice.below(5) == 0 { "DISCARD" } else { "EXEC" };
    script.push(Sent { by, call: words(end) });
}

/// Appends a command with a rare outcome, preceded by its recorded context.
fn again(script: &mut Vec<Sent>, example: &Example) {
    let by = example.sent.by;
    script.extend(example.before.iter().cloned());
    match example.within {
        // The MULTI and the queued commands are already in `before`.
        Within::Transaction if is_exec(&example.sent) => script.push(example.sent.clone()),
        Within::Nothing => script.push(example.sent.clone()),
        Within::Transaction => {
            script.push(Sent { by, call: words("MULTI") });
            script.push(example.sent.clone());
            script.push(Sent { by, call: words("DISCARD") });
        }
    }
}

/// The CLUSTER subcommands that change the replies to other commands.
const SLOT_CHANGES: &[&str] =
    &["addslots", "addslotsrange", "delslots", "delslotsrange", "setslot"];

fn is_exec(sent: &Sent) -> bool {
    is_named(sent, b"exec")
}

fn is_named(sent: &Sent, name: &[u8]) -> bool {
    sent.call.first().is_some_and(|first| first.eq_ignore_ascii_case(name))
}

/// Selects the recent commands that may affect `now`: those on its key, those that change the whole
/// cluster, and the transaction that it executes. The original order is kept.
fn before(sent: &[Sent], now: &Sent, within: Within) -> Vec<Sent> {
    let begins = match within {
        Within::Transaction if is_exec(now) => {
            sent.iter().rposition(|one| one.by == now.by && is_named(one, b"multi"))
        }
        Within::Transaction | Within::Nothing => None,
    };
    let is_run = |at: usize, by: usize| by == now.by && begins.is_some_and(|begins| at >= begins);
    let changes_all = |one: &Sent| {
        let word = |index: usize| one.call.get(index).map(|word| word.to_ascii_lowercase());
        let second = word(1).unwrap_or_default();
        let is_about_slots = SLOT_CHANGES.iter().any(|name| name.as_bytes() == second);
        (is_about_slots || second == b"set") && one.call.len() > 2
    };
    let is_same_key = |one: &Sent| now.call.len() > 1 && one.call.contains(&now.call[1]);
    let (mut of_all, mut of_key) = (8, 4);
    let mut before: Vec<Sent> = Vec::new();
    for (at, one) in sent.iter().enumerate().rev() {
        if is_run(at, one.by) {
            before.push(one.clone());
            continue;
        }
        let left = match (is_same_key(one), changes_all(one)) {
            (true, _) => &mut of_key,
            (false, true) => &mut of_all,
            (false, false) => continue,
        };
        if *left > 0 && !before.contains(one) {
            *left -= 1;
            before.push(one.clone());
        }
    }
    before.reverse();
    before
}

#[test]
fn calls_at_random_are_answered_alike() {
    let Some(program) = program() else { return };
    let mut stage = Stage::start(&program);
    let grammar = stage.grammar();
    let names: Vec<&'static str> = grammar.names().collect();
    let mut counts = Counts::default();
    let mut dice = Dice::new(seed(), "calls on a cluster", 0);
    let wanted = calls();
    while counts.replies < wanted || counts.has_rare() && counts.replies < wanted * 4 {
        let script = script(&stage, &grammar, &counts, &mut dice);
        counts.begin_script();
        let found = stage.play(&script, |sent, reply| counts.count(&names, sent, reply));
        if let Some(found) = found {
            let (script, found) = stage.shrink(script, found);
            let lines: Vec<String> = script.iter().map(Sent::line).collect();
            panic!(
                "after {} calls:\n{}\nthe real cluster answers: {}\nthe simulated one:        {}",
                counts.replies,
                lines.join("\n"),
                found.real,
                found.simulated
            );
        }
    }
    judge(&names, &counts);
}

/// Prints the outcome table and asserts that the coverage is sufficient.
fn judge(names: &[&str], counts: &Counts) {
    println!("{:<30} {:>7}  came of it", "command", "times");
    for ((name, outcome), Found { times, .. }) in &counts.kinds {
        println!("{name:<30} {times:>7}  {outcome}");
    }
    let (replies, errors) = (counts.replies, counts.errors);
    println!("{replies} replies, {errors} of them errors");
    assert!(errors * 2 <= replies, "more than half of the replies are errors");
    let rare = counts.kinds.iter().filter(|(kind, found)| is_rare(kind, found.times));
    let rare: Vec<_> = rare
        .map(|(kind, found)| {
            let lines: Vec<String> = found.first.before.iter().map(Sent::line).collect();
            (kind, found.times, lines, found.first.sent.line())
        })
        .collect();
    let failing: Vec<_> = names
        .iter()
        .filter(|name| !NEVER_RIGHT.contains(name) && !ONLY_WRONG.contains(name))
        .filter(|name| counts.successes(name) < ENOUGH)
        .collect();
    assert!(failing.is_empty(), "they hardly ever succeed: {failing:?}");
    let rare: Vec<String> = rare.into_iter().map(|rare| format!("{rare:?}")).collect();
    assert!(rare.is_empty(), "these came up less than {ENOUGH} times:\n{}", rare.join("\n"));
}
