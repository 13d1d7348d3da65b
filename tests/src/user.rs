//! Information about the user that runs the tests.

use std::process::Command;

pub fn is_root() -> bool {
    let asked = Command::new("id").arg("-u").output().expect("id is there");
    asked.stdout == b"0\n"
}
