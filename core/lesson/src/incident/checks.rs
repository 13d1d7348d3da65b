//! Whether an incident is repaired.
//!
//! The checks are played on copies of the run, so any repair counts and the run stays as it is.
//! They are played again half a minute later, so a repair that does not last does not count.

use std::collections::BTreeMap;

use hashslot_base::SimDuration;
use hashslot_sim::Session;
use hashslot_sim::condition::Condition;
use hashslot_sim::session::lines_of;
use hashslot_sim::step::{ClientKind, ClientName, Line, Step};
use serde::{Deserialize, Serialize};

use super::run::{Run, free_name, prompt_of};
use super::start::Start;
use super::written::Missing;
use crate::format::{ExpectedLine, Ids, Incident, RequirementKind, is_answer};
use crate::transcript;

/// How long a repair must last.
pub const LASTS: SimDuration = SimDuration::from_secs(30);
/// The time before each command of a round of checks.
const GAP: SimDuration = SimDuration::from_millis(100);
/// The number of lines of a wrong reply that a result quotes.
const QUOTED_LINES_MAX: usize = 3;
const STILL_WAITING: &str = "This client still waits for an earlier answer. Let time pass, or \
    start it again with `$ client`.";

/// One thing that must work again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct IncidentCheck {
    /// A command with its prompt, or a sentence.
    pub text: String,
    /// Whether `text` is a line that the learner can type.
    pub is_command: bool,
    /// The result of the last declaration.
    pub result: CheckResult,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CheckResult {
    /// Nothing has been declared yet.
    Untried,
    /// It works.
    Passed,
    /// It does not work; this is the reply, or a sentence.
    Failed(String),
}

/// The results of all checks at one moment.
pub struct Assessment {
    /// A result for each `when:` line, and then one for the data.
    pub results: Vec<CheckResult>,
    /// Whether each `when:` line holds.
    pub serves: bool,
    /// The data that is missing in `later`.
    pub missing: Missing,
    /// The run after it has gone on by itself for a while.
    pub later: (Session, Run),
}

impl Assessment {
    /// Plays the checks on copies of `session`.
    pub fn of(session: &Session, run: &Run, start: &Start) -> Assessment {
        let mut results = round(session.clone(), run.clone());
        let (mut copy, mut run) = (session.clone(), run.clone());
        run.wait(&mut copy, LASTS);
        let missing = run.written.missing(copy.world());
        if results.iter().all(|result| *result == CheckResult::Passed) {
            results = round(copy.clone(), run.clone()).into_iter().map(relapsed).collect();
        }
        let serves = results.iter().all(|result| *result == CheckResult::Passed);
        results.push(data_result(session, &run, start, &missing));
        Assessment { results, serves, missing, later: (copy, run) }
    }

    pub fn is_solved(&self) -> bool {
        self.results.iter().all(|result| *result == CheckResult::Passed)
    }
}

/// Describes the checks of an incident, in the order of [`Assessment::results`].
pub fn described(incident: &Incident, results: &[CheckResult]) -> Vec<IncidentCheck> {
    let wanted = incident.wanted.iter().map(|wanted| match &wanted.kind {
        RequirementKind::Answer { step, .. } => (step.to_string(), true),
        RequirementKind::Survives(losses) => {
            (format!("All data is still served after the loss of {losses}."), false)
        }
        RequirementKind::Settled => ("All running nodes agree.".to_owned(), false),
    });
    let kept = ("No important data is lost.".to_owned(), false);
    let texts = wanted.chain([kept]);
    let check = |(index, (text, is_command)): (usize, _)| {
        let result = results.get(index).cloned().unwrap_or(CheckResult::Untried);
        IncidentCheck { text, is_command, result }
    };
    texts.enumerate().map(check).collect()
}

/// Plays each `when:` line once, in order.
pub fn round(mut session: Session, mut run: Run) -> Vec<CheckResult> {
    let (incident, before) = (run.incident.clone(), session.world().clone());
    let mut connections = BTreeMap::new();
    run.send_recurring(&mut session);
    let result = |kind: &RequirementKind| match kind {
        RequirementKind::Answer { step, output } => {
            session.run_for(GAP);
            let step = on_new_connection(&mut session, run.redirected(step), &mut connections);
            probe(&mut session, step, output)
        }
        RequirementKind::Survives(losses) if losses.is_met(&before) => CheckResult::Passed,
        RequirementKind::Survives(_) => {
            CheckResult::Failed("Such a loss would stop it, or lose data.".to_owned())
        }
        RequirementKind::Settled if before.holds(&Condition::Settled) => CheckResult::Passed,
        RequirementKind::Settled => CheckResult::Failed("They do not agree yet.".to_owned()),
    };
    incident.wanted.iter().map(|wanted| &wanted.kind).map(result).collect()
}

/// Moves a command from one of the learner's prompts to a new client of the same kind.
fn on_new_connection(
    session: &mut Session,
    mut step: Step,
    connections: &mut BTreeMap<ClientName, ClientName>,
) -> Step {
    let Step::Command { client, .. } = &mut step else { return step };
    let running = session.world().servers().filter(|(.., server)| server.is_running());
    let (kind, via) = match (&*client, running.map(|(_, port, _)| port).min()) {
        (ClientName::Node(node), _) => (ClientKind::Plain, *node),
        (ClientName::Cli, Some(lowest)) => (ClientKind::Follow, lowest),
        (ClientName::Cli | ClientName::Named(_), _) => return step,
    };
    let connect = || {
        let name = free_name(session.world(), "check");
        session.apply(&Step::Client { name: name.clone(), kind, via });
        ClientName::Named(name)
    };
    *client = connections.entry(client.clone()).or_insert_with(connect).clone();
    step
}

/// Sends a command, and compares the output of its client with `expected`.
fn probe(session: &mut Session, step: Step, expected: &[ExpectedLine]) -> CheckResult {
    let (from, prompt) = (session.trace().len(), prompt_of(&step));
    let client = prompt.as_ref().and_then(|prompt| session.world().client(prompt));
    let was_waiting = client.is_some_and(|(_, client)| client.unanswered() > 0);
    transcript::perform(session, &Line::Step(step));
    let world = session.world();
    let actor = prompt.and_then(|prompt| world.client(&prompt)).map(|(actor, _)| actor);
    let own = session.trace().from(from).filter(|event| Some(event.id.owner) == actor);
    let mut printed: Vec<String> = own.flat_map(|event| lines_of(world, event)).collect();
    if is_answer(expected, &printed, &mut Ids::default()) {
        return CheckResult::Passed;
    }
    if printed.iter().all(|line| line == "(waiting)") {
        let result = if was_waiting { STILL_WAITING } else { "No answer within one second." };
        return CheckResult::Failed(result.to_owned());
    }
    printed.truncate(QUOTED_LINES_MAX);
    CheckResult::Failed(printed.join("\n"))
}

fn relapsed(result: CheckResult) -> CheckResult {
    match result {
        CheckResult::Failed(got) => {
            CheckResult::Failed(format!("It works now, but not {LASTS} later: {got}"))
        }
        CheckResult::Passed | CheckResult::Untried => result,
    }
}

/// Fails if a key of `keep:` is missing, or if the learner has destroyed more data than the
/// reference solution does.
fn data_result(session: &Session, run: &Run, start: &Start, missing: &Missing) -> CheckResult {
    let mut wanted = run.written.destroyed(missing);
    if !wanted.is_empty() {
        let allowed = &start.solved(session).destroyed;
        wanted = if wanted.exceeds(allowed) { wanted.without(allowed) } else { Missing::default() };
    }
    wanted.keys.extend(run.written.kept_among(missing));
    match wanted.is_empty() {
        true => CheckResult::Passed,
        false => CheckResult::Failed(format!(
            "This data is missing: {}. If no node has it any more, give up or start again.",
            wanted.describe()
        )),
    }
}
