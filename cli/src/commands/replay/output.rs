//! Writes replay reports: to standard output as they complete, or to a file at the end.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use hashslot::failure::Failure;
use hashslot::file::{self, Mode};
use hashslot::output;
use hashslot::real::diff::{Paint, Report, page};
use hashslot::terminal::{Style, Terminal};

use super::ReportFormat;

const REPORT: Mode = Mode::Replace("a report of `replay`", &is_report);

/// Whether a file starts like a report in one of the three formats.
fn is_report(bytes: &[u8]) -> bool {
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(4_096)]);
    let is_text = head
        .lines()
        .nth(1)
        .is_some_and(|it| it.contains(" ms, compared with ") || it.starts_with("  not played on "));
    let is_json = head.starts_with("{\"lesson\":") && head.contains(",\"against\":{\"target\":");
    is_text || is_json || head.contains("<title>Lessons on a real cluster</title>")
}

pub struct Output {
    form: ReportFormat,
    file: Option<PathBuf>,
    reports: Vec<Report>,
}

impl Output {
    /// Checks that the file can be written before anything is started.
    pub fn open(form: ReportFormat, file: Option<&Path>) -> Result<Output, Failure> {
        if let Some(path) = file {
            file::check(path, REPORT)?;
            let is_new = !path.exists();
            let opened = File::options().append(true).create(true).open(path);
            opened.map_err(|error| unwritable(path, &error))?;
            if is_new {
                fs::remove_file(path).map_err(|error| unwritable(path, &error))?;
            }
        }
        Ok(Output { form, file: file.map(Path::to_owned), reports: Vec::new() })
    }

    pub fn add(&mut self, report: Report) -> Result<(), Failure> {
        if self.file.is_none() {
            match self.form {
                ReportFormat::Text => print(&painted(&report, Terminal::stdout()))?,
                ReportFormat::Json => print(&json(&report)?)?,
                // The HTML page is written only when all reports are complete.
                ReportFormat::Html => {}
            }
        }
        self.reports.push(report);
        Ok(())
    }

    pub fn end(self) -> Result<(), Failure> {
        let Some(path) = &self.file else {
            return match self.form {
                ReportFormat::Html => print(&self.whole()?),
                ReportFormat::Text | ReportFormat::Json => Ok(()),
            };
        };
        let written = file::write(path, self.whole()?.as_bytes(), REPORT);
        written.or_else(|failure| {
            // Print the reports, so that they are not lost with the file.
            for report in &self.reports {
                print(&painted(report, Terminal::stdout()))?;
            }
            Err(Failure::usage(format!("{failure}; name another file with --out")))
        })
    }

    fn whole(&self) -> Result<String, Failure> {
        match self.form {
            ReportFormat::Text => Ok(self.reports.iter().map(Report::plain).collect()),
            ReportFormat::Json => self.reports.iter().map(json).collect(),
            ReportFormat::Html => Ok(page(&self.reports)),
        }
    }
}

fn unwritable(path: &Path, error: &io::Error) -> Failure {
    let shown = path.display();
    Failure::usage(format!("{shown} cannot be written: {error}; name another file with --out"))
}

fn json(report: &Report) -> Result<String, Failure> {
    Ok(serde_json::to_string(report)? + "\n")
}

fn painted(report: &Report, terminal: Terminal) -> String {
    report.text(&Paint {
        good: &|text| terminal.paint(Style::Good, text),
        bad: &|text| terminal.paint(Style::Bad, text),
        strong: &|text| terminal.paint(Style::Strong, text),
        dim: &|text| terminal.paint(Style::Dim, text),
    })
}

fn print(text: &str) -> Result<(), Failure> {
    let mut out = output::stdout();
    out.write_all(text.as_bytes())?;
    Ok(out.flush()?)
}
