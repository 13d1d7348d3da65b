//! Chinese and Japanese text: no spaces between words, and full-width forms of ASCII.

/// Whether a character is Han, kana, or a full-width sign. Korean has spaces, so Hangul is not.
pub fn is_cjk(character: char) -> bool {
    matches!(
        character,
        '\u{2e80}'..='\u{312f}'
            | '\u{31f0}'..='\u{9fff}'
            | '\u{f900}'..='\u{faff}'
            | '\u{fe30}'..='\u{fe4f}'
            | '\u{ff01}'..='\u{ff60}'
            | '\u{20000}'..='\u{3ffff}'
    )
}

/// Whether a character is a letter or digit of a script with spaces. A word or a number ends at any
/// other, so `7001` stands alone in `节点7001是`.
pub fn is_word_character(character: char) -> bool {
    character.is_alphanumeric() && !is_cjk(character)
}

/// The ASCII character for a full-width form or a Unicode space; any other character is unchanged.
pub fn narrow(character: char) -> char {
    const OFFSET: u32 = '\u{ff01}' as u32 - '!' as u32;
    match character {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(character as u32 - OFFSET).unwrap_or(character),
        _ if character.is_whitespace() && !character.is_ascii() => ' ',
        _ => character,
    }
}

/// [`narrow`] for each character, so columns are unchanged.
pub fn narrowed(text: &str) -> String {
    text.chars().map(narrow).collect()
}
