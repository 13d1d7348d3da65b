//! Array replies, and the Sentinel deployments that they describe.

use hashslot_doctor::report::{Finding, Outcome};

use crate::pasted::{data, read};
use crate::symptoms::{faults, report, summary};

/// Prints `items`, separated by `|`, as redis-cli does after `command` in a terminal.
fn numbered(command: &str, items: &str) -> String {
    let item = |(text, at): (&str, u32)| format!("   {at}) \"{text}\"\n");
    let items: String = items.split('|').zip(1..).map(item).collect();
    format!("192.0.2.21:26379> {command}\n1) {}", items.trim_start())
}

/// The same without a terminal.
fn raw(command: &str, items: &str) -> String {
    format!("$ redis-cli -h 192.0.2.21 -p 26379 {command}\n{}\n", items.replace('|', "\n"))
}

/// The replies of a Sentinel. A replica is given by its flags and priority, a Sentinel by its
/// flags.
fn deployment(master: &str, quorum: u8, replicas: &[(&str, u8)], others: &[&str]) -> String {
    let record = |host: usize, port: u16, flags: &str| {
        format!("name|m|ip|192.0.2.{host}|port|{port}|runid||flags|{flags}")
    };
    let master = format!(
        "{}|down-after-milliseconds|5000|num-slaves|{}|num-other-sentinels|{}|quorum|{quorum}",
        record(10, 6379, master),
        replicas.len(),
        others.len()
    );
    let replica = |((flags, priority), host): (&(&str, u8), usize)| {
        format!("{}|slave-priority|{priority}", record(host, 6379, flags))
    };
    let replicas: Vec<String> = replicas.iter().zip(11..).map(replica).collect();
    let others: Vec<String> =
        others.iter().zip(22..).map(|(flags, host)| record(host, 26379, flags)).collect();
    [("MASTERS", master), ("REPLICAS m", replicas.join("|")), ("SENTINELS m", others.join("|"))]
        .map(|(command, items)| numbered(&format!("SENTINEL {command}"), &items))
        .concat()
}

const UP: &str = "sentinel";
const GONE: &str = "s_down,sentinel,disconnected";
const REPLICA: &[(&str, u8)] = &[("slave", 100)];

fn only_fault(text: &str) -> Finding {
    assert_eq!(faults(text).len(), 1, "{:?}", faults(text));
    report(text).findings.remove(0)
}

#[test]
fn a_healthy_deployment_has_its_nodes_and_a_copy() {
    let found = report(&deployment("master", 2, REPLICA, &[UP, UP]));
    assert_eq!((found.outcome, found.findings.len()), (Outcome::Inconclusive, 0));
    let ports: Vec<_> = found.nodes.iter().map(|node| node.port_in_copy.unwrap()).collect();
    assert_eq!(ports, [7000, 7001, 7002, 7003, 7004]);
    assert!(found.copy.unwrap().lesson.contains("replicas: 1, sentinels: 3, down-after: 5s"));
}

#[test]
fn repairs_are_tried_whether_the_master_runs_or_not() {
    let renamed = "sentinel monitor m 192.0.2.10 6379 2\nrename-command CONFIG 'a;b'\n";
    for (master, problem) in
        [("master", "Warning problem-no-failover"), ("s_down,master", "Outage problem-monitored")]
    {
        let is_down = master != "master";
        for (text, cause, command) in [
            (deployment(master, 4, REPLICA, &[UP, UP]), "obstacle-quorum-too-high", "m quorum 2"),
            (
                deployment(master, 2, &[("slave", 0), ("s_down,slave", 100)], &[UP, UP]),
                "cause-priority-zero",
                "-h 192.0.2.11 -p 6379 CONFIG SET slave-priority 100",
            ),
            (
                deployment(master, 2, REPLICA, &[UP, UP, GONE, GONE, GONE]),
                "cause-sentinels-absent",
                if is_down {
                    "SENTINEL FAILOVER m | grep INPROG; do sleep 1; done"
                } else {
                    "192.0.2.23 -p 26379 SENTINEL RESET m"
                },
            ),
            (
                renamed.to_owned() + &deployment(master, 2, REPLICA, &[UP, UP]),
                "cause-command-renamed",
                "-h 192.0.2.22 -p 26379 SENTINEL SET m rename-command CONFIG 'a;b'",
            ),
        ] {
            let finding = only_fault(&text);
            let (found, repair) = (summary(&finding), finding.repair.unwrap());
            assert!(found.starts_with(problem) && found.ends_with(cause), "{found}");
            assert!(repair.commands.iter().any(|line| line.ends_with(command)), "{repair:?}");
            assert!(repair.is_tried && repair.loss.is_some() == is_down, "{found}: {repair:?}");
        }
    }
}

#[test]
fn a_repair_that_leaves_a_second_fault_is_untried() {
    let found = report(&deployment("s_down,master", 4, &[("slave", 0)], &[UP, UP])).findings;
    let tried: Vec<bool> = found.iter().map(|it| it.repair.as_ref().unwrap().is_tried).collect();
    assert_eq!(tried, [false, false]);
}

#[test]
fn a_sentinel_without_the_password_is_told_it() {
    let files = "==> redis.conf <==\nrequirepass opensesame\nmasterauth opensesame\n\
                 ==> sentinel.conf <==\nsentinel monitor m 192.0.2.10 6379 2\n";
    let finding = only_fault(&(files.to_owned() + &deployment("s_down,master", 2, &[], &[])));
    assert_eq!(summary(&finding), "Outage problem-not-monitored Likely cause-sentinel-password");
    assert!(finding.repair.unwrap().commands[1].ends_with(r#"auth-pass "${PASSWORD:?}""#));
    assert_eq!(faults(&format!("{files}sentinel auth-pass m opensesame")), [""; 0]);
}

#[test]
fn replies_without_a_terminal_give_the_same() {
    let id = "a".repeat(40);
    let slots = format!(
        "0|99|192.0.2.1|7000|{id}|hostname|kv.example|192.0.2.2|7000|100|200|192.0.2.1|7000|{id}"
    );
    let shards = format!(
        "slots|0|99|100|200|nodes|id|{id}|port|7000|ip|192.0.2.1|role|master|health|online|\
         id|{}|port|7000|ip|192.0.2.2|role|replica|health|online",
        "b".repeat(40)
    );
    for (command, items) in [("cluster slots", &slots), ("cluster shards", &shards)] {
        let rows = read(&numbered(command, items)).tables.remove(0).rows;
        assert_eq!((rows.len(), rows[0].slots.len()), (2, 2), "{command}");
        assert_eq!((rows[1].host.as_str(), rows[1].master), ("192.0.2.2", Some(rows[0].id)));
        assert_eq!(data(&raw(command, items)), data(&numbered(command, items)));
    }
    let role = "slave|192.0.2.1|7000|connect|-1";
    let master = "name|m|ip|192.0.2.10|port|6379|runid||flags|s_down,master|quorum|2";
    for (command, items) in [("role", role), ("sentinel masters", master)] {
        assert_eq!(faults(&raw(command, items)), faults(&numbered(command, items)));
        assert_eq!(faults(&raw(command, items)).len(), 1, "{command}");
    }
}

#[test]
fn only_the_present_state_of_the_right_master_counts() {
    let healthy = deployment("master", 2, REPLICA, &[UP, UP]);
    let master = |flags| {
        numbered(
            "SENTINEL MASTERS",
            &format!("name|m|ip|192.0.2.10|port|6379|flags|{flags}|num-slaves|2"),
        )
    };
    let replica = |master| {
        let items = format!(
            "ip|192.0.2.31|port|6379|flags|slave|master-host|{master}|master-port|6379|\
             slave-priority|0"
        );
        numbered("SENTINEL REPLICAS m", &items)
    };
    for text in [
        master("s_down,master") + &healthy,
        master("master") + &replica("192.0.2.10"),
        master("master").replace("\"2\"", "\"1\"") + &replica("192.0.2.30"),
    ] {
        assert_eq!(report(&text).outcome, Outcome::Inconclusive, "{text}");
    }
    assert_eq!(report(&master("master,disconnected")).outcome, Outcome::NotUnderstood);
    let info = "master0:name=a,status=ok,address=192.0.2.1:6379,slaves=1,sentinels=3\n\
                master1:name=b,status=odown,address=192.0.2.2:6379,slaves=1,sentinels=3";
    assert!(only_fault(info).problem.text.contains("192.0.2.2:6379"));
}

#[test]
fn a_master_that_answers_only_with_errors_wants_a_password() {
    let master = |reply_ms| {
        let times = format!("last-ok-ping-reply|22000|last-ping-reply|{reply_ms}");
        numbered("SENTINEL MASTERS", &format!("name|m|flags|s_down,master|{times}"))
    };
    assert!(summary(&only_fault(&master(400))).ends_with("Likely cause-sentinel-password"));
    assert!(summary(&only_fault(&master(22_000))).ends_with("Possible cause-no-quorum"));
}

#[test]
fn a_silent_sentinel_whose_hellos_arrive_is_not_gone() {
    for (hello_ms, cause) in
        [(900, "cause-sentinels-unreachable"), (90_000, "cause-sentinels-absent")]
    {
        let items = format!(
            "name|s|ip|192.0.2.31|port|26379|flags|s_down,sentinel|last-ok-ping-reply|90000|\
             last-hello-message|{hello_ms}"
        );
        let found = report(&numbered("SENTINEL SENTINELS m", &items)).findings.remove(0);
        assert_eq!(found.cause.unwrap().statement.kind, cause);
    }
}

#[test]
fn health_needs_most_sentinels_to_name_one_master() {
    let items = "name|m|ip|192.0.2.10|port|6379|flags|master|num-slaves|2|num-other-sentinels|2";
    let first = numbered("SENTINEL MASTERS", items);
    let second = first.replace(".21:", ".22:");
    let info = "192.0.2.22:26379> INFO\n\
        master0:name=m,status=ok,address=192.0.2.10:6379,slaves=2,sentinels=3";
    for (more, outcome) in [
        ("", Outcome::Inconclusive),
        (&first, Outcome::Inconclusive),
        (&second.replace(".2.10", ".2.11"), Outcome::Inconclusive),
        (&second, Outcome::Healthy),
        (info, Outcome::Healthy),
    ] {
        assert_eq!(report(&format!("{first}{more}")).outcome, outcome, "{more}");
    }
}
