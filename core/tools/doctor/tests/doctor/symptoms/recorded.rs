//! Logs of real servers. A file's name says what was done to them, and which version wrote it.

use super::{faults, report};
use crate::pasted::RESYNC;

/// Each recording, and its first fault.
const RECORDINGS: &[(&str, &str)] = &[
    ("planned-changes-7.0", ""),
    ("planned-changes-valkey-9", ""),
    ("planned-changes-8.8", ""),
    ("sentinel-planned-7.0", ""),
    ("master-killed-7.0", "Warning problem-failover"),
    ("master-killed-valkey-9", "Warning problem-failover"),
    ("master-killed-8.8", "Warning problem-failover"),
    ("master-blocked-7.0", "Warning problem-failover Likely cause-replaced-alive"),
    ("replica-restarted-7.0", "Outage problem-not-replaced Certain obstacle-never-linked"),
    ("replica-restarted-valkey-9", "Outage problem-not-replaced Certain obstacle-never-linked"),
    ("replica-restarted-8.8", "Outage problem-not-replaced Certain obstacle-never-linked"),
    ("two-masters-killed-7.0", "Outage status-clusterdown Possible cause-no-majority"),
    ("two-masters-killed-valkey-9", "Outage status-clusterdown Certain cause-no-majority"),
    ("votes-dropped-7.0", "Outage problem-not-replaced Certain obstacle-elections-fail"),
    ("votes-dropped-8.8", "Outage problem-not-replaced Certain obstacle-elections-fail"),
    ("master-emptied-7.0", "Loss problem-emptied Likely cause-no-persistence"),
    ("master-emptied-valkey-9", "Loss problem-emptied Likely cause-no-persistence"),
    ("master-emptied-8.8", "Loss problem-emptied Likely cause-no-persistence"),
    ("nodes-conf-lost-7.0", "Warning problem-old-id Certain cause-conf-lost"),
    ("nodes-conf-shared-7.0", "Outage problem-no-start Certain cause-conf-locked"),
    ("nodes-conf-corrupt-7.0", "Outage problem-no-start Certain cause-conf-corrupt"),
    ("nodes-conf-corrupt-8.8", "Outage problem-no-start Certain cause-conf-corrupt"),
    ("nodes-conf-corrupt-valkey-9", "Outage problem-no-start Certain cause-conf-corrupt"),
    ("nodes-conf-shared-8.8", "Warning problem-same-id Likely cause-same-id"),
    ("no-masterauth-7.0", "Warning problem-replication Certain obstacle-password"),
    ("no-masterauth-valkey-9", "Warning problem-replication Certain obstacle-password"),
    ("no-masterauth-8.8", "Warning problem-replication Certain obstacle-password"),
    ("wrong-masterauth-7.0", "Warning problem-replication Certain obstacle-password"),
    ("needless-masterauth-7.0", "Warning problem-replication Certain cause-needless-password"),
    ("older-replica-7.0", "Warning problem-replication Certain obstacle-snapshot-version"),
    ("buffer-limit-7.0", "Warning problem-replication Certain obstacle-buffer-limit"),
    ("buffer-limit-valkey-9", "Warning problem-replication Certain obstacle-buffer-limit"),
    ("plain-replica-of-tls-7.0", "Warning problem-tls-clients Likely cause-tls-mismatch"),
    ("plain-replica-of-tls-valkey-9", "Warning problem-replication Possible cause-tls-mismatch"),
    ("snapshot-fails-7.0", "Outage problem-no-snapshot Certain cause-unwritable"),
    ("sentinel-failover-7.0", "Warning problem-switched"),
    ("sentinel-failover-valkey-9", "Warning problem-switched"),
    ("sentinel-failover-8.8", "Warning problem-switched"),
    ("sentinel-priority-0-7.0", "Outage problem-monitored-absent Certain cause-no-good-replica"),
    ("sentinel-alone-7.0", "Outage problem-monitored-absent Possible cause-no-quorum"),
    ("sentinel-alone-quorum-1-7.0", "Outage problem-monitored-absent Likely cause-not-elected"),
    ("sentinel-paused-7.0", "Warning problem-tilt Certain cause-tilt"),
];

pub fn recording(name: &str) -> String {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/doctor/symptoms/logs");
    std::fs::read_to_string(format!("{folder}/{name}.txt")).unwrap()
}

fn first_fault(text: &str) -> String {
    faults(text).into_iter().next().unwrap_or_default()
}

#[test]
fn each_recording_gives_what_was_done() {
    let found = RECORDINGS.iter().map(|(name, _)| (*name, first_fault(&recording(name))));
    let wrong: Vec<_> = found.zip(RECORDINGS).filter(|(found, row)| found.1 != row.1).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_spellings_of_old_versions_and_of_valkey_give_the_same() {
    let spellings = [
        [("REPLICA ", "SLAVE "), ("replica", "slave"), ("Replica", "Slave"), (" 2026 ", " ")],
        [("MASTER", "PRIMARY"), ("master", "primary"), ("Master", "Primary"), ("Redis", "Valkey")],
    ];
    for (name, fault) in RECORDINGS.iter().filter(|(name, _)| !name.starts_with("sentinel")) {
        for words in spellings {
            let text = words.iter().fold(recording(name), |text, (a, b)| text.replace(a, b));
            assert_eq!(first_fault(&text), *fault, "{name} with {words:?}");
        }
    }
}

#[test]
fn a_finished_failover_is_no_outage() {
    for name in ["master-killed-7.0", "master-killed-8.8", "master-blocked-7.0"] {
        let faults = faults(&recording(name));
        assert!(faults.iter().all(|fault| fault.starts_with("Warning")), "{name}: {faults:?}");
    }
}

#[test]
fn the_logs_of_both_sides_of_a_loop_give_one_finding() {
    assert_eq!(faults(&recording("buffer-limit-7.0")).len(), 1);
}

#[test]
fn the_logs_of_three_sentinels_give_one_finding() {
    assert_eq!(faults(&recording("sentinel-priority-0-7.0")).len(), 1);
}

#[test]
fn a_resync_loop_names_both_nodes_the_limit_and_the_repair() {
    let [finding] = &report(RESYNC).findings[..] else { panic!() };
    assert_eq!(
        finding.problem.text,
        "127.0.0.1:21011 gets no data from its master 127.0.0.1:21010."
    );
    assert!(finding.cause.as_ref().unwrap().statement.text.contains("drops it at 260 KB"));
    assert_eq!(finding.evidence.iter().filter(|it| it.text.contains("omem=266552")).count(), 3);
    let repair = finding.repair.as_ref().unwrap();
    assert!(!repair.is_tried);
    assert_eq!(
        repair.commands[0],
        "redis-cli -h 127.0.0.1 -p 21010 CONFIG SET client-output-buffer-limit 'replica 64mb 0 0'"
    );
}

#[test]
fn a_loop_that_ends_with_a_complete_copy_is_over() {
    let text = RESYNC.to_owned()
        + "3844:M 25 Dec 2026 21:59:19.000 * Synchronization with replica \
           127.0.0.1:21011 succeeded";
    let finding = &report(&text).findings[0];
    assert!(finding.problem.text.starts_with("Earlier, but no longer: "), "{finding:?}");
    assert_eq!(finding.repair, None);
}

#[test]
fn every_excerpt_of_a_recording_can_be_examined() {
    for (name, _) in RECORDINGS {
        let text = recording(name);
        let lines: Vec<&str> = text.lines().filter(|line| line.contains(" 2026 ")).collect();
        lines.chunks(7).for_each(|excerpt| drop(report(&excerpt.join("\n"))));
    }
}
