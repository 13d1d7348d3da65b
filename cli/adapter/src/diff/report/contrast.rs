//! Shows one difference to a person: where it is, and both sides next to each other.

use hashslot_host::terminal::sanitize;

use super::columns::side_by_side;
use super::text::{Writer, place_of};
use crate::diff::{Difference, Kind};

/// The most rows of a difference, unless details are requested.
const ROWS_MAX: usize = 16;
/// The most rows in which the equal lines of a reply are shown too.
const CONTEXT_ROWS_MAX: usize = 6;
const MARGIN: &str = "  ";
const GUTTER: &str = " | ";

impl Writer<'_> {
    pub(super) fn difference(&mut self, one: &Difference) {
        match one.line {
            0 => self.wrap(MARGIN, "After the last step"),
            _ => self.wrap(MARGIN, &sanitize(&format!("{}  ({})", one.action, place_of(one)))),
        }
        self.wrap(MARGIN, &format!("What differs: {}", one.place));
        self.line("");

        let (real, simulated) = sides(one, self.layout.has_details, self.column_width());
        self.table(&real, &simulated);

        if one.kind == Kind::Reply && one.is_hidden_in_print() && !self.layout.has_details {
            self.wrap(MARGIN, "They look alike, but differ in the protocol: --details shows how.");
        }
    }

    fn column_width(&self) -> usize {
        self.layout.width.saturating_sub(MARGIN.len() + GUTTER.len()) / 2
    }

    fn table(&mut self, real: &[String], simulated: &[String]) {
        let paint = self.paint;
        let width = self.column_width();
        self.line(&(paint.strong)(&format!("{MARGIN}{:width$}{GUTTER}simulated", "real")));
        self.line(&format!("{MARGIN}{0}-+-{0}", "-".repeat(width)));

        // Neither side is painted as wrong: the reader does not know yet which one is.
        let rows = side_by_side(real, simulated, width);
        let shown = if self.layout.has_details { rows.len() } else { ROWS_MAX };
        for (left, right) in rows.iter().take(shown) {
            self.line(format!("{MARGIN}{left}{GUTTER}{right}").trim_end());
        }
        if rows.len() > shown {
            self.wrap(MARGIN, "... --details shows the rest.");
        }
    }
}

/// Returns the real lines, and those of the simulated results, the most frequent one first.
fn sides(one: &Difference, has_details: bool, width: usize) -> (Vec<String>, Vec<String>) {
    let (results, real) = if has_details { one.readable() } else { one.printed() };
    let real = lines(real);
    let simulated = lines(results.first().map_or("", String::as_str));

    // The eye does not find one other digit among many equal fields.
    let has_equal_line = real.iter().any(|line| simulated.contains(line));
    let real_marked = marked(&real, &simulated, has_equal_line);
    let mut simulated_marked = marked(&simulated, &real, has_equal_line);

    // In a long reply, such as INFO, the equal lines would push the others out of sight.
    let rows = side_by_side(&real_marked, &simulated_marked, width).len();
    if rows > CONTEXT_ROWS_MAX && has_equal_line && !has_details {
        return (only_in(&real, &simulated), only_in(&simulated, &real));
    }

    for other in results.iter().skip(1) {
        simulated_marked.extend(lines(&format!("or {other}")));
    }
    (real_marked, simulated_marked)
}

/// Puts a mark before each of `these` lines that `those` lack, if `is_wanted`.
fn marked(these: &[String], those: &[String], is_wanted: bool) -> Vec<String> {
    let mark = |line: &String| match (is_wanted, those.contains(line)) {
        (false, _) => line.clone(),
        (true, true) => format!("  {line}"),
        (true, false) => format!("! {line}"),
    };
    these.iter().map(mark).collect()
}

fn lines(text: &str) -> Vec<String> {
    text.lines().map(str::to_owned).collect()
}

/// Returns the marked lines of `these` that `those` lack.
fn only_in(these: &[String], those: &[String]) -> Vec<String> {
    let own = these.iter().filter(|line| !those.contains(line)).map(|line| format!("! {line}"));
    own.chain(["(equal lines are left out)".to_owned()]).collect()
}
