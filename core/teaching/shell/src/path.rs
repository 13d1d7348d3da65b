//! Paths as text, with `/` between their components. No file system is asked.

/// Whether `path` does not depend on a working directory, on Unix or on Windows.
fn is_absolute(path: &str) -> bool {
    path.starts_with(['/', '\\', '~']) || path.contains(':')
}

/// Resolves `path` against `directory`, and removes `.` and `..` where possible.
pub fn join(directory: &str, path: &str) -> String {
    let whole = match is_absolute(path) || directory.is_empty() {
        true => path.to_owned(),
        false => format!("{directory}/{path}"),
    };
    let root = if whole.starts_with(['/', '\\']) { "/" } else { "" };
    let mut components: Vec<&str> = Vec::new();
    for component in whole.split(['/', '\\']) {
        let has_parent = components.last().is_some_and(|last| !leaves(last));
        match component {
            "" | "." => {}
            ".." if has_parent || !root.is_empty() => _ = components.pop(),
            _ => components.push(component),
        }
    }
    format!("{root}{}", components.join("/"))
}

/// Whether a result of [`join`] is outside the directory that it is relative to.
pub fn leaves(path: &str) -> bool {
    is_absolute(path) || below(path, "..").is_some()
}

/// The rest of `path` after `directory`; empty if both are equal.
pub fn below<'a>(path: &'a str, directory: &str) -> Option<&'a str> {
    let rest = path.strip_prefix(directory.trim_end_matches('/'))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// The last component.
pub fn name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// Everything before the last component, with the separator.
pub fn parent(path: &str) -> &str {
    &path[..path.len() - name(path).len()]
}

/// Whether `path` begins with a drive of Windows, such as `C:\`.
pub(crate) fn has_drive(path: &str) -> bool {
    matches!(path.as_bytes(), [letter, b':'] | [letter, b':', b'/' | b'\\', ..]
        if letter.is_ascii_alphabetic())
}
