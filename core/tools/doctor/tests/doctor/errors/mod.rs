//! Each error of the client libraries and each warning of the servers has a meaning, or is
//! harmless.

use hashslot_doctor::paste::Input;
use hashslot_doctor::report::{Outcome, Report};
use hashslot_doctor::{Paste, examine};

use crate::symptoms::{report, summary};

fn rows(table: &str) -> impl Iterator<Item = Vec<&str>> {
    table.lines().skip(1).map(|line| line.split('\t').collect())
}

fn try_report(text: &str) -> Option<Report> {
    Paste::read(&[Input { name: "", text }]).ok().map(|paste| examine(&paste))
}

#[test]
fn every_error_of_a_library_has_a_cause_or_is_harmless() {
    let is_wrong = |row: &Vec<&str>| {
        // The name stands for the stack trace, without which some errors could be anybody's.
        let text = format!("{}\n    at {}", row[2], row[0]);
        try_report(&text).is_none_or(|found| match row[1] {
            "harmless" => found.outcome != Outcome::Inconclusive,
            "wrapper" => found.outcome != Outcome::NotUnderstood,
            _ => report(&text).findings.first().is_none_or(|first| first.cause.is_none()),
        })
    };
    let wrong: Vec<_> = rows(include_str!("libraries.tsv")).filter(is_wrong).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn every_warning_of_a_server_has_a_finding_or_is_harmless() {
    let is_wrong = |row: &Vec<&str>| {
        let found = report(&format!("7:M 25 Dec 2026 10:00:00.000 # {}\n", row[1]).repeat(3));
        !found.unexplained.is_empty() || found.findings.is_empty() != (row[0] == "harmless")
    };
    let wrong: Vec<_> = rows(include_str!("servers.tsv")).filter(is_wrong).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn advice_names_the_setting_of_the_library() {
    for (text, setting) in [
        ("redis.exceptions.MovedError: 7 192.0.2.1:7000", "In redis-py 8, see RedisCluster."),
        ("JedisMovedDataException: MOVED 7 192.0.2.1:7000", "RedisClusterClient"),
        ("MOVED 7 127.0.0.1:7001\n[ioredis] connect ECONNREFUSED 127.0.0.1:7001", "see natMap."),
        ("[ioredis] Error: wrong version number", "enableTLSForSentinelMode"),
        ("[ioredis] Error: Command timed out", "see commandTimeout."),
        ("Error: Socket timeout. Expecting data, but didn't receive any", "see socketTimeout."),
        ("Socket timeout timeout. Expecting data", "see socket.socketTimeout."),
        ("Error: The queue is full", "see commandsQueueMaxLength."),
        ("No more cluster attempts left.", "see maxAttempts."),
        ("Cluster retry deadline exceeded.", "see maxTotalRetriesDuration."),
        ("This connection point is not known in the cluster view", ": enablePeriodicRefresh."),
        ("redis: connection pool timeout", "In go-redis 9, see PoolSize."),
        ("redis: all sentinels are unreachable: NOAUTH", "SentinelPassword"),
        ("(error) MOVED 7 192.0.2.1:7000", "or redis-cli -c."),
    ] {
        let advice = report(text).findings[0].advice.clone().unwrap().text;
        assert!(advice.contains(setting), "{advice}");
    }
}

#[test]
fn advice_names_no_setting_that_the_error_does_not_point_to() {
    for text in [
        "In Docker:\nMasterNotFoundError: No master found for 'm'",
        "ClusterAllFailedError: Failed to refresh slots cache.",
        "go-redis: context deadline exceeded",
        "redis.exceptions.ConnectionError: Error 110 connecting to 10.0.0.4:6379.",
        "Could not connect to Redis at 127.0.0.1:6380: Connection refused",
    ] {
        let advice = report(text).findings[0].advice.clone().unwrap().text;
        assert!(!advice.contains(", see ") && !advice.contains("cluster-announce"), "{advice}");
    }
}

#[test]
fn the_innermost_error_is_the_only_finding() {
    let text = "ClusterAllFailedError: Failed to refresh slots cache.\n    at tryNode \
     (index.js:3)\n\
                  lastNodeError: ReplyError: NOAUTH Authentication required.";
    let found = report(text);
    assert_eq!(
        found.findings.iter().map(summary).collect::<Vec<_>>(),
        ["Outage problem-denied Certain cause-noauth"]
    );
    assert_eq!(found.findings[0].evidence.len(), 2);
}
