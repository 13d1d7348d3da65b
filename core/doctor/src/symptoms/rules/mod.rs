//! The rules that detect symptoms in the evidence, one module for each source or subject.
//!
//! To add a symptom, add a row here, and its sentences to `catalog`.

mod cluster;
mod errors;
mod full_sync;
mod info;
mod log_rule;
mod replica;
mod resources;
mod sentinel;
mod settings;
mod startup;

use super::evidence::Evidence;
use super::sighting::Sighting;

/// Applies all rules. Their order breaks ties between matches that are otherwise equal.
pub fn sightings(evidence: &Evidence) -> Vec<Sighting> {
    let of_one_log = [
        startup::sightings,
        replica::sightings,
        full_sync::sightings,
        resources::sightings,
        sentinel::sightings,
    ];
    let logs = evidence.logs.iter();
    logs.flat_map(|log| of_one_log.iter().flat_map(move |rules| rules(log)))
        .chain(cluster::sightings(&evidence.logs))
        .chain(evidence.infos.iter().flat_map(info::sightings))
        .chain(errors::sightings(evidence))
        .chain(evidence.settings.iter().flat_map(settings::sightings))
        .collect()
}
