//! A design beside Redis on the page: in the chapter, in the sandbox and in a live figure.

use hashslot_tests::browser::{
    Browser, FileServer, InputDevice, Page, SandboxUser, Screen, Theme, Twin,
};

use super::every_block::{press, watch};
use super::level_player::node;

const FIGURE: &str = "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A.\nminutes: 1\n\
    misconception: M\ncluster: { masters: 3, replicas: 1 }\n---\n\n# T\n\n```stage-figure\nA cut.\n\
    name: cut\ncluster: { masters: 3, replicas: 1, node-timeout: 3s }\nlayers: shop\n\
    design: decides-alone\nsetup: shop open 30/s\nsteps: cut 7001 <-> 7004\n  run 10s\n```\n";

async fn is_visible(page: &Page, selector: &str) -> bool {
    let script =
        format!("return document.querySelector('{selector}')?.checkVisibility() ?? false;");
    page.evaluate(&script).await == true
}

#[tokio::test]
async fn a_learner_breaks_the_design_and_then_sees_redis_on_a_laptop_and_a_phone() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=is-it-really-dead", server.url);

    for screen in [Screen { width: 1366, height: 768 }, Screen::PHONE] {
        let page = browser.open(&address, screen, Theme::Light).await;
        page.wait_for_text(".side.design .side-heading", "the replica decides alone").await;
        page.use_manual_clock().await;
        watch(&page).await;
        press(&page, ".tone-call").await;
        page.wait_for_text("#stage", "took over").await;
        assert!(!page.has(".side.redis, .side-tabs").await);
        press(&page, "#primary.return").await;

        // The menu of a replica has Stop, and then its links to 7000, 7001 and 7002.
        page.click(&node(7004)).await;
        page.evaluate("document.querySelectorAll('[role=menuitem]')[2].click();").await;
        watch(&page).await;
        page.wait_for_text(".lab", "With the same steps, Redis lost 0.").await;
        if screen == Screen::PHONE {
            page.wait_for_text(".side-tabs", "Redis: 0 lost").await;
            page.click("#show-redis").await;
        }
        page.wait_for_text("#redis-stage", "hears 7001").await;
        assert_eq!(is_visible(&page, "#stage").await, screen != Screen::PHONE);
        page.screenshot(&format!("experiment-{}", screen.width)).await;
        assert_eq!(page.audit("an experiment").await, [""; 0]);
        page.assert_fits().await;
        page.assert_clean().await;

        page.evaluate("localStorage.clear();").await;
        page.goto("about:blank").await;
    }
}

#[tokio::test]
async fn a_rule_is_switched_off_in_the_sandbox_and_stays_off_after_a_reload() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let user = SandboxUser::first_visit(&browser, &server, InputDevice::Mouse).await;
    let page = &user.page;

    page.click("#show-rules").await;
    page.click("[data-design=no-vote]").await;
    page.find("#redis-stage .shop").await;
    page.screenshot("experiment-sandbox").await;
    assert_eq!(page.audit("the rules").await, [""; 0]);

    page.reload().await;
    page.find("[data-design=no-vote][aria-checked=false]").await;
    page.find("#redis-stage .shop").await;

    page.click("#back-to-redis").await;
    page.find("[data-design=no-vote][aria-checked=true]").await;
    assert!(!page.has(".experiment").await);
    page.assert_clean().await;
}

#[tokio::test]
async fn a_figure_in_the_column_of_a_wide_screen_draws_both_sides() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#{}", server.url, Twin::of_text(FIGURE).link());
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;

    page.wait_for_text(".live-sentence", "Redis lost 0.").await;
    assert!(is_visible(&page, ".live-canvas .side.design").await);
    assert!(is_visible(&page, ".live-canvas .side.redis").await);
    page.screenshot("experiment-figure").await;
    page.assert_clean().await;
}
