//! Words the summary of a recording as findings, facts and an outcome.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_view::Incompatibility;

use super::libraries::{self, Library};
use super::summary::{Cause, Example, Remark, Summary};
use crate::paste::Quote;
use crate::report::{
    Finding, KeySlot, Outcome, Question, Report, Severity, Shares, Statement, Text, Traffic,
};

/// Adds a recording to a report, whose outcome so far is that of any other text.
pub fn describe(summary: &Summary, report: &mut Report<Text>) {
    let totals = &summary.totals;
    report.findings.extend(summary.causes.iter().filter_map(finding));
    report.findings.extend(transaction_risk(summary));
    report.recording = Some(totals.clone());

    let is_empty = totals.with_keys == 0
        && summary.causes.is_empty()
        && totals.not_judged.is_empty()
        && !summary.remarks.contains(&Remark::UsesChannels);
    let gaps = gaps(summary, is_empty);
    if !summary.causes.is_empty() {
        report.outcome = Outcome::Fault;
    } else if report.sole_recording().is_some() || report.outcome == Outcome::Healthy {
        report.outcome = if gaps.is_empty() { Outcome::Healthy } else { Outcome::Inconclusive };
    }
    report.questions.extend(gaps);
    if !is_empty {
        report.shown.extend(facts(summary).into_iter().map(Text::from));
    }
}

/// The finding for transactions that break no rule of the server. It waits until nothing else does.
fn transaction_risk(summary: &Summary) -> Option<Finding<Text>> {
    let uses = |remark| summary.remarks.contains(&remark);
    let multi = uses(Remark::UsesTransactions).then(|| {
        message!("`pipeline()` of redis-py silently drops MULTI, so the commands are not atomic.")
    });
    let watch = uses(Remark::UsesWatch).then(|| message!("redis-py refuses WATCH."));
    let problem = message!("A transaction within one slot depends on the cluster client.");
    let advice = message!(
        "With redis-py, pass `transaction=True`. With any client, check with MONITOR on the \
         cluster that MULTI arrives."
    );

    let is_wanted = summary.causes.is_empty() && (multi.is_some() || watch.is_some());
    let text = [problem].into_iter().chain(multi).chain(watch).collect();
    is_wanted.then(|| Finding {
        severity: Severity::Risk,
        problem: Statement { kind: "application-transaction".to_owned(), text },
        evidence: Vec::new(),
        cause: None,
        other_causes: Vec::new(),
        lesson: Some("transactions-and-scripts".to_owned()),
        repair: None,
        advice: Some(Statement { kind: "advice-transaction".to_owned(), text: advice.into() }),
        question: None,
        traffic: None,
    })
}

/// The reasons why the recording cannot show that nothing breaks, each with the next step.
fn gaps(summary: &Summary, is_empty: bool) -> Vec<Question<Text>> {
    let mut gaps = Vec::new();
    let mut ask = |purpose: Message, command: &str| {
        gaps.push(Question { purpose: purpose.into(), command: command.to_owned() });
    };
    if is_empty {
        let purpose = message!(
            "The recording has no request with a key or a channel. Record while the tests of your \
             application run. MONITOR slows a busy server, so use a test server."
        );
        ask(purpose, "redis-cli MONITOR > app.monitor");
    }
    if let Some(line) = summary.totals.cut_at_line {
        let purpose = message!(
            "The recording is incomplete at line {line}, so not every request was judged. Record \
             into a file, from before your tests start until after they end.",
            line
        );
        ask(purpose, "");
    }
    if !summary.totals.not_judged.is_empty() {
        let purpose = message!(
            "Not judged: {commands}. hashslot has no rule for such a request, so try it on a real \
             cluster.",
            commands = Arg::list(summary.totals.not_judged.keys())
        );
        ask(purpose, "");
    }
    gaps
}

fn facts(Summary { totals, omitted_causes, remarks, .. }: &Summary) -> Vec<Message> {
    let mut facts = Vec::new();
    if totals.with_keys > 0 {
        facts.push(message!(
            "Requests with keys: {all}. With keys of several slots: {crossing}.",
            all = totals.with_keys,
            crossing = totals.cross_slot
        ));
        facts.push(message!(
            "The application needs a cluster client, unless one endpoint serves all slots."
        ));
    }
    if *omitted_causes > 0 {
        facts.push(plural!(
            *omitted_causes,
            "{count} more cause is not listed. Fix these first, and record again.",
            "{count} more causes are not listed. Fix these first, and record again."
        ));
    }
    facts.extend(remarks.iter().filter_map(|remark| fact(*remark)));
    facts.push(message!("Code that did not run during the recording is not judged."));
    facts
}

fn fact(remark: Remark) -> Option<Message> {
    Some(match remark {
        Remark::UsesChannels => message!("PUBLISH reaches the subscribers of all nodes."),
        Remark::CountsSubscribers => Incompatibility::SubscribersOfOneNode.problem(),
        Remark::LoadsScripts => {
            message!("A client must load its scripts and functions on every master.")
        }
        Remark::ServerClosed => {
            message!("The server has closed the recording. Any later request is not judged.")
        }
        Remark::UsesTransactions | Remark::UsesWatch => return None,
    })
}

fn finding(cause: &Cause) -> Option<Finding<Text>> {
    let kind = cause.main_kind()?;
    let others = cause.kinds.keys().copied().filter(|other| *other != kind);
    let kinds = Vec::from_iter([kind].into_iter().chain(others));
    let library = cause.library.as_deref().and_then(Library::named);

    let owner = library.map(|own| message!("These keys look like {name}'s.", name = own.name));
    // One option cures all kinds of a library, so its finding explains only the main one.
    let explained = if library.is_some() { &kinds[..1] } else { &kinds };
    let problem = explained.iter().map(|kind| kind.problem()).chain(owner).collect();
    let cluster_client = match library {
        Some(library) => (library.cluster_client)().into(),
        None => distinct(cause.examples.iter().map(libraries::cluster_client)),
    };
    let example = cause.examples.iter().find(|example| example.kind == kind);
    let plain_client = distinct(explained.iter().copied().map(plain_client));
    let mut traffic = Traffic::new(plain_client, cluster_client);
    traffic.kinds = kinds.iter().map(|kind| kind.name().to_owned()).collect();
    traffic.requests = cause.requests;
    traffic.library.clone_from(&cause.library);
    traffic.patterns.clone_from(&cause.patterns);
    traffic.keys = example.map(|example| example.keys.clone()).unwrap_or_default();
    traffic.price = cause.shares.as_ref().map(|shares| price(shares).into());
    traffic.shares = cause.shares;

    Some(Finding {
        severity: if kind.is_silent() { Severity::Warning } else { Severity::Outage },
        problem: Statement { kind: format!("application-{}", kind.name()), text: problem },
        evidence: cause.examples.iter().map(quote).collect(),
        cause: None,
        other_causes: Vec::new(),
        lesson: None,
        repair: None,
        advice: Some(advice(cause, &kinds, library)),
        question: None,
        traffic: Some(traffic),
    })
}

fn distinct(messages: impl Iterator<Item = Message>) -> Text {
    let mut kept = Vec::new();
    for message in messages {
        if !kept.contains(&message) {
            kept.push(message);
        }
    }
    Text::Messages(kept)
}

/// Stands in for the recorded line, which has values.
fn quote(example: &Example) -> Quote {
    let Example { kind, command, database, .. } = example;
    let placed = |key: &KeySlot| format!("{} (slot {})", key.pattern, key.slot);
    let keys = Vec::from_iter(example.keys.iter().take(2).map(placed));
    let call = example.operand.iter().fold(command.clone(), |call, operand| call + " " + operand);
    let text = match (kind, &keys[..]) {
        (Incompatibility::OtherDatabase, _) if command == "SELECT" => format!("SELECT {database}"),
        (Incompatibility::OtherDatabase, _) if *database != 0 => {
            format!("{call} in database {database}")
        }
        (Incompatibility::UndeclaredKey, [key]) => format!("{call} with undeclared {key}"),
        (Incompatibility::UndeclaredKey | Incompatibility::CrossSlotCall, [first, key]) => {
            format!("{call} {first} with undeclared {key}")
        }
        (_, [first, key]) => format!("{call} {first} with {key}"),
        _ => call,
    };
    Quote { file: example.file.clone(), line: example.line, text }
}

/// The result for a plain client on one endpoint that enforces slots.
fn plain_client(kind: Incompatibility) -> Message {
    match kind {
        Incompatibility::OneNode | Incompatibility::KeyspaceEvents => message!(
            "There is no error, but the keys of the other masters are left out, unless a proxy \
             asks them all."
        ),
        Incompatibility::WaitAtOneNode | Incompatibility::SubscribersOfOneNode => {
            message!("There is no error, but the answer leaves out the other nodes.")
        }
        Incompatibility::CrossSlotCall => message!(
            "The script fails at that key, even on the same node, unless it has the flag \
             `allow-cross-slot-keys`. Its earlier writes stay."
        ),
        Incompatibility::UndeclaredKey => message!(
            "The script can work while its keys happen to be on one node. Otherwise it fails \
             midway, and its earlier writes stay."
        ),
        Incompatibility::CrossSlotWatch => {
            message!("WATCH works only while both slots happen to be on one node.")
        }
        Incompatibility::OtherDatabase => message!(
            "Redis refuses every database but 0. Valkey 9 allows more with `cluster-databases`."
        ),
        Incompatibility::SortPattern => message!(
            "Redis 7.0 refuses the command. Redis 8 allows a pattern with the hash tag of the \
             sorted key."
        ),
        _ => message!("The request fails with CROSSSLOT."),
    }
}

fn advice(cause: &Cause, kinds: &[Incompatibility], library: Option<&Library>) -> Statement<Text> {
    let (kind, text) = match library {
        Some(library) => ("advice-library", (library.advice)().into()),
        None if cause.tagged.is_empty() => {
            ("advice-requests", kinds.iter().map(|kind| kind.advice()).collect())
        }
        None => {
            let patterns = Arg::list(cause.tagged.iter().map(|pattern| format!("`{pattern}`")));
            let tag = match cause.is_named {
                true => message!(
                    "The keys of each call have one name in common. Put braces around that name \
                     wherever your code chooses it: {patterns}.",
                    patterns
                ),
                false => message!(
                    "In each of these requests, the keys have one id in common. If they must be \
                     used in one step, make that id a hash tag in all your code: {patterns}.",
                    patterns
                ),
            };
            // The user of a library cannot change its scripts, and need not once a tag is set.
            let undeclared = [Incompatibility::UndeclaredKey, Incompatibility::CrossSlotCall];
            let declare = (!cause.is_named && undeclared.iter().any(|kind| kinds.contains(kind)))
                .then(|| message!("Pass every key to the script in KEYS."));
            ("advice-hash-tag", [tag].into_iter().chain(declare).collect())
        }
    };
    Statement { kind: kind.to_owned(), text }
}

fn price(shares: &Shares) -> Message {
    let busiest = |counts| Shares::percent(counts).into_iter().max().unwrap_or(0);
    message!(
        "The busiest of three masters then gets {after}% of the recorded requests with keys \
         (before: {before}%). Existing keys keep their old names, so the application no longer \
         finds them.",
        after = busiest(shares.after),
        before = busiest(shares.before)
    )
}
