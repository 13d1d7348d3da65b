//! The experiment on a missed star: which of the learner's moves, or which of the day's faults,
//! has cost it.
//!
//! A trial is a whole new try on another player, as the learner would make it. So the day's faults
//! hit whichever node has the role then, and the trial earns no star.

use std::sync::Arc;

use hashslot_base::SimDuration;
use hashslot_diagnosis::experiment::search::{Conclusion, End, Trials, search};
use hashslot_sim::session::rerun::EventBudget;
use serde::{Deserialize, Serialize};

use super::Player;
use crate::format::{Decision, Lesson, Move, WrittenMove};
use crate::task::{DayFault, Score, StarState};

/// The maximum number of simulated events for all trials of one star.
const EVENTS_MAX: u64 = 600_000;

/// The cause of a missed star. Without it, the same plan wins the star.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StarCause {
    /// The learner's move with this index in the plan.
    Move(usize),
    /// The day's faults at these times since the day began.
    Faults(Vec<SimDuration>),
}

/// Something that a trial can leave out.
#[derive(Clone, Copy)]
enum Part {
    Move(usize),
    Fault(DayFault),
}

struct StarTrials<'a> {
    lesson: &'a Arc<Lesson>,
    star: usize,
    /// The stars that the real try has met.
    met: Vec<bool>,
    choices: &'a [Move],
    plan: &'a [Move],
    parts: Vec<Part>,
    budget: &'a mut EventBudget,
}

impl Player {
    /// Finds a move that has cost the star with this index in the last try, or else the day's
    /// faults that have. `None` if the star was won, or no trial shows its cause.
    #[doc(hidden)]
    pub fn cause_of_star(&self, star: usize) -> Option<StarCause> {
        let state = self.challenge()?;
        let score =
            state.result.filter(|score| score.checks.get(star).is_some_and(|s| !s.is_met))?;
        // The plan of a call lacks its questions, and its fault is no part of the day.
        let (_, _, challenge) = self.lesson().challenge().filter(|it| !it.2.is_call())?;
        let choose = |(choice, &option): (&Decision, &usize)| Move::Choose {
            name: choice.name.clone(),
            option,
        };
        let choices: Vec<Move> = challenge.choices.iter().zip(&state.chosen).map(choose).collect();

        // The faults are few, so they go first and are sure of their share of the budget.
        let mut budget = EventBudget::new(EVENTS_MAX);
        let mut blame = |parts: Vec<Part>| {
            let met = score.checks.iter().map(|check| check.is_met).collect();
            let (lesson, plan, budget) = (self.lesson(), &state.plan[..], &mut budget);
            StarTrials { lesson, star, met, choices: &choices, plan, parts, budget }.blame()
        };
        let faults = blame(score.faults.iter().rev().copied().map(Part::Fault).collect());
        let moves = blame((0..state.plan.len()).rev().map(Part::Move).collect());
        moves.or(faults)
    }
}

impl StarTrials<'_> {
    fn blame(mut self) -> Option<StarCause> {
        let count = self.parts.len();
        let named = match search(&mut self, count) {
            Conclusion::Needed { mut steps, .. } => vec![steps.remove(0)],
            Conclusion::EachEnough { steps, .. } => steps,
            _ => return None,
        };
        let mut times = Vec::new();
        for index in named.into_iter().rev() {
            match self.parts[index] {
                Part::Move(index) => return Some(StarCause::Move(index)),
                Part::Fault(fault) => times.push(fault.after),
            }
        }
        Some(StarCause::Faults(times))
    }

    /// Plays a try without the `removed` parts; the inner `None` if one of its moves is refused.
    fn play(&mut self, removed: &[usize]) -> Option<Option<Score>> {
        let mut player = Player::try_new(self.lesson.clone())?;
        let (mut skipped_moves, mut skipped_lines) = (Vec::new(), Vec::new());
        for &index in removed {
            match self.parts[index] {
                Part::Move(index) => skipped_moves.push(index),
                Part::Fault(fault) => skipped_lines.push(fault.line),
            }
        }
        player.tasks.tries.trial_without = Some(skipped_lines);

        let kept = self.plan.iter().enumerate().filter(|(at, _)| !skipped_moves.contains(at));
        let moves = self.choices.iter().chain(kept.map(|(_, what)| what));
        let moves: Vec<_> = moves.map(|what| WrittenMove { line: 0, what: what.clone() }).collect();
        let score = player.play_way(&moves).ok();
        self.budget.spend(player.session.world().event_count())?;
        Some(score)
    }
}

impl Trials for StarTrials<'_> {
    /// The learner's next try has the same seed, so a trial shows exactly what it would bring.
    const SEEDS: u64 = 0;

    fn without(&mut self, removed: &[usize], _seed: u64) -> Option<End> {
        let Some(score) = self.play(removed)? else { return Some(End::Other) };
        // Doing nothing wins "in five moves", too. So no star that was met may be lost, and the
        // first must be met.
        let is_kept = |(check, &was_met): (&StarState, &bool)| check.is_met || !was_met;
        let is_no_worse = score.stars > 0 && score.checks.iter().zip(&self.met).all(is_kept);
        Some(match score.checks[self.star].is_met {
            true if is_no_worse => End::Good,
            true => End::Other,
            false => End::Same,
        })
    }

    fn with(&mut self, _: &[usize], seed: u64) -> Option<End> {
        self.without(&[], seed)
    }

    /// Several faults can each be enough. Several moves to take back would be a solution.
    fn since_last_good(&mut self) -> Option<Vec<usize>> {
        let are_faults = self.parts.iter().all(|part| matches!(part, Part::Fault(_)));
        are_faults.then(|| (0..self.parts.len()).collect())
    }

    fn was_good_at_first(&mut self) -> Option<bool> {
        Some(true)
    }
}
