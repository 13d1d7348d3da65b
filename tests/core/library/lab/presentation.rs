//! Presenting: the order of the turns, going back, a student's idea, and the presenter's own work.

use hashslot_core_tests::released_texts;
use hashslot_core_tests::test_lab::{TestLab, killed};
use hashslot_lab::class::{Place, step_towards};
use hashslot_lab::presentation::{Asking, Content, Opening, PresentRequest};
use hashslot_lab::request::CursorRequest;
use hashslot_lab::{BUILTIN_LESSONS, BUILTIN_LEVELS, BuiltinLesson, ViewState, path};
use hashslot_lesson::RunnerRequest;
use hashslot_lesson::format::{Block, Inline, Lesson, Markdown, Node};

const SAMPLE: [&str; 2] = ["a-master-dies", "a-server-dies"];

fn press(lab: &mut TestLab, request: PresentRequest) -> ViewState {
    lab.shown(request)
}

fn content(shown: &ViewState) -> &Content {
    &shown.turn.as_ref().unwrap().content
}

/// Presses Forward, and watches the playback to its end.
fn frames_of_next_turn(lab: &mut TestLab) -> Vec<ViewState> {
    let mut frames = vec![press(lab, PresentRequest::Forward)];
    while frames.last().unwrap().turn.as_ref().unwrap().is_playing {
        assert!(frames.len() < 200, "{:?}", content(&frames[0]));
        frames.push(lab.shown(CursorRequest::Advance));
    }
    frames
}

/// Presses Forward until a turn has the wanted content. Returns the turns on the way.
fn forward_to(lab: &mut TestLab, is_wanted: impl Fn(&Content) -> bool) -> Vec<ViewState> {
    let mut turns = vec![lab.show()];
    while !is_wanted(content(turns.last().unwrap())) {
        assert!(turns.len() < 250, "{:?}", content(turns.last().unwrap()));
        let turn = press(lab, PresentRequest::Forward).turn.unwrap();
        if let Some(lead) = turn.lead.filter(|_| turn.is_waiting) {
            let Place { block, is_revealed, is_withheld, .. } = lead;
            press(lab, PresentRequest::Confirm { block, is_revealed, is_withheld });
        }
        if lab.show().turn.unwrap().is_playing {
            lab.shown(CursorRequest::CatchUp);
        }
        turns.push(lab.show());
    }
    turns
}

fn presenting(id: &str, opening: Opening) -> TestLab {
    let mut lab = TestLab::at(id);
    press(&mut lab, PresentRequest::Start(opening));
    lab
}

/// The blocks of a unit up to its challenge, which a presentation leaves to the students.
fn presented_blocks(id: &str) -> Vec<Block> {
    let unit = BuiltinLesson::find(id).unwrap();
    let lesson = Lesson::parse(unit.file, unit.source).unwrap();
    let is_tour = |block: &Block| !matches!(block, Block::Task(task) if task.challenge().is_some());
    lesson.blocks.iter().cloned().take_while(is_tour).collect()
}

fn assert_is_presented(id: &str) {
    let mut lab = TestLab::at(id);
    let (own, link) = (lab.show(), lab.link());
    press(&mut lab, PresentRequest::Start(Opening::AtStart));
    let turns = forward_to(&mut lab, |content| *content == Content::End);
    let place = |wanted: Content| {
        let found = turns.iter().position(|turn| *content(turn) == wanted);
        found.unwrap_or_else(|| panic!("{id} has no turn {wanted:?}"))
    };

    for (block, kind) in presented_blocks(id).iter().enumerate() {
        match kind {
            Block::Predict(_) | Block::Quiz(_) => {
                let open = place(Content::Question { block, asking: Asking::Open });
                assert!(open < place(Content::Question { block, asking: Asking::Answered }));
                assert!(!turns[open].lesson.verdicts.contains_key(&block), "{id}: {block}");
            }
            Block::Goal(_) => {
                assert!(place(Content::Task { block }) < place(Content::Solution { block }));
            }
            Block::Task(task) if task.repairs().is_some() => {
                let next = content(&turns[place(Content::Task { block }) + 1]);
                assert!(matches!(next, Content::Repair(_)), "{id}: {next:?}");
            }
            Block::Task(task) => {
                let next = content(&turns[place(Content::Task { block }) + 1]);
                let &Content::Move { count, .. } = next else { panic!("{id}: {next:?}") };
                assert!(count <= task.moves.len(), "{id}: {block}");
                for number in 1..=count {
                    place(Content::Move { block, number, count });
                }
            }
            _ => {}
        }
    }

    assert_eq!(lab.link(), link, "{id}: what the page would store");
    for earlier in turns.iter().rev().skip(1) {
        let shown = press(&mut lab, PresentRequest::Back);
        assert!(shown == *earlier, "{id}: back at {:?}", earlier.turn);
    }
    assert!(press(&mut lab, PresentRequest::End) == own, "{id}");
}

#[test]
fn a_lesson_and_a_tour_ask_before_they_answer_and_go_back_turn_by_turn() {
    SAMPLE.into_iter().for_each(assert_is_presented);
}

#[test]
fn every_other_lesson_is_presented() {
    let ids = BUILTIN_LESSONS.iter().map(|lesson| lesson.id);
    ids.filter(|id| !SAMPLE.contains(id)).for_each(assert_is_presented);
}

#[test]
fn every_other_tour_is_presented() {
    let ids = BUILTIN_LEVELS.iter().map(|level| level.id);
    ids.filter(|id| !SAMPLE.contains(id)).for_each(assert_is_presented);
}

#[test]
fn an_idea_is_tried_on_the_stage_and_back_returns_to_the_turn() {
    let mut lab = presenting("redirects", Opening::AtStart);
    let turn = forward_to(&mut lab, |it| matches!(it, Content::Output { .. })).pop().unwrap();

    lab.print("$ kill 7002");
    let tried = lab.present();
    assert!(killed(&tried) && tried.turn.unwrap().is_trying);

    assert!(press(&mut lab, PresentRequest::Back) == turn);
    assert!(!killed(&press(&mut lab, PresentRequest::Forward)));
}

#[test]
fn it_begins_at_the_presenters_place_and_adds_no_answer_to_hers() {
    let mut lab = TestLab::at("a-master-dies");
    let own = lab.play_until(|shown| {
        shown.lesson.verdicts.len() > 1 && matches!(shown.lesson.ask, RunnerRequest::Predict { .. })
    });
    let link = lab.link();

    let first = press(&mut lab, PresentRequest::Start(Opening::AtOwnPlace));
    assert_eq!(first.lesson.block, own.lesson.block);
    forward_to(&mut lab, |content| *content == Content::End);

    assert_eq!(press(&mut lab, PresentRequest::End).lesson, own.lesson);
    assert_eq!(lab.link(), link);
}

#[test]
fn a_class_sees_its_votes_before_the_answer_and_going_back_reopens_no_question() {
    let mut lab = presenting("redirects", Opening::ForClass);
    let is_answered =
        |it: &Content| matches!(it, Content::Question { asking: Asking::Answered, .. });
    let turns = forward_to(&mut lab, is_answered);

    let questions = turns.iter().filter_map(|shown| match shown.turn.clone().unwrap() {
        turn if !matches!(turn.content, Content::Question { .. }) => None,
        turn => turn.lead.map(|lead| lead.is_revealed),
    });
    assert_eq!(Vec::from_iter(questions), [false, false, true]);

    let lead = |shown: &ViewState| shown.turn.clone().unwrap().lead;
    let asked = turns.iter().position(|it| matches!(content(it), Content::Question { .. }));
    assert_ne!(lead(&turns[asked.unwrap() - 1]), lead(&turns[asked.unwrap()]));
    assert_eq!(lead(&press(&mut lab, PresentRequest::First)), lead(turns.last().unwrap()));
}

#[test]
fn a_student_is_never_ahead_of_the_projector_and_a_task_ends_with_its_solution() {
    for id in ["is-it-really-dead", "when-is-a-write-safe", "redirects"] {
        let mut phone = TestLab::at(id);
        let turns = forward_to(&mut presenting(id, Opening::ForClass), |it| *it == Content::End);
        let (mut asked, mut answered) = (Vec::new(), Vec::new());

        for turn in turns.into_iter().map(|shown| shown.turn.unwrap()) {
            let mut state = phone.show().lesson;
            while let Some(step) = step_towards(turn.lead.as_ref().unwrap(), &state, &[]) {
                phone.shown(step);
                state = phone.shown(CursorRequest::CatchUp).lesson;
            }

            match turn.content {
                Content::Question { block, asking: Asking::Answered } => answered.push(block),
                Content::Question { block, .. } => asked.push(block),
                Content::Solution { block } | Content::Move { block, .. } => {
                    let is_open = matches!(
                        state.ask,
                        RunnerRequest::Task { .. } | RunnerRequest::Goal { .. }
                    );
                    assert!(state.block > block || !is_open, "{id}: {block}");
                }
                _ => {}
            }
            let mut open = asked.iter().filter(|block| !answered.contains(block));
            assert!(open.all(|block| !state.verdicts.contains_key(block)), "{id}: {}", turn.index);
        }
        assert!(!answered.is_empty(), "{id}");
    }
}

#[test]
fn an_incident_has_no_turns() {
    let start = PresentRequest::Start(Opening::AtStart);
    assert!(TestLab::at("after-the-sale").hint(start).contains("only a lesson or a level"));
}

#[test]
fn the_chapter_is_presented_to_a_class_with_votes_and_with_redis_beside_its_designs() {
    let mut lab = presenting("when-is-a-write-safe", Opening::ForClass);
    let turns = forward_to(&mut lab, |content| *content == Content::End);
    let count = |holds: fn(&ViewState) -> bool| turns.iter().filter(|turn| holds(turn)).count();

    let votes = count(|it| matches!(content(it), Content::Question { asking: Asking::Voted, .. }));
    let comparisons = count(|turn| {
        let has_redis = turn.picture.experiment.as_ref().is_some_and(|it| it.redis.is_some());
        has_redis && turn.picture.exhibit.is_some()
    });
    let cells = count(|turn| matches!(content(turn), Content::Repair(_)));
    assert_eq!((votes, comparisons, cells), (1, 1, 5));
    assert!(turns.len() <= 42, "{} presses", turns.len());
}

#[test]
fn the_answer_to_a_quiz_comes_after_the_experiment_that_settles_it() {
    let text = released_texts::lesson("5f44754d", "34-is-it-really-dead.md");
    let mut lab = TestLab::new();
    lab.open("mine.md", &text.source());
    press(&mut lab, PresentRequest::Start(Opening::AtStart));
    forward_to(&mut lab, |it| matches!(it, Content::Question { .. }));
    let turns =
        forward_to(&mut lab, |it| matches!(it, Content::Question { asking: Asking::Answered, .. }));

    let between = Vec::from_iter(turns[1..turns.len() - 1].iter().map(content));
    assert!(matches!(between[..], [Content::Task { .. }, Content::Move { .. }]), "{between:?}");
}

#[test]
fn a_move_plays_the_frames_that_it_has_after_a_click() {
    let times = |frames: &[ViewState]| Vec::from_iter(frames.iter().map(|frame| frame.elapsed));
    let mut lab = presenting("is-it-really-dead", Opening::AtStart);
    forward_to(&mut lab, |it| matches!(it, Content::Task { .. }));
    let presented = frames_of_next_turn(&mut lab);

    let mut lab = TestLab::at("is-it-really-dead");
    lab.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Task { .. }));
    lab.print("cut between 7004 7001");
    let mut clicked = vec![lab.show()];
    while !clicked.last().unwrap().is_caught_up {
        clicked.push(lab.shown(CursorRequest::Advance));
    }

    assert!(presented.len() > 20);
    assert_eq!(times(&presented), times(&clicked));
}

/// Whether a paragraph has a marked phrase.
fn points_at_the_picture(text: &Markdown) -> bool {
    let is_marked = |it: &Inline| matches!(it, Inline::Link { to, .. } if to.starts_with('#'));
    matches!(&text.nodes[..], [Node::Paragraph(inlines)] if inlines.iter().any(is_marked))
}

#[test]
fn every_chapter_plays_its_moves_and_repairs_and_shows_what_its_text_points_at() {
    for id in path::units().map(|unit| unit.id) {
        let (mut lab, mut pointing) = (presenting(id, Opening::AtStart), 0);
        loop {
            let frames = frames_of_next_turn(&mut lab);
            let (first, last) = (&frames[0], frames.last().unwrap());
            match content(last) {
                Content::End => break,
                Content::Repair(cell) => assert!(frames.len() > 10, "{id}: {cell:?}"),
                made @ Content::Move { .. } => {
                    let is_instant = last.task().unwrap().replay_from.is_none();
                    assert!(is_instant || first.elapsed < last.elapsed, "{id}: {made:?}");
                }
                Content::Text(text) if points_at_the_picture(text) => {
                    let lit = last.picture.exhibit.as_ref().map_or(0, |it| it.pointed.len());
                    assert!(lit > 0, "{id}: {}", text.plain_text());
                    pointing += 1;
                }
                _ => {}
            }
        }
        assert!(pointing > 0 || id == "could-you-do-better", "{id}");
    }
}
