//! The web app's wasm module reproduces the native digest of every golden script.

use std::path::Path;

use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme, site, url_in};
use hashslot_tests::scripts::runs;
use serde_json::{Value, json};

/// `Trial.load` throws unless the run ends with the digest in its last line.
const LOAD: &str = "
    return import(bindings).then(({ Trial }) => {
        try { Trial.load(saved).free(); return 'same'; } catch (error) { return String(error); }
    });";

/// Replays a saved run in the page. Returns `same` if it ends with its digest, or else the error.
pub async fn replay(page: &Page, saved: &str) -> Value {
    replay_on(&site(), page, saved).await
}

async fn replay_on(site: &Path, page: &Page, saved: &str) -> Value {
    let bindings = url_in(site, "hashslot.js");
    let saved = json!(saved);
    page.evaluate(&format!("const bindings = './{bindings}', saved = {saved}; {LOAD}")).await
}

#[tokio::test]
async fn the_page_plays_the_same_runs_as_the_program() {
    compare_digests(&site(), 8).await;
}

#[tokio::test]
#[ignore = "make conformance runs it"]
async fn slow_every_script_has_the_native_digest() {
    compare_digests(&site(), 1).await;
}

/// Replays every `stride`th script of each folder, and the recorded runs.
pub async fn compare_digests(site: &Path, stride: usize) {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start_in(site).await;
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    let mut saved = String::new();
    let runs = runs();
    let folders = runs.chunk_by(|a, b| a.name.split('/').next() == b.name.split('/').next());
    for run in folders.flat_map(|folder| folder.iter().step_by(stride)) {
        saved = hashslot_digest::session(&run.name, &run.source).unwrap().save().unwrap();
        assert_eq!(replay_on(site, &page, &saved).await, "same", "{}", run.name);
    }
    let (steps, _) = saved.rsplit_once('=').unwrap();
    assert_ne!(replay_on(site, &page, &format!("{steps}=0000000000000000\n")).await, "same");
    page.assert_clean().await;
}
