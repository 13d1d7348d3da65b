//! The addresses of released pages, whose texts have changed since.

use hashslot_lab::reading::{Collection, Moment};
use hashslot_pages::{Article, Options, Site, Solutions, figure_mistakes};

use crate::built_in::FILES;
use crate::{assert_none, exists};

const PATHS: &str = include_str!("../../../../../tests/released/27465941/files.txt");

#[test]
fn every_released_file_and_heading_has_its_address() {
    let mut urls: Vec<String> =
        PATHS.lines().filter(|path| path.starts_with("read/")).map(str::to_owned).collect();
    let released = Article::built_in().iter().flat_map(Article::released).collect();
    let options = Options { solutions: Solutions::Shown, ..Options::default() };
    for page in Site::of_course("Released".into(), released, options).documents() {
        urls.extend(page.sections.iter().map(|part| format!("{}#{}", page.url, part.anchor)));
    }
    urls.retain(|url| !exists(&FILES, url));
    assert_none(&urls);
}

#[test]
fn the_lab_finds_the_text_of_each_figure_of_each_version() {
    let current = Article::built_in().iter();
    for article in current.clone().flat_map(Article::released).chain(current.clone().cloned()) {
        assert!(figure_mistakes(&article.lesson).is_empty(), "{}", article.id.path());
        for figure in article.figures() {
            let moment = Moment::of_fragment(&figure.moment().fragment()).unwrap();
            let latest = current.clone().find(|page| page.id == moment.page).unwrap();
            let text = match moment.page.collection {
                Collection::Lessons => {
                    moment.released_lesson().map_or(&*latest.lesson.source, |old| old.source)
                }
                _ => &FILES[&moment.page.text_path(moment.checksum.as_deref())],
            };
            assert!(text == figure.source.lesson.source, "{}", moment.fragment());
        }
    }
}
