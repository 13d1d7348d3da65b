//! The files of the built-in site.

use std::sync::LazyLock;

use hashslot_lab::reading::{Collection, Moment};
use hashslot_pages::{Article, Options, Site, Solutions};
use hashslot_translation::Language;

use crate::{Files, assert_links, exists, in_language, render, values};

const URL: &str = "https://redis.example/learn/";

static OPTIONS: LazyLock<Options> = LazyLock::new(|| {
    let (url, report_url) = (Some(URL.into()), Some("https://redis.example/report".into()));
    Options { url, report_url, solutions: Solutions::Shown, ..Options::default() }
});
pub static FILES: LazyLock<Files> = LazyLock::new(|| render(&OPTIONS, Site::built_in));

#[test]
fn no_link_and_no_search_result_is_broken() {
    assert_links(&FILES);
    let site = |language| Site::built_in(in_language(&OPTIONS, language));
    for document in Language::all().flat_map(|language| site(language).documents()) {
        assert!(exists(&FILES, &document.url), "{}", document.url);
        for url in document.sections.iter().map(|part| format!("{}#{}", document.url, part.anchor))
        {
            assert!(exists(&FILES, &url), "{url}");
        }
    }
}

#[test]
fn each_figure_has_a_text_twin_a_page_of_its_own_and_a_run_to_try() {
    for article in Article::built_in() {
        let (html, figures) = (&FILES[&article.id.path()], article.figures());
        let has_figure = !figures.is_empty() || html.contains("<figure class=\"moment\">");
        let has_figure = has_figure || article.id.collection == Collection::Errors;
        assert!(has_figure, "{}", article.id.path());
        assert_eq!(html.matches("The picture in words</summary><p>").count(), figures.len());
        let links = values(html, "href").into_iter();
        let moments: Vec<_> =
            links.filter_map(|url| Moment::of_fragment(url.split_once('#')?.1)).collect();
        assert_eq!(moments, figures.iter().map(|figure| figure.moment()).collect::<Vec<_>>());
        for (Moment { page, checksum, .. }, number) in moments.iter().zip(1..) {
            let text = page.text_path(checksum.as_deref());
            assert!(page.collection == Collection::Lessons || FILES.contains_key(&text));
            let alone = &FILES[&article.id.file(&format!("figure-{number}.html"))];
            assert!(alone.contains("<svg") || alone.contains("class=\"sequence "));
        }
    }
}

#[test]
fn a_site_with_a_url_has_a_sitemap_and_social_cards() {
    let pages =
        FILES.iter().filter(|(path, _)| path.ends_with(".html") && !path.contains(".figure-"));
    for (path, html) in pages {
        assert!(FILES["sitemap.xml"].contains(&format!("<loc>{URL}{path}</loc>")), "{path}");
        assert!(html.contains(&format!("property=\"og:url\" content=\"{URL}{path}\"")), "{path}");
        assert!(html.contains("href=\"https://redis.example/report\""), "{path}");
    }
    assert!(FILES.contains_key("read/card.png"));
}

#[test]
fn the_page_of_an_error_has_the_repair_for_each_of_its_wordings() {
    let html = &FILES["read/errors/busy.html"];
    assert!(html.contains("PORT SCRIPT KILL") && html.contains("PORT FUNCTION KILL"));
}

#[test]
fn teachers_get_each_plan_and_the_notes_of_each_unit() {
    let html = &FILES["read/teach/index.html"];
    for plan in hashslot_lab::plans::PLANS {
        let start = format!("plan={}#lesson={}", plan.name, plan.units[0].0);
        assert!(
            html.contains(&format!("?{start}")) && html.contains(&format!("present&amp;{start}"))
        );
    }

    let (_, all_units) = html.split_once(r#"id="units""#).unwrap();
    let is_in_course = |id| hashslot_lab::course_order().any(|listed| listed == id);
    for unit in
        hashslot_lab::BuiltinLesson::all().filter(|it| !it.is_lesson() || is_in_course(it.id))
    {
        let (_, cell) = all_units.split_once(&format!("index.html#lesson={}\"", unit.id)).unwrap();
        let (cell, _) = cell.split_once("</details>").unwrap();
        let (_, after_belief) = cell.split_once("</p>").unwrap();
        let notes = after_belief.matches("<p>").count() + after_belief.matches("<li>").count();
        let has_notes = notes > usize::from(cell.contains("First you need"));
        assert_eq!(has_notes, unit.source.contains("For the teacher"), "{}", unit.id);
    }
}
