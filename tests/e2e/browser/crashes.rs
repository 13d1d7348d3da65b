//! After a panic, wherever it happens, the page says what happened and offers to reload.

use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme, open_study};
use serde_json::json;

/// The message of the panic that undecodable bytes cause.
const PANIC: &str = "both ends speak the same version";

/// Replaces all further messages to workers, except the module, by undecodable bytes.
const CORRUPT_REQUESTS: &str = "
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (data) {
        post.call(this, data instanceof Uint8Array ? new Uint8Array(12).fill(255) : data);
    };";

async fn assert_reported(page: &Page, error: &str) {
    page.wait_for_text("#crash", "The lab has stopped").await;
    page.wait_for_text("#crash pre", error).await;
    page.wait_for_text("#crash button:focus", "Reload").await;
}

#[tokio::test]
async fn a_panic_in_the_worker_is_reported_and_a_reload_continues() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let page = browser
        .open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light)
        .await
        .expecting_crash();
    page.wait_for_text("#primary", "SET user:1 alice").await;
    page.evaluate(CORRUPT_REQUESTS).await;
    page.evaluate("document.querySelector('#primary').click();").await;
    assert_reported(&page, PANIC).await;
    page.wait_for_text("#says", "The simulation has stopped").await;
    page.screenshot("crash").await;
    assert_eq!(page.audit("a crash").await, [""; 0]);

    page.click("#crash button").await;
    page.wait_for_value("return !document.querySelector('#crash');").await;
    page.click("#primary").await;
    page.wait_for_text(".transcript .output", "OK").await;
}

#[tokio::test]
async fn a_panic_on_the_page_and_a_worker_that_cannot_start_are_reported() {
    let Some(browser) = Browser::pooled().await else { return };
    for (worker, error) in [
        ("postMessage(new Uint8Array(12).fill(255))", PANIC),
        ("throw new Error('<b>out of slots</b>')", "<b>out of slots</b>"),
    ] {
        let server = FileServer::start_with("worker.js", worker).await;
        let page = browser
            .open(&server.lesson("first-five-minutes"), Screen::PHONE, Theme::Dark)
            .await
            .expecting_crash();
        assert_reported(&page, error).await;
        page.assert_fits().await;
    }
}

#[tokio::test]
async fn a_panic_in_a_study_is_reported_above_the_sheet() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let page = open_study(&browser, &server, "$ kill 7001", "search").await.expecting_crash();
    page.evaluate(CORRUPT_REQUESTS).await;
    page.click("#study-search button.primary").await;
    assert_reported(&page, PANIC).await;
    assert_eq!(page.evaluate("return document.querySelector('dialog[open]');").await, json!(null));
}
