//! Tests of the static pages that need no browser.

#![allow(clippy::unwrap_used)]
#![allow(clippy::disallowed_methods, reason = "tests read fixtures")]

mod answers;
mod built_in;
mod course;
mod figures;
#[path = "../../../../../tests/core/src/files.rs"]
mod files;
mod languages;
mod released;
mod search;
mod sequences;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::sync::Arc;

use hashslot_lab::reading::{Collection, PageId};
use hashslot_lesson::format::Lesson;
use hashslot_pages::{Article, Options, Site};
use hashslot_translation::{Domain, Language, Translation};

type Files = BTreeMap<String, String>;

/// The files of the web app to which pages link.
const APP: [&str; 7] = [
    "favicon.svg",
    "figure.js",
    "index.html",
    "lessons.html",
    "old_browser.js",
    "read.css",
    "read.js",
];

fn in_language(options: &Options, language: &'static Language) -> Options {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/translations");
    let mut translation = Translation::new(language);
    for domain in Domain::ALL.into_iter().filter(|_| language.is_translated()) {
        let path = format!("{folder}/{}/{}", language.tag, domain.file());
        translation.add(domain, &fs::read_to_string(path).unwrap()).unwrap();
    }
    Options { translation: Arc::new(translation), ..options.clone() }
}

/// The files of a site in all languages.
fn render(options: &Options, site: impl Fn(Options) -> Site) -> Files {
    let mut files = Files::new();
    for site in Language::all().map(|language| site(in_language(options, language))) {
        for (path, bytes) in site.pages().into_iter().flat_map(|page| site.render(page)) {
            files.insert(path, String::from_utf8_lossy(&bytes).into_owned());
        }
    }
    files
}

/// A teacher's lesson, whose body starts at line 10.
fn article(title: &str, body: &str) -> Article {
    let source = format!(
        "---\nformat: 1\nredis: \"7.0\"\ntitle: {title}\nabout: On {title}\nminutes: 5\n\
         misconception: quokka\ncluster: {{ masters: 3 }}\n---\n{body}\n"
    );
    Article::new(
        PageId::new(Collection::Course, "mine"),
        Lesson::parse("mine.md", &source).unwrap(),
    )
}

fn answers() -> impl Iterator<Item = &'static Article> {
    Article::built_in().iter().filter(|article| article.id.collection.has_answers())
}

fn values<'a>(html: &'a str, attribute: &str) -> Vec<&'a str> {
    html.split(&format!(" {attribute}=\""))
        .skip(1)
        .map(|rest| rest.split('"').next().unwrap())
        .collect()
}

/// Whether a URL, relative to the root, names a file of the site and an element in it.
fn exists(files: &Files, url: &str) -> bool {
    let (path, anchor) = url.split_once('#').unwrap_or((url, ""));
    let has_anchor =
        |html: &String| anchor.is_empty() || html.contains(&format!(" id=\"{anchor}\""));
    let file = path.split('?').next().unwrap();
    APP.iter().any(|name| Language::of_path(file).path(name) == file)
        || files.get(path).is_some_and(has_anchor)
}

/// Asserts that ids are unique, and that each link within the site is relative and has a target.
fn assert_links(files: &Files) {
    let mut broken = Vec::new();
    for (path, html) in files.iter().filter(|(path, _)| path.ends_with(".html")) {
        assert_eq!(path.matches('/').count(), 2, "{path}");
        let ids = values(html, "id");
        assert_eq!(BTreeSet::from_iter(&ids).len(), ids.len(), "{path}");
        let links = values(html, "href").into_iter().filter(|url| !url.starts_with("https://"));
        for url in links.chain(values(html, "src")) {
            let from_root =
                url.strip_prefix("../../").map_or(format!("{path}{url}"), str::to_owned);
            broken.extend((!exists(files, &from_root)).then(|| format!("{path}: {url}")));
        }
    }
    assert_none(&broken);
}

fn assert_none(problems: &[String]) {
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}
