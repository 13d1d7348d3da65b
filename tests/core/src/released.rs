//! Finds the files of `tests/released`, whose README describes them.

use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::{env, fs};

use serde::Serialize;
use serde::de::DeserializeOwned;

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
        .flat_map(crate::files::entries)
        .filter(|path| path.extension().is_some_and(|extension| extension == ending))
        .collect();
    found.sort();
    found
}

pub fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Reads the state that is stored beside the file at `path`.
pub fn state_beside<T: DeserializeOwned>(path: &Path) -> T {
    serde_json::from_str(&read(&path.with_extension("json"))).unwrap()
}

/// With `UPDATE_GOLDEN`, replaces the state that is stored beside the file at `path`.
pub fn update_state(path: &Path, found: &impl Serialize) {
    if env::var_os("UPDATE_GOLDEN").is_some() {
        let text = serde_json::to_string_pretty(found).unwrap() + "\n";
        fs::write(path.with_extension("json"), text).unwrap();
    }
}

/// Asserts that `found` is the state that is stored beside the file at `path`.
pub fn assert_state<T: Debug + PartialEq + Serialize + DeserializeOwned>(path: &Path, found: &T) {
    update_state(path, found);
    assert_eq!(*found, state_beside(path), "{}", path.display());
}
