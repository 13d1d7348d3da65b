//! `hashslot variant LESSON --student NAME`: the lesson as this student gets it, so that neighbours
//! have other answers.

use std::collections::BTreeSet;
use std::ffi::{OsStr, OsString};
use std::fs::{self};
use std::io::Write;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Parser, ValueHint};
use hashslot::course::Folder;
use hashslot_core::lesson::{Lesson, render_all};
use hashslot_core::study::link_to;
use hashslot_core::view::counted;
use hashslot_core::words::Document;

use crate::failure::Failure;
use crate::file::{self, Mode};
use crate::lessons::{self, LessonParser};
use crate::output;
use crate::results::cell;
use crate::terminal::{Terminal, harmless};

const EXAMPLES: &str = "\
Examples:
  hashslot variant my-lesson.md --student ann > ann.md
  hashslot variant my-lesson.md --students class.txt --out monday
  hashslot variant my-lesson.md --students class.txt --link https://example.org/lab/ > links.csv

The options of each question have another order for each student. If the lesson has `variants:`,
some of its words change, too. The same name always gives the same text.

Exit codes:
  0  everything is written
  1  the lesson has a mistake, or a file could not be written
  2  there is no such lesson, or the command line could not be understood";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES, group = ArgGroup::new("who").required(true).multiple(true))]
pub struct VariantArgs {
    /// A lesson: a file, a name or a number
    #[arg(value_name = "LESSON", value_parser = LessonParser, value_hint = ValueHint::AnyPath)]
    lesson: OsString,
    /// The name or number of a student; may be given several times
    #[arg(long, value_name = "NAME", group = "who")]
    student: Vec<String>,
    /// A text file with one student in each line
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, group = "who")]
    students: Option<PathBuf>,
    /// Write a file NAME.md for each student into this folder
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath)]
    out: Option<PathBuf>,
    /// Print a table for a spreadsheet, with a link for each student to the lab at this address
    #[arg(long, value_name = "ADDRESS", conflicts_with = "out")]
    link: Option<String>,
}

pub fn run(args: &VariantArgs) -> Result<(), Failure> {
    let lesson = read(&args.lesson)?;
    let students = students(args)?;
    let mut out = output::stdout();
    match (&args.out, &args.link, students.as_slice()) {
        (Some(folder), ..) => {
            let mut versions = BTreeSet::new();
            for student in &students {
                let text = lesson.variant_for(student);
                let path = write(folder, student, &text)?;
                writeln!(out, "wrote  {}", harmless(&path.display().to_string()))?;
                versions.insert(text);
            }
            let counted = |count: usize, noun| counted(count as u64, noun);
            let versions = counted(versions.len(), "version");
            writeln!(out, "{}, {versions}", counted(students.len(), "student"))?;
        }
        (_, Some(address), _) => {
            let address = page_of(address)?;
            write!(out, "\u{feff}student,link\r\n")?;
            for student in &students {
                let link = link(&lesson.file, lesson.variant_for(student))?;
                write!(out, "{},{address}#{link}\r\n", cell(student))?;
            }
        }
        (.., [student]) => write!(out, "{}", lesson.variant_for(student))?,
        _ => {
            let said = "these are several texts: name a folder for them with --out";
            return Err(Failure::usage(said));
        }
    }
    Ok(())
}

/// A lesson with the pictures that lie beside it.
fn read(name: &OsStr) -> Result<Lesson, Failure> {
    let found = lessons::find(name)?;
    let beside = found.path.as_deref().and_then(|path| {
        Folder::of(path).read(path.file_name()?.to_str()?).ok().map(|text| text.source)
    });
    let lesson = match &beside {
        Some(source) => Lesson::parse(&found.name, source),
        None => Lesson::parse_bytes(&found.name, &found.bytes),
    };
    lesson.map_err(|mistakes| {
        output::to_stderr(&render_all(&mistakes, Terminal::stderr().colour));
        Failure::Shown
    })
}

/// All names, each once.
fn students(args: &VariantArgs) -> Result<Vec<String>, Failure> {
    let mut listed = String::new();
    if let Some(path) = &args.students {
        let shown = harmless(&path.display().to_string());
        let unreadable = |why: String| Failure::usage(format!("{shown} cannot be read: {why}"));
        let bytes = fs::read(path).map_err(|error| unreadable(error.to_string()))?;
        let document = Document::read(&bytes).map_err(|why| unreadable(why.to_string()))?;
        listed = document.text.into_owned();
    }
    let mut students: Vec<String> = Vec::new();
    for name in args.student.iter().map(String::as_str).chain(listed.lines()) {
        let name = name.trim();
        if !name.is_empty() && !students.iter().any(|known| known == name) {
            students.push(name.to_owned());
        }
    }
    match students.is_empty() {
        true => Err(Failure::usage("there are no students: write one name in each line")),
        false => Ok(students),
    }
}

/// Writes a new file. What has its name already stays.
pub fn write(folder: &Path, student: &str, text: &str) -> Result<PathBuf, Failure> {
    if !is_file_name(student) {
        let said = format!("`{}` cannot be the name of a file: change it", harmless(student));
        return Err(Failure::usage(said));
    }
    let path = folder.join(format!("{student}.md"));
    fs::create_dir_all(folder).map_err(|error| {
        Failure::new(format!("{} cannot be written: {error}", file::shown(folder)))
    })?;
    file::write(&path, text.as_bytes(), Mode::New)?;
    Ok(path)
}

/// On every system that a class may have.
fn is_file_name(name: &str) -> bool {
    let is_bad = |c: char| c.is_control() || "/\\:*?\"<>|".contains(c);
    !name.contains(is_bad) && !name.starts_with('.')
}

/// The address of a page, without what it shows.
pub fn page_of(address: &str) -> Result<&str, Failure> {
    let page = address.split('#').next().unwrap_or_default();
    match page.starts_with("https://") || page.starts_with("http://") {
        true => Ok(page),
        false => {
            let said = "write the whole address of your lab, as in --link https://example.org/lab/";
            Err(Failure::usage(said))
        }
    }
}

/// What stands behind the `#` of a link to a lesson at its beginning.
pub fn link(file: &str, source: String) -> Result<String, Failure> {
    let file = Path::new(file).file_name().unwrap_or_default().to_string_lossy();
    link_to(&file, &source).map_err(Failure::new)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_no_folder_takes_are_refused() {
        assert!(["ann", "Lee, Ann", "\u{e9}mile", "s-0042"].into_iter().all(is_file_name));
        assert!(!["../ann", "a/b", "a\\b", ".", "nul\0", "a:b"].into_iter().any(is_file_name));
    }

    #[test]
    fn an_address_is_a_whole_one() {
        assert_eq!(
            page_of("https://example.org/lab/#lesson=x").ok(),
            Some("https://example.org/lab/")
        );
        assert!(page_of("example.org").is_err());
    }
}
