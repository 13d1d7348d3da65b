//! `--gradebook`: one CSV row for each student. A right answer and a reached goal are one point.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use hashslot::class_list::{self, Person};

use super::table::{Row, cell};
use super::work::Work;

/// The students, and for each of them the rows of the results.
pub struct Gradebook<'a> {
    people: Vec<Person>,
    /// The number of `people` that come from a class list; they are first.
    listed: usize,
    rows: BTreeMap<usize, Vec<&'a Row>>,
}

impl<'a> Gradebook<'a> {
    /// `list` has the entries of class lists, and `members` the students of live classes.
    pub fn new(list: &[Person], members: &[Person], rows: &'a [Row]) -> Gradebook<'a> {
        let mut book = Gradebook { people: Vec::new(), listed: 0, rows: BTreeMap::new() };
        for person in list {
            let is_new = !book.people.iter().any(|known| known.is(person));
            book.people.extend(is_new.then(|| person.clone()));
        }
        book.listed = book.people.len();
        for person in members {
            book.place_of(person);
        }
        for row in rows {
            let place = book.place_of(&row.person);
            book.rows.entry(place).or_default().push(row);
        }
        book
    }

    /// Finds or adds a student. A name that fits several entries of the list gets its own row.
    fn place_of(&mut self, person: &Person) -> usize {
        let (list, others) = self.people.split_at(self.listed);
        let entry = match class_list::find(list, &person.name)[..] {
            _ if !(person.id.is_empty() && person.email.is_empty()) => {
                list.iter().position(|entry| entry.is(person))
            }
            [found] => list.iter().position(|entry| entry == found),
            _ => None,
        };
        let other = || others.iter().position(|known| known.is(person));
        entry.or_else(|| other().map(|index| self.listed + index)).unwrap_or_else(|| {
            self.people.push(person.clone());
            self.people.len() - 1
        })
    }

    /// Writes the CSV, with a byte order mark for spreadsheets.
    pub fn write(&self, out: &mut impl Write) -> io::Result<()> {
        // A lesson's points without those of removed tasks, which only some students have.
        let mut lessons: Vec<(&str, usize)> = Vec::new();
        for work in self.rows.values().flatten().filter_map(|row| row.work.as_ref().ok()) {
            match lessons.iter_mut().find(|(title, _)| *title == work.title()) {
                Some((_, possible)) => *possible = work.tasks.len().min(*possible),
                None => lessons.push((work.title(), work.tasks.len())),
            }
        }
        let titles: String = lessons.iter().map(|(title, _)| cell(title) + ",").collect();
        write!(out, "\u{feff}name,id,email,{titles}total,possible,remark\r\n")?;
        for (place, Person { name, id, email }) in self.people.iter().enumerate() {
            let rows = self.rows.get(&place).map_or(&[][..], Vec::as_slice);
            write!(out, "{},{},{},", cell(name), cell(id), cell(email))?;
            let (mut total, mut possible) = (0, 0);
            for &(title, usual) in &lessons {
                let works = rows.iter().filter_map(|row| row.work.as_ref().ok());
                let works = works.filter(|work| work.title() == title);
                let best = works.max_by_key(|work| (work.is_verified, points(work)));
                total += best.map_or(0, points);
                possible += best.map_or(usual, |work| work.tasks.len());
                write!(out, "{},", best.map(|work| points(work).to_string()).unwrap_or_default())?;
            }
            write!(out, "{total},{possible},{}\r\n", cell(&self.remark(place, rows)))?;
        }
        Ok(())
    }

    /// What a teacher should check before using a student's row.
    fn remark(&self, place: usize, rows: &[&Row]) -> String {
        let (list, mut remarks) = (&self.people[..self.listed], BTreeSet::new());
        if place >= self.listed && !list.is_empty() {
            remarks.insert(match class_list::find(list, &self.people[place].name).len() {
                0 => "not on the class list",
                _ => "several students on the class list have this name",
            });
        }
        remarks.extend(rows.is_empty().then_some("no work"));
        for row in rows {
            match &row.work {
                Ok(work) if work.is_verified => remarks.extend(work.remark.as_deref()),
                Ok(_) => remarks.extend(["unverified: name your lessons with --lessons"]),
                Err(why) => remarks.extend([why.as_str()]),
            }
        }
        Vec::from_iter(remarks).join("; ")
    }
}

fn points(work: &Work) -> usize {
    work.tasks.iter().filter(|task| task.is_right == Some(true)).count()
}
