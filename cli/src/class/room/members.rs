//! Student authentication, and the teacher's changes to the roster.
//!
//! Students see these refusals, and the teacher's may be on the projector. So none has an id or an
//! e-mail address.

use hashslot_core::lab::class::{Credentials, StudentChange};
use hashslot_core::lab::hand_in::NAME_MAX;

use super::{Outcome, Room, is_same};
use crate::class::journal::Record;
use crate::class::ledger::{Status, Student};
use crate::class_list::{self, Person, is_same_name};

const STUDENTS_MAX: usize = 500;
const TOKEN_LENGTHS: std::ops::RangeInclusive<usize> = 32..=64;

const WRONG_CODE: &str = "This is not the code of the class. Look at the projector, and try again.";
const NAME_TAKEN: &str = "Somebody in the class has this name. If that is you, ask your teacher to \
    release your place, and join again. If not, add a letter or a number.";
const REMOVED: &str = "Your teacher has removed you from this class.";
const AMBIGUOUS: &str = "Several students on the class list have this name. Type the student \
    number or the e-mail address instead.";
const NOT_LISTED: &str = "The class list does not have this number or address. Type the name.";

impl Room {
    pub(super) fn join(
        &mut self,
        Credentials { code, token, name }: Credentials,
    ) -> Outcome<usize> {
        if !is_same_name(&code, &self.identity.code) {
            return Err(WRONG_CODE.to_owned());
        }
        let has_token = |student: &Student| student.tokens.iter().any(|own| is_same(own, &token));
        if let Some(known) = self.ledger.students.iter().position(has_token) {
            return self.ledger.students[known].is_member().then_some(known).ok_or(REMOVED.into());
        }
        if !TOKEN_LENGTHS.contains(&token.len()) {
            return Err("A token has 32 to 64 random characters. Reload the page.".to_owned());
        }
        let (name, person) = self.identify(&name)?;
        match self.holder(&name, person.as_ref()) {
            Some(student) if self.ledger.students[student].status == Status::Released => {
                self.presence.remove(&student);
                self.record(Record::Device { student, token });
                Ok(student)
            }
            Some(student) => {
                self.presence.entry(student).or_default().is_claimed = true;
                Err(NAME_TAKEN.to_owned())
            }
            None if self.ledger.students.len() >= STUDENTS_MAX => {
                Err(format!("The class is full: it has {STUDENTS_MAX} students."))
            }
            None => {
                self.record(Record::Student { token, name, person });
                Ok(self.ledger.students.len() - 1)
            }
        }
    }

    pub(super) fn manage(&mut self, student: usize, change: StudentChange) -> Outcome {
        let find = |number| {
            let number = self.ledger.resolve(number);
            let found = self.ledger.students.get(number).map(|student| (number, student));
            found.ok_or("The class has no such student. Reload the page.")
        };
        let (student, known) = find(student)?;
        let is_other = |holder: Option<usize>| holder.is_some_and(|holder| holder != student);
        let record = match change {
            StudentChange::Release
                if !known.is_member()
                    && is_other(self.holder(&known.name, known.person.as_ref())) =>
            {
                return Err("Another student has this name now. Rename that one first.".to_owned());
            }
            StudentChange::Release => Record::Released { student },
            StudentChange::Remove => Record::Removed { student },
            StudentChange::MergeInto(into) => match find(into)? {
                (into, other) if other.is_member() => Record::Merged { student, into },
                _ => return Err("That student is removed. Bring them back first.".to_owned()),
            },
            StudentChange::Rename(typed) => {
                let (name, person) = self.identify(&typed)?;
                if is_other(self.holder(&name, person.as_ref())) {
                    let hint = "Another student has this name. If they are one person, merge them.";
                    return Err(hint.to_owned());
                }
                Record::Renamed { student, name, person }
            }
        };
        self.presence.entry(student).or_default().is_claimed = false;
        self.record(record);
        Ok(())
    }

    /// Returns the name for what was typed, and its entry on the class list.
    fn identify(&self, typed: &str) -> Outcome<(String, Option<Person>)> {
        let (name, list) = (class_list::normalized(typed), &self.ledger.list);
        if !name.contains(char::is_alphanumeric) || name.contains(char::is_control) {
            return Err("Type your name, with letters or digits.".to_owned());
        } else if name.chars().count() > NAME_MAX {
            return Err(format!("A name has at most {NAME_MAX} characters. Type a shorter one."));
        }
        let is_private = name.contains('@') || !name.contains(char::is_alphabetic);
        match class_list::find(list, &name)[..] {
            [person] => Ok((person.name.clone(), Some(person.clone()))),
            [] if is_private && !list.is_empty() => Err(NOT_LISTED.to_owned()),
            [] => Ok((name, None)),
            _ => Err(AMBIGUOUS.to_owned()),
        }
    }

    /// The student who is this person, or who has this name where that is all that is known.
    fn holder(&self, name: &str, person: Option<&Person>) -> Option<usize> {
        let is_holder = |student: &Student| match student.person.as_ref().zip(person) {
            Some((own, other)) => own == other,
            None => is_same_name(&student.name, name),
        };
        self.ledger.members().find(|(_, student)| is_holder(student)).map(|(number, _)| number)
    }
}
