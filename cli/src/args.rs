//! Command-line arguments and help text.

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

#[cfg(adapter)]
use crate::commands::capture::CaptureArgs;
#[cfg(adapter)]
use crate::commands::check::CheckArgs;
use hashslot::class::ClassArgs;
use hashslot::course::SiteArgs;

#[cfg(adapter)]
use crate::commands::clean::CleanArgs;
use crate::commands::completion::CompletionArgs;
use crate::commands::ctl::CtlArgs;
use crate::commands::doctor::DoctorArgs;
use crate::commands::drill::DrillArgs;
use crate::commands::editor::EditorArgs;
use crate::commands::events::EventsArgs;
use crate::commands::explore::ExploreArgs;
use crate::commands::export::ExportArgs;
use crate::commands::new::NewArgs;
#[cfg(not(adapter))]
use crate::commands::no_adapter::{
    AnyArgs as CaptureArgs, AnyArgs as CheckArgs, AnyArgs as CleanArgs, AnyArgs as ReplayArgs,
    AnyArgs as WatchArgs,
};
use crate::commands::odds::OddsArgs;
#[cfg(adapter)]
use crate::commands::replay::ReplayArgs;
use hashslot::serve::{ServeArgs, ServeCommand};

use crate::commands::results::ResultsArgs;
use crate::commands::run::RunArgs;
use crate::commands::shell::ShellArgs;
use crate::commands::slot::SlotArgs;
use crate::commands::sweep::SweepArgs;
use crate::commands::test::TestArgs;
use crate::commands::variant::VariantArgs;
#[cfg(adapter)]
use crate::commands::watch::WatchArgs;

/// Replaces clap's list, which would repeat every option of `serve`. Marking those as hidden would
/// also remove their names from usage errors.
const OPTIONS: &str =
    "  -h, --help     Print help; `hashslot COMMAND --help` lists a command's options
  -V, --version  Print version";

const EXAMPLES: &str = "\
Examples:
  hashslot                   open the lab; for OPTIONS, see `hashslot serve --help`
  hashslot serve --redis     simulate a cluster for real clients, on ports 7000 to 7005
  hashslot replay level-8    lose a write on real Redis

Exit codes: 0 success, 1 failure, 2 usage error or missing input. NO_COLOR turns colours off.";

/// A flight simulator for Redis Cluster.
#[derive(Debug, Parser)]
#[command(version, after_help = EXAMPLES, args_conflicts_with_subcommands = true)]
pub struct Args {
    #[command(subcommand)]
    pub command: Option<Command>,
    #[command(flatten)]
    pub serve: ServeArgs,
}

/// The subcommands as `--help` lists them: grouped by audience, the most common first.
const GROUPS: [(&str, &[&str]); 5] = [
    ("Commands for learning", &["serve", "run", "shell", "slot"]),
    ("Commands for teaching", &["new", "test", "site", "class", "variant", "results", "editor"]),
    (
        "Commands for your clients and clusters",
        &["doctor", "watch", "drill", "ctl", "check", "capture", "replay", "export"],
    ),
    ("Commands for experiments", &["explore", "events", "odds", "sweep"]),
    ("Commands for housekeeping", &["clean", "completion"]),
];

impl Args {
    /// Parses the command line. Exits the process on `--help` or a usage error.
    pub fn read() -> Args {
        let command = Args::command();
        let (style, mut list) = (*command.get_styles().get_header(), String::new());
        for (heading, names) in GROUPS {
            list += &format!("{style}{heading}:{style:#}\n");
            for found in names.iter().filter_map(|name| command.find_subcommand(name)) {
                let about = found.get_about().map(ToString::to_string).unwrap_or_default();
                list += &format!("  {:12}{about}\n", found.get_name());
            }
            list.push('\n');
        }
        let template = format!(
            "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{list}\
             {style}Options:{style:#}\n{OPTIONS}{{after-help}}"
        );
        let matches = command.help_template(template).get_matches();
        Args::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())
    }
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Serve the lab in the browser (default), or a simulated cluster with --redis
    Serve(ServeCommand),
    /// Inspect a running `hashslot serve --redis` and inject faults
    Ctl(CtlArgs),
    /// Test your client against failovers and migrations, and name its mistakes
    Drill(DrillArgs),
    /// Play a level or lesson in the terminal
    Run(RunArgs),
    /// Create a lesson from a template
    New(NewArgs),
    /// Generate a VS Code extension for lessons: syntax highlighting and completion
    Editor(EditorArgs),
    /// Build a static website from your lessons and the lab
    Site(SiteArgs),
    /// Test lessons against their expected output
    Test(TestArgs),
    /// Host a live class with polls and submissions
    Class(ClassArgs),
    /// Generate a variant of a lesson for each student
    Variant(VariantArgs),
    /// Grade students' submissions and export a gradebook
    Results(ResultsArgs),
    /// Replay lessons on a real cluster and compare it with the simulator
    Replay(ReplayArgs),
    /// Watch a running cluster in the browser (read-only)
    Watch(WatchArgs),
    /// Diagnose a cluster from its command output or logs (read-only)
    Doctor(DoctorArgs),
    /// Audit the security configuration of a running cluster (read-only)
    Check(CheckArgs),
    /// Capture a running cluster's topology as a lesson (read-only)
    Capture(CaptureArgs),
    /// Generate a Compose file, Kubernetes manifests or a script for a lesson's cluster
    Export(ExportArgs),
    /// Search fault schedules for a failure, such as a lost write; save it as a lesson
    Explore(ExploreArgs),
    /// Export a run's event trace as text, JSON, a Mermaid diagram or a ShiViz log
    Events(EventsArgs),
    /// Estimate the probability of a failure, and when it became inevitable
    Odds(OddsArgs),
    /// Run a parameter sweep: measure one failure under different settings
    Sweep(SweepArgs),
    /// Open a REPL on a simulated cluster, with rewind, branches, save and load
    Shell(ShellArgs),
    /// Clean up after earlier runs on real nodes
    Clean(CleanArgs),
    /// Compute the hash slot of keys
    Slot(SlotArgs),
    /// Generate a shell completion script
    Completion(CompletionArgs),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Args::command().debug_assert();
    }

    #[test]
    fn every_command_is_in_one_group() {
        for command in Args::command().get_subcommands() {
            let groups = GROUPS.iter().filter(|(_, names)| names.contains(&command.get_name()));
            assert_eq!(groups.count(), 1, "{}", command.get_name());
        }
    }

    #[test]
    fn the_options_of_serve_work_without_its_name() {
        let args = Args::parse_from(["hashslot", "--no-open", "--port", "9000"]);
        assert!(args.command.is_none());
        assert_eq!(args.serve.port, Some(9000));
    }
}
