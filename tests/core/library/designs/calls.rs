//! A call: a challenge whose picture has only what the learner has asked.

use hashslot_lab::request::{CursorRequest, PlayRequest};
use hashslot_lab::task::TaskRequest;
use hashslot_lab::{BuiltinLesson, ViewState};
use hashslot_lesson::Player;
use hashslot_lesson::format::{Colour, Lesson, render_all};
use hashslot_lesson::task::ChallengeRequest;
use hashslot_sim::step::Line;

use crate::moments::drawn::Viewer;

const QUESTIONS: [&str; 2] = ["7003> INFO replication", "7004> INFO replication"];

/// The call of chapter 6 as a lesson of its own.
fn source() -> String {
    let source = BuiltinLesson::find("which-replica-takes-over").unwrap().source;
    let (front, text) = source.split_once("\n---\n").unwrap();
    format!("{front}\n---\n\n{}", &text[text.find("```level-challenge").unwrap()..])
}

fn on_call() -> Viewer {
    let mut viewer = Viewer::open(&source());
    viewer.ask(TaskRequest::Challenge(ChallengeRequest::Begin));
    viewer
}

fn send(viewer: &mut Viewer, lines: &[&str]) {
    for line in lines {
        viewer.ask(PlayRequest::line(*line));
        viewer.ask(CursorRequest::CatchUp);
    }
}

fn check(viewer: &mut Viewer) -> u8 {
    viewer.ask(TaskRequest::Challenge(ChallengeRequest::Finish));
    viewer.ask(CursorRequest::CatchUp);
    viewer.shown.task().unwrap().challenge.as_ref().unwrap().result.as_ref().unwrap().stars
}

fn offsets(shown: &ViewState) -> Vec<u64> {
    let nodes = shown.known_nodes().unwrap().iter();
    nodes.filter_map(|node| Some(node.offset.as_ref()?.value)).collect()
}

#[test]
fn the_picture_has_only_the_shop_and_the_replies_until_the_result() {
    let mut viewer = on_call();
    let picture = &viewer.shown.picture;
    assert!(picture.stage.nodes.is_empty() && picture.scene.nodes.is_empty());
    assert!(picture.scene.shop.as_ref().unwrap().total.turned_away > 0);
    assert_eq!(offsets(&viewer.shown), [0; 0]);

    send(&mut viewer, &QUESTIONS);
    assert!(matches!(offsets(&viewer.shown)[..], [behind, ahead] if behind < ahead));

    assert_eq!(check(&mut viewer), 0);
    assert!(viewer.shown.known_nodes().is_none());
    assert_eq!(viewer.shown.picture.stage.nodes.len(), 5);
}

#[test]
fn the_next_try_has_the_next_victim_also_in_a_link() {
    let mut viewer = on_call();
    check(&mut viewer);
    viewer.ask(TaskRequest::Challenge(ChallengeRequest::Retry));
    assert_eq!(offsets(&viewer.shown), [0; 0]);

    send(&mut viewer, &QUESTIONS);
    assert!(matches!(offsets(&viewer.shown)[..], [ahead, behind] if behind < ahead));
    assert_eq!(offsets(&viewer.reopened().shown), offsets(&viewer.shown));

    send(&mut viewer, &["7003> CLUSTER FAILOVER FORCE"]);
    assert_eq!(check(&mut viewer), 3);
}

#[test]
fn taking_a_move_back_costs_the_third_star_of_that_try_and_a_question_does_not() {
    let stars_after_undoing = |line| {
        let mut viewer = on_call();
        send(&mut viewer, &[&QUESTIONS[..], &[line]].concat());
        viewer.ask(TaskRequest::Undo);
        send(&mut viewer, &["7004> CLUSTER FAILOVER FORCE"]);
        (check(&mut viewer), viewer)
    };
    assert_eq!(stars_after_undoing("7000> CLUSTER NODES").0, 3);

    let (stars, mut viewer) = stars_after_undoing("7003> CLUSTER FAILOVER FORCE");
    assert_eq!(stars, 2);
    viewer.ask(TaskRequest::Challenge(ChallengeRequest::Retry));
    send(&mut viewer, &[&QUESTIONS[..], &["7003> CLUSTER FAILOVER FORCE"]].concat());
    assert_eq!(check(&mut viewer), 3);
}

#[test]
fn questions_after_the_repair_do_not_count() {
    let mut viewer = on_call();
    send(&mut viewer, &[&["7004> CLUSTER FAILOVER FORCE"], &QUESTIONS[..]].concat());
    assert_eq!(check(&mut viewer), 2);
}

#[test]
fn only_the_queries_of_an_operator_are_answered() {
    let mut player = Player::new(Lesson::parse("t.md", &source()).unwrap().into());
    player.request(ChallengeRequest::Begin).unwrap();

    assert!(player.execute(&Line::parse("$ why 7003").unwrap()).is_err());
    assert!(player.execute(&Line::parse("$ log 7003").unwrap()).is_ok());
}

#[test]
fn victims_that_share_a_solution_fail_the_test() {
    // The replica gets the orders that were waiting, so both copies are equal.
    let healed = source().replace("  kill 7001\n", "  heal\n  run 1s\n  kill 7001\n");
    let lesson = Lesson::parse("t.md", &healed).unwrap();
    let mistakes = lesson.mistakes_among(Player::test(lesson.clone().into()).findings(), true);
    assert!(render_all(&mistakes, Colour::Plain).contains("the solution for another victim"));
}

#[test]
fn a_slip_in_the_victims_is_named() {
    for (written, slip, expected) in [
        ("<-> <victim>", "<-> 7003", "this victim changes nothing"),
        ("victim: 7004", "victim: 7004, 7003", "this victim has the wrong number of values"),
        ("victim: 7003\n", "victim: 7003\nvictim: 7000\n", "this victim has no solution"),
    ] {
        let mistakes = Lesson::parse("t.md", &source().replace(written, slip)).unwrap_err();
        assert!(render_all(&mistakes, Colour::Plain).contains(expected), "{mistakes:#?}");
    }
}
