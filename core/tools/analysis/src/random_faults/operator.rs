//! A simulated operator that migrates slots and requests failovers during the fault schedule.
//!
//! Faults alone never open a slot or promote a healthy replica, yet those are the paths on which
//! two claims to a slot conflict. So an operator works alongside the faults, regardless of them.
//! Slots are migrated in the order of `redis-cli --cluster reshard` (Redis 7.0,
//! `redis-cli.c: clusterManagerMoveSlot`): IMPORTING at the target, MIGRATING at the source,
//! MIGRATE, NODE at the target, NODE at the source. But there are pauses and concurrent migrations;
//! some are never finished, and some are cancelled half-way (STABLE at both ends), wherever the
//! keys are by then. Like redis-cli, the operator abandons a migration at its first error. Errors
//! show only when the schedule is played, so each step carries its migration's number. The operator
//! also sends CLUSTER FAILOVER in all three forms.

use hashslot_base::{NodeId, SimDuration, SimRng, Slot};
use hashslot_sim::bootstrap::slots_of;
use hashslot_sim::checker::ledger::{key_name, key_slot};
use hashslot_sim::client::KeyNumber;
use hashslot_sim::step::{ClientName, Port, Step};
use hashslot_sim::{Setup, World};

use super::schedule::{FAULT_PHASE, Fault, TimedStep};

/// The number of workload keys; only their slots are migrated.
pub(super) const KEYS: u32 = 50;
/// The maximum number of concurrent migrations.
const OPEN_MAX: usize = 3;

/// The purpose of one of the operator's steps.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct OperatorAction {
    pub fault: Fault,
    /// The migration that the step belongs to, if any.
    pub part: Option<MigrationRef>,
}

/// The identity of a slot migration; after an error its remaining steps are skipped.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MigrationRef {
    pub number: u32,
    pub slot: Slot,
}

/// A slot migration in progress.
struct OpenMigration {
    number: u32,
    key: KeyNumber,
    from: Node,
    to: Node,
    /// The number of its steps already generated.
    stage: usize,
}

#[derive(Clone, Copy)]
struct Node {
    port: Port,
    id: NodeId,
}

/// The generator of the operator's random actions.
struct Operator {
    rng: SimRng,
    masters: usize,
    nodes: Vec<Node>,
    open: Vec<OpenMigration>,
    begun: u32,
}

/// Generates the operator's steps for the setup's seed.
pub(super) fn operate(setup: &Setup) -> Vec<TimedStep> {
    let mut operator = Operator::new(setup);
    let mut steps = Vec::new();
    let mut at = SimDuration::from_secs(1);
    while at < FAULT_PHASE {
        steps.extend(operator.act(setup, at));
        at = at + SimDuration::from_micros(50_000 + operator.rng.range(2_500_000));
    }
    steps
}

impl Operator {
    fn new(setup: &Setup) -> Operator {
        // Node IDs are sampled at creation, so a world that is never run already has them.
        let world = World::new(setup.clone());
        let nodes = world.servers().map(|(_, port, server)| Node { port, id: server.node.id() });
        Operator {
            rng: SimRng::new(setup.seed, "operator", 0),
            masters: usize::from(setup.masters),
            nodes: nodes.collect(),
            open: Vec::new(),
            begun: 0,
        }
    }

    fn act(&mut self, setup: &Setup, at: SimDuration) -> Vec<TimedStep> {
        match self.rng.range(10) {
            0 => self.fail_over("", Fault::Failover, at),
            1 => self.fail_over(" FORCE", Fault::FailoverForce, at),
            2 if self.rng.range(2) == 0 => self.fail_over(" TAKEOVER", Fault::Takeover, at),
            _ => self.advance_migration(setup, at),
        }
    }

    fn fail_over(&mut self, how: &str, fault: Fault, at: SimDuration) -> Vec<TimedStep> {
        let node = self.nodes[self.rng.range(self.nodes.len() as u64) as usize];
        let step = command(node, &format!("CLUSTER FAILOVER{how}"));
        vec![TimedStep { at, step, deed: Some(OperatorAction { fault, part: None }) }]
    }

    /// Advances a random migration by one step, or by all its remaining steps.
    fn advance_migration(&mut self, setup: &Setup, at: SimDuration) -> Vec<TimedStep> {
        if self.open.is_empty() || self.open.len() < OPEN_MAX && self.rng.range(4) == 0 {
            let begun = self.begin(setup);
            self.open.push(begun);
        }
        let place = self.rng.range(self.open.len() as u64) as usize;
        let left = OpenMigration::STEPS - self.open[place].stage;
        let count = if self.rng.range(3) == 0 { left } else { 1 };
        let mut one = self.open.swap_remove(place);
        let mut steps: Vec<TimedStep> = (0..count).map(|_| one.next(at)).collect();
        if one.stage == OpenMigration::STEPS {
            return steps;
        }
        match self.rng.range(12) {
            0 => {}
            1 => steps.extend(one.cancel(at)),
            _ => self.open.push(one),
        }
        steps
    }

    /// Starts a migration of a random key's slot between its original shard and another, usually
    /// away from the original.
    fn begin(&mut self, setup: &Setup) -> OpenMigration {
        let key = self.rng.range(u64::from(KEYS)) as KeyNumber;
        let slot = u64::from(key_slot(key).number());
        let owns = |&master: &usize| {
            slots_of(master as u16, setup.masters)
                .is_some_and(|(first, last)| (first..=last).contains(&slot))
        };
        let source = (0..self.masters).find(owns).unwrap_or(0);
        let ahead = 1 + self.rng.range(self.masters.max(2) as u64 - 1) as usize;
        let mut ends = [source, (source + ahead) % self.masters];
        if self.rng.range(3) == 0 {
            ends.reverse();
        }
        let [from, to] = ends.map(|shard| self.pick_node(shard));
        self.begun += 1;
        OpenMigration { number: self.begun, key, from, to, stage: 0 }
    }

    /// Picks a node of a shard: usually its original master, sometimes a replica.
    fn pick_node(&mut self, shard: usize) -> Node {
        let size = self.nodes.len() / self.masters;
        let place = match self.rng.range(3) {
            0 => self.rng.range(size as u64) as usize,
            _ => 0,
        };
        self.nodes[shard + place * self.masters]
    }
}

impl OpenMigration {
    const STEPS: usize = 5;

    fn next(&mut self, at: SimDuration) -> TimedStep {
        let OpenMigration { from, to, .. } = *self;
        let (slot, key) = (key_slot(self.key), key_name(self.key));
        let key = String::from_utf8_lossy(&key).into_owned();
        let stage = self.stage;
        self.stage += 1;
        let (fault, node, text) = match stage {
            0 => (Fault::OpenSlot, to, format!("CLUSTER SETSLOT {slot} IMPORTING {}", from.id)),
            1 => (Fault::OpenSlot, from, format!("CLUSTER SETSLOT {slot} MIGRATING {}", to.id)),
            2 => {
                let port = to.port.number();
                (Fault::Migrate, from, format!("MIGRATE 127.0.0.1 {port} {key} 0 500"))
            }
            3 => (Fault::GiveSlot, to, format!("CLUSTER SETSLOT {slot} NODE {}", to.id)),
            _ => (Fault::GiveSlot, from, format!("CLUSTER SETSLOT {slot} NODE {}", to.id)),
        };
        let part = Some(MigrationRef { number: self.number, slot });
        TimedStep { at, step: command(node, &text), deed: Some(OperatorAction { fault, part }) }
    }

    fn cancel(&self, at: SimDuration) -> [TimedStep; 2] {
        let text = format!("CLUSTER SETSLOT {} STABLE", key_slot(self.key));
        let deed = Some(OperatorAction { fault: Fault::CloseSlot, part: None });
        [self.to, self.from].map(|node| TimedStep { at, step: command(node, &text), deed })
    }
}

fn command(node: Node, text: &str) -> Step {
    let args = hashslot_base::split_args(text).expect("an operator's line is a line");
    Step::command(ClientName::Node(node.port), args)
}
