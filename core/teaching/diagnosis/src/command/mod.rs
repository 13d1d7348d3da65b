//! The user's last failed command: the check that refused it, the state behind that, the step that
//! made the state, and a remedy.
//!
//! | module | job |
//! |---|---|
//! | `line` | a command line, and the edits that correct it |
//! | `failure` | how a command has ended, and which failure is still of interest |
//! | `latest` | the command whose reply is on the screen, failed or not |
//! | `case` | the state behind a failed check |
//! | `usage`, `members`, `slots`, `replies` | the rules for each check |
//! | `fix` | the candidates for a remedy |
//! | `search` | tries them on copies of the world, until the command succeeds |
//!
//! The reason is read from the world at the time of the failure, and the remedy from the present.

mod case;
mod failure;
mod fix;
mod latest;
mod line;
mod members;
mod replies;
mod search;
mod slots;
mod usage;

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Sentence, message, sentence};
use hashslot_sim::World;
use hashslot_sim::redis_cli::FailedCheck;
use hashslot_sim::requests::Refusal;

use crate::answer::Answer;
use crate::evidence::Context;
use crate::finding::Finding;
use crate::planner::Remedy;
use crate::{Cause, Obstacle, Problem, Severity};
use case::Case;
use failure::{Ending, Failure, LastFailure};
pub use latest::{Latest, latest};
use line::Command;
use search::Search;

/// The key of [`Explanation::problem`].
pub const PROBLEM_KEY: &str = "problem-command-failed";

/// A failed command, explained.
pub struct Explanation {
    /// The command, the check that refused it, and the state behind that.
    pub problem: Sentence,
    /// The events that led to that state.
    pub causes: Vec<Cause>,
    /// What stands in the way of the command now, if that is something else.
    pub obstacle: Option<Obstacle>,
    /// The steps that reach the goal of the command.
    pub remedy: Option<Remedy>,
    /// The kind under which the record of requests counts the failure.
    pub refusal: Option<Refusal>,
    /// Whether it is a Redis command, and not a mode of redis-cli such as `--cluster`.
    pub is_request: bool,
    /// The chapter that explains the routing rule, if one has refused it.
    pub chapter: Option<&'static str>,
    /// The trace position of its step.
    pub position: usize,
}

/// Explains the last failed command, unless the user has moved on, or `answer` leads with it.
pub fn explain(answer: &Answer, context: Context) -> Option<Explanation> {
    let Context { cluster, past, .. } = context;
    let LastFailure { command, failure, has_later_changes, position } = failure::last(past)?;
    let is_request = command.words().is_some();
    let refusal = failure.refusal().filter(|_| is_request);
    let is_outage = matches!(refusal, Some(Refusal::ClusterDown | Refusal::NoConnection));
    let mut leading = answer.impact.iter().chain(answer.main.as_ref().map(|main| &main.problem));
    if is_outage && leading.any(Problem::is_about_requests) {
        return None;
    }

    // A healthy cluster redirects too, so a fault of the node is the greater news.
    let is_redirect = refusal == Some(Refusal::Redirect);
    if is_redirect && answer.main.as_ref().is_some_and(outranks_redirect) {
        return None;
    }

    // The next step can change the world in the same microsecond in which the command ends.
    let last_instant = Time::from_micros(failure.at.micros().saturating_sub(1));
    let (earlier, history) = (past.world_at(last_instant), past.before(failure.at));
    let failure = earlier.iter().fold(failure, Failure::with_rule);
    let then = earlier.as_ref().and_then(|world| case::cluster_of(&command, &failure, world));
    let case = Case::new(then.as_ref().unwrap_or(cluster), &history, &command, &failure);
    let reason = case.reason()?;

    let world = cluster.world;
    let mut search = Search::new(cluster, past);
    let (retry, left_open) = (command.resumed(&failure, world), failure.slot_left_open(world));
    let ending = match failure.check {
        // The retry does not ask, so its success would not show that the cause is gone.
        FailedCheck::Declined | FailedCheck::InputEnded => Ending::Failed(failure.clone()),
        _ => search.run(&mut world.clone(), &retry.step),
    };
    let (obstacle, remedy) = match ending {
        // The findings on clients tell of an outage that is over.
        Ending::Passed if is_outage && command.is_at_prompt() => return None,
        Ending::Passed if retry.is_only_a_check => return None,
        Ending::Passed => (None, Some(search::repetition(&retry))),
        Ending::Unknown => (None, None),
        // The node is back, and the user has not seen its next answer yet.
        Ending::Failed(now) if is_outage && has_later_changes && now.check != failure.check => {
            return None;
        }
        Ending::Failed(now) => {
            let remedy = search.remedy(world, &retry, &now);
            let obstacle = match left_open {
                Some(_) => Some(Obstacle::MoveInterrupted),
                None if now.check == failure.check || !search.lasts(world, &retry, &now) => None,
                None => new_obstacle(&retry, &now, context),
            };
            // A redirect that leads nowhere is a fault of the cluster. After a change, the user has
            // reached the goal in another way, as with FORGET in place of del-node.
            if remedy.is_none() && (is_redirect || has_later_changes && left_open.is_none()) {
                return None;
            }
            (obstacle, remedy)
        }
    };

    let open = left_open.map(|slot| message!("Slot {slot} stays open.", slot));
    let text = open.into_iter().fold(reason.message, |text, open| text.then(open));
    let problem = match reason.chapter {
        Some(_) => sentence!("problem-command-failed", "{reason}", reason = text),
        None => sentence!(
            "problem-command-failed",
            "The command {command} failed. {reason}",
            command = command.name(),
            reason = text
        ),
    };

    // That the user has sent the command explains nothing.
    let mut causes = Cause::select(&reason.causes, past);
    causes.retain(|cause| cause.position() != position);
    let chapter = reason.chapter;
    Some(Explanation { problem, causes, obstacle, remedy, refusal, is_request, chapter, position })
}

fn outranks_redirect(found: &Finding) -> bool {
    let is_routine =
        matches!(found.problem, Problem::Alone(_) | Problem::Waiting(_) | Problem::SlotOpen(_));
    found.severity != Severity::Risk && !is_routine
}

/// Says why `command` has failed on a copy of the present world.
fn new_obstacle(command: &Command, failure: &Failure, context: Context) -> Option<Obstacle> {
    let cluster = case::cluster_of(command, failure, context.cluster.world)?;
    let reason = Case::new(&cluster, context.past, command, failure).reason()?;
    Some(Obstacle::Specific(sentence!(
        "obstacle-command",
        "We ran the command again on a copy, and it failed there too. {reason}",
        reason = reason.message
    )))
}

/// The tried steps that make a cluster of the empty nodes; `None` if they do not work.
pub fn creation(Context { cluster, past, .. }: Context) -> Option<Remedy> {
    Search::new(cluster, past).verify(cluster.world, fix::create(cluster)?)
}

/// The tried steps that divide the slots without an owner among the masters.
pub fn assignment(Context { cluster, subject, past }: Context) -> Option<Remedy> {
    let check = Command::check(subject.as_peer());
    Search::new(cluster, past).reach(cluster.world, fix::divide_slots(cluster), &check)
}

/// The time that a cluster needs to detect a failure and to replace a master.
fn settling_time(world: &World) -> SimDuration {
    SimDuration::from_secs(crate::failure_timeout(world).millis() * 2 / 1_000 + 3)
}
