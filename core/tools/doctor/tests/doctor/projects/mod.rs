//! A project is read as Docker Compose reads it.

mod exported;
mod generated;
mod real;

use hashslot_doctor::paste::Input;
use hashslot_doctor::{Paste, wanted_files};

use crate::deployments::summary;
use crate::symptoms::report;

const SERVER: &str = "services:\n  r:\n    image: redis:7.2\n";

fn sample(name: &str) -> String {
    let path = format!("{}/tests/projects/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(path).unwrap()
}

#[test]
fn every_sample_gets_its_answer() {
    let expected = [
        ("override-mixed", "Fault YYNP cause-bind-excludes"),
        ("profile-star", "Healthy YYYY"),
        ("env-precedence", "Healthy YYYP cause-no-volume"),
        ("env-multiline", "Healthy YYYP cause-no-volume"),
        ("dep-cycle", "Fault NN?? cause-dependency-cycle"),
        ("bad-subnet", "Fault NNNN cause-bad-subnet"),
    ];
    for (name, expected) in expected {
        assert_eq!(summary(&report(&sample(name))), expected, "{name}");
    }
}

#[test]
fn a_fixed_address_is_in_its_subnet_and_is_given_once() {
    let sound = sample("bad-subnet").replace("/1}", "/24}");
    assert_eq!(summary(&report(&sound)), "Healthy YYNP cause-no-volume");
    for wrong in ["192.0.2.11", "198.51.100.12", "192.0.2.312"] {
        let found = summary(&report(&sound.replace("192.0.2.12", wrong)));
        assert_eq!(found, "Fault NNNN cause-bad-fixed-address", "{wrong}");
    }
}

#[test]
fn a_profile_that_the_files_do_not_choose_is_named() {
    let report = report(&format!("{SERVER}    profiles: [cache]\n"));
    assert!(report.deployment.unwrap().answers[1].text.contains("--profile cache"));
}

#[test]
fn a_partial_restart_has_a_finding() {
    let node = "  r#:\n    image: redis:7.2\n    command: --cluster-enabled yes\n    \
                volumes: ['./#:/data']\n";
    let text = format!("services:\n{}", ["1", "2", "3"].map(|own| node.replace('#', own)).concat());
    let moving = report(&text);
    assert_eq!(summary(&moving), "Healthy YYNP");
    assert_eq!(moving.findings[0].problem.kind, "problem-needs-same-addresses");

    let after_a_fault = report(&sample("override-mixed"));
    assert_eq!(after_a_fault.findings[1].problem.kind, "problem-restart-loses");
}

#[test]
fn a_file_that_is_not_read_says_why() {
    for (text, expected) in [
        (format!("```yaml\n{SERVER}```"), "Markdown"),
        (format!("{SERVER}==> .env <==\nA=\"open"), "NAME=VALUE"),
        (format!("{SERVER}==> .env <==\nCOMPOSE_FILE=a.yaml"), "Only one Compose file"),
        (format!("{SERVER}    command: [--port, 7000]"), "not a valid"),
        (format!("{SERVER}  app: {{ image: app, port: 80 }}"), "not a valid"),
        (format!("{SERVER}    environment: {{ A: !reset null }}"), "this setting"),
        (
            format!("{SERVER}    ports: [1]\nnetworks:\n  default:\n    internal: true"),
            "this setting",
        ),
    ] {
        let report = report(&format!("==> compose.yaml <==\n{text}\n"));
        assert_eq!(summary(&report), "Inconclusive ????", "{text}");
        assert!(report.deployment.unwrap().unread[0].text.contains(expected), "{text}");
    }
}

#[test]
fn a_file_over_the_limit_is_refused_for_its_size() {
    let text = format!("{SERVER}{}", format!("# {}\n", "a".repeat(1_000)).repeat(1_100));
    for name in ["compose.yaml", ""] {
        let error = Paste::read(&[Input { name, text: &text }]).unwrap_err();
        assert!(error.to_string().contains("1 MB"), "{error}");
    }
}

#[test]
fn no_key_asks_for_a_file_outside_the_folder() {
    for keys in [
        "    env_file: '@'",
        "    env_file: [{ path: '${UNSET:-@}', required: false }]",
        "    extends: { file: '@', service: a }",
        "    build: '@'",
        "    build: { dockerfile: '@' }",
        "    command: redis-server /a\n    configs: [a]\nconfigs: { a: { file: '@' } }",
        "    command: sh /run/secrets/a\n    secrets: [a]\nsecrets: { a: { file: '@' } }",
        "    command: /c/a.conf\n    volumes: ['conf:/c']\n\
         volumes: { conf: { driver_opts: { device: '@' } } }",
        "include: ['@']",
    ] {
        let wanted = |path| {
            let text = format!("{SERVER}{}\n", keys.replace('@', path));
            wanted_files(&[Input { name: "shop/a.yaml", text: &text }])
        };
        assert!(wanted("./x").iter().any(|path| path.starts_with("shop/x")), "{keys}");
        for outside in ["../x", "a/../../x", "/x", "~/x", "$HOME/x", "$PWD/../x", "C:\\x", "..\\x"]
        {
            assert_eq!(wanted(outside), ["shop/.env"], "{keys} with {outside}");
        }
    }
}
