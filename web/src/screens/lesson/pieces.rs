//! The text of a lesson as the column shows it: in pieces, of which the finished ones fold.
//!
//! A piece is a block, or the part of a block of prose from one heading to the next. A section is
//! the pieces from one heading to the next.

use std::ops::Range;

use hashslot_lesson::format::{Block, Inline, Lesson, Markdown, Node};

/// A block, or a part of one.
#[derive(Clone, Debug, PartialEq)]
pub struct Piece {
    /// The index of the block.
    pub block: usize,
    /// The index of the first piece of its section.
    pub section: usize,
    /// The text, if the block is prose.
    pub prose: Option<Markdown>,
}

impl Piece {
    /// Divides a lesson into pieces.
    pub fn all(lesson: &Lesson) -> Vec<Piece> {
        let mut pieces: Vec<Piece> = Vec::new();
        let mut section = 0;
        for (block, source) in lesson.blocks.iter().enumerate() {
            let Block::Prose(prose) = source else {
                pieces.push(Piece { block, section, prose: None });
                continue;
            };

            for nodes in prose.text.nodes.chunk_by(|_, next| !is_heading(next)) {
                if is_heading(&nodes[0]) {
                    section = pieces.len();
                }
                pieces.push(Piece { block, section, prose: Some(markdown(nodes)) });
            }
        }
        pieces
    }

    /// The heading with which the piece begins.
    pub fn heading(&self) -> Option<Markdown> {
        let first = self.prose.as_ref()?.nodes.first().filter(|node| is_heading(node))?;
        Some(markdown(std::slice::from_ref(first)))
    }

    /// The prose without a last paragraph that leads to the next block, as in "Here it is:".
    pub fn without_lead_in(&self) -> Option<Markdown> {
        let nodes = &self.prose.as_ref()?.nodes;
        let is_colon = |inline: &Inline| match inline {
            Inline::Text(end) => end.ends_with([':', '\u{ff1a}']),
            _ => false,
        };
        let leads_on = matches!(nodes.last(), Some(Node::Paragraph(inlines))
            if inlines.last().is_some_and(is_colon));
        Some(markdown(&nodes[..nodes.len() - usize::from(leads_on)]))
    }
}

fn is_heading(node: &Node) -> bool {
    matches!(node, Node::Heading { level: 1 | 2, .. })
}

fn markdown(nodes: &[Node]) -> Markdown {
    Markdown { source: String::new(), nodes: nodes.to_vec() }
}

/// The text that follows a goal, and the fate of the learner's result.
pub struct Aftermath {
    /// The pieces that speak of the learner's result.
    pub text: Range<usize>,
    /// Whether the stage must keep that result: a quiz about it follows, or the lesson ends in
    /// the same section. A later section, such as the summary, is about the lesson's own run.
    pub keeps_result: bool,
}

impl Aftermath {
    /// `goal` is the index of the goal's piece.
    pub fn of(lesson: &Lesson, pieces: &[Piece], goal: usize) -> Aftermath {
        let block = |piece: &Piece| &lesson.blocks[piece.block];
        let is_same_section = |piece: &Piece| piece.section == pieces[goal].section;
        let after = &pieces[goal + 1..];
        let count =
            after.iter().take_while(|it| is_same_section(it) && block(it).is_text()).count();

        let keeps_result = match after.iter().find(|piece| !block(piece).is_text()) {
            Some(next) => is_same_section(next) && matches!(block(next), Block::Quiz(_)),
            None => after.iter().all(is_same_section),
        };
        Aftermath { text: goal + 1..goal + 1 + count, keeps_result }
    }
}

/// The last block before `current` in which the learner has acted. The text up to `current`
/// explains it, so it stays in view with its section.
pub fn last_action(lesson: &Lesson, current: usize) -> Option<usize> {
    let is_action = |block: &Block| match block {
        Block::Lab(lab) => !lab.is_setup(),
        other => !other.is_text(),
    };
    lesson.blocks.iter().take(current).rposition(is_action)
}

#[cfg(test)]
mod tests {
    use hashslot_lab::BuiltinLesson;

    use super::*;

    fn lesson(id: &str) -> Lesson {
        let builtin = BuiltinLesson::find(id).unwrap();
        Lesson::parse(builtin.file, builtin.source).unwrap()
    }

    #[test]
    fn the_pieces_have_all_the_prose_and_each_section_begins_with_its_heading() {
        let lesson = lesson("gossip");
        let pieces = Piece::all(&lesson);

        let whole = lesson.blocks.iter().filter_map(|block| match block {
            Block::Prose(prose) => Some(&prose.text.nodes),
            _ => None,
        });
        let parts = pieces.iter().filter_map(|piece| piece.prose.as_ref());
        assert!(whole.flatten().eq(parts.flat_map(|text| &text.nodes)));
        assert!(pieces.iter().all(|piece| pieces[piece.section].heading().is_some()));
    }

    #[test]
    fn the_text_about_a_result_ends_at_the_next_heading_and_needs_no_second_press() {
        let lesson = lesson("gossip");
        let pieces = Piece::all(&lesson);
        let is_goal = |piece: &Piece| matches!(lesson.blocks[piece.block], Block::Goal(_));
        let goal = pieces.iter().position(is_goal).unwrap();

        let Aftermath { text, keeps_result } = Aftermath::of(&lesson, &pieces, goal);
        assert!(text.len() == 1 && pieces[text.end].heading().is_some());
        assert!(!keeps_result, "the quiz that follows is about the next section");
    }
}
