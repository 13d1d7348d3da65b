//! Tests of the comparison, on recordings that are written out.

use super::*;
use crate::real::diff::recording::StepResult;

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
