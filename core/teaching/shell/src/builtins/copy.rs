//! `cp` and `mv`.

use super::directories::last_component;
use super::paths::{Entry, NOT_A_DIRECTORY};
use crate::reader::Reader;
use crate::{File, Problem, path};

impl Reader<'_> {
    pub(super) fn copy(&mut self, words: &[&str]) -> Result<(), Problem> {
        let program = words[0];
        let options = self.file_options(words, if program == "cp" { "rRafp" } else { "f" })?;
        let [sources @ .., target] = &options.operands[..] else { return Ok(()) };
        if sources.is_empty() {
            return self
                .fail(format!("{program}: missing destination file operand after '{target}'"));
        }

        // A guide may copy into a directory that it has made in prose.
        let is_tree = |source: &&str| self.shell.files.is_directory(source);
        let names_directory =
            sources.len() > 1 || target.ends_with('/') && !sources.iter().any(is_tree);
        if names_directory && !self.shell.is_strict && self.entry(target)?.is_missing() {
            self.assume_directory(target)?;
        }
        let entry = self.entry(target)?;
        if sources.len() > 1 && entry != Entry::Directory {
            return self.fail(format!("{program}: target '{target}': {}", entry.reason()));
        }

        let takes_trees = program == "mv" || options.has("rRa") || self.is_foreign();
        for (index, from) in sources.iter().enumerate() {
            let name = last_component(from);
            self.spend(index)?;
            let is_repeated = sources[..index].iter().any(|other| last_component(other) == name);
            if name == ".." || name == "." && program == "mv" || is_repeated && self.shell.is_strict
            {
                return Err(Problem::Unsupported(words.join(" ")));
            }

            let to = match entry {
                Entry::Directory => format!("{}/{name}", target.trim_end_matches('/')),
                _ => (*target).to_owned(),
            };
            match self.entry(from)? {
                Entry::Directory if !takes_trees => {
                    self.fail(format!("cp: -r not specified; omitting directory '{from}'"))?;
                }
                Entry::File | Entry::Directory => self.copy_one(program, from, &to)?,
                entry => self.fail_missing(&format!("{program}: cannot stat"), from, entry)?,
            }
        }
        Ok(())
    }

    fn copy_one(&mut self, program: &str, from: &str, to: &str) -> Result<(), Problem> {
        self.spend_scan()?;
        if let Some(obstacle) = self.obstacle(program, from, to)? {
            return self.fail(format!("{program}: {obstacle}"));
        }

        let before = self.shell.files.clone();
        let (source, target) = (before.absolute(from), before.absolute(to));
        if program == "mv" {
            self.shell.files.remove(&source);
            // The working directory moves along, though bash goes on showing its old name.
            if path::below(before.directory(), &source).is_some() {
                return Err(Problem::unsupported("mv of the working directory"));
            }
        }
        if before.is_directory(&source) {
            self.shell.files.make_directory(&target)?;
        }

        for (rest, file) in before.tree(source.clone()) {
            let path = before.absolute(&format!("{target}/{rest}"));
            self.spend(path.len() * 4)?;
            // A file that cp overwrites keeps its permissions.
            let old = before.get(&path).filter(|_| program == "cp");
            let result = match file {
                None => self.shell.files.make_directory(&path),
                Some(file) => {
                    let is_executable = old.unwrap_or(file).is_executable;
                    self.shell.files.insert(&path, Some(File { is_executable, ..file.clone() }))
                }
            };
            result.map_err(|problem| match problem {
                Problem::File(_) => Problem::unsupported("cp between a file and a directory"),
                _ => problem,
            })?;
        }
        Ok(())
    }

    /// The message with which the real command would fail.
    fn obstacle(&mut self, program: &str, from: &str, to: &str) -> Result<Option<String>, Problem> {
        let entry = self.entry_to_create(to)?;
        let files = &self.shell.files;
        let is_tree = files.is_directory(from);
        let inside = path::below(&files.absolute(to), &files.absolute(from)).map(str::is_empty);
        let cannot = |reason: &str| match program {
            "mv" => format!("cannot move '{from}' to '{to}': {reason}"),
            _ if is_tree => format!("cannot create directory '{to}': {reason}"),
            _ => format!("cannot create regular file '{to}': {reason}"),
        };

        Ok(Some(match entry {
            Entry::NoParent | Entry::Blocked => cannot(entry.reason()),
            _ if inside == Some(true) => format!("'{from}' and '{to}' are the same file"),
            Entry::File if is_tree => {
                format!("cannot overwrite non-directory '{to}' with directory '{from}'")
            }
            // The real cp fails half way, and leaves a part of the copy.
            _ if inside.is_some() && program == "cp" => {
                return Err(Problem::unsupported("cp of a directory into itself"));
            }
            _ if inside.is_some() => {
                format!("cannot move '{from}' to a subdirectory of itself, '{to}'")
            }
            Entry::Directory if !is_tree => {
                format!("cannot overwrite directory '{to}' with non-directory")
            }
            Entry::Directory if program == "mv" && !files.children(to).is_empty() => {
                cannot("Directory not empty")
            }
            Entry::Free if !is_tree && to.ends_with('/') => cannot(NOT_A_DIRECTORY),
            _ => return Ok(None),
        }))
    }
}
