//! The rows of submitted files: whose they are, and which of a file's copies counts.

use std::collections::HashMap;

use hashslot::class::split_copy_number;
use hashslot::class_list::Person;
use hashslot::terminal::sanitize;
use hashslot_core::lab::hand_in::{self, HandIn};

use super::account::{self, Account};
use super::copies::Copies;
use super::files::{SAVED_AS, Submission};
use super::table::Row;
use super::work;

const REPEATED: &str = "handed in more than once: the last file counts";

/// One saved lab, or the reason why a file has none.
struct Entry {
    /// The name in the table.
    student: String,
    account: Option<Account>,
    lab: Result<String, String>,
    /// The number that a browser has added to the file's name; 0 without one.
    copy: usize,
    is_repeated: bool,
}

/// Returns a row for each lab. Of `a.lab` and `a (1).lab` with one lesson, only the last has one.
pub fn rows(found: Vec<Submission>, list: &[Person], copies: &Copies) -> Vec<Row> {
    let accounts = account::of_paths(&Vec::from_iter(found.iter().map(|file| &*file.path)), list);
    let (mut entries, mut places) = (Vec::<Entry>::new(), HashMap::new());
    for (Submission { student: path, text, .. }, account) in found.into_iter().zip(accounts) {
        let (base, copy) = split_copy_number(&path);
        let (typed, labs) = match text.and_then(|text| split(&text)) {
            Ok((typed, labs)) => (typed, labs.into_iter().map(Ok).collect()),
            Err(why) => (None, vec![Err(why)]),
        };
        // Files that have kept the page's default name may come from different students.
        let owner = typed.or(account.as_ref().map(|account| account.name.clone()));
        let has_owner = owner.is_some() || Some(base) != SAVED_AS.strip_suffix(".lab");
        let name = |path: &str| owner.clone().unwrap_or(path.to_owned());
        let id = account.as_ref().map(|account| account.id.clone());
        for lab in labs {
            let lesson = lab.as_ref().ok().and_then(|lab| hand_in::lesson_text(lab));
            let key = lesson
                .filter(|_| has_owner)
                .map(|text| (base.to_owned(), name(base), id.clone(), text));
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
        let person = Person::named(account.as_ref().map_or(&student, |account| &account.name));
        Row { student, person, account, work }
    };
    label_namesakes(&mut entries);
    entries.into_iter().map(row).collect()
}

/// Adds the id to each name that several accounts share.
fn label_namesakes(entries: &mut [Entry]) {
    let mut accounts: HashMap<String, Vec<Account>> = HashMap::new();
    for entry in &*entries {
        accounts.entry(entry.student.clone()).or_default().extend(entry.account.clone());
    }
    for Entry { student, account, .. } in entries {
        let Some(account) = account else { continue };
        if accounts[&*student].iter().any(|other| other.differs_from(account)) {
            *student = account.label(student);
        }
    }
}

/// Returns the name that the student has typed into a file, and its labs.
fn split(text: &str) -> Result<(Option<String>, Vec<String>), String> {
    match text.trim_start().starts_with(hand_in::PREFIX) {
        true => HandIn::read(text).map(|work| (Some(sanitize(&work.student)), work.labs)),
        false => Ok((None, vec![text.to_owned()])),
    }
}
