//! The four answers for deployments that differ from a sound one in a single point.

use hashslot_doctor::report::Verdict;
use hashslot_doctor::{Report, examine};
use hashslot_lesson::format::FrontMatter;
use hashslot_lesson::setup_of;
use hashslot_sim::Session;

use crate::pasted::read;

const ANNOUNCED: &str = "--cluster-announce-ip 192.0.2.77";
const PORTS: &str = "    ports: ['700#:700#', '1700#:1700#']\n";
const HOST: &str = "    network_mode: host\n";
const MONITOR: &str = "sentinel resolve-hostnames yes\nsentinel monitor shop m 6379 2\n";

/// Six nodes with a folder each. In `args` and `keys`, `#` stands for the number of the node.
fn cluster(args: &str, keys: &str) -> String {
    let node = format!(
        "  r#:\n    image: redis:7.2\n    volumes: ['./data#:/data']\n{keys}    \
         command: redis-server --cluster-enabled yes --port 700# {args}\n"
    );
    let nodes: String = (1..=6).map(|number| node.replace('#', &number.to_string())).collect();
    format!("services:\n{nodes}")
}

/// A master, a replica and three Sentinels with the file `conf`.
fn sentinels(master: &str, replica: &str, conf: &str) -> String {
    let server = |name: &str, args: &str, mount: &str| {
        format!(
            "  {name}:\n    image: redis:7.2\n    command: redis-server {args}\n    \
             volumes: ['{mount}']\n"
        )
    };
    let sentinel = |name| server(name, "/etc/s.conf --sentinel", "./s.conf:/etc/s.conf");
    format!(
        "==> compose.yaml <==\nservices:\n{}{}{}==> s.conf <==\n{conf}",
        server("m", master, "./m:/data"),
        server("r", &format!("--replicaof m 6379 {replica}"), "./r:/data"),
        ["s1", "s2", "s3"].map(sentinel).concat()
    )
}

/// A letter for each answer: yes, partly, no or `?`.
fn letters(report: &Report) -> String {
    let answers = report.deployment.iter().flat_map(|deployment| &deployment.answers);
    let letters = answers.map(|answer| match answer.verdict {
        Verdict::Yes => 'y',
        Verdict::Partly => 'p',
        Verdict::No => 'n',
        Verdict::Unknown => '?',
    });
    letters.collect()
}

/// Checks that the answers of each text begin with its letters.
fn check(cases: &[(&str, String)]) {
    let wrong = cases.iter().enumerate().filter_map(|(index, (expected, text))| {
        let report = examine(&read(text));
        let found = letters(&report);
        (!found.starts_with(expected))
            .then(|| format!("case {index}: {found}, not {expected}: {:?}", report.deployment))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_server_starts_only_with_settings_that_its_release_accepts() {
    check(&[
        ("y", cluster("--hz 20 --bind 0.0.0.0 -192.0.2.3", "")),
        ("n", cluster("--bind 192.0.2.3", "")),
        ("n", cluster("--cluster-enable yes", "")),
        ("n", cluster("--appendonly true", "")),
        ("n", cluster("--replicaof r1 7001", "")),
        ("n", cluster("--loglevel info", "")),
        ("n", cluster("--dbfilename /data/dump.rdb", "")),
        ("n", cluster("--daemonize yes", "")),
        ("n", cluster("--port 7000", HOST)),
        ("n", cluster("", "    ports: ['7000:700#']\n")),
        ("n", cluster("--cluster-announce-hostname r#", "").replace(":7.2", ":6.2")),
        ("n", cluster("", "").replace("data2", "data1")),
        ("??n?", cluster("--tls-port 6380", "")),
        ("????", cluster("--dir /var/lib/redis", PORTS)),
    ]);
}

fn single(image: &str, command: &str) -> String {
    format!("services:\n  r:\n    image: {image}\n    command: {command}\n")
}

#[test]
fn a_release_that_was_not_recorded_is_judged_only_where_its_neighbours_agree() {
    check(&[
        ("yy", single("redis:8.8", "--maxmemory-policy allkeys-lrm")),
        ("?", single("redis:8.4", "--maxmemory-policy allkeys-lrm")),
        ("n", single("redis:7.2", "--maxmemory-policy allkeys-lrm")),
        ("?", single("redis:7.2", "--hide-user-data-from-log yes")),
        ("y", single("redis:7.2", "--set-max-listpack-value 64")),
        ("?", single("redis:6.2", "--no-such-setting 1")),
        ("?", single("redis", "--no-such-setting 1")),
        ("n", single("redis", "--appendonly true")),
        ("?", single("redis:8.8", "--search-timeout 100")),
        ("y?", single("valkey/valkey:9", "--primaryuser copier")),
    ]);
}

#[test]
fn a_refusal_names_its_setting_and_its_line() {
    let waiver = "--cluster-bus-port-protected-mode no";
    for (image, command, words) in [
        ("redis:7.2", "--hz 5 --databases 0", "refuses the value of databases"),
        ("redis:7.0", "--primaryauth example1", "no setting primaryauth"),
        ("redis:8.8.0", waiver, "no setting cluster-bus-port"),
        ("valkey/valkey:9", waiver, "no setting cluster-bus-port"),
        ("redis:7.2", "valkey-server", "no program valkey-server"),
    ] {
        let finding = examine(&read(&single(image, command))).findings.remove(0);
        assert!(format!("{:?}", finding.cause).contains(words), "{finding:?}");
        assert!(finding.evidence.iter().any(|quote| quote.line == 4), "{finding:?}");
    }
}

#[test]
fn the_start_is_that_of_a_fresh_pull() {
    let tagged = |tag, args| cluster(args, HOST).replace(":7.2", tag);
    let bitnami = |image| {
        format!("services:\n  r:\n    image: {image}\n    environment: [REDIS_PASSWORD=example1]\n")
    };
    check(&[
        ("nyyy", tagged(":latest", "")),
        ("nyyy", tagged(":8-alpine", "")),
        ("yyyy", tagged("", "--cluster-bus-port-protected-mode no")),
        ("yyyy", tagged(":8.8", "")),
        ("ny", bitnami("docker.io/bitnami/redis:7.2")),
        ("yy", bitnami("bitnamilegacy/redis:7.2")),
        ("yy", bitnami("mirror.example/bitnami/redis:7.2")),
    ]);
}

#[test]
fn nodes_join_and_serve_the_host_only_at_addresses_that_lead_to_them() {
    let by_name =
        "--cluster-announce-hostname localhost --cluster-preferred-endpoint-type hostname";
    check(&[
        ("yyyy", cluster(ANNOUNCED, PORTS)),
        ("yyyy", cluster("--bind 127.0.0.1 --protected-mode yes", HOST)),
        ("yyyy", cluster(ANNOUNCED, HOST)),
        ("yyy", cluster(by_name, PORTS)),
        ("yyny", cluster("--cluster-announce-ip r#", PORTS)),
        ("yn", cluster("--cluster-announce-ip 127.0.0.1", PORTS)),
        ("yn", cluster(ANNOUNCED, "    ports: ['700#:700#']\n")),
        ("yn", cluster("--bind 127.0.0.1", "")),
        ("yn", cluster("--protected-mode yes", "")),
        ("yy", cluster("--protected-mode yes --bind 0.0.0.0", "").replace(":7.2", ":6.2")),
        ("yn", cluster("--requirepass example1", "")),
        ("yyyy", cluster("--requirepass example1 --masterauth example1", HOST)),
        ("y?", cluster("--cluster-announce-ip 192.0.2.7#", PORTS)),
    ]);
}

#[test]
fn the_create_of_a_file_is_run_as_it_is_written() {
    let with = |tag: &str, args: &str| {
        let create = format!("redis-cli --cluster create r1:7001 r2:7002 {args}");
        format!("{}  init:\n    image: redis:{tag}\n    command: {create}\n", cluster("", ""))
    };
    check(&[
        ("yy", with("7.2", "r3:7003 --cluster-yes")),
        ("yn", with("6.0", "r3:7003 --cluster-yes")),
        ("yn", with("7.2", "r3:7003")),
        ("yn", with("7.2", "r3:6379 --cluster-yes")),
        ("yn", with("7.2", "r9:7003 --cluster-yes")),
        ("yn", with("7.2", "r3:7003 --cluster-yes -a example1")),
        ("yn", with("7.2", "r3:7003 --cluster-yes --cluster-replicas 1")),
    ]);
}

#[test]
fn replicas_and_sentinels_need_the_address_and_the_password_of_their_master() {
    let (locked, key) = ("--requirepass example1", "--masterauth example1");
    let with_key = format!("{MONITOR}sentinel auth-pass shop example1\n");
    let hook = format!("{MONITOR}sentinel client-reconfig-script shop /a.sh\n");
    let by_name = sentinels("", "", "sentinel monitor shop m 6379 2\n");
    check(&[
        ("yyny", sentinels("", "", MONITOR)),
        ("yyny", sentinels(locked, key, &with_key)),
        ("yn", sentinels(locked, "", &with_key)),
        ("yn", sentinels(locked, key, MONITOR)),
        ("yn", sentinels("", "--replica-announce-ip 127.0.0.1", MONITOR)),
        ("yn", sentinels("", "", &MONITOR.replace(" m ", " 127.0.0.1 "))),
        ("yy", sentinels("", "", &format!("{MONITOR}sentinel failover-timeout shop 5000ms\n"))),
        ("ypny", sentinels("", "", &MONITOR.replace(" 2\n", " 4\n"))),
        ("y?", sentinels("", "", &MONITOR.replace(" m ", " 192.0.2.77 "))),
        ("n", sentinels("", "", MONITOR).replace("s.conf']", "s.conf:ro']")),
        ("yy", by_name.replace(":7.2", ":6.0")),
        ("nnn", by_name),
        ("?yny", sentinels("", "", &hook).replace("s.conf']", "s.conf', './a.sh:/a.sh']")),
        ("??", sentinels("", "", &hook)),
    ]);
}

#[test]
fn a_restart_keeps_only_what_is_saved_on_a_volume() {
    check(&[
        ("yyyy", cluster("--save '' --appendonly yes", HOST)),
        ("yyyn", cluster("--save ''", HOST)),
        ("yyyp", cluster("--dir /tmp", HOST)),
        ("yyyp", cluster("--cluster-config-file /nodes.conf", HOST)),
    ]);
}

#[test]
fn sentinels_that_save_an_address_of_dockers_choice_may_not_survive_a_restart() {
    let names = format!("{MONITOR}sentinel announce-hostnames yes\n");
    let named_replica = "--replica-announce-ip r";
    // A Sentinel saves nothing in a file that is mounted by itself, so these work on a copy.
    let copying = |cp: &str, replica: &str, conf: &str| {
        let script =
            format!("sh -c '{cp} /etc/s.conf /data/s.conf && redis-sentinel /data/s.conf'");
        sentinels("", replica, conf).replace("redis-server /etc/s.conf --sentinel", &script)
    };
    let saving = |replica, conf| copying("cp -n", replica, conf);

    check(&[
        ("yynp", saving("", MONITOR)),
        ("yynp", saving(named_replica, MONITOR)),
        ("yynp", saving("", &names)),
        ("yyny", saving(named_replica, &names)),
        ("yyny", copying("cp", "", MONITOR)),
    ]);

    let report = examine(&read(&saving("", MONITOR)));
    assert_eq!(report.findings[0].problem.kind, "problem-sentinels-need-same-addresses");
}

#[test]
fn the_lesson_of_a_deployment_ends_with_servers_that_take_writes() {
    let locked = format!("{ANNOUNCED} --requirepass example1 --masterauth example1");
    for text in [cluster(&locked, PORTS), sentinels("", "", MONITOR)] {
        let lesson = examine(&read(&text)).copy.unwrap().lesson;
        hashslot_lesson::format::Lesson::parse("copy.md", &lesson).unwrap();
        let mut session = Session::new(setup_of(&FrontMatter::parse(&lesson).unwrap()));
        for step in lesson.lines().filter(|line| line.starts_with(['$', '7'])) {
            session.execute(step).unwrap();
        }
        assert!(session.execute("> SET foo 1").unwrap().ends_with("OK"), "{lesson}");
        assert_eq!(session.execute("> WAIT 1 500").unwrap(), "(integer) 1");
    }
}

#[test]
fn an_unread_script_that_follows_the_nodes_leaves_open_whether_they_join() {
    let init = "  init:\n    image: redis:7.2\n    command: sh -c 'python3 join.py | sh'\n";
    let text = format!("{}{init}", cluster(ANNOUNCED, PORTS));
    check(&[("y?yy", format!("{text}    depends_on: [r1, r2, r3]\n")), ("????", text)]);
}

#[test]
fn the_nodes_of_a_report_have_their_simulated_roles() {
    let roles = |text: String| {
        let nodes = examine(&read(&text)).nodes.into_iter();
        Vec::from_iter(nodes.map(|node| node.master.unwrap_or(node.flags.concat()))).join(" ")
    };
    assert_eq!(roles(cluster("", "")), "master r1 master r2 master r3");
    assert_eq!(roles(sentinels("", "", MONITOR)), "master m sentinel sentinel sentinel");
}

#[test]
fn guides_with_loops_and_written_files_are_played() {
    for guide in [
        include_str!("../../../../../tests/data/corpus/shell/loop.txt"),
        include_str!("../../../../../tests/data/corpus/shell/folders.txt"),
        include_str!("../../../../../tests/data/corpus/shell/inside.txt"),
        concat!(
            "==> compose.yaml <==\n",
            include_str!("../../../../../docs/compose/compose.yaml"),
            "==> redis.conf <==\n",
            include_str!("../../../../../docs/compose/redis.conf"),
        ),
    ] {
        let answers = letters(&examine(&read(guide)));
        assert!(answers.starts_with("yy") && !answers.contains('?'), "{answers}: {guide}");
    }
}
