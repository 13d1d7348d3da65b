//! A class list: one name per line, or a table as a learning platform exports it.
//!
//! A table is recognized by its header row, which title rows may precede.

use std::collections::{HashMap, HashSet};

use unicode_normalization::UnicodeNormalization;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Student {
    /// The name, in Unicode NFC. After [`make_unique`], it is unique within the class, ignoring
    /// case.
    pub name: String,
    pub id: String,
    pub email: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Column {
    Name,
    First,
    Last,
    Id,
    Email,
}

/// The recognized header names of each column, in lower case and with letters and digits only.
const HEADERS: [(Column, &[&str]); 5] = [
    (Column::Name, &["name", "fullname", "student", "studentname", "students", "姓名"]),
    (Column::First, &["firstname", "givenname", "forename", "vorname", "prénom", "nombre"]),
    (Column::Last, &["lastname", "surname", "familyname", "nachname", "nom", "apellidos"]),
    (Column::Id, &["id", "idnumber", "studentid", "studentnumber", "matrikelnummer", "学号"]),
    (Column::Email, &["email", "emailaddress", "mail", "emailadresse"]),
];
const SEPARATORS: [u8; 4] = [b',', b';', b'\t', b'|'];
const TITLE_ROWS_MAX: usize = 10;

impl Student {
    pub fn named(name: &str) -> Student {
        Student { name: normalized(name), ..Student::default() }
    }
}

fn normalized(text: &str) -> String {
    let visible: String = text.nfc().filter(|it| !matches!(it, '\u{200b}' | '\u{feff}')).collect();
    visible.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Parses a class list, keeping the order of the file. The error says what to change.
pub fn read(text: &str) -> Result<Vec<Student>, String> {
    // A list that was copied from a chat may have the fences of a code block.
    let unfenced = |line| if str::starts_with(line, "```") { "\n" } else { line };
    let lines: Vec<&str> = text.split_inclusive('\n').map(unfenced).collect();
    for start in 0..lines.len().min(TITLE_ROWS_MAX + 1) {
        let candidates = SEPARATORS.map(|separator| (header(lines[start], separator), separator));
        let (columns, separator) = candidates
            .into_iter()
            .max_by_key(|(columns, _)| (columns.iter().flatten().count(), columns.len()))
            .unwrap_or_default();
        if columns.iter().flatten().any(|it| matches!(it, Column::Name | Column::Last)) {
            return table(&lines[start + 1..].concat(), separator, &columns, start + 1);
        }
    }
    let numbered = lines.iter().enumerate().filter(|(_, line)| !line.trim().is_empty());
    numbered.map(|(index, line)| listed(line.trim(), index + 1)).collect()
}

fn records(text: &str, separator: u8) -> impl Iterator<Item = csv::StringRecord> + '_ {
    let mut builder = csv::ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true);
    // Text in memory can neither fail to be read nor be invalid UTF-8.
    builder.from_reader(text.as_bytes()).into_records().flatten()
}

fn header(line: &str, separator: u8) -> Vec<Option<Column>> {
    let column = |cell: &str| {
        let word: String = cell.to_lowercase().nfc().filter(|it| it.is_alphanumeric()).collect();
        HEADERS.iter().find(|(_, words)| words.contains(&&*word)).map(|(column, _)| *column)
    };
    records(line, separator).next().unwrap_or_default().iter().map(column).collect()
}

/// Parses the rows of a table. `before` is the number of file lines that precede `text`.
fn table(
    text: &str,
    separator: u8,
    columns: &[Option<Column>],
    before: usize,
) -> Result<Vec<Student>, String> {
    let (mut students, mut ids) = (Vec::new(), HashSet::new());
    for record in records(text, separator) {
        let line = before as u64 + record.position().map_or(1, |position| position.line());
        let cell = |wanted| match columns.iter().position(|it| *it == Some(wanted)) {
            // In a single column, `Lee, Ann` is one name.
            Some(_) if columns.len() == 1 => {
                let cells: Vec<&str> = record.iter().collect();
                normalized(&cells.join(&char::from(separator).to_string()))
            }
            place => normalized(place.and_then(|place| record.get(place)).unwrap_or_default()),
        };
        if columns.len() > 1 && record.iter().skip(columns.len()).any(|it| !it.trim().is_empty()) {
            return Err(format!(
                "line {line} has more cells than the header: put a name with a comma in quotes"
            ));
        }
        let (first, whole, last) = (cell(Column::First), cell(Column::Name), cell(Column::Last));
        let name = match (first.is_empty(), last.is_empty()) {
            (true, _) if !whole.is_empty() => whole,
            // Beside a first name, `Name` may be the last name.
            (false, true) if !whole.starts_with(&first) => normalized(&format!("{first} {whole}")),
            (false, true) => whole,
            _ => normalized(&format!("{first} {last}")),
        };
        let student = Student { name, id: cell(Column::Id), email: cell(Column::Email) };
        // Canvas has a row of maximum points below its header.
        if student == Student::default() || student.name.eq_ignore_ascii_case("points possible") {
            continue;
        }
        if student.name.is_empty() {
            return Err(format!("line {line} has no name: add one, or remove the line"));
        }
        // A student in two groups has two rows.
        let key = (student.name.clone(), student.id.clone(), student.email.clone());
        if student.id.is_empty() && student.email.is_empty() || ids.insert(key) {
            students.push(student);
        }
    }
    Ok(students)
}

/// Parses one line of a list without a header. Fails if it looks like a table row.
fn listed(line: &str, number: usize) -> Result<Student, String> {
    let line = line.trim_end_matches([',', ';']);
    let unquoted = line.strip_prefix('"').and_then(|it| it.strip_suffix('"'));
    let name = unquoted.filter(|it| !it.contains('"')).unwrap_or(line);
    let is_datum = |cell: &str| cell.contains('@') || cell.trim().parse::<u64>().is_ok();
    let has_cells = name.contains([';', '\t', '|'])
        || name.contains(',') && (name.split(',').any(is_datum) || name.contains("\","));
    match has_cells {
        true => Err(format!(
            "line {number} looks like a row of a table, but there is no header: add a first row \
             that calls a column Name, or First name and Last name"
        )),
        false => Ok(Student::named(name)),
    }
}

/// Disambiguates students with the same name by appending their ID, e-mail address or a number.
/// Case is ignored, because many file systems ignore it.
pub fn make_unique(students: &mut [Student]) {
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

    fn names(text: &str) -> Vec<String> {
        let mut students = read(text).unwrap();
        make_unique(&mut students);
        students.into_iter().map(|student| student.name).collect()
    }

    #[test]
    fn a_table_is_read_with_any_separator_and_a_title() {
        let table = "First name;LAST NAME;ID number;Email address;Groups\r\n\
            Anna;M\u{fc}ller;2;a@uni.example;A\r\nAnna;Mu\u{308}ller;3;b@uni.example;B\r\n\
            Se\u{e1}n;\"O'Brien, Jr.\";5;c@uni.example;A\r\n;;;;\r\n\
            Anna;M\u{fc}ller;2;a@uni.example;B";
        let expected = ["Anna M\u{fc}ller (2)", "Anna M\u{fc}ller (3)", "Se\u{e1}n O'Brien, Jr."];
        for separator in [";", ",", "\t", "|"] {
            let table = table.replace(';', separator);
            assert_eq!(names(&table), expected, "{separator}");
            assert_eq!(names(&format!("Class of 2026\n\n{table}")), expected, "{separator}");
        }
        assert_eq!(read(table).unwrap()[1].email, "b@uni.example");
    }

    #[test]
    fn the_points_row_of_canvas_is_no_student() {
        let table = "Student,ID,SIS User ID\n    Points Possible,,\n\"Lee, Ann\",11,s1\n";
        assert_eq!(names(table), ["Lee, Ann"]);
        assert_eq!(names(&format!("```csv\n{table}```\n")), ["Lee, Ann"]);
        assert_eq!(names("Name\nLee, Ann\n\"Roe, Bo\""), ["Lee, Ann", "Roe, Bo"]);
    }

    #[test]
    fn each_line_of_a_list_is_one_student() {
        let list = "Lee, Ann\nAnn\n\nann\nAnn (2)\n\u{e9}mile\ne\u{301}mile\n";
        let expected = ["Lee, Ann", "Ann", "ann (3)", "Ann (2)", "\u{e9}mile", "\u{e9}mile (2)"];
        assert_eq!(names(list), expected);
    }

    #[test]
    fn a_table_that_cannot_be_read_is_refused_with_its_line() {
        assert!(read("Ann\nBo;Roe;7\n").unwrap_err().starts_with("line 2 looks like a row"));
        assert!(read("Name,ID\nLee, Ann,7\n").unwrap_err().starts_with("line 2 has more cells"));
        assert!(read("T\nName,ID\nAnn,1\n,7\n").unwrap_err().starts_with("line 4 has no name"));
    }
}
