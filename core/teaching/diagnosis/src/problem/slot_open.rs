//! The move of a slot is not finished.

use hashslot_base::{Slot, SlotSet};
use hashslot_message::{Sentence, sentence};
use hashslot_node::Fact;
use hashslot_sim::step::Port;
use hashslot_view::designs::Design;
use hashslot_view::lookback::fact_of;

use super::{Class, Problem, Rank, Rules, Topic};
use crate::evidence::past::Past;
use crate::evidence::world::{Cluster, Member};
use crate::evidence::{Context, NodeTable, Observation, OpenMark, Roster, old_copies};
use crate::obstacle::Explained;
use crate::paste::Assessment;
use crate::planner::migration;
use crate::trial::Later;
use crate::{Action, Advice, Obstacle, Wording};

/// `node` has a slot in the state MIGRATING or IMPORTING.
#[derive(Clone, Debug)]
pub struct SlotOpen {
    pub(super) node: Port,
    slot: Slot,
    /// The other node of the migration; `None` if the pasted text does not name it.
    peer: Option<Port>,
    /// Whether `node` is the target of the migration.
    is_importing: bool,
    /// All migrating and importing slots, which are reported as this one problem.
    slots: SlotSet,
    /// The asked replica of the source, if it does not know of the migration.
    unaware_replica: Option<Port>,
    /// Whether no migration has opened the slot, but a start of `node` with keys in it.
    is_opened_at_start: bool,
}

/// Finds one problem for all open slots.
pub fn in_table(table: &NodeTable) -> Vec<Problem> {
    Vec::from_iter(SlotOpen::of(table).map(Problem::from))
}

/// Finds the open slots of the observer's master. MIGRATE reaches a replica as DEL, so a replica
/// without the mark answers nil instead of ASK (`cluster.c: migrateCommand, getNodeByQuery`).
pub fn at_master(seen: &Observation) -> Option<Problem> {
    let replica = seen.observer;
    let master = seen.cluster.current(replica.node().master()?)?;
    let open = SlotOpen::of(&NodeTable::of_member(seen.cluster, master))?;
    let has_mark = replica.node().open_slots().any(|(slot, _)| slot == open.slot);
    let designs = seen.cluster.world.designs();
    let has_ask = !designs.has(Design::NoAsk) && !designs.has(Design::MovedForAsk);
    let unaware_replica = (has_ask && !open.is_importing && !has_mark).then_some(replica.port);
    Some(SlotOpen { unaware_replica, ..open }.into())
}

/// The trace position of the event in which `member` has last opened `slot`.
pub(crate) fn opening_of(slot: Slot, member: Member, past: &Past) -> Option<usize> {
    past.at(member).own_fact(|fact| {
        matches!(fact, Fact::SlotMigrating { slot: of, .. }
            | Fact::SlotImporting { slot: of, .. } if *of == slot)
    })
}

impl SlotOpen {
    fn of(table: &NodeTable) -> Option<SlotOpen> {
        let &OpenMark { node, slot, peer, is_importing } = table.marks.first()?;
        let slots = table.open_slots();
        Some(SlotOpen {
            node,
            slot,
            peer,
            is_importing,
            slots,
            unaware_replica: None,
            is_opened_at_start: false,
        })
    }

    /// Notes what has opened the slot, which no table shows.
    pub(crate) fn find_origin(&mut self, Context { cluster, past, .. }: Context) {
        let opening = cluster.member(self.node).and_then(|it| opening_of(self.slot, it, past));
        let fact = opening.and_then(|position| past.fact_at(position));
        self.is_opened_at_start = fact.is_some_and(old_copies::is_opened_at_start);
    }

    /// The source and the target, if both are known.
    fn ends(&self) -> Option<(Port, Port)> {
        self.peer.map(|peer| if self.is_importing { (peer, self.node) } else { (self.node, peer) })
    }

    /// Says that a slot is open, if neither the slot nor its nodes are known.
    pub fn describe_unnamed() -> Sentence {
        sentence!("problem-slot-open", "The move of a slot is not finished.")
    }
}

impl Rules for SlotOpen {
    fn class(&self) -> Class {
        Class { rank: Rank::Last, topic: Topic::Migration, lesson: "open-slots" }
    }

    fn sentence(&self, _: Wording) -> Sentence {
        let (node, slot) = (self.node, self.slot);
        if let Some((replica, (source, target))) = self.unaware_replica.zip(self.ends()) {
            return sentence!(
                "problem-slot-open-replica",
                "Slot {slot} is moving from {source} to {target}, and {replica} does not know it. \
                 For a key that has moved, {replica} answers nil instead of ASK.",
                slot,
                source,
                target,
                replica
            );
        }
        match self.ends() {
            Some((source, target)) if self.is_opened_at_start => sentence!(
                "problem-slot-open",
                "{target} started with keys of slot {slot}, which belongs to {source}. So it has \
                 opened the slot, as for a move.",
                slot,
                source,
                target
            ),
            Some((source, target)) => sentence!(
                "problem-slot-open",
                "The move of slot {slot} from {source} to {target} is not finished.",
                slot,
                source,
                target
            ),
            None if self.is_importing => sentence!(
                "problem-slot-open",
                "The move of slot {slot} from another node to {node} is not finished.",
                slot,
                node
            ),
            None => sentence!(
                "problem-slot-open",
                "The move of slot {slot} from {node} to another node is not finished.",
                slot,
                node
            ),
        }
    }

    fn nodes(&self) -> Option<Vec<Port>> {
        self.ends().map(|(source, target)| vec![source, target])
    }

    fn slots(&self) -> SlotSet {
        self.slots.clone()
    }

    fn causes(&self, Context { subject, past, .. }: Context) -> Option<Vec<usize>> {
        let back = past.at(subject);
        let opened = opening_of(self.slot, subject, past);

        // A MIGRATE that has failed since is why the move was not finished.
        let failed = back.last(|event| {
            matches!(fact_of(event), Some(Fact::MigrationFailed { slot, .. }) if *slot == self.slot)
        });
        let failed = failed.filter(|_| failed > opened);
        Some([past.with_root(failed), past.with_root(opened)].concat())
    }

    fn obstacle(&self, _: Context, _: Option<&Later>) -> Option<Explained> {
        Obstacle::MoveInterrupted.uncaused()
    }

    fn repair(&self, cluster: &Cluster, _: Member) -> Vec<Action> {
        migration::finish_all(cluster)
    }

    fn assess(&self, _: &NodeTable, roster: &Roster) -> Assessment {
        let mut nodes: Vec<Port> = roster.table.marks.iter().map(|mark| mark.node).collect();
        nodes.dedup();
        let finish = migration::finish_in_paste(roster);
        let advice = finish.is_none().then(|| {
            Advice::Specific(sentence!(
                "advice-both-ends",
                "When all masters answer, diagnose again with CLUSTER NODES of each. Bring all \
                 keys of the slot to one master with MIGRATE before you change the owner. Do not \
                 use redis-cli --cluster fix or SETSLOT STABLE: both can lose keys."
            ))
        });
        let is_one_sided = roster.moves.iter().any(|open| open.is_one_sided);
        let advice = advice.or(is_one_sided.then(|| {
            Advice::Specific(sentence!(
                "advice-one-sided",
                "A node also opens a slot when it starts from a snapshot with keys that it has \
                 given away. A move would then bring back deleted keys. So the commands stop if \
                 only the importing node has the slot open, and has keys in it. If those are old \
                 copies, delete them there with ASKING and DEL, and send CLUSTER SETSLOT STABLE. \
                 If they are the only copies, send CLUSTER SETSLOT MIGRATING to the owner, and \
                 run the commands again."
            ))
        }));
        let assessment = Assessment::new(Obstacle::MoveInterrupted, Vec::from_iter(finish));
        Assessment { nodes: Some(nodes), advice, ..assessment }
    }
}
