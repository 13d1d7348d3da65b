//! The terms of `docs/GLOSSARY.md`, which has a heading and a table for each topic.

use hashslot_lesson::format::{Inline, Markdown, Node};
use hashslot_translation::paragraphs_of;

use crate::anchors::Anchors;
use crate::plain_text;
use crate::texts::GLOSSARY;

pub struct Topic {
    pub title: String,
    pub anchor: String,
    pub terms: Vec<Term>,
}

pub struct Term {
    pub word: String,
    pub anchor: String,
    pub meaning: Vec<Inline>,
    /// The links to the lessons or docs that explain the term.
    pub more: Vec<Inline>,
}

/// The texts of the glossary's page that are translated.
pub fn texts() -> Vec<Vec<Inline>> {
    let plain = |text: String| vec![Inline::Text(text)];
    let mut texts = Vec::new();
    for topic in topics() {
        texts.push(plain(topic.title));
        for term in topic.terms {
            texts.extend([plain(term.word), term.meaning, term.more]);
        }
    }
    let nodes = texts.into_iter().map(Node::Paragraph).collect();
    paragraphs_of(&Markdown { source: String::new(), nodes })
}

pub fn topics() -> Vec<Topic> {
    let (mut topics, mut anchors) = (Vec::<Topic>::new(), Anchors::default());
    for node in Markdown::parse(GLOSSARY).nodes {
        match (node, topics.last_mut()) {
            (Node::Heading { level: 2, inlines }, _) => {
                let title = plain_text::of_inlines(&inlines);
                topics.push(Topic { anchor: anchors.add(&title), title, terms: Vec::new() });
            }
            (Node::Table(rows), Some(topic)) => {
                for mut cells in rows.into_iter().skip(1).map(Vec::into_iter) {
                    let [word, meaning, more] = [(); 3].map(|()| cells.next().unwrap_or_default());
                    let word = plain_text::of_inlines(&word);
                    topic.terms.push(Term { anchor: anchors.add(&word), word, meaning, more });
                }
            }
            _ => {}
        }
    }
    topics
}
