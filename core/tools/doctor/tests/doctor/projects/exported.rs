//! The files of `hashslot export compose`.

use hashslot_analysis::deploy::DeployPlan;
use hashslot_analysis::deploy::compose::{self, ClientLocation};
use hashslot_analysis::deploy::secrets::Secrets;
use hashslot_analysis::deploy::topology::{ClusterShape, TopologyNode};
use hashslot_base::{SimDuration, Slot, SlotRange};
use hashslot_node::Version;

use crate::deployments::summary;
use crate::symptoms::report;

/// A cluster whose replicas all follow the first master, which `create` would not arrange.
fn shape(version: Version, masters: u64, replicas: usize) -> ClusterShape {
    let master = |index: u64| {
        let first = Slot::new(16_384 * index / masters).unwrap();
        let last = Slot::new(16_384 * (index + 1) / masters - 1).unwrap();
        TopologyNode { slots: vec![SlotRange { first, last }], master: None, has_failed: false }
    };
    let replica = TopologyNode { slots: Vec::new(), master: Some(0), has_failed: false };
    let nodes = (0..masters).map(master).chain(vec![replica; replicas]).collect();
    ClusterShape { version, node_timeout: SimDuration::from_secs(15), nodes }
}

fn file(plan: &DeployPlan, clients: ClientLocation) -> String {
    format!("==> compose.yaml <==\n{}", compose::write(plan, clients))
}

pub fn files() -> [String; 8] {
    let cases = [
        (Version::Redis7, 3, 3, None),
        (Version::Redis8, 1, 0, None),
        (Version::Redis8_8, 2, 1, None),
        (Version::Valkey8, 1, 2, None),
        (Version::Valkey9, 3, 0, Some("valkey/valkey:9.0")),
        (Version::Redis7, 3, 0, Some("redis:7.4-alpine")),
        (Version::Redis7, 3, 0, Some("redis:8.12")),
        (Version::Redis7, 3, 0, Some("redis")),
    ];
    cases.map(|(version, masters, replicas, image)| {
        let plan = DeployPlan::new(shape(version, masters, replicas), 7100, image, None);
        file(&plan, ClientLocation::Host)
    })
}

#[test]
fn an_export_passes_all_four_trials() {
    for (index, text) in files().iter().enumerate() {
        let report = report(text);
        assert_eq!(summary(&report), "Healthy YYYY", "{index}: {:?}", report.deployment);
    }
}

#[test]
fn an_export_for_other_services_keeps_its_topology_and_has_no_port() {
    let plan = DeployPlan::new(shape(Version::Redis7, 2, 2), 7000, None, None);
    let report = report(&file(&plan, ClientLocation::Services));
    assert_eq!(summary(&report), "Healthy YYNY");
    assert_eq!(Vec::from_iter(report.nodes.iter().flat_map(|node| &node.master)), ["node-7000"; 2]);
}

#[test]
fn a_secure_export_is_read_but_tls_is_not_played() {
    let secrets = Some(Secrets::new(Vec::new()));
    let plan = DeployPlan::new(shape(Version::Redis7, 3, 0), 7000, None, secrets);
    let text = file(&plan, ClientLocation::Host) + "==> secrets/node.conf <==\nmasteruser node\n";
    let deployment = report(&text).deployment.unwrap();
    assert!(deployment.unread.is_empty(), "{:?}", deployment.unread);
    assert!(deployment.answers[1].text.contains("cannot play"), "{:?}", deployment.answers);
}

#[test]
fn an_edited_export_is_judged_by_its_text() {
    let [text, ..] = files();
    for (old, new, expected) in [
        ("set -eu", "set -eu; reboot", "Inconclusive ????"),
        ("--port 7101", "--port 7109", "Fault YN"),
        ("--dir /data", "--dir /data --requirepass opensesame", "Fault YN"),
        ("--dir /data", "--dir /data --cluster-port 9000", "Fault YN"),
    ] {
        let found = summary(&report(&text.replace(old, new)));
        assert!(found.starts_with(expected), "{new}: {found}");
    }
}
