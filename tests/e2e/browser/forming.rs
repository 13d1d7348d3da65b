//! A cluster of hundreds of nodes takes seconds to form in the browser. Meanwhile the web app shows
//! progress and allows cancelling.

use hashslot_tests::browser::{
    Browser, FileServer, LARGE, LARGE_NODES, LARGE_TITLE, Page, Screen, Theme,
};

/// Waits for a status while the worker is busy. `wait_for_text` would wait until it is idle.
async fn wait_for_status(page: &Page, text: &str) {
    let script = format!("return document.querySelector('#says').textContent.includes({text:?});");
    page.wait_for_value(&script).await;
}

#[tokio::test]
#[ignore = "make conformance runs it"]
async fn slow_a_large_cluster_says_how_far_it_is_and_forms_or_is_stopped() {
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=redirects", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.wait_for_text("#primary", "SET foo 1").await;

    page.drop_file("large.md", LARGE).await;
    wait_for_status(&page, &format!("{LARGE_NODES} nodes are forming a cluster")).await;
    page.wait_for_value("return !!document.querySelector('#stop');").await;
    page.evaluate("document.querySelector('#stop').click();").await;
    page.wait_for_text("#primary", "SET foo 1").await;

    page.drop_file("large.md", LARGE).await;
    wait_for_status(&page, "nodes are forming a cluster: each knows").await;
    let is_open = format!(
        "return document.querySelector('.top .lesson-title')?.textContent.includes('{LARGE_TITLE}')
            && document.querySelectorAll('#stage .node').length === {LARGE_NODES}
            && !document.querySelector('#says').textContent.includes('forming');"
    );
    page.wait_for_value(&is_open).await;
    page.assert_clean().await;
}
