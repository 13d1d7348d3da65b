//! Diagnosis of RDB version mismatches: a node cannot read the data of another server version.

use hashslot_message::Sentence;
use hashslot_node::{Profile, Version};
use hashslot_sim::step::{Port, Step};

use crate::cause::Past;
use crate::members::{Absence, Cluster, Member};
use crate::obstacle::Explained;
use crate::repair::Action;

/// Explains a replica that cannot read the snapshot of its master.
pub fn unreadable_snapshot(replica: Member, master: Member, past: &Past) -> Option<Explained> {
    let reason = Sentence::new("obstacle-snapshot-version")
        .with("node", replica.port)
        .with("own", replica.node().version().title())
        .with("peer", master.port)
        .with("other", master.node().version().title());
    is_too_old(replica, master).then(|| (reason, last_upgrade(&[replica.port, master.port], past)))
}

/// Explains a node whose new program has not started.
pub fn unreadable_files(cluster: &Cluster, member: Member, past: &Past) -> Option<Explained> {
    let reason = Sentence::new("obstacle-files-version")
        .with("node", member.port)
        .with("own", failed_program(cluster, member)?.title())
        .with("other", member.node().version().title());
    Some((reason, last_upgrade(&[member.port], past)))
}

/// Gives a replica the version of its master, if it needs that.
pub fn upgrade_replica(replica: Member, master: Member) -> Option<Action> {
    is_too_old(replica, master).then(|| install(replica, master.node().version()))
}

/// Gives a node whose new program has not started the version that it last ran.
pub fn restore_program(cluster: &Cluster, member: Member) -> Option<Action> {
    failed_program(cluster, member).map(|_| install(member, member.node().version()))
}

fn is_too_old(replica: Member, master: Member) -> bool {
    let sent = Profile::of(master.node().version()).rdb_version_of_sync();
    !Profile::of(replica.node().version()).dialect.reads_rdb(sent)
}

fn failed_program(cluster: &Cluster, member: Member) -> Option<Version> {
    let installed = cluster.world.installed_profile(member.port).version;
    let has_failed =
        member.absence() == Some(Absence::Ended) && installed != member.node().version();
    has_failed.then_some(installed)
}

fn last_upgrade(ports: &[Port], past: &Past) -> Vec<usize> {
    past.step(|step| matches!(step, Step::Upgrade { node, .. } if ports.contains(node)))
}

fn install(member: Member, to: Version) -> Action {
    Action {
        sentence: Sentence::new("action-upgrade").with("version", to.title()),
        node: Some(member.port),
        steps: vec![Step::Upgrade { node: member.port, to }.to_string()],
    }
}
