//! Nothing covers the text, the task or the next action on a small screen. `.ci/run` checks one
//! lesson on each screen, and an incident; `make conformance` checks all of them on all screens.

use hashslot_core::lab::{BUILTIN_INCIDENTS, BUILTIN_LESSONS};
use hashslot_tests::browser::{Browser, FileServer, Screen, Theme};
use hashslot_tests::seeds;

const LAYOUT: &str = include_str!("layout.js");

async fn inspect(screen: Screen, usual_lesson: &str) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let lessons = BUILTIN_LESSONS
        .iter()
        .filter(|lesson| lesson.id == usual_lesson || seeds::is_thorough())
        .map(|lesson| (lesson.id, "#primary", "return layout.lesson(10);"));
    let incidents = BUILTIN_INCIDENTS
        .iter()
        .take(if seeds::is_thorough() { usize::MAX } else { 1 })
        .map(|incident| (incident.id, "#declare", "return layout.incident();"));
    let mut faults = Vec::new();
    for (id, first_action, script) in lessons.chain(incidents) {
        let page = browser.open(&server.lesson(id), screen, Theme::Light).await;
        page.find(first_action).await;
        page.evaluate(&format!("pageClock.hold();\n{LAYOUT}")).await;
        let found = loop {
            if let Some(found) = page.evaluate(script).await.as_array() {
                break found.clone();
            }
        };
        faults.extend(found.iter().map(|fault| format!("{id}, {fault}")));
        page.assert_clean().await;
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn nothing_is_covered_on_a_phone() {
    inspect(Screen::PHONE, "redirects").await;
}

#[tokio::test]
async fn nothing_is_covered_on_a_small_phone() {
    inspect(Screen { width: 360, height: 640 }, "why-a-cluster").await;
}

#[tokio::test]
async fn nothing_is_covered_on_a_laptop() {
    inspect(Screen::LAPTOP, "a-master-dies").await;
}
