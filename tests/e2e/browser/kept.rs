//! The service worker's offline cache: the newest available build is shown, and a stale one only
//! with a notice.

use hashslot_tests::browser::{Browser, Build, BuildServer, Page, Screen, Storage, Theme};
use serde_json::json;

/// The first released service worker, with a short file list. Browsers may still have it installed.
const FIRST_SERVICE_WORKER: &[u8] = include_bytes!("first_sw.js");

const HAS_SERVICE_WORKER: &str = "return navigator.serviceWorker.controller !== null;";
/// JavaScript that returns the sorted paths of all cached files, without query strings.
const CACHED_PATHS: &str = "return caches.keys()
    .then((names) => Promise.all(names.map((name) =>
        caches.open(name).then((cache) => cache.keys()))))
    .then((found) => found.flat().map((it) => new URL(it.url).pathname).sort());";
/// Site files that are not cached, such as the service worker itself and the list of other labs.
const NOT_CACHED: [&str; 3] = [".nojekyll", "sw.js", "worlds.json"];
/// The files that only the static pages and the search load. Those need the network.
const FOR_STATIC_PAGES: [&str; 5] =
    ["glossary.zh-Hans.po", "read.css", "read.js", "search_engine.js", "search_engine_bg.wasm"];

/// The sorted paths under which a build's files are cached, including the lesson texts.
fn cached_paths(build: &Build) -> Vec<String> {
    let address = |name: &str| if name == "index.html" { "/".into() } else { format!("/{name}") };
    let is_cached = |name: &&str| !NOT_CACHED.contains(name) && !FOR_STATIC_PAGES.contains(name);
    let mut kept = Vec::from_iter(build.names().filter(is_cached).map(address));
    kept.sort();
    kept
}

async fn opened(browser: &Browser, url: &str) -> Page {
    browser.open(&format!("{url}#lesson=redirects"), Screen::DESKTOP, Theme::Light).await
}

/// Waits until the page runs `build` and is interactive.
async fn assert_shows(page: &Page, build: &Build) {
    let is_shown = format!("return document.documentElement.dataset.build === '{}';", build.name());
    page.wait_for_value(&is_shown).await;
    page.wait_for_text("#primary", "SET foo 1").await;
}

#[tokio::test]
async fn a_dead_server_is_reported_and_a_newer_build_is_loaded() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let (old, new) = (Build::of_site(), Build::of_site().renamed('b'));
    let mut server = BuildServer::start(&old);
    let page = opened(&browser, &server.url).await;
    assert_shows(&page, &old).await;
    page.wait_for_value(HAS_SERVICE_WORKER).await;
    assert_eq!(page.evaluate(CACHED_PATHS).await, json!(cached_paths(&old)));
    assert_eq!(page.evaluate("return document.querySelector('.notice');").await, json!(null));

    server.stop();
    page.reload().await;
    assert_shows(&page, &old).await;
    page.wait_for_text(".notice", "The server does not answer. This is the copy").await;

    server.serve(&new);
    page.reload().await;
    assert_shows(&page, &new).await;
    assert_eq!(page.evaluate("return document.querySelector('.notice');").await, json!(null));

    // A server that accepts connections but never responds counts as offline.
    let kept = format!(
        "return caches.has('/ hashslot {}').then((has) => caches.keys()
            .then((names) => has && names.length === 1));",
        new.name()
    );
    page.wait_for_value(&kept).await;
    // The new service worker fills its cache before it has taken over from the old one.
    let has_taken_over = "return navigator.serviceWorker.getRegistration().then((it) =>
        !it.installing && !it.waiting && it.active.state === 'activated');";
    page.wait_for_value(has_taken_over).await;
    let silent = server.hang();
    page.reload().await;
    assert_shows(&page, &new).await;
    page.wait_for_text(".notice", "The server does not answer").await;
    drop(silent);
}

#[tokio::test]
async fn a_full_storage_changes_nothing_of_what_is_shown() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let build = Build::of_site();
    let mut server = BuildServer::start(&build);
    let page = opened(&browser, &server.url).await;
    page.wait_for_value(HAS_SERVICE_WORKER).await;
    page.limit_storage(1).await;
    for letter in ['b', 'c'] {
        let next = build.renamed(letter);
        server.serve(&next);
        page.reload().await;
        assert_shows(&page, &next).await;
    }
}

#[tokio::test]
async fn the_first_service_worker_is_replaced_with_its_cache() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let secret = b"{\"password\": \"secret\"}";
    let new = Build::of_site();
    let old = new.renamed('a').with("sw.js", FIRST_SERVICE_WORKER).with("status", secret);
    let mut server = BuildServer::start(&old);
    let page = opened(&browser, &server.url).await;
    page.wait_for_value(HAS_SERVICE_WORKER).await;
    let ask = "return fetch('status').then((answer) => answer.ok, () => false);";
    assert_eq!(page.evaluate(ask).await, json!(true));
    let kept = page.evaluate(CACHED_PATHS).await;
    assert!(kept.to_string().contains("/status"), "the first helper kept all: {kept}");

    // With full storage the old worker would serve the old page forever; the new worker replaces
    // it.
    page.limit_storage(1).await;
    server.serve(&new.clone().with("status", secret));
    page.reload().await;
    assert_shows(&page, &new).await;
    page.limit_storage(1 << 30).await;
    assert_eq!(page.evaluate(ask).await, json!(true));
    let kept = page.evaluate(CACHED_PATHS).await;
    assert!(!kept.to_string().contains("/status"), "{kept}");
    server.stop();
    assert_eq!(page.evaluate(ask).await, json!(false), "nobody answers in the server's place");
}

#[tokio::test]
async fn files_of_two_builds_never_run_together() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let build = Build::of_site();
    let other = build.renamed('b');
    for file in ["index.html", "page.js", "hashslot.js", "hashslot_bg.wasm"] {
        let mixed = build.clone().with(file, other.file(file));
        let server = BuildServer::start(&mixed);
        let page = opened(&browser, &server.url).await;
        page.wait_for_text("[role=alert]", "may have changed to another version").await;
    }
    let server = BuildServer::start(&build.clone().with("worker.js", other.file("worker.js")));
    let page = opened(&browser, &server.url).await.expecting_crash();
    page.wait_for_text("#crash p", "The lab on the server was updated").await;
}

#[tokio::test]
async fn without_storage_the_page_works_and_a_reload_loses_nothing() {
    let Some(browser) = Browser::start_with(Storage::Blocked).await else {
        return;
    };
    let build = Build::of_site();
    let mut server = BuildServer::start(&build);
    let page = opened(&browser, &server.url).await;
    let closed = "try { return !localStorage; } catch { return true; }";
    assert_eq!(page.evaluate(closed).await, json!(true));
    page.click("#primary").await;
    page.wait_for_text(".transcript .output", "OK").await;
    page.wait_for_text(".notice", "cannot keep your place").await;
    page.reload().await;
    page.wait_for_text(".transcript .output", "OK").await;

    let next = build.renamed('b');
    server.serve(&next);
    page.reload().await;
    page.wait_for_text(".transcript .output", "OK").await;
    let name = page.evaluate("return document.documentElement.dataset.build;").await;
    assert_eq!(name, json!(next.name()));
}
