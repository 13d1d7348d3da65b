//! A new user's first minutes: a lesson event by event, and a step of their own.

use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme};
use serde_json::Value;

use super::lesson::play_until;

async fn text(page: &Page, selector: &str) -> String {
    page.find(selector).await.text().await.expect("it is on the page")
}

#[tokio::test]
async fn one_press_plays_an_election_vote_by_vote_before_its_output_appears() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Light).await;
    page.use_manual_clock().await;
    play_until(&page, "$ run until 7004 is master").await;
    page.click("#primary").await;
    let mut story = String::new();
    while !story.contains("is now master") {
        assert!(!text(&page, ".lesson-block:last-child").await.contains("\"alice\""), "{story}");
        story += &text(&page, "#says").await;
        page.find("#primary.skip").await;
        page.tick().await;
    }
    for said in ["asks every master", "7000 and 7002 vote for 7004", "1 so far, 2 needed"] {
        assert!(story.contains(said), "{said} in {story}");
    }
    page.assert_clean().await;
}

#[tokio::test]
async fn a_kill_in_the_middle_of_a_lesson_forks_and_the_way_back_restores() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let page =
        browser.open(&server.lesson("first-five-minutes"), Screen::DESKTOP, Theme::Dark).await;
    page.use_manual_clock().await;
    play_until(&page, "$ kill 7001").await;
    let before = text(&page, "main").await;
    page.click(".node[data-port='7002']").await;
    let kill = "[...document.querySelectorAll('[role=menuitem]')]
        .find((it) => it.innerText.startsWith('Stop')).click(); return true;";
    page.find("[role=menuitem]").await;
    page.evaluate(kill).await;
    page.wait_for_text(".lanes", "kill 7002 at").await;
    page.tick_until_found(".node[data-port='7002'][data-truth=gone]").await;
    assert!(
        page.evaluate("return !document.querySelector('#primary');").await == Value::Bool(true)
    );

    // On a forked run time advances freely, and no control waits for an animation.
    page.click("#to-present, #play").await;
    page.tick_until_text("#clock", "since kill 7002").await;
    for key in [",", ",", ".", "<", ">", ","] {
        page.press(key).await;
    }
    page.click(".away button").await;
    page.find(".node[data-port='7002'][data-truth=running]").await;
    page.find("#primary").await;
    assert_eq!(text(&page, "main").await, before, "the lesson is where it was");
    page.assert_clean().await;
}
