//! The ways out of a translated page.

use hashslot_lab::reading::Moment;
use hashslot_lab::{BUILTIN_LEVELS, BuiltinLesson};
use hashslot_pages::Article;
use hashslot_translation::Language;

use crate::built_in::FILES;
use crate::{assert_none, values};

const CHINESE: &Language = &Language::TRANSLATED[0];

#[test]
fn a_level_links_only_to_translated_lessons() {
    let targets = BUILTIN_LEVELS.iter().flat_map(|level| level.source.split("](").skip(1));
    let lessons: Vec<_> =
        targets.filter_map(|rest| BuiltinLesson::linked(rest.split(')').next()?)).collect();
    assert!(lessons.len() >= 10);
    lessons.iter().for_each(|lesson| assert!(lesson.is_translated(), "{}", lesson.id));
}

#[test]
fn try_it_yourself_opens_a_current_translated_text() {
    let translated = || Article::built_in().iter().filter(|page| page.id.is_translated());
    let mut problems = Vec::new();
    for page in translated() {
        for figure in page.figures() {
            if !translated().any(|known| known.lesson.source == figure.source.lesson.source) {
                problems.push(format!("{}: {}", page.id.path(), figure.moment().fragment()));
            }
        }
    }
    assert_none(&problems);
}

#[test]
fn exactly_the_links_that_leave_chinese_say_so() {
    let is_lab = |file: &str| file.split('?').next() == Some("../../index.html");
    let mut problems = Vec::new();
    for (path, html) in FILES.iter().filter(|(path, _)| path.ends_with(".zh-Hans.html")) {
        let main = html.split_once("<main").unwrap().1.split_once("</main>").unwrap().0;
        for tag in main.split("<a").map(|rest| rest.split('>').next().unwrap()) {
            let [url] = values(tag, "href")[..] else { continue };
            let leaves = match url.split_once('#').unwrap_or((url, "")) {
                ("", _) => false,
                (file, fragment) if is_lab(file) => match fragment.strip_prefix("lesson=") {
                    Some(id) => !BuiltinLesson::find(id).unwrap().is_translated(),
                    None => {
                        Moment::of_fragment(fragment).is_some_and(|to| !to.page.is_translated())
                    }
                },
                (file, _) => Language::of_path(file) != CHINESE,
            };
            if leaves != (values(tag, "hreflang") == ["en"]) {
                problems.push(format!("{path}: {url}"));
            }
        }
    }
    assert_none(&problems);
}

/// A few paragraphs may wait for their translation.
#[test]
fn lessons_and_the_causes_of_errors_are_chinese() {
    for (folder, element) in [("read/lessons/", "<p>"), ("read/errors/", "<dd>")] {
        let is_chosen = |path: &str| path.starts_with(folder) && Language::of_path(path) == CHINESE;
        let pages = FILES.iter().filter(|(path, _)| is_chosen(path));
        let texts = pages.flat_map(|(_, html)| html.split(element).skip(1));
        let end = element.replace('<', "</");
        let (chinese, other): (Vec<_>, Vec<_>) = texts
            .map(|rest| rest.split(&end).next().unwrap())
            .filter(|text| !text.is_empty() && !text.starts_with("<pre"))
            .partition(|text| text.contains(hashslot_base::is_cjk));
        assert!(chinese.len() > 9 * other.len(), "{folder}: {other:#?}");
    }
}
