//! After IP address changes, two running nodes have no working address of each other.

use hashslot_message::{Sentence, ToArg, sentence};
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::step::Port;

use super::{Class, Problem, Rank, Rules};
use crate::Wording;
use crate::evidence::world::Member;
use crate::evidence::{Context, Observation};
use crate::obstacle::{Explained, addresses};
use crate::trial::Later;

/// Neither `node` nor a peer has a working address of the other.
#[derive(Clone, Debug)]
pub struct Estranged {
    pub(super) node: Port,
    peer: Port,
    /// Whether `node` has taken the address of the peer, its master, and replicates itself.
    pub is_own_master: bool,
}

/// Finds two nodes with outdated addresses of each other. Prefers a replica and its master, and
/// then a pair that includes the observer.
pub fn in_world(seen: &Observation) -> Option<Problem> {
    let is_its_master = |one: Member, other: Member| one.node().master() == Some(other.node().id());
    let pairs = addresses::lost_pairs(seen.cluster).into_iter();
    let pairs = pairs.flat_map(|(one, other)| [(one, other), (other, one)]);
    let (subject, peer) = pairs.min_by_key(|&(one, other)| {
        (!is_its_master(one, other), ![one.port, other.port].contains(&seen.observer.port))
    })?;
    let own = (peer.port, endpoint_of(subject.addr));
    let has_taken = seen.cluster.world.directory().history().any(|lease| lease == own);
    let is_own_master = is_its_master(subject, peer) && has_taken;
    Some(Estranged { node: subject.port, peer: peer.port, is_own_master }.into())
}

/// Sentences shared with `hashslot doctor`, which fills in names and values from pasted text.
impl Estranged {
    /// Says that the replica `node` connects to itself instead of its master `peer`.
    pub fn describe_own_master(node: impl ToArg, peer: impl ToArg) -> Sentence {
        sentence!(
            "problem-own-master",
            "{node} copies nothing: it has the old address of its master {peer}, so it connects \
             to itself.",
            node,
            peer
        )
    }

    /// Like [`Self::describe_own_master`], if the master has no known name.
    pub fn describe_unnamed(node: impl ToArg) -> Sentence {
        sentence!(
            "problem-own-master",
            "{node} copies nothing: it has the old address of its master, so it connects to \
             itself.",
            node
        )
    }
}

impl Rules for Estranged {
    fn class(&self) -> Class {
        Class::reachability(Rank::Membership, Class::GENERAL_LESSON)
    }

    fn sentence(&self, wording: Wording) -> Sentence {
        let (node, peer) = (self.node, self.peer);
        match (self.is_own_master, wording) {
            (true, Wording::World) => Estranged::describe_own_master(node, peer),
            (true, Wording::Paste) => sentence!(
                "problem-own-master",
                "{node} has taken the old address of its master {peer}, so it copies nothing.",
                node,
                peer
            ),
            (false, _) => sentence!(
                "problem-estranged",
                "{node} and {peer} have lost each other, although both are running.",
                node,
                peer
            ),
        }
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        Some(vec![self.peer, self.node])
    }

    fn causes(&self, Context { cluster, subject, past }: Context) -> Option<Vec<usize>> {
        Some(addresses::moves(subject, cluster.member(self.peer)?, past))
    }

    fn obstacle(&self, context: Context, _: Option<&Later>) -> Option<Explained> {
        Some(addresses::obstacle(context.subject, context.cluster.member(self.peer)?, context.past))
    }
}
