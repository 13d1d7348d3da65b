//! The live figures of a unit's text, which take the stage in turn.
//!
//! The text stops at a figure until the learner asks for it. The figure then stays on the stage
//! until they go on to something that needs the cluster.

use hashslot_lab::reading::{FIGURE_TAG, is_live_figure};
use hashslot_lesson::format::{Block, Node};
use yew::AttrValue;

use crate::lab::Lesson;
use crate::lab::reveal::is_setup;

/// The learner's way through the figures. Each is identified by the contents of its block.
#[derive(Clone, Default, PartialEq)]
pub struct Figures {
    /// The figure that is on the stage.
    pub staged: Option<AttrValue>,
    seen: Vec<AttrValue>,
}

/// A figure at which the text stops.
#[derive(Clone, Debug, PartialEq)]
pub struct DueFigure {
    /// The index of its prose block, and of its node in that block.
    pub place: (usize, usize),
    pub contents: AttrValue,
}

impl Figures {
    /// Puts a figure on the stage, or with `None` the cluster.
    pub fn stage(&mut self, figure: Option<AttrValue>) {
        self.seen.extend(figure.clone().filter(|figure| !self.seen.contains(figure)));
        self.staged = figure;
    }

    /// The first unseen figure since the last thing that the learner has done above `open`.
    pub fn due(&self, lesson: &Lesson, open: usize) -> Option<DueFigure> {
        let passed = lesson.blocks.get(..open)?;
        let is_done = |block: &Block| !block.is_text() && !is_setup(block) || block.revisits();
        let first = passed.iter().rposition(is_done).map_or(0, |last| last + 1);

        passed.iter().enumerate().skip(first).find_map(|(block, content)| {
            let Block::Prose(prose) = content else { return None };
            prose.text.nodes.iter().enumerate().find_map(|(node, content)| {
                let Node::Code { language, text } = content else { return None };
                let is_new = self.seen.iter().all(|seen| seen != text);
                (language == FIGURE_TAG && is_live_figure(text) && is_new)
                    .then(|| DueFigure { place: (block, node), contents: text.clone().into() })
            })
        })
    }
}
