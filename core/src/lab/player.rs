//! The player: a lesson's runner on a session, and the learner's own branches beside it.
//!
//! The runner asks, the session answers. A step of the learner that is not in the lesson forks a
//! branch and pauses the lesson; going back to the lesson restores its run, which is never
//! overwritten. The same player serves the page, the terminal, the tests of lessons and `--update`.
//!
//! At a goal the learner's steps are an attempt: a branch, too, but the lesson stays with it.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::answer::{Exchanged, LessonState};
use super::attempt::Attempt;
use super::playback::Horizon;
use super::{transcript, trial};
use crate::lesson::{
    Block, Exchange, Finding, Goal, Lesson, Mode, Observation, Runner, RunnerAsk, Stage, Target,
};
use crate::view;
use crate::words::{Span, TextError, Time};
use crate::world::session::{Bookmark, Session};
use crate::world::step::{Line, Step};

/// The branch on which the lesson itself runs.
pub(super) const LESSON: usize = 0;
/// The name of a branch on which a goal's solution was shown. It is nobody's attempt.
const SOLUTION: &str = "a solution";

/// Whether the lesson goes on by itself, or waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Pause {
    /// It waits for the learner.
    Waiting,
    /// The learner is on a branch of their own.
    Away,
    Over,
}

/// A lesson being played on a simulated cluster.
pub struct Player {
    session: Session,
    runner: Runner,
    mode: Mode,
    done: Vec<Exchanged>,
    /// The last verdict on each question, by its block; the runner forgets a question when it is
    /// over.
    verdicts: BTreeMap<usize, RunnerAsk>,
    /// The moment that a prediction marked.
    mark: Option<Bookmark>,
}

impl Player {
    /// A lesson before its first block, for a learner.
    pub fn new(lesson: Arc<Lesson>) -> Player {
        Player::in_mode(lesson, Mode::Learn)
    }

    /// The same; nothing if its cluster does not form.
    pub fn try_new(lesson: Arc<Lesson>) -> Option<Player> {
        let session = Session::try_new(transcript::setup_of(&lesson.front))?;
        Some(Player::on(session, lesson, Mode::Learn))
    }

    /// A lesson before its first block.
    pub fn in_mode(lesson: Arc<Lesson>, mode: Mode) -> Player {
        let session = Session::new(transcript::setup_of(&lesson.front));
        Player::on(session, lesson, mode)
    }

    fn on(session: Session, lesson: Arc<Lesson>, mode: Mode) -> Player {
        let runner = Runner::new(lesson, mode, Target::Simulator);
        Player {
            session,
            runner,
            mode,
            done: Vec::new(),
            verdicts: BTreeMap::default(),
            mark: None,
        }
    }

    /// A run that was saved, without a lesson about it.
    pub fn of_run(session: Session) -> Player {
        let count = session.branch().script().len();
        let text = told(count, session.branch().digest());
        Player::of_session(session, "A saved run", &text)
    }

    /// A run with a title and a text about it.
    pub fn of_session(session: Session, title: &str, text: &str) -> Player {
        let setup = session.setup();
        let stage = Stage {
            masters: setup.masters,
            replicas: setup.replicas,
            empty: setup.empty,
            sentinels: setup.sentinels,
            is_standalone: !setup.config.cluster_enabled.is_on(),
            node_timeout: Span::from_millis(setup.config.node_timeout_ms),
            seed: setup.seed,
            latency: None,
        };
        let lesson = Lesson::without_blocks(title, text, stage);
        Player::on(session, lesson.into(), Mode::Learn)
    }

    /// Another snapshot of the same run takes the place of this one.
    pub(super) fn replace_session(&mut self, session: Session) {
        self.session = session;
    }

    pub fn session(&self) -> &Session {
        &self.session
    }

    pub fn lesson(&self) -> &Arc<Lesson> {
        self.runner.lesson()
    }

    /// All that differed from the lesson so far.
    pub fn findings(&self) -> &[Finding] {
        self.runner.findings()
    }

    /// What the runner needs next.
    pub fn next(&self) -> RunnerAsk {
        self.runner.next()
    }

    /// What the lesson's steps have printed so far.
    pub fn done(&self) -> &[Exchanged] {
        &self.done
    }

    /// Plays a lesson from its first block to its last, as its test.
    pub fn test(lesson: Arc<Lesson>) -> Player {
        let mut player = Player::in_mode(lesson, Mode::Test);
        loop {
            let ask = player.next();
            if ask == RunnerAsk::Done {
                return player;
            }
            player.test_on(&ask);
        }
    }

    /// Does what the runner asks in a test.
    pub(super) fn test_on(&mut self, ask: &RunnerAsk) {
        if self.play_one(ask) {
            return;
        }
        let flaws = self.goal().map(|goal| trial::flaws(&self.session, goal));
        let observation = flaws.map_or(Observation::Seen, Observation::Tried);
        self.tell(observation).expect("a test waits for nobody");
    }

    /// The same with another seed than the lesson's own.
    pub fn test_with_seed(lesson: &Lesson, seed: u64) -> Player {
        let mut lesson = lesson.clone();
        lesson.front.cluster.seed = seed;
        Player::test(lesson.into())
    }

    /// Plays what needs nobody until the runner waits for somebody.
    pub fn play_to_pause(&mut self) {
        loop {
            let ask = self.next();
            let waits = matches!(ask, RunnerAsk::Perform { .. }) && self.mode == Mode::Learn;
            if waits && !self.in_question() || !self.play_one(&ask) {
                return;
            }
        }
    }

    /// Whether the runner stands in a prediction, whose steps it does by itself.
    fn in_question(&self) -> bool {
        let block = self.lesson().blocks.get(self.runner.block());
        matches!(block, Some(Block::Predict(_)))
    }

    /// Does what the runner asks, if it needs nobody; whether it did.
    fn play_one(&mut self, ask: &RunnerAsk) -> bool {
        let observation = match ask {
            RunnerAsk::Perform { line, action } => self.perform(*line, action),
            RunnerAsk::Mark => {
                self.mark = Some(self.session.bookmark());
                Observation::Seen
            }
            RunnerAsk::Fork { option } => self.fork_at_mark(*option),
            RunnerAsk::Back => {
                // No test returns to a counter-run, and each goal would copy all of them.
                if self.mode == Mode::Test {
                    self.session.drop_branch(self.session.current());
                }
                self.session.switch(LESSON);
                Observation::Seen
            }
            RunnerAsk::Finding(_) => Observation::Seen,
            RunnerAsk::Goal { .. }
            | RunnerAsk::GoalVerdict { .. }
            | RunnerAsk::Show { .. }
            | RunnerAsk::Look { .. }
            | RunnerAsk::Predict { .. }
            | RunnerAsk::Verdict { .. }
            | RunnerAsk::Quiz { .. }
            | RunnerAsk::QuizVerdict { .. }
            | RunnerAsk::Done => return false,
        };
        self.runner.answer(observation).expect("it is what was asked");
        true
    }

    fn perform(&mut self, line: usize, action: &Line) -> Observation {
        let position = self.session.position();
        let printed = transcript::perform(&mut self.session, action);
        if self.session.current() == LESSON {
            let elapsed = self.session.world().elapsed();
            let step = action.to_string();
            let (world, trace) = (self.session.world(), self.session.trace());
            let prints = |&at: &usize| {
                trace.get(at).is_some_and(|it| !transcript::lines_of(world, it).is_empty())
            };
            let printed_until = (position..trace.len()).rfind(prints).map_or(0, |at| at + 1);
            let printed = printed.clone();
            self.done.push(Exchanged { line, step, printed, elapsed, position, printed_until });
        }
        Observation::Printed(printed)
    }

    fn fork_at_mark(&mut self, option: usize) -> Observation {
        let Some(mark) = &self.mark else { return Observation::Impossible };
        let name = self.counter_name(option);
        self.session.fork_at(mark, name);
        Observation::Seen
    }

    /// Tells the runner what the learner did, or has it do its next step.
    pub fn tell(&mut self, observation: Observation) -> Result<(), String> {
        if self.is_away() {
            return Err("you have left the lesson's run: go back to the lesson first".to_owned());
        }
        self.back_to_lesson();
        let ask = self.next();
        if matches!((&ask, &observation), (RunnerAsk::GoalVerdict { .. }, Observation::WhatIf(_))) {
            self.show_solution();
            return Ok(());
        }
        if observation == Observation::Seen && matches!(ask, RunnerAsk::Perform { .. }) {
            self.play_one(&ask);
            return Ok(());
        }
        note_verdict(&mut self.verdicts, &ask);
        self.runner.answer(observation).map_err(|error| error.to_string())
    }

    /// The goal at which the lesson stands.
    fn goal(&self) -> Option<&Goal> {
        match self.lesson().blocks.get(self.runner.block()) {
            Some(Block::Goal(goal)) => Some(goal),
            _ => None,
        }
    }

    /// The learner's attempt at the goal at which the lesson stands.
    fn attempt(&self) -> Option<Attempt<'_>> {
        let goal = self.goal().filter(|_| !self.is_shown_solution())?;
        Attempt::of(&self.session, goal, LESSON)
    }

    /// Whether the present run goes on from a solution that was shown.
    fn is_shown_solution(&self) -> bool {
        let branches = self.session.branches();
        let mut branch = self.session.branch();
        while let (false, Some((from, _))) = (branch.name() == SOLUTION, branch.from()) {
            branch = &branches[from];
        }
        branch.name() == SOLUTION
    }

    /// Whether the run that is shown is an attempt that has begun.
    fn is_at_attempt(&self) -> bool {
        self.session.current() != LESSON && self.attempt().is_some()
    }

    /// Whether the lesson stands at a goal, and the learner is with it.
    pub(super) fn is_at_goal(&self) -> bool {
        self.goal().is_some() && !self.is_away()
    }

    /// The same, and nobody has begun to reach the goal.
    pub(super) fn is_before_attempt(&self) -> bool {
        self.session.current() == LESSON && self.goal().is_some()
    }

    /// Plays the solution of the goal, on a branch of its own.
    fn show_solution(&mut self) {
        let solution = self.goal().map(|goal| goal.solution.clone());
        self.session.fork(SOLUTION);
        for counter in solution.into_iter().flatten() {
            transcript::perform(&mut self.session, &Line::Step(counter.step));
        }
    }

    /// Tells the runner if the learner has reached the goal by what they have done since a time.
    pub fn judge(&mut self, since: Time) {
        let Some(attempt) = self.attempt().filter(|_| self.is_at_attempt()) else { return };
        let spent = attempt.spent();
        let is_within = self.goal().is_some_and(|goal| spent <= goal.budget.most);
        if is_within && attempt.missing(since).is_empty() {
            self.runner.answer(Observation::Reached(spent)).expect("the lesson stands at a goal");
        }
    }

    /// Does a line of the learner's own, on a branch of their own; what it prints.
    pub fn do_line(&mut self, line: &str) -> Result<Vec<String>, TextError> {
        let (length, line) = (line.chars().count(), Line::parse(line)?);
        let refusal = self.attempt().and_then(|attempt| attempt.refusal(&line));
        if let Some((message, help)) = refusal {
            return Err(TextError::new(1, length, message, help));
        }
        let since = self.session.now();
        if let Line::Step(step) = &line
            && self.session.current() == LESSON
            && self.session.world().with_ids(step).is_ok()
        {
            let name = self.session.name_of(step);
            self.session.fork(name);
        }
        let printed = transcript::perform(&mut self.session, &line);
        self.judge(since);
        Ok(printed)
    }

    /// Goes over to a branch of the learner's own, at the present, unless they are on one.
    pub fn leave_lesson(&mut self, name: &str) {
        self.seek_present();
        if self.session.current() == LESSON {
            let millis = self.session.world().elapsed().millis();
            self.session.fork(format!("{name} at +{}.{} s", millis / 1000, millis % 1000 / 100));
        }
    }

    /// Lets time pass after the present.
    pub fn run(&mut self, span: Span) {
        self.seek_present();
        self.session.run_for(span);
    }

    /// Goes to the end of another branch.
    pub fn switch(&mut self, branch: usize) -> Result<(), String> {
        match self.session.switch(branch) {
            true => Ok(()),
            false => Err(format!("there is no run {branch}")),
        }
    }

    /// Gives a branch of the learner's own up.
    pub fn drop_branch(&mut self, branch: usize) -> Result<(), String> {
        match branch {
            LESSON => Err("the lesson's own run stays".to_owned()),
            other if self.session.drop_branch(other) => Ok(()),
            other => Err(format!("there is no run {other}")),
        }
    }

    /// Returns to the lesson's own run, where it was left.
    pub fn back_to_lesson(&mut self) {
        self.session.switch(LESSON);
        self.seek_present();
    }

    /// Goes to a moment of the past, or to the present.
    pub fn seek(&mut self, at: Time) {
        self.session.seek(at);
    }

    pub fn seek_present(&mut self) {
        let present = self.session.ends_at();
        self.session.seek(present);
    }

    /// The name of a counter-run: what has to happen first.
    fn counter_name(&self, option: usize) -> String {
        let block = self.lesson().blocks.get(self.runner.block());
        let Some(Block::Predict(predict)) = block else { return "what if".to_owned() };
        let counters = predict.options.get(option).map_or(&[][..], |choice| &choice.counters);
        let steps: Vec<String> = counters
            .iter()
            .map(|counter| counter.step.to_string().trim_start_matches("$ ").to_owned())
            .collect();
        format!("what if: {}", steps.join(", "))
    }

    /// The name of the learner's own branch, if they are on one.
    pub fn branch(&self) -> Option<String> {
        self.is_away().then(|| self.session.branch().name().to_owned())
    }

    /// Whether the learner has left the lesson. Whoever tries to reach its goal has not.
    fn is_away(&self) -> bool {
        self.session.current() != LESSON && !self.is_at_attempt()
    }

    /// How far the lesson is.
    pub fn state(&self) -> LessonState {
        let ask = self.next();
        let pause = match (&ask, self.is_away()) {
            (_, true) => Pause::Away,
            (RunnerAsk::Done, false) => Pause::Over,
            (_, false) => Pause::Waiting,
        };
        let mut verdicts = self.verdicts.clone();
        note_verdict(&mut verdicts, &ask);
        let spent = self.attempt().map_or(0, |attempt| attempt.spent());
        let (block, done) = (self.runner.block(), self.done.clone());
        let checks = self.attempt().map(|attempt| attempt.checks()).unwrap_or_default();
        let horizon = self.horizon().map(|horizon| horizon.position);
        LessonState { block, ask, pause, done, verdicts, spent, checks, horizon }
    }

    /// The block at which the lesson stands.
    pub(super) fn block(&self) -> usize {
        self.runner.block()
    }

    /// Where the stage stops while the next prediction asks for a role or a state that it draws:
    /// before the waits that end the preceding block, or else before its last step if that is a
    /// fault or changes a role.
    pub(super) fn horizon(&self) -> Option<Horizon> {
        let (blocks, is_live) = (&self.lesson().blocks, |block: &Block| !block.is_text());
        let next = self.block() + blocks.get(self.block()..)?.iter().position(is_live)?;
        let Block::Predict(predict) = &blocks[next] else { return None };
        let is_open = next > self.block() || matches!(self.next(), RunnerAsk::Predict { .. });
        if !is_open || !predict.asks_for_state() || self.session.current() != LESSON {
            return None;
        }
        let Block::Lab(lab) = blocks[..next].iter().rfind(|it| is_live(it))? else { return None };
        let is_wait =
            |it: &&Exchange| matches!(it.action, Line::Step(Step::Run(_) | Step::RunUntil { .. }));
        let waits = lab.exchanges.iter().rev().take_while(is_wait).count();
        let is_fault =
            matches!(&lab.exchanges.last()?.action, Line::Step(step) if view::is_fault(step));
        let hidden = Some(waits.max(usize::from(is_fault))).filter(|&count| count > 0)?;
        let first = self.done.len().checked_sub(hidden)?;
        let before = first.checked_sub(1).map_or(Span::ZERO, |index| self.done[index].elapsed);
        let at = self.session.world().origin() + before;
        Some(Horizon { position: self.done[first].position, at })
    }
}

/// Remembers what was shown, if it was a verdict.
fn note_verdict(verdicts: &mut BTreeMap<usize, RunnerAsk>, ask: &RunnerAsk) {
    if let RunnerAsk::Verdict { block, .. }
    | RunnerAsk::QuizVerdict { block, .. }
    | RunnerAsk::GoalVerdict { block, .. } = ask
    {
        verdicts.insert(*block, ask.clone());
    }
}

fn told(steps: usize, digest: u64) -> String {
    let steps = crate::view::counted(steps as u64, "entry").replace("entrys", "entries");
    format!(
        "The script of this run has {steps}, and it ends exactly as before: digest \
         `{digest:016x}`. Step through it, ask why, do something else."
    )
}
