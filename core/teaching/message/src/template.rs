//! The syntax of templates: `{name}` is a parameter, and `{{` and `}}` are braces.
//!
//! The tokenizer is `const`, so that the macros check a template with the code that renders it.

/// A token of a template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Token<'a> {
    Text(&'a str),
    Parameter(&'a str),
    /// A brace that is neither doubled nor part of a parameter.
    StrayBrace(&'a str),
}

/// Splits off the first token; `None` if `template` is empty.
const fn split_token(template: &str) -> Option<(Token<'_>, &str)> {
    let bytes = template.as_bytes();
    match bytes {
        [] => None,
        [b'{', b'{', ..] | [b'}', b'}', ..] => {
            Some((Token::Text(template.split_at(1).0), template.split_at(2).1))
        }
        [brace @ (b'{' | b'}'), ..] => {
            let mut end = 1;
            while end < bytes.len() && (bytes[end].is_ascii_alphanumeric() || bytes[end] == b'_') {
                end += 1;
            }
            if *brace == b'{' && end > 1 && end < bytes.len() && bytes[end] == b'}' {
                let name = template.split_at(end).0.split_at(1).1;
                return Some((Token::Parameter(name), template.split_at(end + 1).1));
            }
            let (brace, rest) = template.split_at(1);
            Some((Token::StrayBrace(brace), rest))
        }
        _ => {
            let mut end = 1;
            while end < bytes.len() && !matches!(bytes[end], b'{' | b'}') {
                end += 1;
            }
            let (text, rest) = template.split_at(end);
            Some((Token::Text(text), rest))
        }
    }
}

pub(crate) fn tokens(mut template: &str) -> impl Iterator<Item = Token<'_>> {
    std::iter::from_fn(move || {
        let (token, rest) = split_token(template)?;
        template = rest;
        Some(token)
    })
}

/// Makes a template that renders as `text`.
pub(crate) fn escape(text: &str) -> String {
    text.replace('{', "{{").replace('}', "}}")
}

/// The names of the parameters of a template; `None` if it has a stray brace.
pub fn parameters(template: &str) -> Option<Vec<&str>> {
    let name = |token| match token {
        Token::Text(_) => None,
        Token::Parameter(name) => Some(Some(name)),
        Token::StrayBrace(_) => Some(None),
    };
    tokens(template).filter_map(name).collect()
}

/// Checks the forms of a message against the names of its arguments. With two forms, `{count}` may
/// be used without being named.
///
/// # Panics
///
/// If they do not match. The macros call this in a constant, so it is a compile error.
pub const fn check(forms: &[&str], names: &[&str]) {
    let mut form = 0;
    while form < forms.len() {
        let mut rest = forms[form];
        while let Some((token, after)) = split_token(rest) {
            match token {
                Token::Text(_) => {}
                Token::StrayBrace(_) => panic!("a brace in a message must be doubled"),
                Token::Parameter(name) => assert!(
                    contains(names, name) || (forms.len() > 1 && equals(name, "count")),
                    "a parameter of this message has no argument"
                ),
            }
            rest = after;
        }
        form += 1;
    }
    let mut name = 0;
    while name < names.len() {
        assert!(is_used(forms, names[name]), "an argument of this message has no parameter");
        name += 1;
    }
}

const fn is_used(mut forms: &[&str], name: &str) -> bool {
    while let [form, others @ ..] = forms {
        let mut rest = *form;
        while let Some((token, after)) = split_token(rest) {
            if matches!(token, Token::Parameter(used) if equals(used, name)) {
                return true;
            }
            rest = after;
        }
        forms = others;
    }
    false
}

const fn contains(mut names: &[&str], wanted: &str) -> bool {
    while let [name, others @ ..] = names {
        if equals(name, wanted) {
            return true;
        }
        names = others;
    }
    false
}

/// Compares two strings in a `const` context, where `==` is not available.
const fn equals(left: &str, right: &str) -> bool {
    let (mut left, mut right) = (left.as_bytes(), right.as_bytes());
    while let ([first, left_rest @ ..], [second, right_rest @ ..]) = (left, right) {
        if *first != *second {
            return false;
        }
        (left, right) = (left_rest, right_rest);
    }
    left.is_empty() && right.is_empty()
}

#[cfg(test)]
mod tests {
    use std::panic::catch_unwind;

    use super::*;

    #[test]
    fn doubled_braces_are_text() {
        let found: Vec<_> = tokens("é {{{tag}}}").collect();
        let [text, open, close] = ["é ", "{", "}"].map(Token::Text);
        assert_eq!(found, [text, open, Token::Parameter("tag"), close]);
    }

    #[test]
    fn parameters_and_arguments_must_match() {
        let passes = |forms: &[&str], names: &[&str]| catch_unwind(|| check(forms, names)).is_ok();
        assert!(passes(&["{node} asks {peer}."], &["peer", "node"]));
        assert!(passes(&["One key.", "{count} keys on {node}."], &["node"]));
        assert!(!passes(&["{node} asks {peer}."], &["node"]));
        assert!(!passes(&["{node} asks."], &["node", "nodes"]));
        assert!(!passes(&["{count} keys."], &[]));
        assert!(!passes(&["{node asks."], &[]));
        assert!(!passes(&["{} asks."], &[]));
    }
}
