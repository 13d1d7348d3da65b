//! The control flow of redis-cli, as data.
//!
//! The real tool makes blocking calls. A simulated one must stop at each call, and must be cloned
//! with its world, which rules out threads and futures. So a program is a stack of tasks. Methods
//! such as [`Program::print`] and [`Program::call`] only schedule a task; the tasks that one
//! callback schedules run in order, before all that were scheduled earlier.

use std::fmt;
use std::sync::Arc;

use bytes::Bytes;
use hashslot_base::{EventId, SimDuration, SimRng, Time};
use hashslot_store::{Args, Reply};
use serde::{Deserialize, Serialize};

use super::cluster::{self, Cluster};
use super::command;
use super::failure::{FailedCheck, FailedRun, SlotMigration};
use super::key_statistics::Tally;
use super::options::{Address, Mode, Options};
use crate::client::Endpoint;
use crate::directory::Hosts;

/// What a program needs next.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// Writes to the terminal. The text need not end a line.
    Print(String),
    /// Opens a connection, in place of any earlier one to this node.
    Connect(Endpoint),
    /// Sends a command on the open connection, and waits for the reply.
    Call(Endpoint, Args),
    /// Reads a line from standard input.
    Read,
    /// Lets time pass.
    Sleep(SimDuration),
    /// Ends the program with this exit code.
    Exit(u8),
}

/// The result of an [`Action`].
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// The connection is open, or the time has passed.
    Done,
    /// The reply to a call.
    Reply(Reply),
    /// A line of input, without its line end.
    Line(String),
    /// The connection was refused or is lost, or the input has ended.
    Failed,
    /// Nobody has answered the attempt to connect.
    TimedOut,
}

/// How many of the planned slots have moved.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The number of slots that have moved.
    pub moved: u32,
    /// The number of slots to move; 0 if there is no plan.
    pub planned: u32,
}

type Callback<T> = Arc<dyn Fn(&mut Program, T) + Send + Sync>;

/// A callback that takes a `T`. It may run in several clones of a program, so it is not `FnOnce`.
pub(super) trait Then<T>: Fn(&mut Program, T) + Send + Sync + 'static {}

impl<T, F: Fn(&mut Program, T) + Send + Sync + 'static> Then<T> for F {}

#[derive(Clone)]
enum Task {
    Print(String),
    Await(Action, Callback<Outcome>),
    Run(Callback<()>),
    /// Skips all tasks up to the next `Catch`.
    Fail,
    /// The end of an attempt; its callback is told whether the attempt succeeded.
    Catch(Callback<bool>),
    Abort,
}

/// One run of redis-cli.
#[derive(Clone)]
pub struct Program {
    pub(super) options: Arc<Options>,
    pub(super) cluster: Cluster,
    pub(super) tally: Tally,
    pub(super) rng: SimRng,
    pub(super) hosts: Hosts,
    /// Whether the peers of the first node are loaded in reverse order.
    pub(crate) reverses_peers: bool,
    pub(super) progress: Progress,
    pub(super) exit_code: u8,
    /// Whether the last question asks for the ID of a node.
    pub(super) asks_for_node_id: bool,
    /// The last check that has failed. The program may have tolerated that.
    pub(super) failed_check: Option<FailedCheck>,
    /// Whether the run has failed although its exit code is 0, as after an error reply.
    pub(super) fails_silently: bool,
    /// The migration that is under way.
    pub(super) migration: Option<SlotMigration>,
    /// See [`FailedRun::answers`].
    pub(super) answers: Vec<(&'static str, String)>,
    /// The remaining tasks, the next one last.
    stack: Vec<Task>,
    /// The tasks that the running callback has scheduled, the next one first.
    scheduled: Vec<Task>,
    awaiting: Option<Callback<Outcome>>,
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Program").field("options", &self.options).finish_non_exhaustive()
    }
}

impl Program {
    /// Creates a program that has not done anything yet.
    pub fn new(options: Options, rng: SimRng) -> Program {
        Program::with_hosts(options, rng, Hosts::default())
    }

    /// The simulated address for one on the command line.
    pub(super) fn endpoint_of(&self, address: &Address) -> Endpoint {
        address.resolve(&self.hosts).unwrap_or(address.endpoint())
    }

    /// Like [`Program::new`], for a program that resolves these host names.
    pub(crate) fn with_hosts(options: Options, rng: SimRng, hosts: Hosts) -> Program {
        let options = Arc::new(options);
        let mut program = Program {
            options: options.clone(),
            cluster: Cluster::default(),
            tally: Tally::default(),
            hosts,
            reverses_peers: false,
            rng,
            progress: Progress::default(),
            exit_code: 0,
            asks_for_node_id: false,
            failed_check: options.usage_error.clone().map(FailedCheck::Usage),
            fails_silently: false,
            migration: None,
            answers: Vec::new(),
            stack: Vec::new(),
            scheduled: Vec::new(),
            awaiting: None,
        };
        if options.warns_of_password() {
            program.say(
                "Warning: Using a password with '-a' or '-u' option on the command line interface \
                 may not be safe.",
            );
        }
        match &options.mode {
            Mode::Message { text, exit_code } => {
                program.say(text);
                program.exit_code = *exit_code;
            }
            Mode::Cluster(subcommand) => cluster::run(&mut program, subcommand),
            Mode::Interactive | Mode::Command(_) | Mode::Scan => command::run(&mut program),
        }
        program
    }

    /// Runs up to the next action. Unless that prints or exits, [`Program::resume`] must follow.
    pub fn next_action(&mut self) -> Action {
        loop {
            self.stack.extend(self.scheduled.drain(..).rev());
            match self.stack.pop() {
                None => return Action::Exit(self.exit_code),
                Some(Task::Print(text)) => return Action::Print(text),
                Some(Task::Await(action, then)) => {
                    self.awaiting = Some(then);
                    return action;
                }
                Some(Task::Run(then)) => then(self, ()),
                Some(Task::Catch(then)) => then(self, true),
                Some(Task::Fail) => self.unwind(),
                Some(Task::Abort) => {
                    self.stack.clear();
                    self.exit_code = 1;
                }
            }
        }
    }

    /// Passes in the outcome of the last action.
    pub fn resume(&mut self, outcome: Outcome) {
        if let Some(then) = self.awaiting.take() {
            then(self, outcome);
        }
    }

    /// The progress of a reshard or a rebalance.
    pub fn progress(&self) -> Progress {
        self.progress
    }

    /// Describes the failure of a program that has ended; `None` if it has succeeded.
    pub(super) fn failure(&self, origin: EventId, at: Time) -> Option<FailedRun> {
        let has_failed = self.exit_code != 0 || self.fails_silently;
        Some(FailedRun {
            origin,
            at,
            check: self.failed_check.clone().filter(|_| has_failed)?,
            migration: self.migration,
            progress: self.progress,
            answers: self.answers.clone(),
        })
    }

    fn unwind(&mut self) {
        while let Some(task) = self.stack.pop() {
            if let Task::Catch(then) = task {
                return then(self, false);
            }
        }
        self.exit_code = 1;
    }

    pub(super) fn print(&mut self, text: impl Into<String>) {
        self.scheduled.push(Task::Print(text.into()));
    }

    /// Prints a line.
    pub(super) fn say(&mut self, line: impl fmt::Display) {
        self.print(format!("{line}\n"));
    }

    /// Runs `then` when the tasks scheduled so far are done.
    pub(super) fn then(&mut self, then: impl Fn(&mut Program) + Send + Sync + 'static) {
        self.scheduled.push(Task::Run(Arc::new(move |program, ()| then(program))));
    }

    /// Runs `body` for one item after the other. Each is scheduled only when its turn comes.
    pub(super) fn each<T: Clone + Send + Sync + 'static>(
        &mut self,
        items: impl IntoIterator<Item = T>,
        body: impl Then<T>,
    ) {
        self.each_from(0, items.into_iter().collect(), Arc::new(body));
    }

    fn each_from<T: Clone + Send + Sync + 'static>(
        &mut self,
        index: usize,
        items: Arc<[T]>,
        body: Callback<T>,
    ) {
        self.then(move |program| {
            let Some(item) = items.get(index) else { return };
            body(program, item.clone());
            program.each_from(index + 1, items.clone(), body.clone());
        });
    }

    /// Ends the innermost attempt, or else the program with exit code 1.
    pub(super) fn fail(&mut self) {
        self.scheduled.push(Task::Fail);
    }

    /// Prints a line and fails.
    pub(super) fn fail_with(&mut self, line: impl fmt::Display) {
        self.say(line);
        self.fail();
    }

    /// Records a failed check. If the program fails, the last one is the reason.
    pub(super) fn blame(&mut self, check: FailedCheck) {
        self.failed_check = Some(check);
    }

    /// Prints a line and fails, because of `check`.
    pub(super) fn refuse(&mut self, check: FailedCheck, line: impl fmt::Display) {
        self.blame(check);
        self.fail_with(line);
    }

    /// Ends the program with exit code 1, even within an attempt.
    pub(super) fn abort(&mut self) {
        self.scheduled.push(Task::Abort);
    }

    /// Runs `body`, and then tells `then` whether it has ended without a failure.
    pub(super) fn attempt(
        &mut self,
        body: impl Fn(&mut Program) + Send + Sync + 'static,
        then: impl Then<bool>,
    ) {
        self.then(body);
        self.scheduled.push(Task::Catch(Arc::new(then)));
    }

    pub(super) fn sleep(&mut self, span: SimDuration) {
        self.wait_for(Action::Sleep(span), |_, _| {});
    }

    /// Prints a question and reads the answer. Fails at the end of the input.
    pub(super) fn ask(&mut self, question: impl Into<String>, then: impl Then<String>) {
        self.print(question);
        self.wait_for(Action::Read, move |program, outcome| match outcome {
            Outcome::Line(line) => then(program, line),
            _ => {
                program.blame(FailedCheck::InputEnded);
                program.fail();
            }
        });
    }

    /// Like [`Program::ask`], for a question whose answer is the ID of a node.
    pub(super) fn ask_for_node(&mut self, question: impl Into<String>, then: impl Then<String>) {
        self.asks_for_node_id = true;
        self.ask(question, move |program, line| {
            program.asks_for_node_id = false;
            then(program, line);
        });
    }

    /// Prints a question, and tells `then` whether the answer begins with `yes`.
    pub(super) fn confirm(&mut self, question: impl Into<String>, then: impl Then<bool>) {
        self.print(question);
        self.wait_for(Action::Read, move |program, outcome| {
            let is_accepted = matches!(outcome, Outcome::Line(line) if line.starts_with("yes"));
            if !is_accepted {
                program.blame(FailedCheck::Declined);
            }
            then(program, is_accepted);
        });
    }

    /// Connects to the node that the output calls `name`. Fails with a message if it cannot.
    pub(super) fn connect(&mut self, to: Endpoint, name: String) {
        self.wait_for(Action::Connect(to), move |program, outcome| {
            let why = match outcome {
                Outcome::Failed => "Connection refused",
                Outcome::TimedOut => "Connection timed out",
                _ => return,
            };
            let line = format!("Could not connect to Redis at {name}: {why}");
            program.refuse(FailedCheck::NoConnection(to), line);
        });
    }

    /// Sends a command. `then` gets `None` if the connection is lost.
    pub(super) fn call(&mut self, to: Endpoint, args: Vec<Bytes>, then: impl Then<Option<Reply>>) {
        self.wait_for(Action::Call(to, args.into()), move |program, outcome| match outcome {
            Outcome::Reply(reply) => {
                if let Reply::Error(error) = &reply {
                    program.blame(FailedCheck::ErrorReply { node: to, error: error.clone() });
                }
                then(program, Some(reply));
            }
            _ => {
                program.blame(FailedCheck::NoConnection(to));
                then(program, None);
            }
        });
    }

    fn wait_for(&mut self, action: Action, then: impl Then<Outcome>) {
        self.scheduled.push(Task::Await(action, Arc::new(then)));
    }
}

/// Splits a command whose arguments contain no spaces.
pub(super) fn words(command: impl fmt::Display) -> Vec<Bytes> {
    let text = Bytes::from(command.to_string());
    text.split(|&byte| byte == b' ').map(|word| text.slice_ref(word)).collect()
}
