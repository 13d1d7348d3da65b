//! The search study: tries seeds until it has a short run for every wanted property.
//!
//! Two kinds of round alternate. One plays a batch of seeds. The next minimises the first run found
//! for each property and writes it as a lesson.

mod finding;
mod lesson_text;
pub(crate) mod property;
mod reorder;
mod scenarios;
pub(crate) mod searcher;

use hashslot_lab::view::counted;

use crate::{Job, Outcome, Quarry, Study, Tactic, Terrain};

pub use finding::Found;
pub use lesson_text::Story;

/// The number of seeds played before their runs are minimised.
const SEEDS_AT_ONCE: u64 = 32;
/// A result with more faults is hard to follow, so the search for a shorter one continues.
const FAULTS_MAX: usize = 4;

/// The seeds of a search: `count` of them, starting at `first`, `stride` apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seeds {
    /// The first seed.
    pub first: u64,
    /// The difference between consecutive seeds.
    pub stride: u64,
    /// The maximum number of seeds to try.
    pub count: u64,
}

/// A search over seeds for minimal runs, with its results so far.
pub struct Search {
    terrain: Terrain,
    tactic: Tactic,
    seeds: Seeds,
    wanted: Vec<Quarry>,
    /// The number of seeds played; `runs` counts their runs.
    played: u64,
    runs: u64,
    /// The properties and seeds whose runs are waiting to be minimised.
    leads: Vec<(Quarry, u64)>,
    found: Vec<Found>,
}

impl Search {
    /// Creates a search. Fails if the cluster specification is invalid or a condition names a
    /// missing node.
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

    /// The best result so far for each property.
    pub fn found(&self) -> &[Found] {
        &self.found
    }

    /// Iterates over the results that are short enough to be final.
    pub fn settled(&self) -> impl Iterator<Item = &Found> {
        self.found.iter().filter(|found| found.faults <= FAULTS_MAX)
    }

    /// Iterates over the wanted properties that have no result yet.
    pub fn missing(&self) -> impl Iterator<Item = Quarry> {
        self.wanted.iter().copied().filter(|&one| self.found.iter().all(|it| it.trouble != one))
    }

    /// The number of seeds played so far.
    pub fn seeds_played(&self) -> u64 {
        self.played
    }

    /// Stops trying new seeds. Runs already found are still minimised.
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

/// Finds and minimises a seed's run that exhibits a property; `None` if there is none.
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
