//! Translations: gettext PO files, keyed by the English text.
//!
//! A [`Translation`] is the [`Locale`](hashslot_message::Locale) of messages, and translates the
//! prose of lessons paragraph by paragraph. Only a front end applies it, while it renders. A run, a
//! link or a result is therefore the same in every language.
//!
//! | to change | see |
//! |---|---|
//! | the languages, and the addresses of their pages | `language.rs` |
//! | the PO files of a language | `domain.rs` |
//! | the text that a translator gets for a paragraph | `paragraph.rs` |
//! | the parts of a lesson that are translated | `lesson_texts.rs` |
//! | what a translation must share with its source | `mismatch.rs` |

#![warn(missing_docs)]

mod domain;
mod language;
mod lesson_texts;
mod mismatch;
mod numbers;
mod paragraph;
mod plural;
pub mod po;
mod translation;

pub use domain::Domain;
pub use language::Language;
pub use lesson_texts::{paragraphs_of, texts_of};
pub use mismatch::{Mismatch, message_mismatch, paragraph_mismatch};
pub use paragraph::{key_of, key_of_plain};
pub use translation::{Coverage, Translation, WORDINGS_CONTEXT};
