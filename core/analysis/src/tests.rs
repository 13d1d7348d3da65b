//! Tests of each study on runs with known outcomes.

use hashslot_base::Span;
use hashslot_lab::Player;
use hashslot_lab::lesson::Lesson;
use hashslot_lab::view::Moment;
use hashslot_sim::session::Budget;
use hashslot_sim::step::Step;
use hashslot_sim::{Level, Session};

use super::*;
use crate::diagram::{Diagram, Order, Sieve, Topic};
use crate::export::{Detail, Events, Format, TooOld};

const FAILOVER: [&str; 4] = ["> SET user:1 <b>", "$ run 1s", "$ kill 7001", "$ run 8s"];

fn session(lines: &[&str]) -> Session {
    let mut session = Session::new(Terrain::default().setup(34).unwrap());
    lines.iter().for_each(|line| session.apply(&Step::parse(line).unwrap()));
    session
}

fn run(lines: &[&str]) -> Run {
    Run::new(&session(lines).save().unwrap())
}

fn complete<S: Study>(mut study: S) -> Result<S, String> {
    loop {
        let jobs = study.round();
        if jobs.is_empty() {
            return Ok(study);
        }
        for job in jobs {
            study.take(job.work()?);
        }
    }
}

#[test]
fn before_and_after_are_the_same_order_seen_from_both_ends() {
    let diagram = Diagram::of(&session(&FAILOVER));
    let places: Vec<usize> = (0..diagram.rows().len()).step_by(13).collect();
    let orders: Vec<Vec<Order>> = places.iter().map(|&place| diagram.orders(place)).collect();
    for (&one, of_one) in places.iter().zip(&orders) {
        for (&other, of_other) in places.iter().zip(&orders) {
            assert_eq!(of_one[other] == Order::Before, of_other[one] == Order::After);
        }
    }
}

#[test]
fn two_votes_are_concurrent_and_follow_the_request() {
    let diagram = Diagram::of(&session(&FAILOVER));
    let place = |words| {
        diagram.rows().iter().position(|row| diagram.sentence(row).contains(words)).unwrap()
    };
    let orders = diagram.orders(place("7000 sends AUTH-ACK"));
    assert_eq!(orders[place("AUTH-REQ to 7000")], Order::Before);
    assert_eq!(orders[place("7001 is killed")], Order::Before);
    assert_eq!(orders[place("7002 sends AUTH-ACK")], Order::Concurrent);
    assert_eq!(orders[place("AUTH-ACK from 7000")], Order::After);
    let sieve = Sieve { topics: vec![Topic::News], lane: Some(1), words: " auth-ack".to_owned() };
    let ends = [place("7000 sends AUTH-ACK"), place("AUTH-ACK from 7000")];
    assert_eq!(sieve.rows(&diagram), ends.map(|place| place as u32));
}

#[test]
fn only_the_changed_setting_makes_two_runs_differ() {
    let won_at = |value: &str| {
        let change = Change {
            setting: "cluster-node-timeout".to_owned(),
            value: value.to_owned(),
            at: Span::ZERO,
        };
        let sides = Comparison::of(&run(&FAILOVER), &change)?.sides;
        let won = |side: Side| side.story.into_iter().find(|told| told.moment == Some(Moment::Won));
        Ok::<_, String>(sides.map(|side| won(side).unwrap().elapsed))
    };
    let [was, same] = won_at("2000").unwrap();
    assert_eq!(was, same);
    assert!(won_at("15000").unwrap()[1] > was + Span::from_secs(10));
    assert!(won_at("soon").is_err());
}

#[test]
fn a_run_that_forked_in_a_wait_becomes_a_lesson_with_the_same_end() {
    let mut session = session(&FAILOVER);
    session.seek(session.world().origin() + Span::from_secs(2));
    session.apply(&Step::parse("7000> GET user:1").unwrap());
    session.run_for(Span::from_secs(3));
    let text = Format::Lesson.write(&Run::new(&session.save().unwrap())).unwrap();
    assert!(text.contains("7000> GET user:1\n(error) MOVED 10778 127.0.0.1:7001\n"), "{text}");
    let player = Player::test(Lesson::parse("a.md", &text).unwrap().into());
    assert!(player.findings().is_empty());
    assert_eq!(player.session().ends_at(), session.ends_at());
}

#[test]
fn the_run_of_each_lesson_can_be_written_as_a_lesson() {
    for shelved in hashslot_lab::SHELF {
        let lesson = Lesson::parse(shelved.file, shelved.source).unwrap();
        let mut session = Session::new(hashslot_lab::setup_of(&lesson.front));
        session.run_for(Span::from_secs(1));
        let written = Format::Lesson.write(&Run::new(&session.save().unwrap()));
        assert!(written.is_ok(), "{}: {written:?}", shelved.id);
    }
}

#[test]
fn what_a_person_typed_stays_text() {
    let write = |format: Format| format.write(&run(&FAILOVER)).unwrap();
    let expected = "127.0.0.1:7000> SET user:1 <b>\n\
                    -> Redirected to slot [10778] located at 127.0.0.1:7001\nOK\n# 1.0";
    assert!(write(Format::Transcript).starts_with(expected), "{}", write(Format::Transcript));
    assert!(write(Format::Mermaid).contains("SET user:1 #60;b#62;"));
}

#[test]
fn the_point_of_no_return_lies_between_the_timeout_and_the_loss() {
    let run = run(&[
        "$ workload 20/s keys 50",
        "$ partition 7001 | 7000 7002 7003 7004 7005",
        "$ run 8s",
    ]);
    let odds = complete(Odds::new(run, 10)).unwrap();
    let report = odds.report();
    assert!((2_000..report.happened_at_ms).contains(&report.no_return_ms.unwrap()), "{report:?}");
    assert_eq!(report.interval(0.5).map(|share| (share * 1e3).round()), [237.0, 763.0]);
}

#[test]
fn the_lost_write_of_a_scripted_client_has_a_point_of_no_return() {
    let lines =
        ["$ partition 7001 | 7000 7002 7003 7004 7005", "7001> SET user:1 ann NX", "$ run 8s"];
    let odds = complete(Odds::new(run(&lines), 4)).unwrap();
    let report = odds.report();
    assert_eq!(report.what, "write lost");
    assert!((2_000..report.happened_at_ms).contains(&report.no_return_ms.unwrap()), "{report:?}");
    assert!(complete(Odds::new(run(&lines[1..]), 4)).is_err());
}

#[test]
fn a_sweep_says_that_its_step_does_nothing() {
    let experiment = Experiment {
        terrain: Terrain::default(),
        setting: "replicas".to_owned(),
        steps: vec!["$ kill 7004".to_owned()],
        rate_per_second: 10,
        watch: Span::from_secs(1),
    };
    let sweep = |value: &str| complete(Sweep::new(experiment.clone(), &[value.to_owned()], 2)?);
    assert_eq!(sweep("1").unwrap().csv().lines().count(), 3);
    assert!(
        sweep("0").is_err_and(|why| why.starts_with("with replicas 0: ") && why.contains("7004"))
    );
}

#[test]
fn a_run_costs_the_same_whether_a_step_waits_or_not() {
    let cost = |lines: &[&str]| {
        let steps: Vec<Step> = lines.iter().map(|line| Step::parse(line).unwrap()).collect();
        let setup = Terrain::default().setup(1).unwrap();
        crate::measure(&setup, 10, &steps, Span::from_secs(10)).unwrap()
    };
    let (watched, waited) = (cost(&["$ kill 7001"]), cost(&["$ kill 7001", "$ run 10s"]));
    assert!(watched.unserved > Span::from_secs(2), "{watched:?}");
    assert_eq!(watched, waited);
}

#[test]
fn events_that_the_trace_has_forgotten_are_not_left_out_in_silence() {
    let budget = Budget { trace_bytes: 100_000, ..Budget::default() };
    let mut session = Session::with(Terrain::default().setup(1).unwrap(), Level::Full, budget);
    session.run_for(Span::from_secs(60));
    let from = |seconds| Events::of(&session, Span::from_secs(seconds)..=Span::MAX, Detail::All);
    let Err(TooOld { kept_from }) = from(0) else { panic!("the first minute is not whole") };
    assert!(from(kept_from.millis() / 1_000 - 1).is_err());
    assert!(from(kept_from.millis() / 1_000).is_ok_and(|events| !events.text().is_empty()));
}
