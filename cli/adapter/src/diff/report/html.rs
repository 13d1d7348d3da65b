//! Renders comparison reports as a self-contained HTML page.
//!
//! All text from a lesson or a server is escaped: a key may be named `<script>`.

use maud::{DOCTYPE, Html, html};

use super::omissions::sentence;
use super::text::place_of;
use super::{ClaimReport, Difference, Outcome, Report};

const STYLE: &str = "\
:root { color-scheme: light dark; --good: #1a7f37; --bad: #b3261e; --line: #8884; }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; vertical-align: top; padding: .3rem .6rem; }
th, td { border-bottom: 1px solid var(--line); }
pre { white-space: pre-wrap; overflow-wrap: anywhere; margin: 0; }
.equal, .confirmed { color: var(--good); }
.different, .incomplete { color: var(--bad); }
section { margin-top: 2.5rem; }
";

const TITLE: &str = "Lessons on a real cluster";

/// Renders the reports as one self-contained HTML page.
pub fn page(reports: &[Report]) -> String {
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (TITLE) }
                style { (Html::from_already_escaped_const(STYLE)) }
            }
            body {
                h1 { (TITLE) }
                (overview(reports))
                @for (index, report) in reports.iter().enumerate() { (section(index, report)) }
            }
        }
    };
    page.into_string()
}

fn overview(reports: &[Report]) -> Html {
    html! {
        table {
            (head(&["Lesson", "Target", "Lines", "Claims", "Outcome"]))
            @for (index, report) in reports.iter().enumerate() {
                tr {
                    td { a href={ "#r" (index) } { (report.title) } }
                    td { (report.against.target) " (" (report.against.version) ")" }
                    td { (report.steps) }
                    td { (report.tally().unwrap_or_default()) }
                    td class=(report.word()) { (report.word()) }
                }
            }
        }
    }
}

fn head(columns: &[&str]) -> Html {
    html! { thead { tr { @for column in columns { th { (column) } } } } }
}

fn section(index: usize, report: &Report) -> Html {
    let Report { steps, lesson, against, server, node_timeout_ms, seeds, .. } = report;
    html! {
        section id={ "r" (index) } {
            h2 { (report.title) }
            p {
                strong class=(report.word()) { (report.word()) } ": " (steps) " lines of " (lesson)
                " on " (against.target) " (" (server) " " (against.version) "), node-timeout "
                (node_timeout_ms) " ms, compared with " (seeds) " seeds"
            }
            @for warning in &against.warnings { p { "Warning: " (warning) } }
            @for one in &report.not_done {
                p { "Not done, line " (one.line) ": " (one.action) ": " (one.why) }
            }
            @if let Some(tally) = report.tally() {
                h3 { "The lesson's claims: " (tally) }
                table {
                    (head(&["Verdict", "Claim", "Real", "Simulated"]))
                    @for claims in report.claims_by_task() { (task(report, &claims)) }
                }
            }
            (list("Further parts that are not checked", report.unplayed_parts()))
            (table("Differences (the first may have caused the others)", &report.differences))
            (table("Explained differences", &report.explained))
            (list("Not compared", report.not_compared.iter().map(sentence).collect()))
            @if report.outcome != Outcome::Equal { p { "Again: " code { (report.again) } } }
        }
    }
}

fn list(heading: &str, items: Vec<String>) -> Html {
    html! { @if !items.is_empty() { h3 { (heading) } ul { @for item in items { li { (item) } } } } }
}

fn task(report: &Report, claims: &[&ClaimReport]) -> Html {
    let ClaimReport { line, moves, .. } = claims[0];
    html! {
        tbody {
            tr { th colspan="4" { "Line " (line) ": " (moves) } }
            @for claim in claims {
                @let verdict = claim.verdict.words();
                tr {
                    td class=(verdict.replace(' ', "-")) { (verdict) }
                    td { code { (claim.text) } @if let Some(why) = &claim.why { br; (why) } }
                    @if let Some((real, simulated)) = claim.figures() {
                        td { (real) } td { (simulated) }
                    } @else {
                        td colspan="2" { @if claim.real.is_some() { "The moves have made it so." } }
                    }
                }
            }
            @for remark in report.remarks_at(*line) { tr { td {} td colspan="3" { (remark) } } }
        }
    }
}

fn table(heading: &str, differences: &[Difference]) -> Html {
    html! {
        @if !differences.is_empty() {
            h3 { (heading) }
            table {
                (head(&["Where", "Simulator", "Target", "Rule"]))
                @for one in differences {
                    @let (expected, observed) = one.readable();
                    @let rule = &one.rule;
                    tr {
                        td { code { (place_of(one)) ": " (one.action) } br; (one.place) }
                        td { pre { (expected.join("\n")) } }
                        td { pre { (observed) } }
                        td { "tests/EVIDENCE.md, " (rule.section) ": \"" (rule.row) " ...\"" }
                    }
                }
            }
        }
    }
}
