//! Divides a workshop's text into one section for each task or question.

use crate::format::{Block, Lesson, Markdown, Node};

/// A task or a question, with the prose above it. The last heading of that prose is its title.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// The index of the task or the question.
    pub block: usize,
    /// The prose above the title: the introduction, or a remark on the previous section.
    pub lead: Vec<Node>,
    /// The heading, or else the text of the task.
    pub title: Markdown,
    /// The prose below the heading.
    pub text: Vec<Node>,
}

impl Lesson {
    /// The sections of a workshop, and the prose after the last one.
    #[doc(hidden)]
    pub fn sections(&self) -> (Vec<Section>, Vec<Node>) {
        let (mut sections, mut prose) = (Vec::new(), Vec::new());
        for (block, content) in self.blocks.iter().enumerate() {
            let untitled = match content {
                Block::Task(task) => &task.text,
                Block::Quiz(quiz) => &quiz.question,
                Block::Prose(more) => {
                    prose.extend(more.text.nodes.iter().cloned());
                    continue;
                }
                _ => continue,
            };
            sections.push(Section::of(block, std::mem::take(&mut prose), untitled));
        }
        (sections, prose)
    }
}

impl Section {
    fn of(block: usize, mut lead: Vec<Node>, untitled: &Markdown) -> Section {
        // The first level is for the title of the whole workshop.
        let is_title = |node: &Node| matches!(node, Node::Heading { level: 2.., .. });
        let Some(heading) = lead.iter().rposition(is_title) else {
            return Section { block, lead, title: untitled.clone(), text: Vec::new() };
        };

        let text = lead.split_off(heading + 1);
        let title = Markdown { source: String::new(), nodes: lead.split_off(heading) };
        Section { block, lead, title, text }
    }
}
