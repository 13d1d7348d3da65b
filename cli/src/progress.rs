//! The progress line on standard error, for every command that is silent for a while.
//!
//! A thread draws the line, so it also appears during one long computation. It is shown only in a
//! terminal, and is erased before anything else is printed.

use std::io::{self, IsTerminal, Write};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use hashslot_core::sim::bootstrap::progress::Forming;

use crate::terminal::{Terminal, sanitize};

/// How long a command must be silent before the progress line appears.
const DELAY: Duration = Duration::from_secs(1);
const INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug)]
struct Line {
    /// When the command last printed or read something. `None` while the line is disabled.
    quiet_since: Option<Instant>,
    status: String,
    /// Replaces `status` while a cluster is forming.
    forming: String,
    is_drawn: bool,
}

static LINE: Mutex<Line> = Mutex::new(Line {
    quiet_since: None,
    status: String::new(),
    forming: String::new(),
    is_drawn: false,
});

fn line() -> MutexGuard<'static, Line> {
    LINE.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Line {
    fn text(&self, now: Instant) -> Option<String> {
        let quiet = now.duration_since(self.quiet_since?);
        let texts = [&self.forming, &self.status].map(String::as_str);
        let status = texts.into_iter().find(|text| !text.is_empty()).unwrap_or("working");
        (quiet >= DELAY).then(|| format!("{:>3} s  {status}", quiet.as_secs()))
    }

    fn draw(&mut self, text: &str) {
        if self.is_drawn || !text.is_empty() {
            // Ignore errors: the progress line is cosmetic.
            let _ = write!(io::stderr(), "\r\x1b[K{text}");
        }
        self.is_drawn = !text.is_empty();
    }
}

/// Starts the thread, if standard error is a terminal.
pub fn start() {
    if !io::stderr().is_terminal() {
        return;
    }
    line().quiet_since = Some(Instant::now());
    let columns = Terminal::stderr().width - 1;
    thread::spawn(move || {
        loop {
            thread::sleep(INTERVAL);
            let mut line = line();
            let text = sanitize(&line.text(Instant::now()).unwrap_or_default());
            line.draw(&text.chars().take(columns).collect::<String>());
        }
    });
}

/// Erases and disables the progress line, when the command ends or starts waiting indefinitely.
pub fn stop() {
    let mut line = line();
    line.draw("");
    line.quiet_since = None;
}

/// Sets the status text of the progress line. An empty string restores the default.
pub fn set(status: impl Into<String>) {
    line().status = status.into();
}

/// The callback that shows cluster formation progress on the line.
pub fn on_forming(forming: Forming) {
    line().forming = if forming == Forming::Over { String::new() } else { forming.to_string() };
}

/// Runs `print` while the line is erased.
pub(crate) fn hidden<T>(print: impl FnOnce() -> T) -> T {
    let mut line = line();
    line.draw("");
    let printed = print();
    line.quiet_since = line.quiet_since.map(|_| Instant::now());
    printed
}

/// Runs `read`, which blocks on user input, with the progress line disabled.
pub fn waiting<T>(read: impl FnOnce() -> T) -> T {
    let was_working = line().quiet_since.is_some();
    stop();
    let input = read();
    line().quiet_since = was_working.then(Instant::now);
    input
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_appears_after_a_silence_and_not_while_waiting() {
        let start = Instant::now();
        let mut line = Line {
            quiet_since: Some(start),
            status: String::new(),
            forming: String::new(),
            is_drawn: false,
        };
        assert_eq!(line.text(start + DELAY / 2), None);
        assert_eq!(line.text(start + DELAY * 2).as_deref(), Some("  2 s  working"));
        line.status = "3/7 a.md".to_owned();
        assert_eq!(line.text(start + DELAY).as_deref(), Some("  1 s  3/7 a.md"));
        line.quiet_since = None;
        assert_eq!(line.text(start + DELAY * 2), None);
    }
}
