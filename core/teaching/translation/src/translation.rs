//! The loaded PO files of one language.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

use hashslot_catalogue::Catalogue;
use hashslot_lesson::format::{FrontMatter, Inline, Lesson, Node, replace_words};
use hashslot_message::{Locale, Pseudo, Template, message};
use polib::message::MessageView;

use crate::paragraph::{self, has_words, key_of};
use crate::plural::Plurals;
use crate::po::{self, PoError};
use crate::{Domain, Language, texts_of};

/// The `msgctxt` of the other wordings of a title, one on each line. They are only searched, so a
/// translator writes those that readers would type.
pub const WORDINGS_CONTEXT: &str = "also asked";

/// The messages and paragraphs of one language. A text without a translation stays English.
pub struct Translation {
    language: &'static Language,
    plurals: Option<Plurals>,
    /// The forms of each message, by its `msgid`, and then by its `msgid_plural` or `msgctxt`.
    messages: BTreeMap<String, BTreeMap<String, Vec<String>>>,
    /// Markdown by key. It is parsed when it is shown.
    paragraphs: BTreeMap<String, String>,
    /// The other wordings of each English title.
    wordings: BTreeMap<String, String>,
}

/// The extent to which a lesson is translated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// The page is English, or the lesson is an author's own. Nothing is marked.
    Unrelated,
    /// Only the title and the summary. The lesson is marked as a whole.
    Title,
    /// At least a quarter of the text. Each English paragraph is marked.
    Text,
}

impl Translation {
    /// A translation without entries.
    pub fn new(language: &'static Language) -> Translation {
        Translation {
            language,
            plurals: language.is_translated().then(|| Plurals::of(language.tag)).flatten(),
            messages: BTreeMap::new(),
            paragraphs: BTreeMap::new(),
            wordings: BTreeMap::new(),
        }
    }

    /// Adds the entries of a PO file, except empty and fuzzy ones.
    pub fn add(&mut self, domain: Domain, text: &str) -> Result<(), PoError> {
        let catalog = po::parse(text)?;
        for entry in catalog.messages().filter(|entry| entry.is_translated() && !entry.is_fuzzy()) {
            let (key, text) = (entry.msgid().to_owned(), entry.msgstr().unwrap_or_default());
            if !domain.is_prose() {
                let forms = entry.msgstr_plural().map_or_else(|_| vec![text.into()], Vec::clone);
                let qualifier = entry.msgid_plural().ok().or(entry.msgctxt()).unwrap_or_default();
                self.messages.entry(key).or_default().insert(qualifier.to_owned(), forms);
            } else if entry.msgctxt() == Some(WORDINGS_CONTEXT) {
                self.wordings.insert(key, text.to_owned());
            } else {
                self.paragraphs.insert(key, text.to_owned());
                if domain == Domain::Incidents {
                    self.add_variants(entry);
                }
            }
        }
        Ok(())
    }

    /// A variant of an incident replaces words of the English text, such as ports. Adds the
    /// translation with the same words replaced.
    fn add_variants(&mut self, entry: &dyn MessageView) {
        let incidents = Catalogue::get().incidents.iter();
        // Tools such as `msgcat --no-location` drop the references.
        let files = entry.source();
        let sources =
            incidents.filter(|incident| files.is_empty() || files.contains(incident.file));
        for front in sources.filter_map(|incident| FrontMatter::parse(incident.front)) {
            let Some((written, others)) = front.variants.split_first() else { continue };
            for row in others {
                let [key, text] = [entry.msgid(), entry.msgstr().unwrap_or_default()]
                    .map(|text| replace_words(text, written, row));
                self.paragraphs.entry(key).or_insert(text);
            }
        }
    }

    /// The language.
    pub fn language(&self) -> &'static Language {
        self.language
    }

    /// The statement on the origin of the translation; `None` in English.
    pub fn note(&self) -> Option<String> {
        let note = message!(
            "A language model translated this page from English. No native reader has reviewed it \
             yet."
        );
        self.language.is_translated().then(|| note.render(self))
    }

    /// Translates a paragraph, a heading or a table cell; `None` if its translation is missing.
    pub fn paragraph<'a>(&self, inlines: &'a [Inline]) -> Option<Cow<'a, [Inline]>> {
        if self.language == Language::ENGLISH || !has_words(inlines) {
            return Some(inlines.into());
        }
        if self.language == Language::PSEUDO {
            return Some(paragraph::map_text(inlines, Pseudo::accent).into());
        }
        let key = key_of(inlines);
        // The title and the text of the sandbox are messages.
        let found = self.paragraphs.get(&key).or_else(|| self.forms(&key, "")?.first());
        paragraph::parse(found?).map(Cow::Owned)
    }

    /// Translates each paragraph of a text that has a translation.
    pub fn nodes(&self, nodes: &[Node]) -> Vec<Node> {
        let inlines = |english: &Vec<Inline>| {
            self.paragraph(english).map_or_else(|| english.clone(), Cow::into_owned)
        };
        let node = |node: &Node| match node {
            Node::Heading { level, inlines: english } => {
                Node::Heading { level: *level, inlines: inlines(english) }
            }
            Node::Paragraph(english) => Node::Paragraph(inlines(english)),
            Node::List { start, items } => Node::List {
                start: *start,
                items: items.iter().map(|item| self.nodes(item)).collect(),
            },
            Node::Quote(nodes) => Node::Quote(self.nodes(nodes)),
            Node::Table(rows) => {
                Node::Table(rows.iter().map(|row| row.iter().map(inlines).collect()).collect())
            }
            Node::Code { .. } | Node::Rule => node.clone(),
        };
        nodes.iter().map(node).collect()
    }

    /// Translates a text without markup, such as a title, or else returns it unchanged.
    pub fn plain(&self, text: &str) -> String {
        let english = [Inline::Text(text.to_owned())];
        self.paragraph(&english).map_or_else(|| text.into(), |found| paragraph::plain_text(&found))
    }

    /// The other wordings of an English title, for the search.
    pub fn wordings(&self, title: &str) -> impl Iterator<Item = &str> {
        self.wordings.get(title).into_iter().flat_map(|lines| lines.lines())
    }

    /// Finds how much of a lesson is translated.
    pub fn coverage(&self, lesson: &Lesson) -> Coverage {
        if self.language == Language::ENGLISH {
            return Coverage::Unrelated;
        }
        let is_known = |text: &&Vec<Inline>| self.paragraph(text).is_some();
        let texts = texts_of(lesson);
        let (front, body) = texts.split_at(texts.len().min(2));
        match body.iter().filter(is_known).count() {
            known if known > 1 && known * 4 >= body.len() => Coverage::Text,
            _ if !front.is_empty() && front.iter().all(|text| is_known(&text)) => Coverage::Title,
            _ => Coverage::Unrelated,
        }
    }

    fn message(&self, template: &Template) -> Option<&String> {
        match template {
            Template::Single(text) => self.forms(text, "")?.first(),
            Template::InContext { context, text } => self.forms(text, context)?.first(),
            Template::Plural { one, other, count } => {
                self.forms(one, other)?.get(self.plurals.as_ref()?.form(*count))
            }
        }
    }

    fn forms(&self, text: &str, qualifier: &str) -> Option<&Vec<String>> {
        self.messages.get(text)?.get(qualifier)
    }
}

impl Default for Translation {
    fn default() -> Translation {
        Translation::new(Language::ENGLISH)
    }
}

impl fmt::Debug for Translation {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.debug_tuple("Translation").field(&self.language.tag).finish()
    }
}

impl Locale for Translation {
    fn translate<'a>(&'a self, template: &'a Template) -> Cow<'a, str> {
        if self.language == Language::PSEUDO {
            return Pseudo.translate(template);
        }
        self.message(template).map_or(template.english(), String::as_str).into()
    }

    fn list_separator(&self) -> &str {
        self.language.list_separator
    }

    fn has_word_spaces(&self) -> bool {
        self.language.has_word_spaces
    }
}
