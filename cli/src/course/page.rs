//! The course page, `lessons.html`: the landing page of a site.
//!
//! It is static HTML, so it renders at once and works without scripts. `web/static/lessons.js` adds
//! progress, search and pictures. The page of the built-in course is the golden file
//! `web/static/lessons.html`; a test writes it. In place of the search index it has the ids of the
//! lessons, which `cargo xtask site` indexes, so that it does not change with their prose.

use hashslot_core::lab::{BUILTIN_INCIDENTS, BuiltinLesson, CHAPTERS, Chapter, ONE_HOUR};
use serde_json::json;

use super::{Course, Entry, search};
use crate::serve::POLICY;

const SUMMARY: &str = "A simulated Redis Cluster runs in your browser: you send commands, stop \
    servers, and see what happens.";

/// The frame that the script fills from `stages.json`.
const HERO_FIGURE: &str = r#"<div class="course-live">
<div class="course-picture" aria-hidden="true" inert></div>
<div class="course-caption"><p id="caption"></p>
<button id="pause" type="button" hidden>Pause</button></div>
</div>
"#;

impl Course {
    /// Renders the course page; `build` is the build ID appended to asset URLs.
    pub fn page(&self, build: &str) -> String {
        self.render(build, &search::index(self.entries.iter().map(|entry| &entry.stems)))
    }

    fn render(&self, build: &str, index: &str) -> String {
        let title = escaped(&self.title);
        let start = self.entries.first().map_or("index.html#page".to_owned(), href);
        let count = self.entries.len();
        let (figure, path, lessons) = match self.is_built_in {
            true => (HERO_FIGURE, self.one_hour(), self.chapters() + &incidents()),
            false => ("", String::new(), self.list(0..count, "h3")),
        };
        let kind = if self.is_built_in { "built-in" } else { "folder" };
        format!(
            r#"<!doctype html>
<html lang="en" data-build="{build}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="{POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="description" content="{SUMMARY}">
<title>{title}</title>
<link rel="icon" href="favicon.svg?{build}" type="image/svg+xml">
<link rel="stylesheet" href="lab.css?{build}">
<script type="module" src="lessons.js?{build}"></script>
</head>
<body class="course-page" data-course="{kind}">
<header class="course-top">
<span class="course-brand"><span class="logo"><i></i><i></i><i></i></span>hashslot</span>
<p id="progress"></p>
</header>
<main>
<p class="course-offline">The server does not answer. This is the copy that your browser kept.</p>
<div class="course-hero">
<div>
<h1>{title}</h1>
<p class="course-summary">{SUMMARY}</p>
<a id="start" href="{start}">Start</a>
<a id="sandbox" href="index.html#sandbox">Sandbox</a>
<a id="to-diagnose" href="index.html#diagnose">Diagnose</a>
<p class="for-teachers">For teachers: <a href="index.html#write">Write a lesson</a></p>
</div>
{figure}</div>
{path}<div class="course-heading">
<h2>All lessons</h2>
<p class="course-find"><span id="found" role="status"></span>
<label>Find a lesson <input id="find" type="search"></label></p>
</div>
{lessons}</main>
<script type="application/json" id="index">{index}</script>
</body>
</html>
"#
        )
    }

    /// The positions of built-in lessons, by id.
    fn positions(&self, ids: &[&str]) -> Vec<usize> {
        let position = |id: &&str| self.entries.iter().position(|entry| entry.key == *id);
        ids.iter().filter_map(position).collect()
    }

    fn one_hour(&self) -> String {
        let step = |position: usize| {
            let entry = &self.entries[position];
            format!(
                "<li data-key=\"{}\"><a href=\"{}\"><b>{}</b> {}</a></li>\n",
                escaped(&entry.key),
                href(entry),
                escaped(&entry.title),
                status(entry.minutes),
            )
        };
        let steps: String = self.positions(ONE_HOUR).into_iter().map(step).collect();
        format!(
            "<section class=\"course-hour\">\n<h2>If you have one hour</h2>\n\
             <ol>\n{steps}</ol>\n</section>\n"
        )
    }

    fn chapters(&self) -> String {
        let section = |(chapter, number): (&Chapter, usize)| {
            format!(
                "<section class=\"course-chapter\">\n<div class=\"course-cover\">\n\
                 <h3><small>Chapter {number}</small> {}</h3>\n\
                 <div class=\"course-picture\" aria-hidden=\"true\" inert></div>\n</div>\n\
                 {}</section>\n",
                escaped(chapter.title),
                self.list(self.positions(chapter.lessons), "h4"),
            )
        };
        CHAPTERS.iter().zip(1..).map(section).collect()
    }

    /// A list of lessons, whose titles are `heading` elements.
    fn list(&self, positions: impl IntoIterator<Item = usize>, heading: &str) -> String {
        let items: String = positions.into_iter().map(|at| self.item(at, heading)).collect();
        format!("<ol class=\"course-lessons\">\n{items}</ol>\n")
    }

    fn item(&self, position: usize, heading: &str) -> String {
        let entry = &self.entries[position];
        let needs: Vec<String> = entry.needs.iter().map(|&at| link(&self.entries[at])).collect();
        let needs = match needs.is_empty() {
            true => String::new(),
            false => format!("<p class=\"course-needs\">First you need: {}</p>", needs.join(", ")),
        };
        format!(
            "<li data-key=\"{}\" data-titles=\"{}\">\n<span class=\"course-number\">{}</span>\n\
             <{heading} class=\"course-title\">{}</{heading}> {}\n\
             <p class=\"course-about\">{}</p>{needs}</li>\n",
            escaped(&entry.key),
            escaped(&json!(entry.variant_titles).to_string()),
            entry.number.map_or("Start".to_owned(), |number| number.to_string()),
            link(entry),
            status(entry.minutes),
            escaped(&entry.about),
        )
    }
}

/// The section that lists the built-in incidents.
fn incidents() -> String {
    let item = |incident: &BuiltinLesson| {
        let info = incident.describe();
        format!(
            "<li data-key=\"{0}\"><a href=\"index.html#lesson={0}\"><b>{1}</b> {2} {3}</a></li>\n",
            escaped(&info.id),
            escaped(&info.title),
            escaped(&info.about),
            status(info.minutes),
        )
    };
    format!(
        "<section class=\"course-incidents\" id=\"incidents\">\n<h2>Incidents</h2>\n\
         <p>Somebody calls, and the cause is hidden. Find it with the tools of real life, and \
         repair it.</p>\n<ol>\n{}</ol>\n</section>\n",
        BUILTIN_INCIDENTS.iter().map(item).collect::<String>()
    )
}

fn href(entry: &Entry) -> String {
    format!("index.html#{}", escaped(&entry.address))
}

fn link(entry: &Entry) -> String {
    format!("<a href=\"{}\">{}</a>", href(entry), escaped(&entry.title))
}

/// The duration, and an empty element in which the script writes the progress.
fn status(minutes: u32) -> String {
    let minutes = match minutes {
        0 => String::new(),
        minutes => format!("{minutes} min"),
    };
    format!("<span class=\"course-time\"><span class=\"course-state\"></span> {minutes}</span>")
}

/// Escapes text for HTML content or a double-quoted attribute.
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

    use hashslot_core::lab::{BUILTIN_LESSONS, FIRST_LESSON, course_order};

    use super::*;
    use crate::course::Text;

    /// The token that `cargo xtask site` replaces with the build ID.
    const BUILD: &str = "BUILD_OF_THE_SITE";

    #[test]
    fn the_list_beside_the_lab_is_that_of_the_program() {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/static/lessons.html");
        let ids = json!(course_order().collect::<Vec<_>>());
        let page = Course::built_in().render(BUILD, &ids.to_string());
        if env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&file, &page).unwrap();
        }
        let written = fs::read_to_string(&file).unwrap_or_default();
        assert!(page == written, "write it again: UPDATE_GOLDEN=1 make test PARTS=units");
    }

    #[test]
    fn the_built_in_course_starts_with_the_first_lesson() {
        let page = Course::built_in().page(BUILD);
        assert!(page.contains(&format!("id=\"start\" href=\"index.html#lesson={FIRST_LESSON}\"")));
        assert_eq!(page.matches("class=\"course-number\"").count(), BUILTIN_LESSONS.len());
        let intro = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/static/intro.js");
        let constant = format!("FIRST_LESSON = \"{FIRST_LESSON}\"");
        assert!(fs::read_to_string(intro).unwrap().contains(&constant));
    }

    #[test]
    fn terms_of_redis_lead_to_their_lessons() {
        let entries = Course::built_in().entries;
        for (word, lesson) in [
            ("crossslot", "hash-slots"),
            ("resharding", "open-slots"),
            ("eviction", "memory"),
            ("ttl", "caches"),
        ] {
            let has_word = |entry: &&Entry| entry.stems.is_superset(&search::stems(word));
            let found: Vec<&Entry> = entries.iter().filter(has_word).collect();
            assert!(found.iter().any(|entry| entry.key == lesson), "{word}");
            assert!(found.len() < entries.len() / 2, "{word}");
        }
    }

    #[test]
    fn a_folder_is_one_list_without_pictures() {
        let text = Text { file: "a.md".to_owned(), source: "Zebras".to_owned() };
        let page = Course::of_folder("Mine".to_owned(), &[text]).unwrap().page(BUILD);
        assert!(!page.contains("<section") && !page.contains("course-picture"));
        assert!(page.contains("\"zebra\":[0]"));
    }

    #[test]
    fn the_texts_of_people_stay_texts() {
        let source = "---\nformat: 1\nredis: \"7.0\"\ntitle: <b>\"1\" & 2\nabout: <script>\n\
            minutes: 5\nmisconception: M\ncluster: { masters: 3 }\n---\n## <em>\n";
        let text = Text { file: "a\"b.md".to_owned(), source: source.to_owned() };
        let page = Course::of_folder("<u>".to_owned(), &[text]).unwrap().page(BUILD);
        for raw in ["<b>", "<script>", "<em>", "<u>", "a\"b"] {
            assert!(!page.contains(raw), "{raw}");
        }
        assert!(page.contains("&lt;b&gt;&quot;1&quot; &amp; 2"));
    }
}
