//! A program that uses the libraries of commit 62058529.

use std::sync::Arc;

use hashslot::real::{Cluster, LiveError, LiveErrorKind};
use hashslot_core::doctor::examine;
use hashslot_core::doctor::paste::{Input, Paste, without_passwords};
use hashslot_core::lab::{Lab, Request, RequestKind, ResponseKind};
use hashslot_core::sim::step::Line;
use hashslot_core::{Lesson, Player};

const LEVEL: &str = include_str!("levels/button-words.md");
const RECORDING: &str = include_str!("diagnoses/shop.monitor");

pub fn main() {
    let level = Lesson::parse("level.md", LEVEL).unwrap();
    assert!(Player::test(Arc::new(level)).findings().is_empty());
    assert_eq!(Line::parse("$ stop 7001").unwrap(), Line::parse("$ kill 7001").unwrap());
    open_the_run_of_an_experiment();
    read_a_recording();
}

fn open_the_run_of_an_experiment() {
    let mut lab = Lab::new();
    let mut send = |ask| lab.handle(Request { id: 1, ask }).pop().unwrap().answer;
    send(RequestKind::Open { lesson: "a-master-dies".into() });
    for line in ["$ kill 7001", "$ run until 7004 is master"] {
        send(RequestKind::Do { line: line.into() });
        send(RequestKind::CatchUp);
    }
    let ResponseKind::Diagnosis(found) = send(RequestKind::Diagnose { node: 7004 }) else { panic!("7004 exists") };
    let run = found.experiment.unwrap().run.unwrap();
    assert_eq!(run.steps.len(), 1);
    assert!(matches!(send(RequestKind::RunWithout(run)), ResponseKind::Shown(_)));
}

fn read_a_recording() {
    for text in [RECORDING, &without_passwords(RECORDING)] {
        let report = examine(&Paste::read(&[Input { name: "", text }]).unwrap());
        let totals = report.recording.as_ref().unwrap();
        assert!(totals.cross_slot > 0 && totals.requests >= totals.with_keys);
        assert!(report.findings.iter().filter_map(|finding| finding.traffic.as_ref()).any(|traffic| !traffic.keys.is_empty()));
    }
}

/// This needs real servers, so it only has to compile.
#[allow(dead_code)]
fn on_real_servers(cluster: &mut Cluster) -> bool {
    cluster.undo_existing().is_err_and(|error: LiveError| error.kind() == LiveErrorKind::Refused)
}
