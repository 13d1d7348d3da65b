//! The web app attached to a served cluster on a manual clock. Tests with a running clock are in
//! the conformance suite.

use hashslot_tests::browser::{Browser, FileServer, Screen, Storage, Theme};
use hashslot_tests::seeds::is_thorough;
use hashslot_tests::served::Served;
use serde_json::json;

/// Starts a served cluster with some history: it has redirected a client.
fn stepped() -> Served {
    let served = Served::start(&["--node-timeout", "2s"]);
    served.perform("$ run 1s");
    assert!(served.connect(0).command("GET foo").starts_with("MOVED"));
    served.perform("$ run 1s");
    served
}

#[tokio::test]
async fn the_page_shows_the_redirects_and_the_failover_of_a_served_cluster() {
    let Some(browser) = Browser::pooled().await else { return };
    let served = stepped();
    let page = browser.open(&served.url, Screen::DESKTOP, Theme::Light).await;
    page.wait_for_text("#far-end", "No client is connected").await;
    let mut client = served.connect(1);
    page.wait_for_text("#far-end", "1 connection is open").await;
    let moved = client.command("GET bar");
    served.perform("$ run 10ms");
    page.wait_for_text(".redirects", &moved).await;
    served.perform(&format!("$ kill {}", served.port(0)));
    served.perform("$ run 10s");
    page.find(&format!("#stage .node.master[data-port='{}']", served.port(3))).await;
    page.assert_clean().await;
}

#[tokio::test]
async fn a_real_client_has_a_card_among_many_and_is_told_its_mistake() {
    const NAME: &str = "<i>shop</i>";
    let Some(browser) = Browser::pooled().await else { return };
    let served = Served::start(&[]);
    let page = browser.open(&served.url, Screen::DESKTOP, Theme::Light).await;
    let mut shop = served.connect(0);
    shop.command(&format!("CLIENT SETNAME {NAME}"));
    shop.command("SET bar 1");
    let (from, to) = (served.port(0), served.port(1));
    served.perform(&format!("{from}> CLUSTER SETSLOT 5061 MIGRATING <id {to}>"));
    assert!(shop.command("MGET bar {bar}:new").starts_with("TRYAGAIN"));
    let card = format!("#stage .client[aria-label^='{NAME}']");
    page.wait_for_text(&card, "TRYAGAIN").await;

    assert!(shop.command("MGET bar foo").starts_with("CROSSSLOT"));
    let mut crowd: Vec<_> = (0..20).map(|_| served.connect(2)).collect();
    crowd.iter_mut().for_each(|client| assert_eq!(client.command("GET foo"), "(nil)"));
    page.wait_for_text(".client-reports summary", "17 more clients").await;
    page.wait_for_text(".client-reports li", NAME).await;
    page.wait_for_text(".client-mistake", &format!("{from} answered MGET bar with CROSS")).await;
    for screen in [Screen::DESKTOP, Screen::PHONE] {
        page.resize(screen).await;
        page.find(&format!("{card} .tone-bad")).await;
        page.wait_for_text("#stage .client[data-client='outside']", "more").await;
        page.wait_until_stable().await;
        page.assert_fits().await;
        assert_eq!(page.audit("real clients").await, [""; 0]);
    }
    page.assert_clean().await;
    let link = page.evaluate("return document.querySelector('.client-mistake a').href;").await;
    page.goto(link.as_str().unwrap()).await;
    page.wait_for_text("h1", "CROSSSLOT").await;
}

#[tokio::test]
async fn each_world_keeps_its_state_and_the_address_remembers_which_is_shown() {
    let Some(browser) = Browser::start_with(Storage::WithOfflineCache).await else {
        return;
    };
    let served = stepped();
    let address = format!("{}#lesson=redirects", served.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.wait_for_text("#primary", "SET foo 1").await;
    page.click("#primary").await;
    page.wait_for_text(".transcript .output", "OK").await;
    page.click(".worlds button:last-child").await;
    page.wait_for_text("#far-end", "connected").await;
    assert_eq!(page.evaluate("return location.hash;").await, json!("#served"));
    page.reload().await;
    page.wait_for_text("#far-end", "connected").await;
    page.click(".worlds button:first-child").await;
    page.wait_for_text(".lesson", "You are back where you stopped").await;
    page.click(".worlds button:last-child").await;
    page.wait_for_text("#far-end", "connected").await;
    // Switching back without a reload restores the state.
    page.press(",").await;
    page.find("#past").await;
    page.click(".worlds button:first-child").await;
    page.wait_for_text(".transcript .output", "OK").await;
    page.click(".worlds button:last-child").await;
    page.find("#past").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn a_served_cluster_fits_every_screen_and_everybody_can_use_it() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let served = stepped();
    let mut breaches = Vec::new();
    for (screen, name) in [(Screen::DESKTOP, "desktop"), (Screen::PHONE, "phone")] {
        // `.ci/run` covers two of the four combinations.
        let usual = if screen == Screen::PHONE { Theme::Dark } else { Theme::Light };
        for theme in [Theme::Light, Theme::Dark] {
            if theme != usual && !is_thorough() {
                continue;
            }
            let page = browser.open(&served.url, screen, theme).await;
            page.wait_for_text("#far-end", "connected").await;
            page.find("#stage .node").await;
            page.assert_fits().await;
            breaches.extend(page.audit(name).await);
            page.press(",").await;
            page.find("#past").await;
            page.assert_fits().await;
            breaches.extend(page.audit(&format!("{name}, the past")).await);
            page.screenshot(&format!("served-{}-{}", screen.width, theme.name())).await;
        }
    }
    assert!(breaches.is_empty(), "{}", breaches.join("\n"));
}

#[tokio::test]
async fn a_site_of_plain_files_offers_no_served_cluster() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let site = FileServer::start().await;
    let page = browser.open(&format!("{}#served", site.url), Screen::DESKTOP, Theme::Light).await;
    page.find("#primary").await;
    assert_eq!(page.evaluate("return !!document.querySelector('.worlds');").await, json!(false));
    page.assert_clean().await;
}
