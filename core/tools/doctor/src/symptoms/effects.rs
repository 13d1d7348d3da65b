//! Groups of effects and of Why's problems, for the conditions of several records.

use hashslot_diagnosis::Problem as Why;
use hashslot_diagnosis::evidence::Absence;

use super::evidence::Subject;
use super::record::{Cause, Problem};
use super::sighting::Sighting;

pub fn is_failover(effect: &Sighting) -> bool {
    effect.is(&[
        Problem::WRITES_TO_REPLICA,
        Problem::SWITCHED,
        Problem::FAILOVER,
        Problem::UNSTABLE,
    ])
}

/// Whether a replica gets no answer from `master`.
pub fn misses_master(effect: &Sighting, master: &Subject) -> bool {
    master.may_be(&effect.peer) && effect.has_cause(&[Cause::MASTER_GONE, Cause::MASTER_REFUSES])
}

/// Whether `effect` may be another report of the hostname that a Sentinel refuses in `root`.
pub fn is_refused_name(root: &Sighting, effect: &Sighting) -> bool {
    effect.is(&[Problem::UNRESOLVED, Problem::NO_START])
        && effect.symptom.problem != root.symptom.problem
        && (effect.doubt() > 0 || effect.has_cause(&[Cause::BAD_CONFIG]))
}

/// Whether a Sentinel has not replaced its master, and the cause is only a guess.
pub fn is_unexplained_outage(effect: &Sighting) -> bool {
    effect.is(&[Problem::MONITORED_ABSENT])
        && effect.symptom.topic == Problem::MONITORED_ABSENT
        && effect.doubt() > 1
}

/// Like [`is_unexplained_outage`], if the Sentinel has not got as far as promoting a replica.
pub fn is_before_promotion(effect: &Sighting) -> bool {
    is_unexplained_outage(effect) && !effect.has_cause(&[Cause::NOT_PROMOTED])
}

pub fn is_silent_replica(effect: &Sighting) -> bool {
    effect.is(&[Problem::INSTANCE_DOWN]) && !effect.details.is_peer_sentinel
}

pub fn is_silent_sentinel(effect: &Sighting) -> bool {
    effect.is(&[Problem::INSTANCE_DOWN]) && effect.details.is_peer_sentinel
}

/// Whether a Sentinel lacks a replica to promote. One silent replica does not explain another.
pub fn lacks_replica(root: &Sighting, effect: &Sighting) -> bool {
    is_silent_replica(effect) && !is_silent_replica(root)
        || effect.has_cause(&[Cause::NO_GOOD_REPLICA, Cause::NO_CANDIDATE, Cause::REPLICAS_LOST])
}

pub fn lacks_votes(effect: &Sighting) -> bool {
    is_silent_sentinel(effect)
        || effect.has_cause(&[Cause::NOT_ELECTED, Cause::NO_QUORUM, Cause::FEW_SENTINELS])
}

/// Whether a Sentinel's failover is stuck at any stage.
pub fn stops_failover(root: &Sighting, effect: &Sighting) -> bool {
    is_unexplained_outage(effect) || lacks_replica(root, effect) || lacks_votes(effect)
}

pub fn is_lost_master(why: &Why) -> bool {
    matches!(why, Why::Minority(_) | Why::MasterLost(_) | Why::MasterUnlisted(_))
}

pub fn is_lost_node(why: &Why) -> bool {
    matches!(why, Why::Absent(_) | Why::Estranged(_) | Why::PeerUnreachable(_) | Why::PortClosed(_))
}

pub fn is_new_id(why: &Why) -> bool {
    matches!(why, Why::OldId(_))
        || matches!(why, Why::MasterLost(lost) if lost.master.absence == Absence::NewId)
}

/// Whether slots have no owner, or a disputed one.
pub fn is_ownership(why: &Why) -> bool {
    matches!(
        why,
        Why::Alone(_) | Why::SlotsDisowned(_) | Why::SlotsUnassigned(_) | Why::Superseded(_)
    )
}

pub fn is_own_master(why: &Why) -> bool {
    matches!(why, Why::Estranged(pair) if pair.is_own_master)
}
