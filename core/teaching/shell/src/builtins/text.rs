//! Feeds files and pipes to the filters, and has `tee` and `envsubst`.

use super::paths::Entry;
use crate::filters::Filter;
use crate::options::Options;
use crate::reader::Reader;
use crate::syntax::{is_name, name_length};
use crate::{Problem, is_listed};

/// The bytes of patterns that cost as much as one more pass over the text.
const PATTERN_BYTES: usize = 16;

impl Reader<'_> {
    pub(super) fn filter(&mut self, words: &[&str], input: Option<&str>) -> Result<bool, Problem> {
        let program = words[0];
        let mut words = words.to_vec();
        let is_in_place = program == "sed" && words.iter().any(|word| word.starts_with("-i"));
        // Guides for macOS write `sed -i ''`.
        words.retain(|word| !word.is_empty() || !is_in_place || self.shell.is_strict);

        let filter = match Filter::parse(&words) {
            Ok(filter) => filter,
            Err(problem) if is_in_place => return self.forget_files(&words, problem),
            Err(problem) => return Err(problem),
        };
        let files = &filter.options.operands;
        let passes = 1 + (words.concat().len() - files.concat().len()) / PATTERN_BYTES;

        if files.is_empty() {
            let Some(text) = input.filter(|_| !is_in_place) else {
                return self.without_input(program);
            };
            self.spend(text.len().saturating_mul(passes))?;
            self.has_failed = filter.finds_nothing(text);
            return self.print(&filter.apply(text, "")?).map(|()| true);
        }

        let leaves_missing = !self.shell.is_strict && program != "sed";
        for typed in files {
            match self.entry(typed)? {
                // The caller may know more, as of a log file or a file that is about to be pasted.
                entry if entry.is_missing() && leaves_missing && *typed != "/dev/null" => {
                    return Ok(false);
                }
                // These differ in whether they go on, and in what they print for it.
                Entry::Directory
                    if program != "cat" && (program != "grep" || filter.options.has("c")) =>
                {
                    return Err(Problem::Unsupported(format!("{program} of a directory")));
                }
                _ => {}
            }
        }
        self.filter_files(program, &filter, passes).map(|()| true)
    }

    /// Drops the files that a refused command may have changed.
    fn forget_files(&mut self, words: &[&str], problem: Problem) -> Result<bool, Problem> {
        for word in words {
            if self.shell.files.get(word).is_some() {
                self.spend_scan()?;
                self.shell.files.remove(word);
            }
        }
        Err(problem)
    }

    fn filter_files(
        &mut self,
        program: &str,
        filter: &Filter,
        passes: usize,
    ) -> Result<(), Problem> {
        let options = &filter.options;
        let has_several = options.operands.len() > 1;
        let mut output = String::new();
        let mut finds_nothing = true;
        let mut lacks_newline = false;
        for &typed in &options.operands {
            let Some(text) = self.read_file(program, typed)? else {
                match program {
                    "sort" => return Ok(()),
                    "awk" => break,
                    _ => continue,
                }
            };
            self.spend(text.len().saturating_mul(passes))?;
            finds_nothing &= filter.finds_nothing(&text);

            let has_label = has_several && !options.has("h");
            let label = if has_label { format!("{typed}:") } else { String::new() };
            let own = filter.apply(&text, &label)?;
            self.spend(own.len())?;
            match program {
                "sed" if options.has("i") => {
                    self.shell.files.write(typed, "", self.line)?;
                    self.append(typed, &own)?;
                }
                "sed" if !own.is_empty() => {
                    output.extend([if lacks_newline { "\n" } else { "" }, &own]);
                    lacks_newline = !own.ends_with('\n');
                }
                "wc" => output += &format!("{} {typed}\n", own.trim_end()),
                "head" | "tail" if has_several => {
                    let gap = if output.is_empty() { "" } else { "\n" };
                    output += &format!("{gap}==> {typed} <==\n{own}");
                }
                _ => output += &own,
            }
        }

        if program == "sort" && has_several {
            output = filter.apply(&output, "")?;
        }
        if program == "grep" {
            self.has_failed = finds_nothing || self.has_failed && !options.has("q");
        }
        self.print(&output)
    }

    pub(super) fn tee(&mut self, words: &[&str], text: &str) -> Result<(), Problem> {
        let options = Options::parse(words, "a", "")?;
        for &typed in options.operands.iter().filter(|typed| **typed != "/dev/null") {
            if self.create("tee", typed, options.has("a"))? {
                self.append(typed, text)?;
            }
        }
        self.print(text)
    }

    /// Fills in a template from the exported variables.
    pub(super) fn envsubst(&mut self, words: &[&str], template: &str) -> Result<(), Problem> {
        if words.len() > 1 {
            return Err(Problem::Unsupported(words.join(" ")));
        }
        let mut pieces = template.split('$');
        let mut text = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let braced = piece.strip_prefix('{').and_then(|rest| rest.split_once('}'));
            let (name, rest) = braced.unwrap_or_else(|| piece.split_at(name_length(piece)));
            if !is_name(name) {
                text.extend(["$", piece]);
                continue;
            }

            let is_visible = self.shell.exported.contains(name)
                || !self.shell.has_variable(name)
                || is_listed(name, "HOME PWD")
                || self.is_foreign();
            let value = if is_visible { self.variable(name) } else { Ok(String::new()) };
            text += &self.or_unknown(value)?;
            text += rest;
        }
        self.print(&text)
    }
}
