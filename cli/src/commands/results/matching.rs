//! Finds students on the class list. An id decides; a name counts only if it can mean one student.

use std::collections::{BTreeMap, BTreeSet};

use hashslot::class_list::{self, ClassList, Person, Sheet};

use super::account::{Account, Scope};

/// A position on the class list, or the reason why there is none.
pub type Match = Result<usize, Unmatched>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unmatched {
    NotListed,
    SeveralEntries,
    SeveralAccounts,
}

impl Unmatched {
    pub fn remark(self) -> &'static str {
        match self {
            Unmatched::NotListed => "not on the class list",
            Unmatched::SeveralEntries => "several students on the class list have this name",
            Unmatched::SeveralAccounts => "several ids on the platform have this name",
        }
    }
}

pub fn find_person(list: &[Person], person: &Person) -> Match {
    let position = |person: &Person| list.iter().position(|entry| entry == person);
    if !person.is_bare() {
        let corrected = || list.iter().position(|entry| entry.is(person));
        return position(person).or_else(corrected).ok_or(Unmatched::NotListed);
    }
    match class_list::find(list, &person.name)[..] {
        [] => Err(Unmatched::NotListed),
        [found] => position(found).ok_or(Unmatched::NotListed),
        _ => Err(Unmatched::SeveralEntries),
    }
}

/// Matches all accounts at once, so that no two ids of one scope get the same entry.
pub fn find_accounts<'a>(
    list: &ClassList,
    accounts: BTreeSet<&'a Account>,
) -> BTreeMap<&'a Account, Match> {
    let mut matches = BTreeMap::new();
    for accounts in Vec::from_iter(accounts).chunk_by(|one, next| one.scope == next.scope) {
        let found = by_export(&list.sheet, accounts);
        let found = found.unwrap_or_else(|| by_name(&list.people, accounts));
        matches.extend(accounts.iter().copied().zip(found));
    }
    matches
}

/// Matches the accounts of one scope by id, if `sheet` is the platform's export for that scope.
fn by_export(sheet: &Sheet, accounts: &[&Account]) -> Option<Vec<Match>> {
    let scope = &accounts.first()?.scope;
    let (ids, groups) = match scope {
        Scope::Canvas => (sheet.canvas_id()?, None),
        Scope::Moodle(_) => sheet.worksheet().map(|columns| (columns.identifier, columns.group))?,
    };
    let cells = |column| (0..sheet.rows.len()).map(move |place| sheet.cell(place, column));
    let ids = cells(ids).map(|id| id.trim_start_matches(|letter: char| !letter.is_ascii_digit()));
    let places: BTreeMap<&str, usize> = ids.zip(0..).collect();
    // The submission of a group has the group's id, which may also be a participant's number.
    let groups: BTreeSet<&str> = groups.into_iter().flat_map(cells).collect();
    let groups: Vec<Person> = groups.into_iter().map(Person::named).collect();
    let place = |account: &&Account| match places.get(&*account.id) {
        Some(&place) if class_list::find(&groups, &account.name).is_empty() => Ok(place),
        _ => Err(Unmatched::NotListed),
    };
    let found: Vec<Match> = accounts.iter().map(place).collect();
    // The worksheet of another assignment has none of the numbers.
    (*scope == Scope::Canvas || found.iter().any(Result::is_ok)).then_some(found)
}

/// Matches the accounts of one scope with a list whose ids may be of another kind. They tell
/// namesakes apart only if they agree with the platform's for every listed name.
fn by_name(list: &[Person], accounts: &[&Account]) -> Vec<Match> {
    let place = |account: &&Account| {
        let place = find_person(list, &Person::named(&account.name))?;
        // In a list of bare names, a namesake has a number.
        let has_namesake = list.contains(&Person::named(&format!("{} (2)", list[place].name)));
        if has_namesake { Err(Unmatched::SeveralEntries) } else { Ok(place) }
    };
    let found: Vec<(&Account, Match)> = accounts.iter().map(|one| (*one, place(one))).collect();
    let mut listed = found.iter().filter(|(_, place)| *place != Err(Unmatched::NotListed));
    let has_same_ids = listed.all(|(account, _)| account.is_on(list));
    let settle = |&(account, place): &(&Account, Match)| match place {
        Err(why @ Unmatched::SeveralEntries) if has_same_ids => {
            list.iter().position(|entry| entry.id == account.id).ok_or(why)
        }
        Ok(_) if found.iter().any(|(other, at)| *at == place && other.differs_from(account)) => {
            Err(Unmatched::SeveralAccounts)
        }
        _ => place,
    };
    found.iter().map(settle).collect()
}
