//! Predefined UI states for screenshots and accessibility audits. Each is opened through a link.

use hashslot_core::lab::Ask;
use hashslot_core::lesson::RunnerAsk;

use super::page::{Page, Screen, Theme};
use super::twin::Twin;
use super::{Browser, key};

/// A named UI state: a link, and the actions to perform after opening it.
pub struct Scene {
    pub name: &'static str,
    /// Builds the URL fragment.
    address: fn() -> String,
    acts: &'static [Act],
    /// Whether the scene is in presentation mode, for a projector.
    pub is_for_hall: bool,
}

/// An action that sets up a scene.
enum Act {
    Key(&'static str),
    Click(&'static str),
    /// Waits for an element.
    See(&'static str),
    /// Scrolls an element into view.
    Show(&'static str),
    /// Drops a lesson file that has errors.
    DropBroken,
}

use Act::{Click, DropBroken, Key, See, Show};

const LESSON: &str = "a-master-dies";

/// All scenes.
pub const SCENES: &[Scene] = &[
    scene("newcomer", || "lesson=first-five-minutes".to_owned(), &[See("#primary")]),
    scene("without-a-cluster", || "lesson=locks".to_owned(), &[See("#primary")]),
    scene("before-the-failover", || at("kill 7001"), &[]),
    scene("during-the-failover", || at("7001 as FAIL"), &[]),
    scene("after-the-failover", || at("7004 is now master"), &[]),
    scene("own-runs", own_runs, &[]),
    scene("events", || at("7001 as FAIL"), &[Key("1"), See("#dock")]),
    scene("beliefs", || at("7001 as FAIL"), &[Key("2"), See("#dock")]),
    scene("why", || at("7004 is now master"), &[Click("#why"), See("#because")]),
    scene("slots", || at("7004 is now master"), &[Key("4"), See("#dock")]),
    scene("writes", || at("7004 is now master"), &[Key("5"), See("#dock")]),
    scene("terminal", || at("7001 as FAIL"), &[Key("`"), See("#terminal")]),
    scene("share", || at("7001 as FAIL"), &[Key("s"), See("[role=dialog], dialog")]),
    scene("keys", || at("7001 as FAIL"), &[Key("?"), See("[role=dialog], dialog")]),
    scene("layers", || at("7001 as FAIL"), &[Click("#view summary"), See("#view[open]")]),
    scene("goal", goal, &[Show(".goal")]),
    scene("ending", ending, &[Show("#the-end")]),
    scene("prediction", || prediction(&[]), &[Show(".predict .commit")]),
    scene("verdict", || prediction(&[Ask::Choose { option: 2 }]), &[Show(".verdict")]),
    scene("counter-run", counter_run, &[Show(".counter")]),
    scene("broken-lesson", || at("7001 as FAIL"), &[DropBroken, See("[role=alert]")]),
    Scene {
        name: "present",
        address: || at("7004 is now master"),
        acts: &[Key("p"), See(".presenting")],
        is_for_hall: true,
    },
    Scene {
        name: "present-a-question",
        address: || prediction(&[]),
        acts: &[Key("p"), Show(".presenting .predict .uncover")],
        is_for_hall: true,
    },
];

const fn scene(name: &'static str, address: fn() -> String, acts: &'static [Act]) -> Scene {
    Scene { name, address, acts, is_for_hall: false }
}

/// A lesson with several kinds of errors.
const BROKEN: &str = "---\nformat: 1\nredis: \"7.0\"\ntitle: Mine\nabout: Mistakes.\nminutes: 1\n\
    misconception: \"None.\"\ncluster: { masters: 3, replica: 1 }\n---\n\n# Mine\n\n\
    ```lab\n$ kil 7001\n$ run 5\n```\n";

impl Scene {
    /// Opens the scene's link and performs its actions.
    pub async fn open(&self, browser: &Browser, url: &str, screen: Screen, theme: Theme) -> Page {
        let address = format!("{url}#{}", (self.address)());
        let page = browser.open(&address, screen, theme).await;
        page.find("#engine[data-ready=true]").await;
        page.find("#stage .node").await;
        for act in self.acts {
            match act {
                Key(key) => {
                    page.evaluate("document.activeElement?.blur(); return true;").await;
                    page.press(key).await;
                }
                Click(selector) => page.click(selector).await,
                See(selector) => drop(page.find(selector).await),
                Show(selector) => {
                    let part = page.find(selector).await;
                    part.scroll_into_view().await.expect("it is on the page");
                }
                DropBroken => page.drop_file("mine.md", BROKEN).await,
            }
        }
        page
    }
}

/// A link to "A master dies" at the first timeline mark whose text contains `moment`.
fn at(moment: &str) -> String {
    let mut twin = Twin::of_lesson(LESSON);
    twin.play_until(|shown| shown.marks.iter().any(|mark| mark.text.contains(moment)));
    twin.seek_mark(moment);
    twin.link()
}

/// A link to "A master dies" after the failover, with two user branches.
fn own_runs() -> String {
    let mut twin = Twin::of_lesson(LESSON);
    let is_over = "7004 is now master";
    twin.play_until(|shown| shown.marks.iter().any(|mark| mark.text.contains(is_over)));
    for line in ["$ kill 7002", "$ partition 7000 | 7001 7002 7003 7004 7005"] {
        twin.seek_mark(is_over);
        twin.line(line);
        twin.line("$ run 15s");
        twin.ask(Ask::BackToLesson);
    }
    twin.ask(Ask::Switch { branch: 2 });
    twin.link()
}

/// A link to the first prediction, after the requests `asks`.
fn prediction(asks: &[Ask]) -> String {
    let mut twin = Twin::of_lesson(LESSON);
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerAsk::Predict { .. }));
    for ask in asks {
        twin.ask(ask.clone());
    }
    twin.seek(hashslot_core::base::Span::MAX);
    twin.link()
}

fn goal() -> String {
    let mut twin = Twin::of_lesson(LESSON);
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerAsk::Goal { .. }));
    twin.link()
}

fn ending() -> String {
    let mut twin = Twin::of_lesson(LESSON);
    twin.play();
    twin.ask(Ask::CatchUp);
    twin.link()
}

/// A link to a wrong answer and its counter-run.
fn counter_run() -> String {
    prediction(&[Ask::Choose { option: 2 }, Ask::WhatIf { option: 2 }])
}

impl Page {
    /// Presses Escape to close any overlay.
    pub async fn escape(&self) {
        self.press(key::ESCAPE).await;
    }
}
