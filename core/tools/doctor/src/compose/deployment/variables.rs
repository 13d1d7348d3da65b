//! `$NAME` and `${NAME:-default}` as in the Compose specification, and files of variables.

use std::collections::BTreeMap;

pub use hashslot_shell::syntax::{closing, name_length};

use super::Gap;
use super::folder::{Folder, Text};

const VALUE_BYTES_MAX: usize = 64 << 10;
const NESTING_MAX: usize = 8;

/// The variables that are set, each with its value or the reason why that is unknown.
pub type Variables = BTreeMap<String, Result<Text, Gap>>;

/// Replaces the variables in `text`. One that is not set is an error: the user's shell may set it.
pub fn expand(text: &str, variables: &Variables, folder: &mut Folder) -> Result<String, Gap> {
    folder.spend(0)?;
    let expanded = expand_nested(text, variables, 0);
    folder.spend(expanded.as_ref().map_or(text.len(), String::len))?;
    expanded
}

fn expand_nested(mut text: &str, variables: &Variables, depth: usize) -> Result<String, Gap> {
    let mut out = String::new();
    while let Some((before, rest)) = text.split_once('$') {
        if depth > NESTING_MAX || out.len() > VALUE_BYTES_MAX {
            return Err(Gap::TooLarge);
        }
        out += before;
        let length = name_length(rest);
        if rest.starts_with('{') {
            let end = closing(rest, b'{', b'}').ok_or(Gap::Setting)?;
            out += &evaluate(&rest[1..end], variables, depth)?;
            text = &rest[end + 1..];
        } else if length > 0 {
            out += &evaluate(&rest[..length], variables, depth)?;
            text = &rest[length..];
        } else {
            out.push('$');
            text = rest.strip_prefix('$').unwrap_or(rest);
        }
    }
    Ok(out + text)
}

fn evaluate(expression: &str, variables: &Variables, depth: usize) -> Result<String, Gap> {
    let (name, modifier) = expression.split_at(name_length(expression));
    let value = variables.get(name).cloned().transpose()?.map(|text| text.value);
    let value = value.filter(|value| !(value.is_empty() && modifier.starts_with(':')));
    let mut rest = modifier.strip_prefix(':').unwrap_or(modifier).chars();
    match (rest.next(), value) {
        (None | Some('-' | '?'), Some(value)) => Ok(value),
        (None | Some('?'), None) => Err(Gap::Variable(name.to_owned())),
        (Some('-'), None) | (Some('+'), Some(_)) => {
            expand_nested(rest.as_str(), variables, depth + 1)
        }
        (Some('+'), None) => Ok(String::new()),
        _ => Err(Gap::Setting),
    }
}

/// Reads the file of `--env-file`, whose values are literal. A name alone has its value in `outer`.
pub fn read_file(file: &Text, outer: &Variables, folder: &mut Folder) -> Variables {
    let entry = |line: Text| match line.value.trim_start().split_once('=') {
        Some((name, _)) if name.starts_with('#') => None,
        Some((name, value)) => {
            Some((name.to_owned(), folder.spend(value.len()).map(|()| line.with(value))))
        }
        None => outer.get(&line.value).map(|value| (line.value, value.clone())),
    };
    file.lines().filter_map(entry).collect()
}
