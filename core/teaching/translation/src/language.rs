//! The languages of the site.

/// A language of the site.
#[derive(Debug, PartialEq, Eq)]
pub struct Language {
    /// The BCP 47 tag, which also names the folder in `docs/translations`.
    pub tag: &'static str,
    /// The name in the language itself.
    pub name: &'static str,
    /// The text between the items of a list.
    pub list_separator: &'static str,
    /// Whether spaces separate words and sentences.
    pub has_word_spaces: bool,
}

impl Language {
    /// The language of the source.
    pub const ENGLISH: &Language =
        &Language { tag: "en", name: "English", list_separator: ", ", has_word_spaces: true };

    /// The accented pseudo-language, under the tag that browsers and Android use for it.
    pub const PSEUDO: &Language = &Language { tag: "en-XA", ..*Language::ENGLISH };

    /// The languages that have PO files.
    pub const TRANSLATED: &[Language] = &[Language {
        tag: "zh-Hans",
        name: "简体中文",
        list_separator: "、",
        has_word_spaces: false,
    }];

    /// The languages that the site offers, English first.
    pub fn all() -> impl Iterator<Item = &'static Language> {
        [Language::ENGLISH].into_iter().chain(Language::TRANSLATED)
    }

    /// The offered language with this tag.
    pub fn find(tag: &str) -> Option<&'static Language> {
        Language::all().find(|language| language.tag == tag)
    }

    /// Whether the language has PO files and static pages of its own.
    pub fn is_translated(&self) -> bool {
        Language::TRANSLATED.contains(self)
    }

    /// The `hreflang` of a link from this language to English; `None` if it needs no mark.
    pub fn english_hreflang(&self) -> Option<&'static str> {
        self.is_translated().then_some(Language::ENGLISH.tag)
    }

    /// The path of a static file in this language: `lessons.zh-Hans.html` for `lessons.html`. It
    /// stays in its folder, so relative links are the same in every language.
    pub fn path(&self, english: &str) -> String {
        match english.rsplit_once('.').filter(|_| self.is_translated()) {
            Some((stem, extension)) => format!("{stem}.{}.{extension}", self.tag),
            None => english.to_owned(),
        }
    }

    /// The language of a static file: the inverse of [`Language::path`].
    pub fn of_path(path: &str) -> &'static Language {
        path.rsplit('.').nth(1).and_then(Language::find).unwrap_or(Language::ENGLISH)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_names_its_language() {
        let chinese = Language::find("zh-Hans").unwrap();
        assert_eq!(chinese.path("read/a/b.figure-1.html"), "read/a/b.figure-1.zh-Hans.html");
        assert_eq!(Language::PSEUDO.path("lessons.html"), "lessons.html");
        for language in Language::all() {
            assert_eq!(Language::of_path(&language.path("read/a/b.figure-1.html")), language);
        }
    }
}
