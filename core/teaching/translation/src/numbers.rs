//! The numbers of a text, by value: `16,384` equals `16384`, and `three` equals `3` and `三`.

use std::collections::BTreeSet;

/// The English number words, from 0.
const WORDS: [&str; 21] = [
    "zero",
    "one",
    "two",
    "three",
    "four",
    "five",
    "six",
    "seven",
    "eight",
    "nine",
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
    "twenty",
];
/// The words after a number that multiply it.
const FACTORS: [(&str, f64); 5] =
    [("thousand", 1e3), ("million", 1e6), ("billion", 1e9), ("万", 1e4), ("亿", 1e8)];
const HAN_DIGITS: &str = "零一二三四五六七八九";

/// A number in thousandths, so that it can be compared exactly.
pub type Value = u128;

/// Converts a whole number.
pub const fn value(whole: usize) -> Value {
    whole as Value * 1000
}

/// The numbers that are written in digits.
pub fn in_digits(text: &str) -> BTreeSet<Value> {
    let mut values = BTreeSet::new();
    let mut rest = text;
    while let Some(start) = rest.find(|letter: char| letter.is_ascii_digit()) {
        let (number, after) = split_number(&rest[start..]);
        let factor = FACTORS.iter().find(|(word, _)| after.trim_start().starts_with(word));
        let number = number.parse::<f64>().unwrap_or_default() * factor.map_or(1.0, |row| row.1);
        values.insert((number * 1000.0).round() as Value);
        rest = after;
    }
    values
}

/// Splits off a number with thousands separators and decimals, and drops the separators.
fn split_number(text: &str) -> (String, &str) {
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    let mut end = digits(text);
    while text[end..].strip_prefix(',').is_some_and(|rest| digits(rest) == 3) {
        end += ",000".len();
    }
    if let Some(decimals @ 1..) = text[end..].strip_prefix('.').map(digits) {
        end += 1 + decimals;
    }
    (text[..end].replace(',', ""), &text[end..])
}

/// The numbers up to 20 that are written as English words.
pub fn in_english_words(text: &str) -> BTreeSet<Value> {
    let words = text.split(|letter: char| !letter.is_ascii_alphabetic());
    let number = |word: &str| WORDS.iter().position(|known| known.eq_ignore_ascii_case(word));
    words.filter_map(number).map(value).collect()
}

/// The numbers below 100 that are written in Han numerals.
pub fn in_han_numerals(text: &str) -> BTreeSet<Value> {
    let digit = |letter: char| HAN_DIGITS.chars().position(|known| known == letter);
    let mut values = BTreeSet::new();
    for numeral in text.split(|letter| letter != '十' && digit(letter).is_none()) {
        match numeral.split_once('十') {
            Some((tens, ones)) => {
                let tens = tens.chars().next_back().and_then(digit).unwrap_or(1);
                values.insert(value(tens * 10 + ones.chars().next().and_then(digit).unwrap_or(0)));
            }
            None => values.extend(numeral.chars().filter_map(digit).map(value)),
        }
    }
    values
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_found_by_its_value() {
        assert_eq!(in_digits("16,384 or 1,2"), [16384, 1, 2].map(value).into());
        assert_eq!(in_digits("1.5 million."), in_digits("150 万"));
        assert_eq!(in_english_words("Twelve of often"), [value(12)].into());
        assert_eq!(in_han_numerals("十二个，二十，三四台"), [12, 20, 3, 4].map(value).into());
    }
}
