//! A class continues from the journal that a released version wrote.

use std::fs;
use std::path::Path;

use hashslot_core::lab::class::{Lead, Message, Pace, Request, Vote};
use hashslot_tests::class::{ClassServer, LESSON, PREDICTION, QUIZ, vote};
use serde::{Deserialize, Serialize};

use super::{assert_state, new_release, read, stored};

/// The state of a class after its journal was replayed.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct ClassState {
    lead: Lead,
    /// The name and the votes of each student.
    students: Vec<(String, Vec<Vote>)>,
}

#[test]
fn a_class_continues_from_its_journal() {
    let mut server = ClassServer::start();
    if let Some(folder) = new_release() {
        store_journal(&server, &folder.join("classes"));
    }
    let journals = stored("classes", "journal");
    assert!(journals.len() >= 2, "{journals:?}");
    for path in journals {
        server.kill();
        fs::copy(&path, server.folder().join(".journal")).unwrap();
        // The teacher's place counts only in a lesson of the class.
        let lesson = fs::read_to_string(path.with_extension("md"));
        fs::write(server.home.path().join("lesson.md"), lesson.as_deref().unwrap_or(LESSON))
            .unwrap();
        server.restart_with(&["--port", "0"]);
        let identity: serde_json::Value =
            serde_json::from_str(read(&path).lines().nth(1).unwrap()).unwrap();
        server.code = identity["class"]["code"].as_str().unwrap().to_owned();
        let secret = identity["class"]["secret"].as_str().unwrap().to_owned();

        let mut teacher = server.connect();
        let welcome = teacher.ask(&Request::Teach { secret });
        assert!(matches!(welcome, Message::Teaching(_)), "{welcome:?}");
        let overview = teacher.overview(|_| true);
        let rows = overview.roster.into_iter().enumerate();
        let students = rows.map(|(number, row)| (row.name, server.student(number).1)).collect();
        assert_state(&path, &ClassState { lead: overview.lead, students });
    }
}

/// Holds a short class with every kind of record, and copies its journal and lesson into `folder`.
fn store_journal(server: &ClassServer, folder: &Path) {
    let mut teacher = server.teacher();
    let ((mut first, _), (mut second, _)) = (server.student(0), server.student(1));
    assert_eq!(first.ask(&Request::Vote(vote(PREDICTION, &[0]))), Message::Done);
    assert_eq!(first.ask(&Request::Vote(vote(PREDICTION, &[2]))), Message::Done);
    assert_eq!(teacher.ask(&Request::SetPace(Pace::Own)), Message::Done);
    let answer = Vote { is_final: true, ..vote(QUIZ, &[0, 1]) };
    assert_eq!(second.ask(&Request::Vote(answer)), Message::Done);
    fs::create_dir_all(folder).unwrap();
    fs::write(folder.join("two-students.md"), LESSON).unwrap();
    fs::copy(server.folder().join(".journal"), folder.join("two-students.journal")).unwrap();
}
