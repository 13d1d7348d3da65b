//! The history of a simulated session, in which causes are looked up.

use std::ops::ControlFlow;

use hashslot_base::{ActorId, SimDuration, Time};
use hashslot_node::Fact;
use hashslot_sim::step::{Port, Step};
use hashslot_sim::{EventKind, Session, Trace, World};
use hashslot_view::designs::Designs;
use hashslot_view::lookback::{Lookback, fact_of};
use hashslot_view::{self as view, Names};

use super::world::Member;

/// The history of a session up to its present. Its searches return trace positions.
pub struct Past<'a> {
    pub session: &'a Session,
    pub names: &'a Names,
    /// The trace position before which searches begin.
    end: usize,
}

impl<'a> Past<'a> {
    pub fn new(session: &'a Session, names: &'a Names) -> Past<'a> {
        Past { session, names, end: session.position() }
    }

    /// The part of this history before `time`.
    pub fn before(&self, time: Time) -> Past<'a> {
        Past { end: self.trace().at(time).min(self.end), ..*self }
    }

    /// The part of this history up to and including `time`.
    pub fn until(&self, time: Time) -> Past<'a> {
        self.before(time + SimDuration::from_micros(1))
    }

    /// The designs that the nodes follow at the present.
    pub fn designs(&self) -> Designs {
        self.session.world().designs()
    }

    pub fn trace(&self) -> &'a Trace {
        self.session.trace()
    }

    /// Starts a backward search from the present, for the events of `member`.
    pub fn at(&self, member: Member) -> Lookback<'a> {
        self.of_actor(member.actor)
    }

    fn of_actor(&self, owner: ActorId) -> Lookback<'a> {
        Lookback { trace: self.trace(), names: self.names, position: self.end, owner }
    }

    /// The whole causal chain of the event at `position`, effect first.
    pub fn chain(&self, position: usize) -> Vec<usize> {
        let chain = view::full_chain(self.trace(), self.names, position);
        chain.into_iter().map(|link| link.position).collect()
    }

    /// The trace positions of the event at `position` and of its root cause. An event such as
    /// "killed" is omitted if it only repeats the user's step that caused it.
    pub fn with_root(&self, position: Option<usize>) -> Vec<usize> {
        let mut chain = position.map_or_else(Vec::new, |position| self.chain(position));
        let kind = |at: usize| self.trace().get(at).map(|event| &event.kind);
        if matches!(chain[..], [first, _, ..] if !matches!(kind(first), Some(EventKind::Fact(_)))) {
            chain.remove(0);
        }
        if chain.len() > 2 {
            chain.drain(1..chain.len() - 1);
        }
        chain
    }

    /// The trace position of the user's last step that satisfies `found`; empty if there is none.
    pub fn step(&self, found: impl Fn(&Step) -> bool) -> Vec<usize> {
        self.of_actor(ActorId::WORLD).last_step(found).into_iter().collect()
    }

    /// The last step that changed the setting `name` of `member`.
    pub fn setting(&self, member: Member, name: &str) -> Vec<usize> {
        self.with_root(self.at(member).setting(name))
    }

    /// The last step that changed the version of one of `nodes`.
    pub fn last_upgrade(&self, nodes: &[Port]) -> Vec<usize> {
        self.step(|step| matches!(step, Step::Upgrade { node, .. } if nodes.contains(node)))
    }

    /// The last step that sent `member` a command with the argument `word`.
    pub fn command(&self, member: Member, word: &str) -> Vec<usize> {
        self.with_root(self.at(member).command_to(member.actor, word))
    }

    /// The trace positions of the last `Fact` of `member` that satisfies `found`, and of its root
    /// cause.
    pub fn fact(&self, member: Member, found: impl Fn(&Fact) -> bool) -> Vec<usize> {
        self.with_root(self.at(member).own_fact(found))
    }

    pub fn fact_at(&self, position: usize) -> Option<&'a Fact> {
        self.trace().get(position).and_then(fact_of)
    }

    /// The world just before the instant of the event at `position`.
    pub fn world_before(&self, position: usize) -> Option<World> {
        let at = self.trace().get(position)?.at;
        self.world_at(Time::from_micros(at.micros().checked_sub(1)?))
    }

    /// The worlds just before and just after the instant of the event at `position`.
    pub fn worlds_around(&self, position: usize) -> Option<(World, World)> {
        Some((self.world_before(position)?, self.world_at(self.trace().get(position)?.at)?))
    }

    /// Replays the world up to `time`; `None` if that part of the history was discarded.
    pub fn world_at(&self, time: Time) -> Option<World> {
        let mut found = None;
        if time >= self.session.begins_at() {
            self.session.sample_history(time, SimDuration::MAX, |world| {
                found = Some(world.clone());
                ControlFlow::Break(())
            });
        }
        found
    }

    /// Whether the event at `position` is a step of the user.
    pub fn is_step(&self, position: usize) -> bool {
        self.trace().get(position).is_some_and(|event| matches!(event.kind, EventKind::Step(_)))
    }

    /// The trace position of a node's last start or role change.
    pub fn last_new_role(&self, member: Member) -> Option<usize> {
        let back = self.at(member);
        back.own_fact(view::lookback::is_role_change).max(back.start_of_process(member.actor))
    }
}
