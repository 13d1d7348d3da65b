//! The wildcards `*`, `?` and `[...]` in paths.

use crate::Problem;
use crate::pattern::Pattern;
use crate::reader::Reader;

impl Reader<'_> {
    /// The paths that match a pattern, in which a backslash quotes; none if it has no wildcard.
    pub fn glob(&mut self, pattern: &str) -> Result<Vec<String>, Problem> {
        if self.is_foreign() || literal(pattern).is_some() {
            return Ok(Vec::new());
        }

        let mut paths = vec![String::new()];
        for component in pattern.split_inclusive('/') {
            let name = component.trim_end_matches('/');
            let separator = &component[name.len()..];
            let mut longer = Vec::new();
            for start in &paths {
                for name in self.matching_names(start, name)? {
                    let path = format!("{start}{name}{separator}");
                    self.spend(path.len())?;
                    let files = &self.shell.files;
                    if files.is_directory(&path)
                        || separator.is_empty() && files.get(&path).is_some()
                    {
                        longer.push(path);
                    }
                }
            }
            paths = longer;
        }
        paths.sort_unstable();
        Ok(paths)
    }

    fn matching_names(&mut self, directory: &str, text: &str) -> Result<Vec<String>, Problem> {
        if let Some(name) = literal(text) {
            return Ok(vec![name]);
        }
        self.spend_scan()?;
        let mut names = self.shell.files.children(directory);
        names.retain(|name| !name.starts_with('.') || text.starts_with('.'));
        if names.is_empty() {
            return Ok(names);
        }

        let Some(pattern) = Pattern::glob(text) else {
            return self.note(Problem::unsupported(text)).map(|()| Vec::new());
        };
        let bytes: usize = names.iter().map(String::len).sum();
        self.spend(bytes.saturating_mul(1 + text.len() / 16))?;
        names.retain(|name| pattern.is_in(name));
        Ok(names)
    }
}

/// The text that a pattern without wildcards stands for.
fn literal(pattern: &str) -> Option<String> {
    let last_bracket = pattern.rfind(']');
    let mut text = String::new();
    let mut rest = pattern.char_indices();
    while let Some((at, character)) = rest.next() {
        match character {
            '*' | '?' => return None,
            '[' if last_bracket > Some(at + 1) => return None,
            '\\' => text.extend(rest.next().map(|(_, quoted)| quoted)),
            _ => text.push(character),
        }
    }
    Some(text)
}
