//! MONITOR recordings: the verdicts, the advice, and what a report or a link may hold.

use hashslot_doctor::paste::{Input, LINES_MAX, anonymized, without_passwords};
use hashslot_doctor::recording::{PATTERNS_MAX, judge};
use hashslot_doctor::report::{Finding, Outcome};
use hashslot_doctor::{Paste, Report, examine};

use crate::pasted::{HOST_DOWN, read};

const BULLMQ: &str = include_str!("../recordings/bullmq.monitor");
const CELERY: &str = include_str!("../recordings/celery-db1.monitor");
const DJANGO: &str = include_str!("../recordings/django.monitor");
const SESSIONS: &str = include_str!("../recordings/connect-redis.monitor");
const SOCKET_IO: &str = include_str!("../recordings/socketio.monitor");

fn report(text: &str) -> Report {
    examine(&read(text))
}

/// Formats commands, separated by `; `, as MONITOR does. `lua>` or `ADDRESS>` names the client.
fn monitor(commands: &str) -> String {
    let line = |command: &str| {
        let (client, command) = command.split_once("> ").unwrap_or(("127.0.0.1:50000", command));
        format!("1700000000.000001 [0 {client}] \"{}\"\n", command.replace(' ', "\" \""))
    };
    commands.split("; ").map(line).collect()
}

fn kinds(report: &Report) -> String {
    let kind = |found: &Finding| found.problem.kind.replace("application-", "");
    Vec::from_iter(report.findings.iter().map(kind)).join(" ")
}

fn advice(text: &str) -> String {
    report(text).findings.into_iter().map(|found| found.advice.unwrap().text).collect()
}

#[test]
fn libraries_get_the_counts_of_a_real_cluster_and_one_finding_for_each_cause() {
    for (text, counts, expected) in [
        (BULLMQ, (19, 26), "cross-slot-script"),
        (CELERY, (29, 60), "cross-slot-transaction other-database"),
        (DJANGO, (5, 17), "one-node cross-slot-command cross-slot-transaction"),
        (SESSIONS, (2, 16), "one-node cross-slot-command"),
        (SOCKET_IO, (0, 0), ""),
    ] {
        let found = report(text);
        assert_eq!(kinds(&found), expected);
        assert_eq!(found.outcome == Outcome::Healthy, expected.is_empty());
        let totals = found.recording.unwrap();
        assert_eq!((totals.cross_slot, totals.with_keys), counts);
        assert_eq!((totals.cut_at_line, totals.not_judged.len()), (None, 0));
    }
    assert_eq!(report(BULLMQ).recording.unwrap().silent, 1);
}

#[test]
fn each_rule_finds_its_requests_and_no_others() {
    for (commands, expected) in [
        ("MSET {a}1 x {a}2 y; SELECT 0; SORT a BY nosort; COPY {a}1 {a}2 DB 0", ""),
        ("XREAD COUNT 1 STREAMS a b 0 0", "cross-slot-command"),
        ("SSUBSCRIBE a b", "cross-slot-command"),
        ("SORT a STORE b", "cross-slot-command"),
        ("SORT a LIMIT 0 1 GET w*", "sort-pattern"),
        ("MOVE a 1; SWAPDB 0 1; COPY a a DB 1", "other-database other-database other-database"),
        ("MULTI; [::1]:5> GET b; INCR a; EXEC", ""),
        ("MULTI; INCR a; INCR b; EXEC", "cross-slot-transaction"),
        ("MULTI; DISCARD; INCR a; INCR b", ""),
        ("WATCH a; MULTI; INCR b; EXEC; MULTI; INCR b; EXEC", "cross-slot-watch"),
        ("WATCH a; UNWATCH; MULTI; INCR b; EXEC", ""),
        ("FCALL f 2 a b; lua> GET b", "cross-slot-script"),
        ("EVAL s 1 a; lua> GET {a}1", ""),
        ("EVAL s 0; lua> GET a", "undeclared-key"),
        ("MULTI; EVAL s 1 a; lua> GET b; EXEC", "undeclared-key"),
        ("EVAL s 0; lua> KEYS *", "one-node"),
        ("INFO keyspace", "one-node"),
        ("PSUBSCRIBE __keyevent@0__:expired", "keyspace-events"),
        ("PSUBSCRIBE *:expired; PSUBSCRIBE *:orders; PSUBSCRIBE room:*", "keyspace-events"),
        ("SET a 1; WAIT 1 10", "wait-at-one-node"),
        ("PUBLISH room hello; PUBSUB NUMSUB room", "subscribers-of-one-node"),
        ("FCALL f 1 a; lua> GET b", "cross-slot-call"),
        ("FCALL f 0; lua> GET a", "undeclared-key"),
        ("EVAL #!lua 1 a; lua> GET b", "cross-slot-call"),
        ("FUNCTION LOAD allow-cross-slot-keys; FCALL f 1 a; lua> GET b", "undeclared-key"),
        ("WATCH a; MULTI; UNWATCH; SET b 1; EXEC", "cross-slot-watch"),
    ] {
        let found = judge(&monitor(commands)).into_iter().flat_map(|request| request.kinds);
        assert_eq!(Vec::from_iter(found.map(|kind| kind.name())).join(" "), expected, "{commands}");
    }
}

#[test]
fn a_database_that_was_selected_before_the_recording_is_found() {
    assert_eq!(kinds(&report(&monitor("GET a").replace("[0 ", "[2 "))), "other-database");
}

#[test]
fn the_forms_of_other_servers_are_read() {
    for text in [
        include_str!("../recordings/redis-6.2.monitor"),
        include_str!("../recordings/redis-8.8.monitor"),
        include_str!("../recordings/valkey-9.1.monitor"),
    ] {
        let found = report(text);
        assert_eq!(found.questions, []);
        let totals = found.recording.unwrap();
        assert_eq!((totals.refused, totals.silent), (2, 1));
    }
}

#[test]
fn a_tag_is_advised_only_where_one_id_joins_keys_that_a_client_cannot_split() {
    let joined = monitor("MULTI; HSET user:7:cart a 1; INCR orders:7; EXEC");
    assert!(advice(&joined).contains("`orders:{*}` and `user:{*}:cart`"));
    for text in [
        DJANGO,
        SESSIONS,
        &monitor("MGET user:7:cart user:7:name"),
        &monitor("MULTI; DEL user:7:cart; DEL user:7:name; EXEC"),
        &monitor("MULTI; DECR account:1; INCR account:2; EXEC"),
        &monitor("SUNION visits:2026:1 visits:2026:2"),
        &monitor("RENAME app:zebra:new app:zebra:old"),
        &monitor("SMOVE cart:1 stock:1 x; SMOVE cart:1 stock:2 x"),
    ] {
        assert!(!advice(text).contains("tag"), "{text}");
    }
}

#[test]
fn the_shares_are_those_of_the_renamed_keys() {
    let shares = |text: &str| report(text).findings.remove(0).traffic.unwrap().shares.unwrap();
    assert!(advice(BULLMQ).contains(r#"prefix: "{bull}""#));
    assert!(shares(BULLMQ).after.contains(&26));
    // The slot of `1` is 9842, that of `3` is 1584, and that of `a` is 15495.
    let text = monitor("RENAME cart:1 order:1; GET cart:3; GET order:3; GET a");
    assert_eq!(shares(&text).after, [2, 1, 1]);
}

#[test]
fn an_empty_cut_or_unknown_recording_is_never_fine() {
    let whole = monitor("GET a");
    assert_eq!(report(&whole).outcome, Outcome::Healthy);
    let cuts = (1..whole.len() - 1).map(|end| format!("{whole}{}", &whole[..end]));
    let open = ["PING", "GET a; MULTI", "GET a; EXEC", "lua> GET a; GET a", "GET a; JSON.GET a"];
    let others =
        ["OK\r\n".to_owned(), monitor("GET a; CLIENT LIST"), monitor("GET a; SCRIPT FLUSH")];
    for text in cuts.chain(open.map(monitor)).chain(others) {
        let found = report(&text);
        assert_eq!((found.outcome, found.questions.len()), (Outcome::Inconclusive, 1), "{text}");
    }
}

#[test]
fn a_recording_is_whole_after_quit_and_after_the_end_of_its_server() {
    let closed = monitor("GET a") + "Error: Server closed the connection\n";
    assert!(report(&closed).shown.concat().contains("later request is not judged"));
    for text in [closed, monitor("GET a; MULTI; QUIT")] {
        assert_eq!(report(&text).outcome, Outcome::Healthy, "{text}");
    }
}

#[test]
fn a_transaction_within_one_slot_depends_on_the_client() {
    for (commands, words) in [
        ("MULTI; INCR {a}1; INCR {a}2; EXEC", "drops MULTI"),
        ("WATCH a; MULTI; INCR a; EXEC", "refuses WATCH"),
    ] {
        let found = report(&monitor(commands));
        assert_eq!(kinds(&found), "transaction");
        assert!(!found.has_fault() && found.findings[0].problem.text.contains(words));
    }
}

#[test]
fn the_shared_name_of_a_script_is_one_cause_with_one_tag() {
    let lock = |name| format!("EVALSHA s 2 guard:{name} guard-wake:{name}");
    let locks = monitor(&["import", "backup", "zebra"].map(lock).join("; "));
    let queue = monitor("EVALSHA s 1 jobs; lua> RPUSH jobs:mail 1; lua> HSET jobs:bodies 1 x");
    for (text, tags) in [(locks, "`guard:{*}` and `guard-wake:{*}`"), (queue, "`{jobs}:mail`")] {
        let [finding] = &report(&text).findings[..] else { panic!("{text}") };
        assert!(advice(&text).contains(tags), "{}", advice(&text));
        assert!(finding.traffic.as_ref().unwrap().price.is_some());
    }

    for keys in ["account:zebra:cash account:yak:cash", "app:new app:old", "cart:1:all cart:2:all"]
    {
        assert!(!advice(&monitor(&format!("EVALSHA s 2 {keys}"))).contains("braces"), "{keys}");
    }
}

#[test]
fn an_empty_key_is_visible() {
    let found = report(&monitor("EVALSHA s 1 ; lua> GET a"));
    assert!(found.findings[0].evidence[0].text.starts_with(r#"EVALSHA "" (slot 0)"#));
}

#[test]
fn line_ends_prefixes_and_a_cut_keep_the_findings() {
    for text in [
        format!("$ redis-cli monitor\nOK\n{DJANGO}^C\n"),
        DJANGO.replace('\n', "\r\n"),
        DJANGO.lines().map(|line| format!("{line:?}\n")).collect(),
        DJANGO.replace('\n', "\nredis-1  | "),
        format!("{DJANGO}{}", &DJANGO[..42]),
    ] {
        assert_eq!(kinds(&report(&text)), kinds(&report(DJANGO)));
    }
}

#[test]
fn no_value_and_no_id_is_in_a_report_or_a_link() {
    let requests = monitor(
        "AUTH swordfish; MSET user:swordfish:cart swordfish swordfish@mail.example:a 1; \
         KEYS sess:swordfish*; RENAME swordfish token_swordfish; JSON.SET swordfish $ swordfish; \
         EVAL swordfish 1 {swordfish}:a; lua> GET a:<swordfish>; \
         SET a wrapped\nERR\tswordfish\tfailed\nswordfish",
    );
    let headless = format!("(error) ERR swordfish\"\n{requests}");
    for text in [format!("{HOST_DOWN}\n{requests}"), headless, requests] {
        let json = serde_json::to_string(&report(&text)).unwrap();
        for shown in [json, without_passwords(&text), anonymized(&text)] {
            assert!(shown.contains("user:*:cart") && !shown.contains("swordfish"), "{shown}");
        }
    }
}

#[test]
fn a_link_opens_the_same_report() {
    for text in [BULLMQ, CELERY, DJANGO, SESSIONS, SOCKET_IO, "OK"] {
        assert_eq!(report(&without_passwords(text)), report(text));
        assert_eq!(kinds(&report(&anonymized(text))), kinds(&report(text)));
    }
    assert!(without_passwords(SESSIONS).contains("myapp:*"));
    assert!(!anonymized(SESSIONS).contains("myapp"));
}

#[test]
fn other_text_beside_a_recording_keeps_its_findings() {
    assert_eq!(report(&format!("{HOST_DOWN}\n{SOCKET_IO}")).findings, report(HOST_DOWN).findings);
}

#[test]
fn a_recording_past_a_limit_is_refused_with_a_way_to_record_less() {
    let letters = |number: usize| -> String {
        number.to_string().bytes().map(|digit| char::from(digit - b'0' + b'k')).collect()
    };
    let varied = (0..=PATTERNS_MAX).map(|number| monitor(&format!("GET {}:1", letters(number))));
    for text in [varied.collect(), monitor("GET a") + &"\n".repeat(LINES_MAX)] {
        let error = Paste::read(&[Input { name: "", text: &text }]).unwrap_err();
        assert!(error.to_string().contains("| head -n"), "{error}");
    }
}
