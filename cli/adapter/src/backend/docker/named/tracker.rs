//! Follows the named containers while they stop, start, and are added or recreated. It only reads.

use std::collections::{BTreeMap, BTreeSet};

use bollard::models::ContainerSummary;
use hashslot_watch::{Container, ContainerState};

use super::discovery::{ContainerNames, NamedContainer, SERVICE, no_server, project_of, select};
use super::inspection::{Inspection, label, list, name_of};
use super::server::servers_in;
use crate::backend::docker::{DEFAULT_IMAGE, Docker};
use crate::error::LiveError;

/// An entry point may start its server late. A container without one is therefore examined in this
/// many scans after a change, and then once in this many.
const RETRY_SCANS: u64 = 10;

/// The named containers, as of the latest scan.
pub struct Tracker {
    docker: Docker,
    names: ContainerNames,
    /// By container name.
    known: BTreeMap<String, Tracked>,
}

struct Tracked {
    fingerprint: Fingerprint,
    unchanged_scans: u64,
    /// `None` for a service that is no cluster node.
    node: Result<Option<NamedContainer>, LiveError>,
    service: Option<String>,
}

/// The parts of a container's summary that decide where its server is reached.
#[derive(PartialEq)]
struct Fingerprint {
    id: String,
    state: Option<String>,
    ports: BTreeSet<u16>,
    addresses: BTreeSet<String>,
}

impl Tracker {
    /// Fails if a name is unknown, or if no container has a server that can be reached.
    pub fn open(names: &ContainerNames) -> Result<Tracker, LiveError> {
        let docker = Docker::connect(DEFAULT_IMAGE)?;
        let all = list(&docker, &[])?;
        let mut tracker = Tracker { docker, names: names.clone(), known: BTreeMap::new() };
        tracker.scan(select(names, &all)?);
        let error = tracker.known.values().find_map(|tracked| tracked.node.clone().err());
        match (tracker.containers().is_empty(), error, names) {
            (true, Some(error), _) => Err(error),
            (true, None, ContainerNames::Project(project)) => Err(no_server(project)),
            _ => Ok(tracker),
        }
    }

    /// Scans again. If the engine does not answer, the last result stays.
    pub fn refresh(&mut self) {
        let Ok(all) = list(&self.docker, &[]) else { return };
        let is_named = |summary: &&ContainerSummary| match &self.names {
            ContainerNames::Project(project) => project_of(summary) == Some(project),
            ContainerNames::Listed(names) => names.iter().any(|name| name == name_of(summary)),
        };
        let named = all.iter().filter(is_named).collect();
        self.scan(named);
    }

    /// Returns the containers with a server, paused or not. The only container of a project's
    /// service has the name of that service.
    pub fn containers(&self) -> Vec<NamedContainer> {
        let named = |tracked: &Tracked| {
            let mut container = tracked.node.clone().ok()??;
            container.name = self.shown_name(&container.name, tracked).to_owned();
            Some(container)
        };
        self.known.values().filter_map(named).collect()
    }

    /// Returns every container, stopped ones too, by its name in [`Tracker::containers`].
    pub fn states(&self) -> BTreeMap<String, Container> {
        let mut states = BTreeMap::new();
        for (name, tracked) in &self.known {
            let state = match tracked.fingerprint.state.as_deref() {
                Some("paused") => ContainerState::Paused,
                Some("created" | "exited") => ContainerState::Stopped,
                _ => ContainerState::Running,
            };
            let container = Container { name: name.clone(), state };
            states.insert(self.shown_name(name, tracked).to_owned(), container);
        }
        states
    }

    fn shown_name<'a>(&self, name: &'a str, tracked: &'a Tracked) -> &'a str {
        let is_project = matches!(self.names, ContainerNames::Project(_));
        let scale = self.known.values().filter(|other| other.service == tracked.service).count();
        tracked.service.as_deref().filter(|_| is_project && scale == 1).unwrap_or(name)
    }

    fn scan(&mut self, named: Vec<&ContainerSummary>) {
        let mut before = std::mem::take(&mut self.known);
        for summary in named {
            let (name, fingerprint) = (name_of(summary), Fingerprint::of(summary));
            let old = before.remove(name).filter(|old| old.fingerprint == fingerprint);
            let unchanged_scans = old.as_ref().map_or(0, |old| old.unchanged_scans + 1);
            let is_due =
                unchanged_scans < RETRY_SCANS || unchanged_scans.is_multiple_of(RETRY_SCANS);
            let node = match old.map(|old| old.node) {
                Some(Ok(Some(node))) if node.server.port.is_some() => Ok(Some(node)),
                Some(node) if !is_due => node,
                _ => self.examine(&fingerprint.id),
            };
            let service = label(summary, SERVICE).map(str::to_owned);
            let tracked = Tracked { fingerprint, unchanged_scans, node, service };
            self.known.insert(name.to_owned(), tracked);
        }
    }

    fn examine(&self, id: &str) -> Result<Option<NamedContainer>, LiveError> {
        let container = Inspection::of(&self.docker, id)?;
        let servers = servers_in(&self.docker, &container)?;
        let node = || NamedContainer::new(&self.docker, &container, &servers);
        self.names.includes(&servers).then(node).transpose()
    }
}

impl Fingerprint {
    fn of(summary: &ContainerSummary) -> Fingerprint {
        let networks = summary.network_settings.iter().flat_map(|settings| &settings.networks);
        Fingerprint {
            id: summary.id.clone().unwrap_or_default(),
            state: summary.state.as_ref().map(ToString::to_string),
            ports: summary.ports.iter().flatten().filter_map(|port| port.public_port).collect(),
            addresses: networks.flatten().filter_map(|(_, end)| end.ip_address.clone()).collect(),
        }
    }
}
