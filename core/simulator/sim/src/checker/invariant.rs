//! Invariants: the safety properties of the protocol.
//!
//! An incorrect simulator would silently teach the wrong thing. So a table of named properties that
//! the protocol guarantees is checked after every event, in constant time, from a node's facts
//! ([`Fact`]) and state. A violation is a simulator bug. It is recorded and the run goes on:
//! front ends report it, and tests fail on it.
//!
//! The properties (Redis 7.0, `cluster.c`): a vote is saved in nodes.conf before it is sent
//! (`clusterSendFailoverAuthIfNeeded`), so a node votes at most once per epoch, even across
//! restarts. Two majorities share a voter, so no epoch has two winners.
//!
//! There are exceptions. Nodes that know different peers, as in separate clusters, have separate
//! elections. One node may win an epoch twice: a manual failover soon after its last
//! election finds the old votes. A shard may vote twice in an epoch, through its old master, which
//! does not yet know that it was replaced, and through its successor, since being a candidate is
//! not a vote (`clusterHandleSlaveFailover`); so the first winner may help another node win the
//! same epoch. And the majority is of the masters that the candidate currently knows, so one with
//! an outdated view may need fewer votes. Config epoch collision resolution separates such winners.
//!
//! The current epoch only grows (`clusterProcessPacket`). But an epoch learned from a peer is not
//! written to nodes.conf immediately, so a restarted node may fall back to the saved one; and a
//! node that lost its nodes.conf, or was hard reset, is a new node with a new ID. A replica has
//! only what its master sent, and the master advances its offset before sending
//! (`replication.c: feedReplicationBacklog`).
//!
//! Eventual agreement is not a property of a single event, and is checked separately.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use hashslot_base::{ActorId, Time};
use hashslot_node::Fact;
use serde::{Deserialize, Serialize};

/// A named safety property and its check.
pub struct Invariant {
    /// The invariant's identifier, such as `one-vote-per-epoch`.
    pub name: &'static str,
    /// A one-sentence statement of the invariant, for users.
    pub sentence: &'static str,
    check: Check,
}

/// An invariant's check, on a fact or on a node's counters; it returns a description of any
/// violation.
enum Check {
    Fact(fn(&InvariantHistory, ActorId, &Fact) -> Option<String>),
    Counters(fn(&InvariantHistory, ActorId, &NodeCounters) -> Option<String>),
}

/// All invariants.
pub const INVARIANTS: &[Invariant] = &[
    Invariant {
        name: "one-vote-per-epoch",
        sentence: "A node votes at most once in an epoch, also across restarts.",
        check: Check::Fact(one_vote_per_epoch),
    },
    Invariant {
        name: "one-winner-per-epoch",
        sentence: "No epoch is won by two nodes that knew the same peers and needed as many \
                   votes, unless the first winner voted in it.",
        check: Check::Fact(one_winner_per_epoch),
    },
    Invariant {
        name: "epoch-never-falls",
        sentence: "A node's currentEpoch never falls; a start takes it from nodes.conf.",
        check: Check::Counters(epoch_never_falls),
    },
    Invariant {
        name: "replica-not-ahead",
        sentence: "A replica has no more of a history of writes than the source that it follows.",
        check: Check::Counters(replica_not_ahead),
    },
];

/// The replication offsets of a replica and its master under the same replication ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Offsets {
    /// The replica's offset.
    pub mine: u64,
    /// The master's offset.
    pub of_source: u64,
}

/// One observation of a node, to be checked against the invariants.
#[derive(Clone, Copy, Debug)]
pub struct NodeObservation<'a> {
    /// The time of the observation.
    pub at: Time,
    /// The observed node.
    pub node: ActorId,
    /// The content of the observation.
    pub what: ObservationKind<'a>,
}

/// The content of an observation of a node.
#[derive(Clone, Copy, Debug)]
pub enum ObservationKind<'a> {
    /// The node recorded this fact.
    Fact(&'a Fact),
    /// The node's epochs and offsets after an input.
    Stance(NodeCounters),
    /// The node's process restarted from its saved state.
    Restarted,
    /// The node started without its nodes.conf, or was reset, and has a new ID.
    ConfigLost,
    /// The node is about to win an election; the value identifies the set of nodes that it knows.
    Membership(u64),
}

/// A node's epochs and replication offsets after an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeCounters {
    /// The node's `currentEpoch`.
    pub current_epoch: u64,
    /// The `currentEpoch` in the node's nodes.conf.
    pub saved_epoch: u64,
    /// The offsets, if the node is a connected replica with its master's replication ID.
    pub offsets: Option<Offsets>,
}

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    /// The invariant's name in [`INVARIANTS`], or that of the final agreement check.
    pub name: String,
    /// The time of the violation.
    pub at: Time,
    /// A description of the violation.
    pub detail: String,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Violation { name, detail, .. } = self;
        write!(f, "hashslot has made a mistake ({name}): {detail}. ")?;
        f.write_str("The run goes on, but may differ from Redis.")
    }
}

/// The history that the invariants need: votes, election winners and epochs. Clones share the maps.
#[derive(Clone, Debug, Default)]
pub struct InvariantHistory {
    votes: Arc<BTreeSet<(u64, ActorId)>>,
    winners: Arc<BTreeMap<u64, Winner>>,
    /// Indexed by actor.
    epochs: Vec<Epochs>,
    /// The known nodes of the candidate whose victory is observed next.
    membership: u64,
}

/// The winner of an epoch's election, and the quorum it needed.
#[derive(Clone, Copy, Debug)]
struct Winner {
    node: ActorId,
    needed: u64,
    membership: u64,
}

/// A node's `currentEpoch`, in memory and on disk.
#[derive(Clone, Copy, Debug, Default)]
struct Epochs {
    current: u64,
    /// The value in nodes.conf.
    saved: u64,
}

/// The checker for all invariants.
#[derive(Clone, Debug, Default)]
pub struct Invariants {
    history: InvariantHistory,
}

impl Invariants {
    /// Checks an observation, adds it to the history, and returns the first violation, if any.
    pub fn observe(&mut self, observation: &NodeObservation) -> Option<Violation> {
        let broken = INVARIANTS.iter().find_map(|invariant| {
            let detail = match (&invariant.check, &observation.what) {
                (Check::Fact(check), ObservationKind::Fact(fact)) => {
                    check(&self.history, observation.node, fact)
                }
                (Check::Counters(check), ObservationKind::Stance(it)) => {
                    check(&self.history, observation.node, it)
                }
                (Check::Fact(_) | Check::Counters(_), _) => None,
            }?;
            Some(Violation { name: invariant.name.to_owned(), at: observation.at, detail })
        });
        self.history.record(observation);
        broken
    }
}

impl InvariantHistory {
    fn record(&mut self, observation: &NodeObservation) {
        match observation.what {
            ObservationKind::Fact(Fact::VoteGranted { epoch, .. }) => {
                Arc::make_mut(&mut self.votes).insert((*epoch, observation.node));
            }
            ObservationKind::Fact(Fact::ElectionWon { epoch, needed, .. }) => {
                Arc::make_mut(&mut self.winners).insert(
                    *epoch,
                    Winner { node: observation.node, needed: *needed, membership: self.membership },
                );
            }
            ObservationKind::Fact(_) => {}
            ObservationKind::Membership(known) => self.membership = known,
            ObservationKind::Stance(NodeCounters { current_epoch, saved_epoch, .. }) => {
                let epochs = Epochs { current: current_epoch, saved: saved_epoch };
                *self.epochs_mut(observation.node) = epochs;
            }
            ObservationKind::Restarted => {
                let epochs = self.epochs_mut(observation.node);
                epochs.current = epochs.saved;
            }
            ObservationKind::ConfigLost => {
                *self.epochs_mut(observation.node) = Epochs::default();
                Arc::make_mut(&mut self.votes).retain(|&(_, voter)| voter != observation.node);
                Arc::make_mut(&mut self.winners)
                    .retain(|_, winner| winner.node != observation.node);
            }
        }
    }

    fn epochs_mut(&mut self, node: ActorId) -> &mut Epochs {
        let place = usize::from(node.0);
        if self.epochs.len() <= place {
            self.epochs.resize(place + 1, Epochs::default());
        }
        &mut self.epochs[place]
    }

    fn epoch(&self, node: ActorId) -> u64 {
        self.epochs.get(usize::from(node.0)).map_or(0, |epochs| epochs.current)
    }
}

fn one_vote_per_epoch(history: &InvariantHistory, node: ActorId, fact: &Fact) -> Option<String> {
    let Fact::VoteGranted { epoch, .. } = fact else {
        return None;
    };
    let has_voted = history.votes.contains(&(*epoch, node));
    has_voted.then(|| format!("has voted a second time in epoch {epoch}"))
}

fn one_winner_per_epoch(history: &InvariantHistory, node: ActorId, fact: &Fact) -> Option<String> {
    let Fact::ElectionWon { epoch, needed, .. } = fact else {
        return None;
    };
    let first = *history.winners.get(epoch)?;
    let is_expected = first.node == node
        || first.membership != history.membership
        || first.needed != *needed
        || history.votes.contains(&(*epoch, first.node));
    (!is_expected).then(|| format!("is the second winner of epoch {epoch}"))
}

fn epoch_never_falls(
    history: &InvariantHistory,
    node: ActorId,
    counters: &NodeCounters,
) -> Option<String> {
    let (before, now) = (history.epoch(node), counters.current_epoch);
    (now < before).then(|| format!("has lowered its currentEpoch from {before} to {now}"))
}

fn replica_not_ahead(_: &InvariantHistory, _: ActorId, counters: &NodeCounters) -> Option<String> {
    let Offsets { mine, of_source } = counters.offsets?;
    (mine > of_source).then(|| format!("is at offset {mine}, and its master only at {of_source}"))
}

#[cfg(test)]
mod tests {
    use hashslot_base::{NodeId, SimRng};

    use super::*;

    fn id(name: &str) -> NodeId {
        NodeId::random(&mut SimRng::new(1, name, 0))
    }

    fn see(checker: &mut Invariants, node: u16, what: ObservationKind) -> Option<String> {
        let observation = NodeObservation { at: Time::ZERO, node: ActorId(node), what };
        checker.observe(&observation).map(|broken| broken.name)
    }

    fn state(current_epoch: u64, offsets: Option<(u64, u64)>) -> ObservationKind<'static> {
        let offsets = offsets.map(|(mine, of_source)| Offsets { mine, of_source });
        ObservationKind::Stance(NodeCounters {
            current_epoch,
            saved_epoch: current_epoch / 2,
            offsets,
        })
    }

    #[test]
    fn a_second_vote_in_an_epoch_is_seen() {
        let mut checker = Invariants::default();
        let vote = |epoch| Fact::VoteGranted { to: id("candidate"), epoch };
        assert_eq!(see(&mut checker, 0, ObservationKind::Fact(&vote(7))), None);
        assert_eq!(see(&mut checker, 1, ObservationKind::Fact(&vote(7))), None);
        assert_eq!(see(&mut checker, 0, ObservationKind::Fact(&vote(8))), None);
        let broken = see(&mut checker, 0, ObservationKind::Fact(&vote(7)));
        assert_eq!(broken.as_deref(), Some("one-vote-per-epoch"));
    }

    #[test]
    fn a_node_without_nodes_conf_is_another_voter() {
        let mut checker = Invariants::default();
        let vote = Fact::VoteGranted { to: id("candidate"), epoch: 7 };
        assert_eq!(see(&mut checker, 0, state(7, None)), None);
        assert_eq!(see(&mut checker, 0, ObservationKind::Fact(&vote)), None);
        assert_eq!(see(&mut checker, 0, ObservationKind::ConfigLost), None);
        assert_eq!(see(&mut checker, 0, state(0, None)), None);
        assert_eq!(see(&mut checker, 0, ObservationKind::Fact(&vote)), None);
    }

    #[test]
    fn a_second_winner_of_an_epoch_is_seen() {
        let mut checker = Invariants::default();
        let win = Fact::ElectionWon { epoch: 7, have: 2, needed: 2 };
        assert_eq!(see(&mut checker, 3, ObservationKind::Fact(&win)), None);
        let by_fewer = Fact::ElectionWon { epoch: 7, have: 1, needed: 1 };
        assert_eq!(see(&mut checker.clone(), 4, ObservationKind::Fact(&by_fewer)), None);
        let broken = see(&mut checker, 4, ObservationKind::Fact(&win));
        assert_eq!(broken.as_deref(), Some("one-winner-per-epoch"));
    }

    #[test]
    fn separate_clusters_have_separate_winners() {
        let mut checker = Invariants::default();
        let win = Fact::ElectionWon { epoch: 7, have: 1, needed: 1 };
        for (node, known) in [(1, 10), (3, 20)] {
            assert_eq!(see(&mut checker, node, ObservationKind::Membership(known)), None);
            assert_eq!(see(&mut checker, node, ObservationKind::Fact(&win)), None);
        }
    }

    #[test]
    fn who_wins_an_epoch_may_vote_in_it() {
        let mut checker = Invariants::default();
        let win = Fact::ElectionWon { epoch: 7, have: 2, needed: 2 };
        let vote = Fact::VoteGranted { to: id("candidate"), epoch: 7 };
        assert_eq!(see(&mut checker, 3, ObservationKind::Fact(&win)), None);
        assert_eq!(see(&mut checker, 3, ObservationKind::Fact(&vote)), None);
        assert_eq!(see(&mut checker, 4, ObservationKind::Fact(&win)), None);
        let broken = see(&mut checker, 5, ObservationKind::Fact(&win));
        assert_eq!(broken.as_deref(), Some("one-winner-per-epoch"));
    }

    #[test]
    fn a_falling_epoch_is_seen() {
        let mut checker = Invariants::default();
        assert_eq!(see(&mut checker, 0, state(7, None)), None);
        assert_eq!(see(&mut checker, 1, state(6, None)), None);
        assert_eq!(see(&mut checker, 0, state(6, None)).as_deref(), Some("epoch-never-falls"));
    }

    #[test]
    fn a_restart_goes_back_to_what_was_saved_and_no_further() {
        let mut checker = Invariants::default();
        assert_eq!(see(&mut checker, 0, state(8, None)), None);
        assert_eq!(see(&mut checker, 0, ObservationKind::Restarted), None);
        assert_eq!(see(&mut checker, 0, state(4, None)), None);
        assert_eq!(see(&mut checker, 0, ObservationKind::Restarted), None);
        assert_eq!(see(&mut checker, 0, state(1, None)).as_deref(), Some("epoch-never-falls"));
    }

    #[test]
    fn a_replica_ahead_of_its_source_is_seen() {
        let mut checker = Invariants::default();
        assert_eq!(see(&mut checker, 3, state(1, Some((100, 100)))), None);
        let broken = see(&mut checker, 3, state(1, Some((101, 100))));
        assert_eq!(broken.as_deref(), Some("replica-not-ahead"));
        assert_eq!(see(&mut checker, 3, state(1, None)), None);
    }
}
