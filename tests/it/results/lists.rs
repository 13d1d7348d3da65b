//! The ids and the limits of class lists.

use std::fs;
use std::process::Output;

use hashslot_tests::root;
use tempfile::tempdir;

use super::{results, run, text};

/// The gradebook for one file, `007.lab`.
fn gradebook(list: &str) -> Output {
    let folder = tempdir().unwrap();
    let lab = root().join("tests/released/6928b8e/results/ann.lab");
    fs::copy(lab, folder.path().join("007.lab")).unwrap();
    fs::write(folder.path().join("c.csv"), list).unwrap();
    results(&["007.lab", "--gradebook", "--students", "c.csv"], folder.path())
}

#[test]
fn the_id_columns_of_platforms_are_read() {
    for list in [
        "OrgDefinedId,Last Name,First Name,End-of-Line Indicator\n#007,Lee,Ann,#\n",
        "Name,Org Defined ID\nAnn Lee,007\n",
        "Name,SIS User ID\nAnn Lee,007\n",
        "Name,OrgDefinedId,Student ID\nAnn Lee,#1,007\n",
        "Name,ID\nAnn Lee,\nAnn Lee,007\n",
    ] {
        let book = text(&gradebook(list).stdout);
        assert!(book.ends_with("\nAnn Lee,007,,0,0,6,\r\n"), "{list}{book}");
    }
}

#[test]
fn a_list_is_read_up_to_each_limit_and_refused_beyond_it() {
    let check = |most: usize, words: &str, list: fn(usize) -> String| {
        assert_eq!(gradebook(&list(most)).status.code(), Some(0), "{words}");
        let refused = gradebook(&list(most + 1));
        let said = text(&refused.stderr);
        assert!(refused.status.code() == Some(2) && said.contains(words), "{words}: {said}");
    };
    check(80, "line 1 has a name of more than 80", |count| "伟".repeat(count));
    check(80, "line 2 has a name", |count| format!("ID,Name\n1,{}", "a".repeat(count)));
    check(254, "line 2 has an id", |count| format!("Name,ID\nA,{}", "1".repeat(count)));
    check(254, "line 2 has an e-mail", |count| format!("Name,Email\nA,{}", "a".repeat(count)));
    check(10_000, "at most 10000 students", |count| "A\n".repeat(count));
    check(8 << 20, "at most 8 MB", |count| format!("Name,X\nA,{}", "x".repeat(count - 9)));
}

#[test]
fn a_name_on_the_command_line_has_the_same_limit() {
    let refused = run(&root(), &["variant", "3", "--student", &"a".repeat(81)]);
    assert!(text(&refused.stderr).contains("--student has a name of more than 80"));
}
