//! What the importers of Canvas and Moodle require of a file, according to their sources. Each
//! check returns the grades that would be stored, as `user/item=grade`.

type Outcome = Result<Vec<String>, &'static str>;

/// The header and the rows, which must all have its length.
fn parse(file: &str) -> (Vec<String>, Vec<Vec<String>>) {
    let reader = csv::ReaderBuilder::new().has_headers(false).from_reader(file.as_bytes());
    let mut rows = reader.into_deserialize().map(Result::unwrap);
    (rows.next().unwrap(), rows.collect())
}

/// `lib/gradebook_importer.rb`. An item is the id of an assignment, or the title of a new one.
pub fn canvas(file: &str, users: &[&str]) -> Outcome {
    let (header, rows) = parse(file);
    let has = |column: usize, text| header.get(column).is_some_and(|cell| cell.contains(text));
    let has_both = has(2, "SIS User ID") && has(3, "SIS Login ID");
    let section = if has_both { 4 } else { 2 + usize::from(has(2, "SIS Login ID")) };
    if !(header.len() > 3 && has(0, "Student") && has(1, "ID") && has(section, "Section")) {
        return Err("invalid header");
    }
    let is_total = |heading: &str| {
        let has = |kind, noun| heading.contains(&format!("{kind} {noun}"));
        ["Score", "Points", "Grade"].iter().any(|noun| has("Current", noun) || has("Final", noun))
    };
    let mut grades = Vec::new();
    for row in rows.iter().filter(|row| !row[0].contains("Points Possible")) {
        let user = users.iter().find(|user| **user == row[1]).ok_or("unknown user")?;
        for heading in header[section + 1..].iter().filter(|heading| !is_total(heading)) {
            let id = heading.strip_suffix(')').and_then(|rest| rest.rsplit_once(" ("));
            let id = id.map(|(_, id)| id).filter(|id| id.parse::<u64>().is_ok());
            let first = header.iter().position(|cell| cell == heading).unwrap();
            grades.push(format!("{user}/{}={}", id.unwrap_or(heading), row[first]));
        }
    }
    Ok(grades)
}

/// `grade/import/csv/classes/load_data.php`, with the columns that the teacher maps.
pub fn moodle(file: &str, key: &str, items: &[&str], users: &[&str]) -> Outcome {
    let (header, rows) = parse(file);
    let column = |name: &str| header.iter().position(|cell| cell == name).ok_or("no such column");
    let mut grades = Vec::new();
    for row in rows {
        let user = &row[column(key)?];
        if users.iter().filter(|known| *known == user).count() != 1 {
            return Err("unknown user");
        }
        for item in items {
            let grade = &row[column(item)?];
            if grade != "-" {
                let grade = grade.parse::<f64>().ok().filter(|grade| *grade <= 100.0);
                grades.push(format!("{user}/{item}={}", grade.ok_or("bad grade")?));
            }
        }
    }
    Ok(grades)
}

/// `mod/assign/feedback/offline`, which has one item. `words` are the language's strings
/// `recordid`, `grade`, `lastmodifiedgrade` and `hiddenuser`.
pub fn worksheet(file: &str, words: [&str; 4], maximum: f64) -> Outcome {
    let (header, rows) = parse(file);
    let column = |name: &str| header.iter().position(|cell| cell == name).ok_or("invalid header");
    let (id, grade, _) = (column(words[0])?, column(words[1])?, column(words[2])?);
    let read = |row: &Vec<String>| {
        let user = row[id].strip_prefix(words[3]).ok_or("unknown user")?;
        let grade = row[grade].parse::<f64>().ok().filter(|grade| (0.0..=maximum).contains(grade));
        Ok(format!("{user}={}", grade.ok_or("bad grade")?))
    };
    rows.iter().map(read).collect()
}
