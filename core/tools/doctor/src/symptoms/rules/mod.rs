//! Finds symptoms in the evidence: by the signs of the records, and by detectors for those that
//! only a sequence of events or a comparison of several parts shows.

mod addresses;
mod cluster;
mod connection;
mod context;
mod deployment;
mod errors;
mod files;
mod full_sync;
mod info;
mod operator;
mod replica;
mod sentinel;
mod startup;

use super::evidence::{Evidence, History};
use super::record::{Record, Sign};
use super::sighting::{Sighting, Source};

/// Returns all symptoms, in no particular order.
pub fn sightings(evidence: &Evidence, records: &[&Record]) -> Vec<(Source, Sighting)> {
    let down_after_ms =
        evidence.deployment.as_ref().and_then(|deployment| deployment.down_after_ms);
    let of_log = |log| {
        [
            startup::sightings(log),
            replica::sightings(log),
            full_sync::sightings(log),
            sentinel::sightings(log, down_after_ms),
        ]
    };
    let detected = [
        (Source::Log, evidence.logs.iter().flat_map(of_log).flatten().collect()),
        (Source::Log, cluster::sightings(&evidence.logs)),
        (Source::State, evidence.infos.iter().filter_map(info::cluster_state).collect()),
        (Source::State, deployment::sightings(evidence)),
        (Source::State, addresses::sightings(evidence)),
        (Source::State, files::sightings(evidence)),
        (Source::Error, operator::sightings(evidence)),
        (Source::Error, Vec::from_iter(connection::sighting(evidence))),
    ];
    let signs = records.iter().flat_map(|record| record.signs);
    let all = signs.map(|sign| matches(sign, evidence)).chain(detected);
    let mut found: Vec<(Source, Sighting)> =
        all.flat_map(|(source, found)| found.into_iter().map(move |seen| (source, seen))).collect();

    for (_, seen) in &mut found {
        seen.symptom = context::after_reset(seen.symptom, &evidence.paste.topics);
    }
    found
}

fn matches(sign: &'static Sign, evidence: &Evidence) -> (Source, Vec<Sighting>) {
    let in_logs = |find: &dyn Fn(&History) -> Option<Sighting>| {
        (Source::Log, evidence.logs.iter().filter_map(find).collect())
    };
    match sign {
        Sign::Log(rule) => in_logs(&|log| rule.anywhere(log)),
        Sign::Open(rules) => in_logs(&|log| Some(rules.present(log)?.0)),
        Sign::OpenAtPeer(rules) => {
            in_logs(&|log| rules.present(log).map(|(seen, last)| seen.peer(last.address())))
        }
        Sign::OpenOrOver(rules) => in_logs(&|log| Some(rules.present_or_over(log)?.0)),
        Sign::Info(tests, symptom) => {
            let find = |reply| info::sighting(reply, tests, *symptom);
            (Source::State, evidence.infos.iter().filter_map(find).collect())
        }
        Sign::Error(kinds, symptom) => {
            let find = |&kind| errors::sighting(evidence, kind, *symptom);
            (Source::Error, kinds.iter().filter_map(find).collect())
        }
        Sign::Setting(symptom, names, applies) => {
            // Nodes usually share their settings, so only the first that matches is named.
            let first = evidence.settings.iter().find(|settings| applies(settings));
            let found = first.map(|settings| {
                let quotes = names.iter().filter_map(|name| settings.quote(name));
                Sighting::new(*symptom, settings.node()).quoting(quotes)
            });
            (Source::Settings, Vec::from_iter(found))
        }
    }
}
