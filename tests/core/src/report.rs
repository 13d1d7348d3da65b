//! Skips and retries. Both are written to standard error and, if `HASHSLOT_REPORT` names a file,
//! appended to it; `make test` and `make conformance` print that file in their last lines.

use std::fs::File;
use std::io::{self, Write};
use std::{env, thread};

/// Reports that the current test is skipped. Panics with `CI=true`.
pub fn skip(why: &str) {
    let may_skip = env::var("CI").as_deref() != Ok("true");
    assert!(may_skip, "with CI=true no test may be skipped, but {why}");
    report("skipped", why);
}

/// Reports that the current test repeats an attempt. Only for conformance tests.
pub fn retried(what: &str, failure: &str) {
    println!("{what} is repeated because of this:\n{failure}");
    let summary: String = failure.split_whitespace().collect::<Vec<_>>().join(" ");
    report("retried", &format!("{what}: {}", summary.chars().take(300).collect::<String>()));
}

fn report(kind: &str, text: &str) {
    let line = format!("{kind} {}: {text}\n", thread::current().name().unwrap_or("(a worker)"));
    // Direct writes bypass the output capture of the test runner.
    let _ = io::stderr().write_all(line.as_bytes());
    append(&line);
}

fn append(line: &str) {
    if let Some(path) = env::var_os("HASHSLOT_REPORT") {
        let file = File::options().create(true).append(true).open(path);
        file.and_then(|mut file| file.write_all(line.as_bytes())).expect("the report is writable");
    }
}
