//! Replays the built-in lessons with `--fast` on processes and in containers, and generates the
//! table of results.
//!
//! Lessons alternate between the two targets. Each runs on both if `HASHSLOT_SCRIPTS` is set, as by
//! `make soak`, or with `UPDATE_GOLDEN=1`. `SCRIPT=02-,10-` selects lessons by their file names.
//!
//! A few run concurrently on each target, since they mostly wait. A lesson that differs is retried
//! once and must then be equal: a busy machine may miss a deadline, but a wrong rule differs every
//! time. `UPDATE_GOLDEN=1` regenerates the table.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use hashslot::parallel;
use hashslot::real::ServerBinary;
use hashslot_core::Version;
use hashslot_core::lab::{BUILTIN_LESSONS, BuiltinLesson};
use hashslot_core::lesson::FrontMatter;
use hashslot_tests::binary;
use hashslot_tests::live::engine::{docker, image};
use hashslot_tests::live::{can_partition, declares_data, needs_newer_server, program};
use hashslot_tests::real::version;
use hashslot_tests::report::{retried, retry};
use serde_json::Value;

use super::common::text;

const TARGETS: [&str; 2] = ["processes", "docker"];
/// The number of lessons that run concurrently on a target.
const CONCURRENCY: usize = 3;
/// Serializes writes to the table.
static TABLE: Mutex<()> = Mutex::new(());

fn page() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/real-clusters.md")
}

/// The replay report of one lesson.
struct Row {
    lesson: &'static BuiltinLesson,
    report: Value,
}

fn replay(lesson: &'static BuiltinLesson, on: &str) -> Row {
    let mut command = Command::new(binary());
    command.args(["replay", lesson.id, "--fast", "--report", "json", "--on", on]);
    if let Some(front) = FrontMatter::parse(lesson.source).filter(|_| needs_newer_server(lesson)) {
        command.envs(Version::ALL.map(|it| (ServerBinary::variable_of(it), version::program(it))));
        command.env("HASHSLOT_REDIS_SERVER", version::program(front.version));
    }
    if on == "docker" {
        command.args(["--image", &image()]);
    }
    let output = command.output().expect("the binary runs");
    let json = text(&output.stdout);
    let report = serde_json::from_str(&json);
    let report = report.unwrap_or_else(|_| panic!("{}: {}", lesson.id, text(&output.stderr)));
    Row { lesson, report }
}

impl Row {
    fn is_equal(&self) -> bool {
        self.report["outcome"] == "equal"
    }

    /// Formats the report as a Markdown table row.
    fn line(&self) -> String {
        let explained = self.report["explained"].as_array().expect("it is a list");
        let mut rules: Vec<&str> =
            explained.iter().filter_map(|one| one["rule"]["section"].as_str()).collect();
        rules.sort_unstable();
        rules.dedup();
        let rules = if rules.is_empty() { "-".to_owned() } else { rules.join("; ") };
        let (file, steps) = (self.lesson.file, &self.report["steps"]);
        let target = self.report["against"]["target"].as_str().expect("it is a word");
        let outcome = self.report["outcome"].as_str().expect("it is a word");
        format!("| `{file}` | `{target}` | {steps} | {outcome} | {rules} |")
    }
}

/// Whether a target can play a lesson. Containers keep their addresses and their image.
fn can_play(lesson: &BuiltinLesson, on: &str) -> bool {
    let front = FrontMatter::parse(lesson.source);
    let has_addresses = front.is_some_and(|front| front.cluster.address.is_some());
    !declares_data(lesson) && (on == "processes" || !has_addresses && !needs_newer_server(lesson))
}

/// Whether the built-in lesson at `index` runs on the target `on`.
fn is_played(index: usize, on: &str) -> bool {
    if !can_play(&BUILTIN_LESSONS[index], on) {
        return false;
    }
    if let Ok(wanted) = std::env::var("SCRIPT") {
        return wanted.split(',').any(|part| BUILTIN_LESSONS[index].file.contains(part));
    }
    let is_set = |name: &str| std::env::var_os(name).is_some();
    let is_turn =
        !can_play(&BUILTIN_LESSONS[index], "docker") || TARGETS[index % TARGETS.len()] == on;
    is_turn || is_set("HASHSLOT_SCRIPTS") || is_set("UPDATE_GOLDEN")
}

/// Replays the lessons selected for a target and returns the reports in course order. The last,
/// longest lessons start first.
fn replay_all(on: &str) -> Vec<Row> {
    let played = BUILTIN_LESSONS.iter().enumerate().filter(|(index, _)| is_played(*index, on));
    let played: Vec<&'static BuiltinLesson> = played.map(|(_, lesson)| lesson).rev().collect();
    parallel::map(&played, CONCURRENCY, |lesson| replay(lesson, on)).into_iter().rev().collect()
}

/// The check that `.ci/run` makes after `make test`.
#[test]
fn a_short_lesson_is_equal_on_processes_and_in_containers() {
    let (Some(_), Some(_)) = (program(), docker()) else { return };
    let lesson = BuiltinLesson::find("redirects").unwrap();
    for on in TARGETS {
        let equal = retry(on, 2, || {
            let row = replay(lesson, on);
            if row.is_equal() { Ok(()) } else { Err(format!("{:#}", row.report)) }
        });
        equal.unwrap_or_else(|report| panic!("on {on}: {report}"));
    }
}

#[test]
fn shipped_lessons_are_equal_on_processes() {
    let Some(_) = program() else { return };
    assert_all_equal("processes");
}

#[test]
fn shipped_lessons_are_equal_in_containers() {
    let Some(_) = docker() else { return };
    assert_all_equal("docker");
}

/// Replays the lessons on a target and asserts that all are equal.
fn assert_all_equal(on: &str) {
    if !can_partition() {
        return;
    }
    binary();
    let begun = Instant::now();
    let mut rows = replay_all(on);
    println!("all lessons on {on} took {:?}", begun.elapsed());
    for row in rows.iter_mut().filter(|row| !row.is_equal()) {
        retried(row.lesson.id, &format!("{:#}", row.report["differences"]));
        *row = replay(row.lesson, on);
        assert!(row.is_equal(), "{}: {:#}", row.lesson.id, row.report);
    }
    if std::env::var_os("UPDATE_GOLDEN").is_some() {
        write(on, &rows);
    }
}

/// Updates the table rows of one target and keeps the others.
fn write(on: &str, rows: &[Row]) {
    if rows.is_empty() {
        return;
    }
    let against = &rows[0].report["against"];
    let _alone = TABLE.lock().unwrap_or_else(PoisonError::into_inner);
    let version = against["version"].as_str().expect("it is a text");
    let timeout = &rows[0].report["node_timeout_ms"];
    let seeds = &rows[0].report["seeds"];
    let old = fs::read_to_string(page()).unwrap_or_default();
    let rows_of = |target: &str| -> Vec<String> {
        let row_of = |lesson: &'static BuiltinLesson| {
            let new = rows.iter().find(|row| target == on && row.lesson.id == lesson.id);
            let head = format!("| `{}` | `{target}` |", lesson.file);
            let old = || old.lines().find(|line| line.starts_with(&head)).map(str::to_owned);
            new.map(Row::line).or_else(old)
        };
        BUILTIN_LESSONS.iter().filter_map(row_of).collect()
    };
    let lines: Vec<String> = TARGETS.into_iter().flat_map(rows_of).collect();
    let (prose, _) = old.split_once("<!-- replay results -->").expect("the page has the marker");
    let text = format!(
        "{prose}<!-- replay results -->\n\n\
         Redis {version} against {seeds} seeds, with a node timeout of {timeout} ms:\n\n\
         | lesson | target | steps | outcome | explained by |\n|---|---|---|---|---|\n{}\n",
        lines.join("\n")
    );
    fs::write(page(), text).expect("the page can be written");
}

#[test]
fn the_table_lists_every_lesson_as_equal() {
    let text = fs::read_to_string(page()).unwrap_or_default();
    let all = BUILTIN_LESSONS.iter().flat_map(|lesson| TARGETS.map(|target| (lesson, target)));
    for (lesson, target) in all.filter(|(lesson, target)| can_play(lesson, target)) {
        let head = format!("| `{}` | `{target}` |", lesson.file);
        let row = text.lines().find(|line| line.starts_with(&head));
        let row = row.unwrap_or_else(|| panic!("docs/real-clusters.md lacks {head}"));
        assert!(row.contains("| equal |"), "{row}");
    }
}

#[test]
fn the_lesson_that_the_browser_test_writes_plays_on_real_nodes() {
    let Some(_) = program() else { return };
    let lesson = hashslot_tests::root().join("tests/e2e/browser/editor.md");
    let mut command = Command::new(binary());
    command.arg("test").arg(lesson).args(["--on", "processes"]);
    let passed = retry("the lesson of the editor", 2, || {
        let output = command.output().expect("the binary runs");
        if output.status.success() { Ok(()) } else { Err(text(&output.stderr)) }
    });
    passed.unwrap_or_else(|report| panic!("{report}"));
}
