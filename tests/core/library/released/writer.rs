//! Writes the files of a release: links, saved runs, browser progress, results, diagnoses, drafts.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use hashslot_core::doctor::paste::without_passwords;
use hashslot_core::lab::authoring::Draft;
use hashslot_core::lab::hand_in::HandIn;
use hashslot_core::lab::incident::IncidentRequest;
use hashslot_core::lab::level::LevelRequest;
use hashslot_core::lab::sandbox::{Sandbox, Shape};
use hashslot_core::lab::{
    BUILTIN_INCIDENTS, BUILTIN_LESSONS, BUILTIN_LEVELS, BUILTIN_WORKSHOPS, BuiltinLesson,
    LINK_LEAD, Pause, RequestKind, ResponseKind, paste_link,
};
use hashslot_core::lesson::{Lesson, RunnerRequest};
use hashslot_core::{SimDuration, Version};
use hashslot_core_tests::incident::{self, CAUSES, FULL, REPAIR};
use hashslot_core_tests::test_lab::TestLab;
use hashslot_lesson::Player;
use hashslot_lesson::level::{ActionKind, ChallengeRequest};
use hashslot_lesson::workshop::WorkshopRequest;

use super::state::State;
use super::{goals, new_release, read};
use crate::lab::links::forged;

/// The prefix of the browser's keys for a site at the root of its origin.
const SITE: &str = "hashslot / ";
/// The number of built-in texts of each kind that a release plays and stores a link to.
const SAMPLE: usize = 3;

/// Without `STORE_RELEASE`, this writes one text of each kind, into a temporary folder.
#[test]
fn what_this_version_stores_opens_again() {
    let scratch = tempfile::tempdir().unwrap();
    let (folder, count) = match new_release() {
        Some(folder) => (folder, SAMPLE),
        None => (scratch.path().to_owned(), 1),
    };
    let mut writer = Writer { folder, kept: BTreeMap::new() };
    if new_release().is_some() {
        writer.goals();
        writer.workshop();
    }
    let lessons = BUILTIN_LESSONS.iter().take(count).map(|builtin| writer.lesson(builtin));
    let mut labs: Vec<String> = lessons.collect();
    labs.truncate(2);
    let incidents = BUILTIN_INCIDENTS.iter().take(count).map(|builtin| writer.incident(builtin));
    labs.push(incidents.collect::<Vec<_>>().remove(0));
    // The first level is left out: it moves thousands of slots, which is slow.
    let levels = BUILTIN_LEVELS[1..].iter().take(count).map(|builtin| writer.level(builtin));
    labs.push(levels.collect::<Vec<_>>().remove(0));
    writer.store("results", "bob.lab", &format!("{}\n", labs[0]));
    writer.store("results", "course.lab", &HandIn { student: "Zo\u{eb}".into(), labs }.write());
    writer.own_labs();
    writer.drafts();
    writer.diagnoses();
    writer.keep("last", "a-master-dies".to_owned());
    writer.keep("sandbox paused", "1".to_owned());
    writer.keep("theme", "dark".to_owned());
    let progress = serde_json::to_string_pretty(&writer.kept).unwrap() + "\n";
    writer.store("", "progress.json", &progress);
}

struct Writer {
    folder: PathBuf,
    /// The browser's storage.
    kept: BTreeMap<String, String>,
}

impl Writer {
    /// Stores the link to the end of a lesson, and its progress. Returns the link.
    fn lesson(&mut self, builtin: &BuiltinLesson) -> String {
        let mut page = TestLab::at(builtin.id);
        page.play_until(|shown| shown.lesson.done.len() >= 2);
        let begun = page.link();
        page.play_until(|shown| shown.lesson.pause == Pause::Over);
        page.present();
        let done = self.link(&format!("end-of-{}", builtin.id), &mut page);
        assert_eq!(State::of(&done, builtin.id).pause, Pause::Over);
        let progress = match builtin.number() % 2 {
            0 => format!("begun {begun}"),
            _ => format!("done {done}"),
        };
        self.keep(&format!("lesson {}", builtin.id), progress);
        done
    }

    /// Stores the link to the solution of a level, and its progress. Returns the link.
    fn level(&mut self, builtin: &BuiltinLesson) -> String {
        let mut page = TestLab::at(builtin.id);
        let solved = Player::test(Lesson::parse(builtin.file, builtin.source).unwrap().into());
        let chosen = solved.challenge().map(|state| state.chosen).unwrap_or_default();
        let request = |request| RequestKind::Level(LevelRequest::Challenge(request));
        for action in solved.actions() {
            pass_guess(&mut page);
            let lines = action.steps.iter().map(|done| done.step.to_string()).collect();
            page.shown(match action.kind {
                ActionKind::Begin => request(ChallengeRequest::Begin),
                ActionKind::Day => request(ChallengeRequest::Finish),
                ActionKind::Skip => unreachable!("only a workshop has Skip"),
                ActionKind::Move | ActionKind::Look => RequestKind::Level(LevelRequest::Act(lines)),
            });
            if action.kind == ActionKind::Begin {
                for (choice, &option) in chosen.iter().enumerate() {
                    page.shown(request(ChallengeRequest::Choose { choice, option }));
                }
            }
            page.shown(RequestKind::CatchUp);
        }
        let done = self.link(&format!("level-{}", builtin.id), &mut page);
        assert_eq!(State::of(&done, builtin.id).pause, Pause::Over);
        self.keep(&format!("lesson {}", builtin.id), format!("done {done}"));
        done
    }

    /// Stores the link to the end of an incident, and its progress. Returns the link.
    fn incident(&mut self, builtin: &BuiltinLesson) -> String {
        let mut page = TestLab::at(builtin.id);
        page.shown(RequestKind::Incident(IncidentRequest::Start { seed: 1 }));
        page.print("7000> ROLE");
        page.shown(RequestKind::Incident(IncidentRequest::GiveUp));
        let done = self.link(&format!("incident-{}", builtin.id), &mut page);
        assert_eq!(State::of(&done, builtin.id).pause, Pause::Over);
        self.keep(&format!("lesson {}", builtin.id), format!("done {done}"));
        done
    }

    /// Stores the link to the end of the workshop, and one with its other requests as the progress.
    fn workshop(&mut self) {
        let builtin = &BUILTIN_WORKSHOPS[0];
        let lesson = Lesson::parse(builtin.file, builtin.source).unwrap();

        let mut page = TestLab::at(builtin.id);
        for task in lesson.tasks() {
            for written in &task.moves {
                page.print(&written.what.to_string());
            }
            if task.number().is_some() {
                page.print("7");
            }
        }
        page.present();
        let done = self.link("workshop", &mut page);
        assert_eq!(State::of(&done, builtin.id).pause, Pause::Over);
        self.store("results", "workshop.lab", &format!("{done}\n"));

        let mut page = TestLab::at(builtin.id);
        for request in [WorkshopRequest::Skip, WorkshopRequest::Rebuild] {
            page.shown(RequestKind::Level(LevelRequest::Workshop(request)));
            page.present();
        }
        page.print("mkdir notes");
        let begun = self.link("workshop-skipped-and-rebuilt", &mut page);
        self.keep(&format!("lesson {}", builtin.id), format!("begun {begun}"));
    }

    /// Stores labs that have every source and every action of a link between them.
    fn own_labs(&mut self) {
        let sentinels = Shape::Sentinel { replicas: 1, sentinels: 3 };
        for (name, mut page) in [
            ("just-opened", TestLab::at("redirects")),
            ("own-runs-and-answers", own_runs()),
            ("own-lesson", own_lesson(1)),
            ("own-lesson-of-200-kb", own_lesson(4_000)),
            ("undo-in-a-level", undo_in_a_level()),
            ("tries-at-a-challenge", tries_at_a_challenge()),
            ("shop", shop()),
            ("sandbox-on-a-copy", sandbox_on_a_copy()),
            ("pending-work", pending_work()),
            ("tried-remedy", tried_remedy()),
            ("run-without-a-step", run_without_a_step()),
            ("stop-start-and-first-slot", stop_start_and_first_slot()),
            ("held-task", held_task()),
            ("sandbox-with-files", sandbox_with_files()),
            ("sandbox", sandbox(Sandbox::default().shape, Version::Redis8_8)),
            ("sandbox-of-sentinels", sandbox(sentinels, Version::Valkey9)),
        ] {
            let link = self.link(name, &mut page);
            self.store("sessions", &format!("{name}.session"), &page.saved().1);
            if name == "sandbox" {
                self.keep(name, link);
            }
        }
        let mut page = TestLab::at("the-new-shop");
        page.print("shop> GET {bob}:cart");
        page.shown(RequestKind::Incident(IncidentRequest::Hint));
        page.shown(RequestKind::Incident(IncidentRequest::Declare));
        self.link("open-incident", &mut page);
        page.print("$ client shop aware via 7000");
        page.shown(RequestKind::Incident(IncidentRequest::Declare));
        page.shown(RequestKind::Incident(IncidentRequest::PlaySolution));
        self.link("solved-incident", &mut page);

        let mut page = TestLab::at("the-new-shop");
        page.shown(RequestKind::Incident(IncidentRequest::DeclareThenAsk));
        page.shown(RequestKind::Incident(IncidentRequest::GiveUpThenAsk));
        page.shown(RequestKind::Incident(IncidentRequest::NameCause { option: Some(1) }));
        self.link("named-cause", &mut page);

        let mut page = incident::opened(&format!("{FULL}\n{CAUSES}"));
        page.print(REPAIR);
        incident::ask(&mut page, IncidentRequest::DeclareThenAsk);
        incident::ask(&mut page, IncidentRequest::NameCause { option: Some(0) });
        incident::ask(&mut page, IncidentRequest::Improve);
        page.print("7002> CONFIG REWRITE");
        self.link("improving-incident", &mut page);
        incident::ask(&mut page, IncidentRequest::DeclareThenAsk);
        self.link("improved-incident", &mut page);

        let mut page = tries_at_a_challenge();
        challenge(&mut page, ChallengeRequest::Restart);
        challenge(&mut page, ChallengeRequest::Skip);
        self.link("skipped-challenge", &mut page);
    }

    /// Stores each way to work on goals: its links, its progress on a site of its own, and the
    /// hand-in of a student who is named after it.
    fn goals(&mut self) {
        for (way, pages) in goals::attempts() {
            let mut labs = Vec::new();
            for (id, mut page) in pages {
                let link = self.link(&format!("goals-{id}-{way}"), &mut page);
                let word = if page.show().lesson.pause == Pause::Over { "done" } else { "begun" };
                self.kept.insert(format!("hashslot /{way}/ lesson {id}"), format!("{word} {link}"));
                labs.push(link);
            }
            let hand_in = HandIn { student: way.into(), labs };
            self.store("results", &format!("goals-{way}.lab"), &hand_in.write());
        }
    }

    fn drafts(&self) {
        let text = "---\r\ntitle: Gr\u{fc}\u{df}e\r\n---\r\n";
        let utf16: Vec<u8> =
            format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        self.store("drafts", "new.txt", &Draft::new("", &text.replace('\r', "")).store());
        self.store("drafts", "utf-16.txt", &Draft::of_file("a.md", &utf16).unwrap().store());
    }

    /// Stores a link for each text in `diagnoses/` that has none. A link holds only the summary of
    /// a recording, so each `.monitor` file gets that as a text.
    fn diagnoses(&self) {
        let files = || {
            let entries = fs::read_dir(self.folder.join("diagnoses")).into_iter().flatten();
            Vec::from_iter(entries.map(|entry| entry.unwrap().path()))
        };
        for path in files().iter().filter(|path| path.extension() == Some("monitor".as_ref())) {
            fs::write(path.with_extension("txt"), without_passwords(&read(path))).unwrap();
        }
        for path in files().iter().filter(|path| path.extension() == Some("txt".as_ref())) {
            if !path.with_extension("link").exists() {
                let link = paste_link::write(&read(path)) + "\n";
                fs::write(path.with_extension("link"), link).unwrap();
            }
        }
    }

    fn link(&self, name: &str, page: &mut TestLab) -> String {
        let link = page.link();
        assert!(link.starts_with(LINK_LEAD));
        self.store("links", &format!("{name}.txt"), &format!("{link}\n"));
        link
    }

    fn keep(&mut self, key: &str, value: String) {
        self.kept.insert(format!("{SITE}{key}"), value);
    }

    fn store(&self, kind: &str, name: &str, text: &str) {
        fs::create_dir_all(self.folder.join(kind)).unwrap();
        fs::write(self.folder.join(kind).join(name), text).unwrap();
    }
}

/// Answers the guess before a task of a level, if there is one. Returns the block of the task.
fn pass_guess(page: &mut TestLab) -> usize {
    page.play_until(|shown| !matches!(shown.lesson.ask, RunnerRequest::Quiz { .. })).lesson.block
}

fn act(page: &mut TestLab, lines: &[&str]) {
    let lines = lines.iter().map(|&line| line.to_owned()).collect();
    page.shown(RequestKind::Level(LevelRequest::Act(lines)));
    page.shown(RequestKind::CatchUp);
}

/// An open level with an action of two steps, and one that was undone.
fn undo_in_a_level() -> TestLab {
    let mut page = TestLab::at("where-is-my-key");
    pass_guess(&mut page);
    act(&mut page, &["> SET a 1", "> SET {a}b 2"]);
    pass_guess(&mut page);
    act(&mut page, &["> SET b 1"]);
    page.shown(RequestKind::Level(LevelRequest::Undo));
    page
}

fn challenge(page: &mut TestLab, request: ChallengeRequest) {
    page.shown(RequestKind::Level(LevelRequest::Challenge(request)));
    page.shown(RequestKind::CatchUp);
}

/// A lesson of three masters with these blocks.
fn text_with(blocks: &str) -> String {
    format!(
        "---\nformat: 1\nredis: \"7.0\"\ntitle: Mine\nabout: A lesson of a teacher.\nminutes: 1\n\
         misconception: None.\ncluster: {{ masters: 3, node-timeout: 2s }}\n---\n\n{blocks}"
    )
}

/// A challenge after three tries, of which the last has a choice and two stars.
fn tries_at_a_challenge() -> TestLab {
    let level = text_with(
        "```level-challenge\nStop them.\nchoice: span | How long?\n  short | 1s\n  long | 3s\n\
         day: run <span>\ntools: stop\nstar: One\n  stopped nodes >= 1\n\
         star: Two\n  stopped nodes >= 2\nstar: All\n  stopped nodes >= 3\n\
         solution: stop 7000\n  stop 7001\n  stop 7002\nwrong: one\n  stop 7000\n```\n",
    );
    let mut page = TestLab::new();
    page.open("mine.md", &level);
    challenge(&mut page, ChallengeRequest::Begin);
    act(&mut page, &["$ kill 7002"]);
    challenge(&mut page, ChallengeRequest::Finish);
    challenge(&mut page, ChallengeRequest::Restart);
    challenge(&mut page, ChallengeRequest::Choose { choice: 0, option: 1 });
    act(&mut page, &["$ kill 7000"]);
    challenge(&mut page, ChallengeRequest::Finish);
    challenge(&mut page, ChallengeRequest::Retry);
    act(&mut page, &["$ kill 7001"]);
    challenge(&mut page, ChallengeRequest::Finish);
    page
}

/// A lab with every form of the verb `shop`, each of which is followed by customers.
fn shop() -> TestLab {
    let mut page = TestLab::at("a-master-dies");
    for form in [
        "open 30/s",
        "order SET order:<n> paid",
        "numbers 8",
        "browse 80% GET order:1",
        "reads replicas",
        "wait 1",
        "wait 2 100ms",
        "capacity 5/s",
        "capacity none",
        "reads masters",
        "browse none",
        "numbers none",
        "close",
        "open 20/s for 5 customers",
        "open 20/s for 200ms",
    ] {
        page.print(&format!("$ shop {form}"));
        page.print("$ run 500ms");
    }
    page
}

/// A sandbox on the copy of a cluster that has a key and has lost a master.
fn sandbox_on_a_copy() -> TestLab {
    let source = text_with("```lab setup\n7002> SET foo 1\nOK\n$ kill 7000\n$ run 1s\n```\n");
    let mut page = TestLab::new();
    page.shown(RequestKind::OpenCopy { source });
    page.print("7002> GET foo");
    page.shown(RequestKind::Elapse { span: SimDuration::from_secs(1) });
    page
}

/// A lab that waits at a new first question, with the answers to the two questions after it.
fn pending_work() -> TestLab {
    let quiz = |name| format!("```quiz\nIs {name} right?\n(x) Yes\n( ) No\n```\n\n");
    let mut old = TestLab::new();
    old.open("mine.md", &text_with(&["A", "B"].map(quiz).concat()));
    for option in [1, 0] {
        old.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Quiz { .. }));
        old.shown(RequestKind::ChooseAll { options: vec![option] });
    }
    let mut page = TestLab::new();
    page.open("mine.md", &text_with(&["C", "A", "B"].map(quiz).concat()));
    page.shown(RequestKind::CarryOver { lab: old.link() });
    page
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

/// A lab in which a shard is down, and the first remedy of the diagnosis was tried.
fn tried_remedy() -> TestLab {
    let mut page = TestLab::at("a-master-dies");
    for line in ["$ kill 7001", "$ kill 7004", "$ run 10s"] {
        page.print(line);
        page.shown(RequestKind::CatchUp);
    }
    let ResponseKind::Diagnosis(found) = page.request(RequestKind::Diagnose { node: 7000 }) else {
        panic!("7000 exists")
    };
    page.shown(RequestKind::Try { lines: found.finding.unwrap().remedies.remove(0).steps });
    page.shown(RequestKind::CatchUp);
    page
}

/// A lab that shows the run of an experiment, in which a master was not killed.
fn run_without_a_step() -> TestLab {
    let mut page = TestLab::at("a-master-dies");
    for line in ["$ kill 7001", "$ run until 7004 is master", "> SET b 1"] {
        page.print(line);
        page.shown(RequestKind::CatchUp);
    }
    let ResponseKind::Diagnosis(found) = page.request(RequestKind::Diagnose { node: 7004 }) else {
        panic!("7004 exists")
    };
    page.shown(RequestKind::RunWithout(found.experiment.unwrap().run.unwrap()));
    page
}

/// A lab with the other words for `kill` and `restart`, and a reshard from the middle of a range.
fn stop_start_and_first_slot() -> TestLab {
    let mut page = TestLab::at("a-master-dies");
    let reshard = "$ redis-cli --cluster reshard 127.0.0.1:7000 --cluster-from <id 7000> \
                   --cluster-to <id 7001> --cluster-slots 2 --cluster-yes --sim-first-slot 100";
    for line in ["$ stop 7005", "$ start 7005", "$ run 5s", reshard, "$ run 2s"] {
        page.print(line);
        page.shown(RequestKind::CatchUp);
    }
    page
}

/// A sandbox in which the first master was killed, and time has passed.
fn sandbox(shape: Shape, version: Version) -> TestLab {
    let mut page = TestLab::new();
    page.shown(RequestKind::OpenSandbox(Sandbox { shape, version, ..Sandbox::default() }));
    for (line, seconds) in [("7000> SET {bar}:1 alice", 1), ("$ kill 7000", 10)] {
        page.print(line);
        page.shown(RequestKind::Elapse { span: SimDuration::from_secs(seconds) });
    }
    page.print("$ redis-cli -p 7001 role");
    page
}

/// A sandbox in which a server has started from a file and a variable of the shell.
fn sandbox_with_files() -> TestLab {
    let mut page = TestLab::new();
    page.shown(RequestKind::OpenSandbox(Sandbox::default()));
    for line in [
        "PORT=7010",
        "mkdir $PORT",
        "echo 'cluster-enabled yes' > $PORT/redis.conf",
        "redis-server $PORT/redis.conf --port $PORT --dir $PORT",
        "redis-cli -p $PORT cluster info",
    ] {
        page.print(line);
        page.shown(RequestKind::Elapse { span: SimDuration::from_millis(100) });
    }
    page
}

/// A migrated link. Its first action meets the task today, but did not when the link was made, so
/// the task is held open for the second.
fn held_task() -> TestLab {
    let level = text_with(
        "```level-task\nAsk.\ntools: stop\n\
         when: 7000> GET foo answers (error) MOVED 12182 127.0.0.1:7002\n\
         solution: 7000> GET foo\n```\n\n\
         ```level-task\nAdd.\ntools: add master\nwhen: masters >= 4\nsolution: add master\n```\n",
    );
    let mut page = TestLab::new();
    page.open("mine.md", &level);
    let earlier = forged(&page.link(), |saved| {
        saved.as_object_mut().unwrap().remove("j");
        saved["d"] =
            serde_json::json!([{ "d": [null, "> GET foo"] }, { "d": [null, "$ kill 7001"] }]);
    });

    page.open("link", &earlier);
    page
}
