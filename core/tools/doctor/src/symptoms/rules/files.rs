//! Faults of a node's own files, which the text has, or shows by their effect.

use crate::paste::{PartKind, Row, Table};
use crate::symptoms::evidence::{Evidence, Subject};
use crate::symptoms::records::{FORGOTTEN_CLUSTER, OTHER_SHARD_ID, TRAILING_COMMENT};
use crate::symptoms::sighting::Sighting;

/// The most tables that are compared with each other.
const TABLES_MAX: usize = 50;

pub fn sightings(evidence: &Evidence) -> Vec<Sighting> {
    let rules = [trailing_comment, other_shard_id, forgotten_cluster];
    rules.iter().filter_map(|rule| rule(evidence)).collect()
}

/// Beside the output of a running server, such a comment is a remark of the person who asks.
fn trailing_comment(evidence: &Evidence) -> Option<Sighting> {
    let paste = evidence.paste;
    let mut directives = paste.configs.iter().flat_map(|config| &config.directives);
    let (_, field) = directives.find(|(name, field)| {
        let before = field.quote.text.split_once(" #").map(|(before, _)| before);
        name != "user" && before.is_some_and(|text| text.matches(['"', '\'']).count() % 2 == 0)
    })?;

    let is_alone = paste.parts.iter().all(|part| part.kind == PartKind::Config);
    let symptom = if is_alone { TRAILING_COMMENT } else { TRAILING_COMMENT.as_risk() };
    let sighting = Sighting::new(symptom, Subject::default()).quoting([&field.quote]);
    (!paste.parts.is_empty()).then_some(sighting)
}

fn other_shard_id(evidence: &Evidence) -> Option<Sighting> {
    fn shard_id(row: &Row) -> Option<&str> {
        row.quote.text.split_once("shard-id=")?.1.split([' ', ',']).next()
    }

    let mut files = evidence.paste.tables.iter().filter(|it| it.kind == PartKind::NodesConf);
    let file = files.next()?;
    let replicas = file.rows.iter().filter(|row| row.master.is_some());
    replicas.take(1_000).find_map(|replica| {
        let master = file.rows.iter().find(|row| Some(row.id) == replica.master)?;
        let sighting = Sighting::new(OTHER_SHARD_ID, Subject::default());
        (shard_id(replica)? != shard_id(master)?)
            .then(|| sighting.quoting([&master.quote, &replica.quote]))
    })
}

/// Finds one address that has answered as a member of a cluster, and alone with another id.
fn forgotten_cluster(evidence: &Evidence) -> Option<Sighting> {
    fn myself(table: &Table) -> Option<&Row> {
        table.rows.iter().find(|row| row.has("myself"))
    }

    let tables = || evidence.paste.tables.iter().take(TABLES_MAX);
    tables().filter(|table| table.rows.len() > 1).find_map(|whole| {
        let member = myself(whole)?;
        let node = Subject::at(&member.host, member.port)?;
        // The prompt in every container has one address, so it must be the node's own.
        let is_same = |table: &&Table| table.source == node.address() && table.rows.len() == 1;
        let lone = tables().filter(is_same).filter_map(myself).find(|row| row.id != member.id)?;
        Some(Sighting::new(FORGOTTEN_CLUSTER, node).quoting([&lone.quote, &member.quote]))
    })
}
