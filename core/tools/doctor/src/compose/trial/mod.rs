//! Plays a deployment on simulated nodes, and answers the four questions.
//!
//! `network` is Docker's part: it tells where an address leads. The simulator's `startup` reads
//! each configuration, and `stage` starts the nodes. `cluster` and `replication` join them, `host`
//! follows their replies from outside, and `restart` stops and starts them all.

mod answer;
mod cluster;
mod formation;
mod host;
mod network;
mod replication;
mod restart;
mod routes;
mod settings;
mod stage;
mod start;

pub use answer::*;
pub use settings::BUS_PROTECTION;

use crate::compose::deployment::{Deployment, Located};
use network::Network;
use routes::Routes;
use start::Process;

/// The end of a trial that has not passed.
enum Setback {
    Failed(Vec<Failure>),
    Doubt(Doubt),
}

type Attempt<T = ()> = Result<T, Setback>;

impl From<Failure> for Setback {
    fn from(failure: Failure) -> Setback {
        Setback::Failed(vec![failure])
    }
}

impl From<Doubt> for Setback {
    fn from(doubt: Doubt) -> Setback {
        Setback::Doubt(doubt)
    }
}

/// Combines attempts. It keeps the first failure of each container; a failure outweighs a doubt.
fn all(attempts: impl IntoIterator<Item = Attempt>) -> Attempt {
    let (mut failures, mut first_doubt) = (Vec::<Failure>::new(), None);
    for setback in attempts.into_iter().filter_map(Result::err) {
        match setback {
            Setback::Doubt(doubt) => first_doubt = first_doubt.or(Some(doubt)),
            Setback::Failed(mut more) => {
                more.retain(|new| failures.iter().all(|known| known.container != new.container));
                failures.append(&mut more);
            }
        }
    }
    match failures.is_empty() {
        true => first_doubt.map_or(Ok(()), |doubt| Err(doubt.into())),
        false => Err(Setback::Failed(failures)),
    }
}

fn answer_of(attempt: Attempt) -> Answer {
    match attempt {
        Ok(()) => Answer::Yes,
        Err(Setback::Failed(failures)) => Answer::No(failures),
        Err(Setback::Doubt(doubt)) => Answer::Unknown(doubt),
    }
}

/// Plays `deployment`. Nothing in it is executed, and no address is dialled.
pub fn play(deployment: &Deployment) -> Trial {
    let network = Network::new(deployment);
    let (processes, started) = match &deployment.rejection {
        Some(Located { value, quote }) if !deployment.containers.is_empty() => {
            let reason = Reason::Rejected(*value);
            (Vec::new(), Err(Failure { container: 0, reason, quote: Some(quote.clone()) }.into()))
        }
        _ => start::start_all(&network),
    };
    let routes = Routes { network, processes };
    let mut trial = Trial {
        topology: topology(deployment),
        start: answer_of(started),
        form: Answer::NotReached,
        host: Answer::NotReached,
        restart: Answer::NotReached,
        survival: None,
        open: host::open_servers(&routes),
        assumptions: routes.network.assumed_hosts().map(Assumption::Host).collect(),
        lesson: None,
        nodes: Vec::new(),
    };
    trial.assumptions.extend(deployment.profile.clone().map(Assumption::Profile));
    if let Answer::Unknown(_) = trial.start {
        trial.form = trial.start.clone();
        if let Answer::Unknown(Doubt::EffectNotSimulated(_)) = trial.start {
            trial.start = answer_of(start::check_hooks(&routes.processes));
        }
    } else if trial.start.is_yes() {
        trial.form = play_started(&routes, &mut trial).unwrap_or_else(|end| answer_of(Err(end)));
        trial.start = answer_of(start::check_hooks(&routes.processes));
        if !deployment.unread.is_empty() {
            // An unread script joins the nodes, and may also change what they announce.
            trial.form = Answer::Unknown(Doubt::Unread);
            if trial.host.failures().iter().any(|own| own.reason != Reason::NothingPublished) {
                trial.host = Answer::NotReached;
            }
        }
    }
    if matches!(trial.host, Answer::NotReached) && host::is_closed(deployment) {
        trial.host = answer_of(host::nothing_published(0));
    }
    for later in [&mut trial.host, &mut trial.restart] {
        if matches!((&trial.form, &later), (Answer::Unknown(_), Answer::NotReached)) {
            *later = trial.form.clone();
        }
    }
    trial
}

/// Joins the servers and, if that works, answers the last two questions. Beside a cluster, other
/// servers only have to find their masters.
fn play_started(routes: &Routes, trial: &mut Trial) -> Attempt<Answer> {
    let (nodes, others): (Vec<&Process>, Vec<&Process>) =
        routes.processes.iter().partition(|process| process.is_cluster_node());
    let creations = cluster::creations(routes);
    let (stage, formed) = if nodes.is_empty() {
        let (stage, formed) = replication::form(routes, &others)?;
        (stage, creations.and(formed))
    } else {
        let mut stage = stage::Stage::new(routes, nodes)?;
        let formed = creations
            .and_then(|creations| cluster::form(&mut stage, creations, &mut trial.assumptions));
        let beside = (!others.is_empty()).then(|| replication::form(routes, &others)?.1);
        (stage, all([formed].into_iter().chain(beside)))
    };
    trial.lesson = Some(stage.lesson());
    trial.nodes = stage.roster();
    let form = answer_of(formed);
    if form.is_yes() || form.only_lacks_failover() && !stage.groups.is_empty() {
        trial.host = answer_of(host::reach(&stage));
        let (survival, restarted) = restart::restart_all(&stage);
        (trial.survival, trial.restart) = (survival, answer_of(restarted));
    }
    Ok(form)
}

fn topology(deployment: &Deployment) -> Topology {
    let servers = || deployment.containers.iter().filter_map(|container| container.server.as_ref());
    let mut calls = deployment.containers.iter().flat_map(|container| &container.calls);
    let mut modes = servers().filter_map(|server| server.value("cluster-enabled"));
    if modes.any(|mode| mode.eq_ignore_ascii_case("yes")) || calls.any(cluster::is_about_cluster) {
        Topology::Cluster
    } else if servers().any(|server| server.is_sentinel) {
        Topology::Sentinel
    } else if servers().any(|server| server.get("replicaof").is_some()) {
        Topology::Replication
    } else {
        Topology::Standalone
    }
}
