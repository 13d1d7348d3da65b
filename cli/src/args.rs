//! Command-line arguments and help text.

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

#[cfg(unix)]
use crate::commands::capture::CaptureArgs;
#[cfg(unix)]
use crate::commands::check::CheckArgs;
use hashslot::class::ClassArgs;
use hashslot::course::SiteArgs;

use crate::commands::clean::CleanArgs;
use crate::commands::completion::CompletionArgs;
use crate::commands::ctl::CtlArgs;
use crate::commands::doctor::DoctorArgs;
use crate::commands::editor::EditorArgs;
use crate::commands::events::EventsArgs;
use crate::commands::explore::ExploreArgs;
use crate::commands::export::ExportArgs;
use crate::commands::new::NewArgs;
use crate::commands::odds::OddsArgs;
#[cfg(unix)]
use crate::commands::replay::ReplayArgs;
use hashslot::serve::{ServeArgs, ServeCommand};

use crate::commands::results::ResultsArgs;
use crate::commands::run::RunArgs;
use crate::commands::shell::ShellArgs;
use crate::commands::slot::SlotArgs;
use crate::commands::sweep::SweepArgs;
use crate::commands::test::TestArgs;
use crate::commands::variant::VariantArgs;

const EXAMPLES: &str = "\
Examples:
  hashslot                          open the lab in the browser
  hashslot run level-1              play a level or a lesson in the terminal
  hashslot new my-lesson.md         begin a lesson of your own
  hashslot serve my-lesson.md       look at your own lesson while you write it
  hashslot serve --redis            a cluster for real clients, on ports 7000 to 7005
  hashslot ctl do '$ kill 7001'     kill one of its nodes
  hashslot doctor nodes.txt         what is wrong with a cluster of your own?
  hashslot check db.example:7000    what is open on a cluster of your own?
  hashslot help variant             options and examples of one command

Exit codes:
  0  done
  1  failed; the reason is on standard error
  2  the command line could not be understood, or names something that does not exist

There are no colours if the output is not a terminal or NO_COLOR is set.";

/// A flight simulator for Redis Cluster.
///
/// Without a command it serves the lab and opens it in the browser.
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
        &["doctor", "ctl", "check", "capture", "replay", "export"],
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
             {style}Options:{style:#}\n{{options}}{{after-help}}"
        );
        let matches = command.help_template(template).get_matches();
        Args::from_arg_matches(&matches).unwrap_or_else(|error| error.exit())
    }
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Serve the lab and open it in the browser (what happens without a command)
    Serve(ServeCommand),
    /// Control a cluster that `hashslot serve --redis` serves
    Ctl(CtlArgs),
    /// Play a lesson in the terminal
    Run(RunArgs),
    /// Write a new lesson, with an example of each kind of block
    New(NewArgs),
    /// Write an extension with which VS Code colours and completes lessons
    Editor(EditorArgs),
    /// Write your lessons and the lab as a web site
    Site(SiteArgs),
    /// Check lessons: every step, prediction and counter-run
    Test(TestArgs),
    /// Teach a live class: students join on their phones, vote, and hand in
    Class(ClassArgs),
    /// Write a lesson a little differently for each student
    Variant(VariantArgs),
    /// Show what students have done, from the files that they saved on the page
    Results(ResultsArgs),
    /// Play lessons on a real cluster and compare it with the simulator
    #[cfg(unix)]
    Replay(ReplayArgs),
    /// Find what is wrong with a cluster, from its output or its logs: it only reads
    Doctor(DoctorArgs),
    /// Check the security of a cluster that exists: it only reads settings
    #[cfg(unix)]
    Check(CheckArgs),
    /// Make a lesson that begins with a cluster that exists: it only reads
    #[cfg(unix)]
    Capture(CaptureArgs),
    /// Write what starts a real cluster like that of a lesson
    Export(ExportArgs),
    /// Find the run in which a write gets lost, and make a lesson of it
    Explore(ExploreArgs),
    /// Write what happened in a run: as text, JSON, a Mermaid diagram or a ShiViz log
    Events(EventsArgs),
    /// Tell how likely a failure was, and when it was too late to prevent it
    Odds(OddsArgs),
    /// Measure the same failure in many clusters, with different settings
    Sweep(SweepArgs),
    /// Open a prompt on a simulated cluster, with rewind, branches, save and load
    Shell(ShellArgs),
    /// Remove what earlier runs on real nodes have left behind
    Clean(CleanArgs),
    /// Show the hash slot of keys
    Slot(SlotArgs),
    /// Print a script that completes hashslot's commands in a shell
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
