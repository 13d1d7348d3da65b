//! Markdown as one line of plain text.

use hashslot_lesson::format::{Inline, Markdown, Node};

use crate::Site;

pub fn of_nodes(nodes: &[Node]) -> String {
    let text = Markdown { source: String::new(), nodes: nodes.to_vec() }.plain_text();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

pub fn of_inlines(inlines: &[Inline]) -> String {
    of_nodes(&[Node::Paragraph(inlines.to_vec())])
}

/// The text in the language of a site.
pub fn translated(site: &Site, nodes: &[Node]) -> String {
    of_nodes(&site.translation().nodes(nodes))
}
