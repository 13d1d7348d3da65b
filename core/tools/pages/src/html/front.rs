//! The top of the built-in course page, from `docs/lessons/front`: a cluster to break, and one
//! section with a live figure for each idea.

use hashslot_lab::reading::COURSE_PAGE;
use hashslot_lesson::format::Node;
use maud::{Html, html};

use super::live_figure::Rendered;
use super::{ROOT, prose};
use crate::outline::{Part, outline};
use crate::{Article, File, Page, Site, Solutions};

impl Site {
    /// Renders the top of the front page. `start` is the HTML of the course's primary button.
    pub fn front(&self, start: &str) -> String {
        let article = Article::front();
        let parts = outline(article, Solutions::Shown);
        let mut sections = parts.chunk_by(|_, next| !matches!(next, Part::Heading { .. }));
        let hero = sections.next().unwrap_or_default();
        let sections: Vec<&[Part]> = sections.collect();

        let top = html! {
            .course-hero.front-hero {
                .front-words {
                    h1 { (prose::plain(self, &article.lesson.front.title)) }
                    p.course-summary { (prose::plain(self, &article.lesson.front.about)) }
                    .front-buttons {
                        (Html::from_already_escaped(start.to_owned()))
                        a.front-more href="#how-it-works" { (t!(self, "How it works \u{2193}")) }
                    }
                    p.front-teachers {
                        a href=(self.path(Page::Teachers)) {
                            (t!(self, "For teachers: plans for a class \u{2192}"))
                        }
                    }
                }
                (contents(self, hero))
            }
            "\n"
            ol.front-index #how-it-works {
                @for section in &sections { (index_entry(self, section)) }
            }
            @for section in &sections { "\n" .front-section { (contents(self, section)) } }
            "\n"
        };
        at_root(top)
    }

    /// Renders a teacher's introduction for the course page.
    pub fn introduction(&self, nodes: &[Node]) -> String {
        at_root(html! { @if !nodes.is_empty() { .course-intro { (prose::blocks(self, nodes)) } } })
    }
}

/// Prose links are written for the static pages, which are two folders further down.
fn at_root(markup: Html) -> String {
    markup.into_string().replace(&format!("href=\"{ROOT}"), "href=\"")
}

/// The pages that have one figure of the front page alone.
pub fn figures(site: &Site) -> Vec<File> {
    let article = Article::front();
    let title = site.translation().plain(&article.lesson.front.title);
    let origin = site.language().path(COURSE_PAGE);
    let all = Article::front_figures().iter().filter_map(|one| Rendered::of(site, article, one));
    all.map(|figure| figure.alone(&origin, &title)).collect()
}

/// A section begins with its heading and a question, which together are its entry in the index.
fn index_entry(site: &Site, section: &[Part]) -> Html {
    let [Part::Heading { anchor, inlines, .. }, Part::Prose(Node::Paragraph(question)), ..] =
        section
    else {
        return html! {};
    };
    html! {
        li { a href={ "#" (anchor) } {
            b { (prose::paragraph(site, inlines)) } " " (prose::paragraph(site, question))
        } }
    }
}

fn contents(site: &Site, parts: &[Part]) -> Html {
    html! {
        @for part in parts {
            "\n"
            @match part {
                Part::Heading { anchor, inlines, .. } => h2 id=(anchor) {
                    (prose::paragraph(site, inlines))
                },
                Part::Prose(node) => (prose::block(site, node)),
                Part::Live(figure) => {
                    @let rendered = Rendered::of(site, Article::front(), figure);
                    (rendered.expect("a test plays the front page").in_page())
                },
                _ => {},
            }
        }
    }
}
