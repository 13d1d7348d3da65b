//! Markdown as HTML, with links between lesson files turned into links between pages.

use hashslot_lab::BuiltinLesson;
use hashslot_lab::reading::{Collection, PageId};
use hashslot_lesson::format::{Inline, Markdown, Node, Pointer};
use maud::{Html, html};

use super::ROOT;
use crate::{Page, Site, Solutions};

/// Renders a heading that links to itself. The title of the page is its only `h1`.
pub fn heading(site: &Site, level: u8, anchor: &str, text: &Html) -> Html {
    let label = t!(site, "Link to this part");
    let content = html! { (text) a.anchor href={ "#" (anchor) } aria-label=(label) {} };
    html! {
        @match level {
            0..=2 => h2 id=(anchor) { (content) },
            3 => h3 id=(anchor) { (content) },
            _ => h4 id=(anchor) { (content) },
        }
    }
}

pub fn blocks(site: &Site, nodes: &[Node]) -> Html {
    html! { @for node in nodes { (block(site, node)) } }
}

/// Renders a short text: a single paragraph has no `p` element.
pub fn phrase(site: &Site, text: &Markdown) -> Html {
    tight(site, &text.nodes)
}

fn tight(site: &Site, nodes: &[Node]) -> Html {
    match nodes {
        [Node::Paragraph(parts)] => paragraph(site, parts),
        nodes => blocks(site, nodes),
    }
}

pub fn block(site: &Site, node: &Node) -> Html {
    let list = |items: &[Vec<Node>]| html! { @for item in items { li { (tight(site, item)) } } };
    match node {
        // A heading in a list or a quote is no section of the page.
        Node::Heading { inlines: parts, .. } => html! { p { strong { (paragraph(site, parts)) } } },
        Node::Paragraph(parts) => html! { p { (paragraph(site, parts)) } },
        Node::List { start: None, items } => html! { ul { (list(items)) } },
        Node::List { start: Some(start), items } => html! { ol start=(start) { (list(items)) } },
        Node::Quote(nodes) => match node.as_note() {
            Some((title, text)) => html! {
                details.folded-note { summary { (paragraph(site, title)) } (blocks(site, text)) }
            },
            None => html! { blockquote { (blocks(site, nodes)) } },
        },
        Node::Code { language, text } => {
            let is_code = !matches!(language.as_str(), "" | "text");
            html! { pre.code[is_code] tabindex="0" { code { (text.trim_end()) } } }
        }
        Node::Table(rows) => table(site, rows),
        Node::Rule => html! { hr; },
    }
}

fn table(site: &Site, rows: &[Vec<Vec<Inline>>]) -> Html {
    let Some((head, body)) = rows.split_first() else { return html! {} };
    let header = |cell: &[Inline]| match cell {
        [] => html! { td {} },
        _ => html! { th scope="col" { (paragraph(site, cell)) } },
    };
    html! {
        .scroll tabindex="0" {
            table {
                thead { tr { @for cell in head { (header(cell)) } } }
                tbody {
                    @for row in body { tr { @for cell in row { td { (paragraph(site, cell)) } } } }
                }
            }
        }
    }
}

/// Renders a paragraph in the language of the site. Without a translation it is English, and
/// marked.
pub fn paragraph(site: &Site, english: &[Inline]) -> Html {
    translated(site, english, Fragments::Link)
}

/// Renders a paragraph of a moment or a repair, whose marked phrases point at the picture.
pub fn pointing(site: &Site, english: &[Inline]) -> Html {
    translated(site, english, Fragments::Point)
}

/// The meaning of a link such as `#master`. In other texts, it leads to a heading of that name.
#[derive(Clone, Copy, PartialEq)]
enum Fragments {
    Link,
    Point,
}

fn translated(site: &Site, english: &[Inline], fragments: Fragments) -> Html {
    match site.translation().paragraph(english) {
        Some(translated) => inlines(site, &translated, fragments),
        None => html! { span.untranslated lang="en" { (inlines(site, english, fragments)) } },
    }
}

/// Like [`paragraph`], for a text without markup.
pub fn plain(site: &Site, english: &str) -> Html {
    paragraph(site, &[Inline::Text(english.to_owned())])
}

fn inlines(site: &Site, parts: &[Inline], fragments: Fragments) -> Html {
    html! { @for part in parts { (inline(site, part, fragments)) } }
}

fn inline(site: &Site, part: &Inline, fragments: Fragments) -> Html {
    let inner = |parts: &[Inline]| inlines(site, parts, fragments);
    let link = |to: &str, text: Html| match href(site, to) {
        Some(href) => html! { a href=(href) hreflang=[other_language(site, to)] { (text) } },
        None => text,
    };
    match part {
        Inline::Text(text) => html! { (text) },
        Inline::Code(code) => html! { code { (code) } },
        Inline::Emphasis(parts) => html! { em { (inner(parts)) } },
        Inline::Strong(parts) => html! { strong { (inner(parts)) } },
        Inline::Struck(parts) => html! { s { (inner(parts)) } },
        Inline::Link { to, inlines: parts }
            if fragments == Fragments::Point && Pointer::of_link(to).is_some() =>
        {
            html! { span.pointer { (inner(parts)) } }
        }
        Inline::Link { to, inlines: parts } => link(to, inner(parts)),
        Inline::Image { from, about } if from.starts_with("data:image/") => {
            html! { img src=(from) alt=(about); }
        }
        // A remote image is not loaded, because its host would learn who reads the page.
        Inline::Image { from, about } => {
            link(from, html! { em { (t!(site, "Picture: {about}", about)) } })
        }
        Inline::Break => html! { br; },
    }
}

/// The language of a link's target, if only this page is translated. All sources are English.
fn other_language(site: &Site, target: &str) -> Option<&'static str> {
    let is_english = target.starts_with("https://")
        || BuiltinLesson::linked(target).is_some_and(|builtin| !builtin.is_translated());
    site.language().english_hreflang().filter(|_| is_english)
}

/// The URL for the target of a Markdown link; `None` if the site has nothing there.
pub fn href(site: &Site, target: &str) -> Option<String> {
    let scheme = target.split_once(':').map(|(scheme, _)| scheme.to_ascii_lowercase());
    if matches!(scheme.as_deref(), Some("http" | "https" | "mailto")) {
        return Some(target.to_owned());
    }
    let page = |id: PageId| Some(format!("{ROOT}{}", site.path(Page::Article(site.article(&id)?))));
    if let Some(name) = target.strip_prefix("#file=") {
        return page(PageId::new(Collection::Course, name));
    }
    let (file, fragment) = target.split_at(target.find('#').unwrap_or(target.len()));
    // A page that ends at its first question lacks the later headings.
    let fragment = if site.options.solutions == Solutions::Shown { fragment } else { "" };
    // The glossary is two folders above the answers.
    let from_sibling = file.strip_prefix("lessons/").map(|rest| format!("../{rest}"));
    let file = from_sibling.as_deref().unwrap_or(file);
    let path = if let Some(answer) = PageId::of_answer_link(file) {
        page(answer)?
    } else if let Some(builtin) = BuiltinLesson::linked(file) {
        match page(PageId::new(Collection::Lessons, builtin.id)) {
            Some(path) => path,
            None => return Some(format!("{ROOT}index.html#lesson={}", builtin.id)),
        }
    } else if file.ends_with("GLOSSARY.md") {
        format!("{ROOT}{}", site.path(Page::Glossary))
    } else {
        (file.is_empty() && !fragment.is_empty()).then(String::new)?
    };
    Some(path + fragment)
}
