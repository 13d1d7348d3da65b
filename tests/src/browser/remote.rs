//! The actions that tests have in Firefox and WebKit, which offer plain WebDriver and no CDP.

use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::input::Point;
use crate::wait::TIMEOUT;

const POLL: Duration = Duration::from_millis(100);
const CRASH: &str = "return document.querySelector('#crash pre')?.textContent ?? null;";

/// The WebDriver commands in use.
#[derive(Clone, Copy, Debug)]
pub enum Command {
    Navigate,
    ExecuteScript,
    PerformActions,
    SetWindowRect,
}

/// A browser that is driven in real time.
pub trait Remote {
    /// Sends a command, and returns its value.
    fn send(&mut self, command: Command, parameters: Value) -> Value;

    fn goto(&mut self, url: &str) {
        self.send(Command::Navigate, json!({ "url": url }));
    }

    fn evaluate(&mut self, script: &str) -> Value {
        let parameters = json!({ "script": script, "args": [], "newSandbox": false });
        self.send(Command::ExecuteScript, parameters)
    }

    /// Waits until an expression is truthy, and returns it. Panics at once if the page crashes.
    fn wait_for(&mut self, expression: &str) -> Value {
        poll(expression, || {
            assert_eq!(self.evaluate(CRASH), Value::Null, "the page has crashed");
            Some(self.evaluate(&format!("return ({expression}) || null;")))
                .filter(|it| !it.is_null())
        })
    }

    fn wait_for_text(&mut self, selector: &str, text: &str) {
        let (selector, text) = (json!(selector), json!(text));
        self.wait_for(&format!("document.querySelector({selector})?.textContent.includes({text})"));
    }

    /// Waits for an element, scrolls it into view, and returns its centre.
    fn center_of(&mut self, selector: &str) -> Point {
        let center = self.wait_for(&format!(
            "[...document.querySelectorAll({})].map((element) => {{
                element.scrollIntoView({{ block: 'nearest', behavior: 'instant' }});
                const {{ x, y, width, height }} = element.getBoundingClientRect();
                return width && [x + width / 2, y + height / 2];
            }}).find(Boolean)",
            json!(selector)
        ));
        serde_json::from_value(center).expect("a point is two numbers")
    }

    /// Clicks an element once it stands still: the column of a unit scrolls smoothly.
    fn click(&mut self, selector: &str) {
        let mut earlier = None;
        let center = poll(selector, || {
            let center = self.center_of(selector);
            earlier.replace(center).filter(|&earlier| earlier == center)
        });
        self.drag(&[center]);
    }

    /// Presses the mouse button at the first point, and releases it at the last.
    fn drag(&mut self, path: &[Point]) {
        let to = |&(x, y): &Point| json!({ "type": "pointerMove", "x": x as i64, "y": y as i64 });
        let mut actions = Vec::from_iter(path.iter().map(to));
        actions.insert(1, json!({ "type": "pointerDown", "button": 0 }));
        actions.push(json!({ "type": "pointerUp", "button": 0 }));

        let mouse = json!({ "type": "pointer", "id": "mouse", "actions": actions });
        self.send(Command::PerformActions, json!({ "actions": [mouse] }));
    }

    /// Types a line into the element that has the focus, and presses Enter.
    fn enter(&mut self, line: &str) {
        let keys = line.chars().chain(['\u{e007}']);
        let press = |key| ["keyDown", "keyUp"].map(|kind| json!({ "type": kind, "value": key }));
        let actions = Vec::from_iter(keys.flat_map(press));

        let keyboard = json!({ "type": "key", "id": "keyboard", "actions": actions });
        self.send(Command::PerformActions, json!({ "actions": [keyboard] }));
    }
}

/// Calls `check` until it finds something.
pub(super) fn poll<T>(awaited: &str, mut check: impl FnMut() -> Option<T>) -> T {
    let begun = Instant::now();
    loop {
        if let Some(found) = check() {
            return found;
        }
        assert!(begun.elapsed() < TIMEOUT, "timeout: {awaited}");
        thread::sleep(POLL);
    }
}
