//! The progress line of a replay.

use std::sync::Arc;

use hashslot::progress;
use hashslot::real::diff::{Pace, lines_of};
use hashslot_core::lesson::Lesson;
use hashslot_core::sim::step::Line;

pub struct Progress {
    lessons: usize,
    begun: usize,
    lines: usize,
    done: usize,
}

impl Progress {
    pub fn new(lessons: usize) -> Progress {
        Progress { lessons, begun: 0, lines: 0, done: 0 }
    }

    pub fn begin(&mut self, lesson: &Arc<Lesson>, pace: Pace) {
        self.begun += 1;
        self.done = 0;
        self.show(&format!("{}: the nodes are started", lesson.front.title));
        self.lines = lines_of(lesson, pace).len();
    }

    /// Shows the line that is about to run.
    pub fn line(&mut self, line: usize, action: &Line) {
        self.done += 1;
        let place = if line == 0 { String::new() } else { format!("line {line}: ") };
        let (done, lines) = (self.done, self.lines);
        self.show(&format!("{done}/{lines}  {place}{action}"));
    }

    pub fn end(&self) {
        progress::set("");
    }

    fn show(&self, text: &str) {
        progress::set(format!("lesson {}/{}  {text}", self.begun, self.lessons));
    }
}
