//! People's files: reading them as text, and writing them so that nothing of theirs is lost.
//!
//! The problem: a disk may be full, a process may be killed, and a name may be that of another
//! file. The idea: a file is replaced by one that was written whole beside it, so there is always
//! either the old one or the new one. What is not ours to replace, stays.

use std::ffi::OsString;
use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};

use hashslot_core::words::Document;

use crate::failure::Failure;

/// How a saved run begins.
pub const RUN_LEAD: &str = "hashslot session";

/// Writes a file. If this fails, the old one is still there.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // A link stays one: the file that it names is replaced.
    let path = &fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let old = match fs::metadata(path) {
        Ok(found) if !found.is_file() => return fs::write(path, bytes),
        Ok(found) => {
            // A rename would also replace a file that may not be written.
            File::options().append(true).open(path)?;
            Some(found)
        }
        Err(_) => None,
    };
    match replace_whole(path, old.as_ref(), bytes) {
        Err(error) if !is_full(&error) => write_over(path, bytes),
        done => done,
    }
}

/// Writes a file beside the old one, and then gives it the name.
fn replace_whole(path: &Path, old: Option<&Metadata>, bytes: &[u8]) -> io::Result<()> {
    let part = with_end(path, &format!(".{}.part", std::process::id()));
    let mut file = File::create_new(&part)?;
    let written = (|| {
        if let Some(old) = old {
            keep_owner(&file, old)?;
            file.set_permissions(old.permissions())?;
        }
        file.write_all(bytes)?;
        file.sync_all()?;
        fs::rename(&part, path)
    })();
    if written.is_err() {
        // The error that counts is the one above.
        let _ = fs::remove_file(&part);
    }
    written
}

#[cfg(unix)]
fn keep_owner(file: &File, old: &Metadata) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, fchown};
    let new = file.metadata()?;
    match (new.uid(), new.gid()) == (old.uid(), old.gid()) {
        true => Ok(()),
        false => fchown(file, Some(old.uid()), Some(old.gid())),
    }
}

#[cfg(not(unix))]
fn keep_owner(_: &File, _: &Metadata) -> io::Result<()> {
    Ok(())
}

/// Writes over a file in a folder that takes no new one. The old bytes come back if this fails.
fn write_over(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let old = fs::read(path);
    let written = fs::write(path, bytes);
    if let (Err(_), Ok(old)) = (&written, old) {
        // The error that counts is the first one.
        let _ = fs::write(path, old);
    }
    written
}

fn is_full(error: &io::Error) -> bool {
    use ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
    matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge)
}

/// Saves a run. A file that holds anything else is not replaced.
pub fn save_run(path: &Path, text: &str) -> Result<(), String> {
    let shown = path.display();
    if holds_other(path, RUN_LEAD) {
        return Err(format!("{shown} exists and is not a saved run: name another file"));
    }
    replace(path, text.as_bytes())
        .map_err(|error| format!("{shown} cannot be written: {error}; name another file"))
}

/// Gives a run another name, so that a new one can begin in an empty file for the same readers; the
/// new name, if there was a run. A file that holds anything else stays, and is an error.
pub fn set_aside(path: &Path) -> Result<Option<PathBuf>, String> {
    let shown = path.display();
    if holds_other(path, RUN_LEAD) {
        return Err(format!("{shown} exists and is not a recorded run"));
    }
    let Some(old) = fs::metadata(path).ok().filter(|found| found.is_file() && found.len() > 0)
    else {
        return Ok(None);
    };
    let mut names = (1..).map(|number: u32| with_end(path, &format!(".{number}")));
    let free = names.find(|name| !name.exists()).expect("a folder does not hold them all");
    fs::rename(path, &free)
        .and_then(|()| File::create_new(path)?.set_permissions(old.permissions()))
        .map_err(|error| format!("{shown} cannot be replaced: {error}"))?;
    Ok(Some(free))
}

/// Whether there is a file that is not empty, and does not begin with these words.
pub fn holds_other(path: &Path, lead: &str) -> bool {
    const HEAD_BYTES: u64 = 256;
    if !fs::metadata(path).is_ok_and(|found| found.is_file() && found.len() > 0) {
        return false;
    }
    let mut head = Vec::new();
    let read = File::open(path).and_then(|file| file.take(HEAD_BYTES).read_to_end(&mut head));
    // The head may end in the middle of a character.
    let is_ours = (0..4).any(|cut| {
        let head = Document::read(&head[..head.len().saturating_sub(cut)]);
        head.is_ok_and(|head| head.text.starts_with(lead))
    });
    read.is_ok() && !is_ours
}

fn with_end(path: &Path, end: &str) -> PathBuf {
    let mut name = OsString::from(path);
    name.push(end);
    PathBuf::from(name)
}

/// The first line of a file: a password.
pub fn first_line(path: &Path) -> Result<String, Failure> {
    let shown = path.display();
    let unreadable = |why: String| Failure::usage(format!("{shown} cannot be read: {why}"));
    let bytes = fs::read(path).map_err(|error| unreadable(error.to_string()))?;
    let document = Document::read(&bytes).map_err(|why| unreadable(why.to_string()))?;
    Ok(document.text.lines().next().unwrap_or("").to_owned())
}
