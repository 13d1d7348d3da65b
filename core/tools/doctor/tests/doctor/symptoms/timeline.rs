//! The timeline of several logs.

use super::recorded::recording;
use super::{log, report};
use crate::pasted::RESYNC;

const OK: &str = "Cluster state changed: ok";
const FAIL: &str = "Cluster state changed: fail";

fn lines(text: &str) -> Vec<String> {
    let timeline = report(text).timeline;
    timeline
        .iter()
        .map(|it| format!("{} {}: {} x{}", it.time, it.source, it.text, it.count))
        .collect()
}

#[test]
fn the_logs_of_a_failover_are_merged_by_time() {
    let timeline = report(&recording("master-killed-7.0")).timeline;
    assert!(timeline.is_sorted_by_key(|entry| &entry.time));
    let mut entries = timeline.iter().map(|it| format!("{}: {}", it.source, it.text));
    for wanted in [
        "kv-7004: Loses the connection to its master.",
        "kv-7004: Asks the masters for their votes.",
        "kv-7000: Votes for kv-7004.",
        "kv-7001: Starts.",
        "kv-7001: Becomes a replica of kv-7004.",
    ] {
        assert!(entries.any(|entry| entry == wanted), "{wanted}: {timeline:#?}");
    }
}

#[test]
fn the_rounds_of_a_loop_are_folded() {
    let timeline = report(RESYNC).timeline;
    assert_eq!(timeline.iter().map(|entry| entry.count).collect::<Vec<_>>(), [3; 4]);
    assert_eq!(timeline[0].time, "2026-12-25 21:59:08.894");
}

#[test]
fn a_long_timeline_keeps_its_start_and_its_last_state() {
    let lines = lines(&log('M', &[FAIL, OK].repeat(500)));
    assert_eq!(lines.len(), 201);
    assert!(lines[50].contains("800 entries"), "{}", lines[50]);
    assert_eq!(lines[200], "2026-12-25 10:16:39.000 process 7: Its cluster state is ok. x1");
}

#[test]
fn a_log_without_years_takes_the_year_of_the_others() {
    let text = format!(
        "==> new <==\n1:M 29 Feb 2024 10:00:00.000 # {OK}\n1:M 01 Mar 2024 10:00:02.000 # {FAIL}\n\
         ==> old <==\n1:M 01 Mar 10:00:01.000 # {OK}\n"
    );
    assert_eq!(
        lines(&text),
        [
            "2024-02-29 10:00:00.000 new: Its cluster state is ok. x1",
            "03-01 10:00:01.000 old: Its cluster state is ok. x1",
            "2024-03-01 10:00:02.000 new: Its cluster state is fail: CLUSTERDOWN. x1",
        ]
    );
}
