//! The record: all that came from outside, written to a file while it happens.
//!
//! A few times a second the lines of what was done since are added, so a server that is killed
//! leaves a record that lacks a moment and its last line; `hashslot run` plays it as far as it
//! goes. If the file cannot be written the cluster goes on, and says so.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use hashslot_core::words::Span;
use hashslot_core::world::Level;
use hashslot_core::world::session::{Budget, Loader, Progress, Scribe, Session};

use super::redact::Redactor;
use super::status::RecordStatus;
use crate::errln;
use crate::failure::Failure;
use crate::file::set_aside;

/// A file that is being written.
#[derive(Debug)]
pub struct Record {
    path: PathBuf,
    file: File,
    scribe: Option<Scribe>,
    /// Its memory is used again.
    text: String,
    bytes: u64,
    redactor: Redactor,
    /// Whether an input was changed, so that the record has another digest than the run.
    is_redacted: bool,
    failed: Option<String>,
}

impl Record {
    /// A new file. A record that was there before gets another name.
    pub fn create(path: &Path) -> Result<Record, Failure> {
        let old = set_aside(path)
            .map_err(|why| Failure::new(format!("{why}; name another file with --record")))?;
        if let Some(old) = old {
            errln!("hashslot: the old record is now called {}", old.display());
        }
        let file = open_private(path).map_err(|error| {
            let path = path.display();
            Failure::new(format!("{path} cannot be written: {error}; name another with --record"))
        })?;
        let path = path.to_owned();
        errln!(
            "hashslot: the record will hold all that clients send, so only you can read it. The \
             password of the nodes is replaced; other secrets are not"
        );
        let (text, redactor) = (String::new(), Redactor::default());
        let (scribe, failed) = (None, None);
        Ok(Record { path, file, scribe, text, bytes: 0, redactor, is_redacted: false, failed })
    }

    /// The lines before the first input.
    pub fn begin(&mut self, session: &Session) {
        self.redactor = Redactor::of(&session.setup().config);
        self.scribe = Some(Scribe::new(session, &mut self.text));
        self.write();
    }

    /// Adds what was done since.
    pub fn catch_up(&mut self, session: &Session) {
        let Some(scribe) = &mut self.scribe else { return };
        if let Err(forgotten) = scribe.catch_up(session, &mut self.text) {
            self.fail(forgotten.to_string());
        }
        self.write();
    }

    /// Adds the last line.
    pub fn end(mut self, session: &Session) -> io::Result<()> {
        let Some(scribe) = self.scribe.take() else { return Ok(()) };
        if let Err(forgotten) = scribe.finish(session, &mut self.text) {
            self.fail(forgotten.to_string());
        }
        let last = self.text.split_off(self.text.rfind("end digest=").unwrap_or(self.text.len()));
        self.write();
        self.text = match self.is_redacted && self.failed.is_none() && self.path.is_file() {
            true => format!("end digest={:016x}\n", digest_of(&self.path)?),
            false => last,
        };
        self.write();
        match self.failed {
            Some(why) => Err(io::Error::other(format!("{}: {why}", self.path.display()))),
            None => self.file.sync_all(),
        }
    }

    pub fn status(&self) -> RecordStatus {
        RecordStatus {
            file: self.path.display().to_string(),
            bytes: self.bytes,
            failed: self.failed.clone(),
        }
    }

    fn write(&mut self) {
        self.is_redacted |= self.redactor.apply(&mut self.text);
        match self.file.write_all(self.text.as_bytes()) {
            Ok(()) => self.bytes += self.text.len() as u64,
            Err(error) => self.fail(error.to_string()),
        }
        self.text.clear();
    }

    fn fail(&mut self, why: String) {
        self.failed.get_or_insert(why);
        self.scribe = None;
    }
}

/// Opens an empty file, or a device, that only its owner can read.
fn open_private(path: &Path) -> io::Result<File> {
    let file =
        crate::file::open_new(path, true).or_else(|_| File::options().write(true).open(path))?;
    #[cfg(unix)]
    if file.metadata()?.is_file() {
        file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
    }
    Ok(file)
}

/// Plays a record to get its digest.
fn digest_of(path: &Path) -> io::Result<u64> {
    let text = fs::read_to_string(path)?;
    let loader = Loader::new(&text, Level::Off, Budget::default(), |_| Span::MAX);
    let mut loader = loader.map_err(io::Error::other)?;
    while let Progress::Left(_) = loader.play_some().map_err(io::Error::other)? {}
    Ok(loader.session().digest())
}
