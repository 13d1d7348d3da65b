//! The input of the index. All of its text is plain, without markup.

use serde::{Deserialize, Serialize};

/// A page, or a term of the glossary.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Document {
    /// The URL, relative to the root of the site.
    pub url: String,
    /// The kind of page, which labels a hit and weights its score.
    pub kind: Kind,
    /// The title of the page, or the term.
    pub title: String,
    /// The excerpt of a hit on the page as a whole.
    pub summary: String,
    /// Other wordings of the title. They are searched, but never shown.
    pub wordings: Vec<String>,
    /// The text, split at its headings.
    pub sections: Vec<Section>,
}

/// The text between two headings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Section {
    /// The `id` of the heading; empty before the first heading.
    pub anchor: String,
    /// The text of the heading.
    pub heading: String,
    /// The text below the heading.
    pub text: String,
}

/// The kind of a [`Document`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// The answer to one question.
    Answer,
    /// The test of a popular false claim.
    Claim,
    /// An error that clients get.
    Error,
    /// The reading page of a lesson.
    Lesson,
    /// A level or an incident, which opens in the lab.
    Play,
    /// A term of the glossary.
    Term,
}

impl Kind {
    /// The factor of a document's score. Of two equal matches, the direct answer comes first.
    pub(crate) fn weight(self) -> f32 {
        match self {
            Kind::Answer => 1.0,
            Kind::Claim | Kind::Error | Kind::Lesson => 0.85,
            Kind::Play | Kind::Term => 0.6,
        }
    }
}
