//! The files of a site: the web app embedded in the CLI, plus a course.
//!
//! Browsers cache the files of one build together, so a site with other lessons gets a new build
//! ID, which is rewritten in every file.

use hashslot_core::base::Digest;
use hashslot_core::lab::own_key;
use hashslot_lab::reading::COURSE_PAGE;
pub use hashslot_pages::File;
use hashslot_translation::Language;
use serde_json::json;

use super::{Text, address, outline};
use crate::web_assets;

/// The site directory that holds the lesson texts.
pub const TEXTS: &str = "course";
/// The name of the marker file that stops GitHub Pages from converting the lessons to HTML.
pub const NO_JEKYLL: &str = ".nojekyll";
/// The text in `sw.js` that precedes the space-separated URLs of all lessons.
pub const LESSONS_LEAD: &str = "const LESSONS = \"";
/// The length of a build ID, in hex digits.
const BUILD_LENGTH: usize = 16;

/// Returns the unmodified files of the web app, with the built-in lessons but no course page.
pub fn page() -> Vec<File> {
    let is_course_page = |name: &str| name == Language::of_path(name).path(COURSE_PAGE);
    let files = web_assets::FILES.iter();
    let files = files.filter(|file| file.name != NO_JEKYLL && !is_course_page(file.name));
    files.map(|file| (file.name.to_owned(), file.plain.to_vec())).collect()
}

/// The build ID of a site with these lessons.
pub fn build_of(texts: &[Text]) -> String {
    let mut digest = Digest::new();
    digest.bytes(web_assets::build().as_bytes());
    for text in texts {
        digest.bytes(text.file.as_bytes());
        digest.bytes(text.source.as_bytes());
    }
    format!("{:0BUILD_LENGTH$x}", digest.value())
}

/// Like [`page`], with a custom course. `originals` are the same lessons as `texts`, with their
/// teacher notes.
pub fn with_course(build: &str, texts: &[Text], originals: &[Text]) -> Vec<File> {
    let mut files = page();
    let old = web_assets::build();
    let path = |text: &Text| format!("{TEXTS}/{}.md", address(&text.file));
    let paths: Vec<String> = texts.iter().map(path).collect();
    for (name, bytes) in files.iter_mut() {
        rename(bytes, old, build);
        match name.as_str() {
            "worlds.json" => {
                let first = format!("file={}", address(&texts[0].file));
                let mut lessons = outline(texts);
                // Sites published with teacher notes stored progress under the key of the original
                // text.
                for (index, (text, original)) in texts.iter().zip(originals).enumerate() {
                    if text.source != original.source {
                        lessons[index]["former_key"] = own_key(&original.source).into();
                    }
                }
                let offer = json!({ "served": false, "first": first, "course": lessons });
                *bytes = offer.to_string().into_bytes();
            }
            // Precache the lesson texts and their outline for offline use.
            "sw.js" => {
                let text = String::from_utf8_lossy(bytes);
                let more = format!("{LESSONS_LEAD}worlds.json {} ", paths.join(" "));
                *bytes = text.replacen(LESSONS_LEAD, &more, 1).into_bytes();
            }
            _ => {}
        }
    }
    let bytes = texts.iter().map(|text| text.source.clone().into_bytes());
    files.extend(paths.into_iter().zip(bytes));
    files
}

/// Adds HTML to the head of the lab's page.
pub fn add_to_head(files: &mut [File], tags: &str) {
    if let Some((_, page)) = files.iter_mut().find(|(name, _)| name == "index.html") {
        let end = format!("{tags}</head>");
        *page = String::from_utf8_lossy(page).replacen("</head>", &end, 1).into();
    }
}

/// Replaces every occurrence of `old` with `new` in place. Both must have the same length.
fn rename(bytes: &mut [u8], old: &str, new: &str) {
    assert_eq!(old.len(), new.len(), "the sections of a WebAssembly file keep their lengths");
    let mut at = 0;
    while let Some(found) = find(&bytes[at..], old.as_bytes()) {
        at += found;
        bytes[at..at + new.len()].copy_from_slice(new.as_bytes());
    }
}

fn find(bytes: &[u8], wanted: &[u8]) -> Option<usize> {
    bytes.windows(wanted.len()).position(|window| window == wanted)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_place_gets_the_new_name() {
        let mut bytes = *b"a12b12";
        rename(&mut bytes, "12", "34");
        assert_eq!(&bytes, b"a34b34");
    }
}
