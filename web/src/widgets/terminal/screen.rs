//! The terminal's state and reducer: the scrollback, the current input, and its error.

use std::collections::VecDeque;
use std::rc::Rc;

use hashslot_base::SimDuration;
use hashslot_lab::sandbox::LogEntry;
use hashslot_lab::shell_line;
use hashslot_lesson::reader;
use hashslot_node::Config;
use hashslot_sim::step::Line;
use yew::prelude::*;

use super::completion::Completion;
use super::history::History;
use super::sender::{Sender, help};
use super::vocabulary::Vocabulary;
use crate::browser::locale::{node_names, render, t};
use crate::lab::ViewState;
use crate::lab::client::Printed;
use crate::lab::query::Answer;
use crate::widgets::console::step::is_simulated;

/// The maximum number of scrollback lines.
const LINES_MAX: usize = 1_000;

/// A line of the scrollback.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// A sequence number, used as the row's Yew key.
    pub number: usize,
    pub prompt: Option<String>,
    pub text: AttrValue,
    /// Whether the row is a step of the simulator.
    pub is_simulated: bool,
}

impl Row {
    fn is_output(&self) -> bool {
        self.prompt.is_none()
    }
}

/// An error in an entered line.
#[derive(Clone, Debug, PartialEq)]
pub struct InputError {
    pub message: String,
    /// The parsed line and a row of carets under the error; `None` if the position is unknown.
    pub place: Option<(String, String)>,
}

#[derive(Clone, Default, PartialEq)]
pub struct Screen {
    pub rows: Vec<Row>,
    pub typed: AttrValue,
    pub sender: Sender,
    /// Pasted lines that have not run yet.
    pub pasted: VecDeque<String>,
    pub mistake: Option<InputError>,
    pub is_waiting: bool,
    /// The start of a shell command that goes on in the next line.
    pub continued: String,
    /// The user's own unfinished line, while a pasted one is in the field.
    draft: AttrValue,
    /// The time of the last step of a sandbox that the scrollback has.
    last_step: Option<SimDuration>,
    /// The last script line. It decides whether a number in the output can be a node.
    last_line: String,
    count: usize,
    history: History,
    completion: Option<Completion>,
}

pub enum ScreenAction {
    Type(String),
    SetSender(Sender),
    Complete(Rc<Vocabulary>),
    Older,
    Newer,
    /// Ctrl+C: discards the input and the pasted lines. Holds the prompt to echo.
    Cancel(String),
    /// Several lines were pasted.
    Paste(String),
    /// Puts the first pasted line into the field.
    TakePasted,
    /// The built-in `clear`: empties the scrollback and the field.
    Clear,
    /// Empties the scrollback, and keeps what the user is typing.
    ClearLog,
    /// An empty line was entered. Holds the prompt to echo.
    Blank(String),
    /// A line was sent to the lab; its output is printed when the response arrives. Holds the
    /// prompt to echo.
    Enter(String),
    /// A whole script line was run without being typed.
    Echo(String),
    /// The built-in `help` was entered. Holds the prompt and the topic.
    Help(String, String),
    /// The entered line has a syntax error. Holds the prompt and the error.
    Invalid(String, InputError),
    /// An unfinished shell command was entered. Holds the prompt and the call so far.
    Continue(String, String),
    Response(Answer<Printed>),
    /// Lines were printed while time passed.
    Print(Vec<String>),
    /// The log of the sandbox has changed: prints its new steps, or all of them after a rewind.
    Follow(Vec<LogEntry>),
    /// Another lesson was opened: drops all but the history of the input.
    Reset,
}

impl Reducible for Screen {
    type Action = ScreenAction;

    fn reduce(self: Rc<Self>, action: ScreenAction) -> Rc<Self> {
        let mut screen = (*self).clone();
        if !matches!(action, ScreenAction::Complete(_)) {
            screen.completion = None;
        }
        match action {
            ScreenAction::Type(text) => {
                screen.typed = text.into();
                screen.mistake = None;
            }
            ScreenAction::SetSender(sender) => {
                screen.sender = sender;
                screen.mistake = None;
            }
            ScreenAction::Complete(vocabulary) => screen.complete(&vocabulary),
            ScreenAction::Older => {
                if let Some(line) = screen.history.older(&self.typed) {
                    screen.typed = line.into();
                }
            }
            ScreenAction::Newer => {
                if let Some(line) = screen.history.newer() {
                    screen.typed = line.into();
                }
            }
            ScreenAction::Paste(text) => {
                let whole = format!("{}{text}", std::mem::take(&mut screen.typed));
                let is_remark = |line: &str| {
                    let is_command = Line::has_prompt(line) || shell_line::is_for_guide(line);
                    line.trim().is_empty() || line.trim_start().starts_with('#') && !is_command
                };
                let lines = whole.split(['\n', '\r']).filter(|line| !is_remark(line));
                screen.pasted.extend(lines.map(str::to_owned));
            }
            ScreenAction::TakePasted => {
                let line = screen.pasted.pop_front().unwrap_or_default();
                screen.draft = std::mem::replace(&mut screen.typed, line.into());
            }
            ScreenAction::Cancel(prompt) => {
                screen.pasted.clear();
                screen.continued.clear();
                screen.push(Some(prompt), format!("{}^C", self.typed));
                screen.typed = AttrValue::default();
                screen.mistake = None;
            }
            ScreenAction::Clear => {
                screen.rows.clear();
                screen.typed = AttrValue::default();
            }
            ScreenAction::ClearLog => screen.rows.clear(),
            ScreenAction::Blank(prompt) => screen.push(Some(prompt), ""),
            ScreenAction::Enter(prompt) => {
                screen.enter(prompt);
                screen.is_waiting = true;
            }
            ScreenAction::Echo(line) => screen.echo_step(&line),
            ScreenAction::Help(prompt, name) => {
                screen.enter(prompt);
                help(&name).into_iter().for_each(|line| screen.push(None, line));
            }
            ScreenAction::Invalid(prompt, mistake) => {
                screen.enter(prompt);
                screen.show_error(mistake);
            }
            ScreenAction::Continue(prompt, call) => {
                screen.enter(prompt);
                screen.continued = call;
            }
            ScreenAction::Print(lines) => {
                let shown = lines.len().saturating_sub(LINES_MAX);
                screen.print(&lines[shown..]);
            }
            ScreenAction::Response(answer) => screen.on_response(answer),
            ScreenAction::Follow(log) => screen.follow(&log),
            ScreenAction::Reset => {
                screen =
                    Screen { count: screen.count, history: screen.history, ..Screen::default() }
            }
        }
        Rc::new(screen)
    }
}

impl Screen {
    fn push(&mut self, prompt: Option<String>, text: impl Into<AttrValue>) {
        let text: AttrValue = text.into();
        let is_simulated = prompt.as_deref() == Some("$") && is_for_simulator(&format!("$ {text}"));
        self.rows.push(Row { number: self.count, prompt, text, is_simulated });
        self.count += 1;
        if self.rows.len() > LINES_MAX {
            // Output goes first, so that a long reshard does not erase the commands before it.
            let oldest_output = self.rows[..LINES_MAX / 2].iter().position(Row::is_output);
            self.rows.remove(oldest_output.unwrap_or(0));
        }
    }

    fn push_hint(&mut self, note: &str) {
        self.push(None, t!("(hint) {note}", note));
    }

    /// Prints output of the lab, with the names and addresses that the cards show.
    fn print(&mut self, printed: &[String]) {
        if printed.is_empty() {
            return;
        }
        // An address can span two lines, and so can one entry.
        let output = node_names().in_output(&self.last_line, &printed.join("\n"));
        output.split('\n').for_each(|line| self.push(None, line.to_owned()));
    }

    /// Prints a script line that the user has not typed, as they would type it.
    fn echo_step(&mut self, line: &str) {
        line.clone_into(&mut self.last_line);
        self.echo(&node_names().in_step(line));
    }

    fn echo(&mut self, line: &str) {
        let (prompt, rest) = line.split_once(' ').unwrap_or((line, ""));
        self.push(Some(prompt.to_owned()), rest.to_owned());
    }

    fn follow(&mut self, log: &[LogEntry]) {
        let known = log.iter().position(|entry| Some(entry.elapsed) == self.last_step);
        if known.is_none() && self.last_step.is_some() {
            self.rows.clear();
        }
        for entry in &log[known.map_or(0, |last| last + 1)..] {
            self.echo_step(&entry.step);
            // Such a command has the simulator's port, which can be that of another real node.
            let command = entry.real_command.as_ref().filter(|_| node_names().is_empty());
            let command = command.map(|command| format!("# {command}"));
            let gap = (entry.omitted > 0).then(|| "\u{2026}".to_owned());
            command.into_iter().chain(gap).for_each(|line| self.push(None, line));
            self.print(&entry.printed);
        }
        self.last_step = log.last().map(|entry| entry.elapsed);
    }

    fn enter(&mut self, prompt: String) {
        let line = std::mem::replace(&mut self.typed, std::mem::take(&mut self.draft));
        self.history.add(line.trim());
        let step = self.sender.line(&line);
        match hashslot_sim::prompt::split(&line).filter(|(sender, _)| *sender != "$") {
            // After the prompt of a server, a step would pass for a Redis command.
            _ if is_for_simulator(&step) => self.echo(&step),
            // The line's own prompt says who sends it.
            Some((sender, command)) => self.push(Some(sender.to_owned()), command.to_owned()),
            None => self.push(Some(prompt), line),
        }
        self.last_line = node_names().resolve(&step).unwrap_or(step);
        self.continued.clear();
        self.mistake = None;
    }

    /// Shows an error. The remaining pasted lines are listed but not run.
    fn show_error(&mut self, mistake: InputError) {
        self.mistake = Some(mistake);
        for line in std::mem::take(&mut self.pasted) {
            self.push(None, t!("(not run) {line}", line));
        }
    }

    fn complete(&mut self, vocabulary: &Vocabulary) {
        match &mut self.completion {
            Some(completion) => completion.next(),
            None => self.completion = Completion::begin(&self.sender, &self.typed, vocabulary),
        }
        if let Some(completion) = &self.completion {
            self.typed = completion.line().to_owned().into();
        }
    }

    fn on_response(&mut self, answer: Answer<Printed>) {
        self.is_waiting = false;
        match answer {
            Ok(Printed { lines: printed, shown }) => {
                self.last_step = last_step(&shown);
                self.print(&printed);
                if printed.last().is_some_and(|line| line.starts_with("Could not connect")) {
                    let note = t!("This node does not answer. Choose another one above, or \
                         start the line with its port, as in: 7000> PING");
                    self.push_hint(&note);
                }
                let typed = self.rows.iter().rfind(|row| row.prompt.is_some());
                if let Some(note) = typed.and_then(|row| Config::note_on_line(&row.text)) {
                    self.push_hint(&note);
                }
            }
            Err(hint) => self.show_error(InputError { message: hint, place: None }),
        }
    }
}

/// The time of the last step in the log, if a sandbox is shown.
pub fn last_step(shown: &ViewState) -> Option<SimDuration> {
    Some(shown.sandbox.as_ref()?.log.last()?.elapsed)
}

/// Whether a line with the cards' names is neither a Redis command nor a use of redis-cli.
fn is_for_simulator(named: &str) -> bool {
    node_names().resolve(named).is_ok_and(|line| is_simulated(&line))
}

/// Turns a line with the cards' names into the one that the lab takes.
pub fn script_line(named: &str) -> Result<String, InputError> {
    let line = node_names()
        .resolve(named)
        .map_err(|error| InputError { message: render(&error), place: None })?;
    syntax_error(&line).map_or(Ok(line), Err)
}

/// Parses a script line and returns its syntax error, if any.
fn syntax_error(line: &str) -> Option<InputError> {
    let error = reader::parse(line).err().filter(|_| !shell_line::is_for_guide(line))?;
    let marks = format!(
        "{}{}",
        " ".repeat(error.column.saturating_sub(1)),
        "^".repeat(error.length.max(1))
    );
    let message = format!("{}; {}", error.message, error.help);
    Some(InputError { message, place: Some((line.to_owned(), marks)) })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::Lab;
    use crate::lab::Request;
    use crate::lab::RequestKind;
    use crate::lab::ResponseKind;

    fn after(screen: Rc<Screen>, action: ScreenAction) -> Rc<Screen> {
        screen.reduce(action)
    }

    fn texts(screen: &Screen) -> Vec<&str> {
        screen.rows.iter().map(|row| row.text.as_str()).collect()
    }

    #[test]
    fn the_prompt_follows_the_following_client() {
        let mut lab = Lab::default();
        let mut ask = |ask: RequestKind| lab.handle(Request { id: 1, ask }).remove(0).answer;
        ask(RequestKind::Open { lesson: "a-master-dies".to_owned() });
        let screen = after(Rc::new(Screen::default()), ScreenAction::Type("SET foo 1".to_owned()));
        let screen = after(screen, ScreenAction::Enter("127.0.0.1:7000>".to_owned()));
        let screen = after(
            screen,
            ScreenAction::Response(Printed::of(&ask(RequestKind::Do {
                line: "> SET foo 1".to_owned(),
            }))),
        );
        let redirected = "-> Redirected to slot [12182] located at 127.0.0.1:7002";
        assert_eq!(texts(&screen), ["SET foo 1", redirected, "OK"]);
        let ResponseKind::Shown(shown) = ask(RequestKind::CatchUp) else {
            panic!("the present is shown")
        };
        assert_eq!(screen.sender.prompt(&shown), "127.0.0.1:7002>");
        assert!(screen.typed.is_empty() && !screen.is_waiting);
    }

    #[test]
    fn a_wrong_line_leaves_the_field_and_is_in_the_history() {
        let mistake = syntax_error("$ kil 7001").unwrap();
        assert_eq!(mistake.place, Some(("$ kil 7001".to_owned(), "  ^^^".to_owned())));
        assert!(mistake.message.contains("kill"), "{}", mistake.message);
        assert_eq!(syntax_error("> GET a"), None);
        let screen = after(Rc::new(Screen::default()), ScreenAction::Type("kil 7001".to_owned()));
        let screen = after(screen, ScreenAction::Invalid("$".to_owned(), mistake));
        assert!(screen.typed.is_empty() && screen.mistake.is_some());
        assert_eq!(after(screen, ScreenAction::Older).typed, "kil 7001");
    }

    #[test]
    fn pasted_lines_wait_for_their_turn_and_stop_at_a_refusal() {
        let screen = after(
            Rc::new(Screen::default()),
            ScreenAction::Paste("GET a\r\n\r\nGET b\n".to_owned()),
        );
        let screen =
            after(after(screen, ScreenAction::TakePasted), ScreenAction::Enter(">".to_owned()));
        let refused = Err("it cannot be done".to_owned());
        let screen = after(screen, ScreenAction::Response(refused));
        assert_eq!(texts(&screen), ["GET a", "(not run) GET b"]);
        assert!(screen.typed.is_empty() && screen.pasted.is_empty());
    }

    #[test]
    fn a_pasted_line_leaves_what_the_user_is_typing() {
        let actions = [
            ScreenAction::Paste("GET a\nGET b".to_owned()),
            ScreenAction::Type("ye".to_owned()),
            ScreenAction::TakePasted,
            ScreenAction::Enter(">".to_owned()),
        ];
        let screen = actions.into_iter().fold(Rc::default(), after);
        assert_eq!((texts(&screen), screen.typed.as_str()), (vec!["GET a"], "ye"));
    }

    #[test]
    fn old_output_is_dropped_before_old_commands() {
        let mut screen = Screen::default();
        screen.echo("$ first");
        (0..LINES_MAX + 5).for_each(|number| screen.push(None, number.to_string()));
        assert_eq!((screen.rows.len(), &texts(&screen)[..2]), (LINES_MAX, &["first", "6"][..]));
        (0..LINES_MAX).for_each(|_| screen.echo("$ later"));
        assert_eq!((screen.rows.len(), texts(&screen)[0]), (LINES_MAX, "later"));
    }
}
