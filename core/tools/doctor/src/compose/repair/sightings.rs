//! The faults of a deployment as symptoms, so that they are weighed with the rest of the text.

use hashslot_sim::startup::Refusal;

use super::Played;
use super::fault::{Fault, Kind};
use super::servers::{self, value, written};
use crate::compose::deployment::{Container, Failure, Rejection};
use crate::compose::trial::{Answer, Assumption, Link, Obstacle, Reason, Topology};
use crate::paste::{Config, Field, Quote};
use crate::report::Trial as Stage;
use crate::symptoms::{
    self, ASK_MASTER, ASK_PORTS, Advice, Cause, Noun, OUTSIDE, Problem, Sighting, Subject, Symptom,
    warning,
};

/// The sighting of the faults of one cause, without a repair.
pub fn of_group(played: &Played, group: &[Fault]) -> Sighting {
    let (fault, containers) = (&group[0], &played.deployment.containers);
    let container = &containers[fault.container];
    let subject = |at: usize| Subject::described(Noun::Name(containers[at].name.clone()));
    let symptom = Symptom { severity: fault.severity, ..symptom(played, fault) };
    let mut seen = Sighting::new(symptom, subject(fault.container));
    if let Kind::Failed(reason) = &fault.kind {
        match reason {
            Reason::Rejected(_) => return seen.quoting(&fault.quote),
            Reason::Password { to: peer }
            | Reason::SharedFile { with: peer }
            | Reason::PortTaken { by: peer, .. }
            | Reason::NodesConfLocked { by: peer } => {
                seen.peer = subject(*peer);
                seen.quote([&containers[*peer].quote]);
            }
            Reason::Unreachable { address, .. } => {
                seen.peer = Subject::at(&address.host, address.port).unwrap_or_default();
                seen.details.value = Some(format!("{}:{}", address.host, address.port));
            }
            Reason::Quorum { quorum, sentinels } => {
                seen.details.quorum = Some(*quorum as u64);
                seen.details.sentinels = *sentinels as u64;
            }
            Reason::Refused(Refusal::Unresolved) => {
                seen.details.value = servers::monitor(container).map(|own| own.args[2].clone());
            }
            Reason::CreateFails(text) | Reason::UnknownSetting(text) | Reason::BadValue(text) => {
                seen.details.value = Some(text.clone())
            }
            _ => {}
        }
    }
    match container.failure.as_ref().map(|failure| &failure.value) {
        Some(Failure::EmptyPassword) => seen.details.value = Some("REDIS_PASSWORD".to_owned()),
        Some(
            Failure::MissingVariable(name) | Failure::NoConfigFile(name) | Failure::NoProgram(name),
        ) => seen.details.value = Some(name.clone()),
        _ => {}
    }
    if let Some(ignored) = &fault.ignored {
        seen.symptom = seen.symptom.certain(Cause::VARIABLE_IGNORED);
        seen.details.value = Some(ignored.variable.clone());
        seen.quote([&ignored.quote]);
    }
    let lines = group.iter().take(3).flat_map(|fault| &fault.quote);
    seen.quoting([&container.quote]).quoting(related(containers, fault)).quoting(lines)
}

/// The lines that have a part in a fault, beside the one that the trial names.
fn related<'a>(containers: &'a [Container], fault: &Fault) -> Vec<&'a Quote> {
    let container = &containers[fault.container];
    let setting =
        |at: usize, name| Vec::from_iter(written(&containers[at], name).map(|own| &own.quote));
    let ports = container.ports.iter().take(2).map(|ports| &ports.quote);
    let Kind::Failed(reason) = &fault.kind else { return Vec::new() };
    match *reason {
        Reason::Unreachable { obstacle: Obstacle::Bind(at), .. } => setting(at, "bind"),
        Reason::Unreachable { obstacle: Obstacle::Protected(at), .. } => {
            setting(at, "protected-mode")
        }
        Reason::Unreachable { link: Link::Bus | Link::Entry | Link::Redirect, .. } => {
            ports.collect()
        }
        Reason::Password { to } => setting(to, "requirepass"),
        Reason::SharedFile { .. } | Reason::NodesConfLocked { .. } | Reason::ReadOnly => {
            container.mounts.iter().take(2).map(|mount| &mount.quote).collect()
        }
        _ => container.calls.iter().flat_map(|call| &call.cut_off).collect(),
    }
}

fn symptom(played: &Played, fault: &Fault) -> Symptom {
    let container = &played.deployment.containers[fault.container];
    let reason = match &fault.kind {
        Kind::Failed(reason) => reason,
        Kind::SharedDirectory => return RESTART.certain(Cause::SHARED_DIRECTORY),
        Kind::NeedsSameAddresses if played.trial.topology == Topology::Sentinel => {
            return warning(Problem::SENTINELS_NEED_SAME_ADDRESSES, "sentinel")
                .advice(Advice::FIXED_OR_NAMED);
        }
        Kind::NeedsSameAddresses => {
            return warning(Problem::NEEDS_SAME_ADDRESSES, "new-addresses")
                .advice(Advice::ADDRESSES);
        }
        Kind::Alone => return plain(Problem::RUNS_ALONE, "troubleshooting"),
        Kind::Open => {
            return warning(Problem::UNPROTECTED, "security").advice(Advice::REQUIRE_PASSWORD);
        }
    };
    let is_split = container.calls.iter().any(|call| call.cut_off.is_some());
    let is_sentinel = servers::is_sentinel(container);
    match *reason {
        _ if is_split && fault.stage == Some(Stage::Form) => CREATE.certain(Cause::LINE_BREAK),
        Reason::EntryPoint => match container.failure.as_ref().map(|failure| &failure.value) {
            Some(Failure::NoConfigFile(_)) => ENDS.certain(Cause::CONFIG_NOT_MOUNTED),
            Some(Failure::NoProgram(_)) => ENDS.certain(Cause::NO_PROGRAM),
            _ => ENDS.certain(Cause::IMAGE_NEEDS),
        },
        Reason::Refused(refusal) => refused(refusal),
        Reason::Rejected(Rejection::Cycle) => REJECTED.certain(Cause::DEPENDENCY_CYCLE),
        // Older releases of Docker ignore the bits beyond the prefix.
        Reason::Rejected(Rejection::Subnet) => {
            REJECTED.likely(Cause::BAD_SUBNET).ask(symptoms::ASK_NETWORK)
        }
        Reason::Rejected(Rejection::Address) => REJECTED.certain(Cause::BAD_FIXED_ADDRESS),
        Reason::UnknownSetting(_) => START.certain(Cause::UNKNOWN_SETTING),
        Reason::BadValue(_) => START.certain(Cause::BAD_VALUE),
        Reason::Daemonizes => ENDS.certain(Cause::DAEMONIZES),
        Reason::PortTaken { .. } => START.certain(Cause::PORT_TAKEN),
        Reason::NodesConfLocked { .. } => {
            START.certain(Cause::CONF_LOCKED).advice(Advice::OWN_VOLUME)
        }
        Reason::ReadOnly if is_sentinel => {
            START.certain(Cause::SENTINEL_CONF).advice(Advice::SENTINEL_CONF)
        }
        Reason::ReadOnly => START.certain(Cause::CONF_UNWRITABLE).advice(Advice::OWN_VOLUME),
        Reason::NotCluster => CREATE.certain(Cause::NO_CLUSTER).advice(Advice::CLUSTER_ENABLED),
        Reason::TooFew { .. } => CREATE.certain(Cause::FEW_NODES).advice(Advice::FEW_NODES),
        Reason::Unconfirmed => CREATE.certain(Cause::UNCONFIRMED),
        Reason::MeetsName => CREATE.certain(Cause::MEET_NAME).advice(Advice::MEET_NAME),
        Reason::CreateFails(_) => CREATE.certain(Cause::CREATE_ERROR),
        Reason::Password { .. } if is_sentinel => warning(Problem::NOT_MONITORED, "sentinel")
            .certain(Cause::SENTINEL_PASSWORD)
            .advice(Advice::AUTH_PASS),
        Reason::Password { .. } if container.server.is_none() => {
            CREATE.certain(Cause::CREATE_PASSWORD)
        }
        Reason::Password { .. } => {
            let cause = match (value(container, "masterauth"), value(container, "requirepass")) {
                (Some(_), _) => Cause::WRONG_MASTERAUTH,
                (None, Some(_)) => Cause::NO_MASTERAUTH,
                (None, None) => Cause::MASTERAUTH_MISSING,
            };
            REPLICATE.certain(cause).lesson("security").advice(Advice::SAME_PASSWORD)
        }
        Reason::Quorum { .. } => plain(Problem::NO_FAILOVER, "sentinel")
            .certain(Cause::QUORUM_TOO_HIGH)
            .advice(Advice::THREE_SENTINELS),
        Reason::Unreachable { link, obstacle, .. } => {
            unreachable(played, container, link, obstacle)
        }
        Reason::NothingPublished => plain(Problem::HOST_REFUSED, "from-outside"),
        Reason::NoPersistence => {
            warning(Problem::NO_PERSISTENCE, RESTART.lesson).advice(Advice::PERSISTENCE)
        }
        Reason::NoVolume => RESTART.certain(Cause::NO_VOLUME),
        Reason::NodesConfLost => RESTART.certain(Cause::NODES_CONF_OFF_VOLUME),
        Reason::SharedFile { .. } => RESTART.certain(Cause::SHARED_FILE),
    }
}

const fn plain(problem: Problem, lesson: &'static str) -> Symptom {
    warning(problem, lesson).advice(Advice::QUOTED_LINES)
}

const REJECTED: Symptom = plain(Problem::PROJECT_REJECTED, "troubleshooting");
const START: Symptom = plain(Problem::NO_START, "troubleshooting");
const ENDS: Symptom = plain(Problem::CONTAINER_ENDS, "troubleshooting");
const CREATE: Symptom = plain(Problem::CREATE_FAILS, "troubleshooting");
const REPLICATE: Symptom =
    plain(Problem::CANNOT_REPLICATE, "when-is-a-write-safe").topic(Problem::REPLICATION_DOWN);
const RESTART: Symptom =
    warning(Problem::RESTART_LOSES, "restart-and-persistence").advice(Advice::OWN_VOLUME);

fn refused(refusal: Refusal) -> Symptom {
    let (cause, advice) = match refusal {
        Refusal::BadDirective | Refusal::TooNew => (Cause::BAD_CONFIG, Advice::QUOTED_LINES),
        Refusal::PortTooHigh => (Cause::BAD_SETTING, Advice::QUOTED_LINES),
        Refusal::CannotBind => (Cause::BAD_SETTING, Advice::BIND),
        Refusal::ReplicaInCluster => (Cause::REPLICAOF, Advice::REPLICAOF),
        Refusal::UnprotectedBus => (Cause::BUS_PROTECTED_MODE, Advice::BUS_PROTECTED_MODE),
        Refusal::NotSentinel => (Cause::SENTINEL_DIRECTIVE, Advice::SENTINEL_START),
        Refusal::NoSentinelFile => (Cause::NO_CONFIG_FILE, Advice::QUOTED_LINES),
        Refusal::NoSuchMaster => (Cause::SENTINEL_ORDER, Advice::QUOTED_LINES),
        Refusal::NamesOff => (Cause::NO_RESOLVE_HOSTNAMES, Advice::UNRESOLVED),
        Refusal::Unresolved => (Cause::NO_SUCH_CONTAINER, Advice::SERVICE_NAME),
    };
    START.certain(cause).advice(advice)
}

fn unreachable(played: &Played, container: &Container, link: Link, obstacle: Obstacle) -> Symptom {
    let is_cluster = played.trial.topology == Topology::Cluster;
    let symptom = match link {
        Link::Create => CREATE.advice(Advice::SERVICE_NAME),
        Link::Bus => warning(Problem::NO_JOIN, "from-outside").advice(Advice::PUBLISH_PORTS),
        Link::Replication => REPLICATE.advice(Advice::SERVICE_NAME),
        Link::Monitor => {
            warning(Problem::MASTER_ADDRESS, "sentinel").advice(Advice::MONITOR_ADDRESS)
        }
        Link::Announced if is_cluster => {
            warning(Problem::ANNOUNCED_IN_VAIN, "from-outside").advice(Advice::ANNOUNCE)
        }
        Link::Announced => {
            warning(Problem::ANNOUNCED_IN_VAIN, "sentinel").advice(Advice::SENTINEL_ANNOUNCE)
        }
        Link::Entry => plain(Problem::HOST_REFUSED, "from-outside"),
        Link::Redirect if is_cluster => OUTSIDE.advice(Advice::PUBLISH_PORTS),
        Link::Redirect => {
            OUTSIDE.advice(Advice::SENTINEL_ANNOUNCE).lesson("sentinel").ask(ASK_MASTER)
        }
    };
    let has_hostname = value(container, "cluster-announce-hostname") == Some("localhost");
    match obstacle {
        Obstacle::Loopback => symptom.certain(Cause::CONTAINER_LOOPBACK),
        Obstacle::InnerAddress if has_hostname => symptom.certain(Cause::HOSTNAME_UNUSED),
        Obstacle::InnerAddress => symptom.certain(Cause::CONTAINER_ADDRESS),
        Obstacle::InnerName => symptom.certain(Cause::INNER_NAME),
        Obstacle::OtherNetwork => {
            symptom.certain(Cause::NO_SUCH_CONTAINER).advice(Advice::ONE_NETWORK)
        }
        Obstacle::UnknownName => symptom.certain(Cause::NO_SUCH_CONTAINER),
        Obstacle::WrongPort => symptom.certain(Cause::WRONG_PORT).advice(Advice::QUOTED_LINES),
        Obstacle::Bind(_) => symptom.certain(Cause::BIND_EXCLUDES).advice(Advice::QUOTED_LINES),
        Obstacle::Protected(_) => {
            symptom.certain(Cause::PROTECTED_MODE).advice(Advice::PROTECTED_MODE)
        }
        Obstacle::NotPublished => {
            let cause = if link == Link::Bus {
                Cause::BUS_NOT_FORWARDED
            } else {
                Cause::PORT_NOT_FORWARDED
            };
            let is_assumed =
                played.trial.assumptions.iter().any(|one| matches!(one, Assumption::Host(_)));
            if is_assumed { symptom.likely(cause).ask(ASK_PORTS) } else { symptom.certain(cause) }
        }
    }
}

/// The symptoms in the settings that no trial can show, because they need a failover or TLS.
pub fn beyond_trials(played: &Played) -> Vec<Sighting> {
    let config = |container: &Container| {
        let directives = container.server.as_ref()?.directives.iter().map(|own| {
            (own.name.clone(), Field { value: own.args.join(" "), quote: own.quote.clone() })
        });
        Some(Config {
            source: Some(container.name.clone()),
            is_file: true,
            directives: directives.collect(),
        })
    };
    let known = played.deployment.containers.iter().filter(|_| played.deployment.unread.is_empty());
    let problems = [Problem::SHORT_TIMEOUT, Problem::NEVER_TAKES_OVER, Problem::TWO_PASSWORDS];
    let causes = [
        Cause::PLAIN_REPLICATION,
        Cause::COMMAND_DISABLED,
        Cause::COMMAND_RENAMED,
        Cause::SAME_SENTINEL_ID,
    ];
    let judge = |mut seen: Sighting| {
        if seen.has_cause(&[Cause::NO_MASTERAUTH])
            && !matches!(played.trial.host, Answer::NotReached)
        {
            seen.symptom = Symptom { repair: None, ..seen.symptom.as_risk() };
            return Some(seen);
        }
        (seen.is(&problems) || seen.has_cause(&causes)).then_some(seen)
    };
    symptoms::in_settings(known.filter_map(config).collect())
        .into_iter()
        .filter_map(judge)
        .collect()
}
