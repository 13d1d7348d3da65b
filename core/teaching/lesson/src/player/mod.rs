//! The player: drives a lesson's runner on a session and manages the learner's branches.
//!
//! The player executes the runner's requests on the session. A learner's own step forks a branch
//! and pauses the lesson; returning to the lesson restores its main run, which is never
//! overwritten. The same player serves the web app, the terminal, lesson tests and `--update`.
//!
//! At a goal, the learner's steps form an attempt: also a branch, but one that does not leave the
//! lesson.

mod activity;
mod assertions;
mod branches;
mod challenge;
mod experiment;
mod goal;
mod horizon;
mod in_place;
mod incident;
mod level_validation;
mod move_history;
mod moves;
mod redirect_options;
mod released;
mod remedies;
mod revisit;
mod star_trials;
mod state;
mod task;
mod test_mode;
mod trial;
mod workshop;

use std::collections::BTreeMap;
use std::sync::Arc;

use hashslot_base::{SimDuration, Time};
use hashslot_message::{Message, message, plural, translatable};
use hashslot_sim::session::Session;
use hashslot_sim::step::{Line, Query};
use serde::{Deserialize, Serialize};

use crate::format::{Block, Finding, Lesson, Stage, incident_refusal};
use crate::guide::{Guide, Played};
use crate::incident::Attempt;
use crate::transcript::Output;
use crate::{
    Mode, Observation, Refusal, Runner, RunnerRequest, Target, Unexpected, refusal, transcript,
};
pub use activity::Activity;
use branches::BranchState;
pub(crate) use experiment::EXPERIMENT;
pub use horizon::Horizon;
use revisit::{Choice, RevisitState};
pub use star_trials::StarCause;
use state::note_verdict;
pub use state::{LessonState, StepRecord};
use task::TaskState;
pub(crate) use task::perform as perform_action;
pub(crate) use trial::Trial;

/// The time that passes before each step, so that seeking can reach the state before it.
pub const STEP_GAP: SimDuration = SimDuration::from_millis(1);
/// The index of the branch that holds the lesson's main run.
pub const LESSON: usize = 0;

/// The name of a branch that shows a reference solution. It does not count as an attempt.
pub(crate) const SOLUTION: &str = translatable!("a solution");

/// The reason why a lesson is not advancing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Pause {
    /// The lesson waits for the learner's input.
    Waiting,
    /// The learner is on a branch of their own.
    Away,
    /// The lesson is finished.
    Over,
}

/// A lesson being played on a simulated cluster.
pub struct Player {
    session: Session,
    runner: Runner,
    mode: Mode,
    done: Vec<StepRecord>,
    /// The last `Verdict`, `QuizVerdict` or `GoalVerdict` request of each block, by block index.
    /// Kept for display, since the runner discards a block's state when it moves on.
    verdicts: BTreeMap<usize, RunnerRequest>,
    branches: BranchState,
    tasks: TaskState,
    revisits: RevisitState,
    /// The learner's attempt, if the lesson is an incident. A test plays it without one.
    incident: Option<Box<Attempt>>,
    /// The files and variables that the shell lines so far have left.
    guide: Guide,
    /// The steps that each shell line of a `lab` block has led to, by its line number.
    pub(crate) shell_steps: BTreeMap<usize, Vec<Played>>,
    /// The steps of solutions that a test has found to come after their goal is reached.
    pub(crate) needless: Vec<Finding>,
    /// The tasks that a test has found to begin on a cluster which is still settling.
    pub(crate) settling: Vec<Finding>,
    /// The hints that a test adds to the diagnostics of its failed steps.
    pub(crate) hints: Vec<crate::checks::hints::Hint>,
    /// The translatable form of each branch's name, keyed by the English name.
    branch_labels: BTreeMap<String, Message>,
}

impl Player {
    /// Creates a player for a learner, at the lesson's first block.
    pub fn new(lesson: Arc<Lesson>) -> Player {
        Player::in_mode(lesson, Mode::Learn)
    }

    /// Creates a player for a learner; `None` if the lesson's cluster does not form.
    pub fn try_new(lesson: Arc<Lesson>) -> Option<Player> {
        let session = Session::try_new(crate::setup_of(&lesson.front))?;
        Some(Player::on(session, lesson, Mode::Learn))
    }

    /// Creates a player in `mode`, at the lesson's first block.
    pub fn in_mode(lesson: Arc<Lesson>, mode: Mode) -> Player {
        let session = Session::new(crate::setup_of(&lesson.front));
        Player::on(session, lesson, mode)
    }

    fn on(session: Session, lesson: Arc<Lesson>, mode: Mode) -> Player {
        let guide = match lesson.is_workshop() {
            true => Guide::strict(),
            false => Guide::default().keeping_timeout(),
        };
        let runner = Runner::new(lesson, mode, Target::Simulator);
        let mut player = Player {
            session,
            runner,
            mode,
            done: Vec::new(),
            verdicts: BTreeMap::default(),
            branches: BranchState::default(),
            tasks: TaskState::default(),
            revisits: RevisitState::default(),
            incident: None,
            guide,
            shell_steps: BTreeMap::new(),
            needless: Vec::new(),
            settling: Vec::new(),
            hints: Vec::new(),
            branch_labels: [SOLUTION, EXPERIMENT]
                .map(|name| (name.to_owned(), Message::plain(name)))
                .into(),
        };
        if mode == Mode::Learn {
            player.begin_incident();
        }
        player
    }

    /// Creates a player for a saved run, which has no lesson.
    pub fn of_run(session: Session) -> Player {
        let count = session.branch().script().len();
        let text = saved_run_text(count, session.branch().digest());
        Player::of_session(session, translatable!("A saved run"), &text.english())
    }

    /// Creates a player for an existing session, with a lesson of only `title` and `text`.
    pub fn of_session(session: Session, title: &str, text: &str) -> Player {
        let setup = session.setup();
        let stage = Stage {
            masters: setup.masters,
            replicas: setup.replicas,
            empty: setup.empty,
            sentinels: setup.sentinels,
            is_standalone: !setup.config.cluster_enabled.is_on(),
            node_timeout: SimDuration::from_millis(setup.config.node_timeout_ms),
            seed: setup.seed,
            latency: None,
            address: setup.address,
        };
        let lesson = Lesson::without_blocks(title, text, stage);
        Player::on(session, lesson.into(), Mode::Learn)
    }

    /// A copy to play on, without the findings of a test; `None` for a learner's incident.
    #[doc(hidden)]
    pub fn copy(&self) -> Option<Player> {
        if self.incident.is_some() {
            return None;
        }

        Some(Player {
            session: self.session.clone(),
            runner: self.runner.clone(),
            mode: self.mode,
            done: self.done.clone(),
            verdicts: self.verdicts.clone(),
            branches: self.branches.clone(),
            tasks: self.tasks.clone(),
            revisits: self.revisits.clone(),
            incident: None,
            guide: self.guide.clone(),
            shell_steps: self.shell_steps.clone(),
            needless: Vec::new(),
            settling: Vec::new(),
            hints: Vec::new(),
            branch_labels: self.branch_labels.clone(),
        })
    }

    /// Replaces the session with another snapshot of the same run.
    #[doc(hidden)]
    pub fn replace_session(&mut self, session: Session) {
        self.session = session;
    }

    /// The session on which the lesson runs.
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// The lesson being played.
    pub fn lesson(&self) -> &Arc<Lesson> {
        self.runner.lesson()
    }

    /// The discrepancies between the lesson and its run so far.
    pub fn findings(&self) -> &[Finding] {
        self.runner.findings()
    }

    /// The runner's pending request.
    pub fn next(&self) -> RunnerRequest {
        self.runner.next()
    }

    /// The lesson steps executed so far, with their output.
    pub fn done(&self) -> &[StepRecord] {
        &self.done
    }

    /// Plays until the runner needs input from the learner.
    pub fn play_to_pause(&mut self) {
        loop {
            let ask = self.next();
            let waits = matches!(ask, RunnerRequest::Perform { .. }) && self.mode == Mode::Learn;
            if waits && !self.in_question() || !self.play_one(&ask) {
                return;
            }
        }
    }

    /// Whether the current block is a prediction, whose steps run automatically.
    fn in_question(&self) -> bool {
        let block = self.lesson().blocks.get(self.runner.block());
        matches!(block, Some(Block::Predict(_)))
    }

    /// Handles a runner request that needs no input; returns `false` if it does need input.
    fn play_one(&mut self, ask: &RunnerRequest) -> bool {
        let observation = match ask {
            RunnerRequest::Perform { line, action } => self.perform(*line, action),
            RunnerRequest::Mark => {
                self.branches.mark = Some(self.session.bookmark());
                Observation::Seen
            }
            RunnerRequest::Fork { option } => self.fork_at_mark(*option),
            RunnerRequest::Back => {
                // A test never revisits the branch of an option's `counter:` steps. Drop it, or
                // each goal's validation would clone it with the session.
                if self.mode == Mode::Test {
                    self.session.drop_branch(self.session.current());
                }
                self.session.switch(LESSON);
                Observation::Seen
            }
            RunnerRequest::Finding(_) => Observation::Seen,
            RunnerRequest::Goal { .. }
            | RunnerRequest::Incident { .. }
            | RunnerRequest::Task { .. }
            | RunnerRequest::GoalVerdict { .. }
            | RunnerRequest::Show { .. }
            | RunnerRequest::Look { .. }
            | RunnerRequest::Predict { .. }
            | RunnerRequest::Verdict { .. }
            | RunnerRequest::Quiz { .. }
            | RunnerRequest::QuizVerdict { .. }
            | RunnerRequest::Done => return false,
        };
        self.runner.answer(observation).expect("it is what was asked");
        true
    }

    fn perform(&mut self, line: usize, action: &Line) -> Observation {
        if self.lesson().is_workshop() {
            self.keep_prompt_in_cluster(action);
            self.guide.script.catch_up(self.session.world());
        }

        let position = self.session.position();
        let printed = match action {
            Line::Shell(rows) => {
                let (steps, printed) = self.guide.play_rows(rows, &mut self.session);
                if self.lesson().is_workshop() {
                    self.guide.script.add_played(&steps, self.session.world());
                }
                self.shell_steps.insert(line, steps);
                printed
            }
            Line::Step(_) | Line::Ask(_) => transcript::perform(&mut self.session, action),
        };
        if let (Line::Step(step), true) = (action, self.lesson().is_workshop()) {
            self.guide.script.add_lesson_step(step, self.session.world());
        }
        if self.session.current() == LESSON {
            let elapsed = self.session.world().elapsed();
            let step = action.to_string();
            let (world, trace) = (self.session.world(), self.session.trace());
            let prints = |&at: &usize| {
                trace
                    .get(at)
                    .is_some_and(|event| !hashslot_sim::session::lines_of(world, event).is_empty())
            };
            let printed_until = (position..trace.len()).rfind(prints).map_or(0, |at| at + 1);
            let printed = printed.clone();
            self.done.push(StepRecord { line, step, printed, elapsed, position, printed_until });
        }
        Observation::Printed(printed)
    }

    /// Passes the learner's input to the runner, or runs its next step. Fails if the learner has
    /// left the lesson or the input does not fit.
    pub fn answer(&mut self, observation: Observation) -> Result<(), Refusal> {
        if self.open_incident().is_some() {
            return Err(refusal!("the incident is still open: declare it repaired, or give up"));
        }
        if self.is_away() {
            return Err(refusal!("you have left the lesson's run: go back to the lesson first"));
        }
        if !self.branches.shows_result {
            self.back_to_lesson();
        }
        self.revisits.choice = Choice::Latest;
        self.pass_moment();
        let ask = self.next();

        // Undo must not reopen a scored question, or take back steps that the text has shown.
        let is_text = matches!(ask, RunnerRequest::Show { .. } | RunnerRequest::Look { .. });
        if !is_text && self.activity() == Activity::Lesson {
            self.tasks.snapshots.clear();
        }

        if matches!(
            (&ask, &observation),
            (RunnerRequest::GoalVerdict { .. }, Observation::WhatIf(_))
        ) {
            self.show_solution();
            return Ok(());
        }
        if observation == Observation::Seen && matches!(ask, RunnerRequest::Perform { .. }) {
            self.play_one(&ask);
            return Ok(());
        }
        note_verdict(&mut self.verdicts, &ask);
        self.runner.answer(observation).map_err(|Unexpected { block }| {
            refusal!("block {block} of the lesson asks for something else", block)
        })
    }

    /// Executes a line typed by the learner and returns its output. A step on the lesson's main run
    /// forks a branch first.
    pub fn execute(&mut self, line: &Line) -> Result<Output, Refusal> {
        match (self.activity(), &mut self.incident, line) {
            (Activity::Incident, Some(attempt), _) => attempt.perform(&mut self.session, line),
            (Activity::Task | Activity::Shell, _, Line::Step(step)) => {
                self.act(std::slice::from_ref(step)).map(Output::from).map_err(|refusal| {
                    Refusal::with_help(message!("this step cannot run"), refusal.message())
                })
            }
            _ => match incident_refusal(line).filter(|_| self.is_on_call()) {
                Some(refusal) => Err(refusal),
                None => self.execute_on_branch(line),
            },
        }
    }

    fn execute_on_branch(&mut self, line: &Line) -> Result<Output, Refusal> {
        if let Some(attempt) = self.attempt() {
            attempt.check_allowed(line)?;
        }
        if let Line::Ask(Query::Why(node)) = *line
            && let Some(diagnosis) = self.diagnose(node)
        {
            return Ok(diagnosis.lines().into());
        }
        if *line == Line::Ask(Query::Survival) {
            let losses = self.play_losses();
            return Ok(losses
                .map_or_else(|why| vec![why.to_string()], |found| found.lines())
                .into());
        }
        if matches!(line, Line::Step(_)) {
            self.revisits.choice = Choice::OwnRun;
        }
        let since = self.session.now();
        if let Line::Step(step) = line
            && self.session.current() == LESSON
            && self.session.world().with_ids(step).is_ok()
        {
            let name = self.session.name_of(step);
            self.session.fork(name);
        }
        let output = transcript::execute(&mut self.session, line);
        self.check_goal(since);
        Ok(output)
    }

    /// Extends the run by `span` of simulated time.
    pub fn run(&mut self, span: SimDuration) {
        self.seek_present();
        self.session.run_for(span);
    }

    /// Moves the session to the time `at`, within the simulated history.
    pub fn seek(&mut self, at: Time) {
        self.session.seek(at);
    }

    /// Moves the session to the end of the current branch.
    pub fn seek_present(&mut self) {
        let present = self.session.ends_at();
        self.session.seek(present);
    }

    /// Whether the learner is on a side branch that pauses the lesson. Goal attempts do not count;
    /// a successful attempt counts once a later block needs the lesson's main run.
    fn is_away(&self) -> bool {
        self.session.current() != LESSON
            && !self.is_experimenting()
            && !self.is_at_attempt()
            && !self.is_reading_about_result()
    }

    /// Returns the lesson's progress, for display.
    pub fn state(&self) -> LessonState {
        let ask = self.next();
        let pause = match (&ask, self.is_away()) {
            (_, true) => Pause::Away,
            (RunnerRequest::Done, false) => Pause::Over,
            (_, false) => Pause::Waiting,
        };
        let attempt = self.attempt();
        let checks = attempt.as_ref().map(|attempt| attempt.checks()).unwrap_or_default();
        LessonState {
            block: self.runner.block(),
            ask,
            pause,
            done: self.done.clone(),
            verdicts: self.verdicts(),
            spent: attempt.as_ref().map_or(0, |attempt| attempt.spent()),
            note: attempt.as_ref().and_then(|attempt| attempt.note()),
            near_miss: attempt.as_ref().and_then(|attempt| attempt.near_miss()),
            is_out_of_steps: attempt.is_some_and(|attempt| attempt.is_out_of_steps(&checks)),
            checks,
            horizon: self.horizon().map(|horizon| horizon.position),
            shows_result: self.branches.shows_result,
            can_undo: self.can_undo(),
            is_at_moment: self.is_at_moment(),
            redirect_targets: self.redirect_targets(),
        }
    }

    /// The verdicts on the learner's answers and exercises, by block.
    pub fn verdicts(&self) -> BTreeMap<usize, RunnerRequest> {
        let mut verdicts = self.verdicts.clone();
        note_verdict(&mut verdicts, &self.next());
        verdicts
    }

    /// The index of the current block.
    #[doc(hidden)]
    pub fn block(&self) -> usize {
        self.runner.block()
    }
}

fn saved_run_text(entries: usize, digest: u64) -> Message {
    plural!(
        entries,
        "The script of this run has {count} entry, and it ends exactly as before: digest \
         `{digest}`. Step through it, ask why, do something else.",
        "The script of this run has {count} entries, and it ends exactly as before: digest \
         `{digest}`. Step through it, ask why, do something else.",
        digest = format!("{digest:016x}"),
    )
}
