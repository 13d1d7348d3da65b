//! The stars of a challenge, and the causes of those that were missed.

use hashslot_base::Time;
use hashslot_diagnosis::shop::{Explanation, Harm, explain};
use serde::{Deserialize, Serialize};

use crate::format::{Challenge, Comparison, Measure, Star, Task, TaskCondition};
use crate::judge::{Criterion, Evidence};

/// The state of a star.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StarState {
    /// Whether all its conditions hold.
    pub is_met: bool,
    /// Whether it can no longer be met, since a number that only grows is past its bound.
    pub is_broken: bool,
    /// The number of its first comparison that fails, or else of its first. Without a comparison,
    /// how many of its several conditions hold.
    pub value: Option<u64>,
    /// The measure of `value`, if it is the number of a comparison.
    pub measure: Option<Measure>,
}

/// The result of one try at a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Score {
    /// The number of stars that are met; 0 without the first.
    pub stars: u8,
    /// The state of each star.
    pub checks: Vec<StarState>,
    /// For each star that was missed at the customers' expense, the cause.
    pub causes: Vec<Option<Explanation>>,
    /// The index in `Task::notes` of the feedback, if a star is missing.
    pub note: Option<usize>,
    /// The times at which the day began and ended.
    pub day: (Time, Time),
}

fn comparisons(star: &Star) -> impl Iterator<Item = &Comparison> {
    star.wanted.iter().filter_map(|wanted| match wanted {
        TaskCondition::Count(comparison) => Some(comparison),
        TaskCondition::Goal(_) => None,
    })
}

fn failing<'a>(star: &'a Star, evidence: &Evidence) -> impl Iterator<Item = &'a Comparison> {
    comparisons(star).filter(|wanted| !evidence.holds(Criterion::Count(wanted)))
}

impl StarState {
    /// `survives` is judged on the `plan`, the cluster before the day. It is slow to simulate, so
    /// the plan is given only when the try is over.
    pub(crate) fn of(star: &Star, evidence: &Evidence, plan: Option<&Evidence>) -> StarState {
        let holds = |wanted: &Criterion| match *wanted {
            Criterion::Survives(_) => plan.is_some_and(|plan| plan.holds(*wanted)),
            _ => evidence.holds(*wanted),
        };
        let met = star.wanted.iter().map(Criterion::from).filter(holds).count();
        let shown = failing(star, evidence).chain(comparisons(star)).next();
        let measure = shown.map(|wanted| wanted.measure);
        let progress = (star.wanted.len() > 1).then_some(met as u64);
        StarState {
            is_met: met == star.wanted.len(),
            is_broken: comparisons(star).any(|wanted| {
                wanted.measure.only_grows()
                    && evidence.measure(wanted.measure) > *wanted.range.end()
            }),
            value: measure.map(|measure| evidence.measure(measure)).or(progress),
            measure,
        }
    }
}

impl Score {
    /// Judges a try whose day `began` at that time, and ends now.
    pub(crate) fn of(
        task: &Task,
        stars: &[Star],
        (plan, evidence): (&Evidence, &Evidence),
        began: Time,
    ) -> Score {
        let checks: Vec<_> =
            stars.iter().map(|star| StarState::of(star, evidence, Some(plan))).collect();
        let has_goal = checks.first().is_some_and(|goal| goal.is_met);
        let earned = checks.iter().filter(|check| has_goal && check.is_met).count();
        let cause = |(index, star): (usize, &Star)| {
            let named =
                failing(star, evidence).find_map(|wanted| harm_in(wanted.measure, evidence));
            let harm = named.or_else(|| (index == 0 && !has_goal).then(|| greatest_harm(evidence)));
            explain(evidence.session, harm?, began)
        };
        let note = task.notes.iter().position(|(when, _)| evidence.holds(when));
        Score {
            stars: earned as u8,
            causes: stars.iter().enumerate().map(cause).collect(),
            checks,
            note: note.filter(|_| earned < Challenge::STARS),
            day: (began, evidence.session.now()),
        }
    }
}

/// The harm that puts `measure` out of its range.
fn harm_in(measure: Measure, evidence: &Evidence) -> Option<Harm> {
    match measure {
        Measure::Sold => Some(greatest_harm(evidence)),
        Measure::TurnedAway => Some(Harm::TurnedAway),
        Measure::Unconfirmed => Some(Harm::Unconfirmed),
        Measure::Lost => Some(Harm::Lost),
        Measure::MostRequests => Some(Harm::Imbalance),
        _ => None,
    }
}

fn greatest_harm(evidence: &Evidence) -> Harm {
    let total = evidence.session.world().requests().sales().total();
    if total.lost > total.turned_away.max(total.unconfirmed) {
        Harm::Lost
    } else if total.unconfirmed > total.turned_away {
        Harm::Unconfirmed
    } else {
        Harm::TurnedAway
    }
}
