//! One record for each problem, in a module for each subject. `record` has their grammar.
//!
//! The order of the modules and of their records has no meaning. The sentence of a problem that
//! Why knows comes from `hashslot_diagnosis`.

mod addresses;
mod clients;
mod cluster;
mod containers;
mod failover;
mod full_sync;
mod mistakes;
mod persistence;
mod refusals;
mod replication;
mod resources;
mod sentinel;
mod sentinel_failover;
mod settings;
mod startup;
mod tools;

pub use addresses::*;
pub use clients::*;
pub use cluster::*;
pub use containers::*;
pub use failover::*;
pub use full_sync::*;
pub use mistakes::*;
pub use refusals::*;
pub use replication::*;
pub use sentinel::*;
pub use sentinel_failover::*;
pub use settings::*;
pub use startup::*;
pub use tools::*;

use hashslot_message::{Arg, Sentence, message, plural, sentence};

use super::action::Action;
use super::action::Command::{Node, Peer, SeedNode, Sentinel, Shell};
use super::effects::*;
use super::evidence::Scope;
use super::log_rule::{Alternatives, rule};
use super::record::Test::{self, Above, Below, Has, Is, IsNot, Reaches};
use super::record::{Advice, Cause, Definition, Problem, Record, Sign, Tests, records};
use super::symptom::*;
use super::terms::{Terms, slot_count};
use crate::errors::{ClientOption, ErrorKind};
use crate::report::Severity;
use crate::sentinel::Remedy;

pub const SLOTS: u64 = 16_384;

pub fn all() -> Vec<&'static Record> {
    let subjects = [
        addresses::RECORDS,
        clients::RECORDS,
        cluster::RECORDS,
        containers::RECORDS,
        failover::RECORDS,
        full_sync::RECORDS,
        mistakes::RECORDS,
        persistence::RECORDS,
        refusals::RECORDS,
        replication::RECORDS,
        resources::RECORDS,
        sentinel::RECORDS,
        sentinel_failover::RECORDS,
        settings::RECORDS,
        startup::RECORDS,
        tools::RECORDS,
    ];
    subjects.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::symptoms::evidence::Subject;
    use crate::symptoms::terms::Details;

    #[test]
    fn a_node_without_a_name_is_capitalised_only_at_the_start_of_a_sentence() {
        let (unnamed, details) = (Subject::default(), Details::default());
        let terms = Terms::new(&unnamed, &unnamed, &details);
        let definitions = all().into_iter().flat_map(|record| record.definitions);
        for text in definitions.map(|definition| (definition.sentence)(&terms).english()) {
            for sentence in text.split(". ") {
                assert!(!sentence.starts_with("the ") && !sentence.contains(" The "), "{text}");
                assert!(!sentence.contains("master the master"), "{text}");
            }
        }
    }
}
