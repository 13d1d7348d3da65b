//! Selects the plural form of a translation, by the rules of the Unicode CLDR.

use intl_pluralrules::{PluralRuleType, PluralRules};
use unic_langid::LanguageIdentifier;

/// The counts up to this one reach every form that gettext has for a language.
const SAMPLE_MAX: u64 = 200;

/// The plural rule of one language.
pub struct Plurals {
    rules: PluralRules,
    /// The CLDR categories of whole numbers, sorted. Their order is that of the forms in a PO file.
    categories: Vec<u8>,
}

impl Plurals {
    /// The rule for a BCP 47 tag; `None` if the CLDR has none.
    pub fn of(tag: &str) -> Option<Plurals> {
        let language: LanguageIdentifier = tag.split('-').next()?.parse().ok()?;
        let rules = PluralRules::create(language, PluralRuleType::CARDINAL).ok()?;
        let mut categories: Vec<u8> =
            (0..=SAMPLE_MAX).map(|count| category(&rules, count)).collect();
        categories.sort_unstable();
        categories.dedup();
        Some(Plurals { rules, categories })
    }

    /// The index `n` of the `msgstr[n]` for `count`.
    pub fn form(&self, count: u64) -> usize {
        let category = category(&self.rules, count);
        let position = self.categories.iter().position(|&known| known == category);
        position.unwrap_or(self.categories.len() - 1)
    }
}

fn category(rules: &PluralRules, count: u64) -> u8 {
    rules.select(count).map_or(u8::MAX, |category| category as u8)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_forms_are_numbered_as_in_gettext() {
        let forms = |tag| [0, 1, 2, 5, 21, 1_000_000].map(|n| Plurals::of(tag).unwrap().form(n));
        assert_eq!(forms("zh-Hans"), [0; 6]);
        assert_eq!(forms("de"), [1, 0, 1, 1, 1, 1]);
        assert_eq!(forms("fr"), [0, 0, 1, 1, 1, 1]);
        assert_eq!(forms("ru"), [2, 0, 1, 2, 0, 2]);
    }
}
