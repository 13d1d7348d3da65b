//! A report in another language has the same findings and repairs, and no English is left in it.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use hashslot_doctor::report::{Finding, Report, Statement, Text};
use hashslot_doctor::{diagnose, examine};
use hashslot_message::{English, Locale, Pseudo, Template};

use crate::pasted::{CHECK, read};
use crate::tables::{FAILED, id, table, table_of};

/// The stored pastes, and tables with the problems that they lack. Each comes with its report.
static REPORTS: LazyLock<Vec<(String, Report<Text>)>> = LazyLock::new(|| {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests");
    let folders = ["samples", "doctor/symptoms/logs"].map(|folder| tests.join(folder));
    let files = folders.iter().flat_map(crate::files::entries);
    let stored = files.map(|file| fs::read_to_string(file).unwrap());
    let with_report = |text: String| {
        let report = diagnose(&read(&text));
        (text, report)
    };
    stored.chain(rebuilt_tables()).map(with_report).collect()
});

fn rebuilt_tables() -> [String; 9] {
    let ghost = ["7 slave,fail 1 disconnected", "8 handshake - disconnected"];
    let source = format!("1 master - connected 0-5460 [7->-{}]", id("7"));
    [
        table("1", &[FAILED, "6 slave,fail 3 disconnected"]),
        table("1", &["3 master - connected 10923-16380"]),
        table("1", &ghost).replace("192.0.2.8:", "192.0.2.7:"),
        table("1", &[&source, "7 master,fail - disconnected"]),
        table("1", &[&source, "3 master - connected 10923-16380"]),
        table("1", &[]).replace("192.0.2.6:", "127.0.0.1:"),
        table("1", &["1 master - connected 0-5000", FAILED])
            + &table("2", &["2 master - connected 5461-9000"]),
        table_of("1", ["1 master - connected"]) + &table_of("2", ["2 master - connected"]),
        CHECK.lines().filter(|line| !line.contains("importing")).collect::<Vec<_>>().join("\n"),
    ]
}

/// A locale that leaves only the arguments of messages.
struct ArgumentsOnly;

impl Locale for ArgumentsOnly {
    fn translate<'a>(&'a self, template: &'a Template) -> Cow<'a, str> {
        let english = template.english().replace("{{", "").replace("}}", "");
        let names = english.split('{').skip(1).filter_map(|rest| rest.split_once('}'));
        names.map(|(name, _)| format!(" {{{name}}} ")).collect::<String>().into()
    }
}

/// The sentences of a finding, and the comments among its commands.
fn prose(finding: &Finding) -> Vec<&String> {
    let repair = finding.repair.iter().flat_map(|repair| {
        let comments = repair.commands.iter().filter(|line| line.starts_with('#'));
        repair.actions.iter().chain(&repair.loss).chain(comments)
    });
    let purpose = finding.question.iter().map(|question| &question.purpose);
    statements(finding).map(|statement| &statement.text).chain(repair).chain(purpose).collect()
}

fn statements<T>(finding: &Finding<T>) -> impl Iterator<Item = &Statement<T>> {
    let cause = finding.cause.iter().map(|cause| &cause.statement).chain(&finding.other_causes);
    [&finding.problem].into_iter().chain(cause).chain(&finding.advice)
}

/// Empties the texts that [`prose`] returns.
fn without_prose(mut finding: Finding) -> Finding {
    let cause = finding.cause.iter_mut().map(|cause| &mut cause.statement);
    let cause = cause.chain(&mut finding.other_causes);
    let statements = [&mut finding.problem].into_iter().chain(cause).chain(&mut finding.advice);
    statements.for_each(|statement| statement.text.clear());
    finding.question.iter_mut().for_each(|question| question.purpose.clear());
    if let Some(repair) = &mut finding.repair {
        let comments = repair.commands.iter_mut().filter(|line| line.starts_with('#'));
        repair.actions.iter_mut().chain(&mut repair.loss).chain(comments).for_each(String::clear);
    }
    finding
}

#[test]
fn findings_their_order_and_their_repairs_do_not_depend_on_the_language() {
    let mut commands = 0;
    for (text, report) in REPORTS.iter() {
        let [english, pseudo] =
            [&English as &dyn Locale, &Pseudo].map(|locale| report.render(locale).findings);
        for sentence in pseudo.iter().flat_map(prose) {
            let translated = sentence.trim_start_matches("# ");
            assert!(translated.starts_with('⟦') && translated.ends_with('⟧'), "{sentence}");
        }
        commands += english
            .iter()
            .flat_map(|found| &found.repair)
            .flat_map(|repair| &repair.commands)
            .count();
        let [english, pseudo] =
            [english, pseudo].map(|all| Vec::from_iter(all.into_iter().map(without_prose)));
        assert_eq!(english, pseudo, "{text}");
    }
    assert!(commands > 30, "only {commands} commands were compared");
    let (text, report) = &REPORTS[0];
    assert_eq!(report.render(&English), examine(&read(text)));
}

#[test]
fn every_word_of_an_argument_comes_from_the_paste() {
    let mut escaped = BTreeSet::new();
    for (text, report) in REPORTS.iter() {
        let pasted = text.to_lowercase();
        let findings = report.render(&ArgumentsOnly).findings;
        let arguments = findings.iter().flat_map(prose);
        let words = arguments.flat_map(|all| all.split(|letter: char| !letter.is_alphabetic()));
        // Units and the names of servers are the same in every language.
        let words =
            words.filter(|word| !["ms", "s", "KB", "MB", "GB", "Redis", "Valkey"].contains(word));
        escaped
            .extend(words.filter(|word| !pasted.contains(&word.to_lowercase())).map(str::to_owned));
    }
    assert!(escaped.is_empty(), "{escaped:?}");
}

#[test]
fn the_pastes_reach_the_sentences_that_no_simulated_world_has() {
    let findings = || REPORTS.iter().flat_map(|(_, report)| &report.findings);
    let kinds: BTreeSet<&str> =
        findings().flat_map(statements).map(|statement| &*statement.kind).collect();
    let wanted = BTreeSet::from([
        "advice-both-ends",
        "advice-create",
        "advice-fix",
        "advice-forget",
        "advice-handshake",
        "advice-loopback-listed",
        "advice-move-first",
        "advice-rest",
        "advice-separate",
        "obstacle-gossip",
        "obstacle-no-answer",
        "obstacle-no-election",
        "problem-loopback-listed",
        "problem-separate",
    ]);
    assert_eq!(&wanted - &kinds, BTreeSet::new());
}
