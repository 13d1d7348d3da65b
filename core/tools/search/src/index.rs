//! Ranking: a document's score is the weighted sum of its best match in each field.

use std::collections::BTreeSet;

use serde::Serialize;

use crate::document::{Document, Kind, Section};
use crate::excerpt::{Span, excerpt};
use crate::field::Field;
use crate::query::{self, Vocabulary};
use crate::tokenizer::Tokenizer;

/// A hit must reach this share of the best score.
const RELATIVE_SCORE_MIN: f32 = 0.15;

/// A search result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Hit {
    /// The URL of the document, with the anchor of the section if the hit is in one.
    pub url: String,
    /// The kind of the document.
    pub kind: Kind,
    /// The title of the document.
    pub title: String,
    /// The heading of the section; empty for a hit on the document as a whole.
    pub heading: String,
    /// About two lines of text.
    pub excerpt: Vec<Span>,
}

/// The searchable documents of a site.
pub struct Index {
    documents: Vec<Document>,
    tokenizer: Tokenizer,
    vocabulary: Vocabulary,
    /// The title and each other wording, as separate texts.
    titles: Field,
    /// The title, the wordings and the summary, as one text.
    topics: Field,
    sections: Field,
}

impl Index {
    /// Indexes the documents.
    pub fn new(documents: Vec<Document>) -> Index {
        let (tokenizer, mut vocabulary) = (Tokenizer::new(), Vocabulary::new());
        let mut terms_of = |text: &String| {
            let mut terms = String::new();
            for token in tokenizer.tokens(text) {
                terms.extend([token.term.as_str(), " "]);
                *vocabulary.entry(token.term).or_default() += 1;
            }
            terms
        };
        let (mut titles, mut topics, mut sections) = (Vec::new(), Vec::new(), Vec::new());
        for document in &documents {
            let wordings = [&document.title].into_iter().chain(&document.wordings);
            let wordings: Vec<String> = wordings.map(&mut terms_of).collect();
            topics.push(vec![wordings.concat() + &terms_of(&document.summary)]);
            titles.push(wordings);
            // The words of a heading count twice.
            let section =
                |part: &Section| terms_of(&part.heading).repeat(2) + &terms_of(&part.text);
            sections.push(document.sections.iter().map(section).collect());
        }
        let [titles, topics, sections] = [titles, topics, sections].map(|texts| Field::new(&texts));
        Index { documents, tokenizer, vocabulary, titles, topics, sections }
    }

    /// Returns at most `limit` hits, the best first, and at most one for each document. A document
    /// need not have every word of the query.
    pub fn search(&self, query: &str, limit: usize) -> Vec<Hit> {
        let terms = query::terms(query, &self.tokenizer, &self.vocabulary);
        let joined = Vec::from_iter(terms.iter().map(String::as_str)).join(" ");
        let [titles, topics, sections] =
            [&self.titles, &self.topics, &self.sections].map(|field| field.matches(&joined));
        let score = |at: usize| {
            let sum = 0.7 * titles[at].score + 1.5 * topics[at].score + sections[at].score;
            sum * self.documents[at].kind.weight()
        };
        let mut ranked: Vec<usize> =
            (0..self.documents.len()).filter(|&at| score(at) > 0.0).collect();
        ranked.sort_by(|&one, &other| score(other).total_cmp(&score(one)));
        let least = ranked.first().map_or(0.0, |&best| score(best) * RELATIVE_SCORE_MIN);
        let hit = |at: usize| {
            let document = &self.documents[at];
            let is_in_section = sections[at].score > titles[at].score + topics[at].score;
            self.hit(document, is_in_section.then(|| &document.sections[sections[at].text]), &terms)
        };
        ranked.into_iter().take_while(|&at| score(at) >= least).take(limit).map(hit).collect()
    }

    fn hit(&self, document: &Document, section: Option<&Section>, terms: &BTreeSet<String>) -> Hit {
        let text = section.map_or(&document.summary, |section| &section.text);
        let (url, heading) = match section.filter(|section| !section.anchor.is_empty()) {
            Some(section) => {
                (format!("{}#{}", document.url, section.anchor), section.heading.clone())
            }
            None => (document.url.clone(), String::new()),
        };
        let excerpt = excerpt(text, terms, &self.tokenizer);
        Hit { url, kind: document.kind, title: document.title.clone(), heading, excerpt }
    }
}
