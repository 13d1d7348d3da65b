//! Validates a translation against its `msgid`: parameters, numbers, code spans and links.

use std::collections::BTreeSet;

use hashslot_lesson::format::Inline;
use hashslot_message::template;

use crate::numbers::{self, Value};
use crate::paragraph::{self, walk, words_of};

/// `one` and `two` are often no counts, and languages have words for "both" or "a pair".
const SPELLED_MIN: Value = numbers::value(3);

/// A difference between a translation and its source.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    /// A brace is neither doubled nor part of a parameter.
    #[error("a brace that is no part of a parameter must be doubled")]
    StrayBrace,
    /// The translation of a paragraph is not one paragraph.
    #[error("the translation must be one paragraph")]
    Blocks,
    /// Only one of the two has this parameter.
    #[error("only one side has the parameter {{{0}}}")]
    Parameter(String),
    /// Only one of the two has this number.
    #[error("only one side has the number {0}")]
    Number(String),
    /// Only one of the two has this code span.
    #[error("only one side has the code `{0}`")]
    Code(String),
    /// Only one of the two has a link to this target.
    #[error("only one side has a link to {0}")]
    Link(String),
}

/// Compares one form of a translated message with the English `forms`: a template, or the singular
/// and the plural. It needs the parameters of the last, and may use those of any.
pub fn message_mismatch(forms: &[&str], translation: &str) -> Option<Mismatch> {
    let Some(used) = template::parameters(translation) else { return Some(Mismatch::StrayBrace) };
    let parameters = |form| template::parameters(form).unwrap_or_default();
    let count = (forms.len() > 1).then_some("count");
    let allowed: BTreeSet<_> =
        forms.iter().flat_map(|form| parameters(form)).chain(count).collect();
    let source = forms.last()?;
    let unknown = used.iter().copied().find(|name| !allowed.contains(name));
    let missing = parameters(source).into_iter().find(|name| !used.contains(name));
    let spans = |text: &str| {
        let closed = text.matches('`').count() / 2;
        text.split('`').skip(1).step_by(2).take(closed).map(str::to_owned).collect()
    };
    (unknown.or(missing).map(|name| Mismatch::Parameter(name.to_owned())))
        .or_else(|| difference(spans(source), spans(translation)).map(Mismatch::Code))
        .or_else(|| number_mismatch(source, translation))
}

/// Compares a translated paragraph with its key.
pub fn paragraph_mismatch(key: &str, translation: &str) -> Option<Mismatch> {
    let (Some(source), Some(translation)) = (paragraph::parse(key), paragraph::parse(translation))
    else {
        return Some(Mismatch::Blocks);
    };
    let differing = |select: fn(&Inline) -> Option<&String>| {
        let [ours, theirs] = [&source, &translation].map(|inlines| {
            let mut found = BTreeSet::new();
            walk(inlines, &mut |inline| found.extend(select(inline).cloned()));
            found
        });
        difference(ours, theirs)
    };
    let code = differing(|inline| if let Inline::Code(code) = inline { Some(code) } else { None });
    let link = differing(|inline| match inline {
        Inline::Link { to, .. } | Inline::Image { from: to, .. } => Some(to),
        _ => None,
    });
    (code.map(Mismatch::Code).or(link.map(Mismatch::Link)))
        .or_else(|| number_mismatch(&words_of(&source), &words_of(&translation)))
}

fn difference(one: BTreeSet<String>, other: BTreeSet<String>) -> Option<String> {
    one.symmetric_difference(&other).next().cloned()
}

/// Finds a number that is lost or new. The loss of a spelled number is only found in Chinese,
/// whose numerals are known.
fn number_mismatch(source: &str, translation: &str) -> Option<Mismatch> {
    let (digits, spelled) = (numbers::in_digits(source), numbers::in_english_words(source));
    let (new_digits, han) =
        (numbers::in_digits(translation), numbers::in_han_numerals(translation));
    let is_chinese = translation.contains(hashslot_base::is_cjk);
    let mut needed = digits.iter().chain(spelled.range(SPELLED_MIN..).filter(|_| is_chinese));
    let lost = needed.find(|value| !new_digits.contains(value) && !han.contains(value));
    let added = new_digits.iter().find(|value| !digits.contains(value) && !spelled.contains(value));
    lost.or(added).map(|&value| Mismatch::Number((value as f64 / 1000.0).to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_keeps_its_parameters_and_numbers() {
        let forms = ["{node} has one key.", "{node} has {count} keys."];
        let check = |translation| message_mismatch(&forms, translation);
        assert_eq!(check("{node} 有 {count} 个键。"), None);
        assert_eq!(check("{node} 有一个键。"), Some(Mismatch::Parameter("count".into())));
        assert_eq!(check("{node} {count} {key}"), Some(Mismatch::Parameter("key".into())));
        assert_eq!(check("{节点} 有 {count} 个键。"), Some(Mismatch::StrayBrace));
        assert_eq!(check("{node} 有 {count} 或 2 个键。"), Some(Mismatch::Number("2".into())));
    }

    #[test]
    fn a_paragraph_keeps_its_numbers_code_and_links() {
        let key = "Three masters share 16,384 [slots](a.md), as `INFO` shows.";
        let right = "三个主节点分担 16384 个[槽](a.md)，见 `INFO`。";
        let changed = |from, to| paragraph_mismatch(key, &right.replace(from, to));
        assert_eq!(changed("三", "3 "), None);
        assert_eq!(changed("三", "四"), Some(Mismatch::Number("3".into())));
        assert_eq!(changed("16384", "16383"), Some(Mismatch::Number("16384".into())));
        assert_eq!(changed("`INFO`", "INFO"), Some(Mismatch::Code("INFO".into())));
        assert_eq!(changed("a.md", "b.md"), Some(Mismatch::Link("a.md".into())));
        assert_eq!(changed("，", "\n\n"), Some(Mismatch::Blocks));
    }
}
