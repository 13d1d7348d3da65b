//! The `level-task` block: one item of a level's checklist.
//!
//! A lesson with tasks is a *level*. Unlike a goal, a task acts on the lesson's main run, so the
//! next task begins where the learner has left the cluster. A level may end with a
//! [`Challenge`]. If its tasks allow the whole terminal, it is a *workshop*.

mod challenge;
mod command;
mod experiment;
mod gesture;
mod measure;
mod moves;
mod read;
mod read_challenge;
mod redis_conf;
mod repairs;
mod terminal;

use bytes::Bytes;
use hashslot_sim::step::Step;
use serde::{Deserialize, Serialize};

use super::diagnostic::Diagnostics;
use super::{
    Block, ConditionKind, GoalCondition, Lesson, LessonStep, Markdown, Tool, Ways, is_free_step,
};
pub(crate) use challenge::SlotRole;
pub use challenge::{Challenge, Decision, DecisionOption, HiddenStep, Star, Victim, Way};
pub use command::{CommandForm, Recipient};
pub use experiment::Experiment;
pub use gesture::{Gesture, GestureTool};
pub(super) use gesture::{nearest_gesture, suggestion};
pub use measure::{Comparison, Measure};
pub(crate) use moves::EVERY_NODE;
pub use moves::{Move, Object, Play, WrittenMove};
pub(crate) use read::condition;
pub(super) use read::{key_names, read, read_challenge};
pub(super) use repairs::KEY_NAMES as REPAIR_KEYS;
pub use repairs::{Expectation, Repair, RepairFault, Repairs};
pub use terminal::TerminalTask;

/// A `level-task` or `level-challenge` block.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Task {
    /// The 1-based line number of the opening fence.
    pub line: usize,
    /// What kind of task it is, with the keys that only this kind has.
    pub form: TaskForm,
    /// The instruction for the learner.
    pub text: Markdown,
    /// The gestures that the stage offers.
    pub tools: Vec<GestureTool>,
    /// The buttons and text fields.
    pub controls: Vec<Control>,
    /// The conditions, which must all hold after one action.
    pub wanted: Vec<TaskCondition>,
    /// Feedback for an action that did not finish the task, as `(condition, text)`. The first whose
    /// condition holds is shown.
    pub notes: Vec<(TaskCondition, Markdown)>,
    /// Hints, revealed one at a time.
    pub hints: Vec<Markdown>,
    /// The lines of the reference solution that are steps, not gestures.
    pub solution: Vec<LessonStep>,
    /// Whether the stage hides who owns the slots.
    pub hides_slots: bool,
    /// Whether simulated time stays paused after an action, instead of running until stable.
    pub clock_waits: bool,
    /// The whole reference solution.
    pub moves: Vec<WrittenMove>,
    /// The commands that are offered for typing.
    pub commands: Vec<CommandForm>,
    /// Whether the stage hides the slot of the key to ask for.
    pub hides_pin: bool,
    /// The verbs and commands that the learner may type, with any arguments.
    pub typed_tools: Vec<Tool>,
    /// The other ways that a test plays. A challenge keeps its own.
    pub ways: Ways,
    /// Whether the author wants the task to begin while the cluster is still changing.
    pub begins_settling: bool,
    /// Whether the moves are alternatives, so that each one takes the one before it back.
    pub has_fresh_tries: bool,
}

/// The kinds of task. They exclude each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TaskForm {
    /// A task with only the common keys.
    Plain,
    /// A challenge, with its stars and its day.
    Challenge(Box<Challenge>),
    /// A task of a workshop, which allows the whole terminal.
    Terminal(TerminalTask),
    /// An experiment, with its designs and its promise.
    Experiment(Experiment),
    /// A table of repairs for the design of the experiment above it.
    Repairs(Repairs),
}

/// A button, or a text field with a button.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Control {
    /// The caption of the button or text field.
    pub label: String,
    /// Whether the learner types a text, which replaces each `___` in the arguments of the steps.
    pub is_field: bool,
    /// The steps that pressing the button runs.
    pub steps: Vec<Step>,
}

/// A condition of a task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TaskCondition {
    /// A condition as in a `goal` block: a cluster state, a reply, or tolerance of a failure.
    Goal(GoalCondition),
    /// A comparison of a cluster metric, such as `masters >= 3`.
    Count(Comparison),
}

impl From<GoalCondition> for TaskCondition {
    fn from(wanted: GoalCondition) -> TaskCondition {
        match wanted.what {
            ConditionKind::Count(comparison) => TaskCondition::Count(comparison),
            _ => TaskCondition::Goal(wanted),
        }
    }
}

/// The marker in a step's arguments that is replaced by the learner's text input.
const BLANK: &str = "___";

impl Task {
    /// The stars and the day, if the task is a challenge.
    pub fn challenge(&self) -> Option<&Challenge> {
        if let TaskForm::Challenge(challenge) = &self.form { Some(challenge) } else { None }
    }

    /// Whether the task is [a call](Challenge::is_call).
    pub fn is_call(&self) -> bool {
        self.challenge().is_some_and(Challenge::is_call)
    }

    /// The offered commands that only read, and that go to a node of the learner's choice.
    pub fn questions(&self) -> Vec<String> {
        let forms = self.commands.iter().filter(|form| form.to == Recipient::Chosen);
        let reads = |line: &String| command::step_of(line).is_some_and(|it| is_free_step(&it));
        forms.flat_map(CommandForm::instances).filter(reads).collect()
    }

    /// The further keys of a task that allows the whole terminal.
    pub fn terminal(&self) -> Option<&TerminalTask> {
        if let TaskForm::Terminal(terminal) = &self.form { Some(terminal) } else { None }
    }

    /// The designs and the promise, if the task is an experiment.
    pub fn experiment(&self) -> Option<&Experiment> {
        if let TaskForm::Experiment(experiment) = &self.form { Some(experiment) } else { None }
    }

    /// The table of repairs, if the task has one.
    pub fn repairs(&self) -> Option<&Repairs> {
        if let TaskForm::Repairs(repairs) = &self.form { Some(repairs) } else { None }
    }

    /// Returns the tool for `gesture`, if the task offers it.
    pub fn tool(&self, gesture: Gesture) -> Option<&GestureTool> {
        self.tools.iter().find(|tool| tool.gesture == gesture)
    }

    /// Whether the learner may run `step`: it only reads, or the task offers its command
    /// as a gesture, a button, a field or for typing.
    pub fn allows(&self, step: &Step) -> bool {
        self.terminal().is_some() || is_free_step(step) || self.offers(step)
    }

    /// Whether the task is done when a command fails, which is then its point.
    pub fn ends_with_error(&self) -> bool {
        let Some(TaskCondition::Goal(last)) = self.wanted.last() else { return false };
        let ConditionKind::Answer { output, .. } = &last.what else { return false };
        output.first().is_some_and(|line| line.text.trim_start().starts_with("(error)"))
    }

    /// The number that the learner must read from their own cluster, in a workshop.
    pub fn number(&self) -> Option<Measure> {
        self.terminal()?.number
    }

    /// Whether the task may leave the lesson's run in the middle of a change.
    pub(crate) fn holds_clock(&self) -> bool {
        let has_pace = self.terminal().is_some_and(|terminal| terminal.pace.is_some());
        self.experiment().is_none() && (self.clock_waits || has_pace)
    }

    /// Whether the task offers something that only the terminal can do.
    pub fn needs_typing(&self) -> bool {
        !self.commands.is_empty() || !self.typed_tools.is_empty() || self.terminal().is_some()
    }

    /// The line of a reply condition on the command of a button or field, if no text makes any
    /// of them send its arguments.
    pub(crate) fn unreachable_condition(&self) -> Option<usize> {
        let has_only_controls = self.tool(Gesture::Ask).is_none() && !self.needs_typing();
        self.wanted.iter().filter(|_| has_only_controls).find_map(|wanted| {
            let TaskCondition::Goal(wanted) = wanted else { return None };
            let ConditionKind::Answer { words, .. } = &wanted.what else { return None };
            let steps = self.controls.iter().flat_map(|control| &control.steps);
            let name = Tool::Command(words.iter().take(1).cloned().collect());
            let mut alike = steps.filter(|step| name.covers(step)).peekable();
            let fits = |step: &Step| {
                let args = step.sent_command().unwrap_or_default();
                let mut pairs = args.iter().zip(words);
                pairs.all(|(arg, word)| {
                    arg.eq_ignore_ascii_case(word.as_bytes())
                        || filling(arg, word.as_bytes()).is_some()
                })
            };
            (alike.peek().is_some() && !alike.any(fits)).then_some(wanted.line)
        })
    }

    pub(crate) fn offers(&self, step: &Step) -> bool {
        let mut offered = self.controls.iter().flat_map(|control| &control.steps);
        self.commands.iter().any(|form| form.covers(step))
            || self.tools.iter().any(|tool| tool.covers(step))
            || self.typed_tools.iter().any(|tool| tool.covers(step))
            || offered.any(|offered| Tool::of(offered).is_some_and(|tool| tool.covers(step)))
    }

    /// Returns the command that `Gesture::Ask` sends to a node: the one in the first unmet reply
    /// condition. `met` has one flag per condition.
    pub fn question(&self, met: &[bool]) -> Option<Vec<Bytes>> {
        self.tool(Gesture::Ask)?;
        self.wanted.iter().zip(met).find_map(|(wanted, is_met)| match wanted {
            TaskCondition::Goal(GoalCondition {
                what: ConditionKind::Answer { words, .. },
                ..
            }) if !is_met => Some(words.iter().map(|word| word.clone().into()).collect()),
            _ => None,
        })
    }
}

impl Control {
    /// Returns the steps with `text` in place of each `___`. The substitution happens within parsed
    /// arguments, so `text` cannot inject syntax.
    pub fn steps_with(&self, text: &str) -> Vec<Step> {
        let fill = |step: &Step| {
            let mut step = step.clone();
            if let (true, Step::Command { args, .. }) = (self.is_field, &mut step) {
                for arg in args.iter_mut().filter(|arg| has_blank(arg)) {
                    // If the template is `{___}`, strip any hash tag braces that the learner typed
                    // too.
                    let written = String::from_utf8_lossy(arg);
                    let is_tag = written.contains(&format!("{{{BLANK}}}"));
                    let text = if is_tag { text.trim_matches(['{', '}']) } else { text };
                    *arg = written.replace(BLANK, text).into();
                }
            }
            step
        };
        self.steps.iter().map(fill).collect()
    }

    /// The text with which this field runs `steps`.
    pub(crate) fn text_in(&self, steps: &[Step]) -> Option<String> {
        let text = self.steps.iter().zip(steps).find_map(|(own, step)| {
            let (own, args) = (own.sent_command()?, step.sent_command()?);
            own.iter().zip(args.iter()).find_map(|(template, arg)| filling(template, arg))
        });
        text.filter(|text| self.steps_with(text) == steps)
    }
}

/// The text that makes `arg` of a `template` with blanks.
fn filling(template: &[u8], arg: &[u8]) -> Option<String> {
    let (template, arg) = (str::from_utf8(template).ok()?, str::from_utf8(arg).ok()?);
    let (start, count) = (template.find(BLANK)?, template.matches(BLANK).count());
    let length = (arg.len() + count * BLANK.len()).checked_sub(template.len())? / count;
    let text = arg.get(start..start + length)?;
    (template.replace(BLANK, text) == arg).then(|| text.to_owned())
}

fn has_blank(arg: &Bytes) -> bool {
    arg.windows(BLANK.len()).any(|part| part == BLANK.as_bytes())
}

impl Lesson {
    /// Whether the lesson is a level: it has tasks, no block that only a lesson can have, and no
    /// `kind: lesson`. A level's quizzes are guesses, and its steps run by themselves.
    pub fn is_level(&self) -> bool {
        self.has_tasks() && !self.front.is_lesson && self.block_of_lesson().is_none()
    }

    /// The first block that a level cannot have.
    pub(crate) fn block_of_lesson(&self) -> Option<&Block> {
        self.blocks.iter().find(|block| match block {
            Block::Predict(_) | Block::Goal(_) => true,
            Block::Task(task) => task.experiment().is_some(),
            Block::Quiz(quiz) => quiz.marks == super::Marks::Several,
            _ => false,
        })
    }

    /// Whether the lesson has a task or a challenge.
    pub fn has_tasks(&self) -> bool {
        self.tasks().next().is_some()
    }

    /// Whether the lesson has a task that is an experiment.
    pub fn has_experiments(&self) -> bool {
        self.tasks().any(|task| task.experiment().is_some())
    }

    /// Whether the lesson is a workshop: its tasks allow the whole terminal.
    pub fn is_workshop(&self) -> bool {
        self.tasks().any(|task| task.terminal().is_some())
    }

    /// Iterates over the tasks.
    pub fn tasks(&self) -> impl Iterator<Item = &Task> {
        (0..self.blocks.len()).filter_map(|block| self.task(block))
    }

    /// The challenge of a level, with its block's index and its task.
    #[doc(hidden)]
    pub fn challenge(&self) -> Option<(usize, &Task, &Challenge)> {
        let block = self.blocks.iter().rposition(|block| !block.is_text())?;
        let task = self.task(block)?;
        Some((block, task, task.challenge()?))
    }

    /// The block with this index, if it is a task.
    pub fn task(&self, block: usize) -> Option<&Task> {
        match self.blocks.get(block)? {
            Block::Task(task) => Some(task),
            _ => None,
        }
    }
}

/// Reports tasks that cannot be combined, and blocks that follow a challenge.
pub(super) fn check_blocks(blocks: &[Block], diagnostics: &mut Diagnostics) {
    terminal::check_blocks(blocks, diagnostics);

    let is_tour =
        |block: &&Block| !matches!(block, Block::Task(task) if task.challenge().is_some());
    for block in blocks.iter().skip_while(is_tour).skip(1).filter(|block| !block.is_text()) {
        let help = "a file has one challenge, at its end: move this block above it";
        diagnostics.add_line(block.line(), "only prose can follow a challenge", help);
    }
}
