//! Classroom use: a remote steps through a presentation, and a lesson can be printed.

use hashslot_lab::{BUILTIN_LESSONS, BUILTIN_LEVELS};
use hashslot_tests::browser::{Browser, CliServer, FileServer, Page, Screen, Theme};
use serde_json::json;

use super::class::assert_accessible;

const ESCAPE: &str = "\u{e00c}";
const WIDE: Screen = Screen { width: 1280, height: 720 };
const SQUARE: Screen = Screen { width: 1024, height: 768 };

/// Presses Page Down to the end, and returns what the back row could not read.
async fn faults_to_the_end(page: &Page) -> Vec<String> {
    let mut faults = Vec::new();
    page.find(".turn-top").await;
    page.evaluate(include_str!("back_row.js")).await;
    while !page.has("#the-end").await {
        let found = page.evaluate("return backRowFaults();").await;
        faults.extend(serde_json::from_value::<Vec<String>>(found).unwrap());
        page.page_down().await;
    }
    faults
}

#[tokio::test]
async fn a_teacher_presents_a_unit_of_a_plan_tries_an_idea_and_records_nothing() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = CliServer::start();
    let page = browser.open(&server.url, WIDE, Theme::Light).await;
    page.click("a[href$='read/teach/index.html']").await;
    page.find("#plan-90").await;
    page.find("#plan-failover").await;
    assert_accessible(&page, "teachers").await;
    page.find("[href$='plan=slots-to-failover#lesson=how-news-travels']").await;
    page.goto(&format!("{}?present&plan=90#lesson=redirects", server.url)).await;

    page.page_down_to(".poll").await;
    assert!(!page.has(".verdict").await);
    page.page_down_to(".verdict").await;
    assert_accessible(&page, "presented-answer").await;
    page.page_up().await;
    assert!(!page.has(".verdict").await);

    // A remote's period blanks the screen, and its F5 does not reload the page.
    page.press(".").await;
    page.find(".turn-top[data-blank]").await;
    page.press(".").await;
    page.find(".turn-top:not([data-blank])").await;
    let f5 = "const init = { key: 'F5', bubbles: true, cancelable: true };
        return document.body.dispatchEvent(new KeyboardEvent('keydown', init));";
    assert_eq!(page.evaluate(f5).await, false);

    page.click("#turn-terminal").await;
    page.type_into("#terminal-line", "$ kill 7002\u{e007}").await;
    page.click("#to-turn").await;
    page.find(".lab:not(.with-terminal) #turn-count").await;

    assert_eq!(faults_to_the_end(&page).await, Vec::<String>::new());
    page.wait_for_text("#for-students", "A server dies").await;
    page.wait_for_text(".slide .next", "Failure detection").await;
    page.press(ESCAPE).await;
    page.find("main.lesson #primary").await;
    assert!(!page.has(".verdict, .finished, #the-end").await);
    page.assert_clean().await;
}

#[tokio::test]
async fn a_remote_moves_a_slider_hands_a_unit_over_and_leads_on_to_the_next() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let address = format!("{}?present&plan=slots-to-failover#lesson=how-news-travels", server.url);
    let page = browser.open(&address, WIDE, Theme::Light).await;

    page.page_down_to(".slide.task p:not(:empty)").await;
    page.wait_for_text(".task-buttons", "Ann asks 7003").await;
    page.page_down().await;
    page.wait_for_text(".turn-top h1", "Move 1 of 3 Introduce 7003 to 7001").await;

    page.page_down_to(".slide .lesson-figure").await;
    page.find(".slide:not([data-fit='0']) .live-figure .picture").await;
    page.wait_for_text(".slide figcaption", "Move the slider").await;
    for servers in ["6", "12", "24", "48"] {
        page.wait_for_text(".slide .picture", &format!("of {servers} nodes")).await;
        page.page_down().await;
    }

    page.page_down_to("#the-end").await;
    page.wait_for_text("#for-students", "?plan=slots-to-failover#lesson=is-it-really-dead").await;
    page.find("#for-students .qr-code").await;
    page.page_down().await;
    page.wait_for_text(".turn-top h1", "Which replica takes over?").await;
    assert_eq!(faults_to_the_end(&page).await, Vec::<String>::new());
    page.assert_clean().await;
}

#[tokio::test]
#[ignore = "make conformance runs it"]
async fn slow_the_back_row_can_read_every_lesson_and_tour() {
    let Some(browser) = Browser::pooled().await else { return };
    let server = FileServer::start().await;
    let mut faults = Vec::new();
    for screen in [WIDE, SQUARE] {
        let page = browser.open("about:blank", screen, Theme::Light).await;
        for id in BUILTIN_LEVELS.iter().chain(BUILTIN_LESSONS).map(|unit| unit.id) {
            page.goto("about:blank").await;
            page.goto(&format!("{}?present#lesson={id}", server.url)).await;
            let found = faults_to_the_end(&page).await;
            faults.extend(found.iter().map(|fault| format!("{id} at {}: {fault}", screen.width)));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

#[tokio::test]
async fn the_whole_lesson_is_printed_with_its_questions() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=a-master-dies", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Dark).await;
    page.wait_for_text(".goal", "Stop the master").await;
    page.print().await;
    let seen = "
        const lesson = document.querySelector('main.lesson');
        const isSeen = (selector) => [...document.querySelectorAll(selector)]
            .some((it) => it.getClientRects().length > 0);
        return {
            clipped: lesson.scrollHeight - lesson.clientHeight,
            questions: lesson.querySelectorAll('.card').length,
            options: isSeen('.card .option'),
            controls: isSeen('#stage, .top, #play, #says, .commit'),
            paper: getComputedStyle(document.body).backgroundColor,
        };";
    page.wait_for_value("return document.querySelectorAll('.card').length > 2;").await;
    let seen = page.evaluate(seen).await;
    assert_eq!(seen["clipped"], json!(0), "{seen}");
    assert_eq!([&seen["options"], &seen["controls"]], [&json!(true), &json!(false)], "{seen}");
    assert_eq!(seen["paper"], json!("rgb(255, 255, 255)"), "{seen}");
    page.screenshot("print").await;
}
