//! `hashslot results FILES...`: summarizes students' work from the labs they saved in the web app.

mod files;
mod table;
mod work;

use std::path::PathBuf;

use clap::{Parser, ValueHint};
use hashslot::failure::Failure;
use hashslot::output;

use files::Submission;
use table::Row;

pub use table::cell;

const EXAMPLES: &str = "\
Examples:
  hashslot results monday               all files in a folder, and in its folders
  hashslot results submissions.zip      as a learning platform hands them out
  hashslot results ann.lab bob.lab
  hashslot results monday --csv > monday.csv
  hashslot results monday --json        for programs, one JSON object per line

A student presses Share on the page, and then \"Save as a file\". The name of this file, or of its
folder, is the name in the table. hashslot plays each file again, so it counts what really happened.

Exit codes:
  0  all files were read
  1  some files could not be read; the table says why
  2  there is no such file, or no saved lab in the folder";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES)]
pub struct ResultsArgs {
    /// Files that were saved on the page, or folders or ZIP files with such files
    #[arg(required = true, value_name = "FILES", value_hint = ValueHint::AnyPath)]
    files: Vec<PathBuf>,
    /// Print a table for a spreadsheet
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print one JSON object per line, with every question
    #[arg(long)]
    json: bool,
}

pub fn run(args: &ResultsArgs) -> Result<(), Failure> {
    let mut found = Vec::new();
    for path in &args.files {
        found.extend(files::find(path)?);
    }
    let rows: Vec<Row> = found.into_iter().map(read).collect();
    let mut out = output::stdout();
    match (args.csv, args.json) {
        (true, _) => table::write_csv(&rows, &mut out)?,
        (_, true) => table::write_json(&rows, &mut out)?,
        _ => table::write_text(&rows, &mut out)?,
    }
    match rows.iter().all(|row| row.work.is_ok()) {
        true => Ok(()),
        false => Err(Failure::Shown),
    }
}

fn read(found: Submission) -> Row {
    let work = found.text.and_then(|text| work::read(&found.student, text));
    Row { student: found.student, work }
}
