//! A test client for the lab. Every request and response goes through JSON, as between the web app
//! and its worker.

use hashslot_core::base::Span;
use hashslot_core::lab::{Answer, Ask, Lab, Request, Response, Shown};
use hashslot_core::lesson::RunnerAsk;
use hashslot_core::view::Truth;

/// A lab with a client that sends it requests in place of the web app.
pub struct Page {
    lab: Lab,
    sent: u64,
}

/// The response to opening a text: the built-in lesson's ID if any, the shown state, and an
/// optional note.
pub struct Opened {
    pub id: Option<String>,
    pub shown: Shown,
    pub note: Option<String>,
}

impl Page {
    pub fn new() -> Page {
        Page { lab: Lab::new(), sent: 0 }
    }

    /// Creates a lab with the built-in `lesson` open.
    pub fn at(lesson: &str) -> Page {
        let mut page = Page::new();
        page.shown(Ask::Open { lesson: lesson.to_owned() });
        page
    }

    /// Sends a request and returns the response, round-tripping both through JSON.
    pub fn ask(&mut self, ask: Ask) -> Answer {
        self.sent += 1;
        let request = serde_json::to_string(&Request { id: self.sent, ask }).unwrap();
        let responses = self.lab.handle(serde_json::from_str(&request).unwrap());
        let text = serde_json::to_string(&responses).unwrap();
        let mut responses: Vec<Response> = serde_json::from_str(&text).unwrap();
        let response = responses.pop().expect("every request is answered");
        assert_eq!(response.id, self.sent);
        response.answer
    }

    pub fn shown(&mut self, ask: Ask) -> Shown {
        match self.ask(ask) {
            Answer::Shown(shown) | Answer::Opened { shown, .. } | Answer::Did { shown, .. } => {
                *shown
            }
            other => panic!("expected to be shown something, got {other:?}"),
        }
    }

    pub fn look(&mut self) -> Shown {
        self.shown(Ask::Show)
    }

    /// Runs a script line and returns its output.
    pub fn print(&mut self, line: &str) -> Vec<String> {
        match self.ask(Ask::Do { line: line.to_owned() }) {
            Answer::Did { printed, .. } => printed,
            other => panic!("{line} should be done, not {other:?}"),
        }
    }

    /// Sends a request that must be rejected and returns the hint.
    pub fn hint(&mut self, ask: Ask) -> String {
        match self.ask(ask) {
            Answer::Refused { hint } => hint,
            other => panic!("expected a refusal, got {other:?}"),
        }
    }

    pub fn open_text(&mut self, file: &str, source: &str) -> Answer {
        self.ask(Ask::OpenText { file: file.to_owned(), source: source.to_owned() })
    }

    /// Opens a text; panics if it is rejected.
    pub fn open(&mut self, file: &str, source: &str) -> Opened {
        match self.open_text(file, source) {
            Answer::Opened { id, shown, note, .. } => Opened { id, shown: *shown, note },
            other => panic!("{file} should open, but: {other:?}"),
        }
    }

    /// Returns the lab's share link.
    pub fn link(&mut self) -> String {
        match self.ask(Ask::Link) {
            Answer::Link { text } => text,
            other => panic!("expected a link, got {other:?}"),
        }
    }

    /// Saves the run and returns the file name and its contents.
    pub fn saved(&mut self) -> (String, String) {
        match self.ask(Ask::SaveRun) {
            Answer::Saved { file, text } => (file, text),
            other => panic!("expected a run, got {other:?}"),
        }
    }

    /// The digest of the run at the time shown.
    pub fn digest(&mut self) -> Vec<String> {
        self.print("$ digest")
    }

    /// Seeks to the present.
    pub fn present(&mut self) -> Shown {
        self.shown(Ask::Seek { elapsed: Span::MAX })
    }

    /// Performs the lesson's next action, answering any question with `option`.
    pub fn go_on(&mut self, shown: &Shown, option: usize) -> Shown {
        match &shown.lesson.ask {
            RunnerAsk::Predict { .. } => self.shown(Ask::Choose { option }),
            RunnerAsk::Quiz { .. } => self.shown(Ask::ChooseAll { options: vec![option] }),
            _ => self.shown(Ask::Continue),
        }
    }

    /// Plays the lesson until the predicate holds.
    pub fn play_until(&mut self, is_there: impl Fn(&Shown) -> bool) -> Shown {
        let mut shown = self.look();
        for _ in 0..300 {
            if is_there(&shown) {
                return shown;
            }
            shown = self.go_on(&shown, 0);
        }
        panic!("the lesson does not get there: {:?}", shown.lesson.ask)
    }
}

/// Whether any node's process is gone.
pub fn killed(shown: &Shown) -> bool {
    shown.stage.nodes.iter().any(|node| node.truth == Truth::Gone)
}

/// Returns a predicate for whether the lesson has run `step`.
pub fn has_done(step: &str) -> impl Fn(&Shown) -> bool {
    move |shown| shown.lesson.done.iter().any(|done| done.step == step)
}
