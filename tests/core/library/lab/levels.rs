//! Levels: the built-in ones, their format, and the lab's requests.

use hashslot_core::lab::level::LevelRequest;
use hashslot_core::lab::{BUILTIN_LEVELS, Player, RequestKind, ViewState};
use hashslot_core::lesson::{Block, Colour, Lesson, RunnerRequest, render_all};
use hashslot_core::sim::step::Step;
use hashslot_core_tests::test_lab::TestLab;

const UNDO: RequestKind = RequestKind::Level(LevelRequest::Undo);

fn levels() -> impl Iterator<Item = Lesson> {
    BUILTIN_LEVELS.iter().map(|level| {
        let parsed = Lesson::parse(level.file, level.source);
        parsed.unwrap_or_else(|found| panic!("{}", render_all(&found, Colour::Plain)))
    })
}

fn mistakes(level: &Lesson, seed: u64) -> String {
    let player = Player::test_with_seed(level, seed);
    render_all(&level.mistakes_among(player.findings(), true), Colour::Plain)
}

/// Runs a step, after passing a guess, and shows its end.
fn act(lab: &mut TestLab, line: &str) -> ViewState {
    if matches!(lab.show().lesson.ask, RunnerRequest::Quiz { .. }) {
        lab.shown(RequestKind::ChooseAll { options: vec![0] });
    }
    lab.print(line);
    lab.shown(RequestKind::CatchUp)
}

fn reshard(source: u16, target: u16, count: u16) -> String {
    format!(
        "redis-cli --cluster reshard 127.0.0.1:7000 --cluster-from <id {source}> --cluster-to \
         <id {target}> --cluster-slots {count} --cluster-yes"
    )
}

fn add(node: u16, master: Option<u16>) -> String {
    let role = master.map(|master| format!(" --cluster-slave --cluster-master-id <id {master}>"));
    format!(
        "$ add node {node}; redis-cli --cluster add-node 127.0.0.1:{node} 127.0.0.1:7000{}",
        role.unwrap_or_default()
    )
}

fn place(node: u16, machine: &str) -> String {
    format!("$ kill {node}; $ place {node} on {machine}; $ restart {node}")
}

#[test]
fn a_level_with_a_choice_is_won_in_a_second_way() {
    let balance = "redis-cli --cluster rebalance 127.0.0.1:7000 --cluster-use-empty-masters";
    let two = format!("{}; {}", add(7001, None), add(7002, None));
    let (first, second) = (reshard(7000, 7002, 10_000), reshard(7002, 7001, 5_000));
    let replicas = [(7003, 7002), (7004, 7000), (7005, 7001)].map(|(new, of)| add(new, Some(of)));
    let hot = [7004, 7005, 7006].map(|new| add(new, Some(7000))).join("; ");
    let from_replicas = "$ workload 200/s keys 100 hot 80% from replicas";
    let places = [place(7003, "m3"), place(7004, "m1"), place(7005, "m2")].join("; ");
    let ways = [
        ("one-server-is-too-small", format!("{two}; {first}; {second}; > SET user:alice x")),
        ("where-is-my-key", "> SET a 1; > SET b 1; > SET c 1".to_owned()),
        (
            "you-are-the-client",
            "7002> GET user:ann; 7001> CLUSTER SLOTS; > GET cart:ann; > GET order:2; \
             > GET cart:bob; > GET user:bob; 7000> GET cart:ann; 7001> GET cart:ann"
                .to_owned(),
        ),
        (
            "two-keys-at-once",
            "7000> MGET a b; > SET cart:{ann} x; > SET ann Oslo; > MGET cart:{ann} ann; > MSET a 1"
                .to_owned(),
        ),
        (
            "a-server-dies",
            format!("$ kill 7000; $ restart 7000; {}; $ kill 7001", replicas.join("; ")),
        ),
        (
            "why-three-masters",
            format!(
                "$ kill 7000; $ restart 7000; {}; {}; {}; $ kill 7004",
                add(7004, None),
                add(7005, Some(7004)),
                reshard(7000, 7004, 1)
            ),
        ),
        ("the-hot-key", format!("{}; {balance}; {hot}; {from_replicas}", add(7003, None))),
        (
            "three-machines",
            format!("{places}; $ crash machine m2; $ restore machine m2; 7001> CLUSTER FAILOVER"),
        ),
    ];
    for (level, way) in ways {
        let mut lab = TestLab::at(level);
        let last = way.split("; ").map(|line| act(&mut lab, line)).last().unwrap();
        assert_eq!(last.lesson.ask, RunnerRequest::Done, "{level}: {:?}", last.level);
    }
}

/// Before each task, every step of the level that the task allows is tried, and undone.
#[test]
fn undo_restores_the_run_after_any_wrong_action() {
    for (builtin, level) in BUILTIN_LEVELS.iter().zip(levels()) {
        let mut lab = TestLab::at(builtin.id);
        let is_cheap = |step: &Step| !step.to_string().contains("--cluster re");
        let faults =
            ["$ kill 7000", "$ kill 7003", "$ run 20s"].map(|line| Step::parse(line).unwrap());
        let solutions = level.tasks().flat_map(|task| &task.solution).map(|line| line.step.clone());
        let wrong: Vec<Step> = solutions.filter(is_cheap).chain(faults).collect();
        for task in level.tasks() {
            if matches!(lab.show().lesson.ask, RunnerRequest::Quiz { .. }) {
                lab.shown(RequestKind::ChooseAll { options: vec![0] });
            }
            let (before, digest) = (lab.show(), lab.digest());
            for step in wrong.iter().filter(|step| task.allows(step)) {
                lab.request(RequestKind::Do { line: step.to_string() });
                if lab.show().level.unwrap().actions > before.level.as_ref().unwrap().actions {
                    lab.shown(UNDO);
                }
                assert_eq!((lab.digest(), &lab.show().lesson), (digest.clone(), &before.lesson));
            }
            for written in &task.solution {
                if lab.show().lesson.block == before.lesson.block {
                    act(&mut lab, &written.step.to_string());
                }
            }
        }
        assert_eq!(lab.show().lesson.ask, RunnerRequest::Done, "{}", builtin.id);
    }
}

#[test]
fn the_levels_have_few_words() {
    let count = |text: String| text.split_whitespace().count();
    let words = |block: &Block| match block {
        Block::Prose(prose) => count(prose.text.plain_text()),
        Block::Quiz(quiz) => {
            let options = quiz.options.iter().map(|option| count(option.text.plain_text()));
            count(quiz.question.plain_text()) + options.sum::<usize>()
        }
        Block::Task(task) => {
            let labels = task.controls.iter().map(|control| count(control.label.clone()));
            let notes = task.notes.iter().map(|(_, note)| count(note.plain_text()));
            count(task.text.plain_text()) + labels.chain(notes).sum::<usize>()
        }
        _ => 0,
    };
    let mut all = 0;
    for level in levels() {
        let first =
            level.blocks.iter().position(|block| matches!(block, Block::Task(_) | Block::Quiz(_)));
        let before: usize = level.blocks[..first.unwrap()].iter().map(words).sum();
        assert!(before <= 37, "{}: {before} words before the first item", level.file);
        all += level.blocks.iter().map(words).sum::<usize>();
    }
    println!("{all} words");
    assert!(all <= 1_500, "{all} words");
}

#[test]
fn a_task_is_ticked_when_the_stage_has_shown_its_action() {
    let mut lab = TestLab::at("a-server-dies");
    assert_eq!(lab.hint(RequestKind::Do { line: "$ kill 7000".into() }), "guess first");
    let task = lab.shown(RequestKind::ChooseAll { options: vec![1] }).level.unwrap().block;
    assert!(lab.hint(RequestKind::Do { line: "> FLUSHALL".into() }).contains("does not need"));
    let mut shown = lab.shown(RequestKind::Do { line: "$ kill 7000".into() });
    let mut beats = 0;
    while !shown.is_caught_up {
        assert_eq!(shown.level.as_ref().unwrap().block, task);
        (shown, beats) = (lab.shown(RequestKind::Advance), beats + 1);
    }
    assert!((2..=5).contains(&beats), "{beats}");
    assert!(shown.level.as_ref().unwrap().block > task);

    act(&mut lab, "$ restart 7000");
    let undone = lab.shown(UNDO);
    let (_, opened) = lab.reopened();
    assert_eq!((opened.note, opened.shown.level), (None, undone.level));
}

fn level_with(blocks: &str) -> String {
    let source = format!(
        "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A.\nminutes: 1\nmisconception: M\n\
         cluster: {{ masters: 3, node-timeout: 1s }}\n---\n\n```level-task\nDo it.\n{blocks}\n```\n"
    );
    match Lesson::parse("t.md", &source) {
        Ok(level) => mistakes(&level, 0),
        Err(found) => render_all(&found, Colour::Plain),
    }
}

#[test]
fn the_mistakes_of_a_task_are_named() {
    let good = "tools: stop\nwhen: stopped nodes >= 1\nsolution: kill 7000";
    assert_eq!(level_with(good), "");
    for (old, new, message) in [
        ("stop\n", "smash\n", "`smash` is not a gesture"),
        ("stopped nodes", "stoped nodes", "did you mean `stopped nodes`?"),
        (">= 1", ">= 2", "the solution does not finish this task"),
        (">= 1", "= 0", "this task is done by waiting"),
        ("kill 7000", "pause 7000", "the solution uses something that is no tool"),
        ("tools: stop", "field: Name\n  > SET a b", "a field whose text is not used"),
        ("kill 7000", "kill 7000\n```\n\n```look\nevents", "this block cannot be in a level"),
    ] {
        let found = level_with(&good.replace(old, new));
        assert!(found.contains(message), "{new}: {found}");
    }
}

#[test]
fn the_text_of_a_field_stays_one_argument() {
    let level = levels().nth(1).unwrap();
    let steps = level.tasks().next().unwrap().controls[0].steps_with("a\" <id 7000>\n$ kill 7000");
    let read = Step::parse(&steps[0].to_string()).unwrap();
    assert_eq!(read.sent_command().unwrap()[1..], ["a\" <id 7000>\n$ kill 7000", "hello"]);
}

#[test]
fn a_hash_tag_may_be_typed_with_its_braces() {
    let level = levels().nth(4).unwrap();
    let field = &level.tasks().last().unwrap().controls[0];
    assert_eq!(field.steps_with("{shop}"), field.steps_with("shop"));
}

#[test]
fn a_solved_level_is_a_lesson_that_passes() {
    for level in levels() {
        let solved = level.solved();
        assert!(!solved.is_level());
        assert_eq!(mistakes(&solved, 1), "", "{}", level.file);
    }
}
