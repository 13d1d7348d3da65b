//! A design beside Redis on the page: in the chapter, in the sandbox and in a live figure.

use hashslot_core::lab::{RequestKind, ViewState};
use hashslot_core::lesson::RunnerRequest;
use hashslot_tests::browser::{
    Browser, FileServer, InputDevice, Page, SandboxUser, Screen, Theme, Twin, key,
};

use super::every_block::{press, watch};
use super::level_player::{node, scissors};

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

        // A click on a server shows all its cables, and a click on one of them cuts it.
        assert!(!page.has(&scissors(7000, 7004)).await);
        page.click(&format!("{} .port", node(7004))).await;
        page.find(&scissors(7000, 7004)).await;
        assert!(!page.has(".stage-menu").await);
        page.click(&scissors(7001, 7004)).await;
        watch(&page).await;
        page.wait_for_text(".lab", "With the same steps, Redis lost 0.").await;
        if screen == Screen::PHONE {
            page.wait_for_text(".side-tabs", "Redis: 0 lost").await;
            page.click("#show-redis").await;
        }
        page.wait_for_text("#redis-stage", "hear 7001").await;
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
async fn a_learner_takes_their_own_cut_to_real_redis() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=is-it-really-dead", server.url);

    for screen in [Screen { width: 1366, height: 768 }, Screen::PHONE] {
        let page = browser.open(&address, screen, Theme::Light).await;
        page.find(".tone-call").await;
        page.use_manual_clock().await;
        watch(&page).await;
        press(&page, ".tone-call").await;
        press(&page, "#primary.return").await;
        assert!(!page.has("#replay-moves").await, "the second experiment has no moves yet");

        // This cuts 7005 from its master 7002, which is not the chapter's solution.
        page.click(&format!("{} .port", node(7005))).await;
        page.click(&scissors(7002, 7005)).await;
        watch(&page).await;
        page.find("#replay-moves").await;
        assert!(page.has_focus("#primary.return").await);
        let fits = "return document.activeElement.getBoundingClientRect().right <= innerWidth;";
        assert_eq!(page.evaluate(fits).await, true, "the button that goes on is cut off");
        page.tab_back_to("#replay-moves").await;
        page.screenshot(&format!("replay-offer-{}", screen.width)).await;

        page.press(key::ENTER).await;
        page.wait_for_text("#replay-sheet", "Real Redis follows its own rules").await;
        page.tab_to("#copy-command").await;
        page.press(key::ENTER).await;
        page.wait_for_text("#replay-sheet [role=status]", "Copied.").await;
        page.screenshot(&format!("replay-command-{}", screen.width)).await;
        assert_eq!(page.audit("the command for an experiment").await, [""; 0]);
        page.assert_fits().await;

        let command =
            page.evaluate("return document.querySelector('#replay-command').value;").await;
        let link = command.as_str().unwrap().strip_prefix("hashslot replay '").unwrap();
        let restored = Twin::of_text(link.strip_suffix('\'').unwrap());
        let ran = &restored.shown().level.as_ref().unwrap().ran;
        assert!(ran[0].step.contains("7005") && ran[0].step.contains("7002"), "{ran:?}");

        page.press(key::ESCAPE).await;
        page.wait_for_value("return !document.querySelector('#replay-sheet') || null;").await;
        assert!(page.has_focus("#replay-moves").await);
        press(&page, "#primary.return").await;
        assert!(!page.has("#replay-moves").await, "the moves were taken back");
        page.assert_clean().await;

        page.evaluate("localStorage.clear();").await;
        page.goto("about:blank").await;
    }
}

#[tokio::test]
async fn an_experiment_with_a_secret_rule_offers_no_replay() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;

    // The quiz below the task is answered, so only the secret holds the offer back.
    let mut twin = Twin::of_lesson("could-you-do-better");
    let is_at_quiz = |shown: &ViewState| matches!(shown.lesson.ask, RunnerRequest::Quiz { .. });
    twin.play_until(is_at_quiz);
    twin.request(RequestKind::ChooseAll { options: vec![0] });
    twin.request(RequestKind::CatchUp);

    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.find(".finished").await;
    page.find(".side.redis").await;
    assert!(!page.has("#replay-moves").await);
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

#[tokio::test]
async fn why_begins_with_the_rule_that_is_off() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let user = SandboxUser::first_visit(&browser, &server, InputDevice::Mouse).await;
    let page = &user.page;

    for line in ["$ design decides-alone", "$ cut 7004 <-> 7001", "$ run 10s"] {
        page.enter_line(line).await;
        page.settle().await;
    }
    page.tick().await;
    page.click("#why").await;

    // The first cause is the takeover, and a click on it shows that event.
    page.click("#diagnosis .causes .told").await;
    let questions = [
        ("event", ".askers > button", ".why > #because"),
        ("node", ".askers li:nth-child(5) button", "#diagnosis"),
    ];
    for screen in [Screen::DESKTOP, Screen::PHONE] {
        page.resize(screen).await;
        for (subject, button, answer) in questions {
            page.click(button).await;
            page.find(answer).await;
            page.wait_for_text(".why > :first-child", "A majority must agree").await;
            page.wait_until_stable().await;
            page.screenshot(&format!("why-design-{subject}-{}", screen.width)).await;
            assert_eq!(page.evaluate("return document.querySelector('#dock').scrollTop;").await, 0);
            page.assert_fits().await;
        }
    }
    page.assert_clean().await;
}
