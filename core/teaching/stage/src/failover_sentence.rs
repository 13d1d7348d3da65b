//! The sentence about a failover that is under way, in the words of the levels.

use hashslot_message::{Arg, Message, message, plural};
use hashslot_node::Design;
use hashslot_view::scene::{Candidacy, Scene};
use hashslot_view::{NodeOnStage, ProcessStatus, RoleOnStage, Stage};

use crate::duration;
use crate::failure::Detection;

/// The next step of a failover that is under way or stuck.
pub fn failover_sentence(stage: &Stage, scene: &Scene) -> Option<Message> {
    let candidates =
        || scene.nodes.iter().filter_map(|node| Some((node.port, node.opinions.candidacy?)));
    let asking = candidates().find_map(|(port, candidacy)| {
        let Candidacy::Asking { votes, needed: needed @ 1.., .. } = candidacy else { return None };
        let node = Arg::Node(port);
        let sentence = match needed.saturating_sub(votes) {
            0 => message!("{node} has enough votes.", node),
            missing if votes == 0 => plural!(
                missing,
                "{node} asks the masters to vote. It needs {count} vote.",
                "{node} asks the masters to vote. It needs {count} votes.",
                node
            ),
            missing => plural!(
                missing,
                "{node} needs {count} more vote to take over.",
                "{node} needs {count} more votes to take over.",
                node
            ),
        };
        Some(sentence)
    });
    let waiting = || {
        let waits = candidates().filter_map(|(port, state)| match state {
            Candidacy::Waiting { left, .. } => Some((left, port)),
            _ => None,
        });
        let (_, port) = waits.min()?;
        let node = Arg::Node(port);
        Some(message!("{node} is about to ask for votes.", node))
    };
    let node = |port| stage.nodes.iter().find(|node| node.port == port);
    let mut owners = stage.ring.iter().filter_map(|arc| node(arc.owner?));
    let silent = || owners.find_map(|owner| silence(stage, scene, owner));
    asking.or_else(waiting).or_else(silent)
}

fn live_voters(stage: &Stage, scene: &Scene) -> usize {
    let owners = stage.nodes.iter().filter(|node| !node.slots.is_empty());
    owners.filter(|node| Detection::of(stage, scene, node).is_none()).count()
}

fn silence(stage: &Stage, scene: &Scene, master: &NodeOnStage) -> Option<Message> {
    let node = Arg::Node(master.port);
    let can_take_over = |other: &NodeOnStage| {
        other.role == RoleOnStage::Replica { of: Some(master.port) }
            && other.truth != ProcessStatus::Gone
    };
    let designs = scene.designs;
    let quorum = |masters: usize| designs.fail_quorum(masters as u64) as usize;
    Some(match Detection::of(stage, scene, master)? {
        // Under a design, a master that is cut off may well serve its own side.
        _ if !designs.is_redis() && master.truth == ProcessStatus::Running => return None,
        _ if !designs.is_redis() && stage.nodes.iter().all(|it| it.role == RoleOnStage::Master) => {
            message!("{node} does not answer.", node)
        }
        _ if !stage.nodes.iter().any(can_take_over) && !designs.is_redis() => {
            message!("{node} does not answer, and no replica can take over.", node)
        }
        _ if designs.has(Design::DecidesAlone) => {
            message!("{node} does not answer. Its replica will not wait for long.", node)
        }
        Detection::Flagged { is_failed: true, .. }
            if !designs.has_votes() || designs.changes_fail_quorum() =>
        {
            message!("{node} is marked as FAIL.", node)
        }
        Detection::Flagged { .. }
            if designs.has(Design::CountsTheLiving) || !designs.has_votes() =>
        {
            message!("{node} does not answer. The other masters compare what they hear.", node)
        }
        Detection::Silent { timeout } => {
            let time = duration(timeout);
            message!("{node} does not answer. The others give it {time}.", node, time)
        }
        Detection::Flagged { agree, masters, is_failed: false }
            if agree < quorum(masters) || designs.changes_fail_quorum() =>
        {
            plural!(
                agree,
                "{count} master says that {node} may be dead. {needed} must agree.",
                "{count} masters say that {node} may be dead. {needed} must agree.",
                node,
                needed = quorum(masters)
            )
        }
        // The suspicions may be a majority, and still never meet.
        Detection::Flagged { masters, is_failed: false, .. }
            if 2 * live_voters(stage, scene) <= masters =>
        {
            message!(
                "{node} is silent, but too few masters hear each other to agree on that.",
                node
            )
        }
        Detection::Flagged { agree, masters, .. }
            if 2 * live_voters(stage, scene).max(agree) <= masters =>
        {
            message!("{node} has failed. Too few masters with slots are left to vote.", node)
        }
        Detection::Flagged { is_failed: false, .. } => {
            message!("Most masters suspect {node}, but they have not agreed on it.", node)
        }
        Detection::Flagged { .. } if stage.nodes.iter().any(can_take_over) => {
            message!("Most masters say that {node} has failed.", node)
        }
        Detection::Flagged { .. } => {
            message!("{node} has failed, and no replica can take over.", node)
        }
    })
}
