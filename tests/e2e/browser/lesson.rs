//! Plays the lesson "A master dies" from start to end in a real browser.

use hashslot_tests::browser::{Browser, FileServer, Page, Screen, Theme};
use serde_json::{Value, json};

/// JavaScript that returns each node on the stage: its port, process state, role, and PFAIL and
/// FAIL flags.
const STAGE: &str = "
    return [...document.querySelectorAll('#stage .node')].map((node) => ({
        port: node.dataset.port, truth: node.dataset.truth, role: node.dataset.role,
        pfail: node.dataset.pfail, fail: node.dataset.fail,
    }));";

/// JavaScript that returns the next action once the last response has arrived: `end`, a question's
/// kind, or the primary button's text.
const NEXT: &str = "
    if (document.querySelector('#the-end')) return 'end';
    const primary = document.querySelector('#primary');
    if (primary?.matches('.skip')) primary.click();
    if (!primary || primary.matches('.skip')) return null;
    const block = document.querySelector('.lesson-block:last-child').dataset.block;
    const is_input = primary.matches('input');
    const kind = primary.closest('.quiz') ? 'quiz' : 'predict';
    const text = is_input ? kind : primary.innerText.trim().replace(/\\s+/g, ' ');
    window.next = block + text;
    return window.next === window.done ? null : text;";

/// JavaScript that marks the current action as done, so that `NEXT` does not return it again.
const DONE: &str = "window.done = window.next; return true;";

async fn next(page: &Page) -> String {
    page.wait_for_value(NEXT).await.as_str().unwrap_or_default().to_owned()
}

/// Clicks the primary button.
async fn press_primary(page: &Page) {
    next(page).await;
    page.evaluate(DONE).await;
    page.click("#primary").await;
}

/// Selects and submits an option (1-based) of the last question.
async fn choose(page: &Page, option: u32) {
    let input = format!(".lesson-block:last-of-type .option:nth-of-type({option}) input");
    page.click(&input).await;
    page.click("button.commit").await;
    let has_verdict = "document.querySelector('#primary.skip')?.click();
        return !!document.querySelector('.lesson-block:last-of-type .verdict');";
    page.wait_for_value(has_verdict).await;
}

async fn node(page: &Page, port: &str) -> Value {
    let nodes = page.evaluate(STAGE).await;
    let found = nodes.as_array().and_then(|nodes| nodes.iter().find(|node| node["port"] == port));
    found.unwrap_or_else(|| panic!("{port} is on the stage")).clone()
}

/// Skips playback to the present.
async fn to_present(page: &Page) {
    let skip = "document.querySelector('#to-present')?.click();
        return !document.querySelector('#to-present');";
    page.wait_for_value(skip).await;
}

/// Performs the lesson's actions until the next one contains `wanted`. Returns the actions seen on
/// the way.
pub async fn play_until(page: &Page, wanted: &str) -> Vec<String> {
    let mut asked = Vec::new();
    for _ in 0..120 {
        let next = next(page).await;
        to_present(page).await;
        asked.push(next.clone());
        if next.contains(wanted) {
            return asked;
        }
        match next.as_str() {
            "predict" | "quiz" => choose(page, 2).await,
            // Goals are covered by another test.
            "Type a step" => {
                page.evaluate(DONE).await;
                page.click(".give-up").await;
            }
            _ => press_primary(page).await,
        }
    }
    panic!("the lesson never asks for {wanted}: {asked:?}");
}

#[tokio::test]
async fn a_lesson_is_played_from_its_first_word_to_its_last() {
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=a-master-dies", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;

    play_until(&page, "$ kill 7001").await;
    press_primary(&page).await;
    page.wait_for_text("#clock", "since kill 7001").await;
    next(&page).await;
    let killed = node(&page, "7001").await;
    assert_eq!(killed["truth"], "gone", "{killed}");
    let flags = [&killed["pfail"], &killed["fail"]];
    assert_eq!(flags, [&json!(""); 2], "nobody believes yet that a killed node has failed");

    // A wrong prediction, and the run in which it would have been right.
    play_until(&page, "predict").await;
    choose(&page, 3).await;
    page.wait_for_text(".verdict", "No. Redis answered:").await;
    page.click("button.what-if").await;
    page.wait_for_text(".counter", "run until 7000 sees 7001 fail").await;
    page.wait_for_text(".counter", "Then your answer is right:").await;

    play_until(&page, "$ run until 7000 sees 7001 fail").await;
    press_primary(&page).await;
    next(&page).await;
    assert!(node(&page, "7001").await["fail"].to_string().contains("7000"));
    page.click("#track [data-label=PFAIL] .reach").await;
    page.wait_for_text("#says", "marks 7001 as PFAIL").await;
    let suspected = node(&page, "7001").await;
    assert!(suspected["pfail"] != "" && suspected["fail"] == "", "no quorum yet: {suspected}");

    play_until(&page, "$ run until 7004 is master").await;
    press_primary(&page).await;
    next(&page).await;
    assert_eq!(node(&page, "7004").await["role"], "master");
    back_and_forth(&page).await;
    ask_why(&page).await;

    let asked = play_until(&page, "end").await;
    assert!(asked.iter().any(|asked| asked.contains("$ kill 7002")), "{asked:?}");
    page.wait_for_text("#the-end", "the end of the lesson").await;
    page.assert_clean().await;
}

/// Seeks from the promotion back to the start and forward again, checking that the stage follows.
async fn back_and_forth(page: &Page) {
    page.click("#previous-event").await;
    page.find("#play[aria-label^=Play][aria-disabled=false]").await;
    page.evaluate("document.activeElement.blur(); return true;").await;
    for _ in 0..20 {
        page.press("<").await;
    }
    page.wait_for_text("#says", "Nothing has happened yet.").await;
    assert_eq!(node(page, "7001").await["truth"], "running");
    page.press(">").await;
    page.wait_for_text("#says", "$ kill 7001").await;
    page.press(".").await;
    page.wait_for_text("#says", "The process of 7001 is killed.").await;
    page.press(",").await;
    page.wait_for_text("#says", "$ kill 7001").await;
    page.press(" ").await;
    page.wait_for_text("#says", "loses its connection to 7001").await;
    page.click("#play").await;
    page.find("#play[aria-label^=Play]").await;
    to_present(page).await;
    assert_eq!(node(page, "7004").await["role"], "master");
}

/// Follows "Why?" from the promotion to its cause.
async fn ask_why(page: &Page) {
    page.click("[data-label='new master'] .reach").await;
    page.wait_for_text("#says", "7004 is now master").await;
    page.click("#why").await;
    page.wait_for_text("#because", "because").await;
    page.wait_for_text("#because", "7001").await;
    page.click("#because li:last-of-type button").await;
    page.find("#because li:last-of-type button[aria-current]").await;
    page.click(".dock-strip .close").await;
    to_present(page).await;
}

#[tokio::test]
async fn a_lesson_is_played_by_the_keyboard_on_a_phone() {
    let Some(browser) = Browser::start().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=a-master-dies", server.url);
    let page = browser.open(&address, Screen::PHONE, Theme::Dark).await;
    page.use_manual_clock().await;
    for wanted in ["SET user:1 alice", "Skip ahead"] {
        page.wait_for_text("#primary:focus", wanted).await;
        page.press("\u{e007}").await;
    }
    page.wait_for_text("#primary", "$ kill 7001").await;
    page.assert_fits().await;
    page.assert_clean().await;
}
