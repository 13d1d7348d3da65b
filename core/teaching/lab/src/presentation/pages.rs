//! Divides prose and output into parts that each fit a projector's screen.

use std::ops::Range;

use hashslot_lesson::LessonState;
use hashslot_lesson::format::{Inline, Lab, Markdown, Node};

use crate::reading::{FIGURE_TAG, is_live_figure};

/// The characters in a line of the screen, and the lines below the heading.
const LINE_LENGTH: usize = 70;
const LINES_MAX: usize = 11;
/// The lines of a long reply that stay when it is folded.
const FOLDED_LINES: usize = 8;

pub fn markdown(nodes: Vec<Node>) -> Markdown {
    Markdown { source: String::new(), nodes }
}

/// One page for each heading, paragraph and figure, and as many as a list or a table needs. A
/// paragraph that ends with a colon stays with what it announces.
pub fn of_prose(nodes: &[&Node]) -> Vec<Markdown> {
    let mut pages: Vec<Markdown> = Vec::new();
    for &node in nodes {
        for part in parts_of(node) {
            let is_announced =
                matches!(part, Node::List { .. } | Node::Table(_) | Node::Code { .. });
            let lead_in = pages.last_mut().filter(|last| is_announced && leads_on(last));
            match lead_in.filter(|_| !is_figure(&part)) {
                Some(page) => page.nodes.push(part),
                None => pages.push(markdown(vec![part])),
            }
        }
    }
    pages
}

fn parts_of(node: &Node) -> Vec<Node> {
    // A remote cannot unfold a note. Each of its pages repeats the title.
    if let Some((title, text)) = node.as_note() {
        let title = Node::Paragraph(title.to_vec());
        let titled = |page: Markdown| Node::Quote([vec![title.clone()], page.nodes].concat());
        return of_prose(&Vec::from_iter(text)).into_iter().map(titled).collect();
    }

    match node {
        Node::Rule => Vec::new(),
        // A still figure shows the stage, which is on the screen anyway.
        Node::Code { text, .. } if is_figure(node) && !is_live_figure(text) => Vec::new(),
        Node::List { start, items } => {
            let ranges = fitting(items.iter().map(|item| 1 + lines_of(item.clone())));
            let part = |range: Range<usize>| Node::List {
                start: start.map(|first| first + range.start as u64),
                items: items[range].to_vec(),
            };
            ranges.into_iter().map(part).collect()
        }
        Node::Table(rows) if rows.len() > 1 => {
            let lines = |row: &Vec<Vec<Inline>>| 1 + lines_of(vec![Node::Paragraph(row.concat())]);
            let part = |range| Node::Table([&rows[..1], &rows[1..][range]].concat());
            fitting(rows[1..].iter().map(lines)).into_iter().map(part).collect()
        }
        other => vec![other.clone()],
    }
}

/// The ranges of a block's steps for each page. A page without output is left out, and so are the
/// steps that an open prediction hides.
pub fn of_output(lab: &Lab, state: &LessonState) -> Vec<Range<usize>> {
    let last = &state.done[state.done.len().saturating_sub(lab.exchanges.len())..];
    let visible = last.partition_point(|done| state.horizon.is_none_or(|at| done.position < at));
    let done = &last[..visible];

    let mut ranges = fitting(done.iter().map(|done| {
        let shown = [&done.step].into_iter().chain(done.printed.iter().take(FOLDED_LINES));
        shown.map(|line| 1 + line.len() / LINE_LENGTH).sum()
    }));
    ranges.retain(|range| done[range.clone()].iter().any(|done| !done.printed.is_empty()));
    ranges
}

/// Groups consecutive items, each of which has a number of lines, into pages.
fn fitting(heights: impl Iterator<Item = usize>) -> Vec<Range<usize>> {
    let (mut ranges, mut used) = (Vec::<Range<usize>>::new(), 0);
    for (index, height) in heights.enumerate() {
        match ranges.last_mut().filter(|_| used + height <= LINES_MAX) {
            Some(last) => (last.end, used) = (index + 1, used + height),
            None => {
                ranges.push(index..index + 1);
                used = height;
            }
        }
    }
    ranges
}

fn lines_of(nodes: Vec<Node>) -> usize {
    markdown(nodes).plain_text().len().div_ceil(LINE_LENGTH)
}

fn leads_on(page: &Markdown) -> bool {
    matches!(&page.nodes[..], [Node::Paragraph(_)])
        && page.plain_text().ends_with([':', '\u{ff1a}'])
}

fn is_figure(node: &Node) -> bool {
    matches!(node, Node::Code { language, .. } if language == FIGURE_TAG)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_note_takes_several_pages_under_its_title() {
        let note = Markdown::parse(&format!("> ### Checks\n{}", "> - item\n".repeat(12)));
        let pages = of_prose(&Vec::from_iter(&note.nodes));

        let texts = Vec::from_iter(pages.iter().map(Markdown::plain_text));
        assert!(texts.iter().all(|text| text.starts_with("Checks")), "{texts:?}");
        let items = Vec::from_iter(texts.iter().map(|text| text.matches("item").count()));
        assert_eq!(items, [5, 5, 2]);
    }
}
