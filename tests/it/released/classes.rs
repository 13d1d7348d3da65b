//! A class continues from the journal that a released version wrote.

use std::fs;
use std::path::Path;
use std::process::Command;

use hashslot_core::lab::class::{Lead, Message, Pace, Request, Vote};
use hashslot_tests::class::{ClassServer, LESSON, PREDICTION, QUIZ, vote};
use hashslot_tests::{binary, root};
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

/// The journal has two students' votes on the first question. Ann's hand-in has all answers.
#[test]
fn a_released_journal_and_hand_in_give_the_marks_without_more_options() {
    let mut server = ClassServer::start();
    server.kill();
    let release = root().join("tests/released/3bca6030");
    fs::copy(release.join("classes/class-1.journal"), server.folder().join(".journal")).unwrap();
    let lab = read(&release.join("links/end-of-redirects.txt"));
    let file = server.folder().join("001-Ann-Lee.lab");
    fs::write(&file, format!("hashslot course 1\nstudent Ann Lee\n{lab}")).unwrap();
    let alone = Command::new(binary()).arg("results").arg(file).arg("--json").output().unwrap();
    let alone: serde_json::Value = serde_json::from_slice(&alone.stdout).unwrap();
    let before = server.results(&["--json"]);
    let rows: Vec<serde_json::Value> =
        before.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let tasks = |row: &serde_json::Value| row["work"]["tasks"].as_array().unwrap().clone();
    assert_eq!([&rows[0]["student"], &rows[1]["student"]], ["Ann Lee", "Zo\u{eb}"]);
    assert_eq!(tasks(&rows[0])[1..], tasks(&alone)[1..]);
    assert_ne!(tasks(&rows[0])[0]["chosen"], tasks(&rows[1])[0]["chosen"]);
    assert!(rows.iter().all(|row| tasks(row)[0]["is_right"].is_boolean()));

    server.restart_with(&["--port", "0"]);
    assert_eq!(server.results(&["--json"]), before);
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
