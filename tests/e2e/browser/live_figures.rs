//! Live figures and the mesh in a browser: on the front page, in an answer, in a frame, in the lab.

use std::fs;

use hashslot_tests::browser::{
    Browser, CliServer, FileServer, InputDevice, SandboxUser, Screen, Theme, key,
};
use serde_json::json;

use super::course::PythonServer;
use super::reading::SITE;

/// Holds the front page's download of the module back until `release()` is called.
const HOLD_MODULE: &str = "
    const held = new Promise((resolve) => window.release = resolve);
    const realFetch = fetch;
    window.fetch = async (url, ...rest) => {
        if (location.pathname === '/lessons.html' && String(url).endsWith('.wasm')) await held;
        return realFetch(url, ...rest);
    };";

#[tokio::test]
async fn an_early_tap_breaks_the_cluster_of_the_front_page() {
    let Some(browser) = Browser::start().await else { return };
    let server = CliServer::start();
    let page = browser.blank(Screen::PHONE, Theme::Dark).await;
    page.use_touch(Screen::PHONE).await;
    page.cdp("Page.addScriptToEvaluateOnNewDocument", json!({ "source": HOLD_MODULE })).await;
    page.goto(&format!("{}lessons.html", server.url)).await;
    assert_eq!(page.audit("the front page").await, [""; 0]);

    page.tap(".front-hero .live-narrow [data-port='7001'][role=button]").await;
    page.find(".front-hero [aria-busy=true]:not([data-live])").await;
    page.evaluate("release(); return true;").await;
    page.wait_for_text(".front-hero .live-sentence", "A replica has taken over").await;

    page.tap(".front-hero .live-pause").await;
    page.tap(".front-hero .live-sandbox").await;
    page.find("#stage [data-port='7004'][data-role=master]").await;
}

#[tokio::test]
async fn an_answer_loads_the_module_when_a_key_moves_its_slider() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = PythonServer::start(&SITE);
    let url = format!("{}read/answers/how-nodes-talk.html", server.url);
    let page = browser.open(&url, Screen::DESKTOP, Theme::Light).await;
    let motion = json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] });
    page.cdp("Emulation.setEmulatedMedia", motion).await;

    page.wait_for_text(".live-pause", "Run").await;
    page.tab_to(".live-figure [type=range]").await;
    let has_module = "return performance.getEntries().some(({ name }) => name.includes('.wasm'));";
    assert_eq!(page.evaluate(has_module).await, json!(false));

    page.press(key::RIGHT).await;
    page.wait_for_text(".live-wide .spread", "24 of 24 nodes know 7100").await;
    page.wait_for_text(".live-pause", "Run").await;

    let text = "document.querySelector('.live-wide .bus-message').textContent";
    let before = page.evaluate(&format!("return {text};")).await;
    page.evaluate("document.querySelector('.live-wide .next-message').focus(); return true;").await;
    page.press(key::ENTER).await;
    page.wait_for_value(&format!("return {text} !== {before} || null;")).await;
    assert!(page.has_focus(".next-message").await);
    assert_eq!(page.audit("a live figure").await, [""; 0]);
}

#[tokio::test]
async fn an_embedded_figure_runs_in_a_page_of_another_origin() {
    let Some(browser) = Browser::pooled().await else { return };
    let site = PythonServer::start(&SITE);
    let url = format!("{}read/answers/how-failover-works.html", site.url);
    let page = browser.open(&url, Screen::DESKTOP, Theme::Light).await;
    let code = "return document.querySelector('.live-embed code').textContent || null;";
    let code = page.wait_for_value(code).await;

    let folder = SITE.with_file_name("a blog");
    fs::create_dir_all(&folder).unwrap();
    let host = format!("<link rel=icon href=data:,>{}", code.as_str().unwrap());
    fs::write(folder.join("index.html"), host).unwrap();
    let blog = PythonServer::start(&folder);
    page.goto(&blog.url).await;
    page.enter_frame("iframe").await;

    page.find("[data-live]").await;
    page.click(".live-wide .tick[data-to='4']").await;
    page.wait_for_text(".live-wide", "It comes back, and stays the master.").await;
    page.leave_frames().await;
}

#[tokio::test]
async fn the_sandbox_shows_its_gossip_and_opens_a_message() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let user = SandboxUser::enter(&browser, &server, InputDevice::Mouse).await;
    let page = &user.page;

    page.click(".layers > .chips [data-layer=mesh]").await;
    page.wait_for_text("#stage.mesh", "There is no news.").await;
    user.choose(7003, &["Stop"]).await;
    page.tick_until_text("#stage .spread", "5 of 5 mark 7003 as FAIL.").await;
    page.wait_for_text(".bus-message", "2296 bytes").await;
    page.click(".next-message").await;
    page.wait_for_text(".bus-message", "Gossip about").await;
}

/// Keeps every request of the figure `slots` from its worker, as if that were computing.
const STALL_SLOTS: &str = "
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (data) {
        if (data.definition) this.isStalled = JSON.parse(data.definition).name === 'slots';
        if (this.isStalled) window.hasStalled = true;
        else post.call(this, data);
    };";

#[tokio::test]
async fn a_busy_figure_holds_up_no_other() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = CliServer::start();
    let page = browser.blank(Screen::DESKTOP, Theme::Light).await;
    page.cdp("Page.addScriptToEvaluateOnNewDocument", json!({ "source": STALL_SLOTS })).await;
    page.goto(&format!("{}lessons.html", server.url)).await;

    let scroll_to = |name| format!("document.getElementById('figure.{name}').scrollIntoView();");
    page.evaluate(&scroll_to("slots")).await;
    page.wait_for_value("return window.hasStalled;").await;
    page.evaluate(&scroll_to("redirects")).await;
    page.find("[id='figure.redirects'][data-live]").await;
}
