//! The repairs of slots that are migrating or importing.

use super::*;
use crate::pasted::STALE_OWNER;

#[test]
fn the_keys_of_an_open_slot_move_before_its_owner_changes() {
    let found = report(CHECK);
    assert_eq!(replicas(&found), [1; 3]);
    let texts: Vec<&str> = found.findings.iter().map(|it| it.problem.text.as_str()).collect();
    let text = "The move of slot 10778 from 127.0.0.1:21161 to 127.0.0.1:21162 is not finished.";
    assert_eq!(texts, [text]);
    let (_, repair) = verdict(&found);
    let [source, target] = [21161, 21162].map(|port| format!("redis-cli -h 127.0.0.1 -p {port}"));
    let source_id = "c4bba66010feade73a5ed337afc7e023f0f68280";
    let target_id = "9bd669677998691c4b6a0e9ace353c58c0c56771";
    let numbers = r"sed -n 's/^# Keyspace.*/0/p; s/^db\([1-9][0-9]*\):.*/\1/p'";
    let each = format!("for db in $({source} INFO keyspace | {numbers})");
    let wanted = [
        format!("{target} CLUSTER SETSLOT 10778 IMPORTING {source_id}"),
        format!("{source} CLUSTER SETSLOT 10778 MIGRATING {target_id}"),
        format!(
            "{each}; do while keys=$({source} -n $db --no-raw CLUSTER GETKEYSINSLOT 10778 100 \
             | sed -n 's/^ *[0-9]*) //p' | tr '\\n' ' '); [ -n \"$keys\" ]; do \
             printf 'MIGRATE %s 21162 \"\" %s 5000 KEYS %s\\n' 127.0.0.1 $db \"$keys\" \
             | {source} -n $db | grep -vx -e OK -e NOKEY && break 2; done; done"
        ),
        format!(
            "[ \"$({source} CLUSTER SETSLOT 10778 MIGRATING {target_id})\" = OK ] && \
             [ \"$({each}; do {source} --no-auth-warning -n $db CLUSTER COUNTKEYSINSLOT 10778 \
             2>&1; done | sort -u)\" = 0 ] && {target} CLUSTER SETSLOT 10778 NODE {target_id} && \
             {source} CLUSTER SETSLOT 10778 NODE {target_id} || \
             echo 'Stopped: slot 10778 is not handed over.'"
        ),
    ];
    assert_eq!(repair.commands, wanted);
    assert_eq!((repair.is_tried, &repair.loss), (true, &None));
    assert_eq!(play_repair(&found), [vec!["problem-slot-open"], vec![]]);
}

#[test]
fn a_move_whose_source_has_failed_over_is_finished() {
    let of_target = &FAILOVER_IN_MOVE[..FAILOVER_IN_MOVE.find("\n$ ").unwrap()];
    for text in [FAILOVER_IN_MOVE, of_target] {
        let found = report(text);
        assert_eq!(kinds(&found)[0], ("problem-unassigned", "obstacle-importing"));
        let (_, repair) = verdict(&found);
        let new_owner = "redis-cli -h 192.0.2.11 -p 6379 CLUSTER SETSLOT 3300 NODE \
                         54c9f604bdd329fd71f2f945fc572063de090379";
        assert_eq!((&*repair.commands[0], repair.commands.len()), (new_owner, 5));
        assert!(repair.commands[3].starts_with("for db in $(redis-cli -h 192.0.2.13 "));
        assert_eq!((repair.is_tried, &repair.loss), (true, &None), "{found:#?}");
        assert_eq!(play_repair(&found), [vec!["problem-unassigned"], vec![]]);
    }
}

#[test]
fn the_table_of_an_importing_node_shows_a_failover_that_it_has_missed() {
    let found = report(STALE_OWNER);
    assert_eq!(kinds(&found)[0], ("problem-master-ended", "obstacle-importing"));
    let finding = &found.findings[0];
    let cause = finding.cause.as_ref().unwrap();
    assert_eq!(cause.certainty, Certainty::Likely);
    assert!(cause.statement.text.starts_with("127.0.0.1:21003 has taken over"), "{found:#?}");
    assert!(finding.question.as_ref().unwrap().command.contains("-p 21003 CLUSTER NODES"));

    let (_, repair) = verdict(&found);
    let close = "redis-cli -h 127.0.0.1 -p 21001 CLUSTER SETSLOT 9 STABLE";
    assert_eq!(repair.commands[..2], [close, "sleep 10"]);
    assert_eq!((repair.is_tried, &repair.loss), (true, &None), "{found:#?}");
    assert!(play_repair(&found)[1].iter().all(|kind| kind == "problem-absent"));
}

#[test]
fn a_failed_source_is_not_certain_to_lack_a_replica_if_only_its_target_says_so() {
    let target = format!("2 master - connected 0-8 10-10922 [9-<-{}]", id("1"));
    let rows = ["1 master,fail - disconnected 9", &target, "4 slave 2 connected"];
    let alone = report(&table("2", &rows));
    let finding = &alone.findings[0];
    assert_eq!(kinds(&alone)[0].1, "obstacle-no-replica");
    assert_eq!(finding.cause.as_ref().unwrap().certainty, Certainty::Possible);
    assert!(finding.repair.iter().all(|repair| !repair.is_tried), "{alone:#?}");

    let witness = table("3", &[rows[0], "2 master - connected 0-8 10-10922", rows[2]]);
    let confirmed = report(&(table("2", &rows) + &witness));
    assert_eq!(confirmed.findings[0].cause.as_ref().unwrap().certainty, Certainty::Certain);
}

#[test]
fn a_move_that_only_the_source_has_finished_ends_at_the_target() {
    let of_target = table("2", &[&format!("2 master - connected 5461-10922 [7-<-{}]", id("1"))]);
    let of_source =
        table("1", &["1 master - connected 0-6 8-5460", "2 master - connected 7 5461-10922"]);
    for text in [format!("{of_source}{of_target}"), format!("{of_target}{of_source}")] {
        let found = report(&text);
        assert_eq!(kinds(&found)[0], ("problem-disowned", "obstacle-slot-released"));
        let (_, repair) = verdict(&found);
        assert_eq!((repair.commands.len(), repair.is_tried, &repair.loss), (1, true, &None));
        assert_eq!(play_repair(&found), [vec!["problem-disowned"], vec![]]);
    }
}

#[test]
fn a_dead_source_is_not_forgotten_before_its_move_is_finished() {
    let target = format!("2 master - connected 5461-10922 [7-<-{}]", id("1"));
    let of_owner = ["1 master,fail - disconnected", "4 master - connected 0-5460"];
    let of_target = ["1 master,fail - disconnected 7", "4 master - connected 0-6 8-5460", &target];
    let (of_owner, of_target) = (table("4", &of_owner), table("2", &of_target));
    for text in [format!("{of_owner}{of_target}"), format!("{of_target}{of_owner}")] {
        let findings = report(&text).findings;
        let mut advice = findings.iter().filter_map(|finding| finding.advice.as_ref());
        assert!(advice.all(|advice| advice.kind != "advice-forget"), "{findings:#?}");
        let new_owner = format!("-h 192.0.2.2 -p 6379 CLUSTER SETSLOT 7 NODE {}", id("4"));
        let mut repairs = findings.iter().filter_map(|finding| finding.repair.as_ref());
        assert!(repairs.any(|repair| repair.commands[0].ends_with(&new_owner)), "{findings:#?}");
    }
}

#[test]
fn a_move_to_a_master_that_has_failed_over_goes_to_its_successor() {
    let source = format!("1 master - connected 0-5460 [7->-{}]", id("2"));
    let rows = [&source, "2 slave 5 connected", "5 master - connected 5461-10922"];
    let found = report(&table("1", &rows));
    let importing = format!("-h 192.0.2.5 -p 6379 CLUSTER SETSLOT 7 IMPORTING {}", id("1"));
    assert!(verdict(&found).1.commands[0].ends_with(&importing), "{found:#?}");
}

#[test]
fn no_repair_closes_a_slot_whose_keys_may_be_elsewhere() {
    let lines = CHECK.lines().filter(|line| !line.contains("importing"));
    let without_target = lines.collect::<Vec<_>>().join("\n");
    let source = format!("1 master - connected 0-5460 [7->-{}]", id("2"));
    let with_unassigned = table("1", &[&source, "3 master - connected 10923-16380"]);
    for text in [without_target, with_unassigned] {
        let finding = report(&text).findings.remove(0);
        assert_eq!(finding.repair, None);
        let advice = finding.advice.unwrap().text;
        assert!(advice.contains("can lose keys") && advice.contains("every database"));
    }
}

#[test]
fn a_repair_says_what_it_leaves_of_open_slots() {
    let marks: Vec<String> = (0..12).map(|slot| format!("[{slot}->-{}]", id("2"))).collect();
    let text = table("1", &[&format!("1 master - connected 0-5460 {}", marks.join(" "))]);
    let found = report(&format!("{text}192.0.2.1:6379> INFO\n# Keyspace\ndb1:keys=5,expires=0\n"));
    let (_, repair) = verdict(&found);
    assert_eq!((repair.commands.len(), repair.is_tried), (10 * 4, false));
    assert!(repair.actions.concat().contains("This leaves 2 open slots"));
    assert_eq!(repair.loss, None);
}

/// Whether the last line of the repair changes an owner. `replies` are the arms of a `case` on the
/// arguments of a mock redis-cli, which otherwise has two databases without keys in the slot.
#[cfg(unix)]
fn hands_over(line: &str, replies: &str) -> bool {
    let mock = format!(
        r#"mock() {{ case "$*" in {replies}
             *keyspace) printf '# Keyspace\r\ndb0:keys=1\r\ndb12:keys=1\r\n';;
             *COUNTKEYS*|*EXISTS*) echo 0;; *NODE*) echo changed;; *) echo OK;;
           esac; }}"#
    );
    let script = format!("{mock}\n{}", line.replace("redis-cli", "mock"));
    let output = std::process::Command::new("sh").args(["-c", &script]).output().unwrap();
    String::from_utf8_lossy(&output.stdout).contains("changed")
}

#[cfg(unix)]
#[test]
fn the_owner_changes_only_if_every_database_is_known_to_be_empty() {
    let owner = format!("1 master - connected 0-5460 [7-<-{}]", id("2"));
    for text in [CHECK, &table("1", &[&owner])] {
        let found = report(text);
        let line = verdict(&found).1.commands.last().unwrap();
        assert!(hands_over(line, ""), "{line}");
        for replies in [
            "*'-n 0 '*) echo 3;;",
            "*'-n 12 '*) echo 3;;",
            "*'-n 12 '*) echo SELECT 12 failed >&2; echo 0;;",
            "*keyspace) echo NOPERM;;",
            "*MIGRATING*) echo ERR;; *EXISTS*) echo MOVED;;",
        ] {
            assert!(!hands_over(line, replies), "{replies}\n{line}");
        }
    }
}

/// Such a table can also be that of a node that has loaded old copies from a snapshot.
#[test]
fn each_step_of_a_move_that_only_the_target_shows_is_guarded() {
    let target = format!("2 master - connected 5461-10922 [7-<-{}]", id("1"));
    let found = report(&table("2", &[&target]));

    let (_, repair) = verdict(&found);
    let is_guarded = |line: &String| line.contains("CLUSTER NODES | grep -qF '[7->-");
    assert!(repair.commands[1..].iter().all(is_guarded), "{:#?}", repair.commands);
    assert!(repair.commands[1].contains("may have old copies in slot 7"));
    assert_eq!(found.findings[0].advice.as_ref().unwrap().kind, "advice-one-sided");
}
