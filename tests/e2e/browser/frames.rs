//! The web app in restricted contexts: in a sandboxed iframe, and over plain HTTP from another
//! host.

use hashslot_tests::browser::{
    Browser, Build, BuildServer, CliServer, FileServer, HOST, Screen, Storage, Theme,
};
use serde_json::json;

/// Serves a third-party page that embeds `url` in a sandboxed iframe.
fn embedder(url: &str) -> BuildServer {
    let frame =
        format!("<iframe width=1400 height=800 sandbox=allow-scripts src='{url}'></iframe>");
    BuildServer::start(&Build::of_site().with("index.html", frame.as_bytes()))
}

#[tokio::test]
async fn the_lab_runs_in_a_sandbox_or_says_what_it_needs() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let server = CliServer::start();
    let outer = embedder(&server.lesson("first-five-minutes"));
    let page = browser.open(&outer.url, Screen::DESKTOP, Theme::Light).await;
    page.enter_frame("iframe").await;
    assert_eq!(page.evaluate("return origin;").await, json!("null"));
    page.find("#engine[data-ready=true]").await;
    page.click("#primary").await;
    page.wait_for_text(".transcript .output", "OK").await;

    // A plain file server sends no headers that allow a sandboxed frame.
    let server = FileServer::start().await;
    let outer = embedder(&server.url);
    let page = browser.open(&outer.url, Screen::DESKTOP, Theme::Light).await;
    page.enter_frame("iframe").await;
    page.wait_for_text("[role=alert]", "Add allow-same-origin").await;
}

#[tokio::test]
async fn a_link_can_be_copied_on_a_page_of_another_machine() {
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = FileServer::start().await;
    let url = server.lesson("redirects").replace("127.0.0.1", HOST);
    let page = browser.open(&url, Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    assert_eq!(page.evaluate("return isSecureContext;").await, json!(false));
    page.click("#share").await;
    page.click("#copy-link").await;
    page.wait_for_text("#share-sheet [role=status]", "Copied.").await;
    let selected = "const link = document.querySelector('#link');
        const length = link.value.length;
        return [link.selectionStart, link.selectionEnd === length, length > 50];";
    assert_eq!(page.evaluate(selected).await, json!([0, true, true]));
    assert_eq!(
        page.evaluate("return document.querySelector('#link-is-local');").await,
        json!(null)
    );

    // The copied link can be pasted.
    page.press("\u{e00c}").await;
    page.press("`").await;
    page.find("#terminal-line").await;
    page.paste().await;
    let url = server.url.replace("127.0.0.1", HOST);
    let pasted =
        format!("return document.querySelector('#terminal-line').value.startsWith('{url}#lab=');");
    page.wait_for_value(&pasted).await;

    // On a loopback address, the share dialog warns that the link is local.
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    page.click("#share").await;
    page.wait_for_text("#link-is-local", "works on this computer only").await;
}
