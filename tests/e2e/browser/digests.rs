//! The web app's wasm module reproduces the native digest of every golden script and lesson.

use hashslot_core::lab::{BUILTIN_LESSONS, Player};
use hashslot_core::lesson::Lesson;
use hashslot_tests::browser::{Browser, CliServer, Screen, Theme};
use hashslot_tests::scripts::runs;
use serde_json::json;

/// `Trial.load` throws unless the run ends with the digest in its last line.
const LOAD: &str = "
    const { build } = document.documentElement.dataset;
    return import(`./hashslot.js?${build}`).then(({ Trial }) => {
        try { Trial.load(saved).free(); return 'same'; } catch (error) { return String(error); }
    });";

#[tokio::test]
async fn the_page_plays_the_same_runs_as_the_program() {
    let Some(browser) = Browser::start().await else { return };
    let server = CliServer::start();
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    let load =
        async |saved: &str| page.evaluate(&format!("const saved = {}; {LOAD}", json!(saved))).await;
    for run in runs() {
        let saved = hashslot_digest::session(&run.name, &run.source).unwrap().save().unwrap();
        assert_eq!(load(&saved).await, "same", "{}", run.name);
    }
    for lesson in BUILTIN_LESSONS {
        let player = Player::test(Lesson::parse(lesson.file, lesson.source).unwrap().into());
        let saved = player.session().save().unwrap();
        assert_eq!(load(&saved).await, "same", "{}", lesson.file);
        if lesson.number() == 0 {
            let (run, _) = saved.rsplit_once('=').unwrap();
            assert_ne!(load(&format!("{run}=0000000000000000\n")).await, "same");
        }
    }
    page.assert_clean().await;
}
