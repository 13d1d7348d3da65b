//! The translations of the site. The wasm module reads PO files as they are, so a translator can
//! edit those of a written site. The scripts, which also run without the module, get JSON.

#[path = "../../../core/teaching/translation/src/po/mod.rs"]
mod po;

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use polib::catalog::Catalog;

use crate::root;
use crate::site::{Texts, entries, name_of, read};

/// The files of all translated languages.
#[derive(Default)]
pub struct Translations {
    /// The tag of each language.
    pub tags: Vec<String>,
    /// The files by their names on the site, as in `levels.zh-Hans.po`.
    pub files: Texts,
}

impl Translations {
    /// Reads `docs/translations`. Fails if a PO file does not parse.
    pub fn read() -> Result<Translations> {
        let mut all = Translations::default();
        for folder in
            entries(&root().join("docs/translations"))?.iter().filter(|path| path.is_dir())
        {
            let tag = name_of(folder);
            for path in entries(folder)? {
                let name = name_of(&path);
                let Some(domain) = name.strip_suffix(".po") else { continue };
                let text = read(&path)?;
                let catalog = po::parse(&text).with_context(|| path.display().to_string())?;
                match domain {
                    "scripts" => all.files.insert(format!("{domain}.{tag}.json"), json(&catalog)?),
                    _ => all.files.insert(format!("{domain}.{tag}.po"), without_code_paths(&text)),
                };
            }
            all.tags.push(tag);
        }
        Ok(all)
    }
}

/// Drops the references to Rust files. They lead nowhere on a site, and cost every reader bytes.
fn without_code_paths(po: &str) -> String {
    let is_code_path = |line: &str| line.starts_with("#: ") && line.trim_end().ends_with(".rs");
    po.split_inclusive('\n').filter(|line| !is_code_path(line)).collect()
}

/// `{"msgid": [form, ...]}`, without empty and fuzzy entries.
fn json(catalog: &Catalog) -> Result<String> {
    let mut forms = BTreeMap::new();
    for entry in catalog.messages().filter(|entry| entry.is_translated() && !entry.is_fuzzy()) {
        let single = || vec![entry.msgstr().unwrap_or_default().to_owned()];
        forms.insert(entry.msgid(), entry.msgstr_plural().map_or_else(|_| single(), Vec::clone));
    }
    Ok(serde_json::to_string(&forms)?)
}
