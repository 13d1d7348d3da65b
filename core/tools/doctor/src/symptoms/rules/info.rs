//! Symptoms in the fields of CLUSTER INFO and INFO.

use crate::paste;
use crate::symptoms::evidence::{InfoReply, Subject};
use crate::symptoms::record::{Problem, Test, Tests};
use crate::symptoms::records::{CLUSTER_INFO, OLD_MASTER_ADDRESS, SLOTS};
use crate::symptoms::sighting::Sighting;
use crate::symptoms::symptom::Symptom;
use Test::{Above, Below, Has, Is, IsNot, Reaches};

/// Finds the reason for the state that CLUSTER INFO shows.
pub fn cluster_state(info: &InfoReply) -> Option<Sighting> {
    let found = CLUSTER_INFO.iter().find_map(|(tests, symptom)| sighting(info, tests, *symptom))?;
    // Ignore the slot counters of CLUSTER INFO if the same node's CLUSTER NODES was pasted.
    // Only a FAIL mark that the table lacks is news: the table is older then.
    let has_failed = |row: &paste::Row| row.has("fail") && !row.slots.is_empty();
    let is_news = info.table.is_none_or(|table| {
        found.is(&[Problem::SLOTS_FAILED]) && !table.rows.iter().any(has_failed)
    });
    is_news.then_some(found)
}

/// Adds the cause if a replica connects to an outdated address of its master, and not to the one in
/// its CLUSTER NODES. Redis 7.0 does not redirect replication after gossip of a new address.
fn with_old_address(mut sighting: Sighting, info: &InfoReply) -> Sighting {
    let listed = || {
        let row = info.listed_master()?;
        let master = Subject::at(&row.host, row.port)?;
        (master.ip()? != sighting.peer.ip()?).then_some((row, master.name?))
    };
    let is_down = sighting.symptom.problem == Problem::REPLICATION_DOWN;
    let Some((row, address)) = is_down.then(listed).flatten() else { return sighting };
    sighting.symptom = OLD_MASTER_ADDRESS;
    sighting.details.listed_master = Some((row.id, address));
    sighting.quoting(info.quote("master_host").into_iter().chain([&row.quote]))
}

impl Test {
    fn holds(&self, info: &InfoReply, name: &str) -> bool {
        let (value, own) = (info.text(name), info.number(name));
        match *self {
            Is(wanted) => value == Some(wanted),
            IsNot(other) => value != Some(other),
            Has(part) => value.is_some_and(|value| value.contains(part)),
            Above(limit) => own.is_some_and(|own| own > limit),
            Below(limit) => own.is_some_and(|own| own < limit),
            Reaches(other) => {
                // The links of the bus count towards maxclients.
                let links = info.number("cluster_connections").filter(|_| other == "maxclients");
                let own = own.map(|own| own.saturating_add(links.unwrap_or(0)));
                own.zip(info.number(other)).is_some_and(|(own, other)| own >= other)
            }
        }
    }
}

/// Reports `symptom` if all `tests` hold.
pub fn sighting(info: &InfoReply, tests: Tests, symptom: Symptom) -> Option<Sighting> {
    if !tests.iter().all(|(name, test)| test.holds(info, name)) {
        return None;
    }
    let names = tests.iter().flat_map(|(name, test)| match test {
        Reaches(other) => [*name, *other],
        Is(_) | IsNot(_) | Has(_) | Above(_) | Below(_) => [*name; 2],
    });
    let count = |name| info.number(name).unwrap_or_default();
    let mut sighting = Sighting::new(symptom, info.node()).peer(info.master());
    sighting.details.unassigned_slots = Some(SLOTS.saturating_sub(count("cluster_slots_assigned")));
    sighting.details.failed_slots = count("cluster_slots_fail");
    sighting.details.fork_ms = count("latest_fork_usec") / 1_000;
    Some(with_old_address(sighting.quoting(names.filter_map(|name| info.quote(name))), info))
}
