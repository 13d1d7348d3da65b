//! The reasons why a node has no cluster that only its history shows.
//!
//! Only Why uses them: the doctor's copy of a real cluster has a made-up history.

use hashslot_base::{SLOT_COUNT, SlotSet};
use hashslot_message::sentence;
use hashslot_node::Fact;

use super::Obstacle;
use crate::evidence::Context;
use crate::evidence::world::Member;
use crate::finding::{Finding, Outlook};
use crate::{Advice, Problem, command};

/// Replaces a missing MEET or claim in `finding` by the reason behind it, if there is one.
pub fn refine(mut finding: Finding, context: Context) -> Finding {
    let is_blocked = matches!(finding.outlook, Outlook::Blocked { .. });
    let reason = match finding.problem {
        Problem::Alone(_) => new_id(context).or_else(|| never_assigned(context)),
        Problem::SlotsUnassigned(_) => never_assigned(context),
        _ => None,
    };

    // The planner gives all slots to one node. That works, but nobody builds a cluster that way.
    if is_blocked && reason.is_some() && has_lost_no_slots(context) {
        let remedy = match finding.problem {
            Problem::Alone(_) => command::creation(context),
            _ => command::assignment(context),
        };
        finding.remedies = remedy.map_or(finding.remedies, |remedy| vec![remedy]);
    }
    if let (Some((reason, advice)), Outlook::Blocked { obstacle, .. }) =
        (reason, &mut finding.outlook)
    {
        *obstacle = reason;
        finding.advice = advice.or(finding.advice);
    }
    finding
}

/// Explains that other nodes list the diagnosed node under an id that it no longer has.
fn new_id(Context { cluster, subject, .. }: Context) -> Option<(Obstacle, Option<Advice>)> {
    let is_old_id = |id| {
        id != subject.node().known_as()
            && cluster.holder(id).is_some_and(|holder| holder.port == subject.port)
    };
    let lists_old_id = |other: Member| other.node().peer_views().any(|view| is_old_id(view.id));
    cluster.everyone().any(lists_old_id).then(|| {
        let reason = sentence!(
            "obstacle-new-id",
            "{node} has a new id, and the other nodes still list its old id. So {node} is a \
             stranger to them until somebody sends CLUSTER MEET.",
            node = subject.port
        );
        (Obstacle::Specific(reason), Some(Advice::KeepNodesConf))
    })
}

/// Whether no event can have taken a slot away from its owner.
fn has_lost_no_slots(Context { cluster, past, .. }: Context) -> bool {
    let is_loss = |fact: &Fact| matches!(fact, Fact::SlotsFreed { .. } | Fact::NodeReset { .. });
    cluster.everyone().all(|member| {
        let back = past.at(member);
        back.own_fact(is_loss).or(back.new_id_of(member.actor)).is_none()
    })
}

/// Explains that the slots without an owner have never had one.
fn never_assigned(context: Context) -> Option<(Obstacle, Option<Advice>)> {
    let Context { cluster, subject, .. } = context;
    let claim = |all: SlotSet, member: Member| all.with(member.node().own_slots());
    let claimed = cluster.everyone().fold(SlotSet::EMPTY, claim);
    let is_known = |slot| subject.node().owner_of(slot).is_some();
    let reason = if cluster.everyone().all(|member| member.owners().next().is_none()) {
        sentence!(
            "obstacle-never-created",
            "The cluster has not been created: no node has any slots. Nodes get their first slots \
             from redis-cli --cluster create, or from CLUSTER ADDSLOTS."
        )
    } else if cluster.world.setup().masters == 0
        && claimed.len() < SLOT_COUNT
        && claimed.iter().all(is_known)
    {
        sentence!(
            "obstacle-never-assigned",
            "These slots were never assigned: the masters got only {assigned} of the 16384 slots. \
             A cluster serves only when every slot has an owner.",
            assigned = usize::from(claimed.len())
        )
    } else {
        return None;
    };
    has_lost_no_slots(context).then_some((Obstacle::Specific(reason), None))
}
