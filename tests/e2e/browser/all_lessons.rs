//! Plays each built-in lesson once in a real browser, event by event on a manual clock.
//!
//! In every picture, no text covers other text or is cut off, the stage and the next action are in
//! view, and neither output nor failure marks are ahead of the stage. The page offers the same
//! actions as a native lab, and its wasm module reproduces the native digest.

use hashslot_core::lab::{BUILTIN_LESSONS, Player};
use hashslot_core::lesson::Lesson;
use hashslot_tests::browser::{Browser, CliServer, Theme};

use super::digests::replay;
use super::pictures::usual_screen;

/// Defines one test for each lesson, named after its id.
macro_rules! lesson_tests {
    ($($name:ident,)*) => {
        const TESTS: &[&str] = &[$(stringify!($name)),*];
        $(
            #[tokio::test]
            async fn $name() {
                play(&stringify!($name).replace('_', "-")).await;
            }
        )*
    };
}

lesson_tests! {
    first_five_minutes, hash_slots, create_a_cluster, redirects, from_outside, replication, gossip,
    failure_detection, a_master_dies, planned_failover, moving_slots, growing_and_shrinking,
    split_brain, open_slots, restart_and_persistence, data_types, transactions_and_scripts,
    pubsub_and_streams, caches, locks, memory, clients_in_production, security,
    monitoring_and_backup, running_it_for_real, troubleshooting, client_side_caching, sentinel,
    why_a_cluster, machines_and_zones, new_addresses, endless_resync, rolling_upgrade,
    moving_slots_atomically,
}

#[test]
fn every_lesson_has_a_test() {
    for name in BUILTIN_LESSONS.iter().map(|lesson| lesson.id.replace('-', "_")) {
        assert!(TESTS.contains(&name.as_str()), "add {name} to `lesson_tests!` in {}", file!());
    }
}

async fn play(id: &str) {
    let index = BUILTIN_LESSONS.iter().position(|lesson| lesson.id == id).expect("it is built in");
    let Some(browser) = Browser::pooled().await else { return };
    let server = CliServer::start();
    let (screen, theme) = (usual_screen(index), [Theme::Light, Theme::Dark][index % 2]);
    let page = browser.open(&server.lesson(id), screen, theme).await;
    let faults = page.inspect_lesson(id, screen).await;
    assert!(faults.is_empty(), "{}", faults.join("\n"));

    let lesson = &BUILTIN_LESSONS[index];
    let player = Player::test(Lesson::parse(lesson.file, lesson.source).unwrap().into());
    assert_eq!(replay(&page, &player.session().save().unwrap()).await, "same");
    page.assert_clean().await;
}
