//! Plays each built-in lesson to its end in a real browser: all with the keyboard only, and some
//! with the mouse and by touch on a phone. Mouse and touch each cover two lessons in `make test`, a
//! third of them in `make conformance`, and all in `make soak`.
//!
//! The web app is served by the binary that `make run` starts, and the browser console must stay
//! empty.

use std::ops::RangeBounds;
use std::time::Instant;

use hashslot_core::lab::BUILTIN_LESSONS;
use hashslot_tests::browser::{Browser, CliServer, InputDevice, Theme, play_lesson};
use hashslot_tests::seeds;

/// Whether the built-in lesson at `index` is played with this input method.
fn is_played(index: usize, device: InputDevice) -> bool {
    let every = if seeds::is_thorough() { 3 } else { 15 };
    let is_turn = match device {
        InputDevice::Keyboard => true,
        InputDevice::Mouse => index.is_multiple_of(every),
        InputDevice::Touch => index % every == 1,
    };
    is_turn || std::env::var_os("HASHSLOT_SCRIPTS").is_some()
}

async fn play_all(device: InputDevice, theme: Theme, part: impl RangeBounds<usize>) {
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = CliServer::start();
    let played = BUILTIN_LESSONS
        .iter()
        .enumerate()
        .filter(|(index, _)| part.contains(index) && is_played(*index, device));
    for (_, lesson) in played {
        let start = Instant::now();
        let address = format!("{}#lesson={}", server.url, lesson.id);
        let page = browser.open(&address, device.screen(), theme).await;
        if device == InputDevice::Touch {
            page.use_touch(device.screen()).await;
        }
        play_lesson(&page, lesson.id, device).await;
        println!("{} by {device:?}: {:.1} s", lesson.id, start.elapsed().as_secs_f64());
    }
}

#[tokio::test]
async fn lessons_are_played_with_the_mouse() {
    play_all(InputDevice::Mouse, Theme::Light, ..).await;
}

#[tokio::test]
async fn each_lesson_of_the_first_half_is_played_with_the_keyboard_only() {
    play_all(InputDevice::Keyboard, Theme::Dark, ..BUILTIN_LESSONS.len() / 2).await;
}

#[tokio::test]
async fn each_lesson_of_the_second_half_is_played_with_the_keyboard_only() {
    play_all(InputDevice::Keyboard, Theme::Dark, BUILTIN_LESSONS.len() / 2..).await;
}

#[tokio::test]
async fn lessons_are_played_by_touch_on_a_phone() {
    play_all(InputDevice::Touch, Theme::Light, ..).await;
}
