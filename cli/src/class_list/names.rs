//! Compares names as people type them, and makes the names of a list unique.

use std::collections::HashMap;

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use super::Person;

/// Returns the text in NFC, with single spaces and without invisible characters.
pub fn normalized(text: &str) -> String {
    let is_visible = |letter: &char| !matches!(letter, '\u{200b}' | '\u{feff}');
    let visible: String = text.nfc().filter(is_visible).collect();
    visible.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Whether two texts differ only in case, spacing, or the width of their letters.
pub fn is_same_name(one: &str, other: &str) -> bool {
    fn letters(text: &str) -> impl Iterator<Item = char> {
        text.nfkc().filter(|letter| !letter.is_whitespace()).flat_map(char::to_lowercase)
    }
    letters(one).eq(letters(other))
}

/// Returns the entries that a typed text can mean. An id or e-mail address comes first, then the
/// same name, and then a name with other accents, punctuation, or order of its words.
pub fn find<'a>(list: &'a [Person], typed: &str) -> Vec<&'a Person> {
    let is_key = |key: &String| !key.is_empty() && is_same_name(key, typed);
    let wanted = words(typed);
    let tests: [&dyn Fn(&Person) -> bool; 3] = [
        &|person| is_key(&person.id) || is_key(&person.email),
        &|person| is_same_name(&person.name, typed),
        &|person| is_similar(&words(&person.name), &wanted),
    ];
    let found = |test: &dyn Fn(&Person) -> bool| list.iter().filter(|one| test(one)).collect();
    tests.into_iter().map(found).find(|found: &Vec<_>| !found.is_empty()).unwrap_or_default()
}

/// The words of a name, in lower case and without accents.
fn words(name: &str) -> Vec<String> {
    let plain: String = name.nfkd().filter(|&letter| !is_combining_mark(letter)).collect();
    let words = plain.split(|letter: char| !letter.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// Whether the words spell the same text, from any word on: `Lee, Ann` and `annlee`.
fn is_similar(one: &[String], other: &[String]) -> bool {
    let spells = |words: &[String], text: &str| {
        (0..words.len()).any(|start| [&words[start..], &words[..start]].concat().concat() == text)
    };
    let (first, second) = (one.concat(), other.concat());
    first.len() == second.len() && (spells(one, &second) || spells(other, &first))
}

/// Disambiguates students with the same name by appending their ID, e-mail address or a number.
/// Case is ignored, because many file systems ignore it.
pub fn make_unique(students: &mut [Person]) {
    let mut counts: HashMap<String, usize> = HashMap::new();
    students.iter().for_each(|it| *counts.entry(it.name.to_lowercase()).or_default() += 1);
    let mut numbers: HashMap<String, usize> = HashMap::new();
    for student in students.iter_mut().filter(|it| counts[&it.name.to_lowercase()] > 1) {
        if let Some(mark) = [&student.id, &student.email].into_iter().find(|it| !it.is_empty()) {
            student.name = format!("{} ({mark})", student.name);
        }
        let plain = student.name.clone();
        let number = numbers.entry(plain.to_lowercase()).or_default();
        *number += 1;
        while *number > 1 {
            student.name = format!("{plain} ({number})");
            if !counts.contains_key(&student.name.to_lowercase()) {
                break;
            }
            *number += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_student_is_found_by_name_id_or_email() {
        let person = |name: &str, id: &str| Person {
            name: name.to_owned(),
            id: id.to_owned(),
            email: format!("s{id}@uni.example"),
        };
        let list = [("García, José", "1"), ("张伟", "2"), ("张伟", "3"), ("Jose Garcia Ruiz", "4")]
            .map(|(name, id)| person(name, id));
        let ids = |typed| Vec::from_iter(find(&list, typed).iter().map(|found| &*found.id));
        for typed in ["jose garcia", "GARCÍA,  JOSÉ", "garciajose", "１", "S1@uni.example"] {
            assert_eq!(ids(typed), ["1"], "{typed}");
        }
        assert_eq!([ids("张 伟"), ids("伟 张")], [["2", "3"], ["2", "3"]]);
        assert!(ids("Jose").is_empty() && ids("").is_empty());
    }
}
