//! A schedule: faults at random moments, and then their end.
//!
//! The idea: a minute of faults drawn from one seed, each a step of the ordinary grammar, so that a
//! run that breaks something is a script that anybody can play. What is drawn keeps to what makes
//! sense at that moment (a dead node is not killed again), so that few steps are refused, and at
//! most [`AWAY_MAX`] nodes are away at a time, so that the cluster mostly has a majority and
//! elections end. Then everything heals, everybody is started again, and a minute follows in which
//! nothing happens.

use super::lockers::share_a_lock;
use super::operator::{self, Deed};
use crate::words::{Dice, Span};
use crate::world::step::{Data, MessageKind, Offset, Party, Port, Step, Way};
use crate::world::{Setup, step};

/// How long faults fall.
pub const FAULTS_FOR: Span = Span::from_secs(60);
/// How long the cluster has to agree after the last fault has healed.
pub const HEAL_FOR: Span = Span::from_secs(60);
/// How many nodes are killed, crashed or paused at a time, at most.
const AWAY_MAX: usize = 2;

/// What happens, and when, from the founding of the cluster on.
#[derive(Clone, Debug, PartialEq)]
pub struct Timed {
    pub at: Span,
    pub step: Step,
    /// What the operator wants with it, if it is the operator's.
    pub deed: Option<Deed>,
}

/// The kinds of fault, for the table that shows how often each fired.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    Kill,
    Crash,
    RestartKeep,
    RestartEmpty,
    Pause,
    Resume,
    CutOneWay,
    CutBothWays,
    Partition,
    HealLink,
    HealAll,
    Slow,
    Drop,
    Undrop,
    Clock,
    Roll,
    OpenSlot,
    Migrate,
    GiveSlot,
    CloseSlot,
    Failover,
    FailoverForce,
    Takeover,
}

/// One kind of fault, its name, how often it is drawn among all, and how it is made.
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
    // These are never drawn: the operator acts at its own pace.
    (Fault::OpenSlot, "open a slot", 0, |_| None),
    (Fault::Migrate, "migrate keys", 0, |_| None),
    (Fault::GiveSlot, "give a slot", 0, |_| None),
    (Fault::CloseSlot, "close a slot", 0, |_| None),
    (Fault::Failover, "failover", 0, |_| None),
    (Fault::FailoverForce, "failover force", 0, |_| None),
    (Fault::Takeover, "failover takeover", 0, |_| None),
];

impl Fault {
    pub const COUNT: usize = ROWS.len();

    /// All kinds, in the order of the table.
    pub fn all() -> impl Iterator<Item = Fault> {
        ROWS.iter().map(|&(fault, ..)| fault)
    }

    pub fn name(self) -> &'static str {
        ROWS.iter().find(|(fault, ..)| *fault == self).map_or("", |&(_, name, ..)| name)
    }

    /// The kind of a step that is not the operator's; `None` if it is no fault.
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

/// The schedule of a seed: the workload, a minute of faults beside an operator, and their end.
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

/// So many faults of the paths between these nodes.
pub(super) fn among(nodes: Vec<Port>, count: u64, dice: Dice) -> Vec<Step> {
    const KINDS: [fn(&mut Draw) -> Option<Step>; 4] =
        [|draw| draw.cut(Way::OneWay), |draw| draw.cut(Way::BothWays), slow, drop_kind];
    let mut draw = Draw::on(nodes, dice);
    (0..count).filter_map(|_| pick(&mut draw.dice, &KINDS)?(&mut draw)).collect()
}

/// What is known of the nodes while a schedule is drawn.
struct Draw {
    dice: Dice,
    nodes: Vec<Port>,
    dead: Vec<Port>,
    paused: Vec<Port>,
    cuts: Vec<(Party, Party)>,
    /// Microseconds by which each clock is ahead.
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

    /// Between two faults: mostly seconds, so that failovers can end; sometimes hardly anything.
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

    /// Takes in what a step changes.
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

    /// The steps after which nothing is broken any more.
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

    /// A node that runs, unless too many are away already.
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

    /// Two different nodes, as the ends of a path.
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

/// One or two nodes apart from all others.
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
