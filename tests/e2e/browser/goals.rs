//! Reaches a goal with the keyboard in a real browser, and watches its solution.

use hashslot_core::lesson::RunnerAsk;
use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme, Twin};

const ENTER: &str = "\u{e007}";
/// Ctrl-L, which clears the terminal.
const CLEAR: &str = "\u{e009}l\u{e000}";

async fn does(page: &Page, line: &str) {
    page.enter("#terminal-line", &format!("{line}{ENTER}")).await;
    page.wait_for_text("#terminal-log", line).await;
    let play = "return (async () => {
        await manualClock.settle();
        const play = document.querySelector('#play');
        while (play.ariaLabel.startsWith('Pause')) await manualClock.tick();
    })();";
    page.evaluate(play).await;
}

#[tokio::test]
async fn a_goal_is_reached_in_the_terminal_and_its_solution_can_be_watched() {
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = FileServer::start().await;
    let mut twin = Twin::of_lesson("a-master-dies");
    twin.play_until(|shown| matches!(shown.lesson.ask, RunnerAsk::Goal { .. }));
    let address = format!("{}#{}", server.url, twin.link());
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;

    page.use_manual_clock().await;

    // The button that opens the terminal has the focus.
    page.wait_for_text(".goal .spent", "0 of 2 faults used").await;
    page.find(".goal #primary:focus").await;
    page.press(ENTER).await;
    page.find("#terminal-line:focus").await;
    page.enter("#terminal-line", &format!("$ kill 7004{ENTER}")).await;
    page.wait_for_text("#terminal .mistake", "this goal does not allow that").await;
    page.enter("#terminal-line", CLEAR).await;
    does(&page, "$ cut 7000 <-> 7002").await;
    page.wait_for_text(".goal .spent", "1 of 2 faults used").await;
    page.enter(".goal .hint", ENTER).await;
    page.wait_for_text(".goal .hints", "which nodes can vote").await;
    page.screenshot("goal").await;
    let (goal, terminal) = (page.box_of(".goal").await, page.box_of("#terminal").await);
    assert!(goal[0] + goal[2] <= terminal[0], "the terminal leaves the goal in view");

    // This partition does not prevent the election.
    does(&page, "$ run 5s").await;
    page.wait_for_text(".goal .setback", "did not last").await;

    page.enter(".goal .again", ENTER).await;
    page.wait_for_text(".goal .spent", "0 of 2 faults used").await;

    does(&page, "$ cut 7002 <-> 7004").await;
    page.wait_for_text(".goal .spent", "1 of 2 faults used").await;
    does(&page, "$ run 12s").await;
    page.wait_for_text(".goal .lasted", "12 s of 30 s").await;
    does(&page, "$ run 18s").await;
    page.wait_for_text(".goal .verdict", "Goal reached with 1 fault").await;
    page.find(".goal [aria-label='3 of 3 stars']").await;

    page.enter(".goal .watch", ENTER).await;
    page.wait_for_text(".lesson .away", "you are on a run of your own").await;
    page.wait_for_text("#says", "7004").await;
    page.enter(".lesson .away button", ENTER).await;
    page.screenshot("goal-reached").await;
    page.enter(".goal .continue", ENTER).await;
    page.wait_for_text("#primary", "$ run until 7004 is master").await;
    page.assert_clean().await;
}
