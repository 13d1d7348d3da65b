//! Tests of the comparison, on recordings that are written out.

use hashslot_core::sim::step::Port;

use super::*;
use crate::diff::recording::{Logged, StepResult};
use crate::diff::snapshot::Aspect;

/// Whether the logs of the last step count as following a kill.
fn ends_after_kill(lines: &[&str]) -> bool {
    let step = |line: &&str| {
        let came = StepResult { took: SimDuration::from_secs(1), ..StepResult::default() };
        RecordedStep { line: 1, action: Line::parse(line).unwrap(), came }
    };
    let real = Recording { steps: lines.iter().map(step).collect(), findings: Vec::new() };
    let profile = &Profile::REDIS_7_0;
    let sides = Comparison { real: &real, simulated: &[], profile, ignored: &[] };
    sides.is_after_kill(lines.len() - 1)
}

#[test]
fn a_kill_counts_until_the_logs_have_been_read() {
    let (kill, ping, run) = ("$ kill 7000", "7001> PING", "$ run 1s");
    assert!(ends_after_kill(&[kill, ping, ping, ping, run]));
    assert!(ends_after_kill(&[run, kill, ping, ping, ping, run]));
    assert!(!ends_after_kill(&[kill, ping, ping, ping, run, run]));
    assert!(!ends_after_kill(&[ping, run]));
}

/// Compares two outputs of `line`, each in its compared and its printed form.
fn compare(line: &str, outputs: [(&str, &str); 2], ignored: &[&str]) -> Vec<Difference> {
    let [real, simulated] = outputs.map(|(said, printed)| {
        let (said, printed) = (vec![vec![said.to_owned()]], vec![printed.to_owned()]);
        let came = StepResult { said, printed, ..StepResult::default() };
        let steps = vec![RecordedStep { line: 1, action: Line::parse(line).unwrap(), came }];
        Recording { steps, findings: Vec::new() }
    });
    differences(&real, &[simulated], &Profile::REDIS_7_0, ignored)
}

const COUNTS: [(&str, &str); 2] = [(":9", "(integer) 9"), (":1", "(integer) 1")];

#[test]
fn only_the_replies_of_the_named_commands_are_left_out() {
    let count = |line| compare(line, COUNTS, &["dbsize", "cluster|countkeysinslot"]).len();
    assert_eq!(count("7000> DBSIZE"), 0);
    assert_eq!(count("$ redis-cli -p 7000 cluster countkeysinslot 1"), 0);
    assert_eq!(count("7000> CLUSTER KEYSLOT dbsize"), 1);
}

#[test]
fn a_reply_is_shown_as_printed_unless_that_hides_the_difference() {
    let found = compare("> INCR a", COUNTS, &[]).remove(0);
    assert_eq!(found.readable(), (&["(integer) 1".to_owned()][..], "(integer) 9"));
    assert_eq!(serde_json::to_value(found).unwrap()["observed"], ":9");
    let found = compare("> INFO", [("+a", "a"), ("$1 a", "a")], &[]).remove(0);
    assert_eq!(found.readable().1, "+a");
}

/// Records a second in which the master rejects the node `rejected`, and 7001 reports `role`.
fn second_with_role(role: &str, rejected: u16) -> Recording {
    let text = "MASTER aborted replication with an error: NOAUTH".to_owned();
    let line = Logged { node: Port::new(rejected).unwrap(), kind: text.clone(), text, at_ms: 0 };
    let key =
        ViewKey { node: Port::new(7001).unwrap(), aspect: Aspect::Role, about: String::new() };
    let looks = vec![ViewSnapshot::from([(key, role.to_owned())])];

    let came = StepResult { logged: vec![line], looks, ..StepResult::default() };
    let step = RecordedStep { line: 1, action: Line::parse("$ run 1s").unwrap(), came };
    Recording { steps: vec![step], findings: Vec::new() }
}

#[test]
fn only_a_rejected_replica_may_be_in_another_phase_of_its_attempt() {
    let is_explained = |role, rejected| {
        let real = second_with_role(role, rejected);
        let simulated = second_with_role("[slave 127.0.0.1 7000 connect 0]", rejected);
        differences(&real, &[simulated], &Profile::REDIS_7_0, &[])[0].is_explained
    };

    assert!(is_explained("[slave 127.0.0.1 7000 sync 0]", 7001));
    assert!(is_explained("[slave 127.0.0.1 7000 connecting 0]", 7001));
    assert!(!is_explained("[slave 127.0.0.1 7000 sync 0]", 7002), "another node is rejected");
    assert!(!is_explained("[slave 127.0.0.1 7002 sync 0]", 7001), "it has another master");
    assert!(!is_explained("[slave 127.0.0.1 7000 connected 0]", 7001), "it got through");
}
