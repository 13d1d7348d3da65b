//! The trials of Why: reruns of a recorded session, judged by a symptom.

use std::collections::BTreeMap;

use hashslot_sim::session::rerun::{EventBudget, Recording};
use hashslot_sim::step::{AddressStep, DiskState, Step};

use super::candidates::{self, Candidate};
use super::search::{End, Trials};
use super::symptom::{Ending, GoodEnd, Symptom};
use crate::sorting::Arrange;

pub struct Reruns<'a> {
    recording: &'a Recording,
    candidates: &'a [Candidate],
    symptom: &'a Symptom,
    budget: &'a mut EventBudget,
    /// The runs under other seeds, by the step at which they begin and by their seed.
    reseeded: BTreeMap<(usize, u64), Recording>,
    /// For each candidate, the end of the last good trial without it under the real seed.
    good_ends: BTreeMap<usize, GoodEnd>,
    /// For each candidate, the restarts with a new identity or an empty disk that depend on it.
    pub companions: BTreeMap<usize, Vec<usize>>,
    /// The candidates without which the symptom is exactly the same.
    pub cleared: Vec<usize>,
}

impl<'a> Reruns<'a> {
    pub fn new(
        recording: &'a Recording,
        candidates: &'a [Candidate],
        symptom: &'a Symptom,
        budget: &'a mut EventBudget,
    ) -> Reruns<'a> {
        let (reseeded, good_ends, companions, cleared) = Default::default();
        Reruns { recording, candidates, symptom, budget, reseeded, good_ends, companions, cleared }
    }

    pub fn good_end_without(&self, candidate: usize) -> GoodEnd {
        self.good_ends.get(&candidate).copied().unwrap_or(GoodEnd::Gone)
    }

    /// The numbers in the script of these candidates, in order.
    fn numbers(&self, chosen: &[usize]) -> Vec<usize> {
        let all = chosen.iter().flat_map(|&index| &self.candidates[index].numbers);
        let mut numbers: Vec<usize> = all.copied().collect();
        numbers.sort_unstable();
        numbers
    }
}

impl Trials for Reruns<'_> {
    const SEEDS: u64 = 4;

    fn without(&mut self, removed: &[usize], seed: u64) -> Option<End> {
        let numbers = self.numbers(removed);
        // A reseeded recording has its seed already, and the times that its steps had under it.
        let (recording, new_seed) = match self.reseeded.get(&(numbers[0], seed)) {
            Some(reseeded) => (reseeded, 0),
            None => (self.recording, seed),
        };
        let rerun = recording.without(&numbers, new_seed, self.budget)?;
        let is_replaced = self.symptom.is_replaced_in(&rerun.world);
        let ending = self.symptom.judge(rerun.world, self.budget)?;
        // Without a restart, its node stays down. That is as bad, but it is another problem.
        let step_of = |number: usize| self.recording.step(number).map(|recorded| &recorded.step);
        let is_restart = step_of(numbers[0]).is_some_and(|step| restart_of(step).is_some());
        if let (&[single], 0, Ending::Same) = (removed, seed, ending)
            && !is_replaced
            && !is_restart
        {
            self.cleared.push(single);
        }
        let Ending::Good(good_end) = ending else { return Some(ending.into()) };

        // A later step that now fails is missing too, like the restart after a kill. The trial
        // proves something only if its absence does not explain the good end by itself.
        let is_needed = |number: &usize| {
            self.recording.step(*number).is_some_and(|recorded| {
                let step = &recorded.step;
                let is_data = step.sent_command().is_some() && !candidates::is_change(step);
                !is_data && !candidates::is_repair(step)
            })
        };
        let failed: Vec<usize> = rerun.newly_failed.into_iter().filter(is_needed).collect();
        if !failed.is_empty() {
            let control = recording.without(&failed, new_seed, self.budget)?;
            if let Ending::Good(_) = self.symptom.judge(control.world, self.budget)? {
                return Some(End::Other);
            }
        }

        if seed == 0 {
            let is_harmful = |number: &usize| step_of(*number).and_then(restart_of) == Some(true);
            self.companions.insert(removed[0], failed.into_iter().filter(is_harmful).collect());
            self.good_ends.extend(removed.iter().map(|&candidate| (candidate, good_end)));
        }
        Some(End::Good)
    }

    fn can_repeat(&self, suspects: &[usize]) -> bool {
        self.recording.can_repeat(self.numbers(suspects)[0], Self::SEEDS, self.budget)
    }

    fn with(&mut self, suspects: &[usize], seed: u64) -> Option<End> {
        let first = self.numbers(suspects)[0];
        let recording = self.recording.reseeded(first, seed, self.budget)?;
        let ending = self.symptom.judge(recording.end.clone(), self.budget)?;
        self.reseeded.insert((first, seed), recording);
        Some(ending.into())
    }

    fn since_last_good(&mut self) -> Option<Vec<usize>> {
        let mut latest_first: Vec<usize> = (0..self.candidates.len()).collect();
        latest_first.arrange_by(|&index| std::cmp::Reverse(self.candidates[index].numbers[0]));

        for (count, &index) in latest_first.iter().enumerate() {
            let before = self.recording.step(self.candidates[index].numbers[0])?.world_before()?;
            if let Ending::Good(_) = self.symptom.judge(before.clone(), self.budget)? {
                return Some(latest_first[..=count].to_vec());
            }
        }
        Some(Vec::new())
    }

    fn was_good_at_first(&mut self) -> Option<bool> {
        let ending = self.symptom.judge_now(&self.recording.start, self.budget)?;
        Some(matches!(ending, Ending::Good(_)))
    }
}

/// If `step` is a restart: whether the node loses data, its ID or its address.
fn restart_of(step: &Step) -> Option<bool> {
    match step {
        Step::Restart { data, .. } => Some(*data != DiskState::Keep),
        Step::Address(AddressStep::Restart { .. }) => Some(true),
        _ => None,
    }
}
