//! `hashslot site`: its warnings, and its output directory.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use hashslot_core::lab::authoring::NEW_LESSON;
use hashslot_tests::binary;

fn site(folder: &Path, args: &[&str]) -> Output {
    Command::new(binary()).arg("site").args(args).current_dir(folder).output().unwrap()
}

#[test]
fn warnings_are_printed_and_fail_nothing() {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("course")).unwrap();
    let lesson = format!("{NEW_LESSON}```quizz\nWhich?\n( ) a\n(x) b\n```\n");
    fs::write(folder.path().join("course/mine.md"), lesson).unwrap();
    let output = site(folder.path(), &["course", "--out", "public"]);
    let warnings = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{warnings}");
    assert_eq!(warnings.matches("warning: students see this block as text").count(), 1);
    assert_eq!(warnings.matches("warning: this is still a sample text").count(), 4);
}

#[test]
fn a_site_is_not_written_over_other_files() {
    let folder = tempfile::tempdir().unwrap();
    let out = folder.path().join("no site");
    fs::create_dir(&out).unwrap();
    fs::write(out.join("thesis.txt"), "mine").unwrap();
    let output = site(folder.path(), &["--out", "no site"]);
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(error.contains("name a new folder"), "{error}");
    assert_eq!(fs::read_dir(&out).unwrap().count(), 1);
}
