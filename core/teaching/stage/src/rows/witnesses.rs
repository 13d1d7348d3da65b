//! The rows of an experiment: each node's own opinion of a master that somebody misses.
//!
//! A level sums the opinions up on the silent node's card. That sum presumes the rule of Redis,
//! which an experiment may lack, and it hides who disagrees.

use hashslot_message::{Arg, message, plural};
use hashslot_node::{Design, Opinion};
use hashslot_view::scene::{Candidacy, NodeScene, Suspicion};
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage, Stage};

use super::{Row, Tone, time};
use crate::Sources;

/// The rank of these rows: below a loss of orders, and above the rest.
const RANK: u8 = 2;

pub fn rows(sources: &Sources, node: &NodeOnStage, scene: &NodeScene) -> Vec<Row> {
    // A master that was pushed aside has no copy of its successor, so its opinion decides nothing.
    let is_heard = match node.role {
        RoleOnStage::Replica { of } => of
            .and_then(|master| sources.scene.node(master))
            .is_none_or(|master| master.opinions.candidacy != Some(Candidacy::Unasked)),
        _ => !sources.scene.designs.has(Design::DecidesAlone),
    };
    if node.truth != ProcessStatus::Running || !is_heard || scene.opinions.candidacy.is_some() {
        return Vec::new();
    }

    let own: Vec<&Suspicion> = doubts(sources.stage, node, scene).collect();
    let row = match own[..] {
        [] => contradiction(sources, node),
        [only] => Some(doubt(only, scene)),
        _ => {
            let text =
                plural!(own.len(), "cannot hear {count} master", "cannot hear {count} masters");
            let short = message!("{count} are silent", count = own.len());
            Some(Row::tag(RANK, Tone::Warn, text).or(short))
        }
    };
    Vec::from_iter(row)
}

/// The masters that `node` misses. For a replica, only its own master matters.
fn doubts<'a>(
    stage: &'a Stage,
    node: &'a NodeOnStage,
    scene: &'a NodeScene,
) -> impl Iterator<Item = &'a Suspicion> {
    scene.suspicions.iter().filter(move |one| {
        let matters = match node.role {
            RoleOnStage::Replica { of } => of == Some(one.peer),
            _ => serves_slots(stage, one.peer),
        };
        matters && (one.is_waiting() || one.flag != Opinion::Ok)
    })
}

/// Whether the node at `port` owns slots, or runs and believes so. A master that was replaced
/// after its death does neither.
fn serves_slots(stage: &Stage, port: u16) -> bool {
    let claims = |node: &NodeOnStage| {
        node.port == port && node.truth == ProcessStatus::Running && !node.slots.is_empty()
    };
    stage.ring.iter().any(|arc| arc.owner == Some(port)) || stage.nodes.iter().any(claims)
}

fn doubt(suspicion: &Suspicion, scene: &NodeScene) -> Row {
    let node = Arg::Node(suspicion.peer);
    match (suspicion.flag, suspicion.waited) {
        (Opinion::Fail, _) => {
            Row::tag(RANK, Tone::Bad, message!("says that {node} has failed", node))
                .or(message!("{node} failed", node))
        }
        (Opinion::Ok, Some(waited)) => {
            let parts = (waited.millis(), scene.opinions.timeout_ms);
            Row::gauge(RANK, message!("waits for {node}", node), time(waited), parts)
                .or(message!(context "a node": "waits"))
                .toned(Tone::Warn)
        }
        _ => Row::tag(RANK, Tone::Warn, message!("suspects {node}", node)).or(message!("suspects")),
    }
}

/// The row of a master that still hears a master whom another node suspects.
fn contradiction(sources: &Sources, node: &NodeOnStage) -> Option<Row> {
    let stage = sources.stage;
    let suspected = stage.nodes.iter().filter_map(|other| {
        let mut doubts = doubts(stage, other, sources.scene.node(other.port)?);
        Some(doubts.find(|one| one.flag != Opinion::Ok)?.peer)
    });
    let is_audible = |&peer: &u16| {
        let is_cut =
            stage.faults.iter().any(|it| it.is_cut && [it.from, it.to] == [peer, node.port]);
        let is_running = sources.node(peer).is_some_and(|it| it.truth == ProcessStatus::Running);
        peer != node.port && is_running && !is_cut
    };

    let peer = suspected.filter(|_| !node.slots.is_empty()).find(is_audible)?;
    let text = message!("hears {node}", node = Arg::Node(peer));
    Some(Row::tag(RANK, Tone::Good, text))
}
