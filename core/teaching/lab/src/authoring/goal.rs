//! Generates a `goal` block from recorded steps. The steps become its `solution:` lines, and the
//! state change or reply that they cause becomes its `when:` lines.

use hashslot_base::SimDuration;
use hashslot_lesson::format::{Block, Finding, Flaw, Lesson, Tool, is_free_step, reply_in};
use hashslot_lesson::goal::validation as goal_validation;
use hashslot_lesson::perform;
use hashslot_sim::condition::{Condition, Opinion};
use hashslot_sim::step::{ClientName, Line, Port, Step};
use hashslot_sim::{Session, World};

use super::place::Place;
use super::runs::Runs;
use super::{Edit, changes, fenced, keyed, output};

/// The simulated time to run after the recorded steps, to find delayed effects such as a failover.
const EFFECT_WITHIN: SimDuration = SimDuration::from_secs(30);
/// The maximum number of state changes that are tried as the goal's `when:` condition.
const CONDITIONS_TRIED: usize = 4;
const REPLY_LINES_MAX: usize = 4;

const NO_GOAL: &str = "This is not a goal yet: students would not have to do anything. Do what \
                       they should do. For example, stop a node, or send a command.";

/// A `goal` block before validation: the required state, the required reply, and the solution.
#[derive(Clone)]
struct Candidate {
    state: Option<Condition>,
    answer: Option<Answer>,
    solution: Vec<Step>,
}

/// The last step of a solution, and its reply.
#[derive(Clone)]
pub struct Answer {
    step: Step,
    reply: Vec<String>,
}

pub fn of_recording(place: &Place, lines: &[Line]) -> Result<Edit, String> {
    let runs = Runs::after(place.before)?;
    let changes = |candidate: &Candidate| {
        candidate.solution.iter().filter(|step| !is_free_step(step)).count()
    };
    let mut shortened = None;
    // Prefer a goal that needs all its solution steps. Validation drops steps if the condition
    // holds too early, as when a restarted master has not yet learned of the failover.
    let whole = candidates(runs.own(), lines).into_iter().find_map(|candidate| {
        let (count, valid) = (changes(&candidate), candidate.validated(place, runs.own())?);
        shortened.get_or_insert_with(|| valid.clone());
        (changes(&valid) == count).then_some(valid)
    });
    let found = whole.or(shortened).ok_or(NO_GOAL)?;
    Ok(place.insert(&found.block(), Some(&found.task())))
}

fn candidates(start: &Session, lines: &[Line]) -> Vec<Candidate> {
    let mut session = start.clone();
    let (solution, answer) = play(&mut session, lines);
    let (read, write) = match answer {
        Some(answer) if is_free_step(&answer.step) => (Some(answer), None),
        answer => (None, answer),
    };
    let changed = |end: &Session| {
        changes::between(start.world(), end.world()).into_iter().take(CONDITIONS_TRIED)
    };
    let candidate = |state, answer| Candidate { state, answer, solution: solution.clone() };
    let mut all: Vec<_> =
        changed(&session).map(|condition| candidate(Some(condition), read.clone())).collect();
    all.extend(read.map(|answer| candidate(None, Some(answer))));
    session.run_for(EFFECT_WITHIN);
    for condition in changed(&session) {
        let mut later = candidate(Some(condition), None);
        later.solution.extend(Step::parse(&format!("$ run until {condition}")));
        all.push(later);
    }
    all.extend(write.map(|answer| candidate(None, Some(answer))));
    all
}

/// Runs the steps among `lines`. Returns the steps, rewritten to avoid redirects (which count
/// against a goal's budget), and the last step with its reply.
fn play(session: &mut Session, lines: &[Line]) -> (Vec<Step>, Option<Answer>) {
    let (mut steps, mut answer, mut redirected_to) = (Vec::new(), None, None);
    for line in lines {
        let Line::Step(step) = line else { continue };
        let (mut step, printed) = (step.clone(), perform(session, line));
        if let Step::Command { client: client @ ClientName::Cli, .. } = &mut step {
            redirected_to = redirect_target(&printed, session).or(redirected_to);
            *client = redirected_to.map_or(ClientName::Cli, ClientName::Node);
        }
        answer = Answer::of(&step, &printed, session.world());
        steps.push(step);
    }
    (steps, answer)
}

fn redirect_target(printed: &[String], session: &Session) -> Option<Port> {
    let note = printed.iter().rfind(|line| line.starts_with("-> Redirected"))?;
    let mut ports = session.world().servers().map(|(_, port, _)| port);
    ports.find(|&port| {
        let address = session.world().addr_of(port);
        address.is_some_and(|address| note.ends_with(&format!(" {}:{}", address.ip, address.port)))
    })
}

impl Answer {
    /// `None` unless `step` is a command without node ids, and its reply is short.
    pub fn of(step: &Step, printed: &[String], world: &World) -> Option<Answer> {
        let reply = output::written(&reply_in(printed), world);
        let has_answer = matches!(step, Step::Command { ids, .. } if ids.is_empty())
            && (1..=REPLY_LINES_MAX).contains(&reply.len());
        has_answer.then(|| Answer { step: step.clone(), reply })
    }

    /// The `when:` line that requires this reply.
    pub fn condition(&self) -> String {
        format!("when: {} answers {}", self.command(), self.reply.join("\n    "))
    }

    /// The command, without its prompt.
    fn command(&self) -> String {
        self.step
            .to_string()
            .split_once("> ")
            .map(|(_, command)| command.to_owned())
            .unwrap_or_default()
    }
}

impl Candidate {
    /// Validates the goal, dropping solution steps after it is reached; `None` for any other flaw.
    fn validated(mut self, place: &Place, start: &Session) -> Option<Candidate> {
        let text = Place { before: place.before, after: "" }.insert(&self.block(), None).text;
        let lesson = Lesson::parse("", &text).ok()?;
        let Some(Block::Goal(goal)) = lesson.blocks.last() else { return None };
        match goal_validation::flaws(start, goal)[..] {
            [] => Some(self),
            [Finding::Goal { line, flaw: Flaw::Needless }] => {
                self.solution
                    .truncate(goal.solution.iter().position(|written| written.line == line)?);
                self.validated(place, start)
            }
            _ => None,
        }
    }

    fn block(&self) -> String {
        let mut counted: Vec<&Step> =
            self.solution.iter().filter(|step| !is_free_step(step)).collect();
        if let Some(answer) = self.answer.as_ref().filter(|_| counted.is_empty()) {
            let is_same = |step: &&Step| Tool::of(step) == Tool::of(&answer.step);
            counted = self.solution.iter().filter(is_same).collect();
        }
        let mut tools: Vec<String> =
            counted.iter().filter_map(|step| Some(Tool::of(step)?.to_string())).collect();
        tools.sort();
        tools.dedup();
        let mut rows = vec![self.task(), format!("tools: {}", tools.join(", "))];
        rows.push(format!("limit: {}", counted.len() + 1));
        rows.extend(self.state.map(|condition| format!("when: {condition}")));
        rows.extend(self.answer.as_ref().map(Answer::condition));
        rows.extend(self.solution.iter().map(|step| keyed("solution", step)));
        fenced("goal", rows)
    }

    fn task(&self) -> String {
        let answer = self.answer.as_ref().map(|answer| {
            let lines: Vec<&str> = answer.reply.iter().map(|line| line.trim()).collect();
            let (reply, command) = (code_span(&lines.join(" ")), code_span(&answer.command()));
            format!("Get the answer {reply} to {command}.")
        });
        self.state.map(task_of).into_iter().chain(answer).collect::<Vec<_>>().join(" ")
    }
}

/// Formats `text` as inline code, whatever backticks it has.
fn code_span(text: &str) -> String {
    match text.split(|sign| sign != '`').map(str::len).max().unwrap_or(0) {
        0 => format!("`{text}`"),
        longest => format!("{0} {text} {0}", "`".repeat(longest + 1)),
    }
}

fn task_of(condition: Condition) -> String {
    match condition {
        Condition::IsMaster(node) => format!("Make {node} a master."),
        Condition::ClusterFail(node) => format!("Make {node} say that the cluster is down."),
        Condition::ClusterOk(node) => format!("Make {node} serve its clients again."),
        Condition::Sees { by, of, what: Opinion::Fail | Opinion::Odown } => {
            format!("Make {by} believe that {of} has failed.")
        }
        Condition::Sees { by, of, .. } => format!("Make {by} suspect {of}."),
        Condition::Linked { replica, master } => format!("Make {replica} a replica of {master}."),
        Condition::SeesOwner { owner, slot, .. } => {
            format!("Make {owner} the owner of slot {}.", slot.number())
        }
        Condition::Knows { by, of } => format!("Make {by} know {of}."),
        Condition::Settled => "Make all nodes agree.".to_owned(),
        other => format!("Reach this state: {other}."),
    }
}
