//! `hashslot site FOLDER --out DIR`: publishes a directory of lessons and the lab as a static site.
//! With `--scorm`, as a package for a learning platform.

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Parser, ValueHint};
use hashslot_core::lab::Player;
use hashslot_core::lesson::{Diagnostic, Lesson, render_all};

use super::{Course, Folder, Text, broken_references, bundle, directory, scorm, without_notes};
use crate::failure::Failure;
use crate::file::shown;
use crate::plural::counted;
use crate::terminal::Terminal;
use crate::{archive, output, progress, web_assets};

const EXAMPLES: &str = "\
Examples:
  hashslot site lessons --out public    the lessons in a folder, and the lab
  hashslot site --out public            the lessons that come with hashslot
  hashslot site lessons --scorm a.zip   a package for Moodle and other learning platforms
  hashslot site lessons --scorm a.zip --score answers
                                        the platform shows right answers, not finished lessons
  python3 -m http.server -d public      look at it on your own computer

Copy the folder to any web server; it also works in a folder of a larger site. The first heading of
a README.md among your lessons is the title of the site. Each lesson must pass `hashslot test`.
Comments in your lessons, such as notes for teachers, are left out.

Exit codes:
  0  the site is written
  1  a lesson has a mistake, or the site could not be written
  2  there are no lessons, or the command line could not be understood";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES, group = ArgGroup::new("where").required(true))]
pub struct SiteArgs {
    /// A folder with your lessons (*.md); without it, the site has the lessons of hashslot
    #[arg(value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    folder: Option<PathBuf>,
    /// The folder to write; if it exists, it must be empty or an older site
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath, group = "where")]
    out: Option<PathBuf>,
    /// The package to write (SCORM 1.2): the platform then shows a score for each student
    #[arg(long, value_name = "FILE.zip", value_hint = ValueHint::FilePath, group = "where")]
    scorm: Option<PathBuf>,
    /// What the package reports as the score
    #[arg(long, value_enum, default_value_t, requires = "scorm", conflicts_with = "out")]
    score: scorm::Score,
}

pub fn run(args: &SiteArgs) -> Result<(), Failure> {
    if web_assets::FILES.is_empty() {
        return Err(Failure::new(web_assets::NO_PAGE));
    }
    let (course, files) = match &args.folder {
        Some(folder) => {
            let originals = read(folder)?;
            let for_students =
                |text: &Text| Text { file: text.file.clone(), source: without_notes(&text.source) };
            let texts: Vec<Text> = originals.iter().map(for_students).collect();
            let title = Folder::new(folder).title();
            let course = Course::of_folder(title, &texts).map_err(Failure::new)?;
            let files = bundle::with_course(&course, &texts, &originals);
            (course, files)
        }
        None => (Course::built_in(), bundle::page()),
    };
    let lessons = counted(course.entries.len(), "lesson", "lessons");
    let mut out = output::stdout();
    if let Some(path) = &args.out {
        directory::write(path, &files)?;
        writeln!(out, "wrote  {}: {lessons}, and the lab\n", shown(path))?;
        writeln!(out, "Look at it:  python3 -m http.server -d {}", shown(path))?;
    }
    if let Some(path) = &args.scorm {
        archive::write(path, &scorm::package(&course, files, args.score)?)?;
        writeln!(out, "wrote  {}: {lessons}, and the lab\n", shown(path))?;
        writeln!(out, "Upload it to your learning platform as a SCORM package")?;
    }
    Ok(())
}

/// Reads and tests all lessons in a directory. Prints the diagnostics and fails if any lesson has
/// errors.
fn read(path: &Path) -> Result<Vec<Text>, Failure> {
    let folder = Folder::new(path);
    let files = folder.files();
    if files.is_empty() {
        return Err(Failure::usage(format!(
            "there are no lessons in {}: name a folder with lessons (*.md)",
            shown(path)
        )));
    }
    let mut texts = Vec::new();
    let mut mistakes = Vec::new();
    for (index, file) in files.iter().enumerate() {
        progress::set(format!("{}/{} {file}", index + 1, files.len()));
        let text = folder.read(file).map_err(|why| Failure::new(format!("{file}: {why}")))?;
        mistakes.extend(test(&path.join(file).display().to_string(), &text.source));
        mistakes.extend(broken_references(&path.join(file)));
        texts.push(text);
    }
    if mistakes.is_empty() {
        return Ok(texts);
    }
    output::to_stderr(&(render_all(&mistakes, Terminal::stderr().colour) + "\n"));
    Err(Failure::new("nothing was published: correct these mistakes first"))
}

/// Prints the warnings of a lesson, and returns its errors, or those of its first failing variant.
fn test(name: &str, source: &str) -> Vec<Diagnostic> {
    let player = match Lesson::parse(name, source) {
        Ok(lesson) => Player::test(lesson.into()),
        Err(mistakes) => return mistakes,
    };
    for warning in player.warnings() {
        output::to_stderr(&(warning.render_warning(Terminal::stderr().colour) + "\n"));
    }
    let own = player.lesson().mistakes_among(player.findings(), false);
    if own.is_empty() { player.lesson().mistakes_of_variants(false) } else { own }
}
