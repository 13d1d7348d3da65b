//! One replay: plan, play, undo, compare.

use std::thread;

use hashslot::failure::Failure;
use hashslot::progress;
use hashslot::real::diff::{
    self, Outcome, Recording, Report, Simulated, SkippedStep, Stopped, TargetInfo, play_observed,
    simulate_all,
};
use hashslot::real::{Cluster, Destination, LiveError, LiveResult, ReplayPlan, stop};
use hashslot_core::doctor::Release;

use super::cleanup::finish;
use super::page::{self, Socket};
use super::transcript::{Transcript, print_plan};
use super::{NamedLesson, ReplayArgs, ReplayTarget, target_failure};

pub fn replay(
    named: &NamedLesson,
    on: &ReplayTarget,
    args: &ReplayArgs,
    socket: Option<&mut Socket>,
) -> Result<Report, Failure> {
    progress::set("planning");
    let mut plan =
        ReplayPlan::new(&named.lesson, on.open(args)?, args.fast).map_err(target_failure)?;
    if stop::is_requested() {
        return Err(Failure::Interrupted);
    }
    let mut report = match (plan.obstacles.is_empty(), socket) {
        (true, Some(socket)) => page::play(&mut plan, named, args, socket)?,
        (true, None) => play(&mut plan, named, args)?,
        (false, _) => {
            with_comparison(&plan, |sides| Report::refused(sides, plan.obstacles.clone()))
        }
    };
    report.against.target = on.to_string();
    report.again = args.rerun_command(&named.name, on);
    report.node_timeout_ms = plan.setup.config.node_timeout_ms;
    if plan.release.is_some_and(|release| release.is_valkey) {
        report.server = "Valkey";
    }
    Ok(report)
}

fn play(plan: &mut ReplayPlan, named: &NamedLesson, args: &ReplayArgs) -> Result<Report, Failure> {
    print_plan(plan);
    let (mut cluster, simulated) = start(plan)?;
    let mut transcript = Transcript::new(plan, &simulated, &named.written, args.step);
    let recording = play_observed(&mut cluster, &plan.lesson, plan.pace, &mut transcript);
    let finished = finish(cluster, plan, args);
    conclude(recording.ok().map(|recording| compare(plan, &recording, &simulated)), finished)
}

pub fn compare(plan: &ReplayPlan, recording: &Recording, simulated: &Simulated) -> Report {
    progress::set("comparing");
    let mut report = with_comparison(plan, |sides| diff::report(sides, recording, simulated));
    // Whatever has stopped the run, such as a foreign key, may have caused differences before.
    if matches!(plan.destination, Destination::Existing(_)) && !report.not_done.is_empty() {
        report.outcome = Outcome::Incomplete;
    }
    report
}

/// Adds the result of [`finish`] to the report. An interrupted run has none.
pub fn conclude(report: Option<Report>, finished: LiveResult) -> Result<Report, Failure> {
    match (report, finished) {
        (None, Ok(())) => Err(Failure::Interrupted),
        (None, Err(error)) => Err(Failure::usage(error.to_string())),
        (Some(report), Ok(())) => Ok(report),
        (Some(mut report), Err(error)) => {
            let (action, why) = ("undoing".to_owned(), error.to_string());
            report.not_done.push(SkippedStep { line: 0, action, why });
            Ok(Report { outcome: Outcome::Incomplete, ..report })
        }
    }
}

/// Gets both sides ready.
pub fn start(plan: &mut ReplayPlan) -> Result<(Cluster, Simulated), Failure> {
    let simulate = |plan: &ReplayPlan| {
        with_comparison(plan, |sides| simulate_all(&sides)).map_err(|Stopped| {
            target_failure(LiveError::invalid("the simulated cluster does not form"))
        })
    };
    if matches!(plan.destination, Destination::Existing(_)) {
        progress::set("simulating a cluster like yours");
        let simulated = simulate(plan)?;
        return Ok((plan.start().map_err(target_failure)?, simulated));
    }
    progress::set("starting the nodes");
    let (simulated, cluster) = thread::scope(|scope| {
        // Simulate in parallel, since forming the real cluster is mostly waiting.
        let simulating = scope.spawn(|| simulate(plan));
        let cluster = plan.start();
        (simulating.join().expect("the simulator does not panic"), cluster)
    });
    let mut cluster = cluster.map_err(target_failure)?;
    let first = cluster.nodes().ports().first().copied();
    let info = first.and_then(|port| cluster.ask_text(port, &["INFO", "server"]));
    let is_other_server = plan.follow(Release::read(&info.unwrap_or_default()));
    Ok((cluster, if is_other_server { simulate(plan)? } else { simulated? }))
}

/// Passes the inputs of the comparison to `action`. [`replay`] adds the command line's parts.
fn with_comparison<T>(plan: &ReplayPlan, action: impl FnOnce(diff::Plan) -> T) -> T {
    let version = plan.release.clone().unwrap_or_default().version;
    action(diff::Plan {
        lesson: &plan.lesson,
        pace: plan.pace,
        against: TargetInfo { target: String::new(), version, warnings: plan.warnings() },
        again: String::new(),
        leaves_out: &plan.leaves_out,
        setup: plan.setup.clone(),
        form: &|setup| plan.form(setup),
    })
}
