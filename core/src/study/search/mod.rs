//! The search: seed after seed, until there is a short run for all that is wanted.
//!
//! Rounds take turns. One plays some seeds (`explore::hunt`). The next makes the first run short in
//! which something came true, and writes it as a lesson (`found`, with the words of `story`).

mod found;
mod story;

use super::{Job, Outcome, Study, Terrain};
use crate::explore::{Quarry, Tactic};
use crate::view::counted;

pub use found::Found;
pub use story::Story;

/// So many seeds are played before their runs are made short.
const SEEDS_AT_ONCE: u64 = 32;
/// A find with more faults is hard to follow, so the search for a shorter one continues.
const FAULTS_MAX: usize = 4;

/// The seeds of a search: `count` of them, from `first` on, `stride` apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seeds {
    pub first: u64,
    pub stride: u64,
    pub count: u64,
}

/// A search, and what it has found so far.
pub struct Search {
    terrain: Terrain,
    tactic: Tactic,
    seeds: Seeds,
    wanted: Vec<Quarry>,
    /// How many seeds were played, and how many runs these were.
    played: u64,
    runs: u64,
    /// The seeds whose runs are to be made short.
    leads: Vec<(Quarry, u64)>,
    found: Vec<Found>,
}

impl Search {
    /// The error says what is wrong with the terrain, or with a condition on it.
    pub fn new(
        terrain: Terrain,
        tactic: Tactic,
        seeds: Seeds,
        quarries: &[Quarry],
    ) -> Result<Search, String> {
        let setup = terrain.setup(seeds.first)?;
        let (first, last) = (setup.first_port, setup.first_port + setup.nodes() - 1);
        let mut wanted = Vec::new();
        for quarry in quarries {
            if let Quarry::Condition(condition) = quarry
                && let Some(port) =
                    condition.ports().iter().find(|port| !(first..=last).contains(&port.number()))
            {
                return Err(format!("there is no node {port}: the nodes are {first} to {last}"));
            }
            if !wanted.contains(quarry) {
                wanted.push(*quarry);
            }
        }
        Ok(Search {
            terrain,
            tactic,
            seeds,
            wanted,
            played: 0,
            runs: 0,
            leads: Vec::new(),
            found: Vec::new(),
        })
    }

    /// The best find of each trouble so far.
    pub fn found(&self) -> &[Found] {
        &self.found
    }

    /// The finds that are short enough: the search does not replace them.
    pub fn settled(&self) -> impl Iterator<Item = &Found> {
        self.found.iter().filter(|found| found.faults <= FAULTS_MAX)
    }

    /// What has no find at all.
    pub fn missing(&self) -> impl Iterator<Item = Quarry> {
        self.wanted.iter().copied().filter(|&one| self.found.iter().all(|it| it.trouble != one))
    }

    pub fn seeds_played(&self) -> u64 {
        self.played
    }

    /// Plays no further seed. What has come true so far is still made short.
    pub fn wind_up(&mut self) {
        self.seeds.count = self.played;
    }
}

impl Study for Search {
    fn round(&mut self) -> Vec<Job> {
        let (terrain, tactic, Seeds { first, stride, count }) =
            (self.terrain, self.tactic, self.seeds);
        if !self.leads.is_empty() {
            return self
                .leads
                .drain(..)
                .map(|(quarry, seed)| Job::Shorten { terrain, seed, tactic, quarry })
                .collect();
        }
        let mut wanted = self.wanted.clone();
        wanted.retain(|&one| self.settled().all(|found| found.trouble != one));
        let numbers =
            (self.played..count.min(self.played + SEEDS_AT_ONCE)).filter(|_| !wanted.is_empty());
        let seeds = numbers.map(|number| first.wrapping_add(number.wrapping_mul(stride)));
        seeds.map(|seed| Job::Scout { terrain, seed, tactic, wanted: wanted.clone() }).collect()
    }

    fn take(&mut self, outcome: Outcome) {
        match outcome {
            Outcome::Scouted { seed, mut seen, runs } => {
                self.played += 1;
                self.runs += runs;
                seen.retain(|&quarry| self.leads.iter().all(|lead| lead.0 != quarry));
                self.leads.extend(seen.into_iter().map(|quarry| (quarry, seed)));
            }
            Outcome::Shortened(Some(found)) => found.keep_best(&mut self.found),
            _ => {}
        }
    }

    fn progress(&self) -> String {
        let (runs, seeds) = (counted(self.runs, "run"), counted(self.played, "seed"));
        format!("{runs} of {seeds}, found {} of {}", self.found.len(), self.wanted.len())
    }
}

/// The run of a seed in which something comes true, as short as it can be.
pub(super) fn shorten(
    terrain: &Terrain,
    seed: u64,
    tactic: Tactic,
    quarry: Quarry,
) -> Result<Option<Found>, String> {
    let ground = terrain.ground(seed)?;
    let lead = ground.scout(tactic, &[quarry]).leads.pop();
    let find = lead.and_then(|(_, acts)| ground.shorten(quarry, &acts));
    find.map(|find| Found::of(&terrain.setup(seed)?, &find)).transpose()
}
