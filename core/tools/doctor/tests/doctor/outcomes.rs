//! The outcomes: a fault, healthy, not understood, or not enough to tell.

use hashslot_doctor::report::{Certainty, Outcome};

use crate::pasted::{HOST_DOWN, MANAGED};
use crate::symptoms::report;
use crate::tables::table_of;

#[test]
fn an_error_that_no_rule_explains_is_quoted_and_is_not_healthy() {
    for line in [
        "(error) WRONGTYPE Operation against a key holding the wrong kind of value",
        "redis.exceptions.DataError: Invalid input of type: 'dict'",
        "7:M 25 Dec 2026 10:00:00.000 # The flux of shard 7 is reversed",
        "7:S 25 Dec 2026 10:00:00.000 * Connection with master lost.",
        "ShopException: the cart is gone",
        "Since Monday the replica cannot see its master.",
    ] {
        let found = report(&format!("cluster_state:ok\n{line}"));
        assert_eq!(found.outcome, Outcome::NotUnderstood, "{line}");
        assert_eq!((found.unexplained[0].text.as_str(), found.shown.len()), (line, 0));
    }
}

#[test]
fn a_log_ends_without_an_error_only_if_every_line_is_known() {
    let is_cleared = |message: &str| {
        let text = format!("7:M 25 Dec 2026 10:00:00.000 * {message}");
        let found = hashslot_doctor::examine(&crate::pasted::read(&text));
        found.shown.concat().contains("without an error")
    };
    assert!(is_cleared("Ready to accept connections"));
    assert!(!is_cleared("The flux of shard 7 is reversed"));
}

#[test]
fn an_unexplained_error_lowers_the_certainty_of_another() {
    let certainty = |text: &str| report(text).findings.remove(0).cause.unwrap().certainty;
    let known = "(error) ERR unknown command `src/redis-cli`, with args beginning with:";
    assert_eq!(certainty(known), Certainty::Certain);
    assert_eq!(certainty(&format!("{known}\n(error) ERR reversed flux")), Certainty::Likely);
}

#[test]
fn a_healthy_text_says_what_it_shows() {
    let shown = |text: &str| {
        let found = hashslot_doctor::examine(&crate::pasted::read(text));
        assert_eq!((found.outcome, found.unexplained), (Outcome::Healthy, Vec::new()), "{text}");
        found.shown.join(" ")
    };
    assert!(shown(MANAGED).starts_with("None of the 9 nodes is marked as failed"));
    assert!(shown("cluster_state:ok").starts_with("The cluster state is ok."));
    assert!(shown("role:slave\nmaster_link_status:up").contains("has a link"));
}

#[test]
fn without_a_sign_of_health_one_thing_is_asked_for() {
    let in_sync = "The replica's pod restarts again and again. Its log ends here:\n\
        1:S 11 Jan 2021 10:40:36.520 * MASTER <-> REPLICA sync: Flushing old data";
    let excerpt = table_of("9", ["1 master - connected 0-5460"]);
    for (text, asked) in [
        (in_sync, "INFO replication"),
        (&excerpt, "CLUSTER NODES"),
        ("cluster-enabled yes", "CLUSTER NODES"),
        ("cluster-enabled yes\nredis-cli cluster info | grep cluster_state:fail", "CLUSTER NODES"),
        ("role:slave\nmaster_link_status:up\ncluster_enabled:1", "CLUSTER NODES"),
        ("-> Redirected to slot [7] located at 127.0.0.1:7001\nOK", "CLUSTER NODES"),
        ("1:X 26 Jan 2022 12:52:35.030 # +new-epoch 1", "SENTINEL MASTERS"),
        ("1:S 11 Jan 2021 10:40:36.520 * MASTER <-> REPLICA sync: Finished with success", "NODES"),
        ("MASTER <-> REPLICA sync: Master accepted a Partial Resynchronization.", "NODES"),
        ("sentinel monitor m 192.0.2.1 6379 2", "SENTINEL MASTERS"),
    ] {
        let found = report(text);
        assert_eq!((found.outcome, found.questions.len()), (Outcome::Inconclusive, 1), "{text}");
        assert!(found.questions[0].command.ends_with(asked) && !found.shown.is_empty(), "{text}");
    }
}

#[test]
fn beside_a_fault_only_errors_of_redis_stay_unexplained() {
    let text = format!("It fails!\n{HOST_DOWN}(error) ERR wrong number of things");
    let found = hashslot_doctor::examine(&crate::pasted::read(&text));
    let lines: Vec<&str> = found.unexplained.iter().map(|line| line.text.as_str()).collect();
    assert_eq!(found.outcome, Outcome::Fault);
    assert_eq!(lines, ["(error) ERR wrong number of things"]);
}

#[test]
fn the_error_of_a_client_joins_the_finding_of_the_dead_node() {
    let text = format!("{HOST_DOWN}Error: connect ECONNREFUSED 127.0.2.2:21601");
    let found = hashslot_doctor::examine(&crate::pasted::read(&text));
    let [finding] = &found.findings[..] else { panic!("{:#?}", found.findings) };
    assert_eq!(finding.problem.kind, "problem-master-ended");
    assert!(finding.evidence.iter().any(|line| line.text.contains("ECONNREFUSED")));
}

#[test]
fn what_a_person_has_seen_is_not_called_healthy() {
    let beside_health = |line: &str| report(&format!("{line}\ncluster_state:ok")).outcome;
    for account in [
        "After a minute the second node leaves the list again.",
        "The second node leaves the list every minute. It prints:",
        "Writes are slow",
        "Any idea?",
        "集群无法写入数据",
    ] {
        assert_eq!(beside_health(account), Outcome::NotUnderstood, "{account}");
    }
    for neutral in ["This is the state of our six nodes:", "# Every node of the shop has this."] {
        assert_eq!(beside_health(neutral), Outcome::Healthy, "{neutral}");
    }
}
