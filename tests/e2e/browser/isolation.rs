//! A pooled browser keeps nothing of the previous test.

use hashslot_tests::browser::{Browser, FileServer, Screen, Theme};

const STATE: &str = "return caches.keys().then((cached) => [
    cached, localStorage.length, sessionStorage.length, document.cookie, window.name,
    history.length, navigator.language, navigator.maxTouchPoints, document.hasFocus()]);";

const POLLUTE: &str = "
    localStorage.left = sessionStorage.left = window.name = document.cookie = 'left=over';
    console.error('left over');
    return caches.open('left').then(() => true);";

#[tokio::test]
async fn a_reused_browser_has_no_storage_emulation_or_log() {
    let server = FileServer::start().await;
    let url = format!("{}lessons.html", server.url);
    let mut states = Vec::new();
    // A thread gets back the browser that it has released.
    for _ in 0..2 {
        let Some(browser) = Browser::pooled().await else { return };
        let page = browser.open(&url, Screen::DESKTOP, Theme::Light).await;
        states.push(page.evaluate(STATE).await);
        page.assert_clean().await;
        let page = browser.open_in("fr", &url, Screen::PHONE).await;
        page.use_touch(Screen::PHONE).await;
        page.evaluate(POLLUTE).await;
    }
    assert_eq!(states[0], states[1]);
}
