//! The round trip with little evidence: the doctor gets only the last lines of one node's log, or
//! only the error of one client.
//!
//! A case passes if the planted cause is among the first three that the doctor names. If the text
//! has no trace of that cause, the command that the doctor asks for is run, and its output added.

use std::collections::BTreeMap;

use hashslot_base::SimRng;
use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Certainty, Outcome};
use hashslot_doctor::{Paste, Report, examine};
use hashslot_lesson::format::FrontMatter;
use hashslot_lesson::{perform, setup_of};
use hashslot_node::Version;
use hashslot_sim::session::Budget;
use hashslot_sim::step::{Line, Port};
use hashslot_sim::{Level, Session};
use hashslot_view::log_of;

use super::{KINDS, Run, pick};

const LOG_LINES: usize = 30;
/// The last line of a real node that has logged nothing since its start.
const START: &str = "1:M 01 Jan 2026 00:00:00.000 * Cluster state changed: ok";

/// For each of `KINDS`, the further keys with which logs and errors name its cause.
const IN_SYMPTOMS: [&[&str]; 16] = [
    &["cause-master-failed", "cause-no-replica-left", "cause-node-down", "cause-clusterdown"],
    &["cause-master-failed", "cause-no-replica-left", "cause-node-down", "cause-clusterdown"],
    &["cause-no-majority", "cause-node-down", "cause-clusterdown"],
    &[],
    &["obstacle-data-too-old"],
    &["problem-marked-failed", "problem-failover", "cause-master-refuses", "cause-node-down"],
    &["cause-conf-lost", "cause-no-address", "cause-alone"],
    &["cause-conf-lost"],
    // The last is the same fault in the table of a node that still sees the old owner.
    &["cause-unassigned", "cause-partly-assigned", "obstacle-no-other-claim"],
    &["cause-interrupted-move", "cause-tryagain"],
    &[],
    &["cause-old-address", "cause-no-majority"],
    &["cause-no-majority"],
    &["cause-bus-closed"],
    &["cause-noauth"],
    &["cause-misconf"],
];

/// A fault of a master with two replicas (7001, 7002) and three Sentinels (7003 to 7005): its name,
/// its steps, and the keys that name it.
const SENTINEL_KINDS: [(&str, &[&str], &[&str]); 6] = [
    (
        "Sentinels lack the password",
        &[
            "7001> CONFIG SET requirepass secret",
            "7002> CONFIG SET requirepass secret",
            "7000> CONFIG SET requirepass secret",
            "7001> CLIENT KILL TYPE normal",
            "7002> CLIENT KILL TYPE normal",
            "7000> CLIENT KILL TYPE normal",
        ],
        &["cause-sentinel-password", "cause-noauth"],
    ),
    (
        "quorum too high",
        &[
            "7003> SENTINEL SET mymaster quorum 4",
            "7004> SENTINEL SET mymaster quorum 4",
            "7005> SENTINEL SET mymaster quorum 4",
            "$ kill 7000",
        ],
        &["obstacle-quorum-too-high", "cause-quorum-above"],
    ),
    (
        "most Sentinels stop",
        &["$ kill 7004", "$ kill 7005", "$ kill 7000"],
        &["cause-no-quorum", "cause-not-elected", "cause-sentinels-absent"],
    ),
    (
        "replicas have priority 0",
        &[
            "7001> CONFIG SET replica-priority 0",
            "7002> CONFIG SET replica-priority 0",
            "$ run 12s",
            "$ kill 7000",
        ],
        &["cause-no-good-replica", "cause-priority-zero"],
    ),
    (
        "all servers stop",
        &["$ kill 7001", "$ kill 7002", "$ kill 7000"],
        &["cause-no-good-replica", "cause-replicas-down", "cause-node-down"],
    ),
    (
        "CONFIG is renamed",
        &[
            "$ config 7001 rename-command \"CONFIG HIDDEN\"",
            "$ config 7002 rename-command \"CONFIG HIDDEN\"",
            "$ kill 7000",
        ],
        &["cause-not-promoted"],
    ),
];

/// A broken system: the name of its fault, the keys that name it, and other causes that are true.
fn broken(seed: u64) -> (Run, &'static str, Vec<&'static str>) {
    let index = seed as usize % (KINDS.len() + SENTINEL_KINDS.len());
    if let Some(kind) = KINDS.get(index) {
        let mut run = Run::new(2_000_000 + seed, kind.replicas);
        run.add_history();
        (kind.plant)(&mut run);
        run.wait();
        return (run, kind.name, [kind.accepted, IN_SYMPTOMS[index]].concat());
    }
    let (name, steps, keys) = SENTINEL_KINDS[index - KINDS.len()];
    let mut rng = SimRng::new(seed, "sentinels", 0);
    let (server, seconds) = (pick(&mut rng, &Version::ALL).front_matter(), 2 + rng.range(4));
    let head = format!(
        "---\nformat: 1\n{server}\ntitle: T\nabout: A.\nminutes: 5\nmisconception: M.\n\
         sentinel: {{ replicas: 2, sentinels: 3, down-after: {seconds}s, seed: {seed} }}\n---\n"
    );
    let setup = setup_of(&FrontMatter::parse(&head).unwrap());
    let session = Session::with(setup, Level::Facts, Budget::default());
    let mut run = Run { session, rng, script: Vec::new(), victims: Vec::new() };
    run.play("$ run 40s");
    steps.iter().for_each(|step| run.play(step));
    let seconds = 30 + run.rng.range(30);
    run.play(&format!("$ run {seconds}s"));
    (run, name, keys.to_vec())
}

impl Run {
    fn running(&self) -> Vec<Port> {
        let servers = self.session.world().servers();
        servers.filter(|(.., server)| server.is_running()).map(|(_, port, _)| port).collect()
    }

    fn output(&self, line: &str) -> String {
        perform(&mut self.session.clone(), &Line::parse(line).unwrap()).join("\n")
    }

    fn log_tail(&self, port: Port) -> String {
        let world = self.session.world();
        let mut log = log_of(world, self.session.trace(), world.find(port).unwrap(), port.number());
        // The default level, `notice`, leaves out the others.
        log.retain(|line| matches!(line.split(' ').nth(5), Some("*" | "#")));
        log[log.len().saturating_sub(LOG_LINES)..].join("\n")
    }

    /// The first error that redis-cli gets for a write, if it starts at `port`.
    fn client_error(&self, port: Port) -> Option<String> {
        let (host, port) =
            self.address(port).split_once(':').map(|(a, b)| (a.to_owned(), b.to_owned()))?;
        (0..6).find_map(|key| {
            let output = self.output(&format!("$ redis-cli -c -h {host} -p {port} SET k{key} 2"));
            let is_error =
                |line: &&str| line.starts_with("(error)") || line.starts_with("Could not");
            output.lines().find(is_error).map(str::to_owned)
        })
    }

    /// The error of redis-py, which accepts no master that a Sentinel has flagged.
    fn sentinel_client_error(&self, sentinel: Port) -> Option<String> {
        let is_down = self.output(&format!("{sentinel}> SENTINEL MASTERS")).contains("s_down");
        is_down.then(|| "redis.sentinel.MasterNotFoundError: No master found for 'mymaster'".into())
    }

    /// Runs a command that the doctor asks for, at each node if it names none that runs.
    fn answer(&self, command: &str) -> String {
        let words: Vec<&str> = command.split(' ').collect();
        let Some(args) = words.get(5..).filter(|_| words[0] == "redis-cli") else {
            return String::new();
        };
        let args = args.join(" ").replace("NAME", "mymaster");
        let named = format!("{}:{}", words[2], words[4]);
        let is_asked = |port: &Port| match words[5] {
            "PING" => self.address(*port) == named,
            "SENTINEL" => self.node(*port).is_sentinel(),
            _ => true,
        };
        let ask = |port: Port| match args.as_str() {
            // The doctor asks for the log in this way.
            "CONFIG GET logfile" => {
                format!("==> {} <==\n{}\n", self.address(port), self.log_tail(port))
            }
            _ => format!(
                "{}> {args}\n{}\n",
                self.address(port),
                self.output(&format!("{port}> {args}"))
            ),
        };
        self.running().into_iter().filter(is_asked).map(ask).collect()
    }
}

fn examined(text: &str) -> Report {
    Paste::read(&[Input { name: "", text }]).map(|paste| examine(&paste)).unwrap_or_default()
}

/// The first three causes of a report. A problem stands for a cause that it lacks or states.
fn names(report: &Report, keys: &[&str]) -> bool {
    let causes = report.findings.iter().flat_map(|finding| {
        let first = [Some(&finding.problem), finding.cause.as_ref().map(|cause| &cause.statement)];
        [first].into_iter().chain(finding.other_causes.iter().map(|other| [Some(other), None]))
    });
    causes.take(3).flatten().flatten().any(|statement| keys.contains(&statement.kind.as_str()))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Named,
    SettledByItsQuestion,
    Missed,
}

fn judge(seed: u64) -> (&'static str, Verdict, String) {
    let (mut run, name, keys) = broken(seed);
    let mut nodes = run.running();
    let has_sentinels = nodes.iter().any(|&node| run.node(node).is_sentinel());
    nodes.retain(|&node| run.node(node).is_sentinel() == has_sentinels);
    let first = pick(&mut run.rng, &nodes);
    let error =
        if has_sentinels { run.sentinel_client_error(first) } else { run.client_error(first) };
    let error = error.filter(|_| run.rng.range(2) == 0);
    // A simulated node does not log its first start, so its log can be empty.
    nodes.retain(|&node| !run.log_tail(node).is_empty());
    let node = if nodes.is_empty() { first } else { pick(&mut run.rng, &nodes) };
    let text = error.unwrap_or_else(|| run.log_tail(node));
    let text = if text.is_empty() { START.to_owned() } else { text };
    let report = examined(&text);
    let asked = report.findings.iter().find_map(|finding| finding.question.as_ref());
    let asked = asked.or(report.questions.first()).map(|question| question.command.clone());
    let answered =
        asked.as_ref().map(|command| examined(&format!("{text}\n{}", run.answer(command))));
    let verdict = match &answered {
        _ if names(&report, &keys) => Verdict::Named,
        Some(answered) if names(answered, &keys) => Verdict::SettledByItsQuestion,
        _ => Verdict::Missed,
    };
    let is_true = |key: &str| keys.contains(&key) || TRUE_EFFECTS.contains(&key);
    for cause in report.findings.iter().flat_map(|finding| &finding.cause) {
        let is_wrong = cause.certainty == Certainty::Certain && !is_true(&cause.statement.kind);
        assert!(!is_wrong, "{name}: a wrong cause is certain: {}", run.describe(seed, &report));
    }
    assert!(report.outcome == Outcome::Fault || asked.is_some(), "{name}: nothing is asked");
    let last = text.lines().last().unwrap_or_default();
    let after = answered.map(|answered| run.describe(seed, &answered)).unwrap_or_default();
    (
        name,
        verdict,
        format!("{name}: {last}\n{}  asked {asked:?}: {after}", run.describe(seed, &report)),
    )
}

/// Causes that a log states, and that are true effects of several faults.
const TRUE_EFFECTS: [&str; 4] = [
    "cause-no-majority",
    "cause-no-good-replica",
    "obstacle-elections-fail",
    "obstacle-data-too-old",
];

fn assert_causes_are_named(count: u64) {
    let verdicts: Vec<_> = (0..count).map(judge).collect();
    let mut counts: BTreeMap<&str, [usize; 3]> = BTreeMap::new();
    for (name, verdict, _) in &verdicts {
        counts.entry(name).or_default()[*verdict as usize] += 1;
    }
    for (name, [named, settled, missed]) in counts {
        println!("{name}: {named} named, {settled} settled by the question, {missed} missed");
    }
    let missed = verdicts.iter().filter(|(_, verdict, _)| *verdict == Verdict::Missed);
    let missed: Vec<&str> = missed.map(|(.., description)| description.as_str()).collect();
    println!("{} of {count} missed:\n{}", missed.len(), missed.join("\n"));
    assert!(missed.len() * 10 <= verdicts.len());
}

#[test]
fn little_evidence_names_the_cause_or_the_command_that_does() {
    assert_causes_are_named(44);
}

#[test]
#[ignore = "make conformance runs it"]
fn slow_little_evidence_is_enough_in_500_systems() {
    assert_causes_are_named(500);
}
