//! `write-pages MANIFEST OUT`: renders the built-in static pages for a built site into `OUT`.
//!
//! `hashslot site` writes the same pages, but this program needs only the core to be built.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{env, fs, thread};

use anyhow::{Context, Result, bail};
use hashslot_manifest::Manifest;
use hashslot_pages::{Options, Site, Solutions};
use hashslot_translation::{Domain, Language, Translation};

fn main() -> Result<()> {
    let args: Vec<PathBuf> = env::args_os().skip(1).map(PathBuf::from).collect();
    let [manifest, out] = &args[..] else { bail!("usage: write-pages MANIFEST OUT") };
    thread::scope(|scope| {
        let spawn = |language| scope.spawn(move || write(&site(manifest, language)?, out));
        let threads: Vec<_> = Language::all().map(spawn).collect();
        threads.into_iter().try_for_each(|thread| thread.join().expect("rendering does not panic"))
    })
}

fn site(manifest_path: &Path, language: &'static Language) -> Result<Site> {
    let json = fs::read(manifest_path).context("the lab is not built")?;
    let manifest = Manifest::from_json(&json).context("the manifest is damaged")?;

    let mut translation = Translation::new(language);
    for domain in Domain::ALL {
        let path = manifest_path.with_file_name(domain.site_file(language));
        if path.exists() {
            translation.add(domain, &fs::read_to_string(path)?)?;
        }
    }
    Ok(Site::built_in(Options {
        manifest: Arc::new(manifest),
        solutions: Solutions::Shown,
        translation: Arc::new(translation),
        ..Options::default()
    }))
}

fn write(site: &Site, out: &Path) -> Result<()> {
    for (name, contents) in site.pages().into_iter().flat_map(|page| site.render(page)) {
        let path = out.join(name);
        fs::create_dir_all(path.parent().unwrap_or(out))?;
        fs::write(&path, contents).with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(())
}
