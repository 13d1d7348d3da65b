//! `hashslot results FILES...`: summarizes students' work from the labs they saved in the web app.

mod columns;
mod copies;
mod files;
mod summary;
mod table;
mod task;
mod votes;
mod work;

use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Parser, ValueHint};
use hashslot::failure::Failure;
use hashslot::output;
use hashslot::terminal::sanitize;
use hashslot_core::lab::hand_in::{self, HandIn};

use crate::errln;
use copies::Copies;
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
  hashslot results monday --lessons my-lessons
                                        check the files against your own lessons

For a whole course, a student chooses \"Hand in your work\" in the menu of the page, and types a
name. For one lesson, Share and \"Save as a file\" also work: then the name of the file, or of its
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
    /// Your own lesson, or a folder of lessons, to check the files against. With --csv, each of
    /// its questions gets a column
    #[arg(long, value_name = "LESSON|FOLDER", value_hint = ValueHint::AnyPath)]
    lessons: Vec<OsString>,
    /// Print a table for a spreadsheet
    #[arg(long, conflicts_with = "json")]
    csv: bool,
    /// Print one JSON object per line, with every question
    #[arg(long)]
    json: bool,
}

pub fn run(args: &ResultsArgs) -> Result<(), Failure> {
    let copies = Copies::read(&args.lessons)?;
    let (mut found, mut voters) = (Vec::new(), Vec::new());
    for path in &args.files {
        let of_class = hashslot::class::read_voters(path)?;
        found.extend(files::find(path, !of_class.is_empty())?);
        voters.extend(of_class);
    }
    let mut rows: Vec<Row> = found.into_iter().flat_map(|it| read(it, &copies)).collect();
    votes::add_rows(&mut rows, &voters, &args.lessons, &copies)?;
    let columns: Vec<_> = copies.lessons().flat_map(columns::of).collect();
    let mut out = output::stdout();
    match (args.csv, args.json) {
        (true, _) => {
            table::write_csv(&rows, &columns, &mut out)?;
            table::unverified(&rows).inspect(|note| errln!("{note}"));
        }
        (_, true) => table::write_json(&rows, &mut out)?,
        _ => table::write_text(&rows, &mut out)?,
    }
    match rows.iter().all(|row| row.work.is_ok()) {
        true => Ok(()),
        false => Err(Failure::Shown),
    }
}

/// Returns a row for each lab in a file.
fn read(Submission { student, text }: Submission, copies: &Copies) -> Vec<Row> {
    let file = text.and_then(|text| match text.trim_start().starts_with(hand_in::PREFIX) {
        true => HandIn::read(&text).map(|it| (sanitize(&it.student), it.labs)),
        false => Ok((student.clone(), vec![text])),
    });
    match file {
        Ok((student, labs)) => {
            let row =
                |lab| Row { work: work::read(&student, lab, copies), student: student.clone() };
            labs.into_iter().map(row).collect()
        }
        Err(why) => vec![Row { student, work: Err(why) }],
    }
}
