//! A client that cannot connect. The error names no cause, so the address and the manner of the
//! failure decide which causes are offered first.

use crate::errors::{ClientOption, ErrorKind};
use crate::paste::Topic;
use crate::symptoms::evidence::{ClientError, Evidence, Scope, Subject};
use crate::symptoms::record::{Advice, Cause};
use crate::symptoms::records::{
    ASK_MASTER, ASK_PING, CONNECT_REFUSED, CONNECT_TIMEOUT, NOTHING_LISTENS, OWN_MACHINE,
    PERHAPS_ANNOUNCED,
};
use crate::symptoms::sighting::Sighting;
use crate::symptoms::symptom::Symptom;

const DEFAULT_PORT: u16 = 6379;
const SENTINEL_PORT: u16 = 26379;

pub fn sighting(evidence: &Evidence) -> Option<Sighting> {
    let failures = || evidence.errors.iter().filter(|error| error.is_connect_failure());
    failures().next()?;
    let named = failures().find(|error| error.node().is_some());
    let node = named.and_then(ClientError::node).unwrap_or_default();
    let is_refused = failures().any(|error| error.kind == ErrorKind::ConnectRefused);
    let is_silent = failures().any(|error| {
        error.kind == ErrorKind::ConnectTimeout || error.matches.has(ErrorKind::Timeout)
    });
    let topics = &evidence.paste.topics;
    let is_sentinel = evidence.deployment.is_some() || topics.has(Topic::Sentinel);
    let is_cluster = topics.has(Topic::Cluster);
    let symptom = match (node.scope(), node.port) {
        (Some(Scope::Machine), Some(SENTINEL_PORT)) => OWN_MACHINE.or(&[Cause::NODE_DOWN]),
        (Some(Scope::Machine), Some(DEFAULT_PORT)) if !is_sentinel && !is_cluster => OWN_MACHINE,
        (Some(Scope::Machine), _) if is_local_cli(evidence) => NOTHING_LISTENS,
        (Some(Scope::Machine), _) => PERHAPS_ANNOUNCED.or(&[Cause::NODE_DOWN, Cause::OWN_MACHINE]),
        _ if topics.has(Topic::Change) && is_cluster => CONNECT_REFUSED
            .option(ClientOption::Refresh)
            .possible(Cause::OLD_ADDRESS)
            .or(&[Cause::NODE_DOWN, Cause::INTERNAL_ADDRESS]),
        (Some(Scope::Private), _) if is_refused && topics.has(Topic::Containers) => CONNECT_REFUSED
            .possible(Cause::OLD_ADDRESS)
            .or(&[Cause::INTERNAL_ADDRESS, Cause::NODE_DOWN]),
        _ if is_refused && is_cluster => CONNECT_REFUSED.option(ClientOption::Refresh),
        _ if is_refused => CONNECT_REFUSED,
        (Some(Scope::Private), _) => PERHAPS_ANNOUNCED.or(&[Cause::OLD_ADDRESS, Cause::FIREWALL]),
        _ if is_silent => CONNECT_TIMEOUT,
        _ => CONNECT_REFUSED.or(&[Cause::INTERNAL_ADDRESS, Cause::FIREWALL]),
    };
    let quotes = named.into_iter().chain(failures().take(2)).map(|error| error.quote);
    let symptom = if is_sentinel { for_sentinel(symptom, &node) } else { symptom };
    Some(Sighting::new(symptom, node).quoting(quotes))
}

/// Whether redis-cli was refused, and nothing suggests that the servers run somewhere else.
fn is_local_cli(evidence: &Evidence) -> bool {
    let is_redirect =
        |error: &ClientError| matches!(error.kind, ErrorKind::Redirect | ErrorKind::Followed);
    let mut rows = evidence.paste.tables.iter().flat_map(|table| &table.rows);
    evidence.errors.iter().any(ClientError::is_refusal_of_cli)
        && !evidence.errors.iter().any(is_redirect)
        && !evidence.paste.topics.has(Topic::Containers)
        && !rows.any(|row| Scope::of(&row.host).is_remote())
}

/// Replaces the advice and the question about a cluster by those about Sentinel.
pub fn for_sentinel(symptom: Symptom, node: &Subject) -> Symptom {
    let symptom = symptom.ask(if node.port == Some(SENTINEL_PORT) { ASK_PING } else { ASK_MASTER });
    match symptom.advice {
        Some(advice) if advice == Advice::ANNOUNCE => symptom.advice(Advice::SENTINEL_ANNOUNCE),
        Some(advice) if advice == Advice::NODE_DOWN => symptom.option(ClientOption::SentinelClient),
        _ => symptom,
    }
}
