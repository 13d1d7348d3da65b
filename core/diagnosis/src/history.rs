//! Findings about the past: incidents that are over, but have cost data or a master its role.
//!
//! Each is reported until the node's next restart or role change. The trace has the events, and
//! replaying the world to just before one of them gives the keys that a node had.

use hashslot_base::NodeId;
use hashslot_message::compat::counted;
use hashslot_message::{Sentence, format_ms};
use hashslot_node::Fact;
use hashslot_view::lookback::{fact_of, is_role_change};

use crate::cause::Past;
use crate::loss::{Compare, lost_keys};
use crate::members::{Cluster, Member};
use crate::{Finding, Outlook, Severity, work};

/// A description of an incident, the trace positions of its causes, and the key of its advice.
type Incident = (Sentence, Vec<usize>, &'static str);

/// Finds the incident behind the present state of `asked`, or of the master that it monitors.
pub fn finding(cluster: &Cluster, asked: Member, past: &Past) -> Option<Finding> {
    let monitored = asked.node().monitored_masters().first().map(|it| NodeId::at(it.addr));
    let member = monitored.and_then(|id| cluster.current(id)).unwrap_or(asked);
    let found = merged(cluster, member, past)
        .or_else(|| blocked_into_failover(cluster, member, past))
        .or_else(|| emptied_by_master(cluster, member, past))
        .or_else(|| started_without_data(member, past));
    let Some((problem, causes, advice)) = found else {
        return work::finding(cluster, member, past);
    };
    Some(Finding {
        severity: Severity::Loss.into(),
        problem,
        causes: past.describe(&causes),
        outlook: Outlook::Over,
        delay: None,
        remedies: Vec::new(),
        advice: Some(Sentence::new(advice)),
    })
}

/// The trace position of a node's last start or role change.
fn last_new_role(member: Member, past: &Past) -> Option<usize> {
    let back = past.at(member);
    back.own_fact(is_role_change).max(back.start_of_process(member.actor))
}

/// Finds a MEET between two clusters that claimed the same slots.
fn merged(cluster: &Cluster, member: Member, past: &Past) -> Option<Incident> {
    let back = past.at(member);
    let own = member.node().id();
    let moved = |fact: &Fact| match *fact {
        Fact::SlotsMoved { from: Some(from), to, first, .. } => Some((from, to, first)),
        _ => None,
    };
    let last = back.last(|event| fact_of(event).and_then(moved).is_some())?;
    let meet = *past.chain(last).last()?;
    let is_own = |fact: &Fact| moved(fact).is_some_and(|(from, to, _)| own == from || own == to);
    let position = back.last(|event| fact_of(event).is_some_and(is_own));
    let position = position.filter(|&at| at > meet).unwrap_or(last);
    let (from, to, slot) = moved(past.fact_at(position)?)?;
    let (loser, winner) = (cluster.current(from)?, cluster.current(to)?);
    let is_meet = past.trace().get(meet).is_some_and(hashslot_view::lookback::is_meet);
    if !is_meet || back.start_of_process(member.actor) > Some(meet) {
        return None;
    }
    let world = past.world_before(meet)?;
    let (had, rival) = (world.node(loser.port)?, world.node(winner.port)?);
    let were_apart = had.peer_view(to).is_none() && rival.peer_view(from).is_none();
    if !were_apart || !had.own_slots().contains(slot) || !rival.own_slots().contains(slot) {
        return None;
    }
    let lost = lost_keys(had.keyspace(), cluster, Compare::Values).len();
    let problem = Sentence::new("problem-merged")
        .with("node", loser.port)
        .with("peer", winner.port)
        .with("keys", counted(lost as u64, "key"));
    Some((problem, vec![position, meet], "advice-merged"))
}

/// Finds a failover that a slow command caused.
fn blocked_into_failover(cluster: &Cluster, member: Member, past: &Past) -> Option<Incident> {
    let change = last_new_role(member, past)?;
    let chain = past.chain(change);
    let find =
        |is: fn(&Fact) -> bool| chain.iter().copied().find(|&at| past.fact_at(at).is_some_and(is));
    let promoted = find(|fact| matches!(fact, Fact::BecameMaster { .. }))?;
    let suspected = find(|fact| matches!(fact, Fact::PfailSet { .. }))?;
    let Fact::BecameMaster { of, .. } = past.fact_at(promoted)? else { return None };
    let old = cluster.holder(*of)?;
    let mut back = past.at(old);
    back.position = suspected;
    let blocking = back.blocking_of(old.actor).filter(|at| chain.contains(at))?;
    let new = past.trace().get(promoted)?.id.owner;
    let problem = Sentence::new("problem-blocked-failover")
        .with("node", cluster.everyone().find(|it| it.actor == new)?.port)
        .with("peer", old.port)
        .with("timeout", format_ms(old.node().config().node_timeout_ms));
    let causes = [suspected].into_iter().chain(past.with_root(Some(blocking))).collect();
    Some((problem, causes, "advice-slow-command"))
}

/// Finds a full resync that replaced a replica's keys with those of a master that had lost them.
fn emptied_by_master(cluster: &Cluster, member: Member, past: &Past) -> Option<Incident> {
    let mut back = past.at(member);
    let synced = back.own_fact(|fact| matches!(fact, Fact::FullSyncDone { .. }))?;
    let master = cluster.holder(member.node().master()?)?;
    back.position = synced;
    let restart = back.start_of_process(master.actor)?;
    let is_sync =
        |it: &Fact| matches!(it, Fact::FullSyncDone { .. } | Fact::PartialSyncDone { .. });
    if back.own_fact(is_sync).max(last_new_role(member, past)) > Some(restart) {
        return None;
    }
    let lost = lost_at(member, synced, past)?;
    let problem = Sentence::new("problem-emptied")
        .with("node", member.port)
        .with("peer", master.port)
        .with("keys", counted(lost as u64, "key"));
    let causes =
        [vec![synced], past.with_root(back.stop_of(master.actor)), past.with_root(Some(restart))];
    Some((problem, causes.concat(), "advice-empty-master"))
}

/// Finds a master that restarted without the keys that it had.
fn started_without_data(member: Member, past: &Past) -> Option<Incident> {
    let start = past.at(member).start_of_process(member.actor)?;
    if !member.node().is_master() || last_new_role(member, past) != Some(start) {
        return None;
    }
    let lost = lost_at(member, start, past)?;
    let problem = Sentence::new("problem-started-empty")
        .with("node", member.port)
        .with("keys", counted(lost as u64, "key"));
    Some((problem, past.with_root(Some(start)), "advice-empty-master"))
}

/// The number of keys that `member` had before the event at `position`, and that no master had
/// after it; `None` if there are none.
fn lost_at(member: Member, position: usize, past: &Past) -> Option<usize> {
    let before = past.world_before(position)?;
    let after = past.world_at(past.trace().get(position)?.at)?;
    let had = before.node(member.port)?.keyspace();
    let lost = lost_keys(had, &Cluster::around(&after, member.port)?, Compare::Names);
    Some(lost.len()).filter(|&count| count > 0)
}
