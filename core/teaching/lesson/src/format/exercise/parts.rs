//! The keys that goals and tasks share: tools, conditions, notes, hints, and the ways to play.

use hashslot_base::{SimDuration, TextError};
use hashslot_sim::step::Line;

use super::rows::{Keys, reply_line};
use super::{Tool, Ways, parse_condition, whole};
use crate::format::blocks::SourceLine;
use crate::format::diagnostic::Diagnostics;
use crate::format::names::Names;
use crate::format::predict::read_counter;
use crate::format::spacing::push_line;
use crate::format::{
    ConditionKind, Gesture, GoalCondition, LessonStep, Markdown, Move, Way, WrittenMove,
};

/// The kind of block. It decides words such as `stop`, which are a verb and also a gesture.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    Goal,
    Task,
    Challenge,
    /// A task whose moves are lines for the terminal.
    Workshop,
}

/// The shared values of a partially parsed goal or task.
pub struct Parts<'a> {
    dialect: Dialect,
    pub tools: Vec<Tool>,
    pub wanted: Vec<(SourceLine<'a>, GoalCondition)>,
    pub notes: Vec<(GoalCondition, Markdown)>,
    pub ways: Ways,
    hints: Vec<String>,
    solution: Vec<(SourceLine<'a>, Move)>,
}

impl<'a> Keys<'a> for Parts<'a> {
    fn read_value(
        &mut self,
        key: &'static str,
        row: SourceLine<'a>,
        value: &'a str,
    ) -> Result<(), TextError> {
        match key {
            "tools" => self.read_tools(value)?,
            "when" => self.wanted.push((row, self.condition(row, value)?)),
            "then" => self.wanted.push((row, self.later_condition(row, value)?)),
            "note" => {
                let help = "write `note: CONDITION | TEXT`";
                let halves = value.split_once(" | ");
                let (when, text) = halves.ok_or_else(|| whole(value, "this has no text", help))?;
                self.notes.push((self.condition(row, when.trim())?, Markdown::parse(text.trim())));
            }
            "hint" => self.hints.push(value.to_owned()),
            "solution" if value.is_empty() => {}
            "solution" => self.solution.push((row, self.parse_move(value)?)),
            _ => {
                let way = Way { line: row.number, name: value.to_owned(), moves: Vec::new() };
                self.ways_of(key).push(way);
            }
        }
        Ok(())
    }

    fn read_indented(&mut self, key: &'static str, row: SourceLine<'a>) -> Result<bool, TextError> {
        let text = row.text.trim();
        match key {
            "solution" => self.read_value(key, row, text)?,
            "hint" => self.hints.last_mut().into_iter().for_each(|hint| push_line(hint, text)),
            "when" | "then" => {
                let Some((_, wanted)) = self.wanted.last_mut() else { return Ok(false) };
                let ConditionKind::Answer { output, .. } = &mut wanted.what else {
                    return Ok(false);
                };
                let line = reply_line(row);
                wanted.text = format!("{}\n{}", wanted.text, line.text.trim_end());
                output.push(line);
            }
            "also" | "wrong" | "shortcut" => {
                let written = WrittenMove { line: row.number, what: self.parse_move(text)? };
                if let Some(way) = self.ways_of(key).last_mut() {
                    way.moves.push(written);
                }
            }
            _ => return Ok(false),
        }
        Ok(true)
    }
}

impl<'a> Parts<'a> {
    pub fn new(dialect: Dialect) -> Parts<'a> {
        Parts {
            dialect,
            tools: Vec::new(),
            wanted: Vec::new(),
            notes: Vec::new(),
            ways: Ways::default(),
            hints: Vec::new(),
            solution: Vec::new(),
        }
    }

    pub fn hints(&self) -> Vec<Markdown> {
        self.hints.iter().map(|hint| Markdown::parse(hint)).collect()
    }

    /// The whole solution.
    pub fn moves(&self) -> Vec<WrittenMove> {
        let written =
            |(row, what): &(SourceLine, Move)| WrittenMove { line: row.number, what: what.clone() };
        self.solution.iter().map(written).collect()
    }

    /// The lines of the solution that are steps.
    pub fn steps(&self) -> Vec<LessonStep> {
        let step = |(row, what): &(SourceLine, Move)| match what {
            Move::Step(step) => Some(LessonStep { line: row.number, step: step.clone() }),
            _ => None,
        };
        self.solution.iter().filter_map(step).collect()
    }

    /// Checks the nodes and clients that the solution names, and adds those that it creates.
    pub fn check_names(&self, names: &mut Names, diagnostics: &mut Diagnostics) {
        for (row, what) in &self.solution {
            match what {
                Move::Step(step) => names.check(&Line::Step(step.clone()), *row, diagnostics),
                Move::Gesture(play)
                    if matches!(play.gesture, Gesture::AddMaster | Gesture::AddReplica) =>
                {
                    names.add_next_node();
                }
                _ => {}
            }
        }
    }

    fn ways_of(&mut self, key: &str) -> &mut Vec<Way> {
        match key {
            "also" => &mut self.ways.also,
            "wrong" => &mut self.ways.wrong,
            _ => &mut self.ways.shortcuts,
        }
    }

    fn read_tools(&mut self, text: &str) -> Result<(), TextError> {
        let mut column = 0;
        for part in text.split(',') {
            if part.trim().is_empty() {
                let help = "write verbs and commands, as in: kill, cut, GET";
                return Err(TextError::new(column + 1, 0, "a tool is missing", help));
            }

            let blanks = part.chars().take_while(|c| c.is_whitespace()).count();
            let tool = Tool::parse(part.trim(), self.dialect);
            self.tools.push(tool.map_err(|error| error.shifted(column + blanks))?);
            column += part.chars().count() + 1;
        }
        Ok(())
    }

    fn condition(&self, row: SourceLine, text: &str) -> Result<GoalCondition, TextError> {
        match self.dialect {
            Dialect::Goal => parse_condition(row, text),
            Dialect::Task | Dialect::Challenge | Dialect::Workshop => {
                momentary_condition(row, text)
            }
        }
    }

    /// Parses the value of `then:`, a reply that counts once the `when:` lines above it hold.
    fn later_condition(&self, row: SourceLine, text: &str) -> Result<GoalCondition, TextError> {
        let condition = self.condition(row, text)?;
        if !matches!(condition.what, ConditionKind::Answer { .. }) {
            let help = "write `when:`; states must hold at the same moment, in any order";
            return Err(whole(text, "only a reply can come later", help));
        }

        let above = self.wanted.iter().map(|(_, wanted)| wanted);
        let after: Vec<GoalCondition> =
            above.filter(|wanted| wanted.after.is_empty()).cloned().collect();
        if after.is_empty() {
            return Err(whole(text, "no `when:` line is above this one", "write `when:`"));
        }
        Ok(GoalCondition { after, ..condition })
    }

    fn parse_move(&self, text: &str) -> Result<Move, TextError> {
        match self.dialect {
            Dialect::Workshop => return Ok(Move::Typed(text.to_owned())),
            Dialect::Task | Dialect::Challenge => {
                return Move::parse(text).map_err(|it| in_shell(text, it));
            }
            Dialect::Goal => {}
        }

        let step = read_counter("solution", text);
        match (step, Move::parse(text)) {
            (Ok(step), _) => Ok(Move::Step(step)),
            (Err(_), Ok(gesture @ Move::Gesture(_))) => Ok(gesture),
            (Err(error), _) => Err(in_shell(text, error)),
        }
    }
}

/// Says where `text` works if it is a shell line, and otherwise returns `error`.
fn in_shell(text: &str, error: TextError) -> TextError {
    if hashslot_shell::lines::command_of(text).is_none() {
        return error;
    }
    let help = "run it in a `lab` block above, or write a `level-task` with `tools: terminal`";
    whole(text, "a shell line cannot be in this solution", help)
}

/// Parses a condition that is checked at one instant, and so cannot have `for SPAN`.
pub fn momentary_condition(row: SourceLine, text: &str) -> Result<GoalCondition, TextError> {
    let condition = parse_condition(row, text)?;
    match condition.what {
        ConditionKind::State { held, .. } if held > SimDuration::ZERO => {
            Err(whole(text, "a task is checked only after each action", "leave `for` out"))
        }
        _ => Ok(condition),
    }
}
