//! Compose files and `docker run` lines.

use hashslot_doctor::paste::{Input, anonymized, without_passwords};
use hashslot_doctor::report::Outcome;
use hashslot_doctor::{Paste, ReadError};

use crate::pasted::read;
use crate::symptoms::{faults, report, summary};

/// Three cluster nodes. In `service`, `N` stands for the number of the node.
pub fn cluster(service: &str) -> String {
    let node = |number: u8| {
        let lines = service.replace('N', &number.to_string()).replace('\n', "\n    ");
        format!("  kv-{number}:\n    <<: *node\n    {lines}\n")
    };
    format!("x-node: &node\n  image: redis:7\nservices:\n{}", [1, 2, 3].map(node).concat())
}

const COMMAND: &str = "command: redis-server --cluster-enabled yes";
const ANNOUNCE: &str = "--cluster-announce-ip 192.0.2.1 --cluster-announce-port 700N \
    --cluster-announce-bus-port 1700N";

#[test]
fn the_network_of_a_cluster_is_judged_before_it_starts() {
    for (service, expected) in [
        (COMMAND.to_owned(), ""),
        (
            format!("{COMMAND} --requirepass ''\nports: [700N:6379]"),
            "Warning cause-container-address",
        ),
        (format!("{COMMAND} --port 700N\nnetwork_mode: host"), ""),
        (format!("{COMMAND} {ANNOUNCE}\nports: [700N:6379, '1700N:16379']"), ""),
        (format!("{COMMAND}\nports:\n  - 700N:6379"), "Warning cause-container-address"),
        (format!("{COMMAND} --port 700N\nports: ['700N:700N']"), "Risk cause-container-address"),
        (format!("{COMMAND} {ANNOUNCE}\nports: ['700N:6379']"), "Warning cause-bus-not-forwarded"),
        (
            format!(
                "{COMMAND} {ANNOUNCE}\nports:\n  - {{ target: 6379, published: 800N }}\
                \n  - 1700N:16379"
            ),
            "Warning cause-port-not-forwarded",
        ),
        (
            format!(
                "{COMMAND} {ANNOUNCE} --port 0 --tls-port 7000 --tls-replication yes\n\
                 ports: [700N:7000, 1700N:17000]"
            ),
            "",
        ),
        (format!("{COMMAND} {ANNOUNCE} --port {}", u64::MAX), "Outage cause-bad-value"),
        (format!("{COMMAND} --cluster-announce-ip 127.0.0.1"), "Warning cause-container-loopback"),
    ] {
        let mut findings = report(&cluster(&service)).findings.into_iter();
        let found =
            findings.find(|it| it.cause.is_some() && it.problem.kind != "problem-restart-loses");
        let found =
            found.map(|it| format!("{:?} {}", it.severity, it.cause.unwrap().statement.kind));
        assert_eq!(found.unwrap_or_default(), expected, "{service}");
    }
}

#[test]
fn docker_run_gives_the_same_as_compose() {
    let run = |number| {
        format!(
            "$ docker run -d --name kv-{number} \\\n  -p 700{number}:6379 redis:7 \\\n  \
             redis-server --cluster-enabled yes\n"
        )
    };
    let compose = cluster(&format!("{COMMAND}\nports: ['700N:6379']"));
    assert_eq!(faults(&[1, 2, 3].map(run).concat()), faults(&compose));
    assert_eq!(faults(&compose).len(), 1);
}

#[test]
fn a_sentinel_in_a_container_does_not_find_its_master_on_loopback() {
    let text = "services:\n  master:\n    image: bitnami/redis\n    \
                environment: [ALLOW_EMPTY_PASSWORD=yes]\n  watcher:\n    \
                image: bitnami/redis-sentinel\n    environment:\n      - \
                REDIS_MASTER_HOST=localhost\n      - REDIS_SENTINEL_QUORUM=1";
    assert_eq!(faults(text), ["Warning problem-master-address Certain cause-container-loopback"]);
    assert_eq!(report(&text.replace("localhost", "master")).outcome, Outcome::Healthy);
}

#[test]
fn a_script_that_writes_sentinel_conf_is_read() {
    let text = "services:\n  kv:\n    image: redis\n    command: redis-server --requirepass one\n  \
        \x20 networks: {default: {ipv4_address: 192.0.2.2}}\n  \
        watcher:\n    image: redis\n    command: >\n      sh -c 'echo \"sentinel monitor m \
        192.0.2.2 6379 1\" > s.conf &&\n      redis-sentinel s.conf'\n";
    let found = report(text).findings;
    assert_eq!(summary(&found[0]), "Warning problem-not-monitored Certain cause-sentinel-password");
}

#[test]
fn yaml_that_cannot_be_read_is_not_healthy() {
    let flat: String = cluster(COMMAND).lines().map(|line| format!("{}\n", line.trim())).collect();
    assert_eq!(report(&flat).outcome, Outcome::Inconclusive);
}

#[test]
fn deep_nesting_and_many_aliases_are_refused() {
    let deep = format!("services:\n  a: {}{}", "[".repeat(100_000), "]".repeat(100_000));
    let stairs: String = (1..200).map(|depth| format!("{:depth$}a:\n", "")).collect();
    let level = |n: u8| format!("  a{n}: &a{n} [{}]\n", vec![format!("*a{}", n - 1); 9].join(", "));
    let laughs = format!("services:\n  a0: &a0 ha\n{}", (1..30).map(level).collect::<String>());
    for text in [deep, format!("services:\n{stairs}"), laughs] {
        let error = Paste::read(&[Input { name: "", text: &text }]).unwrap_err();
        assert!(matches!(error, ReadError::TooMany { .. }), "{error}");
        assert!(error.to_string().contains("YAML"), "{error}");
    }
}

#[test]
fn the_passwords_of_containers_are_hidden() {
    for service in [
        "command: redis-server --requirepass PW",
        "command: [redis-server, --masterauth, \"PW\"]",
        "command:\n  - --requirepass\n  - PW",
        "command: >\n  redis-server --requirepass\n  PW",
        "labels:\n  a: &a PW\ncommand: [redis-server, --requirepass, *a]",
        "environment:\n  REDIS_PASSWORD: &secret PW",
        "environment:\n  REDIS_PASSWORD: |\n    PW",
        "environment:\n  - REDIS_MASTER_PASSWORD=PW",
        "labels:\n  a: &a PW\nenvironment:\n  REDIS_PASSWORD: *a",
    ] {
        let service = service.replace("PW", "opensesame").replace('\n', "\n    ");
        let text = format!("services:\n  kv:\n    image: bitnami/redis\n    {service}\n");
        let paste = format!("{:?}", read(&text));
        assert!(paste.contains("<password-"), "{paste}");
        for output in [without_passwords(&text), anonymized(&text), paste] {
            assert!(!output.contains("sesame"), "{output}");
        }
    }
}
