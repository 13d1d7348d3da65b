//! The temporary directory of a cluster of processes.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};
use std::{env, io};

use crate::backend::{CleanupPolicy, owner};
use crate::error::LiveError;

/// The name prefix of these directories.
const NAME: &str = "hashslot-live-";
/// The file that identifies the process that owns the directory.
const OWNER: &str = "owner";

/// A temporary directory that is removed on drop.
pub struct RunDir {
    path: PathBuf,
    afterwards: CleanupPolicy,
}

impl RunDir {
    pub fn make() -> Result<RunDir, LiveError> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let count = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = env::temp_dir().join(format!("{NAME}{}-{count}", std::process::id()));
        let make = || -> io::Result<RunDir> {
            DirBuilder::new().mode(0o700).create(&path)?;
            let folder = RunDir { path: path.clone(), afterwards: CleanupPolicy::Remove };
            fs::write(path.join(OWNER), owner::own_label())?;
            Ok(folder)
        };
        make().map_err(|error| {
            LiveError::host(format!(
                "{} cannot be made: {error}; set TMPDIR to a folder with room, and run `hashslot \
                 clean` if earlier runs have left something there",
                path.display()
            ))
        })
    }

    /// Lists this user's run directories, each with the state of its owner. Those of other users
    /// cannot be read, so nothing tells whether their runs have ended.
    pub fn all() -> Vec<(PathBuf, owner::Owner)> {
        let entries = fs::read_dir(env::temp_dir()).into_iter().flatten().flatten();
        let ours = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(NAME));
        let user = rustix::process::geteuid().as_raw();
        let is_of_user = |entry: &fs::DirEntry| {
            entry.metadata().is_ok_and(|about| about.is_dir() && about.uid() == user)
        };
        let mut found: Vec<_> = ours
            .filter(is_of_user)
            .map(|entry| {
                let whose = fs::read_to_string(entry.path().join(OWNER)).unwrap_or_default();
                (entry.path(), owner::Owner::read(&whose))
            })
            .collect();
        found.sort_unstable_by(|one, other| one.0.cmp(&other.0));
        found
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Keeps the directory after drop.
    pub fn leave(&mut self) {
        self.afterwards = CleanupPolicy::Leave;
    }
}

impl Drop for RunDir {
    fn drop(&mut self) {
        if self.afterwards == CleanupPolicy::Remove {
            // The directory may already be gone.
            let _ = fs::remove_dir_all(&self.path);
        }
    }
}
