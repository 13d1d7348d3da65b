//! Lists the project's files. A checkout may hold others, such as `.DS_Store`, an editor's backup
//! or a Python environment, and no verdict may depend on those.

use std::fs;
use std::path::{Path, PathBuf};

/// The entries of a folder, sorted, without hidden files and backups.
pub fn entries(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let folder = folder.as_ref();
    let listed = fs::read_dir(folder).unwrap_or_else(|error| panic!("{folder:?}: {error}"));
    let mut paths = Vec::from_iter(listed.map(|entry| entry.expect("it is readable").path()));

    paths.retain(|path| !name_of(path).starts_with(['.', '#']) && !name_of(path).ends_with('~'));
    paths.sort();
    paths
}

/// The last part of a path.
pub fn name_of(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}
