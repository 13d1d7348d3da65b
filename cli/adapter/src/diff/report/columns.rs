//! Lays out two texts side by side.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Returns the rows of two columns of `width` each. The left cell is padded.
///
/// The lines of both texts begin in the same row, so that they can be compared.
pub fn side_by_side(left: &[String], right: &[String], width: usize) -> Vec<(String, String)> {
    let mut rows = Vec::new();
    for index in 0..left.len().max(right.len()) {
        let left = wrapped(left.get(index).map_or("", String::as_str), width);
        let right = wrapped(right.get(index).map_or("", String::as_str), width);

        for row in 0..left.len().max(right.len()) {
            let cell = left.get(row).map_or("", String::as_str);
            let padding = " ".repeat(width.saturating_sub(cell.width()));
            rows.push((format!("{cell}{padding}"), right.get(row).cloned().unwrap_or_default()));
        }
    }
    rows
}

/// Breaks a line between words, or inside a word that is wider than `width`.
pub fn wrapped(line: &str, width: usize) -> Vec<String> {
    let mut rows = Vec::new();
    let mut rest = line.trim_end();
    while let Some(overflow) = first_overflow(rest, width) {
        let is_between_words = rest[overflow..].starts_with(' ');
        let last_space = rest[..overflow].rfind(' ').filter(|&at| at > 0 && !is_between_words);
        let (row, tail) = rest.split_at(last_space.unwrap_or(overflow));
        rows.push(row.to_owned());
        rest = tail.strip_prefix(' ').unwrap_or(tail);
    }
    rows.push(rest.to_owned());
    rows
}

/// Returns the offset of the first character beyond `width`. The first character always fits.
fn first_overflow(text: &str, width: usize) -> Option<usize> {
    let mut used = 0;
    for (offset, character) in text.char_indices() {
        used += character.width().unwrap_or(0);
        if used > width && offset > 0 {
            return Some(offset);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_breaks_between_words_if_it_can() {
        assert_eq!(wrapped("one two three", 7), ["one two", "three"]);
        assert_eq!(wrapped("a 0123456789", 4), ["a", "0123", "4567", "89"]);
        assert_eq!(wrapped("键键键", 5), ["键键", "键"]);
        assert_eq!(wrapped("", 5), [""]);
    }
}
