//! The convergence check: an undisturbed cluster must reach agreement.
//!
//! In Redis 7.0 (`cluster.c`), every ping carries the sender's epochs, role and slots, and of two
//! claims to a slot the greater config epoch wins. So a minute after the last fault has healed, all
//! nodes agree on roles, replication topology, slot ownership and the current epoch, and no node
//! has a smaller config epoch for a master than that master announces. A greater one may persist: a
//! replica announces its master's epoch, and if it is then promoted with the votes of an old
//! election, and so with an older epoch, nodes that saw the greater one never lower it. Failure
//! flags are excluded, because they are local and transient.

use std::fmt;

use hashslot_base::{ActorId, NodeId, SlotSet};
use hashslot_node::{Node, Opinion, PeerView, Role};
use serde::{Deserialize, Serialize};

/// One running node's view of the cluster.
#[derive(Clone, Debug)]
pub struct AgreementView<'a> {
    /// The actor of the observing node.
    pub node: ActorId,
    /// The ID of the observing node.
    pub id: NodeId,
    /// The observing node's current epoch.
    pub current_epoch: u64,
    /// Its view of every known node, including itself.
    pub of: Vec<PeerView<'a>>,
}

impl AgreementView<'_> {
    /// Collects a node's view.
    pub fn of(actor: ActorId, node: &Node) -> AgreementView<'_> {
        AgreementView {
            node: actor,
            id: node.id(),
            current_epoch: node.current_epoch(),
            of: node.peer_views().collect(),
        }
    }
}

/// A difference between the views of two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disagreement {
    /// The first of the two nodes.
    pub one: ActorId,
    /// The second of the two nodes.
    pub other: ActorId,
    /// The subject on which they differ.
    pub about: DisagreementKind,
}

/// The subject of a disagreement between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DisagreementKind {
    /// The current epoch.
    CurrentEpoch,
    /// Only one of the two knows this node.
    Membership(NodeId),
    /// The role of this node, or which master it replicates.
    Role(NodeId),
    /// The config epoch of this master, which announces a greater one than the other node has for
    /// it.
    ConfigEpoch(NodeId),
    /// The slots of this master.
    Slots(NodeId),
}

/// Checks that all views agree, ignoring the ownership of the slots `but_for`. Returns the first
/// disagreement.
pub fn agreement<'a>(
    all: impl IntoIterator<Item = AgreementView<'a>>,
    but_for: &SlotSet,
) -> Result<(), Disagreement> {
    let all: Vec<AgreementView> = all.into_iter().collect();
    let Some((one, others)) = all.split_first() else {
        return Ok(());
    };
    let known = one.members();
    for other in others {
        if let Some(about) = one.differs(&known, other, but_for) {
            return Err(Disagreement { one: one.node, other: other.node, about });
        }
    }
    for master in &all {
        if let Some(other) = all.iter().find(|other| other.is_behind(master)) {
            let about = DisagreementKind::ConfigEpoch(master.id);
            return Err(Disagreement { one: master.node, other: other.node, about });
        }
    }
    Ok(())
}

impl<'a> AgreementView<'a> {
    /// Returns the known nodes sorted by ID, excluding those in handshake, which have no real ID
    /// yet.
    fn members(&self) -> Vec<&PeerView<'a>> {
        let named = self.of.iter().filter(|belief| belief.opinion != Opinion::Handshake);
        let mut members: Vec<_> = named.collect();
        members.sort_unstable_by_key(|belief| belief.id);
        members
    }

    fn about(&self, id: NodeId) -> Option<&PeerView<'a>> {
        self.of.iter().find(|belief| belief.id == id)
    }

    /// Returns whether this view has a smaller config epoch for `master` than that master
    /// announces.
    fn is_behind(&self, master: &AgreementView) -> bool {
        let stated = master.about(master.id).filter(|own| own.role == Role::Master);
        let believed = self.about(master.id);
        stated
            .zip(believed)
            .is_some_and(|(stated, believed)| believed.config_epoch < stated.config_epoch)
    }

    fn differs(
        &self,
        known: &[&PeerView],
        other: &AgreementView,
        but_for: &SlotSet,
    ) -> Option<DisagreementKind> {
        if self.current_epoch != other.current_epoch {
            return Some(DisagreementKind::CurrentEpoch);
        }
        let theirs = other.members();
        if let Some(id) = missing(known, &theirs).or_else(|| missing(&theirs, known)) {
            return Some(DisagreementKind::Membership(id));
        }
        known.iter().zip(&theirs).find_map(|(mine, theirs)| differs_about(mine, theirs, but_for))
    }
}

/// Returns the first node in `these` that is not in the sorted `those`.
fn missing(these: &[&PeerView], those: &[&PeerView]) -> Option<NodeId> {
    let has = |id| those.binary_search_by_key(&id, |belief| belief.id).is_ok();
    these.iter().map(|belief| belief.id).find(|&id| !has(id))
}

/// Compares two views of the same node. Slots are compared only for a master, since a replica
/// announces its master's.
fn differs_about(
    mine: &PeerView,
    theirs: &PeerView,
    but_for: &SlotSet,
) -> Option<DisagreementKind> {
    if mine.role != theirs.role {
        return Some(DisagreementKind::Role(mine.id));
    }
    if mine.role != Role::Master {
        return None;
    }
    (!mine.slots.same_except(theirs.slots, but_for)).then_some(DisagreementKind::Slots(mine.id))
}

impl fmt::Display for Disagreement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "actors {} and {} disagree about ", self.one.0, self.other.0)?;
        match self.about {
            DisagreementKind::CurrentEpoch => f.write_str("the current epoch"),
            DisagreementKind::Membership(id) => write!(f, "whether {id} is one of them"),
            DisagreementKind::Role(id) => write!(f, "the role of {id}"),
            DisagreementKind::ConfigEpoch(id) => write!(f, "the configuration epoch of {id}"),
            DisagreementKind::Slots(id) => write!(f, "the slots of {id}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use hashslot_base::{Addr, SimRng, Slot};
    use hashslot_node::Linked;

    use super::*;

    fn id(number: u16) -> NodeId {
        NodeId::random(&mut SimRng::new(1, &number.to_string(), 0))
    }

    fn slots(range: std::ops::Range<u64>) -> SlotSet {
        range.filter_map(Slot::new).collect()
    }

    fn belief(number: u16, role: Role, slots: &SlotSet) -> PeerView<'_> {
        PeerView {
            id: id(number),
            addr: Addr::loopback(number),
            opinion: Opinion::Ok,
            role,
            config_epoch: u64::from(number),
            slots,
            offset: 0,
            heard_ms: 0,
            ping_sent_ms: 0,
            linked: Linked::Yes,
        }
    }

    /// The view of a cluster of two masters, and a replica 7002 of the first.
    fn table(slots: &[SlotSet; 3]) -> AgreementView<'_> {
        let replica = Role::Replica { of: Some(id(7000)) };
        let of = vec![
            belief(7000, Role::Master, &slots[0]),
            belief(7001, Role::Master, &slots[1]),
            belief(7002, replica, &slots[2]),
        ];
        AgreementView { node: ActorId(0), id: id(7000), current_epoch: 3, of }
    }

    /// Returns the disagreement between two equal views after `change` is applied to the second.
    fn differs(change: impl FnOnce(&mut AgreementView<'_>)) -> Option<DisagreementKind> {
        let slots = [slots(0..100), slots(100..200), SlotSet::default()];
        let one = table(&slots);
        let mut other = table(&slots);
        other.id = id(7001);
        other.of.reverse();
        change(&mut other);
        agreement([one, other], &SlotSet::default()).err().map(|disagreement| disagreement.about)
    }

    #[test]
    fn equal_beliefs_in_any_order_agree() {
        assert_eq!(differs(|_| {}), None);
        assert_eq!(agreement([], &SlotSet::default()), Ok(()));
    }

    #[test]
    fn each_difference_is_named() {
        let nobody = Role::Replica { of: None };
        assert_eq!(differs(|other| other.current_epoch = 4), Some(DisagreementKind::CurrentEpoch));
        let smaller = differs(|other| other.of[2].config_epoch -= 1);
        assert_eq!(smaller, Some(DisagreementKind::ConfigEpoch(id(7000))));
        assert_eq!(differs(|other| other.of[2].config_epoch += 1), None);
        assert_eq!(
            differs(|other| other.of[0].role = nobody),
            Some(DisagreementKind::Role(id(7002)))
        );
        assert_eq!(
            differs(|other| {
                other.of.remove(0);
            }),
            Some(DisagreementKind::Membership(id(7002)))
        );
        let slots = slots(0..100);
        let matter = {
            let all = [slots.clone(), SlotSet::default(), SlotSet::default()];
            let less = [SlotSet::default(), SlotSet::default(), SlotSet::default()];
            let differ = |but_for| agreement([table(&all), table(&less)], but_for);
            assert_eq!(differ(&slots), Ok(()));
            differ(&SlotSet::default()).map_err(|found| found.about)
        };
        assert_eq!(matter, Err(DisagreementKind::Slots(id(7000))));
    }

    #[test]
    fn a_node_in_handshake_is_ignored() {
        let slots = SlotSet::default();
        let stranger =
            PeerView { opinion: Opinion::Handshake, ..belief(7009, Role::Master, &slots) };
        let all = [slots.clone(), slots.clone(), slots.clone()];
        let mut one = table(&all);
        one.of.push(stranger);
        assert_eq!(agreement([one, table(&all)], &SlotSet::default()), Ok(()));
    }
}
