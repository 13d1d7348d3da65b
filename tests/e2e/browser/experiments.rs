//! A design beside Redis on the page: in the chapter, in the sandbox and in a live figure.

use hashslot_lab::ViewState;
use hashslot_lab::request::{CursorRequest, LessonRequest};
use hashslot_lab::task::TaskRequest;
use hashslot_lesson::RunnerRequest;
use hashslot_lesson::format::Block;
use hashslot_tests::browser::{
    Browser, FileServer, InputDevice, Page, SandboxUser, Screen, Theme, Twin, key,
};

use super::every_block::{press, watch};
use super::level_player::{node, scissors};

const FIGURE: &str = "---\nformat: 1\nredis: \"7.0\"\ntitle: T\nabout: A.\nminutes: 1\n\
    misconception: M\ncluster: { masters: 3, replicas: 1 }\n---\n\n# T\n\n```stage-figure\nA cut.\n\
    name: cut\ncluster: { masters: 3, replicas: 1, node-timeout: 3s }\nlayers: shop\n\
    design: decides-alone\nsetup: shop open 30/s\nsteps: cut 7001 <-> 7004\n  run 10s\n```\n";

/// JavaScript that tells whether the text in view is that of the repairs, or the rule below them.
const IS_RULE_IN_VIEW: &str = "
    const repairs = document.querySelector('.lesson-block:has(> .repairs)');
    const first = document.querySelector('.blocks [data-shown]')?.closest('.lesson-block');
    if (first) return first === repairs || first === repairs.nextElementSibling;
    const { top, bottom } = repairs.nextElementSibling.firstElementChild.getBoundingClientRect();
    return top > 0 && bottom < innerHeight;";

async fn is_visible(page: &Page, selector: &str) -> bool {
    let script =
        format!("return document.querySelector('{selector}')?.checkVisibility() ?? false;");
    page.evaluate(&script).await == true
}

/// Presses a control of a restored page, whose earlier text need not be read again.
async fn press_again(page: &Page, selector: &str) {
    page.click(selector).await;
    page.settle().await;
    page.tick_until_found("main[data-playing=false]").await;
    page.wait_until_stable().await;
}

/// The button that plays one cell of the table of repairs. A phone has put the table away.
async fn button_of_cell(page: &Page, repair: usize, fault: usize) -> String {
    if page.has(".other-repair").await {
        page.click(".other-repair").await;
    }
    let cell = format!("[data-cell='{repair} {fault}']");
    if page.has(&cell).await { cell } else { ".next-fault".to_owned() }
}

async fn try_repair(page: &Page, repair: usize, fault: usize) {
    press(page, &button_of_cell(page, repair, fault).await).await;
}

#[tokio::test]
async fn a_learner_breaks_the_design_sees_why_and_repairs_it_on_a_laptop_and_a_phone() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=is-it-really-dead", server.url);

    for screen in [Screen { width: 1366, height: 768 }, Screen::PHONE] {
        let page = browser.open(&address, screen, Theme::Light).await;
        page.wait_for_text(".side.design .side-heading", "the replica decides alone").await;
        page.use_manual_clock().await;
        watch(&page).await;

        // A click on a server only opens its menu, and a click on a cable cuts it. The chapter's
        // solution cuts another link.
        page.click(&format!("{} .port", node(7005))).await;
        page.wait_for_text(".stage-menu", "Cut the link to 7000").await;
        page.escape().await;
        press(&page, &scissors(7002, 7005)).await;
        assert!(!page.has(".side.redis, .side-tabs, .moment").await);

        // Each paragraph has its own moment of this run, and lights what it speaks of.
        press(&page, "#primary").await;
        page.wait_for_text(".moment.pictured", "this timer").await;
        page.wait_for_text(".lab", "after your move").await;
        assert!(page.has("#stage .halo").await && !page.has("#stage .spotlight").await);
        press(&page, "#primary").await;
        assert!(page.has("#stage .spotlight .halo").await, "the master's card is lit");
        page.screenshot(&format!("moment-{}", screen.width)).await;
        assert_eq!(page.audit("a moment").await, [""; 0]);
        press(&page, "#moment-back").await;
        page.wait_for_text(".moment.pictured", "this timer").await;
        for control in ["#moment-on", "#primary", "#primary"] {
            press(&page, control).await;
        }

        try_repair(&page, 0, 0).await;
        page.wait_for_text(".repairs .outcome", "takes over anyway").await;
        assert!(!page.has("[data-cell='0 1']").await);
        page.screenshot(&format!("repair-{}", screen.width)).await;
        assert_eq!(page.audit("a repair").await, [""; 0]);
        page.assert_fits().await;

        // The results outlast a reload, and the rule is named only after the last fault.
        try_repair(&page, 2, 0).await;
        try_repair(&page, 2, 1).await;
        page.reload().await;
        page.find(".repairs.open").await;
        page.use_manual_clock().await;
        press_again(&page, &button_of_cell(&page, 2, 2).await).await;
        page.find(".fails[data-cell='0 0']").await;
        page.wait_for_text("main", "That leaves the rule of Redis").await;

        // The text opens below the repairs, and not at an earlier task.
        page.reload().await;
        page.find(".repairs:not(.open)").await;
        page.wait_until_stable().await;
        assert_eq!(page.evaluate(IS_RULE_IN_VIEW).await, true, "{screen:?}");
        page.assert_clean().await;

        page.evaluate("localStorage.clear();").await;
        page.goto("about:blank").await;
    }
}

#[tokio::test]
async fn redis_is_shown_beside_a_design_at_its_moment_on_a_laptop_and_a_phone() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut twin = Twin::of_lesson("which-server-has-my-key");
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Quiz { .. }));
    let address = format!("{}#{}", server.url, twin.link());

    for screen in [Screen { width: 1366, height: 768 }, Screen::PHONE] {
        let page = browser.open(&address, screen, Theme::Light).await;
        page.find(".quiz").await;
        page.use_manual_clock().await;
        for control in [".quiz input[value='1']", ".commit"] {
            press_again(&page, control).await;
        }
        assert!(!page.has(".side.redis, .side-tabs").await);

        press_again(&page, ".continue").await;
        page.wait_for_text(".moment.pictured", "It always divides by").await;
        assert!(is_visible(&page, "#redis-stage").await);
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
        page.find(&node(7005)).await;
        page.use_manual_clock().await;
        watch(&page).await;
        assert!(!page.has("#replay-moves").await, "the experiment has no moves yet");

        // This cuts 7005 from its master 7002, which is not the chapter's solution.
        page.click(&scissors(7002, 7005)).await;
        watch(&page).await;
        for control in ["#primary", "#primary", "#primary", "#primary", "#skip-task"] {
            assert!(!page.has("#replay-moves").await, "the offer waits for the last moment");
            press(&page, control).await;
        }
        page.find("#replay-moves").await;
        assert!(page.has_focus("#primary").await);
        let fits = "return document.activeElement.getBoundingClientRect().right <= innerWidth;";
        assert_eq!(page.evaluate(fits).await, true, "the button that goes on is cut off");
        page.tab_to("#replay-moves").await;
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
        let mut restored = Twin::of_text(link.strip_suffix('\'').unwrap());

        // The link opens at the repair. The moments are those of the learner's own run.
        let look = restored.lesson().blocks.iter().position(Block::revisits);
        restored.request(TaskRequest::Revisit(look));
        restored.request(CursorRequest::CatchUp);
        let ran = &restored.shown().task().unwrap().ran;
        assert!(ran[0].step.contains("7005") && ran[0].step.contains("7002"), "{ran:?}");

        page.press(key::ESCAPE).await;
        page.wait_for_value("return !document.querySelector('#replay-sheet') || null;").await;
        assert!(page.has_focus("#replay-moves").await);
        press(&page, "#primary").await;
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
    twin.request(LessonRequest::ChooseAll(vec![0]));
    twin.request(CursorRequest::CatchUp);

    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.find(".finished").await;
    page.wait_for_text(".experiment", "one rule is missing").await;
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
async fn a_figure_on_the_stage_of_a_wide_screen_draws_both_sides() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#{}", server.url, Twin::of_text(FIGURE).link());
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;

    page.click("#primary.to-figure").await;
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
