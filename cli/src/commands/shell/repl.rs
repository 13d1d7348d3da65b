//! The REPL state, and the evaluation of one shell line.

use hashslot::terminal::sanitize;
use hashslot_core::base::{TextError, nearest};
use hashslot_core::lab::perform;
use hashslot_core::node::{self, Config};
use hashslot_core::sim::session::Session;
use hashslot_core::sim::step::{ClientName, Line, VERBS};

use super::builtins::{self, BUILTINS};
use crate::event_text;

pub struct Repl {
    pub session: Session,
}

/// The output of a shell line, and what the REPL does next.
pub struct LineOutput {
    pub lines: Vec<String>,
    pub status: LineStatus,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineStatus {
    Continue,
    /// The line was invalid and had no effect.
    Failed,
    Quit,
}

impl LineOutput {
    pub fn of(lines: Vec<String>) -> LineOutput {
        LineOutput { lines, status: LineStatus::Continue }
    }

    pub fn error(sentence: &str) -> LineOutput {
        LineOutput { lines: vec![format!("error: {sentence}")], status: LineStatus::Failed }
    }
}

impl Repl {
    pub fn new(session: Session) -> Repl {
        Repl { session }
    }

    /// Evaluates a line. Blank lines and lines that start with `#` are ignored.
    pub fn do_line(&mut self, line: &str) -> LineOutput {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            return LineOutput::of(Vec::new());
        }
        let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        if let Some(word) = BUILTINS.iter().find(|word| word.name == first) {
            return (word.run)(self, rest.trim());
        }
        match Line::parse_bare(line) {
            Ok(step) => self.do_step(&step),
            Err(error) => wrong_line(line, first, error),
        }
    }

    fn do_step(&mut self, line: &Line) -> LineOutput {
        let (from, branch) = (self.session.position(), self.session.current());
        let printed = perform(&mut self.session, line);
        let mut lines = Vec::new();
        if self.session.current() != branch {
            let (number, name) = (self.session.current(), self.session.branch().name());
            lines.push(format!("  branch {number} begins: {name}"));
        }
        lines.extend(self.events_since(from));
        lines.extend(printed.iter().map(|line| sanitize(line)));
        lines.extend(Config::note_on_line(&line.to_string()).map(|note| format!("  note: {note}")));
        LineOutput::of(lines)
    }

    /// Formats the notable events from trace position `from` on.
    pub fn events_since(&self, from: usize) -> Vec<String> {
        let told = event_text::since(&self.session, from);
        told.iter().map(|told| format!("  {}", sanitize(&event_text::line(told)))).collect()
    }

    /// Returns the prompt, such as `+6.310 s > `. It also shows the branch, unless it is the first,
    /// and the end time after a rewind.
    pub fn prompt(&self) -> String {
        let mut text = event_text::clock(self.session.world().elapsed());
        if !self.session.is_at_end() {
            let end = self.session.ends_at().since(self.session.world().origin());
            text.push_str(&format!(" of {}", event_text::clock(end)));
        }
        if self.session.current() > 0 {
            text.push_str(&format!(", branch {}", self.session.current()));
        }
        text + " > "
    }

    /// Returns the ports of all nodes, including dead ones.
    pub fn ports(&self) -> Vec<u16> {
        self.session.world().servers().map(|(_, port, _)| port.number()).collect()
    }

    /// Returns the names of the clients created with `$ client`.
    pub fn clients(&self) -> Vec<String> {
        let clients = self.session.world().clients().iter();
        clients
            .filter_map(|(name, _)| match name {
                ClientName::Named(name) => Some(name.as_str().to_owned()),
                ClientName::Cli | ClientName::Node(_) => None,
            })
            .collect()
    }
}

/// Formats a parse error, with carets under the offending text.
fn wrong_line(line: &str, first: &str, mut error: TextError) -> LineOutput {
    let is_verb = VERBS.iter().any(|verb| verb.name == first);
    if !is_verb && !Line::has_prompt(line) {
        error.help = unknown_word_help(line, first);
    }
    let marks = "^".repeat(error.length.max(1));
    let before = " ".repeat(error.column.saturating_sub(1));
    let mut lines = vec![
        format!("error: {}", sanitize(&error.message)),
        format!("  {}", sanitize(line)),
        format!("  {before}{marks}"),
    ];
    lines.extend(error.help.lines().map(|help| format!("  {}", sanitize(help))));
    LineOutput { lines, status: LineStatus::Failed }
}

fn unknown_word_help(line: &str, first: &str) -> String {
    if node::all_specs().any(|spec| spec.name.eq_ignore_ascii_case(first)) {
        return format!("a Redis command needs a client: > {line}");
    }
    let names = || VERBS.iter().map(|verb| verb.name).chain(builtins::names());
    match nearest(first, names()) {
        Some(near) => format!("did you mean `{near}`?"),
        None => "type `help` for all verbs and words".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use hashslot_core::sim::bootstrap::Setup;

    use super::*;

    fn new_repl() -> Repl {
        Repl::new(Session::new(Setup::default()))
    }

    #[test]
    fn what_is_done_in_the_past_begins_a_branch() {
        let mut repl = new_repl();
        repl.do_line("run 5s");
        repl.do_line("back 2s");
        assert_eq!(repl.prompt(), "+3.000 s of +5.000 s > ");
        let reply = repl.do_line("kill 7001");
        assert_eq!(reply.lines[0], "  branch 1 begins: kill 7001 at +3.0 s");
        assert_eq!(repl.prompt(), "+3.000 s, branch 1 > ");
    }

    #[test]
    fn a_wrong_line_says_what_would_be_right() {
        let mut repl = new_repl();
        let help = |repl: &mut Repl, line: &str| {
            let reply = repl.do_line(line);
            assert_eq!(reply.status, LineStatus::Failed, "{line}");
            reply.lines.last().cloned().unwrap_or_default()
        };
        assert_eq!(help(&mut repl, "get k"), "  a Redis command needs a client: > get k");
        assert_eq!(help(&mut repl, "bakc 5s"), "  did you mean `back`?");
        assert_eq!(help(&mut repl, "conquer"), "  type `help` for all verbs and words");
    }
}
