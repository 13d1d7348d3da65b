//! Explanations: the causal chain behind an event, effect first.
//!
//! An event's recorded cause is the message or timer that triggered it, which is often not the
//! reason a user is looking for: a silent node sends no message, and an expired delay was started
//! by something earlier. So each kind of fact has a rule that selects an earlier fact as its
//! reason; without a rule, the recorded cause is used. Messages are left out of the chain, unless
//! an unanswered one is the reason.

mod alerts;
mod membership;
mod outcome;

use hashslot_base::{ActorId, NodeId};
use hashslot_node::{
    ElectionImpossible, EpochSet, Fact, Health, ImportReason, ReplicaReason, StateHeld,
    StateReason, Topic, UpdateIgnored, VoteIgnored, VoteRefused,
};
use hashslot_sim::checker::hazard::{Hazard, WriteLossCause};
use hashslot_sim::client::ClientNote;
use hashslot_sim::event::{Event, EventKind, Lifecycle};
use hashslot_sim::trace::Trace;
use hashslot_store::Reply;

use super::lookback::{Lookback, Reason, fact_of};
use super::names::Names;
use super::timeline::is_notable;
pub(crate) use outcome::takeover_behind;

/// The maximum length of a causal chain.
const LINES_MAX: usize = 7;
/// How many links at the root-cause end are kept when a chain is shortened.
const ROOT_LINES: usize = 3;
const LINKS_FOLLOWED_MAX: usize = 64;

/// One link of a causal chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Because {
    /// The event's position in the trace.
    pub position: usize,
    /// The trace positions of contributing events, such as a second vote or another failure report.
    pub also: Vec<usize>,
}

/// Returns the causal chain of the event at `position`, starting with that event. A chain of more
/// than seven links is shortened in the middle, so that it keeps the root cause.
pub fn why(trace: &Trace, names: &Names, position: usize) -> Vec<Because> {
    let mut chain = full_chain(trace, names, position);
    let is_lifecycle = |link: &Because| {
        trace.get(link.position).is_some_and(|event| matches!(event.kind, EventKind::Life(_)))
    };
    // When shortening, first drop the process event (such as "killed") next to the root cause: it
    // only repeats the user's step.
    if chain.len() > LINES_MAX && is_lifecycle(&chain[chain.len() - 2]) {
        chain.remove(chain.len() - 2);
    }
    if chain.len() > LINES_MAX {
        chain.drain(LINES_MAX - ROOT_LINES..chain.len() - ROOT_LINES);
    }
    chain
}

/// Returns every link of the causal chain of the event at `position`.
pub fn full_chain(trace: &Trace, names: &Names, position: usize) -> Vec<Because> {
    let mut chain: Vec<Because> = Vec::new();
    let mut next = Some(position);
    while let Some(position) = next.filter(|_| chain.len() < LINKS_FOLLOWED_MAX) {
        let Some(event) = trace.get(position) else { break };
        let reason = reason_of(trace, names, position, event);
        if is_reportable(event) || chain.is_empty() {
            chain.push(Because { position, also: reason.beside });
        }
        next = reason.next.filter(|&at| at < position);
    }
    chain
}

/// Returns the trace position of a node's last change of role or state before `until`; if there
/// was none, of its last notable fact. For a state that has ended, returns its end.
pub fn why_node(trace: &Trace, owner: ActorId, until: usize) -> Option<usize> {
    let last = |found: &dyn Fn(&Event) -> bool, until: usize| {
        let past = (trace.start()..until.min(trace.len())).rev();
        past.filter_map(|at| Some((at, trace.get(at)?)))
            .find(|(_, event)| event.id.owner == owner && found(event))
            .map(|(at, event)| (at, event.at))
    };
    let is_noticed = |event: &Event| fact_of(event).is_some() && is_notable(event);
    let (last_change, at) = last(&is_change, until).or_else(|| last(&is_noticed, until))?;
    // Prefer a role change at the same instant: it often causes the state change, and is what the
    // user means.
    let role = last(&is_change_of_role, last_change).filter(|&(_, then)| then == at);
    let change = role.map_or(last_change, |(role, _)| role);
    let is_end = |event: &Event| {
        let facts = trace.get(change).and_then(fact_of).zip(fact_of(event));
        event.id.owner == owner && facts.is_some_and(|(state, later)| is_ended_by(state, later))
    };
    Some(
        (change..until.min(trace.len()))
            .find(|&at| trace.get(at).is_some_and(is_end))
            .unwrap_or(change),
    )
}

/// Whether `later` ends the state that began with `state`.
fn is_ended_by(state: &Fact, later: &Fact) -> bool {
    match state.alert().zip(later.alert()) {
        Some((state, later)) => alerts::is_ended_by(state, later),
        None => is_down(state) && matches!(later, Fact::StateChanged { to: Health::Ok, .. }),
    }
}

/// Returns the trace position before `until` at which node `by` last changed its view of node `of`.
/// While `by` considers `of` failing, this is the event that set the flag, regardless of later
/// changes.
pub fn why_belief(
    trace: &Trace,
    names: &Names,
    (by, of): (ActorId, ActorId),
    until: usize,
) -> Option<usize> {
    let last = |subject_of: fn(&Fact) -> Option<NodeId>| {
        let mut past = (trace.start()..until.min(trace.len())).rev();
        past.find(|&at| {
            let event = trace.get(at).filter(|event| event.id.owner == by);
            let peer = event.and_then(fact_of).and_then(subject_of);
            peer.is_some_and(|peer| names.actor_of(peer) == Some(of))
        })
    };
    let trusts = |at: usize| {
        let fact = trace.get(at).and_then(fact_of);
        matches!(fact, Some(Fact::PfailCleared { .. } | Fact::FailCleared { .. }))
    };
    last(health_subject).filter(|&at| !trusts(at)).or_else(|| last(view_subject))
}

/// Returns the peer whose PFAIL or FAIL flag `fact` changes.
fn health_subject(fact: &Fact) -> Option<NodeId> {
    match fact {
        Fact::PfailSet { peer, .. }
        | Fact::PfailCleared { peer }
        | Fact::FailSet { peer, .. }
        | Fact::FailAssumed { peer }
        | Fact::FailHeard { peer, .. }
        | Fact::FailCleared { peer, .. } => Some(*peer),
        _ => None,
    }
}

/// Returns the peer whose role, slots or health `fact` changes in the node's view.
fn view_subject(fact: &Fact) -> Option<NodeId> {
    match fact {
        Fact::PeerRoleChanged { peer, .. }
        | Fact::PeerLearned { peer, .. }
        | Fact::SlotsMoved { to: peer, .. } => Some(*peer),
        Fact::Alert(_) => alerts::view_subject(fact),
        _ => health_subject(fact),
    }
}

fn is_change_of_role(event: &Event) -> bool {
    matches!(fact_of(event), Some(Fact::BecameMaster { .. } | Fact::BecameReplica { .. }))
}

fn is_change(event: &Event) -> bool {
    match &event.kind {
        EventKind::Life(_) => true,
        EventKind::Fact(fact) => match **fact {
            Fact::BecameMaster { .. }
            | Fact::BecameReplica { .. }
            | Fact::StateChanged { to: Health::Fail, .. }
            | Fact::NodeReset { .. }
            | Fact::ElectionImpossible { .. }
            | Fact::FailoverTimedOut { .. }
            | Fact::HandoverRefused { .. }
            | Fact::MigrationRefused { .. } => true,
            // Ignore denials by nodes that own no slots, since such nodes can never vote.
            Fact::VoteRefused { why, .. } => why != VoteRefused::NoSlots,
            _ => alerts::is_change(fact),
        },
        _ => false,
    }
}

/// Whether `event` gets a line in an explanation. Network traffic is left out.
fn is_reportable(event: &Event) -> bool {
    match &event.kind {
        EventKind::Fact(fact) => {
            !matches!(**fact, Fact::ConfigEpochLearned { .. } | Fact::Logged(_))
        }
        EventKind::Step(_) | EventKind::Refused(_) | EventKind::Life(_) => true,
        // A client's request would duplicate the line of the step that sent the command.
        EventKind::Client(note) => !matches!(**note, ClientNote::Asked { .. }),
        EventKind::Hazard(_) => true,
        _ => false,
    }
}

fn reason_of(trace: &Trace, names: &Names, position: usize, event: &Event) -> Reason {
    let back = Lookback { trace, names, position, owner: event.id.owner };
    let mut reason = match &event.kind {
        EventKind::Fact(fact) => match fact.topic() {
            Topic::Elections => of_election(&back, fact),
            Topic::Handover => of_manual_failover(&back, fact),
            Topic::Meeting => membership::reason(&back, event, fact).into(),
            _ => of_fact(&back, fact),
        },
        EventKind::Client(note) => of_note(&back, note).into(),
        EventKind::Life(Lifecycle::Exited) => back.shutdown_request().into(),
        EventKind::Hazard(hazard) => of_hazard(&back, hazard).into(),
        _ => Reason::default(),
    };
    reason.next = reason.next.or_else(|| trace.position(event.cause?));
    reason
}

/// Finds the earlier event that explains `fact`, except for election and manual failover facts. If
/// there is none, the caller falls back to the cause recorded in the trace.
fn of_fact(back: &Lookback, fact: &Fact) -> Reason {
    match fact {
        Fact::Work(work) => back.reason_for_work(work).into(),
        Fact::Alert(alert) => alerts::reason(back, alert),
        Fact::Reassigned { .. } => alerts::pending_failover(back).into(),
        Fact::BecameReplica { of, why: ReplicaReason::Migration } => {
            back.own_fact(|fact| matches!(fact, Fact::OrphanSeen { master } if master == of)).into()
        }
        Fact::BecameReplica { of, why: ReplicaReason::SlotsTaken } => {
            let given =
                back.own_fact(|fact| matches!(fact, Fact::SlotGiven { to, .. } if to == of));
            back.outdated_promotion(*of).or_else(|| given.max(back.claim_of(*of))).into()
        }
        Fact::BecameReplica { why: ReplicaReason::SubReplica, .. } => back
            .own_fact(|fact| matches!(fact, Fact::PeerRoleChanged { master: Some(_), .. }))
            .into(),
        Fact::ConfigEpochSet { why: EpochSet::Collision { with }, .. } => {
            back.claim_of(*with).into()
        }
        Fact::FullSyncDone { of, .. } | Fact::PartialSyncDone { of, .. } => {
            let restart = back.names.actor_of(*of).and_then(|master| back.start_of_process(master));
            restart.max(back.interruption_of_stream()).into()
        }
        Fact::FailAssumed { peer } => back
            .own_fact(|fact| matches!(fact, Fact::PeerIdMismatch { peer: of, .. } if of == peer))
            .into(),
        Fact::StateChanged { to: Health::Fail, why: StateReason::SlotUnassigned(_) } => back
            .own_fact(|fact| {
                matches!(
                    fact,
                    Fact::SlotsFreed { .. }
                        | Fact::NodeReset { .. }
                        | Fact::PeerForgotten { .. }
                        | Fact::PeerRoleChanged { master: Some(_), .. }
                )
            })
            .into(),
        Fact::SlotImporting { why: ImportReason::KeysFound, .. }
        | Fact::SlotTakenForKeys { .. } => back.start_of_process(back.owner).into(),
        Fact::OrphanSeen { .. } | Fact::MigrationRefused { .. } => back.last_failure().into(),
        Fact::FailHeard { peer, .. } => back.fail_quorum_on(*peer).into(),
        Fact::FailSet { peer, .. } | Fact::QuorumMissed { peer, .. } => back.failure_reports(*peer),
        Fact::FailKept { peer, .. } => back.failure_of(*peer).into(),
        Fact::FailCleared { peer, .. } | Fact::PfailCleared { peer } => {
            back.recovery_of(*peer).into()
        }
        Fact::ReportAdded { peer, by, .. } => back.pfail_at(*by, *peer).into(),
        Fact::PfailSet { peer, .. } | Fact::MasterTimedOut { of: peer } => {
            back.outage_of(*peer).into()
        }
        Fact::MasterLinkLost { of, .. } => {
            let overflow = back.names.actor_of(*of).and_then(|master| back.overflow_at(master));
            back.outage_of(*of).max(overflow).into()
        }
        Fact::StateChanged { to: Health::Fail, why: StateReason::OwnerFailed(peer) } => {
            back.failure_of(*peer).into()
        }
        Fact::StateChanged { to: Health::Fail, why: StateReason::Minority { .. } } => back
            .own_fact(|fact| matches!(fact, Fact::PfailSet { .. } | Fact::FailHeard { .. }))
            .into(),
        Fact::StateChanged { to: Health::Ok, .. } => recovery(back).into(),
        Fact::StateHeld { why: StateHeld::Rejoin, .. } => back.own_fact(is_down).into(),
        Fact::StateHeld { why: StateHeld::Writable, .. } => {
            back.start_of_process(back.owner).into()
        }
        Fact::SlotsMoved { to: peer, .. } | Fact::UpdateSent { about: peer, .. } => {
            back.claim_of(*peer).into()
        }
        Fact::PeerRoleChanged { peer, master: None } => back.promotion_of(*peer).into(),
        Fact::PeerRoleChanged { peer, master: Some(_) } => back.demotion_of(*peer).into(),
        Fact::UpdateIgnored { about, why: UpdateIgnored::NotNewer { .. } } => back
            .own_fact(|fact| matches!(fact, Fact::SlotsMoved { to, .. } if to == about))
            .or_else(|| back.promotion_of(*about))
            .into(),
        Fact::KeysDropped { .. } => {
            let loss = back.own_fact(|fact| matches!(fact, Fact::SlotsMoved { .. }));
            loss.max(back.start_of_process(back.owner)).into()
        }
        _ => Reason::default(),
    }
}

/// Finds the reason for an election fact, such as the request behind a vote or the grounds for a
/// denial.
fn of_election(back: &Lookback, fact: &Fact) -> Reason {
    let scheduled = || back.own_fact(|fact| matches!(fact, Fact::ElectionScheduled { .. }));
    match fact {
        Fact::DecidedAlone { master } => {
            let own =
                back.own_fact(|it| matches!(it, Fact::PfailSet { peer, .. } if peer == master));
            back.manual_failover().or_else(|| back.failure_of(*master).max(own)).into()
        }
        Fact::ElectionWon { epoch, .. } => back.election(*epoch),
        Fact::ElectionExpired { epoch, .. } => back.failed_election(*epoch),
        Fact::ElectionStarted { .. } => back.manual_failover().or_else(scheduled).into(),
        Fact::RankRaised { .. } | Fact::ElectionMoved { .. } => scheduled().into(),
        Fact::ElectionScheduled { master, .. } => {
            back.manual_failover().or_else(|| back.failure_of(*master)).into()
        }
        Fact::ElectionStalled { why, .. } => back.same_election_blocker(*why).into(),
        Fact::ElectionImpossible { master, why } => {
            let found = match why {
                ElectionImpossible::NoFailover => back.setting("cluster-replica-no-failover"),
                ElectionImpossible::WaitingDelay { .. } => scheduled(),
                ElectionImpossible::WaitingVotes { .. } => {
                    back.own_fact(|fact| matches!(fact, Fact::ElectionStarted { .. }))
                }
                ElectionImpossible::DataTooOld { .. } => back.interruption_of_stream(),
                ElectionImpossible::Expired { .. } => {
                    back.own_fact(|fact| matches!(fact, Fact::ElectionExpired { .. }))
                }
                ElectionImpossible::MasterWithoutSlots => None,
            };
            found.or_else(|| back.failure_of(*master)).into()
        }
        Fact::VoteGranted { to, .. } => back.vote_request_of(*to).into(),
        Fact::VoteReceived { from, epoch, .. } => back.vote_of(*from, *epoch).into(),
        Fact::VoteRefused { to, why } => {
            let found = why_refused(back, *why);
            let request = back.vote_request_of(*to);
            match found {
                Some(found) => Reason { next: Some(found), beside: request.into_iter().collect() },
                None => request.into(),
            }
        }
        Fact::VoteIgnored { why, .. } => back
            .own_fact(|fact| match why {
                VoteIgnored::OldEpoch { .. } => matches!(fact, Fact::ElectionStarted { .. }),
                VoteIgnored::NoElection | VoteIgnored::NotAVoter => {
                    matches!(fact, Fact::ElectionWon { .. } | Fact::ElectionExpired { .. })
                }
            })
            .into(),
        _ => Reason::default(),
    }
}

/// Finds the reason for a manual failover fact: the command, or the master's response to it.
fn of_manual_failover(back: &Lookback, fact: &Fact) -> Reason {
    match fact {
        Fact::CaughtUp { master, .. } => {
            let paused = back.own_fact(|fact| matches!(fact, Fact::MasterPaused { .. }));
            Reason { next: back.handover_of(*master), beside: paused.into_iter().collect() }
        }
        Fact::MasterPaused { master, .. } => back.handover_of(*master).into(),
        Fact::HandoverBegun { replica: by, .. } | Fact::HandoverRefused { by, .. } => {
            back.failover_command_of(*by).into()
        }
        Fact::FailoverTimedOut { .. } => {
            let own = back.own_fact(|fact| {
                matches!(fact, Fact::HandoverBegun { .. } | Fact::FailoverAccepted { .. })
            });
            let hindered = back.own_fact(|fact| matches!(fact, Fact::ElectionImpossible { .. }));
            let beside = hindered.filter(|&at| own.is_some_and(|own| own < at));
            Reason { next: own, beside: beside.into_iter().collect() }
        }
        _ => Reason::default(),
    }
}

/// Finds the voter's earlier fact that made it deny a vote.
fn why_refused(back: &Lookback, why: VoteRefused) -> Option<usize> {
    match why {
        VoteRefused::OldEpoch { mine, .. } => {
            back.own_fact(|fact| matches!(fact, Fact::EpochRaised { to, .. } if *to == mine))
        }
        VoteRefused::AlreadyVoted { epoch } => back
            .own_fact(|fact| matches!(fact, Fact::VoteGranted { epoch: of, .. } if *of == epoch)),
        VoteRefused::VotedRecently { .. } => {
            back.own_fact(|fact| matches!(fact, Fact::VoteGranted { .. }))
        }
        VoteRefused::MasterUp { master } => back.own_fact(|fact| {
            matches!(fact, Fact::QuorumMissed { peer, .. }
                | Fact::FailCleared { peer, .. }
                | Fact::PfailCleared { peer } if *peer == master)
        }),
        VoteRefused::SlotEpoch { owner, .. } => {
            back.own_fact(|fact| matches!(fact, Fact::SlotsMoved { epoch, .. } if *epoch == owner))
        }
        VoteRefused::NoSlots => back.own_fact(|fact| matches!(fact, Fact::BecameReplica { .. })),
        VoteRefused::JustStarted | VoteRefused::IsMaster | VoteRefused::UnknownMaster => None,
    }
}

/// Finds why a client got an error, a redirect or no reply.
fn of_note(back: &Lookback, note: &ClientNote) -> Option<usize> {
    let at = back.trace.get(back.position)?.at;
    match note {
        ClientNote::Answered { node, reply: Reply::Error(text), .. } => {
            error_cause(back, back.names.actor_at(*node, at)?, text)
        }
        ClientNote::Redirected { .. } => error_cause(back, back.last_target()?, "MOVED"),
        ClientNote::Waiting { .. } => back.stop_of(back.last_target()?),
        ClientNote::Failed { node, .. } => {
            let node = back.names.actor_at(*node, at)?;
            back.stop_of(node).max(back.closing_of(node, hashslot_node::Service::Client))
        }
        _ => None,
    }
}

/// Finds why `node` replied with the error `text`: why it is not serving, or where the slot went.
pub fn error_cause(back: &Lookback, node: ActorId, text: &str) -> Option<usize> {
    let last = |found: fn(&Fact) -> bool| back.last_fact(node, found);
    let demoted = || last(|fact| matches!(fact, Fact::BecameReplica { .. }));
    match text.split(' ').next()? {
        "CLUSTERDOWN" => last(is_down),
        "MOVED" => last(|fact| matches!(fact, Fact::SlotsMoved { .. } | Fact::SlotGiven { .. }))
            .or_else(demoted),
        "ASK" => last(|fact| matches!(fact, Fact::KeysMigrated { .. }))
            .or_else(|| last(|fact| matches!(fact, Fact::SlotMigrating { .. }))),
        "TRYAGAIN" => last(|fact| {
            matches!(
                fact,
                Fact::KeysMigrated { .. } | Fact::SlotMigrating { .. } | Fact::SlotImporting { .. }
            )
        }),
        "LOADING" => back.load_of(node),
        "MISCONF" => back.failed_write_of(node),
        "READONLY" => demoted().or_else(|| last(alerts::is_new_role)),
        _ => None,
    }
}

/// Finds the promotion or restart that caused `hazard`, an anomaly such as a lost write.
fn of_hazard(back: &Lookback, hazard: &Hazard) -> Option<usize> {
    match hazard {
        Hazard::WriteLost { owner, how, .. } => match how {
            WriteLossCause::Promotion | WriteLossCause::OutdatedMaster => back.promotion_of(*owner),
            WriteLossCause::Given => None,
            WriteLossCause::FullSync | WriteLossCause::Restart => {
                back.start_of_process(back.names.actor_of(*owner)?)
            }
        },
        Hazard::TwoMasters { owner, .. } => back.promotion_of(*owner),
        Hazard::StaleRead { .. } | Hazard::StaleReplica { .. } | Hazard::LockHeldTwice { .. } => {
            None
        }
    }
}

fn is_down(fact: &Fact) -> bool {
    matches!(fact, Fact::StateChanged { to: Health::Fail, .. })
}

/// Finds the fact that returned the cluster state of `back.owner` to ok.
fn recovery(back: &Lookback) -> Option<usize> {
    let found = back.own_fact(|fact| {
        matches!(
            fact,
            Fact::SlotsMoved { .. }
                | Fact::SlotsAssigned { .. }
                | Fact::SlotGiven { .. }
                | Fact::BecameMaster { .. }
                | Fact::FailCleared { .. }
                | Fact::PfailCleared { .. }
        )
    });
    found.filter(|_| found > back.own_fact(is_down).max(back.start_of_process(back.owner)))
}

#[cfg(test)]
mod tests;
