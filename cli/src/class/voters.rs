//! The votes in the journal of a class, for the results of students who have not handed in.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use super::folder::JOURNAL;
use super::journal::{self, Record};
use crate::failure::Failure;
use crate::file::shown;

/// One student's votes in one lesson.
pub struct Voter {
    pub name: String,
    /// The lesson's storage key.
    pub lesson: String,
    /// The chosen options, by the block of their question.
    pub votes: BTreeMap<usize, Vec<usize>>,
}

/// Reads the votes that count; none if `path` is not the folder of a class. The class may still
/// be running.
pub fn read(path: &Path) -> Result<Vec<Voter>, Failure> {
    let file = path.join(JOURNAL);
    let failed = |why: String| Failure::usage(format!("{} cannot be read: {why}", shown(&file)));
    let bytes = match fs::read(&file) {
        Err(it) if matches!(it.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            Vec::new()
        }
        read => read.map_err(|error| failed(error.to_string()))?,
    };
    let (mut names, mut all) = (Vec::new(), BTreeMap::<_, BTreeMap<_, _>>::new());
    for record in journal::parse(&bytes).map_err(failed)?.0 {
        match record {
            Record::Student { name, .. } => names.push(name),
            Record::Vote { student, vote } => {
                all.entry((student, vote.lesson)).or_default().insert(vote.block, vote.options);
            }
            Record::Class(_) | Record::Lead(_) => {}
        }
    }
    let voter = |((student, lesson), votes): ((usize, _), _)| Voter {
        name: names[student].clone(),
        lesson,
        votes,
    };
    Ok(all.into_iter().map(voter).collect())
}
