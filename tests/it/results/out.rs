//! `--out` of `results`, and of the other commands that write one file.

use std::fs;

use hashslot_tests::root;
use tempfile::tempdir;

use super::{LESSON, run, text};

#[test]
fn out_gets_what_would_be_printed_and_replaces_no_file() {
    let lab = root().join("tests/released/6928b8e/results/ann.lab");
    for args in [["results", lab.to_str().unwrap(), "--csv"], ["events", LESSON, "--json"]] {
        let folder = tempdir().unwrap();
        let path = folder.path().join("a");
        let write = || run(folder.path(), &[&args[..], &["--out", "a"]].concat());
        let (printed, written) = (run(folder.path(), &args).stdout, write());
        assert!(written.status.success() && written.stdout.is_empty(), "{written:?}");
        assert!(!printed.is_empty() && fs::read(&path).unwrap() == printed, "{args:?}");
        fs::write(&path, "mine").unwrap();
        assert!(text(&write().stderr).contains("exists already"));
        assert_eq!(fs::read(&path).unwrap(), b"mine");
    }
}

#[test]
fn out_is_the_same_as_the_file_argument() {
    for (command, name) in [("new", "a.md"), ("editor", "a.vsix")] {
        let written = |args: &[&str]| {
            let folder = tempdir().unwrap();
            let code = run(folder.path(), args).status.code().unwrap();
            (code, fs::read(folder.path().join(name)).ok())
        };
        let named = written(&[command, "--out", name]);
        assert!(named.1.is_some() && named == written(&[command, name]), "{command}");
        assert_eq!(written(&[command, "b", "--out", name]), (2, None));
    }
}
