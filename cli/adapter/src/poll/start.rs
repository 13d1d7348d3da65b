//! The first contact with a cluster that the user has named. One node that answers is enough.

use std::collections::BTreeSet;
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use super::link::Link;
use super::roster::{Discovery, NODES_MAX};
use super::route::{Peer, Scan, Seed};
use super::session::{TIMEOUT, View, timed_out};
use super::{Poller, SeedSource};
use crate::backend::Location;
use crate::backend::docker::named::{ContainerNames, NamedContainer, Tracker};
use crate::error::{LiveError, LiveResult, ensure};
use crate::observe::{Address, ConnectOptions, Dialer};

/// The wait for the other nodes, before polling starts without them.
const ROUND_TIMEOUT: Duration = Duration::from_secs(1);
const RETRY_PAUSE: Duration = Duration::from_millis(100);
const SCAN_INTERVAL: Duration = Duration::from_secs(1);

impl Poller {
    /// Returns a poller that follows the cluster's containers and announced addresses. Fails unless
    /// a named node shows its table.
    pub fn reach(location: &Location, options: ConnectOptions) -> Result<Poller, LiveError> {
        let mut poller = match location {
            Location::Addresses(all) => {
                Poller::new(Dialer::new(options, all.first())?, addresses(all), Discovery::All)
            }
            Location::Containers(names) => {
                Poller::new(Dialer::new(options, None)?, containers(names)?, Discovery::Healthy)
            }
        };
        poller.await_first_table(location)?;
        poller.require_one_cluster()?;
        poller.run_round(ROUND_TIMEOUT);
        Ok(poller)
    }

    /// Returns the reasons why parts of the cluster cannot be seen, each with a remedy.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        let mut explained = BTreeSet::new();
        for (route, link) in &self.links {
            let is_named = self.scan.seeds.iter().any(|seed| seed.route == *route);
            if let Some(failure) = link.failure()
                && (is_named || failure.refusal.is_some())
            {
                warnings.push(failure.error.to_string());
                explained.extend(route);
            }
        }
        let hidden: BTreeSet<String> = (self.named_views().flat_map(|view| &view.listed))
            .filter(|listing| listing.is_healthy && self.roster.is_unreached(listing.id))
            .filter_map(|listing| listing.peer.as_ref().filter(|peer| !explained.contains(peer)))
            .map(Peer::to_string)
            .collect();
        if !hidden.is_empty() {
            warnings.push(format!(
                "these nodes do not answer this machine at the addresses that they announce: {}. \
                 If they run in Docker, publish their ports. Then watch compose:PROJECT (see \
                 `docker compose ls`), or all published addresses: HOST:PORT,HOST:PORT,...",
                Vec::from_iter(hidden).join(", ")
            ));
        }
        if self.named_views().any(|view| view.listed.len() > NODES_MAX) {
            warnings.push(format!("only {NODES_MAX} nodes are asked: name those that matter most"));
        }
        warnings
    }

    fn named_views(&self) -> impl Iterator<Item = &View> {
        self.scan.seeds.iter().filter_map(|seed| self.links.get(&seed.route)?.view())
    }

    fn await_first_table(&mut self, location: &Location) -> LiveResult {
        let deadline = Instant::now() + TIMEOUT + ROUND_TIMEOUT;
        loop {
            self.run_round(ROUND_TIMEOUT);
            ensure!(
                !self.scan.seeds.is_empty(),
                Unreachable,
                "{location} has no running node: start the cluster"
            );
            if self.named_views().next().is_some() {
                return Ok(());
            }
            let failures: Vec<_> = self.links.values().filter_map(Link::failure).collect();
            if failures.len() == self.links.len() || Instant::now() > deadline {
                let clearest = failures.iter().min_by_key(|failure| failure.refusal.is_none());
                let error = clearest.map(|failure| failure.error.clone());
                return Err(error.unwrap_or_else(|| timed_out(&self.scan.seeds[0].route[0])));
            }
            thread::sleep(RETRY_PAUSE);
        }
    }

    /// A node that knows no other may be about to join, so it fits any cluster.
    fn require_one_cluster(&self) -> LiveResult {
        let mut joined = self.named_views().filter(|view| view.listed.len() > 1);
        let Some(first) = joined.next() else { return Ok(()) };
        for other in joined {
            ensure!(
                other.listed.iter().any(|listing| first.listing(listing.id).is_some()),
                Invalid,
                "{} and {} are not in one cluster: name only the nodes of one",
                first.reached_at,
                other.reached_at
            );
        }
        Ok(())
    }
}

fn addresses(all: &[Address]) -> SeedSource {
    let seed = |address: &Address| Seed {
        route: vec![Peer::new(&address.host, address.port)],
        name: None,
        lesson_port: None,
    };
    let scan = Scan::of(all.iter().map(seed));
    Box::new(move || scan.clone())
}

/// Scans on a thread of its own, so that a slow or absent engine delays no poll.
fn containers(names: &ContainerNames) -> Result<SeedSource, LiveError> {
    let mut tracker = Tracker::open(names)?;
    let mut latest = scan_of(&tracker);
    let (outbox, scans) = mpsc::channel();
    thread::spawn(move || {
        while outbox.send(scan_of(&tracker)).is_ok() {
            thread::sleep(SCAN_INTERVAL);
            tracker.refresh();
        }
    });
    Ok(Box::new(move || {
        if let Some(scan) = scans.try_iter().last() {
            latest = scan;
        }
        latest.clone()
    }))
}

fn scan_of(tracker: &Tracker) -> Scan {
    Scan { seeds: tracker.containers().iter().map(seed_of).collect(), containers: tracker.states() }
}

fn seed_of(container: &NamedContainer) -> Seed {
    Seed {
        route: container.doors.iter().copied().map(Peer::from).collect(),
        name: Some(container.name.clone()),
        lesson_port: None,
    }
}
