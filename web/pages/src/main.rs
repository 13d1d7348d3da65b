//! `write-pages SITE OUT`: renders the built-in static pages for the lab in `SITE` into `OUT`.
//!
//! `hashslot site` writes the same pages, but this program needs only the core to be built.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{env, fs, thread};

use anyhow::{Context, Result, bail};
use hashslot_pages::{Options, Site, Solutions};
use hashslot_translation::{Domain, Language, Translation};

fn main() -> Result<()> {
    let args: Vec<PathBuf> = env::args_os().skip(1).map(PathBuf::from).collect();
    let [lab, out] = &args[..] else { bail!("usage: write-pages SITE OUT") };
    thread::scope(|scope| {
        let spawn = |language| scope.spawn(move || write(&site(lab, language)?, out));
        let threads: Vec<_> = Language::all().map(spawn).collect();
        threads.into_iter().try_for_each(|thread| thread.join().expect("rendering does not panic"))
    })
}

fn site(lab: &Path, language: &'static Language) -> Result<Site> {
    let index = fs::read_to_string(lab.join("index.html")).context("the lab is not built")?;
    let build = index.split("data-build=\"").nth(1).and_then(|rest| rest.split('"').next());
    let mut translation = Translation::new(language);
    for domain in Domain::ALL {
        let path = lab.join(domain.site_file(language));
        if path.exists() {
            translation.add(domain, &fs::read_to_string(path)?)?;
        }
    }
    Ok(Site::built_in(Options {
        build: build.context("index.html has no build id")?.to_owned(),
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
