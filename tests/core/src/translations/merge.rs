//! Brings a PO file in line with the source, as `msgmerge` does.

use std::collections::BTreeSet;

use hashslot_translation::Language;
use polib::catalog::Catalog;
use polib::message::{Message, MessageFlags, MessageView};
use polib::metadata::CatalogMetadata;

use super::{Entry, Key};

/// The least similarity at which a stale translation is offered for a new text, as a fuzzy one.
const SIMILARITY_MIN: f64 = 0.6;

/// A PO file without entries.
pub(super) fn empty(language: &Language) -> Catalog {
    let mut metadata = CatalogMetadata::new();
    metadata.project_id_version = "hashslot".into();
    metadata.mime_version = "1.0".into();
    metadata.content_type = "text/plain; charset=UTF-8".into();
    metadata.content_transfer_encoding = "8bit".into();
    metadata.language = language.tag.into();
    Catalog::new(metadata)
}

/// Returns a file with exactly the `entries`, and the translations that `old` has for them.
pub fn merge(entries: &[Entry], old: &Catalog) -> Catalog {
    let wanted: BTreeSet<&Key> = entries.iter().map(|entry| &entry.key).collect();
    let is_stale = |old: &&dyn MessageView| old.is_translated() && !wanted.contains(&Key::of(*old));
    let stale: Vec<&dyn MessageView> = old.messages().filter(is_stale).collect();
    let mut new = Catalog::new(old.metadata.clone());
    new.preheader.clone_from(&old.preheader);
    for entry in entries {
        let Key { context, text, plural } = &entry.key;
        let exact = old.find_message(context.as_deref(), text, plural.as_deref());
        let known = exact.or_else(|| most_similar(&entry.key, &stale));
        let mut flags = known.map_or_else(MessageFlags::new, |known| known.flags().clone());
        if exact.is_none() && known.is_some() {
            flags.add_flag("fuzzy");
        }
        new.append_or_update(message(entry, known, flags, old.metadata.plural_rules.nplurals));
    }
    new
}

fn most_similar<'a>(key: &Key, stale: &[&'a dyn MessageView]) -> Option<&'a dyn MessageView> {
    let is_same_kind = |old: &&dyn MessageView| {
        old.is_plural() == key.plural.is_some() && old.msgctxt() == key.context.as_deref()
    };
    let scored = stale.iter().copied().filter(is_same_kind);
    let scored = scored.map(|old| (strsim::sorensen_dice(old.msgid(), &key.text), old));
    let (similarity, best) = scored.max_by(|one, other| one.0.total_cmp(&other.0))?;
    (similarity >= SIMILARITY_MIN).then_some(best)
}

fn message(
    entry: &Entry,
    known: Option<&dyn MessageView>,
    flags: MessageFlags,
    form_count: usize,
) -> Message {
    let mut builder;
    if let Some(plural) = &entry.key.plural {
        let forms = known.and_then(|known| known.msgstr_plural().ok().cloned());
        builder = Message::build_plural();
        builder.with_msgid_plural(plural.clone());
        builder.with_msgstr_plural(forms.unwrap_or_else(|| vec![String::new(); form_count]));
    } else {
        builder = Message::build_singular();
        builder.with_msgstr(known.and_then(|known| known.msgstr().ok()).unwrap_or("").into());
    }
    builder
        .with_translator_comments(known.map_or("", |known| known.translator_comments()).into())
        .with_extracted_comments(entry.comment.clone())
        .with_source(entry.files.join("\n"))
        .with_flags(flags)
        .with_msgctxt(entry.key.context.clone().unwrap_or_default())
        .with_msgid(entry.key.text.clone())
        .done()
}
