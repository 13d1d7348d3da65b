//! Applies the cuts and the silent addresses of a cluster to its containers.

use std::collections::BTreeSet;
use std::net::Ipv4Addr;

use super::containers::Containers;
use super::link_filter::LinkFilter;
use crate::error::LiveResult;

impl Containers {
    /// Silences exactly the addresses that must be silent, but not `starting`.
    pub(super) fn update_silence(&mut self, starting: Option<Ipv4Addr>) -> LiveResult {
        let silent = self.addresses.to_silence(&self.registry, starting);
        if silent.iter().any(|ip| !self.filters.contains_key(ip)) {
            self.attach_filters()?;
        }
        self.addresses.silent = silent;
        self.update_filters()
    }

    /// Gives each address a filter. Call this before a cut is recorded, since it may fail.
    pub(super) fn attach_filters(&mut self) -> LiveResult {
        let bare = self.holders.iter().filter(|(ip, _)| !self.filters.contains_key(ip));
        let (ips, ids): (Vec<_>, Vec<_>) = bare.map(|(&ip, holder)| (ip, &holder.id[..])).unzip();
        if !ids.is_empty() {
            let filters = LinkFilter::attach_all(&self.docker, &self.factory.run, &ids)?;
            self.filters.extend(ips.into_iter().zip(filters));
        }
        Ok(())
    }

    /// Brings the filters up to date with the cuts and the addresses.
    pub(super) fn update_filters(&mut self) -> LiveResult {
        // A new address gets its filter only on demand, so that a node that moves is back soon.
        let mut bare = self.holders.keys().filter(|ip| !self.filters.contains_key(ip));
        if bare.any(|&ip| !self.unreachable_from(ip).is_empty()) {
            self.attach_filters()?;
        }
        let wanted: Vec<_> = self.filters.keys().map(|&ip| self.unreachable_from(ip)).collect();
        let mut filters = self.filters.values_mut().zip(&wanted);
        filters.try_for_each(|(filter, ips)| filter.drop_packets_to(ips))
    }

    fn unreachable_from(&self, source: Ipv4Addr) -> BTreeSet<Ipv4Addr> {
        let network = &self.factory.network;
        let mut ips: BTreeSet<Ipv4Addr> = if self.addresses.silent.contains(&source) {
            self.holders.keys().copied().chain([network.gateway(), network.client_ip()]).collect()
        } else {
            let cuts = self.cuts.iter().filter(|&&(from, _)| self.registry.ip(from) == Ok(source));
            cuts.filter_map(|&(_, to)| self.registry.ip(to).ok()).collect()
        };
        ips.remove(&source);
        ips
    }
}
