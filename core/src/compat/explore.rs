//! The former module `explore`; see [`crate::analysis`].

pub use hashslot_analysis::random_faults::{
    AGREEMENT, FAULT_PHASE as FAULTS_FOR, Fault, HEAL_PHASE as HEAL_FOR, Summary, explore, play,
    schedule, setup,
};
pub use hashslot_analysis::{
    Continuation as Then, Cost, Fork, Property as Quarry, SearchStrategy as Tactic, measure, shrink,
};
pub use hashslot_sim::checker::Auditor;

#[deprecated(note = "renamed to `DelayedStep`")]
pub type Act = hashslot_analysis::DelayedStep;
#[deprecated(note = "renamed to `FailedRun`")]
pub type Course = hashslot_analysis::FailedRun;
#[deprecated(note = "renamed to `MinimalRun`")]
pub type Find = hashslot_analysis::MinimalRun;
#[deprecated(note = "renamed to `SeededCluster`")]
pub type Ground = hashslot_analysis::SeededCluster;
#[deprecated(note = "renamed to `SeedReport`")]
pub type Run = hashslot_analysis::random_faults::SeedReport;
#[deprecated(note = "renamed to `Candidates`")]
pub type Scouted = hashslot_analysis::Candidates;
#[deprecated(note = "renamed to `TimedStep`")]
pub type Timed = hashslot_analysis::random_faults::TimedStep;
