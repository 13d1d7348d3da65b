//! The files of a class: each named alone, or all in a folder, as a learning platform hands them
//! out.

use std::fs;
use std::path::Path;

use hashslot_core::lab::LINK_LEAD;
use hashslot_core::words::Document;

use crate::errln;
use crate::failure::Failure;
use crate::terminal::harmless;

/// Platforms put each student's file into a folder of its own; deeper than this, nothing is found.
const DEPTH_MAX: usize = 4;
/// How the page calls what is saved.
const SAVED_AS: &str = "hashslot.lab";
/// No lab that a person saves is larger.
const BYTES_MAX: u64 = 8 << 20;

/// A saved lab, not yet played.
pub struct Found {
    /// The name of the file; in a folder, with the folders below it.
    pub student: String,
    /// What is in it, or why it cannot be read.
    pub text: Result<String, String>,
}

/// The labs of a file or of a folder. What else is in a folder is skipped, and named.
pub fn find(path: &Path) -> Result<Vec<Found>, Failure> {
    let shown = harmless(&path.display().to_string());
    if path.is_file() {
        let text = read(path).and_then(|text| match is_lab(&text) {
            true => Ok(text),
            false => Err("this is not a file that was saved with Share on the page".to_owned()),
        });
        return Ok(vec![Found { student: name_of(path, path.parent()), text }]);
    }
    let mut files = Vec::new();
    collect(path, DEPTH_MAX, &mut files)
        .map_err(|error| Failure::usage(format!("{shown} cannot be read: {error}")))?;
    files.sort();
    let mut found = Vec::new();
    for file in files {
        let (student, text) = (name_of(&file, Some(path)), read(&file));
        match &text {
            Ok(text) if !is_lab(text) => errln!("skipped  {student}: it is not a saved lab"),
            Ok(_) | Err(_) => found.push(Found { student, text }),
        }
    }
    match found.is_empty() {
        true => Err(Failure::usage(format!(
            "no saved lab is in {shown}: students save one with Share, Save as a file"
        ))),
        false => Ok(found),
    }
}

fn collect(
    folder: &Path,
    depth: usize,
    files: &mut Vec<std::path::PathBuf>,
) -> std::io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        // A link may lead in a circle.
        let kind = entry.file_type()?;
        if kind.is_dir() && depth > 0 {
            collect(&entry.path(), depth - 1, files)?;
        } else if kind.is_file() {
            files.push(entry.path());
        }
    }
    Ok(())
}

fn is_lab(text: &str) -> bool {
    text.trim_start().starts_with(LINK_LEAD)
}

fn read(path: &Path) -> Result<String, String> {
    let unreadable = |why: String| format!("it cannot be read: {why}");
    let length = fs::metadata(path).map_err(|error| unreadable(error.to_string()))?.len();
    if length > BYTES_MAX {
        return Err(format!("it has {} MB, and a saved lab has at most 8", length >> 20));
    }
    let bytes = fs::read(path).map_err(|error| unreadable(error.to_string()))?;
    let document = Document::read(&bytes).map_err(|why| unreadable(why.to_string()))?;
    Ok(document.text.into_owned())
}

/// The name of a file without its end, seen from a folder. A file that has the name that the page
/// gave it is called like its own folder.
fn name_of(path: &Path, from: Option<&Path>) -> String {
    let inner = from.and_then(|from| path.strip_prefix(from).ok()).unwrap_or(path);
    let own = inner.parent().filter(|folder| !folder.as_os_str().is_empty());
    let name = match own {
        Some(folder) if inner.file_name().is_some_and(|name| name == SAVED_AS) => folder.to_owned(),
        _ => inner.with_extension(""),
    };
    harmless(&name.display().to_string())
}
