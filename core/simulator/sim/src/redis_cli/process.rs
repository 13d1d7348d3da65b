//! A redis-cli process: runs a [`Program`] on the simulated network, with a terminal.

use std::collections::VecDeque;

use hashslot_base::{EventId, SimDuration, Time};
use hashslot_store::{PrintForm, encode_command};

use super::failure::FailedRun;
use super::filter::Filter;
use super::program::{Action, Outcome, Program, Progress};
use crate::client::links::Links;
use crate::client::{
    ClientEffect, ClientInput, ClientNote, Endpoint, Failure, Recovery, Timing, WAITING_AFTER,
};
use crate::step::CliCall;

/// How long a process may sleep before it counts as stalled: long enough for the first warning of
/// a cluster that does not join.
const SLEEP_MAX: SimDuration = SimDuration::from_secs(30);
/// How many failed runs a process remembers.
const FAILURES_MAX: usize = 8;
/// The exit code that a shell reports after SIGINT.
const INTERRUPTED: u8 = 130;

/// An event of a redis-cli process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProcessNote {
    /// The process has started.
    Started,
    /// It has printed these lines, without the last line end.
    Printed(String),
    /// It has ended with this exit code.
    Exited(u8),
}

/// What a process is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// It is running.
    Working,
    /// It is running, but has waited for so long that a step no longer waits for it.
    Stalled,
    /// It waits for the answer to a question.
    Asking,
    /// It has ended with this exit code.
    Exited(u8),
}

#[derive(Clone, Copy, Debug)]
enum State {
    Connecting { to: Endpoint, since: Time },
    Calling { to: Endpoint, since: Time },
    Sleeping { until: Time },
    Reading,
    Exited(u8),
}

/// The actor of a redis-cli process. When it has exited, it can run another program.
#[derive(Clone, Debug)]
pub struct Process {
    program: Option<Box<Program>>,
    state: State,
    links: Links,
    /// The rest of the piped input; `None` if the user types it.
    input: Option<VecDeque<String>>,
    /// The step that has started the program.
    origin: Option<EventId>,
    filters: Vec<Filter>,
    /// The output that has not been recorded: an unfinished line, or everything for the filters.
    output: String,
    /// The time slept since the start or the last answer.
    slept: SimDuration,
    is_stalled: bool,
    /// The last failed runs, oldest first. They are no effects, so the digest does not have them.
    failures: VecDeque<FailedRun>,
}

impl Default for Process {
    fn default() -> Process {
        Process {
            program: None,
            state: State::Exited(0),
            links: Links::default(),
            input: None,
            origin: None,
            filters: Vec::new(),
            output: String::new(),
            slept: SimDuration::ZERO,
            is_stalled: false,
            failures: VecDeque::new(),
        }
    }
}

impl Process {
    /// What the process is doing.
    pub fn status(&self) -> Status {
        match self.state {
            State::Exited(code) => Status::Exited(code),
            State::Reading => Status::Asking,
            _ if self.is_stalled => Status::Stalled,
            _ => Status::Working,
        }
    }

    /// Whether the process waits for the ID of a node.
    pub(crate) fn asks_for_node_id(&self) -> bool {
        self.status() == Status::Asking
            && self.program.as_ref().is_some_and(|program| program.asks_for_node_id)
    }

    /// The progress of a reshard or a rebalance that is under way.
    pub fn progress(&self) -> Progress {
        self.program.as_ref().map(|program| program.progress()).unwrap_or_default()
    }

    /// The step that has started the program. It is the cause of every command that is sent.
    pub(crate) fn origin(&self) -> Option<EventId> {
        self.origin
    }

    /// The failure of the run that the step `origin` has started, if it is among the last ones.
    pub(crate) fn failure_of(&self, origin: EventId) -> Option<&FailedRun> {
        self.failures.iter().find(|run| run.origin == origin)
    }

    /// Starts a program, with the input and the filters of `call`.
    pub(crate) fn start(
        &mut self,
        program: Program,
        (call, origin): (&CliCall, EventId),
        now: Time,
        out: &mut Vec<ClientEffect>,
    ) {
        *self = Process {
            program: Some(program.into()),
            links: std::mem::take(&mut self.links),
            input: call.input.as_ref().map(|text| text.lines().map(str::to_owned).collect()),
            origin: Some(origin),
            failures: std::mem::take(&mut self.failures),
            filters: call.filters.clone(),
            ..Process::default()
        };
        out.push(note(ProcessNote::Started));
        self.run(None, now, out);
    }

    /// Passes in a line that the user has typed.
    pub(crate) fn answer(&mut self, line: &str, now: Time, out: &mut Vec<ClientEffect>) {
        self.slept = SimDuration::ZERO;
        self.run(Some(Outcome::Line(line.to_owned())), now, out);
    }

    /// Ends the process, as Ctrl-C does. A command that it has sent is still executed.
    pub(crate) fn interrupt(&mut self, out: &mut Vec<ClientEffect>) {
        self.output.push_str("^C");
        self.exit(INTERRUPTED, out);
    }

    pub(crate) fn wakes_at(&self) -> Option<Time> {
        match self.state {
            State::Sleeping { until } => Some(until),
            State::Connecting { since, .. } | State::Calling { since, .. } if !self.is_stalled => {
                Some(since + WAITING_AFTER)
            }
            _ => None,
        }
    }

    pub(crate) fn handle(&mut self, now: Time, input: ClientInput, out: &mut Vec<ClientEffect>) {
        let outcome = match input {
            ClientInput::Ask(_) => None,
            ClientInput::Wake => self.on_wake(now, out),
            ClientInput::LinkUp { conn } => self.links.by_conn(conn).map(|_| Outcome::Done),
            ClientInput::LinkRefused { conn } | ClientInput::LinkClosed { conn } => {
                self.links.remove(conn).and_then(|link| self.on_link_lost(link.to, now, out))
            }
            ClientInput::Received { conn, bytes } => {
                let Some(link) = self.links.by_conn(conn) else { return };
                link.read_buf.extend_from_slice(&bytes);
                self.take_reply(now, out)
            }
        };
        if outcome.is_some() {
            self.run(outcome, now, out);
        }
    }

    fn on_wake(&mut self, now: Time, out: &mut Vec<ClientEffect>) -> Option<Outcome> {
        self.wakes_at().filter(|&at| at <= now)?;
        if matches!(self.state, State::Sleeping { .. }) {
            return Some(Outcome::Done);
        }
        self.stall(out);
        None
    }

    fn on_link_lost(
        &self,
        node: Endpoint,
        now: Time,
        out: &mut Vec<ClientEffect>,
    ) -> Option<Outcome> {
        let how = match self.state {
            State::Connecting { to, since } if to == node => Failure::of_connect(now.since(since)),
            State::Calling { to, .. } if to == node => Failure::Closed,
            _ => return None,
        };
        let (then, timing) = (Recovery::GivesUp, Timing::InTime);
        out.push(ClientEffect::Note(ClientNote::Failed { node, how, then, timing }));
        Some(if how == Failure::ConnectTimeout { Outcome::TimedOut } else { Outcome::Failed })
    }

    fn take_reply(&mut self, now: Time, out: &mut Vec<ClientEffect>) -> Option<Outcome> {
        let State::Calling { to, since } = self.state else { return None };
        let reply = self.links.next_reply(self.links.to(to)?.conn)?;
        out.push(ClientEffect::Note(ClientNote::Answered {
            node: to,
            reply: reply.clone(),
            form: PrintForm::Quoted,
            round_trips: 1,
            waited: now.since(since),
            timing: Timing::InTime,
        }));
        Some(Outcome::Reply(reply))
    }

    /// Runs the program until it has to wait.
    fn run(&mut self, mut outcome: Option<Outcome>, now: Time, out: &mut Vec<ClientEffect>) {
        self.is_stalled = self.slept > SLEEP_MAX;
        while let Some(program) = &mut self.program {
            if let Some(outcome) = outcome.take() {
                program.resume(outcome);
            }
            match program.next_action() {
                Action::Print(text) => self.output.push_str(&text),
                Action::Exit(code) => {
                    let failure = self.origin.and_then(|origin| program.failure(origin, now));
                    self.failures.extend(failure);
                    if self.failures.len() > FAILURES_MAX {
                        self.failures.pop_front();
                    }
                    return self.exit(code, out);
                }
                action => {
                    self.record_lines(out);
                    outcome = self.begin(action, now, out);
                    if outcome.is_none() {
                        return;
                    }
                }
            }
        }
    }

    /// Begins an action. Returns its outcome if that is known at once.
    fn begin(&mut self, action: Action, now: Time, out: &mut Vec<ClientEffect>) -> Option<Outcome> {
        match action {
            Action::Connect(to) => {
                self.links.close(to, out);
                self.links.open(to, out);
                self.state = State::Connecting { to, since: now };
            }
            Action::Call(to, args) => {
                let Some(link) = self.links.to(to) else { return Some(Outcome::Failed) };
                let send = ClientEffect::Send { conn: link.conn, bytes: encode_command(&args) };
                out.extend([ClientEffect::Note(ClientNote::Asked { node: to, args }), send]);
                self.state = State::Calling { to, since: now };
            }
            Action::Sleep(span) => {
                self.slept = self.slept + span;
                if self.slept > SLEEP_MAX && !self.is_stalled {
                    self.stall(out);
                }
                self.state = State::Sleeping { until: now + span };
            }
            Action::Read => return self.read(out),
            Action::Print(_) | Action::Exit(_) => {}
        }
        None
    }

    fn read(&mut self, out: &mut Vec<ClientEffect>) -> Option<Outcome> {
        match &mut self.input {
            Some(lines) => Some(lines.pop_front().map_or(Outcome::Failed, Outcome::Line)),
            None => {
                self.record_all(out);
                self.state = State::Reading;
                None
            }
        }
    }

    fn stall(&mut self, out: &mut Vec<ClientEffect>) {
        self.is_stalled = true;
        if self.filters.is_empty() {
            self.record_all(out);
        }
        out.push(note(ProcessNote::Printed("(waiting)".to_owned())));
    }

    fn exit(&mut self, code: u8, out: &mut Vec<ClientEffect>) {
        // Errors go to standard error, which is not filtered.
        if code == 0 && !self.filters.is_empty() {
            self.output = Filter::apply_all(&self.filters, &self.output);
        }
        self.record_all(out);
        out.push(note(ProcessNote::Exited(code)));
        self.links.close_all(out);
        (self.program, self.state) = (None, State::Exited(code));
    }

    /// Records the finished lines, unless the output is filtered.
    fn record_lines(&mut self, out: &mut Vec<ClientEffect>) {
        if let Some(end) = self.output.rfind('\n').filter(|_| self.filters.is_empty()) {
            let mut lines: String = self.output.drain(..=end).collect();
            lines.pop();
            out.push(note(ProcessNote::Printed(lines)));
        }
    }

    fn record_all(&mut self, out: &mut Vec<ClientEffect>) {
        let text = std::mem::take(&mut self.output);
        if !text.is_empty() {
            let lines = text.strip_suffix('\n').unwrap_or(&text);
            out.push(note(ProcessNote::Printed(lines.to_owned())));
        }
    }
}

fn note(note: ProcessNote) -> ClientEffect {
    ClientEffect::Note(ClientNote::Process(note))
}
