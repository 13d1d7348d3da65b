//! The faults for which Compose or Docker refuses a project that is well formed.
//!
//! `docker compose config` finds those of dependencies. The rules for networks are Docker's.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

use super::definition::Definition;
use super::{Located, Rejection};

/// The first reason to refuse the services `all`, given the subnets of each network.
pub fn find(
    all: &[Definition],
    subnets: &BTreeMap<String, Vec<Located<String>>>,
) -> Option<Located<Rejection>> {
    // A service with a profile may never start.
    let started = Vec::from_iter(all.iter().filter(|own| own.profiles.is_empty()));
    let mut networks = subnets.iter();
    cycle(&started).or_else(|| networks.find_map(|(name, pools)| network(&started, name, pools)))
}

fn cycle(all: &[&Definition]) -> Option<Located<Rejection>> {
    let by_name = BTreeMap::from_iter(all.iter().map(|own| (own.name.value.as_str(), own)));
    let waits_for_itself = |own: &&&Definition| {
        let mut seen = BTreeSet::new();
        let mut pending = Vec::from_iter(own.dependencies());
        while let Some(name) = pending.pop() {
            if seen.insert(name) {
                pending.extend(by_name.get(name).iter().flat_map(|next| next.dependencies()));
            }
        }
        seen.contains(own.name.value.as_str())
    };

    let keys = &all.iter().take(super::CONTAINERS_MAX).find(waits_for_itself)?.keys;
    let quote = ["depends_on", "links", "network_mode"].iter().find_map(|key| keys.get(*key))?;
    Some(Located { value: Rejection::Cycle, quote: quote.clone() })
}

fn network(
    all: &[&Definition],
    name: &str,
    pools: &[Located<String>],
) -> Option<Located<Rejection>> {
    let reject = |value, at: &Located<String>| Some(Located { value, quote: at.quote.clone() });
    let running = all.iter().filter(|own| own.scale != Some(0) && own.network_mode.is_none());
    let attachments = running.flat_map(|own| &own.networks);
    let attachments = Vec::from_iter(attachments.filter(|joined| joined.network == name));
    // Compose does not create a network that no service uses.
    if attachments.is_empty() {
        return None;
    }

    let mut ranges = Vec::new();
    for pool in pools {
        let Some(range) = addresses(&pool.value) else { return reject(Rejection::Subnet, pool) };
        ranges.push(range);
    }

    let mut taken = BTreeSet::new();
    let is_free = |ip: Ipv4Addr| ranges.iter().any(|range| range.contains(&ip.to_bits()));
    let mut fixed = attachments.iter().flat_map(|joined| &joined.ip);
    let wrong = fixed.find(|ip| !ip.value.parse().is_ok_and(|ip| is_free(ip) && taken.insert(ip)));
    reject(Rejection::Address, wrong?)
}

/// The addresses of `subnet`; `None` if it is malformed, or has bits beyond its prefix.
fn addresses(subnet: &str) -> Option<std::ops::RangeInclusive<u32>> {
    let (base, length) = subnet.split_once('/')?;
    let base = base.parse::<Ipv4Addr>().ok()?.to_bits();
    let length = length.parse().ok().filter(|length| *length <= u32::BITS)?;
    let host_bits = u32::MAX.checked_shr(length).unwrap_or(0);
    (base & host_bits == 0).then_some(base..=base | host_bits)
}
