//! Finds the conditions that became true between two simulation states. A generated lesson waits
//! for such conditions instead of a fixed time, so it also passes with other seeds and real nodes.

use hashslot_base::SimDuration;
use hashslot_sim::condition::{Condition, Opinion};
use hashslot_sim::step::{Port, Step};
use hashslot_sim::{Session, World};
use hashslot_view as view;

/// The default timeout of `$ run until`.
pub const WITHIN: SimDuration = SimDuration::from_secs(60);
/// The maximum number of new replication links that get a `$ run until` step.
const LINKS_MAX: usize = 2;
const STABLE_FOR: SimDuration = SimDuration::from_secs(5);

/// The ports of the nodes that are running.
pub fn running(world: &World) -> Vec<Port> {
    world.servers().filter(|(.., server)| server.is_running()).map(|(_, port, _)| port).collect()
}

/// The master of `replica`, according to the replica's own state.
pub fn master_of(world: &World, replica: Port) -> Option<Port> {
    let id = world.node(replica)?.master()?;
    world.servers().find(|(.., server)| server.node.id() == id).map(|(_, port, _)| port)
}

/// Returns the conditions that hold in `after` but not in `before`, the most significant first.
pub fn between(before: &World, after: &World) -> Vec<Condition> {
    let nodes = running(after);
    // Sample the views of three nodes, since a partition may isolate two. Also sample the last
    // node, which is a Sentinel if the setup has any.
    let observers: Vec<Port> = nodes.iter().take(3).chain(nodes.last()).copied().collect();
    let pairs = || {
        let of_all = |&by: &Port| after.servers().map(move |(_, of, _)| (by, of));
        observers.iter().flat_map(of_all)
    };
    let flipped = |ports: &[Port], old: fn(Port) -> Condition, new: fn(Port) -> Condition| {
        ports.iter().copied().filter(|&port| before.holds(&old(port))).map(new).collect::<Vec<_>>()
    };
    let is_replica = |node| Condition::IsReplica { node, of: None };
    let mut found = flipped(&nodes, is_replica, Condition::IsMaster);
    let demoted = flipped(&nodes, Condition::IsMaster, is_replica);
    let successor = |condition: &Condition| master_of(after, *condition.ports().first()?);
    found.extend(demoted.iter().filter_map(successor).map(Condition::IsMaster));
    found.extend(flipped(&observers, Condition::ClusterOk, Condition::ClusterFail));
    for what in [Opinion::Fail, Opinion::Odown, Opinion::Pfail, Opinion::Sdown] {
        found.extend(pairs().map(|(by, of)| Condition::Sees { by, of, what }));
    }
    let linked =
        |&replica: &Port| Some(Condition::Linked { replica, master: master_of(after, replica)? });
    found.extend(nodes.iter().filter_map(linked));
    found.extend(flipped(&observers, Condition::ClusterFail, Condition::ClusterOk));
    for arc in view::stage(after).ring {
        let Some((&by, owner)) = nodes.first().zip(arc.owner.and_then(Port::new)) else { continue };
        let ends = [arc.slots.first, arc.slots.last];
        found.extend(ends.map(|slot| Condition::SeesOwner { by, owner, slot }));
    }
    found.extend(pairs().map(|(by, of)| Condition::Knows { by, of }));
    found.push(Condition::Settled);
    found.retain(|condition| after.holds(condition) && !before.holds(condition));
    found
}

/// Returns the `$ run until` steps that lead to the state after `span`; none if nothing changes.
pub fn waits(session: &Session, span: SimDuration) -> Vec<Step> {
    let mut later = session.clone();
    later.run_for(span);
    let changes = between(session.world(), later.world());
    let links =
        changes.iter().filter(|change| matches!(change, Condition::Linked { .. })).take(LINKS_MAX);
    // Wait for `Settled` only if the state then stays unchanged for `STABLE_FOR`: the condition can
    // hold briefly in mid-failover, and real nodes may skip that moment.
    let mut much_later = later.clone();
    much_later.run_for(STABLE_FOR);
    let is_settled = later.world().holds(&Condition::Settled)
        && between(later.world(), much_later.world()).is_empty();
    let settled = (is_settled && !changes.is_empty()).then_some(&Condition::Settled);
    let (mut waited, mut steps) = (session.clone(), Vec::new());
    for &condition in changes.first().into_iter().chain(links).chain(settled) {
        if !waited.world().holds(&condition) {
            let since = waited.now();
            waited.run_until(&condition, span);
            let within = if waited.now().since(since) < WITHIN { WITHIN } else { span.max(WITHIN) };
            steps.push(Step::RunUntil { condition, within });
        }
    }
    steps
}
