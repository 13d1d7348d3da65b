//! Formats the clients' results as a Markdown table.

use std::fs;
use std::io;
use std::path::Path;
use std::time::{Duration, Instant};

use super::client::WriteOutcome;

/// The markers around the table in the document.
const BEGIN: &str = "<!-- table -->";
const END: &str = "<!-- end of the table -->";
/// A command that takes longer than this counts as delayed.
const SLOW: Duration = Duration::from_millis(500);
/// A client that fails within this time of the end has not recovered.
const RECOVERY_MARGIN: Duration = Duration::from_secs(2);

/// A scenario's title and the result of each client.
pub struct Row {
    title: &'static str,
    cells: Vec<String>,
}

impl Row {
    pub fn new(title: &'static str, begun: Instant, calls: &[Vec<WriteOutcome>]) -> Row {
        let end = Instant::now();
        Row { title, cells: calls.iter().map(|calls| cell(begun, end, calls)).collect() }
    }
}

fn cell(begun: Instant, end: Instant, calls: &[WriteOutcome]) -> String {
    let since = || calls.iter().filter(|call| call.ended >= begun);
    let last = calls.iter().map(|call| call.ended).max();
    if last.is_none_or(|last| end.duration_since(last) > RECOVERY_MARGIN) {
        return "hangs".to_owned();
    }
    let errors = since().filter(|call| call.error.is_some()).count();
    let troubled = since().filter(|call| call.error.is_some() || call.took > SLOW);
    let Some(last) = troubled.map(|call| call.ended).max() else {
        return "no effect".to_owned();
    };
    let time = match end.duration_since(last) < RECOVERY_MARGIN {
        true => "does not recover".to_owned(),
        false => format!("{:.1} s", last.duration_since(begun).as_secs_f64()),
    };
    match errors {
        0 => format!("{time}, no error"),
        1 => format!("{time}, 1 error"),
        _ => format!("{time}, {errors} errors"),
    }
}

/// Replaces the table in the document `page`.
pub fn save(page: &Path, names: &[&str], rows: &[Row]) -> io::Result<()> {
    let text = fs::read_to_string(page)?;
    let parts = text.split_once(BEGIN).zip(text.split_once(END));
    let ((before, _), (_, after)) =
        parts.ok_or_else(|| io::Error::other(format!("{} has no table", page.display())))?;
    let line = |title: &str, cells: &[&str]| format!("| {title} | {} |\n", cells.join(" | "));
    let mut table = line("what happens", names);
    table += &format!("|{}\n", "---|".repeat(names.len() + 1));
    for row in rows {
        table += &line(row.title, &row.cells.iter().map(String::as_str).collect::<Vec<_>>());
    }
    fs::write(page, format!("{before}{BEGIN}\n\n{table}\n{END}{after}"))
}
