//! Faults of network paths: cuts, partitions and dropped messages.

use hashslot_base::ActorId;
use hashslot_node::{BrokenRule, Kind};

use super::apply::StepResult;
use crate::World;
use crate::network::paths::Filter;
use crate::step::{MessageKind, Party, PathDirection, Port};

impl World {
    pub(super) fn cut(&mut self, from: ActorId, to: ActorId) {
        if self.setup.profile.breaks(BrokenRule::CutsDatagrams) {
            let kinds = Kind::ALL.into_iter().map(Filter::Bus);
            return kinds
                .chain([Filter::Replication])
                .for_each(|what| self.drop_messages(from, to, what));
        }
        for from in self.with_neighbours(from) {
            for to in self.with_neighbours(to) {
                self.network.cut(from, to, &mut self.queue);
            }
        }
    }

    pub(super) fn heal(&mut self, from: ActorId, to: ActorId) {
        for from in self.with_neighbours(from) {
            for to in self.with_neighbours(to) {
                self.network.heal(from, to, &mut self.queue);
            }
        }
    }

    pub(super) fn drop_messages(&mut self, from: ActorId, to: ActorId, what: Filter) {
        self.network.paths_mut().drop(from, to, what);
    }

    pub(super) fn partition(&mut self, groups: &[Vec<Port>]) -> StepResult {
        let mut group_of = vec![groups.len(); self.actors.len()];
        for (number, group) in groups.iter().enumerate() {
            for port in group {
                group_of[usize::from(self.require_node(*port)?.0)] = number;
            }
        }
        let servers: Vec<ActorId> = self.servers().map(|(id, _, _)| id).collect();
        for &from in &servers {
            for &to in &servers {
                if group_of[usize::from(from.0)] != group_of[usize::from(to.0)] {
                    self.cut(from, to);
                }
            }
        }
        Ok(())
    }

    /// Calls `act` for the path `from` to `to`, and also for the reverse path with
    /// `PathDirection::BothWays`.
    pub(super) fn for_each_direction(
        &mut self,
        from: impl Into<Party>,
        to: impl Into<Party>,
        way: PathDirection,
        mut act: impl FnMut(&mut World, ActorId, ActorId),
    ) -> StepResult {
        let (from, to) = (self.party(from.into())?, self.party(to.into())?);
        if from == to {
            return Err("a node has no path to itself: name two nodes".to_owned());
        }
        act(self, from, to);
        if way == PathDirection::BothWays {
            act(self, to, from);
        }
        Ok(())
    }
}

/// Returns the network filter that drops messages of this kind.
pub(super) fn filter(kind: MessageKind) -> Filter {
    match kind {
        MessageKind::Ping => Filter::Bus(Kind::Ping),
        MessageKind::Pong => Filter::Bus(Kind::Pong),
        MessageKind::Meet => Filter::Bus(Kind::Meet),
        MessageKind::Fail => Filter::Bus(Kind::Fail),
        MessageKind::Update => Filter::Bus(Kind::Update),
        MessageKind::AuthReq => Filter::Bus(Kind::AuthRequest),
        MessageKind::AuthAck => Filter::Bus(Kind::AuthAck),
        MessageKind::MfStart => Filter::Bus(Kind::MfStart),
        MessageKind::Publish => Filter::Bus(Kind::Publish),
        MessageKind::PublishShard => Filter::Bus(Kind::PublishShard),
        MessageKind::Replication => Filter::Replication,
    }
}
