//! `ls`, with one name in each line, as it prints into a pipe.

use super::paths::Entry;
use crate::Problem;
use crate::options::Options;
use crate::reader::{Reader, Sink};

impl Reader<'_> {
    pub(super) fn ls(&mut self, words: &[&str]) -> Result<bool, Problem> {
        // A guide lists what its reader has installed, which a lenient shell leaves to its caller.
        let mut options = match Options::parse(words, "1aAdhlR", "") {
            Err(_) if !self.shell.is_strict => return Ok(false),
            options => options?,
        };
        for typed in &options.operands {
            if !self.shell.is_strict && self.entry(typed)?.is_missing() {
                return Ok(false);
            }
        }
        // The long form lacks the real columns, so no program may read it.
        if options.has("l") && self.output == Sink::Text {
            return Err(Problem::unsupported("ls -l into a file or pipe"));
        }

        let has_headings = options.operands.len() > 1 || options.has("R");
        if options.operands.is_empty() {
            options.operands.push(".");
        }
        options.operands.sort_unstable();
        let mut output = String::new();
        let mut directories = Vec::new();
        for &typed in &options.operands {
            match self.entry(typed)? {
                Entry::Directory if !options.has("d") => directories.push(typed.to_owned()),
                Entry::File | Entry::Directory => output += &self.row(typed, typed, &options),
                entry => self.fail_missing("ls: cannot access", typed, entry)?,
            }
        }

        // A stack, so that -R lists each directory right after its parent.
        directories.reverse();
        while let Some(directory) = directories.pop() {
            if has_headings {
                output.extend([if output.is_empty() { "" } else { "\n" }, &directory, ":\n"]);
            }
            let known = directories.len();
            for name in self.listed_names(&directory, &options)? {
                let path = format!("{}/{name}", directory.trim_end_matches('/'));
                self.spend(path.len())?;
                output += &self.row(&path, &name, &options);
                let is_link = name == "." || name == "..";
                if options.has("R") && !is_link && self.shell.files.is_directory(&path) {
                    directories.insert(known, path);
                }
            }
        }
        self.print(&output).map(|()| true)
    }

    fn listed_names(&mut self, directory: &str, options: &Options) -> Result<Vec<String>, Problem> {
        self.spend_scan()?;
        let mut names = self.shell.files.children(directory);
        names.retain(|name| options.has("aA") || !name.starts_with('.'));
        if options.has("a") {
            names.extend([".".to_owned(), "..".to_owned()]);
            names.sort_unstable();
        }
        Ok(names)
    }

    fn row(&self, path: &str, name: &str, options: &Options) -> String {
        if !options.has("l") {
            return format!("{name}\n");
        }
        let file = self.shell.files.get(path);
        let mode = match file {
            None => "drwxr-xr-x",
            Some(file) if file.is_executable => "-rwxr-xr-x",
            Some(_) => "-rw-r--r--",
        };
        let size = file.filter(|file| file.owner.is_none()).map(|file| file.text.len().to_string());
        format!("{mode} {:>5} {name}\n", size.as_deref().unwrap_or("-"))
    }
}
