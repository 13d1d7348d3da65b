//! The released texts of a built-in page. Links to its figures, its old anchors, and the figures
//! that teachers have borrowed from it refer to them.

use hashslot_lab::BuiltinLesson;
use hashslot_lab::reading::{Collection, FIRST_RELEASE, checksum};
use hashslot_lesson::format::Lesson;

use crate::texts::released_answers;
use crate::{Article, File};

/// The commits of the releases that had no static pages.
const RELEASES_WITHOUT_PAGES: [&str; 3] = ["cd5da01", "6928b8e", "3bca6030"];

struct Version {
    file: &'static str,
    source: &'static str,
    is_of_first_release: bool,
}

impl Article {
    /// The released versions of this page that have another text.
    pub fn released(&self) -> Vec<Article> {
        let parse = |Version { file, source, .. }| {
            let lesson = Lesson::parse(file, source).expect("a test parses every released text");
            Article::new(self.id.clone(), lesson)
        };
        let versions = self.versions().into_iter();
        versions.filter(|version| version.source != self.lesson.source).map(parse).collect()
    }

    /// The versions in which a figure of `borrower` looks for its steps, in order. A teacher's
    /// lesson or a released text keeps the run that it had.
    pub(crate) fn versions_for(&self, borrower: &Article) -> Vec<Article> {
        let mut versions = self.released();
        let is_current =
            Article::built_in().iter().any(|page| page.lesson.source == borrower.lesson.source);
        versions.insert(if is_current { 0 } else { versions.len() }, self.clone());
        versions
    }

    /// The checksum by which a link to a figure names this text, if it needs one.
    pub fn link_checksum(&self) -> Option<String> {
        let needs_one = match self.versions().iter().find(|version| version.is_of_first_release) {
            Some(first) => first.source != self.lesson.source,
            None => self.id.collection != Collection::Course,
        };
        needs_one.then(|| checksum(&self.lesson.source))
    }

    /// The files from which the lab loads each version of an answer.
    pub(crate) fn text_files(&self) -> Vec<File> {
        let file = |version: &Article| {
            let path = self.id.text_path(version.link_checksum().as_deref());
            (path, version.lesson.source.clone().into())
        };
        let latest = (self.id.file("md"), self.lesson.source.clone().into());
        self.released().iter().chain([self]).map(file).chain([latest]).collect()
    }

    fn versions(&self) -> Vec<Version> {
        if self.id.collection == Collection::Lessons {
            let version = |old: &BuiltinLesson| Version {
                file: old.file,
                source: old.source,
                is_of_first_release: old.is_of_release(FIRST_RELEASE),
            };
            return BuiltinLesson::released(&self.id.name)
                .filter(|old| !RELEASES_WITHOUT_PAGES.iter().any(|one| old.is_of_release(one)))
                .map(version)
                .collect();
        }
        released_answers()
            .filter(|(_, text)| text.id == self.id)
            .map(|(commit, text)| Version {
                file: text.file,
                source: text.source,
                is_of_first_release: commit == FIRST_RELEASE,
            })
            .collect()
    }
}
