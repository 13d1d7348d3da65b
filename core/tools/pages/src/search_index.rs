//! The documents of the search: each page, each term of the glossary, and each level and incident.

use hashslot_lab::reading::Collection;
use hashslot_lab::{BUILTIN_INCIDENTS, BUILTIN_LEVELS, BUILTIN_WORKSHOPS, BuiltinLesson};
use hashslot_lesson::format::{Exchange, Inline, Node};
use hashslot_search::{Document, Kind, Section};

use crate::glossary::{self, Term};
use crate::outline::{Part, outline};
use crate::{Article, Page, Site, plain_text};

/// The anchors of an answer's lists of links, whose words are the titles of other pages.
const LINK_LISTS: [&str; 2] = ["go-deeper", "sources"];

impl Site {
    /// The documents that the search of this site finds.
    pub fn documents(&self) -> Vec<Document> {
        let listed = self.articles().filter(|article| article.id.successor().is_none());
        let mut documents: Vec<_> = listed.map(|article| self.document(article)).collect();
        let terms = glossary::topics().into_iter().flat_map(|topic| topic.terms);
        documents.extend(terms.map(|term| self.of_term(term)));
        if self.is_built_in() {
            let playable = BUILTIN_LEVELS.iter().chain(BUILTIN_WORKSHOPS).chain(BUILTIN_INCIDENTS);
            documents.extend(playable.map(|builtin| self.of_playable(builtin)));
        }
        documents
    }

    fn document(&self, article: &Article) -> Document {
        let (mut sections, mut section) = (Vec::new(), Section::default());
        for part in outline(article, self.options.solutions) {
            if let Part::Heading { anchor, inlines, .. } = part {
                sections.push(section);
                let heading = self.text(inlines);
                section = Section { anchor, heading, text: String::new() };
            } else {
                section.text.extend([&text_of(self, &part), " "]);
            }
        }
        sections.push(section);
        let is_answer = article.id.collection.has_answers();
        sections.retain(|section| !(is_answer && LINK_LISTS.contains(&section.anchor.as_str())));
        let kind = match article.id.collection {
            Collection::Answers => Kind::Answer,
            Collection::Claims => Kind::Claim,
            Collection::Errors => Kind::Error,
            Collection::Lessons | Collection::Course => Kind::Lesson,
        };
        let front = &article.lesson.front;
        let url = self.path(Page::Article(article));
        let mut document =
            self.brief(url, kind, &front.title, self.translation().plain(&front.about));
        document.wordings.extend(article.wordings());
        document.wordings.extend(self.translation().wordings(&front.title).map(str::to_owned));
        Document { sections, ..document }
    }

    fn of_term(&self, term: Term) -> Document {
        let url = format!("{}#{}", self.path(Page::Glossary), term.anchor);
        self.brief(url, Kind::Term, &term.word, self.text(&term.meaning))
    }

    /// A level or an incident, without any text that would give it away.
    fn of_playable(&self, builtin: &BuiltinLesson) -> Document {
        let info = builtin.describe();
        let url = format!("index.html#lesson={}", info.id);
        self.brief(url, Kind::Play, &info.title, self.translation().plain(&info.about))
    }

    /// A document without sections. A translated one is also found by its English title.
    fn brief(&self, url: String, kind: Kind, english: &str, summary: String) -> Document {
        let title = self.translation().plain(english);
        let wordings = Vec::from_iter((title != english).then(|| english.to_owned()));
        Document { url, kind, title, summary, wordings, sections: Vec::new() }
    }

    fn text(&self, english: &[Inline]) -> String {
        plain_text::translated(self, &[Node::Paragraph(english.to_vec())])
    }
}

fn text_of(site: &Site, part: &Part) -> String {
    let nodes: &[Node] = match part {
        Part::Prose(node) => std::slice::from_ref(node),
        Part::Figure(figure) if !figure.steps.is_empty() => &figure.caption.nodes,
        Part::Prediction(predict, _) => &predict.ask.nodes,
        Part::Quiz(quiz) => &quiz.question.nodes,
        Part::Task(text, _) | Part::Repairs(text, _) | Part::Withheld(text) => &text.nodes,
        Part::Causes(errors) => return (*errors).to_owned(),
        Part::Steps(lab, _) if !lab.is_setup() => {
            return lab.exchanges.iter().flat_map(step_and_errors).collect::<Vec<_>>().join(" ");
        }
        Part::Heading { .. }
        | Part::Figure(_)
        | Part::Live(_)
        | Part::Moment(_)
        | Part::Steps(..) => &[],
    };
    plain_text::translated(site, nodes)
}

fn step_and_errors(exchange: &Exchange) -> impl Iterator<Item = String> {
    let errors = exchange.expected.iter().filter(|line| line.text.starts_with("(error)"));
    [exchange.action.to_string()].into_iter().chain(errors.map(|line| line.text.clone()))
}
