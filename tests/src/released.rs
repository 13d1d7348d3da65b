//! Finds the files of `tests/released`, whose README describes them.

use std::path::{Path, PathBuf};
use std::{env, fs};

use crate::root;

/// The folder of each release.
pub fn releases() -> Vec<PathBuf> {
    let entries = fs::read_dir(root().join("tests/released")).expect("the folder is readable");
    let mut folders: Vec<PathBuf> =
        entries.map(|entry| entry.expect("the folder is readable").path()).collect();
    folders.retain(|path| path.is_dir());
    folders.sort();
    assert!(folders.len() >= 3, "{folders:?}");
    folders
}

/// The folder of the release named by `STORE_RELEASE`, if it is set.
pub fn new_release() -> Option<PathBuf> {
    Some(root().join("tests/released").join(env::var_os("STORE_RELEASE")?))
}

/// The files with this extension in the `kind` folder of every release.
pub fn stored(kind: &str, ending: &str) -> Vec<PathBuf> {
    let folders = releases().into_iter().map(|release| release.join(kind));
    let mut found: Vec<PathBuf> = folders
        .filter(|folder| folder.is_dir())
        .flat_map(|folder| fs::read_dir(folder).expect("the folder is readable"))
        .map(|entry| entry.expect("the folder is readable").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == ending))
        .collect();
    found.sort();
    found
}

pub fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
