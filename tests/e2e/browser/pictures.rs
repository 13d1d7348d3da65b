//! The picture checks of `all_lessons` at further sizes. `.ci/run` inspects one lesson at all
//! sizes. `make conformance` inspects every lesson at all sizes, in Chromium and in Firefox.

use hashslot_tests::browser::{Browser, CliServer, FileServer, Firefox, Screen, Theme};
use hashslot_tests::seeds;
use serde_json::json;

use super::all_lessons::without_tasks;

const SCREENS: [Screen; 3] = [Screen::DESKTOP, Screen::LAPTOP, Screen::PHONE];
const AT_ALL_SIZES: &str = "first-five-minutes";

/// The screen on which `all_lessons` plays the lesson at `index`.
pub fn usual_screen(index: usize) -> Screen {
    SCREENS[index % SCREENS.len()]
}

/// Inspects lessons on the screen that comes `shift` places after their usual one.
async fn inspect(shift: usize) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut faults = Vec::new();
    for (index, lesson) in without_tasks().enumerate() {
        if lesson.id == AT_ALL_SIZES || seeds::is_thorough() {
            let screen = usual_screen(index + shift);
            let theme = [Theme::Light, Theme::Dark][index % 2];
            let page = browser.open(&server.lesson(lesson.id), screen, theme).await;
            let found = page.inspect_lesson(lesson.id, screen).await;
            faults.extend(found.into_iter().map(|fault| format!("{} px, {fault}", screen.width)));
            page.assert_clean().await;
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn pictures_are_readable_at_a_second_size() {
    inspect(1).await;
}

#[tokio::test]
async fn pictures_are_readable_at_a_third_size() {
    inspect(2).await;
}

#[test]
#[ignore = "make conformance runs it"]
fn slow_pictures_are_readable_in_firefox() {
    if !seeds::is_thorough() {
        return;
    }
    let Some(mut firefox) = Firefox::start() else { return };
    let server = CliServer::start();
    let mut faults = Vec::new();
    // A Firefox window is at least 500 px wide.
    for screen in [Screen::DESKTOP, Screen::LAPTOP, Screen { width: 500, ..Screen::PHONE }] {
        for lesson in without_tasks() {
            let found = firefox.inspect_lesson(&server.url, lesson.id, screen);
            faults.extend(found.into_iter().map(|fault| format!("{} px, {fault}", screen.width)));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn the_inspection_finds_covered_text_and_a_hidden_action() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=first-five-minutes", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.install_inspection().await;
    assert_eq!(page.evaluate("return inspection.faults();").await, json!([]));
    let spoil = "document.querySelector('.node .role').setAttribute('x', 20);
        document.querySelector('.node .header .end').setAttribute('x', 5000);
        document.querySelector('#primary').style.translate = '0 2000px';
        return inspection.faults().join();";
    let found = page.evaluate(spoil).await.to_string();
    for fault in ["covers", "cut off by the stage", "leaves its card", "action is not in view"] {
        assert!(found.contains(fault), "{fault}: {found}");
    }
}
