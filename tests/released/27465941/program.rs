//! A program that uses the library of commit 27465941.

use hashslot_core::doctor::report::{Disagreement, Finding, Question, Report, TimelineEntry};
use hashslot_core::lab::level::LevelRequest;
use hashslot_core::lab::{BUILTIN_LEVELS, Lab, Request, RequestKind, ResponseKind};
use hashslot_core::{Lesson, Player};

const LEVEL: &str = include_str!("levels/02-where-is-my-key.md");

// These types need no argument.
const _: Option<&(Report, Disagreement, Finding, Question, TimelineEntry)> = None;

/// Tests a level, takes the first step of its solution, and undoes it.
pub fn main() {
    assert!(BUILTIN_LEVELS.iter().all(|level| level.is_level()));
    let level = Lesson::parse("level.md", LEVEL).unwrap();
    assert!(level.is_level() && Player::test_with_seed(&level, 2).findings().is_empty());
    let step = level.tasks().next().unwrap().solution[0].step.to_string();

    let mut lab = Lab::new();
    let mut actions_after = |ask| match lab.handle(Request { id: 1, ask }).remove(0).answer {
        ResponseKind::Opened { shown, .. } | ResponseKind::Did { shown, .. } | ResponseKind::Shown(shown) => shown.level.unwrap().actions,
        other => panic!("{other:?}"),
    };
    assert_eq!(actions_after(RequestKind::OpenText { file: "level.md".into(), source: LEVEL.into() }), 0);
    assert_eq!(actions_after(RequestKind::Level(LevelRequest::Act(vec![step]))), 1);
    assert_eq!(actions_after(RequestKind::Level(LevelRequest::Undo)), 0);
}
