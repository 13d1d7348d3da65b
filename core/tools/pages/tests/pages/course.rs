//! The pages of a teacher's lessons.

use hashslot_lab::reading::{Collection, PageId};
use hashslot_lab::{BUILTIN_INCIDENTS, BUILTIN_LEVELS};
use hashslot_lesson::format::Lesson;
use hashslot_pages::{Article, Options, Site, Solutions};

use crate::{Files, article, assert_links, render};

const PAGE: &str = "read/course/mine.html";

fn publish(article: &Article, options: Options) -> Files {
    let title = article.lesson.front.title.clone();
    let files =
        render(&options, |options| Site::of_course(title.clone(), vec![article.clone()], options));
    assert_links(&files);
    files
}

fn revealing() -> Options {
    Options { solutions: Solutions::Shown, ..Options::default() }
}

#[test]
fn answers_and_the_text_after_a_question_are_shown_only_on_request() {
    for question in [
        "```quiz\nWhich?\n(x) one | quokka\n( ) two\n---\nquokka\n```",
        "```predict\nask: Which?\n7000> ECHO quokka\n( ) \"quokka\"\n( ) OK\n    never: No.\n```",
        "```goal\nWhich?\ntools: ECHO\nlimit: 1\nwhen: ECHO answers \"quokka\"\n\
         solution: > ECHO quokka\n```",
    ] {
        let body = format!("A zebra. [Later](#wombat)\n\n{question}\n\n## Wombat\n\nSo: wombat.");
        let lesson = article("Mine", &body);
        let withheld = publish(&lesson, Options::default());
        for (path, text) in &withheld {
            assert!(!text.contains("quokka") && !text.contains("ombat"), "{path}: {question}");
        }
        assert!(
            withheld[PAGE].contains("Which?") && withheld["read/search.json"].contains("zebra")
        );
        let shown = publish(&lesson, revealing());
        assert!(shown[PAGE].contains("quokka") && shown["read/search.json"].contains("So: wombat"));
    }
}

#[test]
fn no_picture_shows_what_the_lab_covers_during_a_prediction() {
    let body = "```lab\n7000> SET b 1\nOK\n```\n\n\
        ```predict\nask: Which?\n7000> GET b\n( ) \"1\"\n( ) OK\n    never: No.\n```";
    assert!(!publish(&article("Mine", body), Options::default())[PAGE].contains("<svg"));
    assert!(publish(&article("Mine", body), revealing())[PAGE].contains("<svg"));
}

#[test]
fn a_level_and_an_incident_end_at_their_first_task() {
    for builtin in [&BUILTIN_LEVELS[0], &BUILTIN_INCIDENTS[0]] {
        let lesson = Lesson::parse(builtin.file, builtin.source).unwrap();
        let lesson = Article::new(PageId::new(Collection::Course, "mine"), lesson);
        let withheld = &publish(&lesson, Options::default())[PAGE];
        assert!(withheld.contains("Your turn") && !withheld.contains("console"));
        assert!(publish(&lesson, revealing())[PAGE].contains("Show a solution"));
    }
}

#[test]
fn the_text_of_a_lesson_stays_text() {
    let text = "x\"><u>&";
    let body = format!(
        "## {text}\n\n{text} `{text}` [{text}](javascript:go()) \
         ![{text}](https://a.example/\"x)\n\n\
         | {text} |\n|---|\n| {text} |\n\n```lab\n> SET '{text}' '{text}'\n...\n```\n\n\
         ```stage-figure\n{text}\nsimulated: {text}\n```\n\n```quiz\n{text}\n(x) {text}\n( ) b\n```"
    );
    let url = Some("https://redis.example/".to_owned());
    let files = publish(&article(text, &body), Options { url, ..revealing() });
    for (path, html) in files.iter().filter(|(path, _)| path.ends_with(".html")) {
        assert!(!["<u>", "javascript:", "<img"].iter().any(|raw| html.contains(raw)), "{path}");
    }
    assert!(files[PAGE].contains("property=\"og:title\" content=\"x&quot;&gt;&lt;u&gt;&amp;\""));
    assert!(files["read/course/mine.figure-1.html"].contains("&lt;u&gt;"));
}

#[test]
fn a_site_without_urls_has_no_sitemap_card_or_report_link() {
    let files = publish(&article("Mine", "[A lesson](03-redirects.md)"), Options::default());
    assert_eq!(
        Vec::from_iter(files.keys()),
        [
            PAGE,
            "read/glossary/index.html",
            "read/glossary/index.zh-Hans.html",
            "read/search.json",
            "read/search.zh-Hans.json"
        ]
    );
    assert!(!files[PAGE].contains("og:") && !files[PAGE].contains("Report a mistake"));
    assert!(files[PAGE].contains("href=\"../../index.html#lesson=redirects\""));
}

#[test]
fn a_lesson_with_tasks_shows_its_commands_and_folds_its_notes() {
    let source = include_str!("../../../../../tests/data/cli/every-block.md");
    let lesson = Lesson::parse("mine.md", source).unwrap();
    let lesson = Article::new(PageId::new(Collection::Course, "mine"), lesson);

    let page = &publish(&lesson, revealing())[PAGE];
    let (before, after) = page.split_once("watch its replica").unwrap();
    assert!(before.contains("SET user:1 alice") && before.contains("folded-note"));
    assert!(after.contains("GET user:1") && after.contains("alice"));
}
