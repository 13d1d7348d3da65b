//! How the page offers the tools of a goal: by clicks, or in the terminal.

use hashslot_lesson::format::{ConditionKind, Goal, GoalCondition, Tool};

/// The verbs that the menu of a node offers.
const MENU_VERBS: [&str; 10] = [
    "kill",
    "crash",
    "pause",
    "resume",
    "restart",
    "cut",
    "heal",
    "partition",
    "isolate",
    "restore",
];

/// Whether the menu of a node has one of the goal's tools.
pub fn can_click(goal: &Goal) -> bool {
    goal.tools.iter().any(is_in_menu)
}

/// Whether the goal has a tool that no menu offers, or asks for the reply to a command.
pub fn needs_typing(goal: &Goal) -> bool {
    let needs_reply = goal.wanted.iter().any(|it| matches!(it.what, ConditionKind::Answer { .. }));
    needs_reply || !goal.tools.iter().all(is_in_menu)
}

/// Whether letting time pass can help: the goal has a wait, a fault, or a requirement on state.
pub fn needs_time(goal: &Goal) -> bool {
    let is_reply = |it: &GoalCondition| matches!(it.what, ConditionKind::Answer { .. });
    goal.solution.iter().any(|written| written.step.only_waits())
        || !goal.wanted.iter().all(is_reply)
        || can_click(goal)
}

/// The words of the commands that the goal's card names. A label may hide a command's arguments.
pub fn named_words(goal: &Goal) -> Vec<String> {
    let mut words = Vec::new();
    for tool in &goal.tools {
        match tool {
            Tool::Command(name) => words.extend_from_slice(name),
            Tool::Verb(_) | Tool::Gesture(_) => {}
        }
    }
    for wanted in goal.wanted.iter().filter(|wanted| wanted.label.is_none()) {
        if let ConditionKind::Answer { words: command, .. } = &wanted.what {
            words.extend_from_slice(command);
        }
    }
    words
}

fn is_in_menu(tool: &Tool) -> bool {
    match tool {
        Tool::Verb(verb) => MENU_VERBS.contains(&&**verb),
        Tool::Gesture(_) => true,
        Tool::Command(_) => false,
    }
}
