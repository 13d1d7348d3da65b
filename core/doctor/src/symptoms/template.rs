//! Sentence templates: those of Why by their keys, and the doctor's own.

use hashslot_message::compat as english;

/// An English sentence with `{fields}`, and its stable key.
#[derive(Clone, Copy)]
pub struct Template {
    pub key: &'static str,
    /// `None` if Why has the text.
    text: Option<&'static str>,
}

/// A template of Why.
pub const fn why(key: &'static str) -> Template {
    Template { key, text: None }
}

/// A template for something that the simulator cannot have, or that a text shows only in part.
pub const fn own(key: &'static str, text: &'static str) -> Template {
    Template { key, text: Some(text) }
}

impl Template {
    pub fn text(self) -> &'static str {
        self.text.or_else(|| english::template(self.key)).unwrap_or(self.key)
    }
}

/// Replaces each `{field}` that has a value. A value is never searched for fields itself.
///
/// A text often names neither the node nor its master, so these two have defaults.
pub fn filled(template: &str, value_of: impl Fn(&str) -> Option<String>) -> String {
    let mut pieces = template.split('{');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (name, rest) = piece.split_once('}').unwrap_or_default();
        let value = match (value_of(name), name) {
            (Some(value), _) => value,
            (None, "peer") if text.ends_with("master ") => String::new(),
            (None, "node") => "the node".to_owned(),
            (None, "peer") => "the master".to_owned(),
            (None, _) => {
                text.push('{');
                text.push_str(piece);
                continue;
            }
        };
        let is_first = text.is_empty() || text.ends_with(". ");
        match value.split_once(' ') {
            Some(("the", noun)) if is_first => text.extend(["The ", noun]),
            Some(("a", noun)) if is_first => text.extend(["A ", noun]),
            _ if value.is_empty() => text.truncate(text.trim_end().len()),
            _ => text.push_str(&value),
        }
        text.push_str(rest);
    }
    text
}
