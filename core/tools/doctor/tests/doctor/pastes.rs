//! The texts in `tests/pastes`, rebuilt after public reports. Each has one right answer.

use hashslot_doctor::paste::anonymized;
use hashslot_doctor::report::{Finding, Report};
use hashslot_doctor::{Paste, examine};

use crate::pasted::read;
use crate::symptoms::summary;

/// The start of a file's name, its first finding, and what the finding's texts must say.
const ANSWERS: &[(&str, &str, &[&str])] = &[
    ("02-", "Warning problem-absent Likely obstacle-old-address", &["CLUSTER MEET 192.0.2.99"]),
    (
        "02b",
        "Warning problem-absent Likely obstacle-no-answer",
        &["-h 192.0.2.99 -p 6379 CLUSTER REPLICATE 2c071090", "CLUSTER FORGET a7cef40e"],
    ),
    ("04-", "Outage problem-minority Likely obstacle-no-majority", &["CLUSTER FAILOVER TAKEOVER"]),
    ("05-", "Warning problem-slot-open Certain cause-trib-gem", &["GETKEYSINSLOT 0", "3.3.5"]),
    ("06-", "Warning problem-no-failover Likely cause-sentinels-unreachable", &["does not help"]),
    (
        "08-",
        "Warning problem-no-failover Likely cause-command-renamed",
        &["SENTINEL SET mymaster rename-command CONFIG HIDDENCONFIG"],
    ),
    ("10-", "Warning problem-replica-address Likely cause-replica-behind-proxy", &["announce-ip"]),
    ("13-", "Outage problem-outside-clients Certain cause-container-address", &[]),
    (
        "13b",
        "Warning problem-outside-clients Certain cause-container-address",
        &["hostname localhost"],
    ),
    (
        "14-",
        "Outage problem-stale-slot-map Likely cause-stale-slot-map",
        &["enablePeriodicRefresh"],
    ),
    ("16-", "Outage problem-no-start Certain obstacle-files-version", &["copy the keys"]),
    ("18-", "Warning problem-tls-clients Likely cause-tls-mismatch", &[]),
    ("21-", "Outage problem-minority Likely obstacle-no-majority", &["Could not connect"]),
    ("21a", "Risk problem-two-masters Certain obstacle-two-voters", &[]),
    ("22-", "Warning problem-manual-timeout Possible cause-forced-no-votes", &["has no slots"]),
    ("24-", "Outage problem-stalled-failover Likely cause-replaced-slow-disk", &["READONLY"]),
    ("26-", "Outage problem-outside-clients Likely cause-created-on-loopback", &["ECONNREFUSED"]),
    ("28-", "Warning problem-setslot-refused Likely cause-became-replica", &["del-node"]),
    ("31-", "Outage problem-unassigned Likely obstacle-importing", &["GETKEYSINSLOT"]),
    ("32-", "Outage problem-monitored-absent Likely cause-many-sentinels", &["7 Sentinels"]),
    ("40-", "Outage problem-minority Possible obstacle-cut", &["CLUSTER MEET", r#""repair":null"#]),
    (
        "41-",
        "Outage problem-disowned Certain obstacle-slot-released",
        &["-p 21110 CLUSTER SETSLOT 10778 NODE a17ded6d", r#""is_tried":true"#],
    ),
    ("42-", "Warning problem-slot-open Likely obstacle-slot-open", &["-n $db"]),
    ("43-", "Warning problem-setslot-refused Likely cause-rebalance-stopped", &["rebalance again"]),
    ("44-", "Risk problem-bus-unprotected Certain cause-bus-without-tls", &["tls-cluster"]),
    ("45-", "Outage problem-no-start Certain cause-bus-protected-mode", &["protected-mode no"]),
    (
        "46-",
        "Warning problem-sub-replica Possible obstacle-sub-replica",
        &["-p 21106 CLUSTER REPLICATE d0abdff2"],
    ),
    ("47-", "Outage problem-monitored-absent Likely cause-sentinel-reset", &["+reset-master"]),
    (
        "48-",
        "Outage problem-pool Likely cause-pool",
        &["In Lettuce 7", "spring.data.redis.lettuce.pool.max-active"],
    ),
    ("49-", "Warning problem-no-failover Likely cause-sentinels-without-port", &["SENTINEL RESET"]),
    ("50-", "Outage status-clusterdown Possible cause-clusterdown", &["state:fail"]),
    ("51-", "Warning problem-bus-timeout Possible cause-bus-closed", &["Open the bus port"]),
    ("52-", "Warning problem-unknown-command Certain cause-wrong-prompt", &["in your shell"]),
    ("53-", "Outage problem-not-removed Likely cause-removed-node-down", &["CLUSTER FORGET"]),
    ("54-", "Warning problem-migrate Certain cause-migrate-auth", &["with AUTH"]),
    ("55-", "Warning problem-migrate Likely cause-target-not-ready", &["is open"]),
    ("56-", "Outage problem-forgotten-cluster Likely cause-own-conf-lost", &["nodes.conf"]),
    ("57-", "Outage problem-bad-arguments Likely cause-slot-braces", &["ADDSLOTSRANGE"]),
    (
        "58-",
        "Outage problem-master-ended Certain obstacle-replicas-absent",
        &["full-coverage is yes"],
    ),
    ("59-", "Outage problem-no-master-for-slots Likely cause-slots-failed", &["FAIL"]),
    ("60-", "Warning problem-sentinels-confused Certain cause-any-address", &["announce-ip"]),
    ("61-", "Outage problem-monitored-absent Likely cause-not-elected", &["too few votes"]),
    ("62-", "Outage problem-outside-clients Likely cause-behind-nat", &["cluster-announce-ip"]),
    ("63-", "Warning problem-file-refused Likely cause-other-shard-id", &["Valkey 8.1.1"]),
    ("64-", "Outage problem-file-refused Likely cause-trailing-comment", &["line of its own"]),
    (
        "65-",
        "Warning problem-several-failed Likely cause-competing-elections",
        &["4 nodes", "579 ms"],
    ),
    ("66-", "Outage problem-unassigned Likely cause-reset", &["CLUSTER RESET has removed"]),
];

fn pastes() -> Vec<(String, String)> {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/pastes");
    let paths = crate::files::entries(folder).into_iter();
    paths
        .map(|path| (crate::files::name_of(&path), std::fs::read_to_string(path).unwrap()))
        .collect()
}

fn first(paste: &Paste) -> Finding {
    let Report { mut findings, .. } = examine(paste);
    findings.remove(0)
}

#[test]
fn each_paste_gets_its_answer() {
    let mut wrong = Vec::new();
    for (name, text) in pastes() {
        let (_, answer, words) = ANSWERS.iter().find(|row| name.starts_with(row.0)).unwrap();
        let finding = first(&read(&text));
        let all = serde_json::to_string(&finding).unwrap();
        let is_said = words.iter().all(|words| all.contains(words));
        if summary(&finding) != *answer || !is_said || all.contains("--cluster fix 1") {
            wrong.push(format!("{name}: {}\n{all}", summary(&finding)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    assert_eq!(pastes().len(), ANSWERS.len());
}

#[test]
fn each_paste_keeps_its_answer_without_names_and_with_other_line_ends() {
    for (name, text) in pastes() {
        let expected = summary(&first(&read(&text)));
        let quoted = text.lines().map(|line| format!("> {line}\r\n")).collect();
        for form in [anonymized(&text), quoted] {
            assert_eq!(summary(&first(&read(&form))), expected, "{name}:\n{form}");
        }
    }
}
