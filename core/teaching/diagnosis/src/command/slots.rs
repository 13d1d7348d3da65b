//! The failures that are about the slots of the cluster: uncovered, open, or in dispute.

use std::collections::BTreeSet;
use std::iter::successors;

use hashslot_base::{NodeId, Slot, SlotSet};
use hashslot_message::{Arg, message};
use hashslot_node::{Fact, Open};
use hashslot_sim::World;
use hashslot_sim::redis_cli::Subcommand;

use super::case::{Case, Reason};
use super::fix::{self, Correction, Fix};
use super::members::last_write;
use crate::action::NodeAction;
use crate::evidence::old_copies::is_opened_at_start;
use crate::evidence::world::Absence;
use crate::evidence::world::Member;
use crate::evidence::{Context, Observation};
use crate::obstacle::barrier::{self, Traffic};
use crate::planner::migration;
use crate::problem::master_lost;
use crate::problem::slot_open::opening_of;
use crate::sorting::Arrange;
use crate::{Problem, Wording, cause, detect};

impl<'a> Case<'a> {
    pub(crate) fn uncovered_slots(self, seed: Member<'a>) -> Reason {
        let rule = message!("redis-cli checks that all 16384 slots have a master that it reaches.");
        let reason = self.missing_master(seed).or_else(|| self.outside_cluster(seed));
        reason.unwrap_or_else(|| self.unclaimed_slots(seed)).after(rule)
    }

    /// Explains why `member` answers CLUSTERDOWN.
    pub fn cluster_down(self, member: Member<'a>) -> Reason {
        let answer = message!("{node} answered CLUSTERDOWN.", node = member.port);
        let reason = self.missing_master(member).or_else(|| self.outside_cluster(member));
        let reason = reason.unwrap_or_else(|| match detect::own_outage(self.cluster, member) {
            Some(Problem::SlotsUnassigned(gap)) if self.cluster.claimant(&gap.slots).is_none() => {
                self.unclaimed_slots(member)
            }
            Some(Problem::SlotsUnassigned(_) | Problem::Waiting(_)) | None => {
                let joined = self.past.fact(member, |it| matches!(it, Fact::PeerLearned { .. }));
                let started =
                    self.past.with_root(self.past.at(member).start_of_process(member.actor));
                Reason::new(message!(
                    "{node} had just started or joined, and was not ready to serve yet.",
                    node = member.port
                ))
                .because(joined.max(started))
                .or_try([Fix::wait()])
                .or_try(self.undo_faults())
            }
            Some(problem) => {
                let context = Context { cluster: self.cluster, subject: member, past: self.past };
                let problem_text = problem.sentence(Wording::World);
                Reason::new(message!("The state at that time: {problem}", problem = problem_text))
                    .because(problem.rules().causes(context).unwrap_or_default())
                    .or_try([Fix::wait()])
                    .or_try(self.undo_faults())
                    .or_try([Fix::before(problem.rules().repair(self.cluster, member))])
            }
        });
        reason.after(answer)
    }

    /// Explains that an owner in the table of `observer` does not answer.
    fn missing_master(self, observer: Member<'a>) -> Option<Reason> {
        let seen = Observation::new(self.cluster, observer);
        let lost = master_lost::by_urgency(&seen).into_iter().next()?;
        let node = lost.port;
        let slots = lost.slots.clone();
        let reason = match lost.absence {
            Absence::NewId => message!(
                "{node} runs, but with a new id. Its old id still owns {slots}, and no node \
                 answers to that id.",
                node,
                slots
            ),
            _ => message!(
                "{node}, the master of {slots}, did not answer, and no replica had replaced it.",
                node,
                slots
            ),
        };
        let restore = master_lost::restore_all(self.cluster, observer);
        Some(
            Reason::new(reason)
                .because(cause::of_lost_master(self.cluster, observer, &lost, self.past))
                .or_try([Fix::wait()])
                .or_try(self.undo_faults())
                .or_try((!restore.is_empty()).then(|| Fix::before(restore))),
        )
    }

    /// Explains that `member` is in no cluster: it has not been added, or there is none yet.
    fn outside_cluster(self, member: Member<'a>) -> Option<Reason> {
        let is_alone = member.node().known_nodes() == 1 && member.owners().next().is_none();
        if !is_alone {
            return None;
        }
        let has_owners = |other: &Member| other.is_running() && other.owners().next().is_some();
        let Some(insider) = self.cluster.everyone().find(has_owners) else {
            let reason = message!("The cluster had not been created, so no node had any slots.");
            return Some(Reason::new(reason).or_try(fix::create(self.cluster).map(Fix::before)));
        };

        let node = member.port;
        let reason =
            Reason::new(message!("{node} was not in the cluster, and had no slots.", node))
                .because(cause::of_lost_slots(member, self.past));
        let Some(Subcommand::AddNode { new, existing }) = self.command.subcommand() else {
            return Some(reason.or_try([self.send_to(insider)]));
        };
        let (new, existing) = (new.to_string(), existing.to_string());
        let swapped = self.command.edited(|args| {
            let find = |word: &String| args.iter().position(|arg| arg == word);
            if let Some((one, other)) = find(&new).zip(find(&existing)) {
                args.swap(one, other);
            }
        });
        Some(reason.or_try([self.send_to(insider), Fix::run(swapped, Correction::NewNodeFirst)]))
    }

    fn unclaimed_slots(self, member: Member<'a>) -> Reason {
        let claim = |all: SlotSet, one: Member| all.with(one.node().own_slots());
        let slots = self.cluster.running().fold(SlotSet::EMPTY, claim).complement();
        if slots.is_empty() {
            // A master that runs is missing from the table, or redis-cli cannot connect to it.
            let blocked =
                self.cluster.running().map(|it| cause::of_no_delivery(None, it, self.past));
            return Reason::new(message!(
                "redis-cli did not reach every master through {node}.",
                node = member.port
            ))
            .because(blocked.flatten())
            .or_try([Fix::wait()])
            .or_try(self.undo_faults())
            .or_try(self.best_connected().map(|node| self.send_to(node)));
        }

        let is_freed = |fact: &Fact| matches!(fact, Fact::SlotsFreed { .. });
        let freed = self.cluster.running().map(|one| self.past.fact(one, is_freed)).max();
        let causes = freed.filter(|found| !found.is_empty());
        // `fix` picks a random master for each slot, which is fine only for a few.
        const FEW_SLOTS: u16 = 100;
        let repair = match slots.len() <= FEW_SLOTS {
            true => vec![fix::cluster_fix(member, &[])],
            false => fix::divide_slots(self.cluster),
        };
        Reason::new(message!("No master owned {slots}.", slots))
            .because(causes.unwrap_or_else(|| cause::of_lost_slots(member, self.past)))
            .or_try([Fix::before(repair)])
    }

    pub fn unreachable_masters(self, seed: Member<'a>) -> Reason {
        let absent = self.cluster.members().find(|it| !it.is_running() && it.node().is_master());
        let reason = self.missing_master(seed).unwrap_or_else(|| {
            Reason::new(message!("A master without slots did not answer."))
                .because(absent.map(|it| cause::of_absence(it, self.past)).unwrap_or_default())
                .or_try(self.undo_faults())
        });
        let flag = "--cluster-fix-with-unreachable-masters";
        reason
            .after(message!("fix changes nothing while a master is missing, to protect its keys."))
            .or_try([Fix::run(self.command.with_flag(flag), Correction::Word(flag.to_owned()))])
    }

    pub fn disagreement(self, seed: Member<'a>) -> Reason {
        let owners = |member: Member| {
            let mut owners: Vec<(NodeId, SlotSet)> =
                member.owners().map(|owner| (owner.id, owner.slots.clone())).collect();
            owners.arrange_by(|(id, _)| *id);
            owners
        };
        let rule = message!("All nodes must name the same owner for each slot.");
        let expected = owners(seed);
        let reason = match self.cluster.running().find(|&other| owners(other) != expected) {
            Some(other) => Reason::new(message!(
                "{node} and {peer} had different slot maps.",
                node = seed.port,
                peer = other.port
            ))
            .because(self.source_of_dispute(seed, other)),
            None => Reason::new(message!("News of a change had not reached every node yet.")),
        };
        reason.after(rule).or_try([Fix::wait()]).or_try(self.undo_faults())
    }

    /// The fault between two nodes, or else the last news that one of them has got.
    fn source_of_dispute(self, one: Member<'a>, other: Member<'a>) -> Vec<usize> {
        let is_news = |fact: &Fact| {
            matches!(
                fact,
                Fact::SlotsMoved { .. }
                    | Fact::SlotGiven { .. }
                    | Fact::SlotsFreed { .. }
                    | Fact::SlotsAssigned { .. }
                    | Fact::PeerLearned { .. }
                    | Fact::PeerForgotten { .. }
            )
        };
        match barrier::between(self.cluster, one, other, Traffic::Heartbeats) {
            Some(barrier) => barrier.causes(self.past),
            None => self.past.fact(one, is_news).max(self.past.fact(other, is_news)),
        }
    }

    /// The masters at which `slot` is migrating or importing.
    fn marks(self, slot: Slot) -> Vec<(Member<'a>, Open<NodeId>)> {
        let mark = |member: Member<'a>| {
            let (_, open) = member.node().open_slots().find(|(open, _)| *open == slot)?;
            Some((member, open))
        };
        self.cluster.running().filter(|it| it.node().is_master()).filter_map(mark).collect()
    }

    /// Says where `slot` is open, and since which steps.
    fn marked(self, slot: Slot) -> Reason {
        let marks = self.marks(slot);
        let openings = marks.iter().map(|&(member, _)| opening_of(slot, member, self.past));
        let openings: Vec<usize> = openings.flatten().collect();
        let is_at_start = |&at: &usize| self.past.fact_at(at).is_some_and(is_opened_at_start);

        let node = Arg::nodes(marks.iter().map(|(member, _)| member.port));
        let reason = match !openings.is_empty() && openings.iter().all(is_at_start) {
            true => message!(
                "Slot {slot} was open at {node}, which had started with keys of it.",
                slot,
                node
            ),
            false => {
                message!("Slot {slot} was open at {node}: its move was not finished.", slot, node)
            }
        };
        Reason::new(reason).because(openings.iter().flat_map(|&at| self.past.with_root(Some(at))))
    }

    pub fn open_slot(self, slot: Slot) -> Reason {
        self.marked(slot)
            .after(message!("redis-cli checks that no slot is in the middle of a move."))
            .or_try(self.finish_by_hand())
            .or_try([self.close_everywhere(slot)])
    }

    /// `fix` would change an owner before it moves the keys, which loses them on newer servers.
    fn finish_by_hand(self) -> Vec<Fix> {
        let moves = migration::finish_all(self.cluster);
        if moves.is_empty() {
            return Vec::new();
        }

        // A target that has just joined takes no keys yet.
        let later = [&[fix::short_wait()], &moves[..]].concat();
        vec![Fix::before(moves), Fix::before(later)]
    }

    fn close_everywhere(self, slot: Slot) -> Fix {
        let close = |(member, _): (Member, _)| NodeAction::CloseSlot(slot).on(member.port);
        let gather = self.seed().map(|seed| fix::cluster_fix(seed, &[fix::SEARCH_OWNERS]));
        Fix::before(self.marks(slot).into_iter().map(close).chain(gather).collect())
    }

    pub(crate) fn unfixable_slot(self, slot: Slot) -> Reason {
        self.marked(slot)
            .after(message!("fix has no rule for this mix of migrating and importing nodes."))
            .or_try([self.close_everywhere(slot)])
    }

    pub(crate) fn several_owners(self, seed: Member, slot: Slot) -> Reason {
        let is_holder = |member: &Member| {
            let node = member.node();
            let has_keys = node.keyspace().count_in_slot(slot) > 0;
            node.is_master() && (has_keys || node.own_slots().contains(slot))
        };
        let holders: Vec<Member> = self.cluster.running().filter(is_holder).collect();
        let strays = holders.iter().filter(|holder| !holder.node().own_slots().contains(slot));
        Reason::new(message!(
            "Each of {node} claimed slot {slot}, or had keys in it.",
            node = Arg::nodes(holders.iter().map(|holder| holder.port)),
            slot
        ))
        .because(strays.flat_map(|&stray| last_write(stray, self.past)))
        .or_try([Fix::before(vec![fix::cluster_fix(seed, &[fix::SEARCH_OWNERS])])])
    }

    pub(crate) fn key_on_both_nodes(self) -> Option<Reason> {
        let migration = self.failure.migration?;
        let target = self.member_at(migration.target)?;
        let reason = message!(
            "{node} already had one of the keys, and redis-cli could not confirm that both values \
             are equal.",
            node = target.port
        );

        // With `--cluster-replace`, `fix` can move the old copy back over the live value.
        let cause = self.source_of_duplicate(migration.slot, target);
        Some(Reason::new(reason).because(cause).or_try(self.finish_by_hand()))
    }

    /// The last write of a key of `target` before which no key of `slot` was on two masters. A
    /// later one, such as a MIGRATE that BUSYKEY has refused, has found the duplicate there.
    fn source_of_duplicate(self, slot: Slot, target: Member) -> Option<usize> {
        const STEPS_MAX: usize = 8;
        let has_duplicate = |world: World| {
            let masters = world.servers().map(|(.., it)| &it.node).filter(|it| it.is_master());
            let mut keys = masters.flat_map(|node| node.keyspace().keys_in_slot(slot, u64::MAX));
            let mut seen = BTreeSet::new();
            keys.any(|key| !seen.insert(key))
        };

        let earlier = |&position: &usize| {
            let past = self.past.before(self.past.trace().get(position)?.at);
            last_write(target, &past).pop()
        };
        let writes = successors(last_write(target, self.past).pop(), earlier);
        writes
            .take(STEPS_MAX)
            .find(|&at| self.past.world_before(at).map(has_duplicate) == Some(false))
    }
}
