//! The rows of submitted files: whose they are, and which of a file's copies counts.

use std::collections::HashMap;

use hashslot::class::split_copy_number;
use hashslot::class_list::Person;
use hashslot::terminal::sanitize;
use hashslot_core::lab::hand_in::{self, HandIn};

use super::copies::Copies;
use super::files::{SAVED_AS, Submission};
use super::table::Row;
use super::work;

const REPEATED: &str = "handed in more than once: the last file counts";

/// One saved lab, or the reason why a file has none.
struct Entry {
    /// The name in the table.
    student: String,
    /// The name by which a learning platform knows the student.
    account: Option<String>,
    lab: Result<String, String>,
    /// The number that a browser has added to the file's name; 0 without one.
    copy: usize,
    is_repeated: bool,
}

/// Returns a row for each lab. Of `a.lab` and `a (1).lab` with one lesson, only the last has one.
pub fn rows(found: Vec<Submission>, copies: &Copies) -> Vec<Row> {
    let (mut entries, mut places) = (Vec::<Entry>::new(), HashMap::new());
    for Submission { student: path, text } in found {
        let (base, copy) = split_copy_number(&path);
        let account = account_in(&path);
        let (typed, labs) = match text.and_then(|text| split(&text)) {
            Ok((typed, labs)) => (typed, labs.into_iter().map(Ok).collect()),
            Err(why) => (None, vec![Err(why)]),
        };
        // Files that have kept the page's default name may come from different students.
        let has_owner = typed.is_some() || Some(base) != SAVED_AS.strip_suffix(".lab");
        let name = |path: &str| typed.clone().or(account.clone()).unwrap_or(path.to_owned());
        for lab in labs {
            let lesson = lab.as_ref().ok().and_then(|lab| hand_in::lesson_text(lab));
            let key = lesson.filter(|_| has_owner).map(|text| (base.to_owned(), name(base), text));
            let (student, account, copy) = (name(&path), account.clone(), copy.unwrap_or(0));
            let entry = Entry { student, account, lab, copy, is_repeated: false };
            let next = entries.len();
            let Some(known) =
                entries.get_mut(key.map_or(next, |key| *places.entry(key).or_insert(next)))
            else {
                entries.push(entry);
                continue;
            };
            if entry.copy >= known.copy {
                *known = entry;
            }
            (known.student, known.is_repeated) = (name(base), true);
        }
    }
    let row = |Entry { student, account, lab, is_repeated, .. }| {
        let mut work = lab.and_then(|lab| work::read(&student, lab, copies));
        if let (Ok(work), true) = (&mut work, is_repeated) {
            work.remark.get_or_insert_with(|| REPEATED.to_owned());
        }
        Row { person: Person::named(account.as_ref().unwrap_or(&student)), student, work }
    };
    entries.into_iter().map(row).collect()
}

/// Returns the name that the student has typed into a file, and its labs.
fn split(text: &str) -> Result<(Option<String>, Vec<String>), String> {
    match text.trim_start().starts_with(hand_in::PREFIX) {
        true => HandIn::read(text).map(|work| (Some(sanitize(&work.student)), work.labs)),
        false => Ok((None, vec![text.to_owned()])),
    }
}

/// Finds the student in a path that Moodle or Canvas has made: `Ann Lee_101_assignsubmission_file`,
/// or `leeann_LATE_101_2002_work`.
fn account_in(path: &str) -> Option<String> {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let moodle = |part: &str| {
        let (name, number) = part.split_once("_assignsubmission_")?.0.rsplit_once('_')?;
        is_number(number).then(|| name.to_owned())
    };
    let canvas = |file: &str| {
        let parts: Vec<&str> = file.split('_').filter(|&part| part != "LATE").collect();
        let [name, user, submission, _, ..] = parts[..] else { return None };
        let is_name = !name.is_empty() && name.chars().all(char::is_lowercase);
        // A date, as in `work_2026_12_01`, has shorter numbers.
        let are_ids = [user, submission].iter().all(|id| is_number(id) && id.len() > 2);
        (is_name && are_ids).then(|| name.to_owned())
    };
    let mut parts = path.split(['/', '\\']);
    parts.clone().find_map(moodle).or_else(|| canvas(parts.next_back()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_student_is_found_in_the_paths_of_platforms() {
        for (path, name) in [
            ("Ann Lee_101_assignsubmission_file/hash-slots", Some("Ann Lee")),
            ("monday/张伟_7_assignsubmission_file_hash-slots", Some("张伟")),
            ("leeann_LATE_101_2002_hash-slots", Some("leeann")),
            ("ann_2026_12_01", None),
            ("ann/hash-slots", None),
        ] {
            assert_eq!(account_in(path).as_deref(), name, "{path}");
        }
    }
}
