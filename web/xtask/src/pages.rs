//! The static pages of a site. They come from runs of the native simulator, so they are
//! written last.

use std::path::Path;
use std::process::Command;
use std::{env, fs};

use anyhow::{Context, Result};
use hashslot_manifest::{Manifest, has_hash};

use crate::compile::{self, OnProgress};
use crate::site::{entries, manifest_in, read};
use crate::{cargo, execute, target_dir};

/// The folder of the static pages within a site.
pub const FOLDER: &str = "read";

/// Builds the core natively, and adds the static pages to a site.
pub fn build(site: &Path, on_progress: OnProgress) -> Result<()> {
    // Selecting the package would change features, and `make test` would compile the core again.
    let mut command = cargo();
    command.args(["build", "--bin", "write-pages"]).env("CARGO_TARGET_DIR", target_dir());
    compile::run(&mut command, &["hashslot-pages"], on_progress)?;

    let manifest = manifest_in(site)?.context("the lab is not built: run `make site`")?;
    let program = target_dir().join(format!("debug/write-pages{}", env::consts::EXE_SUFFIX));
    let published = target_dir().join("pages");
    execute(Command::new(program).arg(site.join(manifest.file_name())).arg(&published))?;

    let folder = site.join(FOLDER);
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    fs::rename(published.join(FOLDER), folder)?;
    Ok(fs::remove_dir_all(published)?)
}

/// Whether a site has static pages, which may be those of an earlier build.
pub fn exist(site: &Path) -> bool {
    site.join(FOLDER).join("search.json").exists()
}

/// Points the static pages in `folder` at the files of a new build, so that they work until they
/// are written again. Pages of an unknown build are removed.
pub fn relink(folder: &Path, old: Option<&Manifest>, new: &Manifest) -> Result<()> {
    if !folder.exists() {
        return Ok(());
    }
    let Some(old) = old else { return Ok(fs::remove_dir_all(folder)?) };
    let builds = [old.build(), new.build()];
    if builds[0] == builds[1] {
        return Ok(());
    }

    let urls = old.urls().filter(|(_, url)| has_hash(url)).map(|(name, url)| (url, new.url(name)));
    let mut changes = Vec::from_iter(urls.filter(|(before, now)| before != now));
    changes.push((&builds[0], &builds[1]));
    replace_below(folder, &changes)
}

fn replace_below(folder: &Path, changes: &[(&str, &str)]) -> Result<()> {
    for path in entries(folder)? {
        if path.is_dir() {
            replace_below(&path, changes)?;
        } else if path.extension().is_some_and(|extension| extension == "html") {
            // All references are in the head, and the body can be long.
            let text = read(&path)?;
            let (head, body) = text.split_at(text.find("</head>").unwrap_or(text.len()));
            let head = changes.iter().fold(head.to_owned(), |it, (old, new)| it.replace(old, new));
            fs::write(&path, head + body)?;
        }
    }
    Ok(())
}
