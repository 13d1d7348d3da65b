//! `hashslot site FOLDER --out DIR`: a web site with the lessons of a folder, and the lab inside.
//! With `--scorm`, the same as a package for a learning platform.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Parser, ValueHint};
use hashslot_core::lesson::{Lesson, render_all};

use super::bundle::{self, File, TEXTS};
use super::{Course, Folder, Text, scorm};
use crate::archive;
use crate::failure::Failure;
use crate::output;
use crate::site;
use crate::terminal::{Terminal, harmless};

const EXAMPLES: &str = "\
Examples:
  hashslot site lessons --out public    the lessons in a folder, and the lab
  hashslot site --out public            the lessons that come with hashslot
  hashslot site lessons --scorm a.zip   a package for Moodle and other learning platforms
  python3 -m http.server -d public      look at it on your own computer

Copy the folder to any web server; it also works in a folder of a larger site. The first heading of
a README.md among your lessons is the title of the site.

Exit codes:
  0  the site is written
  1  a lesson has a mistake, or the site could not be written
  2  there are no lessons, or the command line could not be understood";

/// A file that only a site of ours has.
const MARK: &str = "hashslot_bg.wasm";

#[derive(Debug, Parser)]
#[command(after_help = EXAMPLES, group = ArgGroup::new("where").required(true))]
pub struct SiteArgs {
    /// A folder with your lessons (*.md); without it, the site has the lessons of hashslot
    #[arg(value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    folder: Option<PathBuf>,
    /// The folder to write; if it exists, it must be empty or an older site
    #[arg(long, value_name = "DIR", value_hint = ValueHint::DirPath, group = "where")]
    out: Option<PathBuf>,
    /// The package to write (SCORM 1.2): the platform then shows how many lessons are finished
    #[arg(long, value_name = "FILE.zip", value_hint = ValueHint::FilePath, group = "where")]
    scorm: Option<PathBuf>,
}

pub fn run(args: &SiteArgs) -> Result<(), Failure> {
    if site::FILES.is_empty() {
        return Err(Failure::new(site::NO_PAGE));
    }
    let (course, files) = match &args.folder {
        Some(folder) => {
            let texts = read(folder)?;
            let title = Folder::new(folder).title();
            let course = Course::of_folder(title, &texts).map_err(Failure::new)?;
            let files = bundle::with_course(&course, &texts);
            (course, files)
        }
        None => (Course::of_shelf(), bundle::page()),
    };
    let count = course.entries.len();
    let mut out = output::stdout();
    if let Some(path) = &args.out {
        write_folder(path, &files)?;
        writeln!(out, "wrote  {}: {count} lessons, and the lab\n", shown(path))?;
        writeln!(out, "Look at it:  python3 -m http.server -d {}", shown(path))?;
    }
    if let Some(path) = &args.scorm {
        archive::write(path, &scorm::package(&course, files))?;
        writeln!(out, "wrote  {}: {count} lessons, and the lab\n", shown(path))?;
        writeln!(out, "Upload it to your learning platform as a SCORM package")?;
    }
    Ok(())
}

fn write_folder(out: &Path, files: &[File]) -> Result<(), Failure> {
    make_room(out)?;
    for (name, bytes) in files {
        let path = out.join(name);
        let folder = path.parent().unwrap_or(out);
        fs::create_dir_all(folder).and_then(|()| fs::write(&path, bytes)).map_err(|error| {
            Failure::new(format!("{} cannot be written: {error}", shown(&path)))
        })?;
    }
    Ok(())
}

fn shown(path: &Path) -> String {
    harmless(&path.display().to_string())
}

/// All lessons of a folder, if none has a mistake.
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
    for file in files {
        let text = folder.read(&file).map_err(|why| Failure::new(format!("{file}: {why}")))?;
        mistakes.extend(Lesson::parse(&file, &text.source).err().into_iter().flatten());
        texts.push(text);
    }
    match mistakes.is_empty() {
        true => Ok(texts),
        false => {
            output::to_stderr(&render_all(&mistakes, Terminal::stderr().colour));
            Err(Failure::Shown)
        }
    }
}

/// Makes sure that nothing of somebody else is in the way, and deletes the texts of an older site.
fn make_room(out: &Path) -> Result<(), Failure> {
    let is_empty = fs::read_dir(out).map_or(true, |mut entries| entries.next().is_none());
    if !is_empty && !out.join(MARK).is_file() {
        return Err(Failure::usage(format!(
            "{} is no site of hashslot and not empty: name a new folder",
            shown(out)
        )));
    }
    let old = fs::read_dir(out.join(TEXTS)).into_iter().flatten().flatten();
    let old = old.map(|entry| entry.path()).filter(|path| path.extension() == Some("md".as_ref()));
    for path in old {
        let stays = |error| Failure::new(format!("{} cannot be deleted: {error}", shown(&path)));
        fs::remove_file(&path).map_err(stays)?;
    }
    Ok(())
}
