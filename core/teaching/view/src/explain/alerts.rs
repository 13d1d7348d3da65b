//! Causal rules for Sentinel events (alerts).
//!
//! Sentinel makes nearly all decisions in its timer, which is not a trace event. So each kind of
//! alert has a rule that selects an earlier event as its reason.

use hashslot_base::{ActorId, NodeId};
use hashslot_node::{Alert, Fact, Figure, Reassignment, Signal};

use crate::lookback::{Lookback, Reason, fact_of};

pub(super) fn reason(back: &Lookback, alert: &Alert) -> Reason {
    let own =
        |signals: &[Signal]| last(back, back.owner, |earlier| signals.contains(&earlier.signal));
    let same = |signal| {
        last(back, back.owner, |earlier| earlier.signal == signal && earlier.about == alert.about)
    };
    let peer = alert.about.map(NodeId::at);
    let actor = peer.and_then(|peer| back.names.actor_of(peer));
    let next = match alert.signal {
        Signal::Sdown if alert.figure == Figure::ReplicaRole => {
            actor.and_then(|of| back.last_fact(of, is_new_role).max(back.start_of_process(of)))
        }
        Signal::Sdown => {
            let misconf = actor.and_then(|actor| back.failed_write_of(actor));
            peer.and_then(|peer| back.outage_of(peer)).max(misconf)
        }
        Signal::SdownOver | Signal::Reboot => peer.and_then(|peer| back.recovery_of(peer)),
        Signal::Odown => same(Signal::Sdown),
        Signal::OdownOver => same(Signal::SdownOver).filter(|&at| Some(at) > same(Signal::Odown)),
        Signal::Tilt => back.clock_jump(),
        Signal::TiltOver => own(&[Signal::Tilt]),
        Signal::Try => own(&[Signal::Odown, Signal::Forced]),
        Signal::Vote => {
            actor.and_then(|by| last(back, by, |earlier| earlier.signal == Signal::Try))
        }
        Signal::Delayed => own(&[Signal::Vote, Signal::NotElected, Signal::NoGoodReplica]),
        Signal::Elected | Signal::NotElected => {
            let beside = own(&[Signal::Try]).and_then(|at| votes(back, at)).unwrap_or_default();
            return Reason { next: own(&[Signal::Odown, Signal::Forced]), beside };
        }
        Signal::Selected | Signal::NoGoodReplica => own(&[Signal::Elected]),
        Signal::AwaitsPromotion | Signal::NotPromoted | Signal::Promoted => {
            own(&[Signal::Selected])
        }
        Signal::ReconfSent | Signal::End | Signal::EndForTimeout => own(&[Signal::Promoted]),
        Signal::ReconfSentLate => own(&[Signal::EndForTimeout]),
        Signal::ReconfBegun | Signal::ReconfDone | Signal::ReconfIgnored => {
            same(Signal::ReconfSent)
        }
        Signal::Update => actor.and_then(|by| {
            last(back, by, |earlier| matches!(earlier.signal, Signal::Promoted | Signal::Update))
        }),
        Signal::Switch => own(&[Signal::Promoted, Signal::Update]),
        Signal::Convert | Signal::Fix => {
            actor.and_then(|of| back.last_fact(of, is_new_role)).max(own(&[Signal::Switch]))
        }
        Signal::ExpectedRole | Signal::UnexpectedRole => {
            actor.and_then(|of| back.last_fact(of, is_new_role))
        }
        _ => None,
    };
    next.into()
}

/// Finds the FAILOVER command for which the node `back.owner` is still pausing writes.
pub(super) fn pending_failover(back: &Lookback) -> Option<usize> {
    let at = back.own_fact(|fact| matches!(fact, Fact::Reassigned { .. }))?;
    let is_open = matches!(
        fact_of(back.trace.get(at)?)?,
        Fact::Reassigned { how: Reassignment::SwapBegun, .. }
    );
    (is_open && back.start_of_process(back.owner) < Some(at)).then_some(at)
}

/// Whether `fact` is a role change or Sentinel event that explains a node's current state.
pub(super) fn is_change(fact: &Fact) -> bool {
    use Signal::{Odown, Sdown, Switch, Tilt};
    let is_meant =
        |signal: Signal| signal.is_refusal() || matches!(signal, Sdown | Odown | Switch | Tilt);
    is_new_role(fact) || fact.alert().is_some_and(|alert| is_meant(alert.signal))
}

/// Whether `later` ends the SDOWN, ODOWN or TILT that began with `state`.
pub(super) fn is_ended_by(state: &Alert, later: &Alert) -> bool {
    use Signal::{Odown, Sdown, SdownOver, Tilt, TiltOver};
    state.about == later.about
        && matches!((state.signal, later.signal), (Sdown | Odown, SdownOver) | (Tilt, TiltOver))
}

/// Returns the instance whose status `fact` changes in a Sentinel's view.
pub(super) fn view_subject(fact: &Fact) -> Option<NodeId> {
    use Signal::{Fellow, Odown, OdownOver, Replica, Sdown, SdownOver, Switch};
    let Alert { signal, about, .. } = fact.alert()?;
    let is_new =
        matches!(signal, Sdown | SdownOver | Odown | OdownOver | Switch | Replica | Fellow);
    about.filter(|_| is_new).map(NodeId::at)
}

pub(super) fn is_new_role(fact: &Fact) -> bool {
    matches!(fact, Fact::Reassigned { how: Reassignment::Leads | Reassignment::Follows(_), .. })
}

fn last(back: &Lookback, owner: ActorId, found: impl Fn(&Alert) -> bool) -> Option<usize> {
    back.last_fact(owner, |fact| fact.alert().is_some_and(&found))
}

/// Returns the trace positions of the votes cast in the epoch of the failover attempt at `attempt`,
/// since it began.
fn votes(back: &Lookback, attempt: usize) -> Option<Vec<usize>> {
    let alert_at = |at| fact_of(back.trace.get(at)?)?.alert();
    let epoch: Figure = alert_at(attempt)?.figure;
    let is_vote = |alert: &Alert| alert.signal == Signal::Vote && alert.figure == epoch;
    Some((attempt..back.position).filter(|&at| alert_at(at).is_some_and(is_vote)).collect())
}
