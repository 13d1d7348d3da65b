//! The search for the steps that a symptom needs.
//!
//! Each candidate is left out by itself. If none of these trials ends well, several steps can each
//! be enough, so a set whose removal helps is minimised by delta debugging.
//!
//! A removal also shifts timing, and so can change a result that was chance. So a step is named
//! only if its removal also helps under other seeds, in which the run with the step ends badly.

use std::ops::Range;

/// The maximum number of steps that a conclusion names.
const NAMED_MAX: usize = 3;
/// The number of other seeds under which a removal must help, if the symptom always occurs.
const CONFIRMATIONS: u64 = 2;
/// The number of other seeds in which a symptom must occur again, if it does not always.
const REPEATS_MIN: u64 = 3;

/// The end of a trial.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The symptom is there.
    Same,
    /// The symptom is gone, and nothing else has taken its place.
    Good,
    /// The run has ended in a third way, or the trial proves nothing.
    Other,
}

/// Runs the trials of one experiment. Candidates are numbered from 0, the likeliest first. Each
/// method returns `None` once the budget is spent.
pub trait Trials {
    /// The number of other seeds that show whether the symptom depends on chance.
    const SEEDS: u64;

    /// Runs without the candidates `removed`. The seed 0 is that of the real run.
    fn without(&mut self, removed: &[usize], seed: u64) -> Option<End>;

    /// Whether the budget allows [`Trials::with`] under each seed.
    fn can_repeat(&self, _suspects: &[usize]) -> bool {
        true
    }

    /// Runs with all steps, under the seed that `without` uses for `suspects`.
    fn with(&mut self, suspects: &[usize], seed: u64) -> Option<End>;

    /// The candidates since things were last well; empty if they never were.
    fn since_last_good(&mut self) -> Option<Vec<usize>>;

    /// Whether things were well before the first step.
    fn was_good_at_first(&mut self) -> Option<bool>;
}

/// The result of an experiment. `S` identifies a step.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "fields are described with their variant")]
pub enum Conclusion<S> {
    /// Leaving out any one of the `steps` gives the good end.
    Needed { steps: Vec<S>, chance: Option<Chance> },
    /// Only leaving out all of the `steps` gives the good end.
    EachEnough { steps: Vec<S>, chance: Option<Chance> },
    /// The symptom is too rare under other seeds to test a step.
    Chance(Chance),
    /// Things were never well, with or without the candidates.
    NoStep,
    /// No trial has shown the cause.
    Unclear,
    /// The budget has ended before a conclusion.
    Untried,
}

/// How often the same steps gave the same result under other seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chance {
    /// The runs with the same result.
    pub repeats: u64,
    /// All runs.
    pub runs: u64,
}

/// The result of repeating a good trial under other seeds.
enum Check {
    Confirmed(Option<Chance>),
    /// The removal has helped by luck. The symptom may depend on chance too.
    Unconfirmed(Option<Chance>),
}

impl<S> Conclusion<S> {
    /// The steps that it names.
    pub fn steps(&self) -> &[S] {
        match self {
            Conclusion::Needed { steps, .. } | Conclusion::EachEnough { steps, .. } => steps,
            _ => &[],
        }
    }

    /// Converts each named step.
    pub fn map<T>(self, convert: impl FnMut(S) -> T) -> Conclusion<T> {
        match self {
            Conclusion::Needed { steps, chance } => {
                Conclusion::Needed { steps: steps.into_iter().map(convert).collect(), chance }
            }
            Conclusion::EachEnough { steps, chance } => {
                Conclusion::EachEnough { steps: steps.into_iter().map(convert).collect(), chance }
            }
            Conclusion::Chance(chance) => Conclusion::Chance(chance),
            Conclusion::NoStep => Conclusion::NoStep,
            Conclusion::Unclear => Conclusion::Unclear,
            Conclusion::Untried => Conclusion::Untried,
        }
    }
}

/// Finds the steps that the symptom needs, among `count` candidates.
pub fn search(trials: &mut impl Trials, count: usize) -> Conclusion<usize> {
    let mut needed = Vec::new();
    let mut chance = None;
    let mut is_complete = true;
    for candidate in 0..count {
        let checked = match trials.without(&[candidate], 0) {
            Some(End::Good) => check(trials, &[candidate]),
            Some(End::Same | End::Other) => continue,
            None => None,
        };
        match checked {
            // The few seeds of this check have missed the chance that the main step's has shown, so
            // they can have missed that the removal helps only by luck.
            Some(Check::Confirmed(None)) if !needed.is_empty() && chance.is_some() => {}
            Some(Check::Confirmed(own)) => {
                // The chance that is reported is that of the main step.
                if needed.is_empty() {
                    chance = own;
                }
                needed.push(candidate);
            }
            Some(Check::Unconfirmed(own)) if needed.is_empty() => chance = chance.or(own),
            Some(Check::Unconfirmed(_)) => {}
            None => is_complete = false,
        }
        if needed.len() == NAMED_MAX || !is_complete {
            break;
        }
    }

    match chance {
        _ if !needed.is_empty() => Conclusion::Needed { steps: needed, chance },
        Some(chance) => Conclusion::Chance(chance),
        None if is_complete => search_sets(trials, count).unwrap_or(Conclusion::Untried),
        None => Conclusion::Untried,
    }
}

/// Searches for several steps of which each is enough.
fn search_sets(trials: &mut impl Trials, count: usize) -> Option<Conclusion<usize>> {
    // Leaving out all candidates would also leave out those that built the cluster.
    let recent = trials.since_last_good()?;
    let was_never_good = recent.is_empty() && !trials.was_good_at_first()?;
    let mut sets = vec![recent, (0..count).collect()];
    sets.dedup();

    for set in sets.into_iter().filter(|set| set.len() > 1) {
        if trials.without(&set, 0)? != End::Good {
            continue;
        }
        let steps = minimize(trials, &set)?;
        if !(2..=NAMED_MAX + 1).contains(&steps.len()) {
            return Some(Conclusion::Unclear);
        }
        return Some(match check(trials, &steps)? {
            Check::Confirmed(chance) => Conclusion::EachEnough { steps, chance },
            Check::Unconfirmed(chance) => chance.map_or(Conclusion::Unclear, Conclusion::Chance),
        });
    }
    Some(if was_never_good { Conclusion::NoStep } else { Conclusion::Unclear })
}

/// Puts back every step of `removed` that the good end tolerates.
fn minimize(trials: &mut impl Trials, removed: &[usize]) -> Option<Vec<usize>> {
    let mut is_spent = false;
    let smallest = ddmin(removed, |removed, put_back| {
        let rest = [&removed[..put_back.start], &removed[put_back.end..]].concat();
        // Each single step was tried already.
        if rest.len() < 2 || is_spent {
            return None;
        }
        let end = trials.without(&rest, 0);
        is_spent = end.is_none();
        (end? == End::Good).then_some(rest)
    });
    (!is_spent).then_some(smallest)
}

/// Repeats the good trial without `suspects` under other seeds, beside the run with them.
fn check<T: Trials>(trials: &mut T, suspects: &[usize]) -> Option<Check> {
    // A step such as a large reshard costs too much to repeat, but the run without it is cheap.
    let seeds = if trials.can_repeat(suspects) { T::SEEDS } else { 0 };
    let mut ends = Vec::new();
    for seed in 1..=seeds {
        ends.push(trials.with(suspects, seed)?);
    }

    // If the run can end well by chance, so can the trial. It then takes many more to tell.
    let can_end_well = ends.contains(&End::Good);
    if can_end_well {
        for seed in T::SEEDS + 1..=3 * T::SEEDS {
            let Some(end) = trials.with(suspects, seed) else { break };
            ends.push(end);
        }
    }
    let count = |wanted: End| ends.iter().filter(|&&end| end == wanted).count() as u64;
    let (repeats, runs) = (count(End::Same), ends.len() as u64);
    let chance = (repeats < runs).then_some(Chance { repeats, runs });
    if can_end_well && (runs - count(End::Good) < REPEATS_MIN || runs < 3 * T::SEEDS) {
        return Some(Check::Unconfirmed(chance));
    }

    let confirmations = match runs {
        0 => T::SEEDS,
        _ if can_end_well => runs,
        _ => CONFIRMATIONS,
    };
    for seed in 1..=confirmations {
        match trials.without(suspects, seed) {
            Some(End::Good) => {}
            None if !can_end_well => return None,
            None | Some(End::Same | End::Other) => return Some(Check::Unconfirmed(chance)),
        }
    }
    Some(Check::Confirmed(chance))
}

/// Minimises `steps` by delta debugging (Zeller and Hildebrandt 2002). `remove` returns the steps
/// without a range if they still reproduce the failure, and `None` otherwise. Ranges start at half
/// of the steps, and end with single steps.
pub fn ddmin<T: Clone>(
    steps: &[T],
    mut remove: impl FnMut(&[T], Range<usize>) -> Option<Vec<T>>,
) -> Vec<T> {
    let mut kept = steps.to_vec();
    let mut length = kept.len().div_ceil(2);
    while length > 0 {
        let mut from = 0;
        while from < kept.len() {
            let to = (from + length).min(kept.len());
            match remove(&kept, from..to) {
                Some(less) if less.len() < kept.len() => kept = less,
                _ => from = to,
            }
        }
        length /= 2;
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Trials whose end is a function of the removed candidates and the seed.
    struct Model<F>(F);

    impl<F: Fn(&[usize], u64) -> bool> Trials for Model<F> {
        const SEEDS: u64 = 4;

        fn without(&mut self, removed: &[usize], seed: u64) -> Option<End> {
            Some(if self.0(removed, seed) { End::Good } else { End::Same })
        }

        fn with(&mut self, _: &[usize], seed: u64) -> Option<End> {
            self.without(&[], seed)
        }

        fn since_last_good(&mut self) -> Option<Vec<usize>> {
            Some((0..6).collect())
        }

        fn was_good_at_first(&mut self) -> Option<bool> {
            Some(true)
        }
    }

    fn conclude(is_good: impl Fn(&[usize], u64) -> bool) -> Conclusion<usize> {
        search(&mut Model(is_good), 6)
    }

    #[test]
    fn a_removal_that_helps_under_one_seed_only_is_not_named() {
        assert_eq!(conclude(|removed, seed| removed == [2] && seed == 0), Conclusion::Unclear);
    }

    #[test]
    fn a_step_that_only_shifts_a_coin_toss_is_not_named() {
        let found = conclude(|removed, seed| (seed + removed.len() as u64) % 2 == 1);
        assert_eq!(found, Conclusion::Chance(Chance { repeats: 6, runs: 12 }));
    }

    #[test]
    fn a_step_that_chance_needs_is_named_with_the_chance() {
        let found = conclude(|removed, seed| removed.contains(&3) || seed % 2 == 1);
        let chance = Some(Chance { repeats: 6, runs: 12 });
        assert_eq!(found, Conclusion::Needed { steps: vec![3], chance });
    }

    #[test]
    fn steps_of_which_each_is_enough_are_named_together() {
        let found = conclude(|removed, _| [1, 4].iter().all(|step| removed.contains(step)));
        assert_eq!(found, Conclusion::EachEnough { steps: vec![1, 4], chance: None });
    }
}
