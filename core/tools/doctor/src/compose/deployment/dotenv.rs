//! The syntax of `.env` and `env_file`, as observed with `docker compose config`.

use super::Gap;
use super::folder::{Folder, Stop, Text};
use super::variables::{Variables, expand};

/// Adds the variables of `file` to `own`. In a value, those of `outer` take precedence.
pub fn read(
    file: &Text,
    outer: &Variables,
    own: &mut Variables,
    folder: &mut Folder,
) -> Result<(), Stop> {
    // Many services can each copy a large `.env`.
    let values = outer.values().chain(own.values()).flatten();
    for text in values {
        folder.spend(text.value.len()).map_err(|gap| file.stop(gap))?;
    }
    let mut visible = own.clone();
    visible.extend(outer.clone());

    let mut lines = file.lines();
    while let Some(line) = lines.next() {
        let entry = line.value.trim_start();
        if entry.is_empty() || entry.starts_with('#') {
            continue;
        }

        let entry = entry.strip_prefix("export ").unwrap_or(entry);
        let assignment = entry.split_once(['=', ':']);
        let name = assignment.map_or(entry, |(name, _)| name).trim();
        if !name.chars().all(|c| c.is_alphanumeric() || "_.-[]".contains(c)) {
            return Err(line.stop(Gap::Dotenv));
        }
        let Some((_, value)) = assignment else {
            own.extend(outer.get(name).map(|value| (name.to_owned(), value.clone())));
            continue;
        };

        let template = template(value.trim_start(), &mut lines);
        let template = template.ok_or_else(|| line.stop(Gap::Dotenv))?;
        let value = expand(&template, &visible, folder).map(|value| line.with(value));
        if !outer.contains_key(name) {
            visible.insert(name.to_owned(), value.clone());
        }
        own.insert(name.to_owned(), value);
    }
    Ok(())
}

/// The value that begins with `start`, without quotes and with `$$` for each literal `$`. A quoted
/// value takes further `lines`. Returns `None` unless it ends at a comment or the end of a line.
fn template(start: &str, lines: &mut impl Iterator<Item = Text>) -> Option<String> {
    let Some(mark) = start.chars().next().filter(|c| ['"', '\''].contains(c)) else {
        return Some(start.split(" #").next()?.trim_end().to_owned());
    };

    let mut value = String::new();
    let mut line = start[1..].to_owned();
    loop {
        let mut characters = line.chars();
        while let Some(character) = characters.next() {
            if character == mark {
                let rest = characters.as_str().trim_start();
                let value = if mark == '"' { value } else { value.replace('$', "$$") };
                return (rest.is_empty() || rest.starts_with('#')).then_some(value);
            } else if character != '\\' {
                value.push(character);
                continue;
            }
            match (mark, characters.next()) {
                (_, Some(escaped)) if escaped == mark => value.push(mark),
                ('"', Some('n')) => value.push('\n'),
                ('"', Some('r')) => value.push('\r'),
                ('"', Some('t')) => value.push('\t'),
                ('"', Some('\\')) => value.push('\\'),
                ('"', Some('$')) => value.push_str("$$"),
                // The escapes of the other control characters are not read.
                ('"', Some('a' | 'b' | 'f' | 'v' | '0')) => return None,
                (_, other) => value.extend(['\\'].into_iter().chain(other)),
            }
        }
        value.push('\n');
        line = lines.next()?.value;
    }
}
