//! The files of the whole repository, for the checks that apply to all of them.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::files::{entries, name_of};
use crate::root;

/// The folders of the project, for a copy that git does not manage.
const FOLDERS: [&str; 8] = [".cargo", ".ci", ".github", "cli", "core", "docs", "tests", "web"];
const WRITTEN_BY_TOOLS: [&str; 3] = ["__pycache__", "node_modules", "target"];

/// The regular files that git tracks. A new one counts as soon as it is added.
pub fn files() -> Vec<PathBuf> {
    let mut paths = known_to_git().unwrap_or_else(|| {
        let mut found = entries(root());
        FOLDERS.iter().for_each(|folder| collect(&root().join(folder), &mut found));
        found
    });
    paths.retain(|path| path.is_file() && !path.is_symlink());
    paths
}

fn known_to_git() -> Option<Vec<PathBuf>> {
    let output = Command::new("git").args(["ls-files", "-z"]).current_dir(root()).output().ok()?;
    let names = String::from_utf8(output.stdout).ok().filter(|names| !names.is_empty())?;
    Some(names.split_terminator('\0').map(|name| root().join(name)).collect())
}

fn collect(folder: &Path, found: &mut Vec<PathBuf>) {
    for path in entries(folder) {
        if !path.is_dir() || path.is_symlink() {
            found.push(path);
        } else if !WRITTEN_BY_TOOLS.contains(&name_of(&path).as_str()) {
            collect(&path, found);
        }
    }
}
