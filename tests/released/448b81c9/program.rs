//! A program that uses the library of commit 448b81c9.

use hashslot_core::lab::{BUILTIN_WORKSHOPS, Lab, Request, RequestKind, ResponseKind};
use hashslot_core::sim::step::Line;
use hashslot_core::Lesson;

pub fn main() {
    let workshop = &BUILTIN_WORKSHOPS[0];
    assert!(Lesson::parse(workshop.file, workshop.source).unwrap().is_level());

    let mut lab = Lab::new();
    let mut send = |ask| lab.handle(Request { id: 1, ask }).pop().unwrap().answer;
    send(RequestKind::Open { lesson: workshop.id.into() });
    send(RequestKind::Do { line: "redis-server --port 7000 --cluster-enabled yes".into() });
    let ResponseKind::Did { printed, .. } = send(RequestKind::Do { line: "redis-cli -p 7000 ping".into() }) else { panic!("the line is done") };
    assert!(printed.iter().any(|line| line == "PONG"), "{printed:?}");
}

/// This only has to compile.
#[allow(dead_code)]
fn is_for_the_shell(line: &Line) -> bool {
    matches!(line, Line::Shell(_))
}
