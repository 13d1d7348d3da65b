//! Every picture of every lesson, on a manual clock: no text covers other text or is cut off, the
//! stage and the next action are in view, and no output is ahead of the stage.
//!
//! `make test` inspects every lesson at one size and three lessons at all sizes. `make conformance`
//! inspects every lesson at all sizes, in Chromium and in Firefox.

use hashslot_core::lab::BUILTIN_LESSONS;
use hashslot_tests::browser::{Browser, CliServer, FileServer, Firefox, Screen, Theme};
use hashslot_tests::seeds;
use serde_json::json;

const SCREENS: [Screen; 3] = [Screen::DESKTOP, Screen::LAPTOP, Screen::PHONE];
const AT_ALL_SIZES: [&str; 3] = ["why-a-cluster", "a-master-dies", "moving-slots"];

/// Inspects the lessons assigned to `SCREENS[screen]`; lessons rotate over the screens.
async fn inspect(screen: usize) {
    let Some(browser) = Browser::start().await else { return };
    let server = FileServer::start().await;
    let mut faults = Vec::new();
    for (index, lesson) in BUILTIN_LESSONS.iter().enumerate() {
        if index % SCREENS.len() == screen
            || AT_ALL_SIZES.contains(&lesson.id)
            || seeds::is_thorough()
        {
            let address = format!("{}#lesson={}", server.url, lesson.id);
            let theme = if index % 2 == 0 { Theme::Light } else { Theme::Dark };
            let page = browser.open(&address, SCREENS[screen], theme).await;
            faults.extend(page.inspect_lesson(lesson.id).await);
            page.assert_clean().await;
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn pictures_are_readable_on_a_desktop() {
    inspect(0).await;
}

#[tokio::test]
async fn pictures_are_readable_on_a_laptop() {
    inspect(1).await;
}

#[tokio::test]
async fn pictures_are_readable_on_a_phone() {
    inspect(2).await;
}

#[test]
fn slow_pictures_are_readable_in_firefox() {
    if !seeds::is_thorough() {
        return;
    }
    let Some(mut firefox) = Firefox::start() else { return };
    let server = CliServer::start();
    let mut faults = Vec::new();
    // A Firefox window is at least 500 px wide.
    for screen in [Screen::DESKTOP, Screen::LAPTOP, Screen { width: 500, ..Screen::PHONE }] {
        for lesson in BUILTIN_LESSONS {
            let found = firefox.inspect_lesson(&server.url, lesson.id, screen);
            faults.extend(found.into_iter().map(|fault| format!("{} px, {fault}", screen.width)));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn the_inspection_finds_covered_text_and_a_hidden_action() {
    let Some(browser) = Browser::start().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=first-five-minutes", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.use_manual_clock().await;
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
