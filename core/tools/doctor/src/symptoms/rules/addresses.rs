//! Announced addresses that cannot be right for the client, or for the other servers.

use super::connection::for_sentinel;
use crate::errors::ErrorKind;
use crate::paste::{PartKind, Row, Topic};
use crate::symptoms::evidence::{
    Announcement, Announcer, ClientError, Evidence, Member, Scope, Subject, misannounced,
    replicas_in,
};
use crate::symptoms::record::{Advice, Cause};
use crate::symptoms::records::{
    ANNOUNCED, CONNECT_TIMEOUT, HIDDEN_REPLICAS, LOOPBACK, MONITORS_LOOPBACK, OUTSIDE,
};
use crate::symptoms::sighting::Sighting;

pub fn sightings(evidence: &Evidence) -> Vec<Sighting> {
    let rules =
        [local_cluster, own_address, inner_redirect, local_master, unreachable, hidden_replicas];
    rules.iter().filter_map(|rule| rule(evidence)).collect()
}

fn is_local(announced: &Announcement) -> bool {
    announced.node.scope() == Some(Scope::Machine)
}

/// Finds a cluster that lists only loopback addresses, but has clients on other machines.
fn local_cluster(evidence: &Evidence) -> Option<Sighting> {
    let all = || evidence.announcements.iter().filter(|one| one.by == Announcer::Cluster);
    let (first, symptom) = match all().find(|one| one.asked_in.is_some_and(Scope::is_remote)) {
        Some(remote) => (remote, LOOPBACK),
        // On one machine this works, so it is mentioned only if somebody reports trouble.
        None if evidence.paste.unrecognized.is_empty() || evidence.paste.tables.is_empty() => {
            return None;
        }
        None => (all().next()?, LOOPBACK.possible(Cause::CREATED_ON_LOOPBACK).as_risk()),
    };
    let quotes = all().take(3).map(|one| one.quote);
    all().all(is_local).then(|| Sighting::new(symptom, first.node.clone()).quoting(quotes))
}

/// Finds a node that lists itself without an address, or at an inner one among public ones.
fn own_address(evidence: &Evidence) -> Option<Sighting> {
    evidence.paste.tables.iter().find_map(|table| {
        let has_slots = |row: &&Row| !row.slots.is_empty() && row.port != 0 && !row.has("noaddr");
        let is_own = |row: &&Row| row.has("myself") || table.kind == PartKind::ClusterSlots;
        let mut own = table.rows.iter().filter(has_slots).filter(is_own);
        let peers = || table.rows.iter().filter(|row| !row.has("myself"));
        let is_behind_nat = |row: &Row| {
            Scope::of(&row.host) == Scope::Private
                && peers().next().is_some()
                && peers().all(|peer| Scope::of(&peer.host) == Scope::Public)
        };
        // Whatever its range, an address is an inner one if it alone differs, and alone fails.
        let fails_alone = |row: &Row| {
            let shared = peers().next().map(|peer| &peer.host).filter(|host| **host != row.host);
            let node = Subject::at(&row.host, row.port);
            let is_failure =
                |error: &ClientError| error.is_connect_failure() && error.node() == node;
            row.has("myself")
                && peers().count() > 1
                && peers().all(|peer| Some(&peer.host) == shared)
                && evidence.errors.iter().any(is_failure)
        };
        let is_wrong = |row: &&Row| row.host.is_empty() || is_behind_nat(row) || fails_alone(row);
        let row = own.find(|row| table.kind != PartKind::NodesConf && is_wrong(row))?;
        let cause = if row.host.is_empty() { Cause::NO_OWN_ADDRESS } else { Cause::BEHIND_NAT };
        let node = Subject::at(&row.host, row.port).unwrap_or_default();
        Some(Sighting::new(OUTSIDE.as_risk().likely(cause), node).quoting([&row.quote]))
    })
}

/// Finds a redirect into a network of containers. From outside, redis-cli then only hangs.
fn inner_redirect(evidence: &Evidence) -> Option<Sighting> {
    let is_inner = |error: &&ClientError| {
        let scope = error.node().and_then(|node| node.scope());
        error.kind == ErrorKind::Followed && scope == Some(Scope::Private)
    };
    let redirect = evidence.errors.last().filter(is_inner)?;
    let symptom =
        OUTSIDE.as_risk().possible(Cause::CONTAINER_ADDRESS).advice(Advice::PUBLISH_PORTS);
    let sighting = Sighting::new(symptom, Subject::default()).quoting([redirect.quote]);
    evidence.paste.topics.has(Topic::Containers).then_some(sighting)
}

/// Finds a Sentinel that monitors its master at a loopback address.
fn local_master(evidence: &Evidence) -> Option<Sighting> {
    let deployment = evidence.deployment.as_ref()?;
    let members = || deployment.sentinels.iter().chain(&deployment.replicas);
    let is_remote = |member: &&Member| member.node.scope().is_some_and(Scope::is_remote);
    let remote = members().find(is_remote);
    // On one machine, the Sentinels reach the master and each other, and only remote clients fail.
    let is_reachable = deployment.was_reached || !deployment.unknown_password.is_empty();
    let is_one_machine = is_reachable && remote.is_none();
    if deployment.master.scope() != Some(Scope::Machine) || is_one_machine && !has_failure(evidence)
    {
        return None;
    }
    let symptom = if remote.is_some() { MONITORS_LOOPBACK.as_warning() } else { MONITORS_LOOPBACK };
    let symptom = match deployment.down {
        Some(_) => symptom
            .possible(Cause::MONITORS_LOOPBACK)
            .or(&[Cause::SENTINEL_PASSWORD, Cause::NODE_DOWN]),
        None => symptom,
    };
    let quotes = deployment.master_quote.into_iter().chain(remote.map(|member| member.quote));
    Some(Sighting::new(symptom, Subject::default()).peer(deployment.master.clone()).quoting(quotes))
}

fn has_failure(evidence: &Evidence) -> bool {
    evidence.errors.iter().any(|error| error.is_connect_failure())
}

/// Finds a client that cannot connect to the announced address of a working server.
fn unreachable(evidence: &Evidence) -> Option<Sighting> {
    let mut failures = evidence.errors.iter().filter(|error| error.is_connect_failure()).take(100);
    let (error, announced) = failures.find_map(|error| {
        let node = error.node()?;
        Some((
            error,
            evidence
                .announcements
                .iter()
                .filter(|one| one.node == node)
                .min_by_key(|one| !one.is_own)?,
        ))
    })?;
    let is_inner = matches!(announced.node.scope(), Some(Scope::Machine | Scope::Private));
    // A node never corrects its own entry, whereas its peers correct theirs.
    let is_stale = announced.is_own && evidence.paste.topics.has(Topic::Containers);
    let symptom = match is_inner {
        true if is_stale && announced.node.scope() == Some(Scope::Private) => {
            ANNOUNCED.possible(Cause::STALE_OWN_ADDRESS).or(&[Cause::INTERNAL_ADDRESS])
        }
        true => ANNOUNCED.likely(Cause::INTERNAL_ADDRESS).or(&[Cause::NODE_DOWN]),
        false => CONNECT_TIMEOUT.likely(Cause::FIREWALL),
    };
    let symptom = match announced.by {
        Announcer::Cluster => symptom,
        Announcer::Sentinel => for_sentinel(symptom, &announced.node),
    };
    Some(Sighting::new(symptom, announced.node.clone()).quoting([announced.quote, error.quote]))
}

/// Finds replicas that their master lists at an address that cannot be theirs.
fn hidden_replicas(evidence: &Evidence) -> Option<Sighting> {
    let sighting = |wrong: Vec<&Member>, master: &Subject| {
        let sighting = Sighting::new(HIDDEN_REPLICAS, Subject::default()).peer(master.clone());
        let mut sighting = sighting.quoting(wrong.iter().map(|replica| replica.quote));
        sighting.details.value = wrong.first()?.node.address();
        Some(sighting)
    };
    let of_sentinel = evidence
        .deployment
        .as_ref()
        .and_then(|deployment| sighting(deployment.misannounced(), &deployment.master));
    // In a cluster, nobody uses the addresses in a master's INFO.
    let mut infos = evidence.infos.iter().filter(|_| !evidence.is_cluster);
    of_sentinel.or_else(|| {
        infos
            .find_map(|info| sighting(misannounced(&replicas_in(info), &info.node()), &info.node()))
    })
}
