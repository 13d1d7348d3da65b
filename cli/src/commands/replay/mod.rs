//! `hashslot replay LESSON --on TARGET`: runs a lesson on a real cluster and compares it with the
//! simulator.
//!
//! This module opens the target, shows progress and writes the reports. The comparison itself is in
//! the library.

mod output;
mod progress;
mod target;

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::Arc;

use clap::{Parser, ValueEnum, ValueHint};
use hashslot::failure::Failure;
use hashslot::lessons::{self, LessonParser, LessonSource};
use hashslot::overwritten;
use hashslot::real::diff::{Outcome, Pace, Report};
use hashslot::real::{Fault, TargetKind};
use hashslot::terminal::Terminal;
use hashslot_core::lesson::{Lesson, render_all};

use output::Output;
use progress::Progress;
pub use target::ReplayTarget;

const EXAMPLES: &str = "\
Examples:
  hashslot replay a-master-dies                      on redis-server processes of its own
  hashslot replay a-master-dies --fast               with a node-timeout of two seconds
  hashslot replay a-master-dies --on docker          in containers of a Docker engine
  hashslot replay my-lesson.md --report json
  hashslot replay docs/lessons/en --fast --report html --output report.html
  hashslot replay redirects --on redis.example:6379  on a cluster that exists
  hashslot replay planned-failover --on redis.example:6379 --allow-faults failover

The lesson runs once on a real cluster, and with many seeds on simulated ones. If the real cluster
does something that no simulated one does, this is a difference. The report shows the first one from
both sides, and the rule of docs/FIDELITY.md that it is probably about.

On HOST:PORT, only reviewed commands are sent. Keys get other names in the same slots, and are
removed at the end. Commands that change the cluster need --allow-faults.

Environment:
  HASHSLOT_REDIS_SERVER             another redis-server than the one on the PATH
  DOCKER_HOST, DOCKER_CONTEXT       another Docker engine, as for docker itself
  HASHSLOT_USER, HASHSLOT_PASSWORD  for HOST:PORT; never on the command line

Exit codes:
  0    equal, or each difference is explained
  1    different
  2    it could not be played, or not all of it
  130  interrupted by Ctrl-C; everything that was started is removed, except with --keep";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES)]
pub struct ReplayArgs {
    /// Lessons: names, numbers, files or folders
    #[arg(value_name = "LESSON", required = true, value_parser = LessonParser,
          hide_possible_values = true)]
    lessons: Vec<OsString>,
    /// Where to play: `processes`, `docker`, or HOST:PORT of a node of a cluster that exists
    #[arg(long, value_name = "TARGET", default_value = "processes")]
    on: ReplayTarget,
    /// Play with a node-timeout of two seconds, on both sides; not on HOST:PORT
    #[arg(long)]
    fast: bool,
    /// On docker: an image with redis-server 7.0 or newer, for the containers; else redis:7.0.15
    #[arg(long, value_name = "IMAGE")]
    image: Option<String>,
    /// Leave the nodes running at the end, until `hashslot clean`; not on HOST:PORT
    #[arg(long)]
    keep: bool,
    /// Let the lesson send any command to the nodes, and name any address; not on HOST:PORT
    #[arg(long)]
    allow_outside: bool,
    /// On HOST:PORT: changes of the cluster that the lesson may make: failover, slots, membership,
    /// pause
    #[arg(long, value_name = "KIND", value_delimiter = ',')]
    allow_faults: Vec<Fault>,
    /// On HOST:PORT: the file whose first line is the password
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    password_file: Option<PathBuf>,
    /// How to report
    #[arg(long, value_enum, default_value = "text", value_name = "FORM")]
    report: ReportFormat,
    /// Write the report to this file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    output: Option<PathBuf>,
}

/// How a report is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ReportFormat {
    /// For a person
    Text,
    /// For programs: one JSON object for each lesson, each on its own line
    Json,
    /// For a browser: one page that needs nothing else
    Html,
}

pub fn run(args: &ReplayArgs) -> Result<(), Failure> {
    reject_unused_options(args)?;
    let mut found = Vec::new();
    for name in &args.lessons {
        found.extend(lessons::find_all(name)?);
    }
    let lessons: Vec<Arc<Lesson>> = found.iter().map(read).collect::<Result<_, _>>()?;
    lessons.iter().try_for_each(|lesson| lessons::refuse_incident(lesson))?;
    for lesson in &found {
        overwritten::refuse(
            ("--output", args.output.as_deref()),
            ("LESSON", lesson.path.as_deref()),
        )?;
    }
    if args.on == ReplayTarget::Stage(TargetKind::Processes) && !args.keep && !args.allow_outside {
        hashslot::real::enter_own_network(&lessons);
    }
    let mut output = Output::open(args.report, args.output.as_deref())?;
    target::end_on_ctrl_c(&args.on)?;
    let mut progress = Progress::new(lessons.len());
    let mut worst = Outcome::Equal;
    for lesson in &lessons {
        let report = replay(lesson, args, &mut progress)?;
        worst = worse(worst, report.outcome);
        output.add(report)?;
    }
    output.end()?;
    match worst {
        Outcome::Equal => Ok(()),
        Outcome::Different => Err(Failure::Shown),
        Outcome::Incomplete => Err(Failure::Unable),
    }
}

/// Rejects options that would have no effect on the chosen target.
fn reject_unused_options(args: &ReplayArgs) -> Result<(), Failure> {
    let is_existing = matches!(args.on, ReplayTarget::Existing(_));
    let is_docker = args.on == ReplayTarget::Stage(TargetKind::Docker);
    let (own, existing) = ("nodes that hashslot starts", "a cluster that exists, --on HOST:PORT");
    let options = [
        (args.fast && is_existing, "--fast", own),
        (args.keep && is_existing, "--keep", own),
        (args.allow_outside && is_existing, "--allow-outside", own),
        (!args.allow_faults.is_empty() && !is_existing, "--allow-faults", existing),
        (args.password_file.is_some() && !is_existing, "--password-file", existing),
        (args.image.is_some() && !is_docker, "--image", "containers, --on docker"),
    ];
    match options.into_iter().find(|(is_in_vain, ..)| *is_in_vain) {
        None => {
            let password_file = ("--password-file", args.password_file.as_deref());
            overwritten::refuse(("--output", args.output.as_deref()), password_file)
        }
        Some((_, option, place)) => {
            let on = &args.on;
            Err(Failure::usage(format!("{option} is for {place}; leave it out with --on {on}")))
        }
    }
}

fn read(found: &LessonSource) -> Result<Arc<Lesson>, Failure> {
    let lesson = Lesson::parse_bytes(&found.name, &found.bytes);
    lesson.map(|lesson| Arc::new(lesson.solved())).map_err(|mistakes| {
        hashslot::output::to_stderr(&render_all(&mistakes, Terminal::stderr().colour));
        Failure::usage(format!("{} has mistakes: correct them, then replay it", found.name))
    })
}

fn replay(
    lesson: &Arc<Lesson>,
    args: &ReplayArgs,
    progress: &mut Progress,
) -> Result<Report, Failure> {
    let written = lesson.front.cluster.node_timeout;
    let pace = if args.fast { Pace::fast(written) } else { Pace::as_written(written) };
    progress.begin(lesson, pace);
    let report = target::replay(lesson, pace, args, progress);
    progress.end();
    report
}

fn worse(one: Outcome, other: Outcome) -> Outcome {
    let rank = |outcome| match outcome {
        Outcome::Equal => 0,
        Outcome::Incomplete => 1,
        Outcome::Different => 2,
    };
    if rank(other) > rank(one) { other } else { one }
}
