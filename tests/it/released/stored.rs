//! Data stored by a released version opens to the same run and the same position.
//!
//! `released/<commit>/` holds that release's output: links, saved runs, browser progress, results,
//! findings, and its lessons. Next to each link and run is the state that it opened to.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::Arc;

use hashslot_core::base::SimDuration;
use hashslot_core::lab::class::{Pace, Vote};
use hashslot_core::lab::incident::IncidentRequest;
use hashslot_core::lab::{
    BUILTIN_INCIDENTS, BUILTIN_LESSONS, LINK_LEAD, Pause, Player, RequestKind, ResponseKind,
    ViewState,
};
use hashslot_core::lesson::{Block, Lesson, RunnerRequest};
use hashslot_core::sim::session::{Ending, Session};
use hashslot_core::store::dataset_digest;
use hashslot_tests::binary;
use hashslot_tests::class::ClassServer;
use serde::{Deserialize, Serialize};

use super::{new_release, releases};
use crate::lab::links::forged;
use crate::lab::page::TestLab;

/// Stored runs whose digests a correction has changed, by the end of their name. They open with a
/// note, and to the same state apart from the digest.
const CORRECTED: [&str; 3] = [
    // Process ids are above 4194304.
    "6928b8e/links/end-of-sentinel.txt",
    "hashslot lesson sentinel",
    // The profile follows the bus and election rules of its server.
    "6928b8e/sessions/recorded-valkey-9.session",
];

fn is_corrected(place: &str) -> bool {
    CORRECTED.iter().any(|name| place.ends_with(name))
}

/// The state that must not change when stored data is opened. Event wording may change.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct State {
    lesson: Option<String>,
    title: String,
    digest: Vec<String>,
    elapsed: SimDuration,
    present: SimDuration,
    block: usize,
    pause: Pause,
    /// Each completed lesson step and its output.
    done: Vec<(String, Vec<String>)>,
    /// The block indexes of the answered questions.
    answered: Vec<usize>,
    /// The name, start and end of each branch.
    runs: Vec<(String, SimDuration, SimDuration)>,
    /// The slots of each node at the time shown.
    nodes: BTreeMap<u16, Vec<String>>,
}

impl State {
    fn of(text: &str, place: &str) -> State {
        let mut page = TestLab::new();
        let answer = page.open_text("stored", text);
        let ResponseKind::Opened { lesson, id, shown, note, .. } = answer else {
            panic!("{place} does not open: {answer:?}")
        };
        assert_eq!(note.is_some(), is_corrected(place), "{place}: {note:?}");
        let digest = page.digest();
        State::new(id, &lesson, *shown, digest)
    }

    fn new(id: Option<String>, lesson: &Lesson, shown: ViewState, digest: Vec<String>) -> State {
        let done = shown.lesson.done.iter();
        let nodes = shown.stage.nodes.iter();
        State {
            lesson: id,
            title: lesson.front.title.clone(),
            digest,
            elapsed: shown.elapsed,
            present: shown.present,
            block: shown.lesson.block,
            pause: shown.lesson.pause,
            done: done.map(|done| (done.step.clone(), done.printed.clone())).collect(),
            answered: shown.lesson.verdicts.keys().copied().collect(),
            runs: shown.lanes.iter().map(|it| (it.name.clone(), it.from, it.until)).collect(),
            nodes: nodes
                .map(|node| (node.port, node.slots.iter().map(|it| format!("{it:?}")).collect()))
                .collect(),
        }
    }
}

/// The final state of one node after a run.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct FinalState {
    port: u16,
    master: bool,
    epoch: u64,
    slots: String,
    /// The digest of all keys and values, as reported by `DEBUG DIGEST`.
    data: String,
}

impl FinalState {
    fn of(session: &Session) -> Vec<FinalState> {
        let nodes = session.world().servers().map(|(_, port, server)| (port, &server.node));
        nodes
            .map(|(port, node)| FinalState {
                port: port.number(),
                master: node.is_master(),
                epoch: node.config_epoch(),
                slots: format!("{:?}", node.own_slots()),
                data: dataset_digest(node.keyspace()),
            })
            .collect()
    }
}

/// The files with this extension in the `kind` folder of every release.
fn stored(kind: &str, ending: &str) -> Vec<PathBuf> {
    let folders = releases().into_iter().map(|release| release.join(kind));
    let mut found: Vec<PathBuf> = folders
        .filter(|folder| folder.is_dir())
        .flat_map(|folder| fs::read_dir(folder).unwrap())
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|it| it == ending))
        .collect();
    found.sort();
    found
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[test]
fn a_stored_link_opens_to_the_same_state() {
    let links = stored("links", "txt");
    assert!(links.len() >= 44, "{} links", links.len());
    for path in links {
        let found = State::of(&read(&path), &path.display().to_string());
        let known = path.with_extension("json");
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&known, serde_json::to_string_pretty(&found).unwrap() + "\n").unwrap();
        }
        let mut expected: State = serde_json::from_str(&read(&known)).unwrap();
        if is_corrected(&path.display().to_string()) {
            expected.digest.clone_from(&found.digest);
        }
        assert_eq!(found, expected, "{}", path.display());
    }
}

/// A link stores a count of button presses, so lowering the count of a stored link gives the link
/// of that earlier point.
#[test]
fn a_link_from_the_middle_of_a_block_opens_there_and_one_press_finishes_the_block() {
    let mut checked = 0;
    let is_whole = |path: &PathBuf| path.to_string_lossy().contains("end-of-");
    for path in stored("links", "txt").into_iter().filter(is_whole) {
        let whole: State = serde_json::from_str(&read(&path.with_extension("json"))).unwrap();
        for presses in 2..=4 {
            let link = forged(read(&path).trim(), |saved| {
                let presses = saved["d"][0]["n"].as_u64().unwrap().min(presses);
                saved["d"] = serde_json::json!([{ "n": presses }]);
                (saved["t"], saved["p"]) = (0.into(), serde_json::Value::Null);
            });
            let mut page = TestLab::new();
            let opened = page.open_text("stored", &link);
            let ResponseKind::Opened { lesson, shown, .. } = opened else { panic!("{opened:?}") };
            let (block, before) = (shown.lesson.block, &shown.lesson.done);
            let Some(Block::Lab(lab)) = lesson.blocks.get(block) else { continue };
            let is_left = |line: usize| before.iter().all(|step| step.line != line);
            let left = lab.exchanges.iter().filter(|it| is_left(it.line)).count();
            let after = page.shown(RequestKind::RunBlock { block });
            let done = after.lesson.done.iter().map(|it| (it.step.clone(), it.printed.clone()));
            let expected = &whole.done[..before.len() + left];
            assert_eq!(done.collect::<Vec<_>>(), expected, "{}", path.display());
            checked += usize::from(left < lab.exchanges.len());
        }
    }
    assert!(checked >= 20, "{checked} links are in the middle of a block");
}

#[test]
fn a_stored_lesson_is_still_right() {
    let lessons = [stored("lessons", "md"), stored("findings", "md")].concat();
    assert!(lessons.len() >= 37, "{} lessons", lessons.len());
    for path in lessons {
        let lesson = Lesson::parse(&path.display().to_string(), &read(&path));
        let lesson = lesson.unwrap_or_else(|errors| panic!("{errors:#?}"));
        let player = Player::test(Arc::new(lesson));
        assert!(player.findings().is_empty(), "{:#?}", player.findings());
    }
}

#[test]
fn a_stored_run_is_played_to_the_same_end() {
    let runs = stored("sessions", "session");
    assert!(runs.len() >= 12, "{} runs", runs.len());
    let mut torn = 0;
    for path in runs {
        let text = read(&path);
        let (session, ending) = Session::open(&text).unwrap();
        // The reply to COMMAND is part of the digest, and the command list grows between releases.
        let lists_commands = text.contains("COMMAND");
        let is_corrected = is_corrected(&path.display().to_string());
        match ending {
            Ending::Same => assert!(!is_corrected, "{}", path.display()),
            Ending::Differs { .. } => assert!(lists_commands || is_corrected, "{}", path.display()),
            // A server that was killed wrote no `end` line.
            Ending::Missing => torn += 1,
        }
        let end = |text: &str| text.lines().take_while(|line| !line.starts_with("end ")).count();
        let again = session.save().unwrap();
        assert!(text.lines().take(end(&text)).eq(again.lines().take(end(&again))), "{again}");
        let found = FinalState::of(&session);
        let known = path.with_extension("json");
        if std::env::var_os("UPDATE_GOLDEN").is_some() {
            fs::write(&known, serde_json::to_string_pretty(&found).unwrap() + "\n").unwrap();
        }
        let expected: Vec<FinalState> = serde_json::from_str(&read(&known)).unwrap();
        assert_eq!(found, expected, "{}", path.display());
    }
    assert!(torn > 0, "a server that was killed left a run without its last line");
}

#[test]
fn the_progress_of_a_browser_opens_where_each_lesson_was_left() {
    let all = stored("", "json").into_iter().filter(|path| path.ends_with("progress.json"));
    let mut opened = 0;
    for path in all {
        let kept: BTreeMap<String, String> = serde_json::from_str(&read(&path)).unwrap();
        for (key, value) in &kept {
            let Some(id) = key.strip_prefix("hashslot lesson ") else { continue };
            let (word, link) = value.split_once(' ').unwrap();
            let state = State::of(link, key);
            assert_eq!(state.lesson.as_deref(), Some(id));
            assert_eq!(state.pause == Pause::Over, word == "done", "{key}");
            assert!(!state.done.is_empty(), "{key}");
            opened += 1;
        }
    }
    assert!(opened >= 36, "{opened} lessons");
}

fn hashslot(args: &[&str], folder: &Path) -> Output {
    Command::new(binary()).args(args).current_dir(folder).output().unwrap()
}

#[test]
fn stored_results_give_the_same_table() {
    let tables = stored("", "csv");
    assert!(!tables.is_empty());
    for path in tables {
        let output = hashslot(&["results", "results", "--csv"], path.parent().unwrap());
        let table = String::from_utf8(output.stdout).unwrap();
        assert_eq!((output.status.code(), table), (Some(0), read(&path)));
    }
}

#[test]
fn stored_findings_are_merged_and_keep_their_lessons() {
    let files = stored("findings", "jsonl");
    assert!(!files.is_empty());
    for path in files {
        let folder = tempfile::tempdir().unwrap();
        let args = ["explore", "--merge", path.to_str().unwrap(), "--out", "."];
        let output = hashslot(&args, folder.path());
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        for line in read(&path).lines() {
            let finding: serde_json::Value = serde_json::from_str(line).unwrap();
            let file = format!("{}.md", finding["trouble"].as_str().unwrap());
            assert_eq!(read(&folder.path().join(file)), finding["lesson"]);
        }
    }
}

/// Simulates a later fix that changes digests by altering the digest in a stored link.
#[test]
fn a_link_with_an_older_digest_opens_whole_and_says_so() {
    let release = releases().into_iter().find(|path| path.ends_with("6928b8e")).unwrap();
    let path = release.join("links/own-runs-and-answers.txt");
    let expected: State = serde_json::from_str(&read(&path.with_extension("json"))).unwrap();
    for version in ["0.1.0", env!("CARGO_PKG_VERSION")] {
        let link = forged(read(&path).trim(), |saved| {
            (saved["h"], saved["v"]) = ("0123456789abcdef".into(), version.into());
        });
        let mut page = TestLab::new();
        let ResponseKind::Opened { lesson, id, shown, note, .. } = page.open_text("link", &link)
        else {
            panic!("it does not open")
        };
        let note = note.unwrap();
        assert!(note.contains(version) && note.contains("the simulator"), "{note}");
        assert_eq!(State::new(id, &lesson, *shown, page.digest()), expected);
    }
}

#[test]
fn a_run_with_an_older_digest_opens_in_every_command_and_says_so() {
    let release = releases().into_iter().find(|path| path.ends_with("6928b8e")).unwrap();
    let text = read(&release.join("sessions/own-runs-and-answers.session"));
    let (run, _) = text.rsplit_once('=').unwrap();
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("old.session"), format!("{run}=0123456789abcdef\n")).unwrap();
    // `run` verifies the file, so a different digest gives exit code 1.
    for (command, code) in [(&["run"][..], 1), (&["events"], 0), (&["shell", "--load"], 0)] {
        let output = hashslot(&[command, &["old.session"]].concat(), folder.path());
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(printed.contains("plays the run differently"), "{command:?}: {printed}");
        assert_eq!(output.status.code(), Some(code), "{command:?}: {printed}");
    }
}

/// With `STORE_RELEASE`, the files are saved as the fixtures of a new release.
#[test]
fn what_this_version_stores_opens_again() {
    let scratch = tempfile::tempdir().unwrap();
    let folder = new_release().unwrap_or_else(|| scratch.path().to_owned());
    let store = |kind: &str, name: &str, text: &str| {
        fs::create_dir_all(folder.join(kind)).unwrap();
        fs::write(folder.join(kind).join(name), text).unwrap();
    };
    let mut kept = BTreeMap::from([
        ("hashslot last".to_owned(), "a-master-dies".to_owned()),
        ("hashslot theme".to_owned(), "dark".to_owned()),
    ]);
    for builtin in BUILTIN_LESSONS {
        store("lessons", builtin.file, builtin.source);
        let mut page = TestLab::at(builtin.id);
        page.play_until(|shown| shown.lesson.done.len() >= 2);
        let begun = page.link();
        page.play_until(|shown| shown.lesson.pause == Pause::Over);
        page.present();
        let done = page.link();
        assert_eq!(State::of(&done, builtin.id).pause, Pause::Over);
        store("links", &format!("end-of-{}.txt", builtin.id), &(done.clone() + "\n"));
        let value = match kept.len() % 2 {
            0 => format!("begun {begun}"),
            _ => format!("done {done}"),
        };
        kept.insert(format!("hashslot lesson {}", builtin.id), value);
    }
    for builtin in BUILTIN_INCIDENTS {
        store("lessons", builtin.file, builtin.source);
        let mut page = TestLab::at(builtin.id);
        page.shown(RequestKind::Incident(IncidentRequest::Start { seed: 1 }));
        page.print("7000> ROLE");
        page.shown(RequestKind::Incident(IncidentRequest::GiveUp));
        assert_eq!(State::of(&page.link(), builtin.id).pause, Pause::Over);
        store("links", &format!("end-of-{}.txt", builtin.id), &(page.link() + "\n"));
    }
    store("", "progress.json", &(serde_json::to_string_pretty(&kept).unwrap() + "\n"));
    for (name, mut page) in [
        ("just-opened", TestLab::at("redirects")),
        ("own-runs-and-answers", own_runs()),
        ("own-lesson", own_lesson(1)),
        ("own-lesson-of-200-kb", own_lesson(4_000)),
    ] {
        store("links", &format!("{name}.txt"), &(page.link() + "\n"));
        assert!(page.link().starts_with(LINK_LEAD));
        store("sessions", &format!("{name}.session"), &page.saved().1);
    }
}

/// A lab with a wrong answer, its counter-run, and user branches, one of them forked in the past.
fn own_runs() -> TestLab {
    let mut page = TestLab::at("a-master-dies");
    page.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Predict { .. }));
    page.shown(RequestKind::Choose { option: 2 });
    page.shown(RequestKind::WhatIf { option: 2 });
    page.shown(RequestKind::Seek { elapsed: SimDuration::from_secs(1) });
    page.print("$ kill 7002");
    page.print("$ run 12s");
    page.print("> SET user:1 \"two words\"");
    page.shown(RequestKind::PlayOn);
    page.shown(RequestKind::BackToLesson);
    page.print("$ partition 7000 7003 | 7001 7002 7004 7005");
    page.shown(RequestKind::PlayOn);
    page
}

/// A lab with a custom lesson that has `paragraphs` extra paragraphs.
fn own_lesson(paragraphs: usize) -> TestLab {
    let builtin = BUILTIN_LESSONS.iter().find(|builtin| builtin.id == "redirects").unwrap();
    let more =
        (0..paragraphs).map(|number| format!("\n\nParagraph {number}: gr\u{fc}\u{df}e, <b>."));
    let source = [builtin.source.replace("user:1", "user:2"), more.collect(), "\n".into()].concat();
    let mut page = TestLab::new();
    page.open("my own lesson.md", &source);
    page.play_until(|shown| shown.lesson.done.len() >= 2);
    page
}

#[test]
fn a_course_that_was_handed_in_has_a_row_for_each_lesson() {
    let folder = hashslot_tests::root().join("tests/released");
    let output = hashslot(&["results", "course-1.lab", "--csv"], &folder);
    let table = String::from_utf8(output.stdout).unwrap();
    let rows: Vec<&str> = table.lines().skip(1).collect();
    let expected = ["Ann Lee,Hash slots,5,5,0,1,0,0,yes,", "Ann Lee,Split brain,7,7,2,1,0,0,yes,"];
    assert_eq!(rows, expected);
}

#[test]
fn a_class_continues_from_its_journal() {
    let mut server = ClassServer::start();
    server.kill();
    let stored = hashslot_tests::root().join("tests/released/class-1.journal");
    fs::copy(stored, server.folder().join(".journal")).unwrap();
    server.restart_with(&["--port", "0"]);
    server.code = "KXBTRM".to_owned();
    server.link = "?teach=0123456789abcdef0123456789abcdef".to_owned();
    let vote = Vote { lesson: "redirects".to_owned(), block: 3, options: vec![1], is_final: true };
    assert_eq!(server.student(1).1, [vote]);
    let overview = server.teacher().overview(|_| true);
    let names: Vec<&str> = overview.roster.iter().map(|row| row.name.as_str()).collect();
    assert_eq!((names, overview.lead.pace), (vec!["Ann Lee", "Zo\u{eb}"], Pace::Own));
}
