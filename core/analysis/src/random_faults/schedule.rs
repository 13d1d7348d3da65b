//! Random fault schedules.
//!
//! A schedule is a minute of faults generated from one seed. Each is an ordinary step, so a failing
//! run is a playable script. The generator tracks the nodes' state (a dead node is not killed
//! again), so that few steps are rejected. At most [`AWAY_MAX`] nodes are down at once, so that the
//! cluster usually has a majority and elections complete. Then all faults are healed, all nodes are
//! restarted, and a quiet minute follows.

use hashslot_base::{Dice, Span};
use hashslot_sim::Setup;
use hashslot_sim::step::{self, Data, MessageKind, Offset, Party, Port, Step, Way};

use super::lock_clients::share_a_lock;
use super::operator::{self, Deed};

/// The duration of the fault injection phase.
pub const FAULTS_FOR: Span = Span::from_secs(60);
/// The time allowed for the cluster to converge after the last fault has healed.
pub const HEAL_FOR: Span = Span::from_secs(60);
/// The maximum number of nodes killed, crashed or paused at once.
const AWAY_MAX: usize = 2;

/// A step of a schedule, with its time.
#[derive(Clone, Debug, PartialEq)]
pub struct Timed {
    /// The time of the step, counted from cluster formation.
    pub at: Span,
    /// The step to apply.
    pub step: Step,
    /// The step's purpose, if it comes from the operator.
    pub deed: Option<Deed>,
}

/// The kinds of injected faults, repairs and operator actions, as counted in reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// A process is killed.
    Kill,
    /// A machine crashes.
    Crash,
    /// A node restarts with its saved data.
    RestartKeep,
    /// A node restarts without its data.
    RestartEmpty,
    /// A process is paused.
    Pause,
    /// A paused process is resumed.
    Resume,
    /// One direction of a path is cut.
    CutOneWay,
    /// Both directions of a path are cut.
    CutBothWays,
    /// The network is partitioned.
    Partition,
    /// The path between two nodes is healed.
    HealLink,
    /// All paths are healed.
    HealAll,
    /// A path is slowed.
    Slow,
    /// One type of message is dropped on a path.
    Drop,
    /// All message filters are removed.
    Undrop,
    /// A node's clock is shifted.
    Clock,
    /// A node's next election delay is forced.
    Roll,
    /// The operator sends CLUSTER SETSLOT IMPORTING or MIGRATING.
    OpenSlot,
    /// The operator sends MIGRATE.
    Migrate,
    /// The operator sends CLUSTER SETSLOT NODE.
    GiveSlot,
    /// The operator sends CLUSTER SETSLOT STABLE.
    CloseSlot,
    /// The operator sends CLUSTER FAILOVER.
    Failover,
    /// The operator sends CLUSTER FAILOVER FORCE.
    FailoverForce,
    /// The operator sends CLUSTER FAILOVER TAKEOVER.
    Takeover,
}

/// A fault kind with its name, sampling weight and generator.
type Row = (Fault, &'static str, u64, fn(&mut Draw) -> Option<Step>);

const ROWS: &[Row] = &[
    (Fault::Kill, "kill", 14, |draw| draw.victim().map(Step::Kill)),
    (Fault::Crash, "crash", 8, |draw| draw.victim().map(Step::Crash)),
    (Fault::RestartKeep, "restart", 16, |draw| draw.restart(Data::Keep)),
    (Fault::RestartEmpty, "restart empty", 6, |draw| draw.restart(Data::Empty)),
    (Fault::Pause, "pause", 8, |draw| draw.victim().map(Step::Pause)),
    (Fault::Resume, "resume", 10, |draw| pick(&mut draw.dice, &draw.paused).map(Step::Resume)),
    (Fault::CutOneWay, "cut one way", 5, |draw| draw.cut(Way::OneWay)),
    (Fault::CutBothWays, "cut both ways", 5, |draw| draw.cut(Way::BothWays)),
    (Fault::Partition, "partition", 3, partition),
    (Fault::HealLink, "heal a link", 8, heal_link),
    (Fault::HealAll, "heal all", 8, |_| Some(Step::Heal(None))),
    (Fault::Slow, "slow", 4, slow),
    (Fault::Drop, "drop", 4, drop_kind),
    (Fault::Undrop, "drop none", 3, |_| Some(Step::Undrop)),
    (Fault::Clock, "clock", 2, clock),
    (Fault::Roll, "roll", 2, roll),
    // Weight 0: these come from the operator, which has its own schedule.
    (Fault::OpenSlot, "open a slot", 0, |_| None),
    (Fault::Migrate, "migrate keys", 0, |_| None),
    (Fault::GiveSlot, "give a slot", 0, |_| None),
    (Fault::CloseSlot, "close a slot", 0, |_| None),
    (Fault::Failover, "failover", 0, |_| None),
    (Fault::FailoverForce, "failover force", 0, |_| None),
    (Fault::Takeover, "failover takeover", 0, |_| None),
];

impl Fault {
    /// The number of fault kinds.
    pub const COUNT: usize = ROWS.len();

    /// Iterates over all fault kinds, in report order.
    pub fn all() -> impl Iterator<Item = Fault> {
        ROWS.iter().map(|&(fault, ..)| fault)
    }

    /// The fault's name in reports.
    pub fn name(self) -> &'static str {
        ROWS.iter().find(|(fault, ..)| *fault == self).map_or("", |&(_, name, ..)| name)
    }

    /// Returns the fault kind of a step; `None` for other steps, including the operator's commands.
    pub fn of(step: &Step) -> Option<Fault> {
        Some(match step {
            Step::Kill(_) => Fault::Kill,
            Step::Crash(_) => Fault::Crash,
            Step::Restart { data: Data::Keep, .. } => Fault::RestartKeep,
            Step::Restart { .. } => Fault::RestartEmpty,
            Step::Pause(_) => Fault::Pause,
            Step::Resume(_) => Fault::Resume,
            Step::Cut { way: Way::OneWay, .. } => Fault::CutOneWay,
            Step::Cut { way: Way::BothWays, .. } => Fault::CutBothWays,
            Step::Partition(_) => Fault::Partition,
            Step::Heal(Some(_)) => Fault::HealLink,
            Step::Heal(None) => Fault::HealAll,
            Step::Slow { .. } => Fault::Slow,
            Step::Drop { .. } => Fault::Drop,
            Step::Undrop => Fault::Undrop,
            Step::Clock { .. } => Fault::Clock,
            Step::Roll { .. } => Fault::Roll,
            _ => return None,
        })
    }
}

/// Generates the schedule of a seed: the workload, a minute of faults alongside the operator and
/// the lock clients, and the final repairs.
pub fn schedule(setup: &Setup) -> Vec<Timed> {
    let workload = Step::Workload { rate_per_second: 20, keys: operator::KEYS };
    let mut steps = vec![Timed { at: Span::ZERO, step: workload, deed: None }];
    let mut draw = Draw::new(setup);
    let mut at = Span::ZERO;
    loop {
        at = at + draw.pause_between();
        if at >= FAULTS_FOR {
            break;
        }
        if let Some(step) = draw.fault() {
            draw.know(&step);
            steps.push(Timed { at, step, deed: None });
        }
    }
    steps.extend(operator::operate(setup));
    steps.extend(share_a_lock(setup));
    steps.sort_by_key(|timed| timed.at);
    let ends = draw.ends().into_iter();
    steps.extend(ends.map(|step| Timed { at: FAULTS_FOR, step, deed: None }));
    steps
}

/// Generates `count` network faults on the paths between `nodes`.
pub(crate) fn among(nodes: Vec<Port>, count: u64, dice: Dice) -> Vec<Step> {
    const KINDS: [fn(&mut Draw) -> Option<Step>; 4] =
        [|draw| draw.cut(Way::OneWay), |draw| draw.cut(Way::BothWays), slow, drop_kind];
    let mut draw = Draw::on(nodes, dice);
    (0..count).filter_map(|_| pick(&mut draw.dice, &KINDS)?(&mut draw)).collect()
}

/// The state of the fault generator: its RNG and the faults in effect.
struct Draw {
    dice: Dice,
    nodes: Vec<Port>,
    dead: Vec<Port>,
    paused: Vec<Port>,
    cuts: Vec<(Party, Party)>,
    /// The offset of each node's clock, in microseconds.
    clocks: Vec<i64>,
}

impl Draw {
    fn new(setup: &Setup) -> Draw {
        let ports = setup.first_port..setup.first_port + setup.nodes();
        let nodes: Vec<Port> = ports.filter_map(Port::new).collect();
        Draw::on(nodes, Dice::new(setup.seed, "schedule", 0))
    }

    fn on(nodes: Vec<Port>, dice: Dice) -> Draw {
        let clocks = vec![0; nodes.len()];
        Draw { dice, nodes, dead: Vec::new(), paused: Vec::new(), cuts: Vec::new(), clocks }
    }

    /// Samples the pause between two faults: usually seconds, so that failovers can complete, but
    /// sometimes very short.
    fn pause_between(&mut self) -> Span {
        match self.dice.below(4) {
            0 => Span::from_micros(self.dice.below(300_000)),
            _ => Span::from_micros(500_000 + self.dice.below(6_500_000)),
        }
    }

    fn fault(&mut self) -> Option<Step> {
        let total = ROWS.iter().map(|&(_, _, weight, _)| weight).sum();
        let mut rest = self.dice.below(total);
        for &(_, _, weight, make) in ROWS {
            if rest < weight {
                return make(self);
            }
            rest -= weight;
        }
        None
    }

    /// Updates the tracked faults for a generated step.
    fn know(&mut self, step: &Step) {
        match step {
            Step::Kill(node) | Step::Crash(node) => {
                self.paused.retain(|other| other != node);
                self.dead.push(*node);
            }
            Step::Restart { node, .. } => self.dead.retain(|other| other != node),
            Step::Pause(node) => self.paused.push(*node),
            Step::Resume(node) => self.paused.retain(|other| other != node),
            Step::Cut { from, to, .. } => self.cuts.push((*from, *to)),
            Step::Heal(None) => self.cuts.clear(),
            Step::Heal(Some(link)) => self.cuts.retain(|cut| cut != link),
            Step::Clock { node, offset } => {
                if let Some(place) = self.nodes.iter().position(|other| other == node) {
                    self.clocks[place] += offset.micros();
                }
            }
            _ => {}
        }
    }

    /// Returns the steps that undo all faults still in effect.
    fn ends(&self) -> Vec<Step> {
        let restart = |&node: &Port| Step::Restart { node, data: Data::Keep };
        let right = self
            .nodes
            .iter()
            .zip(&self.clocks)
            .filter(|&(_, &ahead)| ahead != 0)
            .map(|(&node, &ahead)| Step::Clock { node, offset: Offset::from_micros(-ahead) });
        [Step::Heal(None), Step::Undrop]
            .into_iter()
            .chain(self.paused.iter().map(|&node| Step::Resume(node)))
            .chain(self.dead.iter().map(restart))
            .chain(right)
            .collect()
    }

    /// Picks a running node; `None` if too many are already down.
    fn victim(&mut self) -> Option<Port> {
        if self.dead.len() + self.paused.len() >= AWAY_MAX {
            return None;
        }
        let runs = |node: &Port| !self.dead.contains(node) && !self.paused.contains(node);
        let running: Vec<Port> = self.nodes.iter().copied().filter(runs).collect();
        pick(&mut self.dice, &running)
    }

    fn restart(&mut self, data: Data) -> Option<Step> {
        pick(&mut self.dice, &self.dead).map(|node| Step::Restart { node, data })
    }

    fn cut(&mut self, way: Way) -> Option<Step> {
        self.path().map(|(from, to)| Step::Cut { from, to, way })
    }

    fn pair(&mut self) -> Option<(Port, Port)> {
        let from = pick(&mut self.dice, &self.nodes)?;
        let others: Vec<Port> = self.nodes.iter().copied().filter(|&node| node != from).collect();
        Some((from, pick(&mut self.dice, &others)?))
    }

    /// Picks two distinct nodes as the ends of a path.
    fn path(&mut self) -> Option<(Party, Party)> {
        self.pair().map(|(from, to)| (from.into(), to.into()))
    }

    fn span(&mut self, least_ms: u64, most_ms: u64) -> Span {
        Span::from_millis(least_ms + self.dice.below(most_ms - least_ms))
    }
}

fn pick<T: Copy>(dice: &mut Dice, from: &[T]) -> Option<T> {
    let place = dice.below(from.len() as u64) as usize;
    from.get(place).copied()
}

/// Generates a partition that isolates one or two nodes.
fn partition(draw: &mut Draw) -> Option<Step> {
    let (one, other) = draw.pair()?;
    let few = if draw.dice.below(2) == 0 { vec![one] } else { vec![one, other] };
    let rest = draw.nodes.iter().copied().filter(|node| !few.contains(node)).collect();
    Some(Step::Partition(vec![few, rest]))
}

fn heal_link(draw: &mut Draw) -> Option<Step> {
    pick(&mut draw.dice, &draw.cuts).map(|link| Step::Heal(Some(link)))
}

fn slow(draw: &mut Draw) -> Option<Step> {
    let (from, to) = draw.path()?;
    let (latency, jitter) = (draw.span(5, 800), draw.span(1, 200));
    Some(Step::Slow { from, to, way: Way::BothWays, latency, jitter })
}

fn drop_kind(draw: &mut Draw) -> Option<Step> {
    const KINDS: [MessageKind; 7] = [
        MessageKind::Ping,
        MessageKind::Pong,
        MessageKind::Meet,
        MessageKind::Fail,
        MessageKind::Update,
        MessageKind::AuthReq,
        MessageKind::AuthAck,
    ];
    let (from, to) = draw.pair()?;
    let kind = pick(&mut draw.dice, &KINDS)?;
    Some(Step::Drop { kind, from, to, way: Way::OneWay })
}

fn clock(draw: &mut Draw) -> Option<Step> {
    let node = pick(&mut draw.dice, &draw.nodes)?;
    let micros = draw.dice.below(1_000_000) as i64 - 500_000;
    Some(Step::Clock { node, offset: Offset::from_micros(micros) })
}

fn roll(draw: &mut Draw) -> Option<Step> {
    let node = pick(&mut draw.dice, &draw.nodes)?;
    let value = draw.span(0, 3_000);
    Some(Step::Roll { node, what: step::Draw::ElectionDelay, value })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_seed(seed: u64) -> Vec<Timed> {
        schedule(&Setup { seed, ..Setup::default() })
    }

    #[test]
    fn a_schedule_is_made_of_lines_of_the_grammar() {
        for timed in of_seed(1) {
            assert_eq!(Step::parse(&timed.step.to_string()).as_ref(), Ok(&timed.step));
        }
        assert_eq!(of_seed(1), of_seed(1));
        assert_ne!(of_seed(1), of_seed(2));
    }

    #[test]
    fn every_kind_of_fault_is_drawn_and_ends() {
        let mut drawn = [0; Fault::COUNT];
        for seed in 0..100 {
            let mut away = 0_usize;
            for timed in of_seed(seed) {
                match timed.step {
                    Step::Kill(_) | Step::Crash(_) | Step::Pause(_) => away += 1,
                    Step::Restart { .. } | Step::Resume(_) => away -= 1,
                    _ => {}
                }
                if let Some(fault) = timed.deed.map(|deed| deed.fault).or(Fault::of(&timed.step)) {
                    drawn[fault as usize] += 1;
                }
                assert!(away <= AWAY_MAX && timed.at <= FAULTS_FOR);
            }
            assert_eq!(away, 0, "seed {seed} leaves nodes behind");
        }
        assert!(drawn.iter().all(|&count| count > 15), "{drawn:?}");
    }
}
