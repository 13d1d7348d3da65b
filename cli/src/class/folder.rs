//! The folder of a class: its journal, and one file for each student who has handed in.
//!
//! Everything else in it is hidden, so `hashslot results` reads the folder as it is. Every write is
//! synced before it returns.

use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use hashslot_core::lab::hand_in::HandIn;

use super::journal::{self, Record};
use crate::failure::Failure;
use crate::file::{self, shown};

pub const JOURNAL: &str = ".journal";
/// The name of a student's file until it is complete, so that a crash leaves no visible part.
const PART: &str = ".hand-in.part";
/// The most characters of a student's name in a file name.
const FILE_NAME_MAX: usize = 40;

/// An open folder. Its journal is locked against a second server.
pub struct ClassFolder {
    path: PathBuf,
    journal: File,
}

impl ClassFolder {
    /// Opens or creates the folder, and returns the records of its journal.
    pub fn open(path: &Path) -> Result<(ClassFolder, Vec<Record>), Failure> {
        let (name, file) = (shown(path), path.join(JOURNAL));
        if !file.exists() && fs::read_dir(path).is_ok_and(|mut it| it.next().is_some()) {
            return Err(Failure::usage(format!(
                "{name} is not empty, and is not the folder of a class: name another with --out"
            )));
        }
        let failed = |error| {
            Failure::new(format!("{name} cannot be written: {error}; name another with --out"))
        };
        let mut journal = open_journal(path).map_err(failed)?;
        // A file system without locks is still usable.
        if let Err(TryLockError::WouldBlock) = journal.try_lock() {
            return Err(Failure::new(format!(
                "the class in {name} is running already: end it, or name another folder with --out"
            )));
        }
        let mut bytes = Vec::new();
        journal.read_to_end(&mut bytes).map_err(failed)?;
        let (records, length) = journal::parse(&bytes).map_err(|why| {
            let file = shown(&file);
            Failure::new(format!("{file}: {why}; correct it, or name another folder with --out"))
        })?;
        // The last server may have been killed between a write and its sync.
        let writable = File::options().write(true).open(&file);
        writable.and_then(|it| it.set_len(length as u64).and(it.sync_all())).map_err(failed)?;
        Ok((ClassFolder { path: path.to_owned(), journal }, records))
    }

    /// Appends records with one write and one sync.
    pub fn append(&mut self, records: &[Record]) -> io::Result<()> {
        if records.is_empty() {
            return Ok(());
        }
        let text: String = records.iter().map(Record::encode).collect();
        let written = self.journal.write_all(text.as_bytes());
        written.and_then(|()| self.journal.sync_data()).map_err(|error| {
            let file = shown(&self.path.join(JOURNAL));
            io::Error::other(format!(
                "{file} cannot be written: {error}; make room, and start the class again"
            ))
        })
    }

    /// Writes or atomically replaces the file of the student with this number.
    pub fn hand_in(&self, student: usize, work: &HandIn) -> io::Result<()> {
        let part = self.path.join(PART);
        file::replace(&part, work.write().as_bytes())?;
        fs::rename(part, self.path.join(file_name(student, &work.student)))?;
        sync_directory(&self.path);
        Ok(())
    }

    pub fn has_work_of(&self, student: usize, name: &str) -> bool {
        self.path.join(file_name(student, name)).is_file()
    }
}

/// Opens the journal for its owner only, because it has the secrets.
fn open_journal(folder: &Path) -> io::Result<File> {
    fs::create_dir_all(folder)?;
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    let journal = options.read(true).append(true).create(true).open(folder.join(JOURNAL))?;
    sync_directory(folder);
    sync_directory(&folder.join(".."));
    Ok(journal)
}

/// Makes the names in a directory durable, where the system can sync a directory.
fn sync_directory(path: &Path) {
    File::open(path).and_then(|directory| directory.sync_all()).ok();
}

/// The student's number, which makes the name unique, and the letters and digits of their name.
fn file_name(student: usize, name: &str) -> String {
    let words = name.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty());
    let name: String = words.map(|word| format!("-{word}")).collect();
    format!("{:03}{}.lab", student + 1, name.chars().take(FILE_NAME_MAX).collect::<String>())
}
