//! Messages with a stable key, by which JSON and programs identify them.

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::compat::SentenceJson;
use crate::{English, Locale, Message};

/// A [`Message`] with a stable key. See [`sentence!`](crate::sentence!).
///
/// `key` and `fields` are for JSON and external programs; hashslot's own logic never reads them.
#[derive(Clone, Debug, Eq)]
pub struct Sentence {
    /// The identifier of the kind of sentence, which stays the same when the text is reworded.
    pub key: String,
    /// The arguments by name, rendered in English.
    pub fields: Vec<(String, String)>,
    pub(crate) message: Message,
}

impl Sentence {
    /// Gives `message` the stable `key`.
    pub fn keyed(key: impl Into<String>, message: Message) -> Sentence {
        let fields = message.args().map(|(name, arg)| (name.to_owned(), arg.render(&English)));
        Sentence { key: key.into(), fields: fields.collect(), message }
    }

    /// The message, with its typed arguments.
    pub fn message(&self) -> &Message {
        &self.message
    }

    /// Renders the sentence in English.
    pub fn english(&self) -> String {
        self.message.english()
    }

    /// Renders the sentence in `locale`.
    pub fn render(&self, locale: &dyn Locale) -> String {
        self.message.render(locale)
    }
}

impl From<Sentence> for Message {
    fn from(sentence: Sentence) -> Message {
        sentence.message
    }
}

/// Compares only the fields serialized to JSON, so that a JSON round trip preserves equality.
impl PartialEq for Sentence {
    fn eq(&self, other: &Sentence) -> bool {
        self.key == other.key && self.fields == other.fields
    }
}

/// Serializes the key with `fields` for JSON, or with the message for the web app's binary format.
impl Serialize for Sentence {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match serializer.is_human_readable() {
            true => SentenceJson::from(self).serialize(serializer),
            false => (&self.key, &self.message).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Sentence {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Sentence, D::Error> {
        if deserializer.is_human_readable() {
            return SentenceJson::deserialize(deserializer).map(Sentence::from);
        }
        let (key, message) = <(String, Message)>::deserialize(deserializer)?;
        Ok(Sentence::keyed(key, message))
    }
}
