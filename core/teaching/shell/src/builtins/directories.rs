//! `cd`, `mkdir`, `rmdir`, `rm`, `touch` and `chmod`.

use super::paths::{Entry, IS_A_DIRECTORY, NOT_A_DIRECTORY, NOT_FOUND};
use crate::reader::Reader;
use crate::{File, Notice, Problem, path};

impl Reader<'_> {
    pub(super) fn cd(&mut self, arguments: &[&str]) -> Result<(), Problem> {
        let typed = match arguments {
            [] => self.variable("HOME")?,
            ["-"] => match self.shell.previous.clone() {
                Some(previous) => previous,
                None => return self.fail("cd: OLDPWD not set".to_owned()),
            },
            [option, ..] if option.starts_with('-') => {
                return Err(Problem::Unsupported(format!("cd {option}")));
            }
            [""] => ".".to_owned(),
            [typed] => (*typed).to_owned(),
            _ => return self.fail("cd: too many arguments".to_owned()),
        };

        let mut target = typed.clone();
        match self.entry(&typed)? {
            Entry::Directory => {}
            entry if entry.is_missing() && !self.shell.is_strict => {
                // Guides open a new terminal for each node, so `cd 7001` in `7000` means the
                // sibling.
                let sibling = path::join("..", &typed);
                if self.shell.files.is_directory(&sibling) {
                    target = sibling;
                    self.notify(Notice::Sibling(typed))?;
                } else {
                    self.assume_directory(&typed)?;
                }
            }
            entry => return self.fail(format!("cd: {typed}: {}", entry.reason())),
        }

        let directory = self.shell.files.bounded(&target)?;
        self.shell.previous = Some(std::mem::replace(&mut self.shell.files.directory, directory));
        if arguments == ["-"] { self.print(&format!("{target}\n")) } else { Ok(()) }
    }

    pub(super) fn mkdir(&mut self, words: &[&str]) -> Result<(), Problem> {
        let options = self.file_options(words, "pv")?;
        let makes_parents = options.has("p");
        for &typed in &options.operands {
            let whole = typed.trim_end_matches('/');
            let ends = whole.match_indices('/').filter(|&(at, _)| makes_parents && at > 0);
            for step in ends.map(|(at, _)| &typed[..at]).chain([typed]) {
                let reason = match self.entry_to_create(step)? {
                    Entry::Directory if makes_parents => continue,
                    Entry::Free => {
                        self.shell.files.make_directory(step)?;
                        if options.has("v") {
                            self.print(&format!("mkdir: created directory '{step}'\n"))?;
                        }
                        continue;
                    }
                    Entry::File if step != typed => NOT_A_DIRECTORY,
                    Entry::File | Entry::Directory => "File exists",
                    entry => entry.reason(),
                };
                self.fail(format!("mkdir: cannot create directory '{step}': {reason}"))?;
                break;
            }
        }
        Ok(())
    }

    pub(super) fn rmdir(&mut self, words: &[&str]) -> Result<(), Problem> {
        for typed in self.file_options(words, "")?.operands {
            self.spend_scan()?;
            let reason = match self.entry(typed)? {
                Entry::Directory if last_component(typed) == "." => "Invalid argument",
                Entry::Directory if self.shell.files.children(typed).is_empty() => {
                    self.shell.files.remove(typed);
                    continue;
                }
                Entry::Directory => "Directory not empty",
                entry => {
                    self.fail_missing("rmdir: failed to remove", typed, entry)?;
                    continue;
                }
            };
            self.fail(format!("rmdir: failed to remove '{typed}': {reason}"))?;
        }
        Ok(())
    }

    pub(super) fn rm(&mut self, words: &[&str]) -> Result<(), Problem> {
        let options = self.file_options(words, "rRf")?;
        for &typed in &options.operands {
            self.spend_scan()?;
            match self.entry(typed)? {
                Entry::Directory if !options.has("rR") && !self.is_foreign() => {
                    self.fail(format!("rm: cannot remove '{typed}': {IS_A_DIRECTORY}"))?;
                }
                Entry::Directory if matches!(last_component(typed), "." | "..") => self.fail(
                    format!("rm: refusing to remove '.' or '..' directory: skipping '{typed}'"),
                )?,
                Entry::Directory if self.shell.files.absolute(typed) == "/" => {
                    self.fail("rm: it is dangerous to operate recursively on '/'".to_owned())?;
                }
                Entry::File | Entry::Directory => self.shell.files.remove(typed),
                _ if options.has("f") => {}
                entry => self.fail_missing("rm: cannot remove", typed, entry)?,
            }
        }
        Ok(())
    }

    pub(super) fn touch(&mut self, words: &[&str]) -> Result<(), Problem> {
        for typed in self.file_options(words, "")?.operands {
            let reason = match self.entry_to_create(typed)? {
                Entry::Free if typed.ends_with('/') => NOT_FOUND,
                Entry::Free if self.problem.is_none() => {
                    self.shell.files.write(typed, "", self.line)?;
                    continue;
                }
                Entry::Free | Entry::File | Entry::Directory => continue,
                entry => entry.reason(),
            };
            self.fail(format!("touch: cannot touch '{typed}': {reason}"))?;
        }
        Ok(())
    }

    /// Only a strict shell has permissions, and only that to execute.
    pub(super) fn chmod(&mut self, words: &[&str]) -> Result<bool, Problem> {
        if !self.shell.is_strict {
            return Ok(false);
        }
        let (is_executable, operands) = match words {
            [_, "+x" | "u+x" | "a+x" | "700" | "755" | "775" | "777", rest @ ..] => (true, rest),
            [_, "-x" | "u-x" | "a-x" | "600" | "644" | "664" | "666", rest @ ..] => (false, rest),
            _ => (false, &[][..]),
        };
        if operands.is_empty() {
            return Err(Problem::Unsupported(words[..words.len().min(2)].join(" ")));
        }

        for typed in operands {
            match (self.entry(typed)?, self.shell.files.get(typed).cloned()) {
                (Entry::File, Some(file)) => {
                    self.shell.files.insert(typed, Some(File { is_executable, ..file }))?;
                }
                (Entry::Directory, _) if is_executable => {}
                (Entry::Directory, _) => return Err(Problem::unsupported("chmod of a directory")),
                (entry, _) => self.fail_missing("chmod: cannot access", typed, entry)?,
            }
        }
        Ok(true)
    }
}

pub(super) fn last_component(typed: &str) -> &str {
    path::name(typed.trim_end_matches('/'))
}
