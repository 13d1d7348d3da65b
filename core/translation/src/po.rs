//! Reads a PO file.

use polib::catalog::Catalog;
use polib::po_file;

/// The reason why a PO file cannot be read.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum PoError {
    /// The 1-based line is neither a comment, nor a string with an optional keyword.
    #[error("line {0}: write the text between straight double quotes, as in msgstr \"...\"")]
    Unquoted(usize),
    /// The header or an escape is wrong.
    #[error("{0}")]
    Invalid(String),
}

/// Parses a PO file, which may have a byte order mark, any line ends, and indented lines.
pub fn parse(text: &str) -> Result<Catalog, PoError> {
    let (mut clean, mut is_in_string) = (String::with_capacity(text.len()), false);
    for (line, number) in text.trim_start_matches('\u{feff}').lines().map(str::trim).zip(1..) {
        // `polib` panics on a string without quotes or keyword, and on an empty first comment.
        let is_text = !line.is_empty() && !line.starts_with('#');
        if is_text && !(starts_string(line) || (is_in_string && is_quoted(line))) {
            return Err(PoError::Unquoted(number));
        }
        is_in_string = is_text;
        if line != "#" {
            clean.extend([line, "\n"]);
        }
    }
    let parsed = po_file::parse_from_reader(clean.as_bytes());
    parsed.map_err(|error| PoError::Invalid(error.to_string()))
}

fn starts_string(line: &str) -> bool {
    line.split_once(' ').is_some_and(|(keyword, string)| {
        let is_form =
            matches!(keyword.strip_prefix("msgstr[").map(str::as_bytes), Some([b'0'..=b'9', b']']));
        (is_form || ["msgctxt", "msgid", "msgid_plural", "msgstr"].contains(&keyword))
            && is_quoted(string)
    })
}

fn is_quoted(text: &str) -> bool {
    text.strip_prefix('"').is_some_and(|rest| rest.ends_with('"'))
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str =
        "msgid \"\"\nmsgstr \"Language: zh\\n\"\n\nmsgid \"Hint\"\nmsgstr \"提示\"\n";

    #[test]
    fn a_file_from_windows_with_an_empty_comment_has_the_same_entries() {
        let catalog = parse(&format!("\u{feff}#\r\n{}", FILE.replace('\n', " \r\n"))).unwrap();
        assert_eq!(catalog.find_message(None, "Hint", None).unwrap().msgstr().unwrap(), "提示");
    }

    #[test]
    fn a_wrong_quote_is_reported_with_its_line() {
        for wrong in ["\"提示", "“提示”", "\"", "提示\""] {
            assert_eq!(parse(&FILE.replace("\"提示\"", wrong)).err(), Some(PoError::Unquoted(5)));
        }
    }
}
