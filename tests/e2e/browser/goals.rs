//! Reaches goals with the keyboard and with the mouse in a real browser.

use hashslot_core::lab::RequestKind;
use hashslot_core::lesson::RunnerRequest;
use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme, Twin};

const ENTER: &str = "\u{e007}";
/// Ctrl-L, which clears the terminal.
const CLEAR: &str = "\u{e009}l\u{e000}";

async fn run_step(page: &Page, line: &str) {
    page.type_into("#terminal-line", &format!("{line}{ENTER}")).await;
    page.wait_for_text("#terminal-log", line).await;
    let play = "return (async () => {
        await pageClock.settle();
        const play = document.querySelector('#play');
        while (play.ariaLabel.startsWith('Pause')) await pageClock.tick();
    })();";
    page.evaluate(play).await;
}

/// Opens the goal "Prevent the election of 7004".
fn at_the_election() -> Twin {
    let mut twin = Twin::of_lesson("a-master-dies");
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Quiz { .. }));
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Goal { .. }));
    twin
}

#[tokio::test]
async fn a_goal_is_reached_in_the_terminal_and_its_solution_can_be_watched() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let mut twin = at_the_election();
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;

    page.use_manual_clock().await;

    // The goal has the focus, and the first letter of a line takes it to the prompt.
    page.wait_for_text(".lesson-block:last-child .goal", "cut NODE <-> NODE").await;
    page.find(".goal #primary:focus").await;
    page.press("s").await;
    page.find("#terminal-line:focus").await;
    page.type_into("#terminal-line", &format!("top 7004{ENTER}")).await;
    page.wait_for_text("#terminal-log .mistake", "this goal does not allow that").await;
    page.type_into("#terminal-line", CLEAR).await;
    run_step(&page, "$ cut 7000 <-> 7002").await;
    page.wait_for_text(".goal .spent", "1 of 2 steps used").await;
    page.type_into(".goal .hint", ENTER).await;
    page.wait_for_text(".goal .hints", "which nodes can vote").await;
    page.wait_until_stable().await;
    page.screenshot("goal").await;
    let (goal, terminal) =
        (page.bounding_box(".goal:has(.give-up)").await, page.bounding_box("#terminal").await);
    assert!(goal[1] + goal[3] <= terminal[1], "the terminal leaves the goal in view");

    // This partition does not prevent the election, so time waits for a second step.
    run_step(&page, "$ run 100ms").await;
    page.wait_for_text(".goal .lasted", "of 30 s").await;
    run_step(&page, "$ run 5s").await;
    page.wait_for_text(".goal .setback", "did not last").await;

    page.type_into(".goal .again", ENTER).await;
    page.find(".goal:has(#primary.task):not(:has(.spent))").await;

    run_step(&page, "$ cut 7002 <-> 7004").await;
    page.wait_for_text(".lesson-block:last-of-type .verdict", "Goal reached in 1 step").await;
    page.find(".goal [aria-label='3 of 3 stars']").await;

    page.type_into(".lesson-block:last-of-type .watch", ENTER).await;
    page.wait_for_text(".lesson .away", "The lesson waits").await;
    page.wait_for_text("#says", "7004").await;
    page.type_into(".lesson .away button", ENTER).await;
    page.screenshot("goal-reached").await;
    page.type_into(".goal .continue", ENTER).await;
    page.wait_for_text("#primary", "$ run until 7004 is master").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn a_followed_redirect_ticks_the_checklist_of_both_nodes() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut twin = Twin::of_lesson("redirects");
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Goal { .. }));
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::LAPTOP, Theme::Light).await;
    page.use_manual_clock().await;

    page.wait_for_text(".goal", "7000 sends you to this node").await;
    page.wait_for_text(".goal", "Three stars for 1 step").await;
    run_step(&page, "kill 7002").await;
    run_step(&page, "GET foo").await;

    page.find(".goal [aria-label='3 of 3 stars']").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn one_click_wins_the_first_goal_and_its_result_stays() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut twin = Twin::of_lesson("why-a-cluster");
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Goal { .. }));
    twin.request(RequestKind::CatchUp);
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::LAPTOP, Theme::Light).await;
    page.use_manual_clock().await;
    page.click(".node[data-port='7000']").await;
    page.find("[role=menuitem]").await;
    let stop = "[...document.querySelectorAll('[role=menuitem]')]
        .find((item) => item.innerText.startsWith('Stop')).click();";
    page.evaluate(stop).await;
    page.find(".goal .skip").await;
    let is_won = "const card = document.querySelector('.goal');
        if (card.querySelector('.setback, .give-up') || /fault/.test(card.innerText)) {
            throw new Error(card.innerText);
        }
        return card.querySelector('.verdict');";
    page.tick_until(is_won).await;
    page.click(".goal .continue").await;
    page.find("#the-end").await;
    page.find(".node[data-port='7000'][data-truth=gone]").await;
    page.reload().await;
    page.find("body:has(#the-end) .node[data-port='7000'][data-truth=gone]").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn a_link_is_cut_by_clicks_and_one_press_goes_on() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}#{}", server.url, at_the_election().link());
    let page = browser.open(&address, Screen::LAPTOP, Theme::Light).await;
    page.use_manual_clock().await;

    page.click(".node[data-port='7004']").await;
    page.wait_for_text("[role=menuitem]", "Cut the link to 7000").await;
    let menu = page.evaluate("return document.querySelector('.stage-menu').innerText;").await;
    assert!(!menu.as_str().unwrap().contains("Stop"), "the goal would refuse it: {menu}");
    page.click("[role=menuitem]").await;
    page.tick_until_found(".goal .continue").await;
    page.wait_for_text("#clock", "since cut").await;

    page.click(".goal .continue").await;
    page.find("#primary.run").await;
    page.wait_for_text("#clock", "since kill 7001").await;
    page.find(".finished [aria-label='3 of 3 stars']").await;
    page.wait_for_text(".undone", "back at the lesson's own steps").await;
    page.assert_clean().await;
}

#[tokio::test]
async fn the_stars_do_not_wait_for_a_client_that_goes_round_in_a_circle() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut twin = Twin::of_lesson("moving-slots");
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerRequest::Goal { .. }));
    twin.run_line("7000> CLUSTER SETSLOT 3443 MIGRATING <id 7001>");
    twin.request(RequestKind::CatchUp);
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::LAPTOP, Theme::Light).await;
    page.use_manual_clock().await;

    page.type_into("#terminal-line", &format!("> GET {{user1000}}:mail{ENTER}")).await;
    page.find(".goal .skip").await;
    for _ in 0..20 {
        page.tick().await;
    }
    page.find(".goal [aria-label='3 of 3 stars']").await;
}

/// Earlier releases stopped between a goal and the next step, and their links can be there.
#[tokio::test]
async fn a_link_to_the_result_of_a_goal_still_shows_that_result() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut twin = at_the_election();
    twin.run_line("$ cut 7000 <-> 7004");
    twin.request(RequestKind::CatchUp);
    twin.request(RequestKind::ContinueWithResult);
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::LAPTOP, Theme::Light).await;
    page.use_manual_clock().await;

    page.wait_for_text(".go-on", "The picture shows your result").await;
    page.wait_for_text("#clock", "since cut").await;
    page.click("#primary.return").await;
    page.wait_for_text("#clock", "since kill 7001").await;
    page.find("#primary.run").await;
    page.assert_clean().await;
}
