//! A static model of a cluster's roles, on which repairs are planned.
//!
//! The model knows two rules: a loss must leave a majority of the masters, and a copy of each
//! shard. It only proposes; a trial decides.

use hashslot_sim::step::Port;

use super::Loss;

/// The most changes of a plan.
const CHANGES_MAX: usize = 40;

#[derive(Clone, Debug)]
pub struct Layout {
    pub shards: Vec<Shard>,
}

#[derive(Clone, Debug)]
pub struct Shard {
    pub master: Port,
    pub replicas: Vec<Port>,
}

/// One command that changes roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// `replica` and `master` swap their roles.
    Failover { replica: Port, master: Port },
    /// `replica` leaves its shard for that of `master`.
    Replicate { replica: Port, master: Port },
}

impl Change {
    /// The replica that changes its shard.
    pub fn moved(&self) -> Option<Port> {
        match *self {
            Change::Replicate { replica, .. } => Some(replica),
            Change::Failover { .. } => None,
        }
    }
}

impl Shard {
    pub fn is_within(&self, nodes: &[Port]) -> bool {
        nodes.contains(&self.master) && self.replicas.iter().all(|it| nodes.contains(it))
    }
}

impl Layout {
    /// Plans changes greedily. Returns the shortest prefix after which the fewest losses are fatal;
    /// it is empty if no change helps.
    pub fn plan(&self, losses: &[Loss]) -> Vec<Change> {
        let (mut layout, mut plan) = (self.clone(), Vec::new());
        let mut best = (layout.fatal(losses), 0);
        while plan.len() < CHANGES_MAX {
            let risk = layout.risk(losses);
            let gain = |changes: &Vec<Change>| {
                risk.saturating_sub(layout.after(changes).risk(losses)) * 2 / changes.len()
            };
            // The candidates are in order of preference, and `max_by_key` takes the last best one.
            let candidates = layout.candidates().into_iter().rev();
            let Some(changes) = candidates.max_by_key(gain).filter(|it| gain(it) > 0) else {
                break;
            };
            layout = layout.after(&changes);
            plan.extend(changes);
            best = best.min((layout.fatal(losses), plan.len()));
        }
        plan.truncate(best.1);
        // A replica that moves twice in a row can go straight to its last master.
        let is_needed = |&(index, change): &(usize, &Change)| {
            let mut moves = plan[index..].iter().map_while(Change::moved);
            change.moved().is_none() || moves.next().is_some_and(|own| moves.all(|it| it != own))
        };
        plan.iter().enumerate().filter(is_needed).map(|it| *it.1).collect()
    }

    /// Failovers, which copy no data; then moves of one replica; then exchanges of two.
    fn candidates(&self) -> Vec<Vec<Change>> {
        let replicas = || {
            self.shards
                .iter()
                .flat_map(|it| it.replicas.iter().map(|&replica| (replica, it.master)))
        };
        let mut all: Vec<Vec<Change>> = replicas()
            .map(|(replica, master)| vec![Change::Failover { replica, master }])
            .collect();
        for (replica, own) in replicas() {
            let others = self.shards.iter().map(|it| it.master).filter(|&it| it != own);
            all.extend(others.map(|master| vec![Change::Replicate { replica, master }]));
        }
        for (one, own) in replicas() {
            all.extend(replicas().filter(|it| it.1 > own).map(|(other, master)| {
                vec![
                    Change::Replicate { replica: one, master },
                    Change::Replicate { replica: other, master: own },
                ]
            }));
        }
        all
    }

    fn after(&self, changes: &[Change]) -> Layout {
        let mut layout = self.clone();
        for &change in changes {
            let (Change::Failover { replica, master } | Change::Replicate { replica, master }) =
                change;
            for shard in &mut layout.shards {
                shard.replicas.retain(|&it| it != replica);
                match change {
                    _ if shard.master != master => {}
                    Change::Failover { .. } => {
                        shard.replicas.push(master);
                        shard.master = replica;
                    }
                    Change::Replicate { .. } => shard.replicas.push(replica),
                }
            }
        }
        layout
    }

    fn fatal(&self, losses: &[Loss]) -> usize {
        losses.iter().filter(|loss| self.risk_of(loss) > 0).count()
    }

    fn risk(&self, losses: &[Loss]) -> usize {
        losses.iter().map(|loss| self.risk_of(loss)).sum()
    }

    /// The masters that a loss takes beyond a minority, plus twice the shards that it takes whole.
    fn risk_of(&self, loss: &Loss) -> usize {
        let hit = || self.shards.iter().filter(|shard| loss.nodes.contains(&shard.master));
        let minority = self.shards.len().saturating_sub(1) / 2;
        hit().count().saturating_sub(minority)
            + 2 * hit().filter(|shard| shard.is_within(&loss.nodes)).count()
    }
}
