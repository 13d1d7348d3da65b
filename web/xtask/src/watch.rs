//! `make watch`: rebuilds the site when a source changes, and reloads the open pages.
//!
//! Its site is in `target/watch-site`, so an incremental build never reaches a test or a package.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant, SystemTime};
use std::{fs, thread};

use anyhow::Result;
use axum::Router;
use axum::routing::get;
use tower_http::services::ServeDir;

use crate::lessons::Lessons;
use crate::root;
use crate::server::{self, Options};
use crate::site::{Site, Sources};
use crate::wasm::{self, Profile};

const SOURCES: [&str; 5] = ["core", "web", "docs/lessons", "docs/translations", "Cargo.toml"];
const POLL_INTERVAL: Duration = Duration::from_millis(300);

/// The modification time of each source file.
type Snapshot = BTreeMap<PathBuf, SystemTime>;

/// Builds and serves the site. The route `/build` has the id of the last complete build.
pub fn run(options: &Options) -> Result<()> {
    let mut seen = snapshot();
    let latest = Arc::new(Mutex::new(build()?));
    let served = latest.clone();
    thread::spawn(move || {
        loop {
            thread::sleep(POLL_INTERVAL);
            let now = snapshot();
            if now == seen {
                continue;
            }
            seen = now;
            match build() {
                Ok(id) => *latest.lock().unwrap_or_else(PoisonError::into_inner) = id,
                Err(error) => eprintln!("error: {error:#}; the page keeps the last build"),
            }
        }
    });
    let id = async move || served.lock().unwrap_or_else(PoisonError::into_inner).clone();

    // The static pages, and the files that they load, are those of the last `make run`.
    let last_run = ServeDir::new(Profile::Quick.site_dir());
    let files = ServeDir::new(Profile::Incremental.site_dir()).fallback(last_run);
    let listener = server::listen(options)?;
    server::announce(&server::url_of(&listener)?, options);
    server::serve(listener, Router::new().route("/build", get(id)).fallback_service(files))
}

/// Writes the site, and returns its build id.
fn build() -> Result<String> {
    let begun = Instant::now();
    let modules = wasm::build_all(Profile::Incremental)?;
    let mut sources = Sources::read(Lessons::read()?.without_released())?;
    sources.add_script("reload.js", include_str!("reload.js"));
    let site = Site::assemble(&sources, &modules)?;
    site.write(&Profile::Incremental.site_dir())?;
    eprintln!("Built the page in {:.1} s", begun.elapsed().as_secs_f64());
    Ok(site.manifest.build())
}

fn snapshot() -> Snapshot {
    let mut found = Snapshot::new();
    for source in SOURCES {
        collect(&root().join(source), &mut found);
    }
    found
}

/// Ignores symbolic links, and files that vanish meanwhile, such as those of an editor.
fn collect(path: &Path, found: &mut Snapshot) {
    let Ok(metadata) = fs::symlink_metadata(path) else { return };
    if metadata.is_dir() {
        for entry in fs::read_dir(path).into_iter().flatten().flatten() {
            collect(&entry.path(), found);
        }
    } else if let (true, Ok(modified)) = (metadata.is_file(), metadata.modified()) {
        found.insert(path.to_owned(), modified);
    }
}
