//! Kinds of text from public reports that the doctor has once got wrong, rebuilt with our values.

use hashslot_doctor::examine;

use crate::pasted::{CHECK, read};

/// The kinds of the problems, each with the certainty and kind of its cause.
fn findings(text: &str) -> Vec<String> {
    let ids = ["A", "B", "C", "D"].iter().fold(text.to_owned(), |text, letter| {
        text.replace(&format!("<{letter}>"), &letter.to_lowercase().repeat(40))
    });
    let findings = examine(&read(&ids)).findings.into_iter().map(|it| match it.cause {
        Some(cause) => {
            format!("{} {:?} {}", it.problem.kind, cause.certainty, cause.statement.kind)
        }
        None => it.problem.kind,
    });
    findings.collect()
}

#[test]
fn a_cut_table_with_all_slots_shows_a_lost_majority() {
    let text = "<A> 192.0.2.1:7000@17000 myself,master - 0 0 1 connected 0-99\n\
        <B> 192.0.2.2:7000@17000 master,fail? - 0 0 2 connected 100-199\n\
        <C> 192.0.2.3:7000@17000 master,fail? - 0 0 3 connected 200-16383\n\
        <D> 192.0.2.4:7000@17000 slave a";
    assert_eq!(findings(text), ["problem-minority Likely obstacle-no-majority"]);
}

#[test]
fn a_master_without_slots_may_be_the_missing_replica() {
    let text = "<A> 192.0.2.1:7000 myself,master - 0 0 1 connected 0-99\n\
        <B> 192.0.2.2:7000 master - 0 0 2 connected 100-199\n\
        <C> 192.0.2.3:7000 master,fail - 0 0 3 disconnected 200-16383\n";
    assert_eq!(findings(text)[0], "problem-master-ended Certain obstacle-no-replica");
    let text = format!("{text}<D> 192.0.2.4:7000 master - 0 0 4 connected\n");
    assert_eq!(findings(&text)[0], "problem-master-ended Likely obstacle-no-replica");
}

#[test]
fn the_warnings_of_a_cut_check_count() {
    let tail = &CHECK[CHECK.find("S: ").unwrap()..];
    assert!(findings(tail).iter().any(|it| it.starts_with("problem-slot-open")));
}

#[test]
fn slots_are_read_after_a_damaged_link_state() {
    let text = format!("{} 192.0.2.1:7000 myself,master - 0 0 1 connecte 0-16383", "a".repeat(40));
    assert_eq!(examine(&read(&text)).nodes[0].slots.len(), 1);
}

#[test]
fn one_name_for_all_nodes_is_no_machine() {
    let text = "<A> kv.example:6379@16379 myself,master - 0 0 0 connected 0-16383\n\
        <B> kv.example:6380@16379 slave <A> 0 0 0 connected";
    assert_eq!(findings(text), [""; 0]);
    let text = text.replace("kv.example", "192.0.2.1");
    assert_eq!(findings(&text), ["survival-loses-data Likely survival-no-copy"]);
}

#[test]
fn a_loopback_address_among_others_is_a_risk() {
    let text = "M: <A> 127.0.0.1:7000\n   slots:[0-8000] (8001 slots) master\n\
        M: <B> 192.0.2.2:7000\n   slots:[8001-16383] (8383 slots) master\n";
    let has_risk = |text: &str| findings(text).iter().any(|it| it == "problem-loopback-listed");
    assert!(!has_risk(text));
    let replica = "S: <C> 127.0.0.1:7001\n   slots: (0 slots) slave\n   replicates <B>";
    assert!(has_risk(&format!("{text}{replica}")));
}

#[test]
fn a_node_that_lists_no_address_or_an_inner_one_for_itself_is_a_risk() {
    for (host, cause) in [("", "cause-no-own-address"), ("10.0.0.1", "cause-behind-nat")] {
        let text = format!(
            "<A> {host}:7000 myself,master - 0 0 1 connected 0-16383\n\
             <B> 192.0.2.2:7000 slave <A> 0 0 1 connected"
        );
        assert_eq!(findings(&text), [format!("problem-outside-clients Likely {cause}")]);
    }
}

#[test]
fn a_fail_mark_that_is_newer_than_the_table_comes_first() {
    let text = "<A> 192.0.2.1:7000 myself,master - 0 0 1 connected 0-99\n\
        <B> 192.0.2.2:7000 master - 0 0 2 connected 100-199\n\
        <C> 192.0.2.3:7000 master - 0 0 3 disconnected 200-16383\n\
        cluster_state:ok\ncluster_slots_fail:16184";
    assert_eq!(findings(text)[0], "problem-slots-failed Certain cause-slots-failed");
}

#[test]
fn a_line_of_a_script_is_no_address() {
    let text = "ERR Error running script: @user_script:4: -READONLY You can't write against a \
        read only slave.";
    let question = examine(&read(text)).findings.remove(0).question.unwrap();
    assert_eq!(question.command, "redis-cli -h HOST -p PORT INFO replication");
}

#[test]
fn only_an_unusual_master_suggests_an_intruder() {
    let text = "1:S 25 Dec 2026 21:50:00.000 * REPLICAOF 203.0.113.1:8886 enabled (user request \
        from 'id=5 addr=198.51.100.7:40000 name= cmd=slaveof')";
    assert_eq!(findings(text), ["problem-foreign-master Possible cause-intruder"]);
    for (old, new) in [("8886", "6379"), ("203.0.113.1", "127.0.0.1"), ("name=", "name=sentinel")] {
        assert_eq!(findings(&text.replace(old, new)), [""; 0], "{new}");
    }
}

#[test]
fn short_excerpts_give_their_cause() {
    for (text, expected) in [
        (
            "Connecting to node 127.0.0.1:7001: [ERR] Sorry, can't connect to node 127.0.0.1:7001",
            "problem-no-connection Possible cause-internal-address",
        ),
        (
            " - The port 17002 of node 192.0.2.1 may be unreachable from:\n   192.0.2.2:7000",
            "problem-no-join Likely cause-bus-closed",
        ),
        ("[ERR] ASK 7 192.0.2.1:7000", "problem-setslot-refused Likely cause-wrong-slot-owner"),
        (
            "RedisException: MOVED 7 127.0.0.1:7001\n\
             RedisException: Unable to connect to /127.0.0.1:7001",
            "problem-no-connection Likely cause-internal-address",
        ),
        (
            "io.lettuce.core.rediscommandexecutionexception: moved 7 192.0.*.*:7001",
            "problem-redirected Likely cause-plain-client",
        ),
        (
            "Client id=9 flags=S omem=900000 cmd=psync scheduled to be closed ASAP for overcoming \
             of output buffer limits.",
            "problem-dropped",
        ),
        (
            "Bad file format reading the append only file: make a backup of your AOF file",
            "problem-no-start Certain cause-aof-corrupt",
        ),
        (
            "[M] 25 Dec 21:50:00.000 * Synchronization with slave succeeded\n\
             [S] 25 Dec 21:50:01.000 * MASTER <-> SLAVE sync: Loading DB in memory\n\
             [M] 25 Dec 21:51:01.000 # Disconnecting timedout slave: 192.0.2.1:7001",
            "problem-dropped-loading Likely cause-slow-load",
        ),
        (
            "1:S 25 Dec 2026 21:50:00.000 * REPLICAOF 192.0.2.1:7000 enabled (user request from \
             'id=3 addr=192.0.2.9:40000 laddr=192.0.2.1:7000 cmd=replicaof')",
            "problem-copies-itself Certain cause-own-address",
        ),
        (
            "1:S 25 Dec 2026 21:50:00.000 * Connecting to MASTER kv-0.example:7000\n\
             1:S 25 Dec 2026 21:50:00.010 # Unable to connect to MASTER: Invalid argument\n\
             1:S 25 Dec 2026 21:50:01.010 # Unable to connect to MASTER: Invalid argument",
            "problem-replication Likely cause-master-unresolved",
        ),
        (
            "7:C 25 Dec 21:50:00.000 # Failed opening the RDB file authorized_keys (in server \
             root dir unknown) for saving: No such file or directory",
            "problem-no-snapshot Likely cause-dir-changed",
        ),
        (
            "Dec 25 21:50:00 kv-1 redis-server[52]: *** FATAL CONFIG FILE ERROR ***\n\
             Dec 25 21:50:00 kv-1 redis-server[52]: Bad directive or wrong number of arguments",
            "problem-no-start Certain cause-bad-config",
        ),
        (
            "5: S 25 Dec 21: 50: 01.797 # Error condition on socket for SYNC: Connection refused\n\
             5: S 25 Dec 21: 50: 02.805 # Error condition on socket for SYNC: Connection refused",
            "problem-replication Likely cause-master-refuses",
        ),
        (
            "[7] 25 Dec 21:50:00 # MASTER aborted replication with an error: ERR operation not \
             permitted",
            "problem-replication Certain obstacle-password",
        ),
        (
            "cluster_state:fail\ncluster_slots_assigned:16384\ncluster_slots_pfail:9\n\
             cluster_stats_messages_received:0",
            "status-clusterdown Likely cause-new-addresses",
        ),
        (
            "My Redis nodes have:\nbind 127.0.0.1 192.0.2.1",
            "problem-loopback-first Certain cause-loopback-first",
        ),
        (
            "For redis-0.example:\nx509: certificate is valid for kv.example, not 192.0.2.1",
            "problem-no-connection Likely cause-certificate",
        ),
        (
            "### It says ERR This instance has cluster support disabled",
            "problem-no-cluster Certain cause-no-cluster",
        ),
        (
            "1:X 25 Dec 2026 21:50:00.000 # Failed to resolve hostname 'kv.example'\n\
             1:X 25 Dec 2026 21:50:00.001 # +sdown master m kv.example 6379\n\
             1:X 25 Dec 2026 21:50:10.000 # +tilt #tilt mode entered",
            "problem-unresolved Likely cause-slow-dns",
        ),
        (
            "1:S 25 Dec 2026 21:50:00.000 * Connecting to MASTER kv-0.:7000\n\
             1:S 25 Dec 2026 21:50:00.010 # Unable to connect to MASTER: Invalid argument",
            "problem-replication Likely cause-name-cut",
        ),
        (
            "*** FATAL CONFIG FILE ERROR ***\nDuplicate hostname and port for replica.",
            "problem-no-start Likely cause-sentinel-twice",
        ),
        (
            "[ERR] Node 192.0.2.1:7000 is not empty. Either the node already knows other nodes\n\
             cluster_state:fail",
            "problem-not-added Certain cause-not-empty",
        ),
        (
            "Cluster.new('redis://:secret@kv.example')\nNOAUTH Authentication required.",
            "problem-denied Likely cause-seed-password",
        ),
        (
            "sentinel monitor m 192.0.2.1 6379 2\nsentinel auth-pass m one\n==> a <==\n\
             requirepass one\nmasterauth one\n==> b <==\nrequirepass two\nmasterauth two",
            "problem-no-failover Likely cause-passwords-differ",
        ),
        (
            "1:S 25 Dec 2026 21:50:00.000 * Connecting to MASTER 203.0.113.1:27000\n\
             1:S 25 Dec 2026 21:50:00.010 # Error condition on socket for SYNC: No route to host",
            "problem-foreign-master Possible cause-intruder",
        ),
        (
            "1:X 25 Dec 2026 21:50:00.000 # +sdown master m 192.0.2.1 6379\n\
             1:X 25 Dec 2026 21:50:20.000 # -sdown master m 192.0.2.1 6379",
            "problem-never-agreed Possible cause-no-quorum",
        ),
        (
            "1:X 25 Dec 2026 21:50:00.000 * +reboot master m 192.0.2.1 6379",
            "problem-rebooted Certain cause-quick-restart",
        ),
        (
            "$ docker compose up\n-> Redirected to slot [7] located at 172.18.0.2:7001",
            "problem-outside-clients Possible cause-container-address",
        ),
        (
            "RedisClusterClient\nCannot reconnect to [10.0.0.4:6379]: connection timed out",
            "problem-no-connection Possible cause-old-address",
        ),
        (
            "1:M 25 Dec 2026 21:50:00.000 * Marking node <A> as failing (quorum reached).\n\
             1:M 25 Dec 2026 21:50:30.000 * Clear FAIL state for node <A>: is reachable again and \
             nobody is serving its slots after some time.",
            "problem-never-replaced Possible obstacle-data-too-old",
        ),
        (
            "cluster-announce-port 7000\ncluster-announce-bus-port 7001\n\
             Waiting for the cluster to join",
            "problem-other-bus-port Certain cause-other-bus-port",
        ),
        (
            "sentinels: [a, b]\nERR Client sent AUTH, but no password is set",
            "problem-denied Likely cause-password-to-sentinel",
        ),
        (
            "With Sentinel, my master conf has\nrequirepass a\nand my replica conf \
             has\nmasterauth a",
            "problem-cannot-replicate Likely cause-no-masterauth",
        ),
        (
            "My replica says: Unable to connect to MASTER: Invalid argument",
            "problem-replication Likely cause-master-unresolved",
        ),
        (
            "It does not work.\n[ [ 0, 16383, [ '127.0.0.1', 7000 ], [ '127.0.0.1', 7003 ] ] ]",
            "problem-outside-clients Possible cause-created-on-loopback",
        ),
        (
            "Sentinel(hosts, socket_timeout=0.1)\nMasterNotFoundError: No master found for 'm'",
            "problem-no-master Possible cause-short-timeout",
        ),
        (
            "host: kv.shop.svc.cluster.local\nREADONLY You can't write against a read only \
             replica.",
            "problem-readonly Possible cause-any-node",
        ),
        (
            "1:X 25 Dec 2026 21:50:00.000 # +tilt #tilt mode entered\n\
             1:X 25 Dec 2026 21:50:30.000 # -tilt #tilt mode exited",
            "problem-past-tilt Certain cause-tilt",
        ),
    ] {
        assert_eq!(findings(text), [expected], "{text}");
    }
}

#[test]
fn an_outage_is_blamed_on_the_mark_before_it() {
    let mark = |id: &str| format!("Marking node {} as failing (quorum reached).", id.repeat(40));
    let lines = [&mark("a"), "Cluster state changed: fail", &mark("b")];
    let log = lines.map(|line| format!("1:M 25 Dec 2026 21:50:00.000 * {line}\n")).concat();
    let cause = examine(&read(&log)).findings.remove(0).cause.unwrap().statement.text;
    assert!(cause.contains("aaaaaaaa"), "{cause}");
}

#[test]
fn a_fail_message_that_is_cut_off_does_not_blame_its_sender() {
    let sender = "a".repeat(40);
    let log =
        format!("1:M 25 Dec 21:50:00.000 * FAIL message received from {sender} about 12345678b$");
    let problem = examine(&read(&log)).findings.remove(0).problem.text;
    assert!(problem.contains("12345678"), "{problem}");
}

#[test]
fn a_check_that_is_cut_off_shows_no_lost_master() {
    let text = "M: <A> 192.0.2.1:7000\n   slots:[0-8000] (8001 slots) master\n\
        S: <C> 192.0.2.2:7001\n   slots: (0 slots) slave\n   replicates <B>\n";
    assert_eq!(findings(text), [""; 0]);
    let confirmed = format!("{text}[ERR] Not all 16384 slots are covered by nodes.");
    assert_eq!(findings(&confirmed), ["problem-master-ended"]);
}

#[test]
fn a_node_that_may_have_lost_its_peers_is_not_given_all_slots() {
    let text = format!("{} :7001@17001 myself,master - 0 0 0 connected 7", "a".repeat(40));
    let found = examine(&read(&text)).findings.remove(0);
    assert_eq!((found.repair, &*found.advice.unwrap().kind), (None, "advice-lone-node"));
}

#[test]
fn fields_are_read_after_the_bullets_of_a_log_viewer() {
    let line = |field| format!("2026-06-08T05:28:40.547987881Z   ●   cluster_{field}\n");
    assert_eq!(read(&["state:fail", "known_nodes:1"].map(line).concat()).infos[0].fields.len(), 2);
}
