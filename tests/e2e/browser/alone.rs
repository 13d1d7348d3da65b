//! The web app is self-contained: no third-party requests, no foreign scripts, and no network after
//! the first visit.

use hashslot_tests::browser::{Browser, CliServer, FileServer, Screen, Storage, Theme};
use serde_json::json;

#[tokio::test]
async fn the_lab_works_offline_after_the_first_visit() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let server = CliServer::start();
    let address = format!("{}#lesson=redirects", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.wait_for_text("#primary", "SET foo 1").await;
    page.wait_until_stored().await;
    drop(server);
    page.reload().await;
    page.find("#engine[data-ready=true]").await;
    page.wait_for_text("#primary", "SET foo 1").await;
    page.click("#primary").await;
    page.wait_for_text(".transcript .output", "OK").await;
    // A lesson that was not opened before is cached too.
    page.evaluate("location.hash = '#lesson=a-master-dies'; return true;").await;
    page.wait_for_text(".goal", "Stop the master").await;

    // So are the tools.
    page.evaluate("location.hash = '#diagnose'; return true;").await;
    page.click("#example").await;
    page.wait_for_text(".finding.outage .cause", "may not take over").await;
}

/// JavaScript that attempts what injected content would: inline scripts, handlers, styles and
/// requests to the origin `other`.
const INJECTION: &str = "
    window.harmed = [];
    const script = document.createElement('script');
    script.textContent = 'window.harmed.push(\"inline\")';
    document.body.append(script);
    const handler = document.createElement('div');
    handler.setAttribute('onclick', 'window.harmed.push(\"handler\")');
    document.body.append(handler);
    handler.click();
    const style = document.createElement('style');
    style.textContent = 'body { --harmed: yes }';
    document.body.append(style);
    const seen = getComputedStyle(document.body).getPropertyValue('--harmed');
    if (seen.trim() === 'yes') window.harmed.push('style');
    setTimeout('window.harmed.push(\"timer\")', 0);
    const asked = fetch(other, { mode: 'no-cors' })
        .then(() => window.harmed.push('request'), () => {});
    window.policy = new Promise((found) => addEventListener(
        'securitypolicyviolation', (event) => found(event.effectiveDirective), { once: true }));
    const image = new Image();
    image.src = `${other}favicon.svg`;
    const later = new Promise((done) => setTimeout(done, 0));
    return Promise.all([window.policy, later, asked]).then(([directive]) =>
        ({ harmed: window.harmed, directive }));";

#[tokio::test]
async fn a_foreign_script_does_not_run_and_reaches_nobody() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light).await;
    page.find("#engine[data-ready=true]").await;
    let other = json!(FileServer::start().await.url);
    let found = page.evaluate(&format!("const other = {other}; {INJECTION}")).await;
    assert_eq!(found["harmed"], json!([]), "{found}");
    assert!(found["directive"].is_string(), "the policy is seen to work: {found}");
    let cookies = page.evaluate("return document.cookie;").await;
    assert_eq!(cookies, json!(""), "no cookie");
}
