//! Startup of the web app: it starts from any server, its worker responds, it makes no third-party
//! requests, and it fits common screens.

use hashslot_tests::browser::{Browser, CliServer, FileServer, Page, Screen, Storage, Theme};
use serde_json::json;

/// The version string that the worker reports.
const ENGINE: &str = concat!("engine ", env!("CARGO_PKG_VERSION"));

/// The URL fragment of the lesson that these tests open.
const LESSON: &str = "#lesson=client-side-caching";

/// Asserts that the worker has started and that the lesson's first step runs.
async fn assert_lab_works(page: &Page) {
    let engine = "document.querySelector('#engine')?.textContent";
    page.wait_for_value(&format!("return {engine} === '{ENGINE}';")).await;
    page.wait_for_text(".lesson h2", "Client-side caching").await;
    page.wait_for_text("#primary", "GET user:1").await;
    page.use_manual_clock().await;
    page.click("#primary").await;
    page.tick_until_text("#says", "asks 7001: GET user:1").await;
    page.tick_until_text(".transcript .output", "alice").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn the_lab_starts_from_the_command_line() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = CliServer::start();
    let address = format!("{}{LESSON}", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    assert_lab_works(&page).await;
}

#[tokio::test]
async fn the_lab_starts_from_any_file_server_under_a_sub_path() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}{LESSON}", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    assert_lab_works(&page).await;
}

#[tokio::test]
async fn the_lab_fits_every_screen_in_light_and_dark() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    for theme in [Theme::Light, Theme::Dark] {
        let address = format!("{}{LESSON}", server.url);
        let page = browser.open(&address, Screen::DESKTOP, theme).await;
        page.wait_for_text("#primary", "GET user:1").await;
        for screen in [Screen::DESKTOP, Screen::TABLET, Screen::PHONE] {
            page.resize(screen).await;
            page.wait_until_stable().await;
            page.assert_fits().await;
            page.screenshot(&format!("lab-{}-{}", screen.width, theme.name())).await;
        }
        page.assert_clean().await;
    }
}

#[tokio::test]
async fn an_address_opens_a_lesson_and_a_wrong_one_says_which_there_are() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=nothing", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.wait_for_text(".lesson .trouble", "there is no lesson nothing").await;
    page.click("#lessons summary").await;
    page.click("#lessons a[href='#lesson=how-keys-move']").await;
    page.wait_for_text(".top .lesson-title", "How do keys move").await;
}

#[tokio::test]
async fn the_text_of_the_lesson_is_shown_before_the_simulator_is_loaded() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start_hanging_on("hashslot_bg.wasm").await;
    let page = browser.blank(Screen::DESKTOP, Theme::Light).await;
    for (fragment, title) in
        [("#page", "Which server has my key?"), ("?1#lesson=redirects", "Redirects")]
    {
        page.cdp("Page.navigate", json!({ "url": format!("{}{fragment}", server.url) })).await;
        page.wait_for_text(".intro h2", title).await;
        page.wait_for_text(".boot", "Starting the simulator").await;
    }
    page.screenshot("loading").await;
}
