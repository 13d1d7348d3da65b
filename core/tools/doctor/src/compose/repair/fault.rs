//! The failures of a trial that count against a deployment, and their severity.
//!
//! A failed trial is a fault only where the files show that their author wanted it to pass. Servers
//! without published ports are meant for other containers, and servers that lose their keys may be
//! meant to be thrown away, so that is only a risk.

use std::mem::discriminant;

use super::servers::{self, select, value, written};
use crate::compose::deployment::{Container, Deployment, Ignored, Storage};
use crate::compose::trial::{Answer, Failure, Link, Obstacle, Reason, Topology, Trial};
use crate::paste::Quote;
use crate::report::{Severity, Trial as Stage};

/// A fault of one container.
#[derive(Clone)]
pub struct Fault {
    /// The trial that shows it; `None` if it fails none.
    pub stage: Option<Stage>,
    pub severity: Severity,
    pub container: usize,
    pub kind: Kind,
    pub quote: Option<Quote>,
    /// A variable that was meant to prevent it.
    pub ignored: Option<Ignored>,
}

#[derive(Clone, PartialEq)]
pub enum Kind {
    Failed(Reason),
    /// The server runs alone, although a variable asks for a cluster or a master.
    Alone,
    /// Other machines can use the server without a password.
    Open,
    /// Several servers save snapshots in one directory. `rdbSave` in `rdb.c` writes `temp-PID.rdb`
    /// first, and containers have equal process ids. The simulator has no files to show this.
    SharedDirectory,
    /// The deployment survives a restart only if Docker hands out the same addresses again.
    NeedsSameAddresses,
}

impl Fault {
    /// Whether both have one cause, in whatever containers.
    pub fn is_like(&self, other: &Fault) -> bool {
        use Reason::{Refused, Unreachable};
        let (Kind::Failed(one), Kind::Failed(another)) = (&self.kind, &other.kind) else {
            return self.kind == other.kind;
        };
        match (one, another) {
            (Unreachable { link, obstacle, .. }, Unreachable { link: to, obstacle: by, .. }) => {
                link == to && discriminant(obstacle) == discriminant(by)
            }
            (Refused(_) | Reason::UnknownSetting(_) | Reason::BadValue(_), _) => one == another,
            _ => discriminant(one) == discriminant(another),
        }
    }
}

pub fn stages(trial: &Trial) -> [(Stage, &Answer); 4] {
    [
        (Stage::Start, &trial.start),
        (Stage::Form, &trial.form),
        (Stage::Reach, &trial.host),
        (Stage::Restart, &trial.restart),
    ]
}

/// Returns the faults in groups with one cause, in the order of the trials.
pub fn find(deployment: &Deployment, trial: &Trial) -> Vec<Vec<Fault>> {
    let failed = stages(trial).into_iter().flat_map(|(stage, answer)| {
        answer.failures().iter().filter_map(move |one| judge(deployment, stage, one))
    });
    let mut faults = beside_trials(deployment, trial);
    // The later trials of a server that was meant to have another role say nothing.
    if faults.iter().all(|fault| fault.kind != Kind::Alone) {
        faults.splice(0..0, failed);
    }
    // A Sentinel has another setting for the same purpose.
    let is_sentinel_login = |fault: &Fault| {
        matches!(fault.kind, Kind::Failed(Reason::Password { .. }))
            && servers::is_sentinel(&deployment.containers[fault.container])
    };
    let mut groups: Vec<Vec<Fault>> = Vec::new();
    for fault in faults {
        let fits = |first: &Fault| {
            first.is_like(&fault) && is_sentinel_login(first) == is_sentinel_login(&fault)
        };
        match groups.iter_mut().find(|group| fits(&group[0])) {
            Some(group) if fault.severity < group[0].severity => group.insert(0, fault),
            Some(group) => group.push(fault),
            None => groups.push(vec![fault]),
        }
    }
    groups
}

/// The variable that was meant to give one of the directives `names`, which the server lacks.
fn ignored(container: &Container, names: &[&str]) -> Option<Ignored> {
    let is_missed = |variable: &&Ignored| {
        variable.meant.iter().any(|meant| {
            names.contains(&meant.name.as_str())
                && written(container, &meant.name).is_none()
                && meant.args.first().is_some_and(|arg| !["", "no"].contains(&arg.as_str()))
        })
    };
    container.ignored.iter().find(is_missed).cloned()
}

fn judge(deployment: &Deployment, stage: Stage, failure: &Failure) -> Option<Fault> {
    let container = &deployment.containers[failure.container];
    let ignored = match failure.reason {
        Reason::NotCluster => ignored(container, &["cluster-enabled"]),
        Reason::Unreachable { link: Link::Entry, obstacle: Obstacle::WrongPort, .. } => {
            ignored(container, &["port"])
        }
        Reason::Password { .. } => ignored(container, &["masterauth"]),
        Reason::Unreachable { link: Link::Bus | Link::Announced | Link::Redirect, .. } => {
            ignored(container, &["cluster-announce-ip"])
        }
        _ => None,
    };
    let severity = match failure.reason {
        Reason::NothingPublished => return None,
        Reason::NoVolume | Reason::NoPersistence => Severity::Risk,
        Reason::Quorum { .. } if servers::is_scalable_sentinel(deployment, container) => {
            Severity::Risk
        }
        Reason::SharedFile { .. } => Severity::Loss,
        Reason::Unreachable { obstacle: Obstacle::InnerAddress | Obstacle::InnerName, .. }
            if stage == Stage::Reach && ignored.is_none() && !wants_host(deployment, container) =>
        {
            Severity::Risk
        }
        _ if stage == Stage::Start => Severity::Outage,
        _ => Severity::Warning,
    };
    let (kind, quote) = (Kind::Failed(failure.reason.clone()), failure.quote.clone());
    Some(Fault { stage: Some(stage), severity, container: failure.container, kind, quote, ignored })
}

/// Whether a cluster's clients seem to be on the host. With every port published as it is, the
/// author may rely on a Linux host or on an address map.
fn wants_host(deployment: &Deployment, node: &Container) -> bool {
    let is_mapped = |(_, node): (usize, &Container)| {
        let port = servers::port(node);
        servers::published(node, port).is_some_and(|outer| outer != port)
    };
    // An inner address that the author has chosen is meant for other containers.
    let announces = ["cluster-announce-ip", "cluster-announce-hostname"]
        .iter()
        .any(|name| written(node, name).is_some());
    value(node, "cluster-announce-hostname") == Some("localhost")
        || !announces
            && !servers::has_application(deployment)
            && select(deployment, servers::is_node).any(is_mapped)
}

fn beside_trials(deployment: &Deployment, trial: &Trial) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (at, container) in select(deployment, servers::has_data) {
        let mut add = |stage, kind, ignored: Option<Ignored>, quote: Option<&Quote>| {
            let severity = if ignored.is_some() { Severity::Warning } else { Severity::Risk };
            let quote = quote.cloned();
            faults.push(Fault { stage, severity, container: at, kind, quote, ignored });
        };
        let role = ignored(container, &["cluster-enabled", "replicaof"]);
        if trial.form.is_yes() && role.is_some() && !servers::is_node(container) {
            add(Some(Stage::Form), Kind::Alone, role, None);
        }
        let directory = container.storage(".");
        if trial.restart.is_yes()
            && value(container, "appendonly") != Some("yes")
            && matches!(directory, Storage::Bind(_) | Storage::Volume(_))
            && select(deployment, servers::has_data)
                .any(|(other, own)| other != at && own.storage(".") == directory)
        {
            let mount = container.server.as_ref().and_then(|own| container.mount(&own.directory));
            add(Some(Stage::Restart), Kind::SharedDirectory, None, mount.map(|mount| &mount.quote));
        }
        if trial.restart.is_yes()
            && trial.survival.is_some_and(|survival| survival.needs_same_addresses)
            && (servers::is_node(container) || trial.topology == Topology::Sentinel)
        {
            add(Some(Stage::Restart), Kind::NeedsSameAddresses, None, None);
        }
        if trial.open.contains(&at) {
            let port = container.ports.first().map(|ports| &ports.quote);
            add(None, Kind::Open, ignored(container, &["requirepass"]), port);
        }
    }
    faults
}
