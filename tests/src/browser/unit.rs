//! The controls of a unit's screen, and the check that its text is read before it scrolls away.

use super::keyboard::key;
use super::page::Page;

impl Page {
    /// Opens the timeline and Why, unless they are in view.
    pub async fn open_steps(&self) {
        self.find("#step-by-step, #track").await;
        if !self.has("#track").await {
            self.click("#step-by-step").await;
            self.find("#track").await;
        }
    }

    /// Opens the terminal, unless it is open.
    pub async fn open_terminal(&self) {
        self.find("#terminal-button, #terminal-line").await;
        if !self.has("#terminal-line").await {
            self.click("#terminal-button").await;
        }
    }

    /// Enters `line` in the terminal, which it opens if necessary.
    pub async fn enter_line(&self, line: &str) {
        self.open_terminal().await;
        self.type_into("#terminal-line", &format!("{line}{}", key::ENTER)).await;
    }

    /// Makes `reader` available to scripts.
    pub async fn install_reader(&self) {
        self.evaluate(include_str!("reader.js")).await;
    }

    /// Presses "Read on" as often as it appears. Panics if text has left the view unread.
    pub async fn read_on(&self) {
        self.install_reader().await;
        let faults = self.evaluate("return reader.readOn().then(reader.faults);").await;
        assert_eq!(faults, serde_json::json!([]));
    }
}
