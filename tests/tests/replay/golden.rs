//! Golden scripts on real processes: each is played as the lesson that it is, on a real cluster and
//! on simulated ones.
//!
//! As many as `HASHSLOT_SCRIPTS` says, evenly chosen, of those whose path contains `SCRIPT`;
//! `make soak` plays all. Several are played at
//! once, and real nodes may then be late; one that differs is played again when the others have
//! ended, and has to be equal then. One that asks for what no
//! real node can be made to do (a forced draw, a clock) is played, but not judged. Some differ
//! because of how real nodes are driven: EVIDENCE.md lists them with the reasons, and they are
//! not played. Nor is one that names an address outside of its cluster, where a real node would
//! connect to strangers.

use std::fs;
use std::net::IpAddr;
use std::path::Path;
use std::sync::Mutex;
use std::thread;

use hashslot_core::lesson::Lesson;
use hashslot_core::node::Version;
use hashslot_core::world::step::{Line, Step};
use hashslot_digest::as_lesson;
use hashslot_tests::live::{can_cut, program_of};
use hashslot_tests::scripts::{Found, scripts};
use serde_json::Value;

use super::common::{command, folder, text};

/// As many are played if nothing is said.
const BY_DEFAULT: usize = 8;
/// As many play at once: most of their time is waiting.
const AT_ONCE: usize = 4;
const PAGE: &str = "EVIDENCE.md";
const HEADING: &str = "## Golden scripts beside real processes";

/// The scripts of which EVIDENCE says why they differ.
fn excused() -> Vec<String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(PAGE);
    let page = fs::read_to_string(path).expect("the page is there");
    let (_, section) = page.split_once(HEADING).expect("the section is there");
    let section = section.split("\n## ").next().unwrap_or(section);
    let rows = section.lines().filter(|line| line.starts_with('|'));
    rows.flat_map(|row| row.split('`').skip(1).step_by(2))
        .map(|name| format!("{name}.txt"))
        .collect()
}

fn count(all: usize) -> usize {
    match std::env::var("HASHSLOT_SCRIPTS") {
        Ok(text) => text.parse::<usize>().expect("HASHSLOT_SCRIPTS is a number").min(all),
        Err(_) => BY_DEFAULT.min(all),
    }
}

fn play(found: &Found) -> Value {
    let name = found.name.replace('/', "-").replace(".txt", "");
    let folder = folder(&format!("golden-{name}"));
    let lesson = as_lesson(&found.source);
    let front = Lesson::parse(&found.name, &lesson).expect("every script is a lesson").front;
    let server = program_of(front.version).expect("it was asked for before");
    let mut command = command(&folder, &lesson, &["--report", "json"]);
    let output = command.env("HASHSLOT_REDIS_SERVER", server.path()).output();
    let output = output.expect("the binary runs");
    let json = text(&output.stdout);
    serde_json::from_str(&json).unwrap_or_else(|_| panic!("{name}: {}", text(&output.stderr)))
}

/// Whether a call of the script names an address that is not on this machine.
fn names_strangers(found: &Found) -> bool {
    let is_strange = |line: &str| {
        let Ok(Line::Step(Step::Command { args, .. })) = Line::parse(line) else { return false };
        let words: Vec<String> =
            args.iter().map(|arg| String::from_utf8_lossy(arg).into_owned()).collect();
        let address = |word: &String| word.parse::<IpAddr>().ok();
        let is_migrate = words[0].eq_ignore_ascii_case("migrate");
        words.iter().filter_map(address).any(|ip| !ip.is_loopback())
            || is_migrate && words.get(1).is_some_and(|host| address(host).is_none())
    };
    found.source.lines().filter(|line| Line::has_prompt(line)).any(is_strange)
}

fn is_different(report: &Value) -> bool {
    report["outcome"] == "different"
}

/// What still differs when a script is played again, twice at most.
fn still_differs(found: &Found) -> Option<String> {
    let again = Some(play(found)).filter(is_different)?;
    eprintln!("{} is played a last time because of {}", found.name, again["differences"][0]);
    let last = Some(play(found)).filter(is_different)?;
    Some(format!("{}\n{last:#}", found.name))
}

#[test]
fn golden_scripts_are_equal_on_processes_unless_a_reason_is_listed() {
    if Version::ALL.into_iter().any(|version| program_of(version).is_none()) || !can_cut() {
        return;
    }
    let excused = excused();
    let wanted = std::env::var("SCRIPT").unwrap_or_default();
    let may_be_played = |found: &Found| {
        found.name.contains(&wanted) && !excused.contains(&found.name) && !names_strangers(found)
    };
    let played: Vec<Found> = scripts().into_iter().filter(may_be_played).collect();
    let count = count(played.len());
    let waiting = Mutex::new((0..count).map(|place| &played[place * played.len() / count]));
    let work = || {
        let next = || waiting.lock().expect("nobody panics while choosing").next();
        let mut differ = Vec::new();
        while let Some(found) = next() {
            let report = play(found);
            if is_different(&report) {
                eprintln!("{} is played again because of {}", found.name, report["differences"][0]);
                differ.push(found);
            }
        }
        differ
    };
    let differ: Vec<&Found> = thread::scope(|scope| {
        let workers: Vec<_> = (0..AT_ONCE).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|one| one.join().expect("a script panicked")).collect()
    });
    let wrong: Vec<String> = differ.into_iter().filter_map(still_differs).collect();
    println!("{count} of {} scripts are played; {} are excused", played.len(), excused.len());
    assert!(wrong.is_empty(), "{} scripts differ:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn no_real_node_is_told_of_strangers() {
    let strange: Vec<String> =
        scripts().iter().filter(|found| names_strangers(found)).map(|it| it.name.clone()).collect();
    assert!(strange.contains(&"cluster/errors_of_migrate.txt".to_owned()), "{strange:?}");
    assert!((4..10).contains(&strange.len()), "{strange:?}");
}

#[test]
fn only_scripts_that_exist_are_excused() {
    let scripts = scripts();
    let excused = excused();
    assert!(excused.len() > 20, "{excused:?}");
    for name in excused {
        assert!(scripts.iter().any(|found| found.name == name), "{name} is not there");
    }
}
