//! The Compose project in `docs/compose` starts with any server, and any number of times.

use hashslot_tests::live::compose::{ComposeCluster, Layout, docker};

use super::protected_bus;

fn compose(cluster: &ComposeCluster, args: &[&str]) {
    let output = cluster.compose().args(args).output().unwrap();
    assert!(output.status.success(), "{args:?}: {output:?}");
}

fn assert_create_succeeds(cluster: &ComposeCluster) {
    let create = format!("{}-create-1", cluster.project);
    assert_eq!(docker(&["wait", &create]), "0", "{}", docker(&["logs", &create]));
}

#[test]
fn the_example_can_be_started_again() {
    let Some(cluster) = ComposeCluster::up(Layout::Example) else { return };
    assert_create_succeeds(&cluster);
    let before = cluster.state();

    compose(&cluster, &["up", "--detach"]);
    assert_create_succeeds(&cluster);
    cluster.await_health();
    cluster.assert_restored(&before, "after a second `up`");

    // Docker gives out addresses in the order of the starts, so reversing it moves the nodes.
    let address =
        |node| cluster.inspect(node, "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}");
    let mut nodes = Vec::from_iter(0..cluster.containers.len());
    nodes.sort_by_cached_key(|&node| address(node));
    compose(&cluster, &["stop"]);
    for &node in nodes.iter().rev() {
        docker(&["start", &cluster.containers[node]]);
    }
    compose(&cluster, &["up", "--detach"]);
    assert_create_succeeds(&cluster);
    cluster.await_health();
}

#[test]
fn the_example_starts_a_server_that_protects_its_bus() {
    let Some(image) = protected_bus::image() else { return };
    let edit = |file: String| file.replace("${REDIS_IMAGE:-redis:7.0.15}", &image);
    let Some(cluster) = ComposeCluster::edited(Layout::Example, edit) else { return };
    let log = docker(&["logs", &cluster.containers[0]]);
    assert!(log.contains(protected_bus::ENTRY_POINT_LINE), "{log}");
}
