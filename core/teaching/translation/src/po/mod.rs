//! Reads a PO file with the grammar of GNU gettext.
//!
//! `polib` holds and writes the entries. Its own parser needs one particular layout, panics on some
//! others, and reports no line.

mod lexer;

use std::iter::Peekable;
use std::vec::IntoIter;

use polib::catalog::Catalog;
use polib::message::{Message, MessageView};
use polib::metadata::CatalogMetadata;

use lexer::{Field, Keyword};

/// A syntax error in a PO file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {kind}")]
pub struct PoError {
    /// The 1-based line.
    pub line: usize,
    /// What is wrong there.
    pub kind: PoErrorKind,
}

/// The kinds of [`PoError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PoErrorKind {
    /// A string is missing, or is not closed on its line.
    #[error("a quote is missing: write the text between straight double quotes, as in \"...\"")]
    Unquoted,
    /// Text outside of strings and comments is no keyword.
    #[error("text outside of quotes must be a keyword, such as msgstr: write an inner \" as \\\"")]
    Keyword,
    /// A backslash starts no escape sequence.
    #[error("unknown escape sequence: write a backslash as \\\\")]
    Escape,
    /// A field of an entry is missing or out of order.
    #[error("incomplete entry: write msgid and msgstr, or msgid, msgid_plural and msgstr[0]")]
    Incomplete,
}

type Fields = Peekable<IntoIter<Field>>;

/// Parses a PO file, without its obsolete entries. Beyond what `msgfmt` accepts, the file may have
/// a byte order mark, comments inside an entry, and duplicates, of which the last counts.
pub fn parse(text: &str) -> Result<Catalog, PoError> {
    let mut fields = lexer::fields(text)?.into_iter().peekable();
    let mut catalog = Catalog::new(metadata("Content-Type: text/plain; charset=UTF-8"));
    while let Some(first) = fields.next() {
        if first.keyword == Keyword::Domain {
            continue;
        }
        // No text has an empty context, and `polib` would take it for none.
        let has_empty_context = first.keyword == Keyword::Context && first.text.is_empty();
        let incomplete = PoError { line: first.line, kind: PoErrorKind::Incomplete };
        match entry(first, &mut fields).ok_or(incomplete)? {
            _ if has_empty_context => {}
            header if header.msgid().is_empty() && header.msgctxt().is_none() => {
                catalog.preheader = header.translator_comments().lines().map(Into::into).collect();
                catalog.metadata = metadata(header.msgstr().unwrap_or_default());
            }
            message => catalog.append_or_update(message),
        }
    }
    Ok(catalog)
}

/// Consumes the rest of the entry that starts with `first`; `None` if a field is missing.
fn entry(first: Field, rest: &mut Fields) -> Option<Message> {
    let mut take = |keyword| rest.next_if(|field| field.keyword == keyword).map(|field| field.text);
    let (context, id) = match first.keyword {
        Keyword::Context => (first.text, take(Keyword::Id)?),
        Keyword::Id => (String::new(), first.text),
        _ => return None,
    };
    let mut builder;
    if let Some(plural) = take(Keyword::IdPlural) {
        let mut forms = vec![take(Keyword::Form(0))?];
        forms.extend((1..).map_while(|index| take(Keyword::Form(index))));
        builder = Message::build_plural();
        builder.with_msgid_plural(plural).with_msgstr_plural(forms);
    } else {
        builder = Message::build_singular();
        builder.with_msgstr(take(Keyword::Str)?);
    }
    builder
        .with_translator_comments(first.comments.translator.join("\n"))
        .with_extracted_comments(first.comments.extracted.join("\n"))
        .with_source(first.comments.references.join("\n"))
        .with_flags(first.comments.flags);
    Some(builder.with_msgctxt(context).with_msgid(id).done())
}

/// Parses the header. An invalid `Plural-Forms`, as in a template, is ignored: the CLDR selects the
/// forms.
fn metadata(header: &str) -> CatalogMetadata {
    let valid = header.lines().filter(|line| CatalogMetadata::parse(line).is_ok());
    CatalogMetadata::parse(&Vec::from_iter(valid).join("\n")).unwrap_or_default()
}
