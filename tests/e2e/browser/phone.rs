//! The fixed screen of a phone. At each step of a chapter, the instruction, the picture and the
//! next action are in view without scrolling, the picture has not moved, and every move can be
//! made.
//!
//! `.ci/run` plays one chapter on each screen, and `make conformance` plays all.

use hashslot_lab::{BuiltinLesson, CHAPTERS};
use hashslot_tests::browser::{Browser, FileServer, InputDevice, Screen, Theme};
use hashslot_tests::seeds;

use super::chapter_player::play_chapter_with;
use super::level_player::Player;

const CHECKS: &str = include_str!("phone.js");
const AT_EACH_STEP: &str = "return reader.readOn(phone.checkPage).then(phone.checkExercise);";

/// Plays the chapters `usual`, and in the longer runs all.
async fn play_by_touch(screen: Screen, usual: &[&str]) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let chapters =
        CHAPTERS[0].lessons.iter().filter(|id| usual.contains(id) || seeds::is_thorough());

    let mut faults = Vec::new();
    for id in chapters {
        println!("{id}");
        let page = browser.open(&server.lesson(id), screen, Theme::Light).await;
        let player = Player::on(page, InputDevice::Touch, screen).await;
        player.page.wait_until_stable().await;
        player.page.install_reader().await;
        player.page.evaluate(CHECKS).await;

        play_chapter_with(&player, BuiltinLesson::find(id).unwrap(), AT_EACH_STEP).await;
        let found = player.page.evaluate("return phone.faults();").await;
        faults.extend(found.as_array().unwrap().iter().map(|fault| format!("{id}, {fault}")));
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn chapters_hold_still_on_a_short_phone() {
    play_by_touch(Screen { width: 375, height: 553 }, &["is-it-really-dead"]).await;
}

#[tokio::test]
async fn chapters_hold_still_on_a_phone() {
    play_by_touch(Screen { width: 390, height: 664 }, &["which-server-has-my-key"]).await;
}

#[tokio::test]
async fn chapters_hold_still_on_a_phone_on_its_side() {
    play_by_touch(Screen { width: 844, height: 340 }, &["how-keys-move"]).await;
}

/// The text may scroll then, but nothing may lie beyond the edge, and the servers keep their cards.
#[tokio::test]
async fn a_chapter_can_be_played_at_200_percent() {
    const CHECK: &str = "return reader.readOn(phone.checkZoomedPage);";
    let screen = Screen::ZOOMED_PHONE;
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let chapter = BuiltinLesson::find("is-it-really-dead").unwrap();

    let page = browser.open(&server.lesson(chapter.id), screen, Theme::Light).await;
    let player = Player::on(page, InputDevice::Touch, screen).await;
    player.page.install_reader().await;
    player.page.evaluate(CHECKS).await;

    play_chapter_with(&player, chapter, CHECK).await;
    assert_eq!(player.page.evaluate("return phone.faults();").await, serde_json::json!([]));
}
