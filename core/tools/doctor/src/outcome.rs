//! The verdict on a text: its unexplained lines, its evidence of health, and the next question.

use hashslot_diagnosis::sorting::Arrange;
use hashslot_message::{Message, message, plural};

use crate::paste::{PartKind, Paste, Quote, Topic};
use crate::report::{Certainty, Finding, Outcome, Question, Report, Text};
use crate::symptoms::{Evidence, Subject};

/// The most lines that are quoted as unexplained.
const QUOTES_MAX: usize = 10;
/// Lines that begin with this many equal letters count as repeats of one message.
const LETTERS_COMPARED: usize = 40;
/// The messages of a replica in the middle of a full resync.
const SYNC_STAGES: [&str; 3] = ["sync: receiving", "sync: Flushing", "sync: Loading"];

/// The result of playing the deployment of a text, apart from its findings.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Trials {
    /// The text has no deployment.
    None,
    /// The whole deployment was read, and every trial has an answer.
    Passed,
    /// A part was not read, or an answer is unknown.
    Open,
}

/// Sets the outcome of a report that has its findings. Keeps its questions and facts.
pub fn conclude(report: &mut Report<Text>, paste: &Paste, evidence: &Evidence, trials: Trials) {
    report.findings.iter_mut().for_each(withdraw_trial);
    let has_fault = report.has_fault();
    let is_new =
        |line: &&Quote| !report.findings.iter().any(|finding| finding.evidence.contains(line));
    let mut lines = evidence.unknown_lines();
    // Beside a fault, these are most often its effects, and prose is the user's account of it.
    lines.extend(evidence.open_troubles().into_iter().filter(|_| !has_fault));
    let has_error = lines.iter().any(is_new);
    lines.extend(paste.unrecognized.iter().filter(|_| !has_fault));
    lines.retain(is_new);
    report.unexplained = distinct(lines);
    if has_error {
        report.findings.iter_mut().for_each(|finding| lower_certainty(finding, paste));
    }
    let signs = signs_of_health(report, paste, evidence);
    let is_shown = match trials {
        Trials::None => !signs.is_empty(),
        Trials::Passed => true,
        Trials::Open => false,
    };
    report.outcome = if has_fault {
        Outcome::Fault
    } else if has_error || is_shown && !report.unexplained.is_empty() {
        Outcome::NotUnderstood
    } else if is_shown && report.disagreements.is_empty() {
        Outcome::Healthy
    } else {
        Outcome::Inconclusive
    };
    if matches!(report.outcome, Outcome::Healthy | Outcome::Inconclusive) {
        let limits = if signs.is_empty() && trials == Trials::None {
            limits(paste, evidence)
        } else {
            Vec::new()
        };
        report.shown.extend(signs.into_iter().chain(limits).map(Text::from));
    } else {
        report.shown.clear();
    }
    let is_complete = trials == Trials::Passed || has_whole_state(paste, evidence);
    let is_settled = has_fault || is_complete && report.outcome == Outcome::Healthy;
    if !is_settled && report.questions.is_empty() {
        report.questions.push(next_question(report, paste, evidence));
    }
}

/// A cause that rests on errors alone is not certain while another error is unexplained.
fn lower_certainty(finding: &mut Finding<Text>, paste: &Paste) {
    let lines = &finding.evidence;
    let has_only_errors = !lines.is_empty() && lines.iter().all(|line| paste.errors.contains(line));
    if let Some(cause) = finding.cause.as_mut().filter(|_| has_only_errors) {
        cause.certainty = cause.certainty.max(Certainty::Likely);
        finding.question.get_or_insert_with(ask_for_logs);
    }
}

fn ask_for_logs() -> Question<Text> {
    let purpose = message!("Add the logs from the time of the problem. This shows where a log is.");
    Question { purpose: purpose.into(), command: Subject::default().cli("CONFIG GET logfile") }
}

/// A copy has only one of several possible causes, so its recovery says nothing about the others.
fn withdraw_trial(finding: &mut Finding<Text>) {
    if let (Some(cause), Some(repair)) = (&finding.cause, &mut finding.repair) {
        repair.is_tried &= cause.certainty != Certainty::Possible;
    }
}

/// Whether a table has the present flags of all nodes. A slot map also lists failed masters.
fn has_whole_table(paste: &Paste) -> bool {
    let is_live = |kind| matches!(kind, PartKind::ClusterNodes | PartKind::ClusterCheck);
    paste.tables.iter().any(|table| is_live(table.kind) && !table.is_partial)
}

/// Whether most Sentinels have replied, and all of these name the same master.
fn is_watched(evidence: &Evidence) -> bool {
    let Some(deployment) = evidence.deployment.as_ref().filter(|one| one.is_live) else {
        return false;
    };
    let masters = evidence.named_masters(deployment.name.as_deref().unwrap_or_default());
    deployment.sentinel_count.is_some_and(|(known, _)| masters.len() as u64 > known / 2)
        && masters.iter().all(|master| *master == masters[0])
}

fn has_whole_state(paste: &Paste, evidence: &Evidence) -> bool {
    has_whole_table(paste) || is_watched(evidence)
}

/// Asks for the present state of the whole system; if the text has that, for a log.
fn next_question(report: &Report<Text>, paste: &Paste, evidence: &Evidence) -> Question<Text> {
    let entries = || paste.logs.iter().filter_map(|log| log.entries.last());
    let is_sync =
        entries().any(|entry| SYNC_STAGES.iter().any(|stage| entry.message().contains(stage)));
    let is_cluster = !paste.tables.is_empty() || paste.topics.has(Topic::Cluster);
    let is_sentinel = evidence.deployment.is_some()
        || entries().any(|entry| entry.role == Some('X'))
        || !is_cluster && paste.topics.has(Topic::Sentinel);
    let (purpose, args) = if !report.disagreements.is_empty() {
        (message!("The nodes disagree. Ask each again in a minute."), "CLUSTER NODES")
    } else if has_whole_state(paste, evidence) {
        return ask_for_logs();
    } else if is_sentinel {
        (message!("Send this to each Sentinel. All must name the same master."), "SENTINEL MASTERS")
    } else if is_sync && !is_cluster {
        (message!("Send this to the replica. It shows whether the link is up."), "INFO replication")
    } else {
        let purpose =
            message!("In a cluster, this shows the state of all nodes. Run it for each node.");
        (purpose, "CLUSTER NODES")
    };
    Question { purpose: purpose.into(), command: Subject::default().cli(args) }
}

fn distinct(lines: Vec<&Quote>) -> Vec<Quote> {
    let letters = |line: &Quote| -> String {
        line.text.chars().filter(|c| c.is_alphabetic()).take(LETTERS_COMPARED).collect()
    };
    let mut kept: Vec<(String, Quote)> = Vec::new();
    for line in lines {
        let start = letters(line);
        if kept.len() < QUOTES_MAX && kept.iter().all(|(known, _)| *known != start) {
            kept.push((start, line.clone()));
        }
    }
    let mut kept: Vec<Quote> = kept.into_iter().map(|(_, line)| line).collect();
    kept.arrange_by(|quote| (quote.file.clone(), quote.line));
    kept
}

/// The states that show a working system, given that there is no finding of a fault.
fn signs_of_health(report: &Report<Text>, paste: &Paste, evidence: &Evidence) -> Vec<Message> {
    let says = |name: &str, value: &str| {
        let mut fields = paste.infos.iter().filter_map(|info| info.fields.get(name)).peekable();
        fields.peek().is_some() && fields.all(|field| field.value.contains(value))
    };
    let table = plural!(
        report.nodes.len(),
        "The only node has all slots.",
        "None of the {count} nodes is marked as failed, and every slot has a master."
    );
    // Replication can work while the cluster or the Sentinels above it do not.
    let is_plain = evidence.deployment.is_none() && !says("cluster_enabled", "1");
    let is_linked = says("master_link_status", "up") || says("slave0", "state=online");
    those_that_hold([
        (has_whole_table(paste), table),
        (says("cluster_state", "ok"), message!("The cluster state is ok.")),
        (is_plain && is_linked, message!("A replica has a link to its master.")),
        (is_watched(evidence), message!("Most Sentinels reach the same master.")),
    ])
}

/// The reasons why the parts of a text show neither a fault nor health.
fn limits(paste: &Paste, evidence: &Evidence) -> Vec<Message> {
    let has = |kind| paste.parts.iter().any(|part| part.kind == kind);
    those_that_hold([
        (
            !paste.tables.is_empty(),
            message!("No listed node is marked as failed, but the list may be old or incomplete."),
        ),
        (
            has(PartKind::SentinelReply),
            message!(
                "No reply shows the master as down. It is not shown that the Sentinels agree."
            ),
        ),
        (has(PartKind::Info), message!("No field of INFO shows an error.")),
        (
            !evidence.are_logs_harmless(),
            message!("No rule finds a fault in the log, but not every line is known as harmless."),
        ),
        (
            has(PartKind::Log) && evidence.are_logs_harmless(),
            message!("The log ends without an error. It does not show what happened then."),
        ),
        (
            has(PartKind::Config),
            message!("No setting is known to fail. Settings do not show whether the servers run."),
        ),
        (has(PartKind::ClientError), message!("The messages of the client report no error.")),
    ])
}

fn those_that_hold<const N: usize>(facts: [(bool, Message); N]) -> Vec<Message> {
    facts.into_iter().filter_map(|(holds, fact)| holds.then_some(fact)).collect()
}
