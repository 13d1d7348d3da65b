//! A class list, as `variant`, `class` and `results` read it.

mod encoding;
mod names;
mod table;

use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::failure::Failure;
use crate::file::shown;
pub use names::{find, is_same_name, make_unique, normalized};

/// A student on a class list. It is a part of the stored journal of a class.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Person {
    /// The name, in Unicode NFC.
    pub name: String,
    /// Empty if the list has none.
    pub id: String,
    /// Empty if the list has none.
    pub email: String,
}

impl Person {
    pub fn named(name: &str) -> Person {
        Person { name: normalized(name), ..Person::default() }
    }

    /// Whether `other` is this student, perhaps on a corrected list.
    pub fn is(&self, other: &Person) -> bool {
        let pairs = [(&self.id, &other.id), (&self.email, &other.email)];
        let known = pairs.into_iter().find(|(a, b)| !a.is_empty() && !b.is_empty());
        known.map_or_else(|| is_same_name(&self.name, &other.name), |(a, b)| a == b)
    }
}

/// Reads a list, in the order of its file. Names may repeat.
pub fn read(path: &Path) -> Result<Vec<Person>, Failure> {
    let text = encoding::read_text(path)?;
    table::parse(&text).map_err(|why| Failure::usage(format!("{}, {why}", shown(path))))
}

/// Reads a list in which no two entries are equal. Unlike [`make_unique`], this adds no id or
/// e-mail address to a name, so students may see the names.
pub fn read_distinct(path: &Path) -> Result<Vec<Person>, Failure> {
    let mut list = read(path)?;
    if list.is_empty() {
        let said = format!("{} has no students: write one name in each line", shown(path));
        return Err(Failure::usage(said));
    }
    let is_bare = |person: &Person| person.id.is_empty() && person.email.is_empty();
    let mut bare: Vec<Person> = list.iter().filter(|person| is_bare(person)).cloned().collect();
    make_unique(&mut bare);
    list.iter_mut().filter(|person| is_bare(person)).zip(bare).for_each(|(old, new)| *old = new);
    Ok(list)
}
