//! `make translations`: updates the PO files from the English source, and lists what is missing,
//! stale or wrong. Exits with 1 if there is any such entry.

use std::fs;
use std::process::ExitCode;

use hashslot_core_tests::translations::{Entry, compare, entries, merge, path, read};
use hashslot_translation::{Domain, Language};
use polib::po_file;

fn main() -> ExitCode {
    let (source, mut is_complete) = (entries(), true);
    for language in Language::TRANSLATED {
        for (&domain, entries) in &source {
            match update(language, domain, entries) {
                Ok(findings) => is_complete &= findings == 0,
                Err(error) => {
                    eprintln!("error: {error}");
                    is_complete = false;
                }
            }
        }
    }
    if is_complete { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Rewrites one PO file, prints its findings, and returns their number.
fn update(language: &Language, domain: Domain, entries: &[Entry]) -> Result<usize, String> {
    let (old, path) = (read(language, domain)?, path(language, domain));
    let findings = compare(domain, entries, &old);
    let name = format!("{}/{}", language.tag, domain.file());
    findings.iter().for_each(|finding| println!("{name}: {finding}"));
    println!("{name}: {} entries, {} to mend", entries.len(), findings.len());
    (path.parent().map_or(Ok(()), fs::create_dir_all))
        .and_then(|()| po_file::write_to_file(&merge(entries, &old), &path))
        .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
    Ok(findings.len())
}
