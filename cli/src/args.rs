//! The command line: what can be said, and the help for it.

use clap::{Parser, Subcommand};

#[cfg(unix)]
use crate::capture::CaptureArgs;
#[cfg(unix)]
use crate::check::CheckArgs;
use crate::clean::CleanArgs;
use crate::completion::CompletionArgs;
use crate::course::SiteArgs;
use crate::ctl::CtlArgs;
use crate::editor::EditorArgs;
use crate::events::EventsArgs;
use crate::explore::ExploreArgs;
use crate::export::ExportArgs;
use crate::new::NewArgs;
use crate::odds::OddsArgs;
#[cfg(unix)]
use crate::replay::ReplayArgs;
use crate::results::ResultsArgs;
use crate::run::RunArgs;
use crate::serve::{ServeArgs, ServeCommand};
use crate::shell::ShellArgs;
use crate::slot::SlotArgs;
use crate::sweep::SweepArgs;
use crate::test::TestArgs;
use crate::variant::VariantArgs;

const EXAMPLES: &str = "\
Examples:
  hashslot                          open the lab in the browser
  hashslot serve --no-open          serve it, and print its address
  hashslot new my-lesson.md         begin a lesson of your own
  hashslot serve my-lesson.md       look at your own lesson while you write it
  hashslot serve --redis            a cluster for real clients, on ports 7000 to 7005
  hashslot ctl do '$ kill 7001'     kill one of its nodes
  hashslot run 8                    play a lesson in the terminal
  hashslot test my-lesson.md        check every claim of a lesson
  hashslot site lessons --out site  your lessons as a web site, with the lab inside
  hashslot variant 3 --student ann  a lesson with the answers in another order
  hashslot results monday           what your students have done
  hashslot replay 8 --fast          the same lesson on real nodes, compared
  hashslot check 10.0.0.5:7000      what is open on a cluster of your own?
  hashslot capture 10.0.0.5:7000    a lesson that begins with your own cluster
  hashslot export compose           the same cluster, for Docker Compose
  hashslot explore                  how can a write get lost? find a short run
  hashslot events 8 --as mermaid    a sequence diagram of lesson 8
  hashslot odds found/stale-read.md when could it still have been prevented?
  hashslot sweep replicas 0 1 2     what does a failure cost, on average?
  hashslot shell                    a prompt on a simulated cluster
  hashslot slot user:1234           which slot is a key in?
  hashslot completion bash          a script that completes commands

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
    /// Write a lesson a little differently for each student
    Variant(VariantArgs),
    /// Show what students have done, from the files that they saved on the page
    Results(ResultsArgs),
    /// Play lessons on a real cluster and compare it with the simulator
    #[cfg(unix)]
    Replay(ReplayArgs),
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
    use clap::CommandFactory;

    #[test]
    fn the_command_line_is_consistent() {
        Args::command().debug_assert();
    }

    #[test]
    fn the_options_of_serve_work_without_its_name() {
        let args = Args::parse_from(["hashslot", "--no-open", "--port", "9000"]);
        assert!(args.command.is_none());
        assert_eq!(args.serve.port, Some(9000));
    }
}
