//! The formats that the reader knows, and the ways in which pasting changes them.

use hashslot_doctor::paste::{self, Input, PartKind};
use hashslot_doctor::{Paste, ReadError};

use crate::pasted::*;

const A: &str = "a1f0000000000000000000000000000000000001";
const B: &str = "b2f0000000000000000000000000000000000002";
const INFO: &str = "cluster_state:fail\ncluster_slots_assigned:16384\ncluster_known_nodes:8\n";

fn table() -> String {
    HOST_DOWN.split_once('\n').unwrap().1.to_owned()
}

fn each_line(text: &str, change: impl Fn(&str) -> String) -> String {
    text.lines().map(|line| change(line) + "\n").collect()
}

fn cut_at(text: &str, width: usize) -> String {
    each_line(text, |line| {
        let pieces = line.as_bytes().chunks(width).map(|it| str::from_utf8(it).unwrap());
        pieces.collect::<Vec<_>>().join("\n")
    })
}

fn wrap_at(text: &str, width: usize) -> String {
    each_line(text, |line| {
        let mut lines = vec![String::new()];
        for word in line.split(' ') {
            match lines.last_mut().unwrap() {
                last if last.is_empty() => *last += word,
                last if last.len() + word.len() < width => last.extend([" ", word]),
                _ => lines.push(word.to_owned()),
            }
        }
        lines.join("\n")
    })
}

#[track_caller]
fn assert_same_data(form: &str, original: &str) {
    let (found, expected) = (data(form), data(original));
    for (found, expected) in found.iter().zip(&expected) {
        assert_eq!(found, expected, "{}", &form[..form.floor_char_boundary(600)]);
    }
    assert_eq!(found.len(), expected.len(), "{form}");
}

fn sizes(text: &str) -> Vec<usize> {
    read(text).tables.iter().map(|table| table.rows.len()).collect()
}

fn logs(text: &str) -> Vec<String> {
    read(text).logs.iter().map(|log| format!("{}: {}", log.source, log.entries.len())).collect()
}

#[test]
fn the_samples_are_read_in_full() {
    let tables = [(GHOSTS, 7), (HOST_DOWN, 8), (MOVED, 6), (MANAGED, 9), (CHECK, 6)];
    for (text, count) in tables {
        let table = &read(text).tables[0];
        assert_eq!((sizes(text), table.is_partial), (vec![count], false));
        let ranges = table.rows.iter().flat_map(|row| &row.slots);
        assert_eq!(ranges.map(|it| it.last.index() - it.first.index() + 1).sum::<usize>(), 16_384);
    }
    assert_eq!(read(GHOSTS).tables[0].source.as_deref(), Some("127.0.1.1:21600"));
    assert_eq!(read(MOVED).tables[0].source.as_deref(), Some("kv-0"));
    assert_eq!(read(MOVED).hosts.len(), 6);
    let check = read(CHECK);
    let source = &check.tables[0].rows[2];
    assert_eq!((source.keys, source.open_slots[0].is_importing), (Some(1), false));
    assert_eq!(check.errors.len(), 3);
    assert_eq!(logs(RESYNC), [format!("process 3844: {}", RESYNC.lines().count())]);
    assert_eq!(read(RESYNC).logs[0].entries[0].time_ms, Some(1_798_235_948_894));
    let config = &read(CONF).configs[0];
    assert_eq!((config.directives.len(), config.is_file), (29, true));
    assert_eq!(config.get("cluster-replica-validity-factor").unwrap().value, "10");
    assert_eq!(config.get("save").unwrap().value, "");
}

#[test]
fn prefixes_and_markup_do_not_change_the_data() {
    let prefixes = [
        "> ",
        "> > ",
        "&gt; ",
        "\t",
        "redis-1  | ",
        "\x1b[36mredis_1 |\x1b[0m ",
        "[36mredis_1 |[0m ",
        "^[[32;1m",
        "[pod/kv-0/redis] 2026-12-25T21:59:08.123456789Z ",
        "2026-12-25T21:59:08.123456789+01:00 stdout F ",
        "Dec 25 21:59:08 web1 start.sh[77]: ",
        "2026-12-25 21:59:08,123 DEBUG ",
    ];
    for text in ALL.into_iter().chain([INFO]) {
        let mut forms = prefixes.map(|it| each_line(text, |line| format!("{it}{line}"))).to_vec();
        forms.extend([
            text.replace('\n', "\r\n"),
            text.replace('\n', "\r"),
            text.replace('\n', "\n\n"),
            text.replace('\n', "\\r\\n"),
            text.replace('\n', "<br>"),
            text.replace(' ', "\u{a0}"),
            text.replace(' ', "\t"),
            text.replace('\x1b', ""),
            format!("It broke. Please help!\n```text\n{text}```\nThanks, 3 days lost.\n"),
            each_line(text, |line| format!("**{line}**")),
            each_line(text, |line| format!("`{line}`")),
        ]);
        for form in forms {
            assert_same_data(&form, text);
        }
    }
}

#[test]
fn joined_lines_are_split() {
    for text in [GHOSTS, HOST_DOWN, MANAGED, CHECK, RESYNC, CONF, INFO] {
        let joined = text.replace('\n', " ");
        assert_same_data(&joined, text);
    }
    assert_eq!(data(&table().replace('\n', "")), data(HOST_DOWN));
    assert_eq!(data(&table().to_uppercase()), data(HOST_DOWN));
}

#[test]
fn a_table_can_be_wrapped_at_any_width() {
    let moved: String = MOVED.lines().skip(1).take(6).flat_map(|line| [line, "\n"]).collect();
    for text in [table(), moved] {
        for width in 60..160 {
            let flowed = wrap_at(&text.replace('\n', " "), width);
            for form in [cut_at(&text, width), wrap_at(&text, width), flowed] {
                assert_same_data(&form, &text);
            }
        }
    }
}

#[test]
fn a_wrapped_log_is_joined() {
    for width in [72, 80, 100, 120, 132] {
        for form in [cut_at(RESYNC, width), wrap_at(RESYNC, width)] {
            assert_same_data(&form, RESYNC);
        }
    }
}

#[test]
fn tables_in_a_row_are_told_apart() {
    let alone = format!("{A} :7000@17000 myself,master - 0 0 0 connected\n");
    assert_eq!(sizes(&table().repeat(3)), [8, 8, 8]);
    assert_eq!(sizes(&format!("{alone}\n{}", table())), [1, 8]);
    assert_eq!(sizes(&format!("{GHOSTS}{HOST_DOWN}")), [7, 8]);
    let paste = read(&format!("On kv-1:\n{INFO}{0}\nOn kv-2:\n{0}{INFO}", table()));
    assert_eq!(paste.tables[1].source.as_deref(), Some("kv-2"));
    assert_eq!(paste.infos.iter().map(|it| it.table).collect::<Vec<_>>(), [Some(0), Some(1)]);
}

#[test]
fn a_table_with_missing_entries_is_partial() {
    let filtered = format!("$ redis-cli cluster nodes | grep 2160\n{}", table());
    let cut = &HOST_DOWN[..HOST_DOWN.len() - 30];
    let one = HOST_DOWN.lines().nth(1).unwrap();
    for text in [&filtered, cut, one, &format!("{HOST_DOWN}[...]\n"), &CHECK[..700]] {
        assert!(read(text).tables[0].is_partial, "{text}");
    }
}

#[test]
fn nodes_conf_has_aux_fields_open_slots_and_ipv6() {
    let paste = read(&format!(
        "{A} 2001:db8::1:7000@17000,a.example,tls-port=7100,shard-id={B} myself,master - 0 0 1 \
         connected 0-5 7 [5->-{B}]\n\
         {B} [2001:db8::2]:7000@17000,,tls-port=0,shard-id={A} master,new - 0 0 2 connected\n\
         vars currentEpoch 2 lastVoteEpoch 0"
    ));
    let (table, row) = (&paste.tables[0], &paste.tables[0].rows[0]);
    assert_eq!(table.kind, PartKind::NodesConf);
    assert_eq!((&row.host[..], row.port, row.tls_port), ("2001:db8::1", 7000, Some(7100)));
    assert_eq!((row.hostname.as_deref(), row.slots.len()), (Some("a.example"), 2));
    assert_eq!(row.open_slots[0].peer, Some(table.rows[1].id));
    assert_eq!((&table.rows[1].host[..], &table.rows[1].hostname), ("2001:db8::2", &None));
    assert!(table.rows[1].has("new"));
}

#[test]
fn shortened_ids_and_masked_hosts_keep_the_topology() {
    for (id, host) in [("a1f000...", "x.x.x.x"), ("a1f0\u{2026}0001", "192.0.*.*"), (A, "<ip>")] {
        let paste = read(&format!(
            "{id} {host}:6379@16379 myself,master - 0 0 1 connected 0-16383\n\
             b2f000 {host}:6379@16379 slave {A} 0 0 1 connected\n\
             xxxxxx xx.xx.xx.7:6379@16379 slave a1f000 0 0 1 connected\n"
        ));
        let rows = &paste.tables[0].rows;
        assert_eq!(rows[1].master, Some(rows[0].id), "{id}");
        assert_eq!(rows[2].master, Some(rows[0].id), "{id}");
        let hosts: Vec<&str> = rows.iter().map(|row| &row.host[..]).collect();
        assert_eq!(hosts, ["hidden-1", "hidden-2", "xx.xx.xx.7"]);
    }
}

#[test]
fn the_plan_of_create_is_no_table() {
    let nodes = format!(
        "M: {A} 127.0.0.1:7000\n   slots:0-99,101-16383 (16383 slots) master\n\
         S: {B} 127.0.0.1:7001\n   replicates {A}\n"
    );
    let stuck = format!(
        ">>> Performing hash slots allocation on 2 nodes...\n{nodes}\
         Can I set the above configuration? (type 'yes' to accept): yes\n\
         Waiting for the cluster to join.....\n"
    );
    assert_eq!(data(&stuck), ["Waiting for the cluster to join....."]);
    let paste = read(&format!(
        "{stuck}>>> Performing Cluster Check (using node 127.0.0.1:7000)\n{nodes}\
         [OK] All nodes agree about slots configuration.\n\
         [WARNING] Node 127.0.0.1:7000 has slots in migrating state (5,6).\n"
    ));
    let row = &paste.tables[0].rows[0];
    assert_eq!((paste.tables.len(), paste.errors.len()), (1, 1));
    assert_eq!((row.slots.len(), row.open_slots.len()), (2, 2));
}

#[test]
fn every_log_format_gives_the_message() {
    let message = "Cluster state changed: fail";
    for form in [
        "[41] 25 Dec 21:59:08.894 # MESSAGE",
        "41:M 25 Dec 21:59:08.894 # MESSAGE",
        "41:S 25 Dec 2026 21:59:08.894 * MESSAGE",
        "41:M 2026-12-25T21:59:08.894+01:00 # MESSAGE",
        "41:M 1798235948894 # MESSAGE",
        "21:59:08.894 # MESSAGE",
        r#"pid=41 role=primary timestamp="25 Dec 2026 21:59:08.894" message="MESSAGE""#,
        r#"{"pid":41,"role":"replica","timestamp":"1798235948894","message":"MESSAGE"}"#,
        r#"{"log":"1:M 25 Dec 2026 21:59:08.894 # MESSAGE\n","stream":"stdout"}"#,
        "2026-12-25T21:59:08.894+00:00 db1 redis[41]: MESSAGE",
        "redis-7000.log:41:M 25 Dec 2026 21:59:08.894 # MESSAGE",
    ] {
        let paste = read(&form.replace("MESSAGE", message));
        let entry = &paste.logs[0].entries[0];
        assert_eq!(entry.message(), message, "{form}");
        assert_eq!(entry.time_ms.map(|ms| ms % 86_400_000), Some(79_148_894), "{form}");
    }
}

#[test]
fn logs_are_sorted_by_server() {
    let line = |pid: &str, minute: u8, text: &str| {
        format!("{pid} 25 Dec 2026 21:{minute}:00.000 * {text}\n")
    };
    let run = |pid: u8, minute: u8, port: u16| {
        line(&format!("{pid}:C"), minute, "oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo")
            + &line(&format!("{pid}:M"), minute, &format!("Running mode=cluster, port={port}."))
            + &line("99:C", minute + 1, "DB saved on disk")
    };
    assert_eq!(logs(&(run(1, 10, 7000) + &run(2, 20, 7000))), ["port 7000: 6"]);
    assert_eq!(logs(&(run(1, 10, 7000) + &run(1, 20, 7001))), ["port 7000: 3", "port 7001: 3"]);
    assert_eq!(logs(&run(1, 10, 6379).repeat(2)), ["port 6379: 3", "port 6379 (2): 3"]);
    let entry = line("1:X", 10, "+sdown master m 127.0.0.1 6379");
    assert_eq!(logs(&format!("a | {entry}b | {entry}a | {entry}")), ["a: 2", "b: 1"]);
    let named =
        format!("$ kubectl logs -n shop kv-0\n{entry}Sentinel 2:\n{entry}==> c <==\n{entry}");
    assert_eq!(logs(&named), ["kv-0: 1", "sentinel-2: 1", "c: 1"]);
    let crash = format!("=== REDIS BUG REPORT START ===\nEIP:\n{entry}R8:002b00\nrole:master\n");
    assert_eq!(logs(&format!("$ docker logs kv\n{entry}{crash}{entry}")), ["kv: 3"]);
}

#[test]
fn replies_to_config_get_are_settings() {
    for reply in [
        "1) \"maxmemory\"\n2) \"100\"\n3) \"save\"\n4) \"\"\n",
        "1# \"maxmemory\" => \"100\"\n2# \"save\" => \"\"\n",
        "maxmemory\n100\nsave\n\n",
    ] {
        let text = format!("$ redis-cli config get maxmemory save\n{reply}");
        assert_eq!(data(&text), ["settings, file: false", "maxmemory 100", "save "]);
    }
}

#[test]
fn errors_of_libraries_are_recognised() {
    for line in [
        "(error) MOVED 3999 127.0.0.1:6381",
        "redis.exceptions.ClusterDownError: The cluster is down",
        "JedisClusterOperationException: No more cluster attempts left.",
        "Caused by: io.lettuce.core.RedisCommandTimeoutException: Command timed out",
        "ClusterAllFailedError: Failed to refresh slots cache.",
        "dial tcp 127.0.0.1:6379: connect: connection refused",
        "ReplyError: READONLY You can't write against a read only replica.",
    ] {
        assert_eq!(data(line), [line]);
    }
}

#[test]
fn other_text_and_too_much_text_are_refused() {
    let error = |text: &str| Paste::read(&[Input { name: "", text }]).unwrap_err();
    assert_eq!(error(" \n"), ReadError::Empty);
    for text in [
        "Dear all,\nplease save the date. The port 7000 is closed.\nmaster - 0 1 2\n",
        "port 22\nloglevel INFO\n",
        "[WARNING] The build is slow\n[OK] done\n",
        "127.0.0.1 - - [25/Dec/2026:21:59:08 +0000] \"GET / HTTP/1.1\" 200 5\n",
    ] {
        assert_eq!(error(text), ReadError::Unrecognized, "{text}");
    }
    assert_eq!(error(&"x".repeat(paste::BYTES_MAX + 1)), ReadError::TooLarge);
    let many = error(&"role:master\n".repeat(paste::SOURCES_MAX + 1));
    assert!(matches!(many, ReadError::TooMany { limit: paste::SOURCES_MAX, .. }));
    let many = error(&"a\n".repeat(paste::LEADING_LINES_MAX + 1));
    assert!(matches!(many, ReadError::TooMany { limit: paste::LEADING_LINES_MAX, .. }));
    let row = |id| format!("{id:040x} :0 master - 0 0 0 connected\n");
    let many = error(&(0..=paste::IDS_MAX).map(row).collect::<String>());
    assert!(matches!(many, ReadError::TooMany { limit: paste::IDS_MAX, .. }));
}

#[test]
fn many_restarts_or_jumps_back_in_time_leave_one_log() {
    assert_eq!(read(&RESYNC.repeat(3)).logs.len(), 1);
    let start = |pid| format!("{pid}:M 25 Dec 2026 21:59:08.894 # Server initialized\n");
    let crash_loop: String = (100..200 + paste::SOURCES_MAX).map(start).collect();
    assert_eq!(read(&crash_loop).logs.len(), 1);
}
