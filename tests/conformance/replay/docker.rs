//! Replay in Docker: a lesson is equal in containers too, and none is left behind.

use std::process::Stdio;

use hashslot_tests::live::engine::{DockerInspector, docker, image};
use hashslot_tests::retry::retry;

use super::common::{code, command, folder, replay, source, text};

const STAGE: &str = "{ masters: 3, replicas: 1, node-timeout: 1s }";

#[test]
fn a_lesson_is_equal_in_containers_and_leaves_none() {
    let Some(_) = docker() else { return };
    let lines = [
        "7000> GET user:1",
        "(error) MOVED 10778 127.0.0.1:7001",
        "> SET user:1 alice",
        "$ run 1s",
        "$ kill 7001",
        "$ run until 7004 is master within 20s",
        "$ run until settled",
        "7004> GET user:1",
    ];
    let args = ["--on", "docker", "--image", &image()[..]];
    // A busy machine may miss a deadline, so a differing run is retried once.
    let equal = retry("the short lesson on docker", 2, || {
        let child = command(&folder("docker"), &source(STAGE, &lines), &args)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the binary runs");
        let pid = child.id();
        let output = child.wait_with_output().expect("it ends");
        let shown = format!("{}{}", text(&output.stdout), text(&output.stderr));
        assert_eq!(
            DockerInspector::new().created_by(pid),
            Vec::<String>::new(),
            "something is left"
        );
        assert!(shown.contains("on docker (Redis 7.0."), "{shown}");
        match code(&output) {
            0 => Ok(()),
            1 => Err(shown),
            code => panic!("exit code {code}: {shown}"),
        }
    });
    equal.unwrap_or_else(|shown| panic!("{shown}"));
}

#[test]
fn a_missing_image_is_told_with_its_remedy() {
    let Some(_) = docker() else { return };
    let lesson = source(STAGE, &["7000> PING"]);
    // A registry on loopback, so that the engine asks no third party.
    let missing = "127.0.0.1:1/hashslot-no-such-image:0";
    let args = ["--on", "docker", "--image", missing];
    let output = replay(&folder("no-image"), &lesson, &args);
    assert_eq!(code(&output), 2);
    assert!(text(&output.stderr).contains(missing), "{}", text(&output.stderr));
}
