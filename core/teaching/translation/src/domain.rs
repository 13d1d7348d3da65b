//! The PO files of a language. In gettext, each is a *domain*.

use crate::Language;

/// One PO file of a language.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Domain {
    /// The messages of the Rust source.
    Messages,
    /// The messages of `web/static`. The site task converts them to JSON.
    Scripts,
    /// The prose of the levels.
    Levels,
    /// The prose of the incidents.
    Incidents,
    /// The prose of the answers, the false claims and the errors, with their causes.
    Answers,
    /// The terms of the glossary.
    Glossary,
    /// The titles and summaries of the long lessons, and the prose of the translated ones.
    Lessons,
}

impl Domain {
    /// All domains. A paragraph that several of them could hold is in the first.
    pub const ALL: [Domain; 7] = [
        Domain::Messages,
        Domain::Scripts,
        Domain::Levels,
        Domain::Incidents,
        Domain::Lessons,
        Domain::Answers,
        Domain::Glossary,
    ];

    /// The file name in the folder of a language.
    pub fn file(self) -> &'static str {
        match self {
            Domain::Messages => "messages.po",
            Domain::Scripts => "scripts.po",
            Domain::Levels => "levels.po",
            Domain::Incidents => "incidents.po",
            Domain::Answers => "answers.po",
            Domain::Glossary => "glossary.po",
            Domain::Lessons => "lessons.po",
        }
    }

    /// The file name on the site, as in `levels.zh-Hans.po`.
    pub fn site_file(self, language: &Language) -> String {
        language.path(self.file())
    }

    /// The domain of a file name, in a language's folder or on the site.
    pub fn of_file(name: &str) -> Option<Domain> {
        let stem = name.split('.').next();
        Domain::ALL.into_iter().find(|domain| domain.file().split('.').next() == stem)
    }

    /// Whether the entries are Markdown paragraphs, not message templates.
    pub fn is_prose(self) -> bool {
        !matches!(self, Domain::Messages | Domain::Scripts)
    }
}
