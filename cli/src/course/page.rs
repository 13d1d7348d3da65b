//! The page that lists the lessons of a course: `lessons.html`, beside the lab.
//!
//! It is plain HTML, so it is there at once and works without scripts. `web/static/lessons.js` adds
//! how far each lesson is, and the search. The list of the program's own course lies in
//! `web/static/lessons.html`; a test writes it.

use std::fmt::Write;

use super::map;
use super::{Course, Entry};
use crate::serve::POLICY;

impl Course {
    /// The whole page, for the files of this build.
    pub fn page(&self, build: &str) -> String {
        let title = escaped(&self.title);
        let mut list = String::new();
        self.entries.iter().for_each(|entry| self.item(entry, &mut list));
        format!(
            "<!doctype html>\n\
             <html lang=\"en\" data-build=\"{build}\">\n\
             <head>\n\
             <meta charset=\"utf-8\">\n\
             <meta http-equiv=\"Content-Security-Policy\" content=\"{POLICY}\">\n\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             <meta name=\"color-scheme\" content=\"light dark\">\n\
             <title>{title}</title>\n\
             <link rel=\"icon\" href=\"favicon.svg?{build}\" type=\"image/svg+xml\">\n\
             <link rel=\"stylesheet\" href=\"lab.css?{build}\">\n\
             <script type=\"module\" src=\"lessons.js?{build}\"></script>\n\
             </head>\n\
             <body class=\"course\">\n\
             <header>\n\
             <h1>{title}</h1>\n\
             <p id=\"progress\" class=\"dim\"></p>\n\
             <p><a class=\"go\" href=\"index.html\">Continue where you left off</a></p>\n\
             </header>\n\
             <main>\n\
             <h2>What comes first?</h2>\n\
             <p>Each line leads from a lesson to a lesson that needs it.</p>\n\
             <nav class=\"map\" aria-label=\"Map of the lessons\" tabindex=\"0\">\n{}\n</nav>\n\
             <h2>All lessons</h2>\n\
             <p class=\"find\"><label>Find a lesson \
             <input id=\"find\" type=\"search\"></label>\n\
             <span id=\"found\" role=\"status\"></span></p>\n\
             <ol class=\"lessons\">\n{list}</ol>\n\
             </main>\n\
             </body>\n\
             </html>\n",
            map::draw(self),
        )
    }

    fn item(&self, entry: &Entry, list: &mut String) {
        let link = |entry: &Entry| {
            let (address, title) = (escaped(&entry.address), escaped(&entry.title));
            format!("<a href=\"index.html#{address}\">{title}</a>")
        };
        let minutes = match entry.minutes {
            0 => String::new(),
            minutes => format!("{minutes} min"),
        };
        // Writing to a text cannot fail.
        let _ = write!(
            list,
            "<li data-key=\"{}\"><h3>{}</h3> <span class=\"state\">{minutes}</span>\n<p>{}</p>\n",
            escaped(&entry.key),
            link(entry),
            escaped(&entry.about),
        );
        if !entry.needs.is_empty() {
            let needs = entry.needs.iter().map(|&needed| link(&self.entries[needed]));
            let needs = needs.collect::<Vec<_>>().join(", ");
            let _ = writeln!(list, "<p class=\"dim\">First you need: {needs}</p>");
        }
        if !entry.topics.is_empty() {
            let topics = escaped(&entry.topics.join(" \u{b7} "));
            let _ = writeln!(list, "<p class=\"dim\">{topics}</p>");
        }
        list.push_str("</li>\n");
    }
}

/// A text in HTML, between tags or in quotes.
pub fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            _ => escaped.push(letter),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::{env, fs};

    use super::*;
    use crate::course::Text;

    /// Stands for the build in the files from which `cargo xtask site` makes the site.
    const BUILD: &str = "BUILD_OF_THE_SITE";

    #[test]
    fn the_list_beside_the_lab_is_that_of_the_program() {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/static/lessons.html");
        let page = Course::of_shelf().page(BUILD);
        if env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&file, &page).unwrap();
        }
        let written = fs::read_to_string(&file).unwrap_or_default();
        assert!(page == written, "write it again: UPDATE_GOLDEN=1 cargo test -p hashslot --lib");
    }

    #[test]
    fn the_texts_of_people_stay_texts() {
        let source = "---\nformat: 1\nredis: \"7.0\"\ntitle: <b>\"1\" & 2\nabout: <script>\n\
            minutes: 5\nmisconception: M\ncluster: { masters: 3 }\n---\n## <i>\n";
        let text = Text { file: "a\"b.md".to_owned(), source: source.to_owned() };
        let page = Course::of_folder("<u>".to_owned(), &[text]).unwrap().page(BUILD);
        for raw in ["<b>", "<script>", "<i>", "<u>", "a\"b"] {
            assert!(!page.contains(raw), "{raw}");
        }
        assert!(page.contains("&lt;b&gt;&quot;1&quot; &amp; 2"));
    }
}
