//! A guest reaches the Compose layouts of the usual guides, and leaves them as they were.

use std::process::{Command, Output};

use hashslot_tests::binary;
use hashslot_tests::live::compose::{ComposeCluster, Layout};
use hashslot_tests::live::stand_in::StandIn;
use serde_json::Value;

use super::common::{code, folder, source, text};

/// Writes to all three masters, through redirects.
const LINES: [&str; 5] = ["> SET b 1", "> SET c 2", "> HSET a field 3", "> GET b", "7001> GET a"];

/// Makes `hashslot` replay `lines`, with a report in JSON.
pub(super) fn replay_of(mut hashslot: Command, stage: &str, lines: &[&str], on: &str) -> Command {
    let folder = hashslot.get_current_dir().expect("it runs in a folder of its own");
    std::fs::write(folder.join("made.md"), source(stage, lines)).unwrap();
    hashslot.args(["replay", "made.md", "--report", "json", "--on", on]);
    hashslot
}

/// Returns `hashslot` on this machine, with a folder and a journal of its own.
fn on_linux(test: &str) -> Command {
    let (mut command, folder) = (Command::new(binary()), folder(test));
    command.env("XDG_STATE_HOME", &folder).current_dir(folder);
    command
}

pub(super) fn printed(output: &Output) -> String {
    [text(&output.stderr), text(&output.stdout)].concat()
}

pub(super) fn report(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", printed(output)))
}

pub(super) fn assert_refused(output: &Output, reason: &str) {
    let printed = printed(output);
    assert!(code(output) == 2 && printed.contains(reason), "`{reason}` is expected: {printed}");
}

fn play(hashslot: Command, on: &str) -> Output {
    replay_of(hashslot, "{ masters: 3, replicas: 0 }", &LINES, on).output().unwrap()
}

fn assert_guest_plays(cluster: &ComposeCluster, hashslot: Command, on: &str) {
    cluster.ask(0, &["SET", "b", "the owner's"]);
    cluster.ask(2, &["CONFIG", "RESETSTAT"]);
    cluster.await_health();
    let before = cluster.state();
    let output = play(hashslot, on);
    assert_eq!(report(&output)["outcome"], "equal", "{on}: {}", printed(&output));
    assert!(cluster.text(2, &["INFO", "commandstats"]).contains("cmdstat_hset:calls=1,"));
    assert_eq!(cluster.text(0, &["GET", "b"]), "the owner's");
    cluster.assert_restored(&before, on);
}

#[test]
fn a_guest_plays_on_nodes_that_announce_their_names() {
    let Some(cluster) = ComposeCluster::up(Layout::Names) else { return };
    let Some(laptop) = StandIn::start() else { return };
    for on in [cluster.by_addresses(), cluster.by_project()] {
        assert_guest_plays(&cluster, laptop.hashslot(), &on);
    }
}

#[test]
fn a_guest_plays_on_the_example_through_its_published_ports() {
    let Some(cluster) = ComposeCluster::up(Layout::Example) else { return };
    let Some(laptop) = StandIn::start() else { return };
    for on in [cluster.by_addresses(), cluster.by_project(), cluster.by_containers()] {
        assert_guest_plays(&cluster, laptop.hashslot(), &on);
    }
}

#[test]
fn an_incomplete_or_wrong_target_is_told_what_to_type() {
    let Some(cluster) = ComposeCluster::up(Layout::Example) else { return };
    let Some(laptop) = StandIn::start() else { return };
    let output = play(laptop.hashslot(), &cluster.doors[0].to_string());
    for advice in ["announces", &format!("--on {},", cluster.doors[0]), "compose:"] {
        assert_refused(&output, advice);
    }
    assert_refused(&play(laptop.hashslot(), "compose:layout"), &cluster.project);
    let prefix = format!("containers:{}-redis", cluster.project);
    assert_refused(&play(laptop.hashslot(), &prefix), "there is no container");
}

#[test]
fn nodes_without_published_ports_are_reached_only_from_linux() {
    let Some(cluster) = ComposeCluster::up(Layout::FixedAddresses) else { return };
    for on in [cluster.doors[0].to_string(), cluster.by_project()] {
        assert_guest_plays(&cluster, on_linux("fixed-addresses"), &on);
    }
    let Some(laptop) = StandIn::start() else { return };
    assert_refused(&play(laptop.hashslot(), &cluster.by_project()), "publish its client port");
}

#[test]
fn a_killed_node_stays_down_despite_its_restart_policy() {
    let Some(cluster) = ComposeCluster::up(Layout::FixedAddresses) else { return };
    let lend = |lines: &[&str]| {
        let stage = "{ masters: 3, replicas: 1, node-timeout: 2s }";
        let mut replay = replay_of(on_linux("policy"), stage, lines, &cluster.by_project());
        replay.arg("--lend").output().unwrap()
    };
    let before = cluster.state();
    assert_refused(&lend(&["$ terminate 7001"]), "restart policy");
    let output = lend(&["$ kill 7001", "$ run until 7004 is master within 30s", "7001> PING"]);
    assert!(text(&output.stderr).contains("Connection refused"), "{}", printed(&output));
    assert_eq!(
        cluster.inspect(1, "{{.RestartCount}} {{.HostConfig.RestartPolicy.Name}}"),
        "0 always"
    );
    cluster.assert_restored(&before, &printed(&output));
}
