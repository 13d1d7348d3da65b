//! The text behind a reply such as `"\xe5\xbc\xa0"`. redis-cli escapes every byte outside ASCII.

use hashslot_base::split_args;

/// The strings of an output line that are escaped UTF-8, decoded; `None` if it has none.
pub fn decoded_text(line: &str) -> Option<String> {
    let quoted = &line[line.find('"').filter(|_| line.contains("\\x"))?..];
    let strings = split_args(quoted).ok()?;
    let texts = strings.iter().filter_map(|bytes| std::str::from_utf8(bytes).ok());
    let texts: Vec<&str> =
        texts.filter(|text| !text.is_ascii() && !text.contains(char::is_control)).collect();
    (!texts.is_empty()).then(|| texts.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_escaped_text_is_decoded() {
        assert_eq!(decoded_text(r#"2) "a:\xe5\xbc\xa0 3""#).as_deref(), Some("a:张 3"));
        for other in [r#""book""#, r#""\xe5\xbc""#, r#""\x00\xc3\xa9""#, r#""\\xe5""#, r#""\xe5"#] {
            assert_eq!(decoded_text(other), None, "{other}");
        }
    }
}
