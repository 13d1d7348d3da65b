//! The parser of a live figure's block.

use hashslot_base::nearest;
use hashslot_lab::reading::{borrowed_figure, is_live_figure};
use hashslot_lesson::format::Version;

use crate::chart::counted;
use crate::figure::Template;
use crate::{Clock, Control, ControlKind, FigureError, LiveFigure, Value};

const KEYS: [&str; 18] = [
    "name", "cluster", "layers", "follow", "names", "slider", "choice", "field", "compare",
    "setup", "steps", "clock", "tools", "count", "note", "expect", "design", "promise",
];
/// Every position is simulated when the figure is tested, and in a reader's browser.
const POSITIONS_MAX: usize = 32;
const VALUES_MAX: usize = 8;
const CASES_MAX: usize = 2;
const LINES_MAX: usize = 200;

impl LiveFigure {
    /// Whether the contents of a `stage-figure` block are those of a live figure.
    pub fn is_block(block: &str) -> bool {
        is_live_figure(block) && borrowed_figure(block).is_none()
    }

    /// Parses the contents of a block. `version` is the server of its lesson.
    ///
    /// # Errors
    ///
    /// At the first mistake that shows without a run, such as too many values or nodes.
    pub fn parse(block: &str, version: Version) -> Result<LiveFigure, FigureError> {
        if block.lines().count() > LINES_MAX {
            let help = format!("a figure has at most {LINES_MAX} lines");
            return Err(FigureError::new(0, "this figure is too long", help));
        }

        let mut lines = block.lines().zip(1..).filter(|(text, _)| !text.trim().is_empty());
        let caption = lines.next().unwrap_or_default().0.trim().to_owned();
        if split_key(&caption).is_some_and(|(key, _)| KEYS.contains(&key.as_str())) {
            let help = "say in its first line what it shows";
            return Err(FigureError::new(0, "this figure has no caption", help));
        }

        let mut figure = LiveFigure { caption, version, ..LiveFigure::default() };
        let mut key = String::new();
        for (text, line) in lines {
            if text.starts_with(char::is_whitespace) {
                figure.read_item(&key, text.trim(), line)?;
            } else {
                let (found, value) = split_key(text).unwrap_or((text.to_owned(), ""));
                key = found;
                figure.read_key(&key, value, line)?;
            }
        }

        figure.check_form()?;
        for position in figure.positions() {
            figure.script(&position)?;
        }
        Ok(figure)
    }

    fn read_key(&mut self, key: &str, value: &str, line: usize) -> Result<(), FigureError> {
        let wrong = |help: &str| FigureError::new(line, format!("`{value}` is wrong here"), help);
        match key {
            "name" => self.name = value.to_owned(),
            "cluster" | "layers" | "follow" | "names" => {
                let text = format!("{key}: {value}");
                self.front.push(Template { line, guards: Vec::new(), text });
            }
            "design" => {
                let text = format!("design {value}");
                self.design = Some(Template { line, guards: Vec::new(), text });
            }
            "slider" => self.add_control(ControlKind::Slider, value, line)?,
            "choice" => self.add_control(ControlKind::Choice, value, line)?,
            "field" => self.add_control(ControlKind::Field, value, line)?,
            "compare" => self.add_control(ControlKind::Compare, value, line)?,
            "clock" => {
                self.clock = match value.to_lowercase().as_str() {
                    "waits" => Clock::Waits,
                    "runs" => Clock::Runs,
                    "repeats" => Clock::Repeats,
                    _ => return Err(wrong("write `waits`, `runs` or `repeats`")),
                }
            }
            "tools" if list(value) == ["stop", "start"] => self.has_tools = true,
            "tools" => return Err(wrong("a figure has only `tools: stop, start`")),
            "count" => {
                self.counts = list(value);
                if self.counts.len() > 2 || self.counts.iter().any(|name| counted(name).is_none()) {
                    return Err(wrong("write one or two of: sold, turned away, unconfirmed, lost"));
                }
            }
            "setup" | "steps" | "note" | "expect" | "promise" if value.is_empty() => {}
            "setup" | "steps" | "note" | "expect" | "promise" => {
                self.read_item(key, value, line)?
            }
            _ => {
                let help = match nearest(key, KEYS) {
                    Some(near) => format!("did you mean `{near}:`?"),
                    None => format!("indent this line, or begin it with: {}", KEYS.join(", ")),
                };
                return Err(FigureError::new(line, format!("a figure has no key `{key}`"), help));
            }
        }
        Ok(())
    }

    fn add_control(
        &mut self,
        kind: ControlKind,
        text: &str,
        line: usize,
    ) -> Result<(), FigureError> {
        let (name, label) = halves(text).unwrap_or((text, text));
        if !is_name(name) || self.controls.iter().any(|control| control.name == name) {
            let help = "write `NAME | LABEL`, with one word that no other control has";
            return Err(FigureError::new(line, format!("`{name}` cannot name a control"), help));
        }
        self.controls.push(Control {
            kind,
            name: name.to_owned(),
            label: label.to_owned(),
            values: Vec::new(),
            initial: 0,
        });
        Ok(())
    }

    /// Reads one entry of the list that `key` has begun.
    fn read_item(&mut self, key: &str, text: &str, line: usize) -> Result<(), FigureError> {
        match (key, self.controls.last_mut()) {
            ("slider" | "choice" | "field" | "compare", Some(control)) => {
                let marked = text.strip_prefix("* ");
                if marked.is_some() {
                    control.initial = control.values.len();
                }
                let text = marked.unwrap_or(text);
                let (label, text) = halves(text).unwrap_or((text, text));
                control.values.push(Value { label: label.to_owned(), text: text.to_owned() });
            }
            ("setup", _) => self.setup.push(self.template(text, line)?),
            ("steps", _) => self.steps.push(self.template(text, line)?),
            ("expect", _) => self.expectations.push(self.template(text, line)?),
            ("promise", _) => self.promises.push(self.template(text, line)?),
            ("note", _) => {
                let (condition, sentence) = halves(text).unwrap_or(("", text));
                self.notes.push((self.template(condition, line)?, sentence.to_owned()));
            }
            _ => return Err(FigureError::new(line, "no list begins above", "join the lines")),
        }
        Ok(())
    }

    /// Reads a line that may begin with guards, as in `if fault is busy and timeout is 1s 2s:`.
    fn template(&self, text: &str, line: usize) -> Result<Template, FigureError> {
        let Some(guarded) = text.strip_prefix("if ") else {
            return Ok(Template { line, guards: Vec::new(), text: text.to_owned() });
        };
        let (written, text) = guarded.split_once(": ").unwrap_or((guarded, ""));

        let mut guards = Vec::new();
        for guard in written.split(" and ") {
            let (name, values) = guard.split_once(" is ").unwrap_or((guard, ""));
            let Some(index) = self.controls.iter().position(|control| control.name == name) else {
                let help = "write `if NAME is VALUE VALUE: ...`, below that control";
                return Err(FigureError::new(line, format!("there is no control `{name}`"), help));
            };

            let listed =
                Vec::from_iter(self.controls[index].values.iter().map(|one| &one.text[..]));
            if let Some(value) = values.split(' ').find(|value| !listed.contains(value)) {
                let help = format!("write some of: {}", listed.join(" "));
                return Err(FigureError::new(line, format!("`{name}` is never `{value}`"), help));
            }
            guards.push((index, values.split(' ').map(str::to_owned).collect()));
        }
        Ok(Template { line, guards, text: text.trim().to_owned() })
    }

    fn check_form(&self) -> Result<(), FigureError> {
        let wrong =
            |what: &str, help: &str| Err(FigureError::new(0, format!("this figure {what}"), help));
        if !is_name(&self.name) {
            return wrong("has no name", "write one word for its address, as in `name: timeout`");
        }

        for control in &self.controls {
            let count = control.values.len();
            let most = if control.kind == ControlKind::Compare { CASES_MAX } else { VALUES_MAX };
            if !(1..=most).contains(&count) {
                let help = format!("list 1 to {most} below the control, indented");
                return wrong(&format!("has {count} values for `{}`", control.name), &help);
            }
        }
        let sizes = self.controls.iter().map(|control| control.values.len());
        let positions = sizes.fold(1, usize::saturating_mul);
        if positions > POSITIONS_MAX {
            let help = format!("each is simulated, so list at most {POSITIONS_MAX}");
            return wrong(&format!("has {positions} combinations of values"), &help);
        }

        let count = |kind| self.controls.iter().filter(|control| control.kind == kind).count();
        let is_chart = !self.counts.is_empty();
        if count(ControlKind::Field) > usize::from(!is_chart) {
            return wrong("has a field too many", "a figure can have one, and a chart none");
        }
        if count(ControlKind::Compare) > usize::from(is_chart) {
            return wrong("cannot compare these cases", "write `compare:` once, with `count:`");
        }
        if is_chart && (count(ControlKind::Slider) != 1 || self.clock != Clock::Waits) {
            return wrong("cannot be a chart", "`count:` needs one slider, and no `clock:`");
        }
        if self.design.is_some() && is_chart {
            return wrong("cannot be a chart", "`design:` draws two clusters: leave `count:` out");
        }
        if self.design.is_none() && !self.promises.is_empty() {
            return wrong("has a promise, but no design", "add a line such as `design: no-vote`");
        }
        if self.has_tools && self.clock != Clock::Runs {
            return wrong("has tools, but no time passes", "add `clock: runs`");
        }
        Ok(())
    }
}

fn split_key(line: &str) -> Option<(String, &str)> {
    let (key, value) = line.split_once([':', '：'])?;
    Some((key.trim_end().to_lowercase(), value.trim()))
}

fn halves(text: &str) -> Option<(&str, &str)> {
    text.split_once(['|', '｜']).map(|(left, right)| (left.trim(), right.trim()))
}

fn list(text: &str) -> Vec<String> {
    text.split([',', '，']).map(|item| item.trim().to_lowercase()).collect()
}

/// A name is part of a file name, where a number stands for a still figure.
fn is_name(text: &str) -> bool {
    text.starts_with(|letter: char| letter.is_ascii_alphabetic())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}
