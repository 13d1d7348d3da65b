//! Opens the target of a replay, runs the lesson on it, and shuts it down.

use std::net::SocketAddr;
use std::sync::Arc;
use std::thread;

use hashslot::failure::Failure;
use hashslot::real::diff::{
    Pace, Plan, Report, Stopped, TargetInfo, compare, lines_of, simulate_all,
};
use hashslot::real::docker::{DEFAULT_IMAGE, Docker, leave_first_interrupt};
use hashslot::real::{
    Address, CapturedCluster, CleanupPolicy, Cluster, ExistingCluster, LiveError, Login, Options,
    ServerBinary, Target, TargetKind, look_up, stop,
};
use hashslot::terminal::without_credentials;
use hashslot_core::base::quote_arg;
use hashslot_core::lab::{BUILTIN_LESSONS, setup_of};
use hashslot_core::lesson::Lesson;
use hashslot_core::node::Profile;
use hashslot_core::sim::World;

use super::{Progress, ReplayArgs};
use crate::errln;

/// The target of a replay, from `--on`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReplayTarget {
    /// Nodes that hashslot starts itself.
    Stage(TargetKind),
    /// The existing cluster that contains the node at this address.
    Existing(String),
}

impl std::str::FromStr for ReplayTarget {
    type Err = String;

    fn from_str(text: &str) -> Result<ReplayTarget, String> {
        match text.parse() {
            Ok(kind) => Ok(ReplayTarget::Stage(kind)),
            Err(_) if text.contains([':', '@']) => Ok(ReplayTarget::Existing(text.to_owned())),
            Err(error) => Err(format!("{error}, or HOST:PORT of a node of a cluster")),
        }
    }
}

impl std::fmt::Display for ReplayTarget {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            ReplayTarget::Stage(kind) => kind.fmt(f),
            ReplayTarget::Existing(place) => f.write_str(&without_credentials(place)),
        }
    }
}

/// Installs the Ctrl-C handler: the first press cancels gracefully, the second exits at once. With
/// containers, their own signal handler removes them and exits on the second press.
pub fn end_on_ctrl_c(on: &ReplayTarget) -> Result<(), Failure> {
    let has_containers = *on == ReplayTarget::Stage(TargetKind::Docker);
    leave_first_interrupt();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    thread::spawn(move || {
        runtime.block_on(async {
            for press in 0.. {
                if tokio::signal::ctrl_c().await.is_err() {
                    return;
                }
                if press > 0 && !has_containers {
                    std::process::exit(i32::from(hashslot::failure::INTERRUPTED));
                }
                stop::stop();
            }
        });
    });
    Ok(())
}

/// Replays a lesson on the target given by `--on`.
pub fn replay(
    lesson: &Arc<Lesson>,
    pace: Pace,
    args: &ReplayArgs,
    progress: &mut Progress,
) -> Result<Report, Failure> {
    hashslot::lessons::refuse_config(lesson)?;
    match &args.on {
        ReplayTarget::Stage(kind) => on_stage(lesson, *kind, pace, args, progress),
        ReplayTarget::Existing(place) => on_existing(lesson, place, args, progress),
    }
}

fn on_stage(
    lesson: &Arc<Lesson>,
    kind: TargetKind,
    pace: Pace,
    args: &ReplayArgs,
    progress: &mut Progress,
) -> Result<Report, Failure> {
    let mut target = match kind {
        TargetKind::Processes => {
            Target::Processes(ServerBinary::find_any().map_err(target_failure)?)
        }
        TargetKind::Docker => {
            let image = args.image.as_deref().unwrap_or(DEFAULT_IMAGE);
            Target::Docker(Docker::find(image).map_err(target_failure)?)
        }
    };
    target.prepare(lesson).map_err(target_failure)?;
    let setup = pace.stage(setup_of(&lesson.front));
    let mut options = Options { is_confined: !args.allow_outside, ..Options::default() };
    if args.keep {
        options.afterwards = CleanupPolicy::Leave;
    }
    let mut plan = Plan {
        lesson,
        pace,
        against: TargetInfo {
            target: args.on.to_string(),
            version: String::new(),
            warnings: Vec::new(),
        },
        again: rerun_command(lesson, args),
        leaves_out: &[],
        setup: setup.clone(),
        form: &World::try_formed,
    };
    let (simulated, cluster) = thread::scope(|scope| {
        // Simulate in parallel, since forming the real cluster is mostly waiting.
        let simulating = scope.spawn(|| simulate_all(&plan));
        let cluster = Cluster::on(&target, &setup, options);
        (simulating.join().expect("the simulator does not panic"), cluster)
    });
    let mut cluster = cluster.map_err(target_failure)?;
    let simulated = simulated.map_err(stopped)?;
    plan.against.version = version_of(&mut cluster);
    plan.against.warnings.extend(version_warning(&plan.against.version, &setup.profile));
    let report =
        compare(plan, &simulated, &mut cluster, |line, action| progress.line(line, action));
    let report = report.map_err(stopped)?;
    if args.keep {
        progress.end();
        print_kept_nodes(&cluster);
    }
    Ok(report)
}

/// Returns the Valkey or Redis version that the nodes report.
fn version_of(cluster: &mut Cluster) -> String {
    let lowest = cluster.nodes().ports().into_iter().min();
    let info = lowest.and_then(|port| cluster.ask_text(port, &["INFO", "server"]));
    let stated = |name| info.as_deref()?.lines().find_map(|line| line.strip_prefix(name));
    let version = stated("valkey_version:").or_else(|| stated("redis_version:"));
    version.unwrap_or("unknown").trim().to_owned()
}

/// View parts that the other users of an existing cluster influence, and that are therefore not
/// compared.
const EXTERNAL_PARTS: &[&str] = &["db0", "connected_slaves"];

fn on_existing(
    lesson: &Arc<Lesson>,
    place: &str,
    args: &ReplayArgs,
    progress: &mut Progress,
) -> Result<Report, Failure> {
    if args.fast {
        let hint = "--fast cannot change the node-timeout of a cluster that exists already: \
                    leave it out, or play on processes";
        return Err(Failure::usage(hint));
    }
    let pace = Pace::as_written(lesson.front.cluster.node_timeout);
    let address: Address = place.parse().map_err(target_failure)?;
    let login = Login::of(args.password_file.as_deref(), &address).map_err(target_failure)?;
    let captured =
        CapturedCluster::of(resolve(&address)?, login.as_ref()).map_err(target_failure)?;
    captured.must_have(&lesson.front.cluster).map_err(target_failure)?;
    let setup = setup_of(&lesson.front);
    let twin = captured.twin(setup.clone()).ok_or_else(|| {
        Failure::usage("hashslot cannot simulate a cluster of this shape: play on processes")
    })?;
    let lines = lines_of(lesson, pace);
    let warnings = warnings(&captured, &twin);
    let leaves_out: Vec<&str> = match twin_epoch(&twin) == Some(captured.current_epoch) {
        true => EXTERNAL_PARTS.to_vec(),
        false => [EXTERNAL_PARTS, &["cluster_current_epoch"]].concat(),
    };
    let version = captured.version.clone();
    let plan = Plan {
        lesson,
        pace,
        against: TargetInfo { target: args.on.to_string(), version, warnings },
        again: rerun_command(lesson, args),
        leaves_out: &leaves_out,
        setup,
        form: &|setup| captured.twin(setup),
    };
    let simulated = simulate_all(&plan).map_err(stopped)?;
    let opened = ExistingCluster::open(captured.clone(), login, &lines, &args.allow_faults, &twin);
    let mut existing = opened.map_err(target_failure)?;
    compare(plan, &simulated, &mut existing, |line, action| progress.line(line, action))
        .map_err(stopped)
}

fn warnings(captured: &CapturedCluster, twin: &World) -> Vec<String> {
    let mut warnings = vec![format!(
        "the node-timeout of this cluster is not known; the simulator has {} ms",
        twin.setup().config.node_timeout_ms
    )];
    warnings.extend(version_warning(&captured.version, &twin.setup().profile));
    warnings
}

fn twin_epoch(twin: &World) -> Option<u64> {
    twin.servers().map(|(_, _, server)| server.node.current_epoch()).max()
}

fn resolve(address: &Address) -> Result<SocketAddr, Failure> {
    if address.is_tls {
        return Err(Failure::usage("a lesson cannot be played over TLS: name a port without TLS"));
    }
    look_up(&address.host, address.port).map_err(|error| {
        Failure::usage(format!("{address} is not the address of a node: {error}; write HOST:PORT"))
    })
}

/// Returns a warning if the real release is not the simulated one.
fn version_warning(release: &str, simulated: &Profile) -> Option<String> {
    (!simulated.matches_release(release)).then(|| {
        let simulated = simulated.version.title();
        format!("{release} is not {simulated}, which is simulated: this can cause differences, too")
    })
}

fn print_kept_nodes(cluster: &Cluster) {
    let ports = cluster.nodes().ports().into_iter();
    let addrs = ports.filter_map(|port| cluster.nodes().door(port));
    let addrs: Vec<String> = addrs.map(|addr| addr.to_string()).collect();
    let (what, places) = (cluster.nodes().describe(), addrs.join(", "));
    errln!("Left running: {what}, at {places}. `hashslot clean` ends them.");
}

/// Converts an error in opening the target. After Ctrl-C, reports the interruption instead.
fn target_failure(err: LiveError) -> Failure {
    match stop::is_requested() {
        true => Failure::Interrupted,
        false => Failure::usage(err.to_string()),
    }
}

fn stopped(_: Stopped) -> Failure {
    match stop::is_requested() {
        true => Failure::Interrupted,
        false => {
            Failure::usage("the simulated cluster does not form: check the lesson's `cluster:`")
        }
    }
}

/// Returns the command line that repeats this replay.
fn rerun_command(lesson: &Lesson, args: &ReplayArgs) -> String {
    let builtin = BUILTIN_LESSONS.iter().find(|builtin| builtin.file == lesson.file);
    let name = builtin.map_or(&lesson.file[..], |builtin| builtin.id);
    let fast = if args.fast { " --fast" } else { "" };
    let outside = if args.allow_outside { " --allow-outside" } else { "" };
    let allowed: Vec<&str> = args.allow_faults.iter().map(|fault| fault.name()).collect();
    let allowed = match allowed.is_empty() {
        true => String::new(),
        false => format!(" --allow-faults {}", allowed.join(",")),
    };
    let image = match &args.image {
        Some(image) => format!(" --image {}", quote_arg(image.as_bytes())),
        None => String::new(),
    };
    let name = quote_arg(name.as_bytes());
    format!("hashslot replay {name} --on {}{image}{fast}{allowed}{outside}", args.on)
}
