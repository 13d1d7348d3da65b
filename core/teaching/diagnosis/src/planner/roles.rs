//! Plans failovers and replica moves that let a cluster survive more node, machine or zone
//! failures.
//!
//! Planning uses a static model with two rules: a failure must leave a majority of the masters, and
//! a copy of each shard. The caller verifies the plan by simulation.

use hashslot_sim::condition::Condition;
use hashslot_sim::step::{Port, Step};

use super::{Plan, Round, run_until};
use crate::Action;
use crate::action::{Failover, NodeAction};

/// The nodes that fail together when one node, machine or zone is lost.
type Loss<'a> = &'a [Port];

/// The maximum number of role changes in a plan.
const CHANGES_MAX: usize = 40;

/// The roles of the running nodes.
#[derive(Clone, Debug)]
pub struct Layout {
    pub shards: Vec<Shard>,
}

/// A master, and the replicas that have a copy of its data.
#[derive(Clone, Debug)]
pub struct Shard {
    pub master: Port,
    pub replicas: Vec<Port>,
}

/// One command that changes roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    /// `replica` and `master` swap their roles.
    Failover { replica: Port, master: Port },
    /// `replica` leaves its shard for that of `master`.
    Replicate { replica: Port, master: Port },
}

/// Plans role changes that minimise the number of fatal failures among `losses`; `None` if no
/// change helps.
pub fn plan(layout: &Layout, losses: &[Loss]) -> Option<Plan> {
    let changes = Some(layout.changes(losses)).filter(|changes| !changes.is_empty())?;
    // Replicas change their masters together, because a master that is left without one for some
    // seconds attracts another by replica migration.
    let rounds = changes.chunk_by(|one, next| one.moved().and(next.moved()).is_some());
    let round = |changes: &[Change]| {
        let (actions, waits) = changes.iter().map(|change| change.action_and_wait()).unzip();
        Round { actions, waits }
    };
    Some(Plan { rounds: rounds.map(round).collect() }.then(run_until(Condition::Settled)))
}

impl Change {
    /// The action for the change, and the wait for its effect.
    fn action_and_wait(self) -> (Action, Step) {
        let linked = |replica, master| run_until(Condition::Linked { replica, master });
        match self {
            Change::Failover { replica, master } => {
                (Failover::Planned.by(replica), linked(master, replica))
            }
            Change::Replicate { replica, master } => {
                (NodeAction::Replicate(master).on(replica), linked(replica, master))
            }
        }
    }

    /// The replica that changes its shard.
    fn moved(&self) -> Option<Port> {
        match *self {
            Change::Replicate { replica, .. } => Some(replica),
            Change::Failover { .. } => None,
        }
    }
}

impl Shard {
    pub fn is_within(&self, nodes: &[Port]) -> bool {
        nodes.contains(&self.master) && self.replicas.iter().all(|replica| nodes.contains(replica))
    }
}

impl Layout {
    /// Plans changes greedily. Returns the shortest prefix after which the fewest losses are fatal;
    /// it is empty if no change helps.
    fn changes(&self, losses: &[Loss]) -> Vec<Change> {
        let (mut layout, mut plan) = (self.clone(), Vec::new());
        let mut best = (layout.fatal(losses), 0);
        while plan.len() < CHANGES_MAX {
            let risk = layout.risk(losses);
            let gain = |changes: &Vec<Change>| {
                risk.saturating_sub(layout.after(changes).risk(losses)) * 2 / changes.len()
            };
            // The candidates are in order of preference, and `max_by_key` takes the last best one.
            let candidates = layout.candidates().into_iter().rev();
            let Some(changes) = candidates.max_by_key(gain).filter(|changes| gain(changes) > 0)
            else {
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
            change.moved().is_none()
                || moves.next().is_some_and(|own| moves.all(|next| next != own))
        };
        plan.iter().enumerate().filter(is_needed).map(|(_, change)| *change).collect()
    }

    /// The possible next changes, cheapest first: failovers, moves of one replica, swaps of two
    /// replicas.
    fn candidates(&self) -> Vec<Vec<Change>> {
        let replicas = || {
            self.shards
                .iter()
                .flat_map(|shard| shard.replicas.iter().map(|&replica| (replica, shard.master)))
        };
        let mut all: Vec<Vec<Change>> = replicas()
            .map(|(replica, master)| vec![Change::Failover { replica, master }])
            .collect();
        for (replica, own) in replicas() {
            let others =
                self.shards.iter().map(|shard| shard.master).filter(|&master| master != own);
            all.extend(others.map(|master| vec![Change::Replicate { replica, master }]));
        }
        for (one, own) in replicas() {
            all.extend(replicas().filter(|(_, master)| *master > own).map(|(other, master)| {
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
                shard.replicas.retain(|&other| other != replica);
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

    /// Scores a failure, with 0 for survivable: 1 for each failed master beyond what the majority
    /// tolerates, and 2 for each shard that loses all its nodes.
    fn risk_of(&self, loss: &Loss) -> usize {
        let hit = || self.shards.iter().filter(|shard| loss.contains(&shard.master));
        let minority = self.shards.len().saturating_sub(1) / 2;
        hit().count().saturating_sub(minority)
            + 2 * hit().filter(|shard| shard.is_within(loss)).count()
    }
}
