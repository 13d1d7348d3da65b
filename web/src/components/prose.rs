//! Renders lesson prose from its Markdown syntax tree. Only these nodes become elements, so a
//! lesson cannot inject markup.

use hashslot_core::lab::Shelf;
use hashslot_core::lesson::{Inline, Markdown, Node};
use yew::prelude::*;

use super::mention;

/// The prefix of a link to a lesson file that is served next to the web app.
const BESIDE_LINK: &str = "#file=";

#[derive(Properties, PartialEq)]
pub struct Props {
    pub text: Markdown,
}

/// A block of prose. As a component, it is not rendered again while the lesson goes on.
#[component]
pub fn Prose(props: &Props) -> Html {
    prose(&props.text)
}

/// Renders Markdown as block elements.
pub fn prose(text: &Markdown) -> Html {
    html! { <>{ for text.nodes.iter().map(block) }</> }
}

/// Renders Markdown inline, without paragraph elements, e.g. for an option's label.
pub fn line_of(text: &Markdown) -> Html {
    let only = |node: &Node| match node {
        Node::Paragraph(parts) | Node::Heading { inlines: parts, .. } => inlines(parts),
        other => block(other),
    };
    html! { <>{ for text.nodes.iter().map(only) }</> }
}

fn block(node: &Node) -> Html {
    match node {
        // The app's name is the `h1`, so lesson headings move down one level.
        Node::Heading { level: 1, inlines: parts } => html! { <h2>{ inlines(parts) }</h2> },
        Node::Heading { level: 2, inlines: parts } => html! { <h3>{ inlines(parts) }</h3> },
        Node::Heading { inlines: parts, .. } => html! { <h4>{ inlines(parts) }</h4> },
        Node::Paragraph(parts) => html! { <p>{ inlines(parts) }</p> },
        Node::List { start: None, items } => html! { <ul>{ for items.iter().map(item) }</ul> },
        Node::List { start: Some(start), items } => {
            html! { <ol start={start.to_string()}>{ for items.iter().map(item) }</ol> }
        }
        Node::Quote(nodes) => html! { <blockquote>{ for nodes.iter().map(block) }</blockquote> },
        Node::Code { text, .. } => {
            html! { <pre tabindex="0"><code>{ text.trim_end() }</code></pre> }
        }
        Node::Table(rows) => table(rows),
        Node::Rule => html! { <hr /> },
    }
}

/// Renders a list item; a single paragraph is rendered without a `p` element.
fn item(nodes: &Vec<Node>) -> Html {
    match nodes.as_slice() {
        [Node::Paragraph(parts)] => html! { <li>{ inlines(parts) }</li> },
        nodes => html! { <li>{ for nodes.iter().map(block) }</li> },
    }
}

fn table(rows: &[Vec<Vec<Inline>>]) -> Html {
    let Some((head, body)) = rows.split_first() else { return Html::default() };
    let row = |cells: &Vec<Vec<Inline>>| {
        html! { <tr>{ for cells.iter().map(|cell| html! { <td>{ inlines(cell) }</td> }) }</tr> }
    };
    html! {
        <div class="scroll" tabindex="0">
            <table>
                <thead><tr>
                    { for head.iter().map(|cell| html! { <th scope="col">{ inlines(cell) }</th> }) }
                </tr></thead>
                <tbody>{ for body.iter().map(row) }</tbody>
            </table>
        </div>
    }
}

fn inlines(parts: &[Inline]) -> Html {
    html! { <>{ for parts.iter().map(inline) }</> }
}

fn inline(part: &Inline) -> Html {
    match part {
        Inline::Text(text) => mention::words(text),
        Inline::Code(code) => mention::code(code),
        Inline::Emphasis(parts) => html! { <em>{ inlines(parts) }</em> },
        Inline::Strong(parts) => html! { <strong>{ inlines(parts) }</strong> },
        Inline::Struck(parts) => html! { <s>{ inlines(parts) }</s> },
        Inline::Link { to, inlines: parts } => link(to, inlines(parts)),
        Inline::Image { from, about } => picture(from, about),
        Inline::Break => html! { <br /> },
    }
}

/// Renders a link to a built-in lesson, to a lesson served next to the app, or to another site.
/// Other relative targets are not available, so they are shown as text.
fn link(to: &str, content: Html) -> Html {
    if let Some(shelved) = Shelf::linked(to) {
        return html! { <a href={format!("#lesson={}", shelved.id)}>{ content }</a> };
    }
    match way_of(to) {
        Way::Nowhere if to.starts_with(BESIDE_LINK) => {
            html! { <a href={to.to_owned()}>{ content }</a> }
        }
        Way::Outside => html! {
            <a href={to.to_owned()} target="_blank" rel="noopener noreferrer">{ content }</a>
        },
        Way::Beside => html! { <>{ content }{ format!(" ({to})") }</> },
        Way::Nowhere => content,
    }
}

/// Renders an image if it is a `data:` URL. Other images are not fetched: that would reveal who
/// reads which lesson, and need a network.
fn picture(from: &str, about: &str) -> Html {
    if from.starts_with("data:") {
        return html! { <img src={from.to_owned()} alt={about.to_owned()} /> };
    }
    let about = if about.is_empty() { "picture" } else { about };
    match way_of(from) {
        Way::Outside => link(from, html! { { format!("Picture: {about}") } }),
        Way::Beside => html! { <em>{ format!("Picture: {about} ({from})") }</em> },
        Way::Nowhere => html! { <em>{ about }</em> },
    }
}

/// The kind of a link's target.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Way {
    /// An absolute URL: another site or a `mailto:` address.
    Outside,
    /// A path relative to the lesson's file.
    Beside,
    /// An empty URL or a fragment.
    Nowhere,
}

fn way_of(address: &str) -> Way {
    let path = address.split(['/', '?', '#']).next().unwrap_or("");
    match address {
        "" => Way::Nowhere,
        _ if address.starts_with('#') => Way::Nowhere,
        _ if address.starts_with("//") || path.contains(':') => Way::Outside,
        _ => Way::Beside,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_leads_outside_or_to_a_file_or_nowhere() {
        for (address, way) in [
            ("https://redis.io/docs", Way::Outside),
            ("mailto:a@example.org", Way::Outside),
            ("//example.org/a.png", Way::Outside),
            ("pictures/a.png", Way::Beside),
            ("my-lesson.md#a:b", Way::Beside),
            ("#reports", Way::Nowhere),
            ("", Way::Nowhere),
        ] {
            assert_eq!(way_of(address), way, "{address}");
        }
    }
}
