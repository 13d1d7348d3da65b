//! The scrollback of the terminal: the entered lines, and their output in whole replies.

use std::rc::Rc;

use hashslot_lesson::readable::Format;
use yew::AttrValue;

const ROWS_MAX: usize = 1_000;
/// The most lines of output that are kept. A reshard of all slots prints 33,000.
const LINES_MAX: usize = 40_000;

/// An entered line or a reply.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    /// A sequence number, used as the row's Yew key.
    pub number: usize,
    pub content: Content,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Content {
    Entered {
        prompt: AttrValue,
        text: AttrValue,
        /// Whether the line is a step of the simulator.
        is_simulated: bool,
    },
    Output {
        lines: Rc<Vec<String>>,
        format: Format,
    },
}

#[derive(Clone, Default, PartialEq)]
pub struct Scrollback {
    rows: Vec<Row>,
    /// The number of the next row.
    next: usize,
}

impl Scrollback {
    pub fn rows(&self) -> &[Row] {
        &self.rows
    }

    pub fn clear(&mut self) {
        self.rows.clear();
    }

    pub fn push(&mut self, content: Content) {
        self.rows.push(Row { number: self.next, content });
        self.next += 1;
        self.trim();
    }

    /// Adds output to the last reply, if it has the same format. A program that prints for a long
    /// time thus has one set of folds, and one Copy.
    pub fn extend(&mut self, more: Vec<String>, format: Format) {
        match self.rows.last_mut().map(|row| &mut row.content) {
            Some(Content::Output { lines, format: last })
                if *last == format && lines.len() + more.len() <= LINES_MAX =>
            {
                Rc::make_mut(lines).extend(more);
                self.trim();
            }
            _ => self.push(Content::Output { lines: more.into(), format }),
        }
    }

    /// Drops the oldest output before any command, so that a long reshard does not erase them.
    fn trim(&mut self) {
        self.rows.drain(..self.rows.len().saturating_sub(ROWS_MAX));

        let newest = self.next.saturating_sub(1);
        let mut kept: usize = self.rows.iter().map(Row::output_lines).sum();
        self.rows.retain(|row| {
            let is_dropped = kept > LINES_MAX && row.output_lines() > 0 && row.number != newest;
            kept -= if is_dropped { row.output_lines() } else { 0 };
            !is_dropped
        });
    }
}

impl Row {
    pub fn output_lines(&self) -> usize {
        match &self.content {
            Content::Entered { .. } => 0,
            Content::Output { lines, .. } => lines.len(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_reply_stays_whole_and_old_output_is_dropped_before_old_commands() {
        let mut scrollback = Scrollback::default();
        for _ in 0..2 {
            let (prompt, text) = ("$".into(), "reshard".into());
            scrollback.push(Content::Entered { prompt, text, is_simulated: false });
            for _ in 0..30 {
                scrollback.extend(vec![String::new(); 1_000], Format::ClusterManager);
            }
        }

        let lines: Vec<usize> = scrollback.rows().iter().map(Row::output_lines).collect();
        assert_eq!(lines, [0, 0, 30_000]);
    }
}
