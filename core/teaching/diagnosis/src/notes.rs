//! Notes: the setting or rule that decided something that the user has just seen.
//!
//! Each of these events is correct behaviour, so no detector reports it as a problem.

use hashslot_base::{SLOT_COUNT, Slot, slot_of_key};
use hashslot_message::{Sentence, sentence};
use hashslot_node::{
    Design, Fact, FullSyncReason, MigrationRefused, Opinion, ReplicaReason, Service,
};
use hashslot_sim::client::ClientNote;
use hashslot_sim::directory::endpoint_of;
use hashslot_sim::requests::Refusal;
use hashslot_sim::step::{DiskState, Step};
use hashslot_sim::{Event, EventKind};
use hashslot_view::lookback::fact_of;

use crate::answer::Answer;
use crate::evidence::Context;
use crate::evidence::past::Past;
use crate::evidence::world::Member;
use crate::finding::Outlook;
use crate::obstacle::addresses;
use crate::{Obstacle, Problem, Severity};

/// The notes for the asked node. A fault matters more than the history of a role.
pub fn of(answer: &Answer, context: Context) -> Vec<Sentence> {
    let fault = answer.main.as_ref().filter(|main| main.severity != Severity::Risk);
    let is_copying = |problem: &Problem| match problem {
        Problem::ReplicationDown(down) => down.is_copying,
        _ => false,
    };
    let role = fault.is_none().then(|| moved_replica(context).or_else(|| held_replica(context)));
    let resync = fault.is_none_or(|main| is_copying(&main.problem)).then(|| full_resync(context));

    // A new master means a full resync, which then needs no note of its own.
    let history = role.flatten().or(resync.flatten());
    let mut notes = Vec::from_iter(unreachable_peers(answer));
    notes.extend(full_coverage(answer, context));
    notes.extend(history);
    notes.extend(fault.is_none().then(|| own_address(context)).flatten());
    notes
}

/// Names the rule by which running nodes cannot reach each other, although clients reach them all.
fn unreachable_peers(answer: &Answer) -> Option<Sentence> {
    let main = answer.main.as_ref()?;
    let Outlook::Blocked { obstacle, .. } = &main.outlook else { return None };
    let is_about_the_bus = matches!(
        main.problem,
        Problem::HandshakeFailed(_) | Problem::Minority(_) | Problem::MasterLost(_)
    );
    if !is_about_the_bus {
        return None;
    }

    match obstacle {
        Obstacle::Closed { peer, service: Service::Bus, .. } => Some(sentence!(
            "note-bus-port",
            "Nodes talk to each other on a second port, the bus port, and that of {peer} is \
             closed. Clients and redis-cli do not use it, so they still connect.",
            peer
        )),
        Obstacle::OldAddress { .. } | Obstacle::AddressDropped { .. } => Some(sentence!(
            "note-old-addresses",
            "Addresses have changed, but a node looks for the others at the old addresses in its \
             nodes.conf."
        )),
        _ => None,
    }
}

/// Names the rule by which a node that has moved still lists itself at its old address.
fn own_address(Context { cluster, subject, past }: Context) -> Option<Sentence> {
    let node = subject.node();
    let listed = node.peer_view(node.id()).filter(|_| subject.is_running())?.addr;
    let is_outdated = past.at(subject).move_of(subject.actor).is_some()
        && node.config().announce_ip.is_empty()
        && !listed.ip.is_unspecified()
        && !addresses::leads_to(cluster, listed, Service::Client, subject);
    is_outdated.then(|| {
        sentence!(
            "note-own-address",
            "{node} still lists itself at {old}, so clients that ask it for the slots get that \
             address. It learns the new one when another node sends CLUSTER MEET {ip} {port}.",
            node = subject.port,
            old = endpoint_of(listed).to_string(),
            ip = subject.addr.ip.to_string(),
            port = subject.addr.port.to_string()
        )
    })
}

/// Names the setting behind a CLUSTERDOWN for a key whose own master worked.
fn full_coverage(answer: &Answer, Context { cluster, past, .. }: Context) -> Option<Sentence> {
    let findings = answer.main.iter().chain(&answer.of_clients).map(|found| &found.problem);
    let outage = answer.impact.iter().chain(findings).find_map(|problem| match problem {
        Problem::RequestsFailed(failed) => failed.first_outage_of(Refusal::ClusterDown),
        _ => None,
    })?;
    let member = cluster.member(outage.node?)?;
    let then = past.world_at(outage.since)?;
    let node = then.node(member.port)?;

    // A node in a minority stops with either value of the setting.
    let owners: Vec<_> = node.peer_views().filter(|view| !view.slots.is_empty()).collect();
    let working: Vec<_> = owners.iter().filter(|view| view.opinion == Opinion::Ok).collect();
    let has_majority = working.len() > owners.len() / 2;
    let covered: usize = working.iter().map(|view| usize::from(view.slots.len())).sum();
    let has_gap = covered < usize::from(SLOT_COUNT);
    let slot = last_slot_asked(member, &past.until(outage.last));
    let had_master = slot.is_none_or(|slot| working.iter().any(|view| view.slots.contains(slot)));
    (node.config().require_full_coverage.is_on() && has_majority && has_gap && had_master).then(|| {
        sentence!(
            "note-setting",
            "With cluster-require-full-coverage yes, one slot without a working master stops all \
             slots. So {node} refused even keys whose master worked.",
            node = member.port
        )
    })
}

/// The slot of the last key that a scripted client has sent to `member`.
fn last_slot_asked(member: Member, past: &Past) -> Option<Slot> {
    let slot_in = |event: &Event| {
        let EventKind::Client(note) = &event.kind else { return None };
        let ClientNote::Asked { node, args } = &**note else { return None };
        let key = hashslot_node::spec_of(args)?.keys_of(args).next()?;
        (*node == endpoint_of(member.addr)).then(|| slot_of_key(key))
    };
    slot_in(past.trace().get(past.at(member).last(|event| slot_in(event).is_some())?)?)
}

/// Names the settings that gave a node a new master without any command, if that is the asked node,
/// or its old or new master.
pub fn moved_replica(Context { cluster, subject, past }: Context) -> Option<Sentence> {
    let is_move = |fact: &Fact| {
        use ReplicaReason::{Migration, SlotsTaken};
        matches!(fact, Fact::BecameReplica { why: Migration | SlotsTaken, .. })
    };
    let back = past.at(subject);
    let position =
        back.own_fact(is_move).or_else(|| back.last(|it| fact_of(it).is_some_and(is_move)))?;
    let owner = past.trace().get(position)?.id.owner;
    let replica = cluster.members().find(|member| member.actor == owner)?;
    let &Fact::BecameReplica { of, why } = past.fact_at(position)? else { return None };
    if past.last_new_role(replica) != Some(position) {
        return None;
    }

    let before = past.world_before(position)?;
    let (node, peer, was) = (replica.port, cluster.holder(of)?.port, before.node(replica.port)?);
    let old = was.master().and_then(|id| cluster.holder(id)).map(|old| old.port);
    match (why, old) {
        _ if ![Some(node), Some(peer), old].contains(&Some(subject.port)) => None,
        (ReplicaReason::Migration, Some(old)) => Some(sentence!(
            "note-setting",
            "{node} left {old} for {peer} by itself, because {peer} had no working replica. The \
             settings cluster-allow-replica-migration yes and cluster-migration-barrier {barrier} \
             allow this. {node} does not move back.",
            node,
            old,
            peer,
            barrier = was.config().migration_barrier
        )),
        // After a failover, the old master follows its successor with any setting.
        (ReplicaReason::SlotsTaken, None) if was.open_slots().next().is_some() => Some(sentence!(
            "note-setting",
            "{node} gave its last slot to {peer}. With cluster-allow-replica-migration yes, such a \
             master becomes a replica.",
            node,
            peer
        )),
        _ => None,
    }
}

/// Names the setting that keeps a replica from moving to a master that has none.
fn held_replica(Context { cluster, subject, past }: Context) -> Option<Sentence> {
    let position =
        past.at(subject).own_fact(|fact| matches!(fact, Fact::MigrationRefused { .. }))?;
    let &Fact::MigrationRefused { master, why: MigrationRefused::Barrier { barrier, .. } } =
        past.fact_at(position)?
    else {
        return None;
    };
    let orphan = cluster.current(master).filter(|it| it.is_running() && it.node().is_master())?;
    let is_spare =
        cluster.replicas_of(subject.node().master()?).filter(|it| it.is_running()).count() > 1;
    (is_spare && cluster.best_replica_of(master).is_none()).then(|| {
        sentence!(
            "note-setting",
            "{peer} has no working replica, but cluster-migration-barrier {barrier} keeps {node} \
             with its own master.",
            peer = orphan.port,
            barrier,
            node = subject.port
        )
    })
}

/// Says why the last synchronization of the asked replica, or at the asked master, was a full one.
fn full_resync(Context { cluster, subject, past }: Context) -> Option<Sentence> {
    let master = subject.node().master().map_or(Some(subject), |id| cluster.current(id))?;
    let is_own = |fact: &Fact| match fact {
        Fact::FullSyncStarted { replica, .. } | Fact::PartialSyncGranted { replica, .. } => {
            master.port == subject.port || endpoint_of(*replica) == endpoint_of(subject.addr)
        }
        _ => false,
    };
    let position = past.at(master).own_fact(is_own)?;
    let &Fact::FullSyncStarted { replica, why } = past.fact_at(position)? else { return None };
    let replica = cluster.member(cluster.world.node_at(endpoint_of(replica))?)?;
    let last_life = past.at(master).last(|event| matches!(event.kind, EventKind::Life(_)));
    if last_life > Some(position) {
        return None;
    }

    // Only what has happened since the replica last had its master's data can be the reason.
    let at = past.trace().get(position)?.at;
    let earlier = past.until(at);
    let is_synced =
        |fact: &Fact| matches!(fact, Fact::FullSyncDone { .. } | Fact::PartialSyncDone { .. });
    let synced = past.before(at).at(replica).own_fact(is_synced);
    let restart_of = |member: Member| {
        let is_restart = |step: &Step| match *step.without_address() {
            Step::Restart { node, data } => node == member.port && data != DiskState::LostConfig,
            Step::Upgrade { node, .. } => node == member.port,
            _ => false,
        };
        earlier.at(member).last_step(is_restart).filter(|&restart| Some(restart) > synced)
    };

    let wipe = Step::Restart { node: replica.port, data: DiskState::Empty };
    let is_wipe = |step: &Step| *step.without_address() == wipe;
    let has_aof = replica.node().config().append_only.is_on()
        && earlier.at(replica).last_step(is_wipe) != restart_of(replica);

    // A master makes a new replication ID when it starts, whatever its files have.
    let is_demotion =
        |fact: &Fact| matches!(fact, Fact::BecameReplica { why: ReplicaReason::SlotsTaken, .. });
    let demotion = earlier.at(replica).own_fact(is_demotion);
    let was_master = |restart: &usize| {
        let before = past.world_before(*restart);
        demotion > Some(*restart)
            && before.is_some_and(|it| it.node(replica.port).is_some_and(|it| it.is_master()))
    };

    let (node, peer) = (replica.port, master.port);
    Some(match why {
        FullSyncReason::BeyondBacklog if past.designs().has(Design::NoBacklog) => return None,
        FullSyncReason::BeyondBacklog => sentence!(
            "note-full-resync",
            "{node} needed a full copy of the data. It had missed more writes than \
             repl-backlog-size lets {peer} keep.",
            node,
            peer
        ),
        FullSyncReason::Diverged => sentence!(
            "note-full-resync",
            "{node} needed a full copy of the data, because its replication stream had \
             gone further than that of {peer}. A ping is enough for that, so no write need be \
             lost.",
            node,
            peer
        ),
        _ if restart_of(replica).filter(was_master).is_some() => sentence!(
            "note-full-resync",
            "{node} needed a full copy of the data. It started as a master, and so with a new \
             replication ID that {peer} does not know. No file on its disk changes that.",
            node,
            peer
        ),
        _ if restart_of(replica).is_some() && has_aof => {
            sentence!(
                "note-full-resync",
                "{node} needed a full copy of the data after its restart. With appendonly yes it \
                 loads its AOF, which has no replication ID and no offset to continue from.",
                node
            )
        }
        _ if restart_of(replica).is_some() => sentence!(
            "note-full-resync",
            "{node} needed a full copy of the data after its restart. It had no RDB file with a \
             replication ID that {peer} knows.",
            node,
            peer
        ),
        _ if restart_of(master).is_some() => sentence!(
            "note-full-resync",
            "{node} needed a full copy of the data, because {peer} restarted with a new \
             replication ID.",
            node,
            peer
        ),
        _ => return None,
    })
}
