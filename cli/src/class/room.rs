//! The state of a class, and the rules for who may change what. It does no I/O.

use std::time::Instant;

use hashslot_core::lab::LINK_LEAD;
use hashslot_core::lab::class::{Credentials, Lead, Place, Request, Vote};
use hashslot_core::lab::hand_in::{HandIn, LABS_MAX, NAME_MAX};
use hashslot_core::lesson::Marks;

use super::folder::ClassFolder;
use super::journal::{Identity, Record};
use super::syllabus::{Syllabus, options_of};
use crate::serve::http::constant_time_eq;

const STUDENTS_MAX: usize = 500;
const TOKEN_LENGTHS: std::ops::RangeInclusive<usize> = 32..=64;

const WRONG_SECRET: &str = "This is not the teacher's link of this class. To get the link, start \
    the class again with --no-open.";
const WRONG_CODE: &str = "This is not the code of the class. Look at the projector, and try again.";
const NAME_TAKEN: &str = "Somebody in the class has this name. Add a letter or a number.";
const TOO_LATE: &str = "Your vote came after the end of the voting, so it is not counted.";
const NO_LESSON: &str = "The class does not have this lesson any more. Reload the page.";
const NOT_YOURS: &str = "This request is not allowed for you.";

/// A class: what its journal holds, and where its students are.
pub struct Room {
    pub syllabus: Syllabus,
    identity: Identity,
    pub lead: Lead,
    pub students: Vec<Student>,
    /// The changes that are not in the journal yet.
    unsaved: Vec<Record>,
}

#[derive(Default)]
pub struct Student {
    token: String,
    pub name: String,
    /// At most one for each question.
    pub votes: Vec<Vote>,
    /// The last reported place, and since when the student is in its block.
    pub place: Option<(Place, Instant)>,
    pub wants_help: bool,
    pub has_handed_in: bool,
}

/// An authenticated participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Member {
    Teacher,
    /// An index into [`Room::students`].
    Student(usize),
}

/// The error is a sentence for the sender. A refused request changes nothing.
type Outcome<T = ()> = Result<T, String>;

impl Room {
    pub fn restore(
        syllabus: Syllabus,
        identity: Identity,
        records: Vec<Record>,
        folder: &ClassFolder,
    ) -> Room {
        let (lead, students, unsaved) = Default::default();
        let mut room = Room { syllabus, identity, lead, students, unsaved };
        records.into_iter().for_each(|record| room.apply(record));
        for (number, student) in room.students.iter_mut().enumerate() {
            student.has_handed_in = folder.has_work_of(number, &student.name);
        }
        // The teacher may have edited the lesson, which gives it another key.
        room.lead.place.take_if(|place| room.syllabus.find(&place.lesson).is_none());
        room
    }

    /// Handles the first request of a connection.
    pub fn enter(&mut self, request: Request) -> Outcome<Member> {
        match request {
            Request::Teach { secret } if is_same(&secret, &self.identity.secret) => {
                Ok(Member::Teacher)
            }
            Request::Teach { .. } => Err(WRONG_SECRET.to_owned()),
            Request::Join(credentials) => self.join(credentials).map(Member::Student),
            _ => Err("Join the class first.".to_owned()),
        }
    }

    /// Handles a later request, other than a student's `HandIn`.
    pub fn handle(&mut self, member: Member, request: Request, now: Instant) -> Outcome {
        match (member, request) {
            (_, Request::Ping) => {}
            (_, Request::Move(place)) if self.syllabus.find(&place.lesson).is_none() => {
                return Err(NO_LESSON.to_owned());
            }
            (Member::Teacher, Request::Move(place)) => {
                self.set_lead(Lead { place: Some(place), pace: self.lead.pace });
            }
            (Member::Teacher, Request::SetPace(pace)) => {
                // Time spent waiting for the teacher does not make a student stuck.
                let places = self.students.iter_mut().filter_map(|it| it.place.as_mut());
                places.filter(|_| pace != self.lead.pace).for_each(|(_, since)| *since = now);
                self.set_lead(Lead { pace, place: self.lead.place.clone() });
            }
            (Member::Student(student), Request::Move(place)) => {
                let known = &mut self.students[student].place;
                let is_same_block =
                    |it: &Place| it.lesson == place.lesson && it.block == place.block;
                let since = known.take().filter(|it| is_same_block(&it.0)).map_or(now, |it| it.1);
                *known = Some((place, since));
            }
            (Member::Student(student), Request::Help { is_wanted }) => {
                self.students[student].wants_help = is_wanted;
            }
            (Member::Student(student), Request::Vote(vote)) => self.vote(student, vote)?,
            _ => return Err(NOT_YOURS.to_owned()),
        }
        Ok(())
    }

    /// Returns the file for a student's labs, under the name with which the student joined.
    pub fn work_of(&self, student: usize, labs: Vec<String>) -> Outcome<HandIn> {
        let is_lab = |lab: &String| {
            lab.starts_with(LINK_LEAD) && lab.bytes().all(|it| it.is_ascii_graphic())
        };
        let most = self.syllabus.lessons.len().min(LABS_MAX);
        match (1..=most).contains(&labs.len()) && labs.iter().all(is_lab) {
            true => Ok(HandIn { student: self.students[student].name.clone(), labs }),
            false => Err("There is nothing to hand in. Begin a lesson of the class.".to_owned()),
        }
    }

    /// Takes the records that must be on disk before anybody learns of the last requests.
    pub fn take_unsaved(&mut self) -> Vec<Record> {
        std::mem::take(&mut self.unsaved)
    }

    fn join(&mut self, Credentials { code, token, name }: Credentials) -> Outcome<usize> {
        let code: String = code.split_whitespace().collect();
        if !is_same(&code.to_uppercase(), &self.identity.code) {
            return Err(WRONG_CODE.to_owned());
        }
        if let Some(known) = self.students.iter().position(|it| is_same(&it.token, &token)) {
            return Ok(known);
        }
        let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
        let lower = name.to_lowercase();
        if !TOKEN_LENGTHS.contains(&token.len()) {
            return Err("A token has 32 to 64 random characters. Reload the page.".to_owned());
        } else if !name.contains(char::is_alphanumeric) || name.contains(char::is_control) {
            return Err("Type your name, with letters or digits.".to_owned());
        } else if name.chars().count() > NAME_MAX {
            return Err(format!("A name has at most {NAME_MAX} characters. Type a shorter one."));
        } else if self.students.iter().any(|it| it.name.to_lowercase() == lower) {
            return Err(NAME_TAKEN.to_owned());
        } else if self.students.len() >= STUDENTS_MAX {
            return Err(format!("The class is full: it has {STUDENTS_MAX} students."));
        }
        self.record(Record::Student { token, name });
        Ok(self.students.len() - 1)
    }

    fn vote(&mut self, student: usize, vote: Vote) -> Outcome {
        let lesson = self.syllabus.find(&vote.lesson).ok_or(NO_LESSON)?;
        let fits = |(count, marks)| {
            vote.options.is_sorted_by(|a, b| a < b)
                && vote.options.iter().all(|&option| option < count)
                && (marks == Marks::Several || vote.options.len() <= 1)
        };
        if !lesson.blocks.get(vote.block).and_then(options_of).is_some_and(fits) {
            return Err("This vote does not fit the question. Reload the page.".to_owned());
        }
        let mut votes = self.students[student].votes.iter();
        let earlier = votes.find(|it| it.is_for(&vote.lesson, vote.block));
        // A resent vote is acknowledged even after the voting has ended.
        if earlier == Some(&vote) {
            return Ok(());
        }
        if earlier.is_some_and(|it| it.is_final) {
            return Err("You have answered this before. Your first answer counts.".to_owned());
        }
        let is_closed =
            self.lead.followed().is_some_and(|place| match place.lesson == vote.lesson {
                true => place.has_revealed(vote.block),
                false => !vote.is_final,
            });
        if is_closed {
            return Err(TOO_LATE.to_owned());
        }
        self.record(Record::Vote { student, vote });
        Ok(())
    }

    fn set_lead(&mut self, lead: Lead) {
        if lead != self.lead {
            self.record(Record::Lead(lead));
        }
    }

    fn record(&mut self, record: Record) {
        self.unsaved.push(record.clone());
        self.apply(record);
    }

    fn apply(&mut self, record: Record) {
        match record {
            Record::Class(_) => {}
            Record::Student { token, name } => {
                self.students.push(Student { token, name, ..Student::default() });
            }
            Record::Vote { student, vote } => {
                let votes = &mut self.students[student].votes;
                votes.retain(|it| !it.is_for(&vote.lesson, vote.block));
                votes.push(vote);
            }
            Record::Lead(lead) => self.lead = lead,
        }
    }
}

fn is_same(given: &str, secret: &str) -> bool {
    constant_time_eq(given.as_bytes(), secret.as_bytes())
}
