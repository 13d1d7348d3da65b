//! Mistakes in the commands of an operator that only an error and its surroundings show together.

use crate::errors::ErrorKind;
use crate::paste::{PartKind, Row, Table, Topic};
use crate::symptoms::evidence::{ClientError, Evidence, Subject};
use crate::symptoms::record::Cause;
use crate::symptoms::records::{
    BAD_RESHARD_NODE, EMPTY_MASTER_SKIPPED, NOT_CONFIRMED, REMOVED_NODE_DOWN,
};
use crate::symptoms::sighting::Sighting;

pub fn sightings(evidence: &Evidence) -> Vec<Sighting> {
    let rules = [removed_node_down, bad_reshard_node, empty_master_skipped, not_confirmed];
    rules.iter().filter_map(|rule| rule(evidence)).collect()
}

fn error<'e, 'a>(evidence: &'e Evidence<'a>, kind: ErrorKind) -> Option<&'e ClientError<'a>> {
    evidence.errors.iter().find(|error| error.kind == kind)
}

/// The nodes that redis-cli has listed last.
fn last_check<'a>(evidence: &Evidence<'a>) -> Option<&'a Table> {
    evidence.paste.tables.iter().rfind(|table| table.kind == PartKind::ClusterCheck)
}

/// `del-node` looks for the id only among the nodes that answer.
fn removed_node_down(evidence: &Evidence) -> Option<Sighting> {
    let unknown = error(evidence, ErrorKind::NoSuchNode)?;
    let failure = evidence.errors.iter().find(|error| error.is_connect_failure())?;
    let sighting = Sighting::new(REMOVED_NODE_DOWN, failure.node().unwrap_or_default());
    Some(sighting.quoting([failure.quote, unknown.quote]))
}

/// The list above the error shows whether the id is that of a replica.
fn bad_reshard_node(evidence: &Evidence) -> Option<Sighting> {
    let error = error(evidence, ErrorKind::BadReshardNode)?;
    let is_named = |row: &&Row| error.quote.text.contains(&row.id.to_string());
    let check = last_check(evidence);
    let named = check.and_then(|check| check.rows.iter().find(is_named));
    let symptom = match named {
        Some(row) if row.master.is_some() => BAD_RESHARD_NODE.certain(Cause::RESHARD_REPLICA),
        None if check.is_some_and(|check| !check.is_partial) => {
            BAD_RESHARD_NODE.likely(Cause::RESHARD_STRANGER)
        }
        _ => BAD_RESHARD_NODE.possible(Cause::RESHARD_STRANGER).or(&[Cause::RESHARD_REPLICA]),
    };
    let quotes = named.map(|row| &row.quote).into_iter().chain([error.quote]);
    Some(Sighting::new(symptom, Subject::default()).quoting(quotes))
}

fn empty_master_skipped(evidence: &Evidence) -> Option<Sighting> {
    let message = error(evidence, ErrorKind::NothingToRebalance)?;
    let is_empty = |row: &&Row| row.has("master") && row.slots.is_empty();
    // Without --verbose, rebalance lists no nodes.
    let empty = last_check(evidence).map(|check| check.rows.iter().find(is_empty));
    let symptom = match empty {
        Some(Some(_)) => EMPTY_MASTER_SKIPPED.likely(Cause::EMPTY_MASTER_SKIPPED),
        _ => EMPTY_MASTER_SKIPPED,
    };
    let quotes = empty.flatten().map(|row| &row.quote).into_iter().chain([message.quote]);
    Some(Sighting::new(symptom, Subject::default()).quoting(quotes))
}

fn not_confirmed(evidence: &Evidence) -> Option<Sighting> {
    let topics = &evidence.paste.topics;
    let is_unanswered = topics.has(Topic::CreatePlan) && !topics.has(Topic::CreateAccepted);
    let unserved = error(evidence, ErrorKind::SlotNotServed).filter(|_| is_unanswered)?;
    Some(Sighting::new(NOT_CONFIRMED, Subject::default()).quoting([unserved.quote]))
}
