//! Follows the steps of one task on real nodes, and reads its claims at the end.

use std::collections::{BTreeMap, BTreeSet};

use hashslot_lesson::claims::{Claim, SALES};
use hashslot_lesson::format::{ConditionKind, GoalCondition, Measure, TaskCondition};
use hashslot_lesson::judge::StepOutcome;
use hashslot_sim::step::{Port, Step};

use super::findings::{
    Aspect, Findings, LeftOut, Syncs, describes_moves, rank_text, reply_aspect, reply_beside,
};
use super::measures::{Tables, keys_on};
use crate::diff::{Reading, Stage};
use crate::error::LiveResult;
use crate::steps::cluster::prompt_name;
use crate::steps::{Cluster, ObservedNote, RealSales};

const SHOP_IS_LATE: &str = "The shop fell behind its customers, so its counts mean nothing. Stop \
    other work on this machine, and run it again.";
const NO_SHOP: &str = "No shop was open.";
const ORDERS_UNREAD: &str = "The lost orders cannot be counted: orders share a key, keys were \
    deleted, or a node that may hold them could not be read.";
const NO_TABLE: &str = "A node has refused CLUSTER NODES.";
const NO_LOG: &str = "Only the nodes' logs tell this number, and these nodes give none.";
const NO_REPLY_GIVES_IT: &str = "No reply of a real node gives this number.";
const NEEDS_FAILURES: &str = "The simulator tries each failure on a copy of the cluster, which \
    real nodes do not have.";

pub struct Notebook<'a> {
    claims: &'a [Claim],
    left_out: LeftOut,
    /// The length of each log, and each node's syncs, when the task began.
    first_lines: BTreeMap<Port, usize>,
    first_syncs: BTreeMap<Port, Syncs>,
    steps: Vec<NotedStep>,
    aspects: BTreeMap<Aspect, String>,
}

struct NotedStep {
    outcome: StepOutcome,
    /// The lines of the states that a `then:` waits for, and that held when the step began.
    held_before: BTreeSet<usize>,
}

/// The state of the cluster at one moment, as far as it takes queries of all nodes.
struct Moment {
    tables: Option<Tables>,
    sales: Option<RealSales>,
}

impl<'a> Notebook<'a> {
    pub fn begin(cluster: &mut Cluster, claims: &'a [Claim], left_out: LeftOut) -> Notebook<'a> {
        let length = |port| Some((port, Stage::log(cluster, port)?.len()));
        let first_lines = cluster.ports().into_iter().filter_map(length).collect();
        Notebook {
            claims,
            left_out,
            first_lines,
            first_syncs: if left_out.data { syncs_of(cluster) } else { BTreeMap::new() },
            steps: Vec::new(),
            aspects: BTreeMap::new(),
        }
    }

    /// Executes a step of the task, and notes its outcome.
    pub fn apply(&mut self, cluster: &mut Cluster, step: &Step) -> (Vec<ObservedNote>, LiveResult) {
        let held_before = match step.sent_command() {
            Some(_) => self.awaited_states_that_hold(cluster),
            None => BTreeSet::new(),
        };
        let (notes, result) = cluster.apply(step);

        let sender = match step {
            Step::Command { client, .. } => Some(client),
            _ => None,
        };
        let own_notes = notes.iter().filter(|it| Some(&it.client) == sender).map(|it| &it.note);
        let outcome = StepOutcome::observed(step, &cluster.reference, printed(&notes), own_notes);
        self.aspects.extend(reply_aspect(self.steps.len(), &outcome));
        self.steps.push(NotedStep { outcome, held_before });
        (notes, result)
    }

    /// Notes what a later move could erase: a crash takes a node's counters and keys with it.
    pub fn end_move(&mut self, cluster: &mut Cluster, index: usize, has_rested: bool) {
        // The shop remembers which orders it has found lost. A held clock leaves no time for that.
        if has_rested {
            cluster.sales();
        }

        if !self.left_out.data {
            return;
        }
        for (node, syncs) in syncs_of(cluster) {
            let before = self.first_syncs.get(&node).copied().unwrap_or_default();
            self.aspects.insert(Aspect::Syncs(index, node), syncs.since(before));
        }
    }

    /// Reads the claims, and the state that must agree with the simulator's.
    pub fn end(mut self, cluster: &mut Cluster) -> Findings {
        let moment = Moment { tables: Tables::read(cluster), sales: cluster.sales() };
        let readings = self.claims.iter().map(|it| self.read_claim(it, cluster, &moment)).collect();
        let count = |measure| Some((measure, count_of_shop(measure, moment.sales).ok()?));
        let sales = SALES.into_iter().filter_map(count).collect();

        if let Some(tables) = &moment.tables {
            let failovers = self.logged(cluster, is_promotion).map(|count| count.to_string());
            self.aspects.extend(failovers.map(|count| (Aspect::Failovers, count)));
            self.aspects.extend(tables.roles().map(|(node, role)| (Aspect::Role(node), role)));
        }

        // The keys of a shop depend on the moment at which each is counted.
        if moment.sales.is_none() {
            for node in cluster.running_ports() {
                let keys = keys_on(cluster, node).map(|keys| keys.to_string());
                self.aspects.extend(keys.map(|keys| (Aspect::Keys(node), keys)));
            }
        }

        for (&node, &skipped) in self.first_lines.iter().filter(|_| self.left_out.rolls) {
            let lines = Stage::log(cluster, node).into_iter().flatten().skip(skipped);
            let ranks = lines.filter_map(|line| rank_in(&line.text));
            self.aspects.insert(Aspect::Rank(node), rank_text(ranks));
        }
        Findings { readings, aspects: self.aspects, sales }
    }

    fn read_claim(
        &self,
        claim: &Claim,
        cluster: &mut Cluster,
        moment: &Moment,
    ) -> Result<Reading, String> {
        let mut read = |condition| self.read(condition, cluster, moment).map_err(str::to_owned);
        match claim {
            Claim::Promise(condition) | Claim::When(condition) => read(condition),
            Claim::Unharmed(harms) => {
                Ok(Reading::of_denial(harms.iter().map(read).collect::<Result<_, _>>()?))
            }
            Claim::AsSimulated if moment.sales.is_some_and(|sales| !sales.is_on_time) => {
                Err(SHOP_IS_LATE.to_owned())
            }
            Claim::AsSimulated => Ok(Reading::of_state(true)),
        }
    }

    fn read(
        &self,
        condition: &TaskCondition,
        cluster: &mut Cluster,
        moment: &Moment,
    ) -> Result<Reading, &'static str> {
        let wanted = match condition {
            TaskCondition::Count(it) if describes_moves(it.measure) => {
                return Ok(Reading::of_moves());
            }
            TaskCondition::Count(it) => {
                return Ok(Reading::of_count(it, self.count(it.measure, cluster, moment)?));
            }
            TaskCondition::Goal(wanted) => wanted,
            _ => return Err(NO_REPLY_GIVES_IT),
        };

        match &wanted.what {
            ConditionKind::State { condition, .. } => {
                Ok(Reading::of_state(cluster.holds(condition)))
            }
            ConditionKind::Answer { .. } => {
                let reply = reply_beside(condition, self.steps.iter().map(|it| &it.outcome));
                Ok(Reading { reply, ..Reading::of_state(self.is_answered(wanted)) })
            }
            _ => Err(NEEDS_FAILURES),
        }
    }

    fn count(
        &self,
        measure: Measure,
        cluster: &mut Cluster,
        moment: &Moment,
    ) -> Result<u64, &'static str> {
        if SALES.contains(&measure) {
            return count_of_shop(measure, moment.sales);
        }
        if let Measure::KeysOn(node) = measure {
            return keys_on(cluster, node).ok_or(NO_REPLY_GIVES_IT);
        }

        if measure == Measure::Failovers {
            return self.logged(cluster, is_promotion).ok_or(NO_LOG);
        }
        if measure == Measure::Votes {
            let is_vote = |line: &str| line.contains("Failover auth granted to");
            return self.logged(cluster, is_vote).ok_or(NO_LOG);
        }

        let tables = moment.tables.as_ref().ok_or(NO_TABLE)?;
        tables.measure(measure, cluster).ok_or(NO_REPLY_GIVES_IT)
    }

    /// Counts the log lines of a kind since the task began. Only logs show a vote, or a promotion
    /// that was reversed.
    fn logged(&self, cluster: &mut Cluster, is_meant: fn(&str) -> bool) -> Option<u64> {
        let of_node = |node| {
            let skipped = self.first_lines.get(&node).copied().unwrap_or(0);
            let lines = Stage::log(cluster, node)?.into_iter().skip(skipped);
            Some(lines.filter(|line| is_meant(&line.text)).count() as u64)
        };
        cluster.ports().into_iter().map(of_node).sum()
    }

    /// Whether a step has got the reply, at a time when the conditions above a `then:` held.
    fn is_answered(&self, wanted: &GoalCondition) -> bool {
        let held_at = |index: usize, above: &GoalCondition| match above.what {
            ConditionKind::Answer { .. } => {
                self.steps[..=index].iter().any(|step| step.outcome.answers(above))
            }
            _ => self.steps[index].held_before.contains(&above.line),
        };
        self.steps.iter().enumerate().any(|(index, step)| {
            step.outcome.answers(wanted) && wanted.after.iter().all(|above| held_at(index, above))
        })
    }

    fn awaited_states_that_hold(&self, cluster: &mut Cluster) -> BTreeSet<usize> {
        let conditions = self.claims.iter().flat_map(Claim::conditions);
        let awaited = conditions.flat_map(|condition| match condition {
            TaskCondition::Goal(wanted) => &wanted.after[..],
            _ => &[],
        });
        let states: Vec<&GoalCondition> =
            awaited.filter(|above| !matches!(above.what, ConditionKind::Answer { .. })).collect();
        if states.is_empty() {
            return BTreeSet::new();
        }

        // A state that cannot be read is reported at its own claim, and does not fail this one.
        let moment = Moment { tables: Tables::read(cluster), sales: cluster.sales() };
        let holds = |above: &&GoalCondition| {
            let reading = self.read(&(*above).clone().into(), cluster, &moment);
            reading.ok().is_none_or(|reading| reading.holds)
        };
        states.into_iter().filter(holds).map(|above| above.line).collect()
    }
}

/// The lines that a terminal shows for these notes.
pub fn printed(notes: &[ObservedNote]) -> Vec<String> {
    notes.iter().flat_map(|it| it.note.lines(&prompt_name(&it.client), it.kind)).collect()
}

fn count_of_shop(measure: Measure, sales: Option<RealSales>) -> Result<u64, &'static str> {
    let sales = sales.ok_or(NO_SHOP)?;
    match measure {
        _ if !sales.is_on_time => Err(SHOP_IS_LATE),
        Measure::TurnedAway => Ok(sales.turned_away),
        Measure::Unconfirmed => Ok(sales.unconfirmed),
        Measure::Lost => sales.lost.ok_or(ORDERS_UNREAD),

        // A lost order does not count as sold.
        _ => sales.lost.map(|_| sales.sold).ok_or(ORDERS_UNREAD),
    }
}

fn syncs_of(cluster: &mut Cluster) -> BTreeMap<Port, Syncs> {
    let ports = cluster.running_ports();
    let read = |port| Some((port, Syncs::read(&cluster.ask_text(port, &["INFO", "stats"])?)?));
    ports.into_iter().filter_map(read).collect()
}

/// Whether a log line reports a won election, a TAKEOVER or REPLICAOF NO ONE.
fn is_promotion(line: &str) -> bool {
    ["Failover election won", "Taking over the ", " MODE enabled"]
        .iter()
        .any(|it| line.contains(it))
}

/// The rank in the log line of a replica that plans an election, or postpones it.
fn rank_in(line: &str) -> Option<u64> {
    let (_, rest) =
        line.split_once("(rank #").or_else(|| line.split_once("Replica rank updated to #"))?;
    rest.split(|letter: char| !letter.is_ascii_digit()).next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::rank_in;

    #[test]
    fn only_the_replicas_own_rank_is_read() {
        let lines = [
            ("Start of election delayed for 1712 milliseconds (rank #1, offset 98).", Some(1)),
            ("Start of election delayed for 9 milliseconds (rank #0, primary rank #2, ", Some(0)),
            ("Replica rank updated to #2, added 1000 milliseconds of delay.", Some(2)),
            ("Failed primary rank updated to #3, added 500 milliseconds of delay.", None),
        ];
        for (line, rank) in lines {
            assert_eq!(rank_in(line), rank, "{line}");
        }
    }
}
