//! The former module `explore`; see [`crate::analysis`].

pub use hashslot_analysis::random_faults::{
    AGREEMENT, FAULTS_FOR, Fault, HEAL_FOR, Run, Summary, Timed, explore, play, schedule, setup,
};
pub use hashslot_analysis::{
    Act, Cost, Course, Find, Fork, Ground, Quarry, Scouted, Tactic, Then, measure, shrink,
};
pub use hashslot_sim::checker::Auditor;
