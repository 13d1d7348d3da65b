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

/// JavaScript that performs the lesson's actions until the next one contains `wanted`, and returns
/// the actions seen on the way: `end`, an exercise's kind, or the primary button's text. It skips
/// playback, answers with the second option, and gives up on goals.
const PLAY_UNTIL: &str = "
    const one = (selector) => document.querySelector(selector);
    const click = (element) => (element.click(), pageClock.settle());
    const asked = [];
    for (let turn = 0; turn < 400; turn++) {
        await pageClock.settle();
        const [skip, primary] = [one('#primary.skip') ?? one('#to-present'), one('#primary')];
        if (skip) { skip.click(); continue; }
        const kind = primary?.closest('.quiz') ? 'quiz' : 'predict';
        const isGoal = primary?.matches('.task');
        const words = isGoal ? 'goal' : primary?.innerText.replace(/\\s+/g, ' ');
        const text = primary?.matches('input') ? kind : words;
        const next = one('#the-end') ? 'end' : text;
        if (next === undefined) return { asked, isReached: false };
        asked.push(next);
        if (next.includes(wanted)) return { asked, isReached: true };
        if (next === kind) {
            await click(primary.closest('form').querySelector('.option:nth-of-type(2) input'));
            await click(one('button.commit'));
        } else {
            await click(isGoal ? one('.give-up') : primary);
        }
    }
    return { asked, isReached: false };";

/// Clicks the primary button, and skips the playback.
async fn press_primary(page: &Page) {
    page.click("#primary").await;
    to_present(page).await;
}

/// Selects and submits an option (1-based) of the last question.
async fn choose(page: &Page, option: u32) {
    let input = format!(".lesson-block:last-of-type .option:nth-of-type({option}) input");
    page.click(&input).await;
    page.click("button.commit").await;
    to_present(page).await;
    page.find(".lesson-block:last-of-type .verdict").await;
}

async fn node(page: &Page, port: &str) -> Value {
    let nodes = page.evaluate(STAGE).await;
    let found = nodes.as_array().and_then(|nodes| nodes.iter().find(|node| node["port"] == port));
    found.unwrap_or_else(|| panic!("{port} is on the stage")).clone()
}

/// Skips playback to the present.
pub async fn to_present(page: &Page) {
    let skip = "return pageClock.settle().then(() => {
        const skip = document.querySelector('#primary.skip, #to-present');
        skip?.click();
        return !skip;
    });";
    page.wait_for_value(skip).await;
}

/// Performs the lesson's actions until the next one contains `wanted`. Returns the actions seen on
/// the way.
pub async fn play_until(page: &Page, wanted: &str) -> Vec<String> {
    page.find("#primary, #the-end").await;
    let script = format!("return (async (wanted) => {{ {PLAY_UNTIL} }})({});", json!(wanted));
    let played = page.evaluate(&script).await;
    assert_eq!(played["isReached"], true, "the lesson never asks for {wanted}: {played}");
    serde_json::from_value(played["asked"].clone()).unwrap()
}

#[tokio::test]
async fn a_lesson_is_played_from_its_first_word_to_its_last() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=a-master-dies", server.url);
    let page = browser.open(&address, Screen::DESKTOP, Theme::Light).await;
    page.use_manual_clock().await;

    play_until(&page, "predict").await;
    assert!(!page.has("#track, #why:not([hidden]), #terminal").await, "one narrator");
    page.open_steps().await;
    page.wait_for_text("#clock", "since kill 7001").await;
    let killed = node(&page, "7001").await;
    assert_eq!(killed["truth"], "gone", "{killed}");
    let flags = [&killed["pfail"], &killed["fail"]];
    assert_eq!(flags, [&json!(""); 2], "nobody believes yet that a killed node has failed");

    // A wrong prediction, and the run in which it would have been right.
    choose(&page, 3).await;
    page.wait_for_text(".lesson-block:last-of-type .verdict", "Redis answered").await;
    page.click("button.what-if").await;
    page.wait_for_text(".counter", "Wait until 7000 marks 7001 as FAIL.").await;
    page.wait_for_text(".counter", "Then your answer is right").await;

    play_until(&page, "$ run until 7000 sees 7001 fail").await;
    press_primary(&page).await;
    page.wait_for_text(".blocks", "s pass, until 7000 marks 7001 as FAIL.").await;
    assert!(node(&page, "7001").await["fail"].to_string().contains("7000"));
    page.click("#track [data-label=PFAIL] .reach").await;
    page.wait_for_text("#says", "marks 7001 as PFAIL").await;
    let suspected = node(&page, "7001").await;
    assert!(suspected["pfail"] != "" && suspected["fail"] == "", "no quorum yet: {suspected}");

    play_until(&page, "$ run until 7004 is master").await;
    press_primary(&page).await;
    assert_eq!(node(&page, "7004").await["role"], "master");

    // The picture's client has last asked 7000. `redis-cli -c` is still at the dead 7001.
    page.wait_for_text("#stage .client", "7000").await;
    page.open_terminal().await;
    page.wait_for_text("label[for=terminal-line]", "7000").await;
    page.escape().await;
    back_and_forth(&page).await;
    ask_why(&page).await;

    let asked = play_until(&page, "end").await;
    assert!(asked.iter().any(|asked| asked.contains("$ restart 7002")), "{asked:?}");
    page.wait_for_text("#the-end", "You did 0 of 4 tasks.").await;

    // What was explained is still there.
    page.wait_for_text(".blocks", "Where does this time go?").await;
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
    page.wait_for_text("#says", "You stop 7001.").await;
    page.press(".").await;
    page.wait_for_text("#says", "lose their connections to 7001.").await;
    page.press(",").await;
    page.wait_for_text("#says", "You stop 7001.").await;
    page.press(" ").await;
    page.tick_until_text("#says", "lose their connections to 7001").await;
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
    let clock = page.evaluate("return document.querySelector('#clock strong').innerText;").await;
    page.wait_for_text("#because time", clock.as_str().unwrap()).await;
    page.click("#because li:last-of-type button").await;
    page.find("#because li:last-of-type button[aria-current]").await;
    page.click(".dock-strip .close").await;
    to_present(page).await;
}

#[tokio::test]
#[ignore = "make conformance runs it"]
async fn slow_a_lesson_is_played_by_the_keyboard_on_a_phone() {
    let Some(browser) = Browser::pooled().await else {
        return;
    };
    let server = FileServer::start().await;
    let address = format!("{}#lesson=a-master-dies", server.url);
    let page = browser.open(&address, Screen::PHONE, Theme::Dark).await;
    page.use_manual_clock().await;
    page.wait_for_text(".goal", "Stop the master").await;
    page.assert_fits().await;
    page.assert_clean().await;
}
