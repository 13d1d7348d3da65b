//! Findings from logs, INFO, settings and errors, and the timeline.

mod lines;
mod recorded;
mod records;
mod timeline;

use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Certainty, Finding, Severity};
use hashslot_doctor::{Paste, Report, examine};
use hashslot_lab::course_order;

/// Examines a text, and checks what every finding must have.
pub fn report(text: &str) -> Report {
    let paste = Paste::read(&[Input { name: "", text }]).unwrap_or_else(|_| panic!("{text}"));
    let report = examine(&paste);
    records::assert_order_decides_nothing(&paste, text);
    for finding in &report.findings {
        assert!((1..=6).contains(&finding.evidence.len()), "{finding:#?}");
        assert!(course_order().any(|id| finding.lesson.as_deref() == Some(id)), "{finding:#?}");
        let is_settled = finding.cause.as_ref().is_none_or(|it| it.certainty == Certainty::Certain);
        let has_help = finding.repair.is_some() || finding.advice.is_some();
        assert!(is_settled && has_help || finding.question.is_some(), "{finding:#?}");
        assert!(finding.other_causes.len() <= if is_settled { 0 } else { 2 }, "{finding:#?}");
        for sentence in sentences(finding) {
            assert!(!sentence.contains('{') && sentence.ends_with('.'), "{sentence}");
        }
    }
    report
}

fn sentences(finding: &Finding) -> Vec<&String> {
    let cause = finding.cause.iter().map(|cause| &cause.statement);
    let cause = cause.chain(&finding.other_causes);
    let statements = cause.chain([&finding.problem]).chain(&finding.advice).map(|it| &it.text);
    let repair = finding.repair.iter().flat_map(|it| it.actions.iter().chain(&it.loss));
    statements.chain(repair).chain(finding.question.iter().map(|it| &it.purpose)).collect()
}

/// The findings other than risks, each as `Severity problem Certainty cause`.
pub fn faults(text: &str) -> Vec<String> {
    let findings = report(text).findings;
    findings.iter().filter(|it| it.severity != Severity::Risk).map(summary).collect()
}

pub fn summary(finding: &Finding) -> String {
    let cause =
        finding.cause.as_ref().map(|it| format!(" {:?} {}", it.certainty, it.statement.kind));
    format!("{:?} {}{}", finding.severity, finding.problem.kind, cause.unwrap_or_default())
}

/// A log of one process, with one second between two messages.
fn log(role: char, messages: &[&str]) -> String {
    let line = |(at, message)| {
        format!("7:{role} 25 Dec 2026 10:{:02}:{:02}.000 * {message}\n", at / 60, at % 60)
    };
    messages.iter().enumerate().map(line).collect()
}
