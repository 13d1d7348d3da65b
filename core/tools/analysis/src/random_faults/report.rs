//! Exploration results: a [`SeedReport`] for each seed, and a [`Summary`] table for all of them.

use std::fmt;

use hashslot_sim::checker::invariant::Violation;

use super::schedule::Fault;

/// The result of exploring one seed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeedReport {
    /// The seed of the run.
    pub seed: u64,
    /// The invariant violations; empty in a correct run.
    pub broken: Vec<Violation>,
    /// The count of each fault, in the order of [`Fault::all`]. Failed operator commands are not
    /// counted.
    pub faults: [u32; Fault::COUNT],
    /// The number of steps that were rejected.
    pub refused: u32,
    /// The number of promotions of a replica.
    pub failovers: u32,
    /// Whether the nodes finally agree except on slots that no node claims any more.
    pub has_lost_slots: bool,
    /// The number of workload writes that were acknowledged.
    pub writes_acknowledged: u64,
    /// The count of each hazard category, in the order of
    /// [`hashslot_sim::checker::hazard::Hazard::CATEGORIES`].
    pub hazards: Vec<(&'static str, u32)>,
    /// The digest of the run.
    pub digest: u64,
}

/// The aggregated results of exploring many seeds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// The number of runs.
    pub runs: u64,
    /// The number of runs with at least one completed failover.
    pub with_failover: u64,
    /// The total number of failovers.
    pub failovers: u64,
    /// The seeds in which slots were lost.
    pub lost_slots: Vec<u64>,
    /// The total number of rejected steps.
    pub refused: u64,
    /// The total number of acknowledged workload writes.
    pub writes_acknowledged: u64,
    /// The total count of each fault, in the order of `Fault::all`.
    pub faults: [u64; Fault::COUNT],
    /// The total count of each hazard category.
    pub hazards: Vec<(&'static str, u64)>,
    /// All invariant violations, each with its seed.
    pub broken: Vec<(u64, Violation)>,
}

impl Summary {
    /// Adds the result of one seed.
    pub fn add(&mut self, run: &SeedReport) {
        self.runs += 1;
        self.with_failover += u64::from(run.failovers > 0);
        self.failovers += u64::from(run.failovers);
        self.lost_slots.extend(run.has_lost_slots.then_some(run.seed));
        self.refused += u64::from(run.refused);
        self.writes_acknowledged += run.writes_acknowledged;
        for (sum, &count) in self.faults.iter_mut().zip(&run.faults) {
            *sum += u64::from(count);
        }
        for &(name, count) in &run.hazards {
            match self.hazards.iter_mut().find(|(known, _)| *known == name) {
                Some((_, sum)) => *sum += u64::from(count),
                None => self.hazards.push((name, u64::from(count))),
            }
        }
        self.broken.extend(run.broken.iter().map(|broken| (run.seed, broken.clone())));
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut row = |name: &str, count: u64| writeln!(f, "{name:<24}{count:>12}");
        row("runs", self.runs)?;
        row("runs with a failover", self.with_failover)?;
        row("failovers", self.failovers)?;
        row("acknowledged writes", self.writes_acknowledged)?;
        for (fault, &count) in Fault::all().zip(&self.faults) {
            row(fault.name(), count)?;
        }
        row("refused steps", self.refused)?;
        for &(name, count) in &self.hazards {
            row(name, count)?;
        }
        row("runs that lose slots", self.lost_slots.len() as u64)?;
        row("broken invariants", self.broken.len() as u64)?;
        for seed in &self.lost_slots {
            writeln!(f, "seed {seed}: slots that nobody claims in the end")?;
        }
        for (seed, broken) in &self.broken {
            let at = broken.at.since(hashslot_base::Time::ZERO);
            writeln!(f, "seed {seed}: {} at {at}: {}", broken.name, broken.detail)?;
        }
        Ok(())
    }
}
