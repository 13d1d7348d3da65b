//! The text of users stays text in every sentence.

use hashslot_core::view::{Sentence, english};

#[test]
fn a_value_that_looks_like_a_field_stays_text() {
    for (key, template) in english::tables().flatten() {
        let pieces = template.split('{').skip(1);
        let names: Vec<&str> = pieces.filter_map(|piece| piece.split('}').next()).collect();
        let value: String = names.iter().map(|name| format!("{{{name}}}:lock")).collect();
        let sentence = |value: &str| {
            names.iter().fold(Sentence::new(key), |sentence, name| sentence.with(name, value))
        };
        assert_eq!(sentence(&value).english(), sentence("\0").english().replace('\0', &value));
    }
}
