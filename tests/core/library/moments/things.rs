//! What the picture says of a cause, and the warning about a thing that it does not draw.

use hashslot_lab::BUILTIN_LESSONS;
use hashslot_lab::request::CursorRequest;
use hashslot_lesson::format::Lesson;
use hashslot_view::scene::things::Belief;

use super::drawn::Viewer;

fn belief_after(lines: &[&str], port: u16) -> Option<Belief> {
    let cluster = "masters: 3, replicas: 1, node-timeout: 3s, seed: 1";
    let mut viewer = Viewer::of_run(cluster, "shop", lines);
    viewer.ask(CursorRequest::CatchUp);
    viewer.shown.picture.scene.things.belief_of(port)
}

#[test]
fn a_replica_says_that_its_keys_were_replaced_only_if_orders_are_lost() {
    let restart = ["$ shop open 30/s", "$ run 2s", "$ kill 7001", "$ restart 7001", "$ run 8s"];
    assert_eq!(belief_after(&restart, 7004), None);

    let without_disk = ["7001> CONFIG SET appendonly no", "7001> CONFIG REWRITE"];
    let belief = belief_after(&[&without_disk[..], &restart].concat(), 7004);
    assert_eq!(belief, Some(Belief::Overwritten { master: 7001 }));
}

#[test]
fn a_candidate_names_the_voter_that_it_cannot_reach() {
    let lines =
        ["$ kill 7001", "$ run until 7004 sees 7001 fail", "$ cut 7004 <-> 7002", "$ run 1500ms"];
    assert_eq!(belief_after(&lines, 7004), Some(Belief::CannotAsk { voter: 7002 }));
}

#[test]
fn a_voter_says_whom_it_has_refused() {
    let lines = [
        "7003> CLUSTER REPLICATE <id 7001>",
        "$ run 8s",
        "$ kill 7001",
        "$ run until 7003 sees 7001 fail",
        "$ cut 7003 <-> 7002",
        "$ cut 7004 <-> 7002",
        "$ run 2s",
    ];
    let belief = belief_after(&lines, 7000);
    assert!(matches!(belief, Some(Belief::Refused { candidate: 7003 | 7004 })), "{belief:?}");
}

#[test]
fn a_phrase_whose_thing_is_not_drawn_gets_a_warning() {
    let chapter = BUILTIN_LESSONS.iter().find(|it| it.id == "how-news-travels").unwrap();
    let without_ring = chapter.source.replace("layers: messages, mesh", "layers: messages");

    let warnings = hashslot_pages::sight_warnings(&Lesson::parse("t.md", &without_ring).unwrap());
    let expected = "the message from 7003 to 7002, which is not drawn on a phone";
    assert!(format!("{warnings:?}").contains(expected), "{warnings:#?}");
}
