//! The PO parser, compared with `msgfmt` of GNU gettext.

use std::collections::BTreeMap;
use std::fs;
use std::process::Command;

use hashslot_core_tests::report::skip;
use hashslot_core_tests::translations::path;
use hashslot_translation::po::{self, PoError};
use hashslot_translation::{Domain, Language};

/// The translated entries, with the keys and values of an MO file.
type Compiled = BTreeMap<String, String>;

const HEADER: &str = "msgid \"\"\nmsgstr \"Content-Type: text/plain; charset=UTF-8\\n\"\n";
const ENTRY: &str = "msgid \"Hint\"\nmsgstr \"提示\"\n";
const EVERY_FORM: &str = r#"#注
#, c-format, fuzzy
#| msgid "o"
msgid "a"
msgstr "b"

#,fuzzy
#~ msgid "c"
#~ msgstr "d"
msgctxt "e" msgid "f"
"g"
msgstr "槽\a\b\t\n\v\f\r\"\\\1511\x6a#" # h
msgid "i"
msgid_plural "j"
msgstr[0] "kk"
msgstr[1] "ll"
"#;

/// Files whose only translation is that of [`ENTRY`].
fn layouts() -> Vec<String> {
    vec![
        format!("# A comment\n\n{HEADER}\n{ENTRY}\n# Another\n"),
        format!("{HEADER}{ENTRY}msgid \"Empty\"\nmsgstr \"\""),
        format!("#\n{HEADER}{ENTRY}").replace('\n', " \r\n\r\n\t"),
        format!("{HEADER}{ENTRY}").replace('\n', "\r"),
        format!("{HEADER}{ENTRY}").replace('\n', "").replace(" \"", "\""),
        ENTRY.to_owned(),
        format!("domain \"messages\"\n{ENTRY}{HEADER}"),
        format!("#, fuzzy\n{HEADER}\"Plural-Forms: nplurals=INTEGER; plural=EXPRESSION;\"{ENTRY}"),
        format!("{HEADER}#, fuzzy\n\nmsgid \"a\" msgstr \"b\"\n{ENTRY}"),
        format!("{HEADER}#, fuzzy\n#~ msgid \"a\"\n#~ msgstr \"b\"\n{ENTRY}"),
        format!("{HEADER}msgid\n\"Hi\\\nnt\" msgstr \"\\346\\x8f\" \"\\220示\""),
        format!("{HEADER}# {}\n{ENTRY}", "长".repeat(30_000)),
    ]
}

fn parsed(text: &str) -> Result<Compiled, PoError> {
    let (catalog, mut compiled) = (po::parse(text)?, Compiled::new());
    for entry in catalog.messages().filter(|entry| entry.is_translated() && !entry.is_fuzzy()) {
        let context = entry.msgctxt().map(|context| format!("{context}\u{4}")).unwrap_or_default();
        let plural = entry.msgid_plural().map(|plural| format!("\0{plural}")).unwrap_or_default();
        let forms = entry.msgstr_plural().map(|forms| forms.join("\0"));
        let value = forms.unwrap_or_else(|_| entry.msgstr().unwrap().into());
        compiled.insert(format!("{context}{}{plural}", entry.msgid()), value);
    }
    Ok(compiled)
}

/// Compiles a file, and drops the header and entries with an empty context. The error is stderr.
fn msgfmt(text: &str) -> Result<Compiled, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, text).unwrap();
    let output = Command::new("msgfmt").args(["-o", "-"]).arg(file.path()).output().unwrap();
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into_owned());
    }
    let mo = output.stdout;
    let word = |at: usize| u32::from_ne_bytes(mo[at..at + 4].try_into().unwrap()) as usize;
    let string = |at: usize| String::from_utf8_lossy(&mo[word(at + 4)..][..word(at)]).into_owned();
    let (count, keys, values) = (word(8), word(12), word(16));
    let entries = (0..count).map(|index| (string(keys + 8 * index), string(values + 8 * index)));
    Ok(entries.filter(|(key, _)| !key.is_empty() && !key.starts_with(['\0', '\u{4}'])).collect())
}

fn has_msgfmt() -> bool {
    let is_installed = Command::new("msgfmt").arg("--version").output().is_ok();
    if !is_installed {
        skip("msgfmt is missing: install gettext");
    }
    is_installed
}

#[test]
fn the_layout_of_a_file_does_not_change_its_entries() {
    for text in layouts().into_iter().chain([format!("\u{feff}{HEADER}{ENTRY}")]) {
        assert_eq!(parsed(&text), Ok([("Hint".into(), "提示".into())].into()), "{text}");
    }
}

#[test]
fn msgfmt_finds_the_same_entries_in_each_layout_and_in_our_files() {
    if !has_msgfmt() {
        return;
    }
    let paths = |language| Domain::ALL.map(|domain| path(language, domain));
    let ours = Language::TRANSLATED.iter().flat_map(paths);
    for text in ours.map(|path| fs::read_to_string(path).unwrap()).chain(layouts()) {
        assert!(parsed(&text).unwrap() == msgfmt(&text).unwrap(), "{text:.400}");
    }
}

#[test]
fn every_mutation_that_msgfmt_accepts_has_the_same_entries() {
    if !has_msgfmt() {
        return;
    }
    let mut accepted = 0;
    for (at, letter) in EVERY_FORM.char_indices() {
        let (before, after) = (&EVERY_FORM[..at], &EVERY_FORM[at + letter.len_utf8()..]);
        for middle in [String::new(), format!("\n{letter}"), format!("\\\n{letter}")] {
            let text = format!("{HEADER}{before}{middle}{after}");
            // A rejected file is parsed too, and must cause no panic.
            if let (found, Ok(expected)) = (parsed(&text), msgfmt(&text)) {
                assert_eq!(found, Ok(expected), "{text}");
                accepted += 1;
            }
        }
    }
    assert!(accepted > EVERY_FORM.len(), "{accepted}");
}
