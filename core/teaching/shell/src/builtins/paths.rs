//! What the commands share: looking up a typed path, reading and writing, and the conveniences.

use crate::options::Options;
use crate::reader::Reader;
use crate::{Notice, Problem, path};

pub(super) const NOT_FOUND: &str = "No such file or directory";
pub(super) const NOT_A_DIRECTORY: &str = "Not a directory";
pub(super) const IS_A_DIRECTORY: &str = "Is a directory";

/// What a path leads to.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Entry {
    File,
    Directory,
    /// Nothing, in a directory that exists.
    Free,
    /// A directory on the way is missing.
    NoParent,
    /// A file is in the place of a directory on the way.
    Blocked,
}

impl Entry {
    pub fn is_missing(self) -> bool {
        matches!(self, Entry::Free | Entry::NoParent)
    }

    /// The system's message for a command that needs another kind of entry.
    pub fn reason(self) -> &'static str {
        match self {
            Entry::Free | Entry::NoParent => NOT_FOUND,
            Entry::File | Entry::Blocked => NOT_A_DIRECTORY,
            Entry::Directory => IS_A_DIRECTORY,
        }
    }
}

impl Reader<'_> {
    pub(super) fn entry(&mut self, typed: &str) -> Result<Entry, Problem> {
        // `Files` would read these as a path of Windows or as the home.
        let is_odd = typed.contains('\\') || typed.starts_with('~') || path::has_drive(typed);
        if is_odd && self.shell.is_strict {
            return Err(Problem::Unsupported(format!("the file name {typed}")));
        }
        let depth = typed.matches('/').count();
        self.spend((typed.len() + self.shell.files.directory().len()).saturating_mul(depth + 1))?;
        if typed.is_empty() {
            return Ok(Entry::NoParent);
        }

        // The system walks the path as it is typed, so `missing/..` leads nowhere.
        let files = &self.shell.files;
        let absolute = files.absolute(typed);
        let ends = typed.trim_end_matches('/').match_indices('/');
        let parents = ends.map(|(at, _)| &typed[..=at]).chain([path::parent(&absolute)]);
        for parent in parents.filter(|parent| !parent.is_empty()) {
            if files.get(parent).is_some() {
                return Ok(Entry::Blocked);
            } else if !files.is_directory(parent) && self.shell.is_strict {
                return Ok(Entry::NoParent);
            }
        }

        Ok(match files.get(typed) {
            Some(_) if typed.ends_with('/') => Entry::Blocked,
            Some(_) => Entry::File,
            None if files.is_directory(typed) => Entry::Directory,
            None if files.is_directory(path::parent(&absolute)) => Entry::Free,
            None => Entry::NoParent,
        })
    }

    /// Like [`Reader::entry`], but a lenient shell makes the missing directories on the way.
    pub(super) fn entry_to_create(&mut self, typed: &str) -> Result<Entry, Problem> {
        let entry = self.entry(typed)?;
        if entry != Entry::NoParent || self.shell.is_strict || typed.is_empty() {
            return Ok(entry);
        }
        let parent = path::parent(typed.trim_end_matches('/')).trim_end_matches('/');
        self.assume_directory(if parent.is_empty() { "." } else { parent })?;
        Ok(Entry::Free)
    }

    pub(super) fn assume_directory(&mut self, typed: &str) -> Result<(), Problem> {
        self.shell.files.make_directory(typed)?;
        self.notify(Notice::MadeDirectory(typed.to_owned()))
    }

    /// Fails for a path that is not there. A lenient shell takes it for one that it has not seen.
    pub(super) fn fail_missing(
        &mut self,
        action: &str,
        typed: &str,
        entry: Entry,
    ) -> Result<(), Problem> {
        if entry.is_missing() && !self.shell.is_strict {
            return self.notify(Notice::MissingFile(typed.to_owned()));
        }
        self.fail(format!("{action} '{typed}': {}", entry.reason()))
    }

    /// Reads the flags of a command on files, which needs an operand.
    pub(super) fn file_options<'a>(
        &mut self,
        words: &[&'a str],
        flags: &str,
    ) -> Result<Options<'a>, Problem> {
        // On an unknown machine only the effect on the files matters.
        let is_known = |word: &&str| Options::parse(&[words[0], word], flags, "").is_ok();
        let kept = words.iter().copied().filter(|word| !self.is_foreign() || is_known(word));
        let options = Options::parse(&Vec::from_iter(kept), flags, "")?;
        if options.operands.is_empty() && !(words[0] == "rm" && options.has("f")) {
            let noun = if crate::is_listed(words[0], "cp mv touch") { "file " } else { "" };
            self.fail(format!("{}: missing {noun}operand", words[0]))?;
        }
        Ok(options)
    }

    /// The text of a file; `None` after a failure, whose message begins with `lead`.
    pub fn read_file(&mut self, lead: &str, typed: &str) -> Result<Option<String>, Problem> {
        let text = match self.entry(typed)? {
            _ if typed == "/dev/null" => Ok(String::new()),
            Entry::File => self.content(typed),
            entry if entry.is_missing() && !self.shell.is_strict => {
                Err(Problem::File(typed.to_owned()))
            }
            entry => {
                self.fail(match lead {
                    "head" | "tail" if entry != Entry::Directory => {
                        format!("{lead}: cannot open '{typed}' for reading: {}", entry.reason())
                    }
                    "sed" => format!("sed: can't read {typed}: {}", entry.reason()),
                    "sort" => format!("sort: cannot read: {typed}: {}", entry.reason()),
                    _ => format!("{lead}: {typed}: {}", entry.reason()),
                })?;
                return Ok(None);
            }
        };
        self.or_unknown(text).map(Some)
    }

    fn content(&mut self, typed: &str) -> Result<String, Problem> {
        let file = self.shell.files.get(typed).ok_or_else(|| Problem::File(typed.to_owned()))?;
        let Some(owner) = file.owner else { return Ok(file.text.to_string()) };
        let text = self.host.content(owner);
        text.ok_or_else(|| Problem::Unsupported(format!("the content of {}", path::name(typed))))
    }

    /// Opens a file for writing, as `>` and `>>` do. Returns whether that has worked.
    pub fn create(&mut self, lead: &str, typed: &str, appends: bool) -> Result<bool, Problem> {
        let reason = match self.entry_to_create(typed)? {
            Entry::Free if typed.ends_with('/') => IS_A_DIRECTORY,
            Entry::File if appends => return Ok(true),
            Entry::File | Entry::Free => {
                return self.shell.files.write(typed, "", self.line).map(|()| true);
            }
            entry => entry.reason(),
        };
        self.fail(format!("{lead}: {typed}: {reason}")).map(|()| false)
    }

    /// Adds to a file that exists. If a part of the text is unknown, so is the file.
    pub fn append(&mut self, typed: &str, text: &str) -> Result<(), Problem> {
        let old = self.content(typed).or_else(|own| self.note(own).map(|()| String::new()))?;
        // The old text is only copied, which is cheap enough for a loop of 1000 lines.
        self.spend(old.len() / 4 + text.len())?;
        if self.problem.is_some() {
            self.shell.files.remove(typed);
            return Ok(());
        }
        let line = self.shell.files.get(typed).map_or(self.line, |file| file.line);
        self.shell.files.write(typed, &(old + text), line)
    }
}
