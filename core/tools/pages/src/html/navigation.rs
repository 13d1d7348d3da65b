//! The header of the static pages and of the course page.

use hashslot_lab::reading::{COURSE_PAGE, PATH_ANCHOR};
use hashslot_message::message;
use hashslot_translation::{Language, Translation};
use maud::{Html, html};

use super::ROOT;
use crate::Page;

/// The header of one page.
pub struct Navigation<'a> {
    /// The language of the page.
    pub translation: &'a Translation,
    /// Whether the site has the built-in course.
    pub is_built_in: bool,
    /// Whether the site has the built-in answers.
    pub has_answers: bool,
    /// The page; `None` for the course page.
    pub page: Option<Page<'a>>,
}

impl Navigation<'_> {
    /// Renders the `header` element.
    pub fn render(&self) -> String {
        let (language, root) = (self.translation.language(), self.root());
        let course = language.path(COURSE_PAGE);
        let learn = format!("{course}#{}", if self.is_built_in { PATH_ANCHOR } else { "lessons" });
        // Every footer leads to the glossary.
        let (reference, name) = match self.has_answers {
            true => (language.path(&Page::Answers.path()), message!("Answers")),
            false => (language.path(&Page::Glossary.path()), message!("Glossary")),
        };
        let current = self.page.and_then(|page| match page {
            Page::Article(article) if !article.id.collection.has_answers() => Some(learn.clone()),
            Page::Teachers => None,
            _ => Some(reference.clone()),
        });
        let links = [
            (learn, if self.is_built_in { message!("Course") } else { message!("Lessons") }),
            (reference, name),
            ("index.html#sandbox".to_owned(), message!("Sandbox")),
            ("index.html#diagnose".to_owned(), message!("Diagnose")),
        ];
        let header = html! {
            header.site-top {
                a.site-brand.logo href={ (root) (course) } { i {} i {} i {} "hashslot" }
                nav {
                    @for (path, name) in links {
                        @let is_current = (Some(&path) == current.as_ref()).then_some("true");
                        a href={ (root) (path) } aria-current=[is_current] {
                            (name.render(self.translation))
                        }
                    }
                }
                button.site-search type="button" data-search aria-haspopup="dialog" {
                    (message!("Search: a question, a word, an error").render(self.translation))
                }
                (self.other_languages())
            }
        };
        header.into_string()
    }

    fn root(&self) -> &'static str {
        if self.page.is_some() { ROOT } else { "" }
    }

    /// The links to this page in the other languages. `web/static/language.js` stores a choice.
    fn other_languages(&self) -> Html {
        let english = self.page.map_or_else(|| COURSE_PAGE.to_owned(), Page::path);
        let others = Language::all().filter(|&other| other != self.translation.language());
        html! {
            @for other in others.filter(|_| self.page.is_none_or(Page::is_translated)) {
                a.site-language href={ (self.root()) (other.path(&english)) } lang=(other.tag)
                    data-language=(other.tag) { (other.name) }
            }
        }
    }
}

/// Renders the paragraph that says who translated a page; empty in English.
pub fn translation_note(translation: &Translation) -> String {
    html! { @if let Some(note) = translation.note() { p.translation-note { (note) } } }
        .into_string()
}
