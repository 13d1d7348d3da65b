//! Plays lessons with real input: the keyboard only, the mouse, and touch on a phone.
//!
//! `.ci/run` plays one lesson with each device. `make conformance` plays all with the keyboard
//! and a third each with mouse and touch, and `make soak` all with every device.

use hashslot_tests::browser::{Browser, CliServer, InputDevice, Theme, play_lesson};
use hashslot_tests::seeds;

use super::all_lessons::without_tasks;

/// Plays the lesson `usual`, and in the longer runs also those whose index `is_turn` accepts.
async fn play(device: InputDevice, theme: Theme, usual: &str, is_turn: fn(usize) -> bool) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = CliServer::start();
    let is_soak = std::env::var_os("HASHSLOT_SCRIPTS").is_some();
    let further = without_tasks().enumerate().filter(|&(index, lesson)| {
        lesson.id != usual && (is_soak || seeds::is_thorough() && is_turn(index))
    });
    for id in [usual].into_iter().chain(further.map(|(_, lesson)| lesson.id)) {
        println!("{id}");
        let page = browser.open(&server.lesson(id), device.screen(), theme).await;
        if device == InputDevice::Touch {
            page.use_touch(device.screen()).await;
        }
        play_lesson(&page, id, device).await;
    }
}

#[tokio::test]
async fn lessons_are_played_with_the_keyboard_only() {
    play(InputDevice::Keyboard, Theme::Dark, "a-master-dies", |_| true).await;
}

#[tokio::test]
async fn lessons_are_played_with_the_mouse() {
    play(InputDevice::Mouse, Theme::Light, "new-addresses", |index| index % 3 == 0).await;
}

#[tokio::test]
async fn lessons_are_played_by_touch_on_a_phone() {
    play(InputDevice::Touch, Theme::Light, "redirects", |index| index % 3 == 1).await;
}
